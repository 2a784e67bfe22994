//! The file below a row of shards: in slices, until a read joins them.

use gloo::file::{Blob, ObjectUrl};
use replicarium_engine::notation::Names;
use replicarium_engine::sim::Content;
use yew::prelude::*;

use super::placed::data_box;
use crate::export::download;
use crate::geometry::Rect;
use crate::layout::number;
use crate::media::media_type;
use crate::scene::rebuilt::{Reading, Rebuilt};
use crate::shard::shard_name;
use crate::words::{safe_width, short_name};

/// The length of a text's preview.
const PREVIEW_CHARACTERS: usize = 400;
const TEXT_ENDINGS: [&str; 7] = ["txt", "md", "csv", "json", "log", "toml", "html"];

pub(super) fn draw(rebuilt: &Rebuilt, file: Rect, text: Rect, names: &Names) -> Html {
    let Rebuilt { name, reading, .. } = rebuilt;
    let (state, class) = match reading {
        Reading::BeingWritten => ("being written", "sliced"),
        Reading::Decoded { .. } if rebuilt.joined_from.is_none() => ("in shards", "sliced"),
        Reading::Decoded { is_corrupt: false, .. } => ("rebuilt", ""),
        Reading::Decoded { is_corrupt: true, .. } => ("corrupt", "failed"),
        Reading::Unavailable => ("unavailable", "sliced"),
        Reading::Lost => ("lost", "sliced"),
        Reading::Absent => ("not stored", "empty"),
    };
    let content = if let Reading::Decoded { content, .. } = reading { Some(content) } else { None };
    let reader = if *reading == Reading::Unavailable { rebuilt.cut_reader } else { None };
    let state = reader.map_or_else(|| state.to_owned(), |client| format!("{state} to {}", names.label(client)));
    let width = file.width / number(rebuilt.shards.len());
    let data = Rect { width: width * number(rebuilt.data_shards), ..file };
    let is_joined = class != "sliced";
    let has_failed = matches!(reading, Reading::Unavailable | Reading::Lost) || class == "failed";
    let shards = if *reading == Reading::Absent { &[] } else { &rebuilt.shards[..] };
    let slices = (0_u8..).zip(shards).map(|(index, shard)| {
        let is_data = usize::from(index) < rebuilt.data_shards;
        let is_used = shard.server.is_some_and(|one| rebuilt.uses(one));
        let state = match (is_joined, is_data, is_used) {
            (true, true, false) => "rebuilt",
            (true, false, true) => "used",
            (true, false, false) if shard.fault.is_empty() => "spare",
            _ => shard.fault,
        };
        let kind = if is_data && is_joined { "joined" } else if is_data { "cut" } else { "cut parity" };
        let word = match shard.fault {
            _ if safe_width(state, 10.0) <= width - 2.0 => state,
            "" => "",
            _ => "×",
        };
        let place = Rect { x: file.x + width * f64::from(index), width, ..file };
        html! {
            <div class={format!("slice {kind}{}", if width < 60.0 { " thin" } else { "" })} data-state={state} data-box={data_box(place)} aria-hidden="true">
                <span>{ shard_name(index, rebuilt.data_shards) }</span><span>{ word }</span>
            </div>
        }
    });
    html! {
        <>
            <div class={classes!("rebuilt", class)} data-testid="rebuilt" data-box={data_box(data)}>
                if *reading != Reading::Absent && let Some(content) = rebuilt.picture.as_ref() {
                    <Preview name={name.clone()} content={content.clone()} />
                }
            </div>
            <div>{ for slices }</div>
            <div class={classes!("rebuilt-text", has_failed.then_some("unreadable"))} data-box={data_box(text)}>
                <span class="client">{ "Client" }</span>
                <b data-testid="rebuilt-state"><bdi>{ short_name(name) }</bdi>{ format!(", {state}") }</b>
                <b data-testid="shard-count">{ rebuilt.count() }</b>
                <span data-testid="cost">{ rebuilt.cost() }</span>
                if let Some(content) = content { { download_button(name.clone(), content.clone()) } }
            </div>
        </>
    }
}

#[derive(PartialEq, Properties)]
struct Props {
    name: String,
    content: Content,
}

fn address(content: &Content, media_type: &str) -> ObjectUrl {
    Blob::new_with_options(content.bytes(), Some(media_type)).into()
}

#[function_component]
fn Preview(Props { name, content }: &Props) -> Html {
    let ending = name.rsplit_once('.').map(|(_, ending)| ending.to_ascii_lowercase());
    let is_svg = ending.as_deref() == Some("svg");
    // A scenario fills a file of a given size with words, whatever its name says.
    let is_text = ending.is_none_or(|ending| TEXT_ENDINGS.contains(&ending.as_str()));
    let media_type = media_type(content.bytes()).or(is_svg.then_some("image/svg+xml"));
    let url = use_memo((content.clone(), media_type), |(content, media)| media.map(|media| address(content, media)));
    let broken = use_state(|| None::<Content>);
    if broken.as_ref() != Some(content)
        && let Some(src) = url.as_ref().as_ref().map(|url| String::from(&**url))
    {
        // An SVG that is opened in a tab of its own would run its scripts, so its address ends once it is drawn.
        let onload = {
            let src = src.clone();
            move |_| drop(web_sys::Url::revoke_object_url(&src))
        };
        let broken = broken.clone();
        let content = content.clone();
        let onerror = move |_| broken.set(Some(content.clone()));
        return html! { <img {src} alt={short_name(name)} draggable="false" {onload} {onerror} /> };
    }
    match std::str::from_utf8(content.bytes()) {
        Ok(text) if is_text && media_type.is_none() => {
            html! { <pre>{ text.chars().take(PREVIEW_CHARACTERS).collect::<String>() }</pre> }
        }
        _ if media_type.is_some() => html! { <span>{ "The picture can't be shown." }</span> },
        _ if content.size_bytes() >= 10_000 => {
            html! { <span>{ format!("{} kB", content.size_bytes() / 1_000) }</span> }
        }
        _ => html! { <span>{ format!("{} bytes", content.size_bytes()) }</span> },
    }
}

fn download_button(name: String, content: Content) -> Html {
    let onclick = move |_| {
        download(&name, Blob::new_with_options(content.bytes(), Some("application/octet-stream"))).unwrap_or_default();
    };
    html! { <button type="button" class="button" data-testid="download" {onclick}>{ "Download" }</button> }
}
