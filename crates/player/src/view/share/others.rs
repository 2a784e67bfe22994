//! Lists the captions that don't belong to the open run, so that none are out of reach.

use gloo::file::Blob;
use replicarium_engine::text::counted;
use replicarium_stage::export::download;
use replicarium_stage::words::shortened;
use yew::prelude::*;

use super::props::Host;
use crate::demo::draft::Draft;
use crate::demo::library::{Others, Stored};

/// Most demos keep the default title, so the start of the first caption tells them apart.
const EXCERPT_CHARACTERS: usize = 80;

/// `switch` gets an index into the demos of other runs.
pub(super) fn draw(others: &Others, host: Host, switch: &Callback<usize>) -> Html {
    let of_run = |(index, Stored { draft, .. }): (usize, &Stored)| {
        let onclick = switch.reform(move |_| index);
        demo(
            draft,
            host,
            html! { <button type="button" class="is-quiet demo-action" {onclick}>{ "Edit it in this run" }</button> },
        )
    };
    let unreadable = |(key, text): &(String, String)| {
        html! {
            <li class="share-row">
                <p>{ "Captions that are damaged or from a later version" }</p>
                { download_button(format!("{key}.txt"), text.clone()) }
            </li>
        }
    };
    html! {
        <>
            if !others.runs.is_empty() {
                <details class="demo-others" data-testid="demo-others">
                    <summary>{ "Your demos of other runs" }</summary>
                    <ul>{ for others.runs.iter().enumerate().map(of_run) }</ul>
                </details>
            }
            if !others.scenarios.is_empty() || !others.unreadable.is_empty() {
                <details class="demo-others" data-testid="demo-elsewhere">
                    <summary>{ "Your other captions in this browser" }</summary>
                    <ul>
                        { for others.scenarios.iter().map(|other| demo(&other.draft, host, Html::default())) }
                        { for others.unreadable.iter().map(unreadable) }
                    </ul>
                </details>
            }
        </>
    }
}

fn demo(draft: &Draft, host: Host, action: Html) -> Html {
    let href = draft.link.as_ref().map(|link| host.address(link));
    let name = format!("{} ({})", draft.title, counted(draft.steps.len() as u64, "step"));
    let excerpt = draft.steps.first().map(|step| shortened(&step.text, EXCERPT_CHARACTERS));
    html! {
        <li>
            <div class="share-row">
                <p dir="auto">if href.is_some() { <a {href} target="_blank">{ name }</a> } else { { name } }</p>
                { action }
                { download_button("captions.toml".to_owned(), draft.to_toml()) }
            </div>
            <p class="share-note" dir="auto">{ excerpt }</p>
        </li>
    }
}

fn download_button(name: String, text: String) -> Html {
    let onclick = move |_| {
        let _ = download(&name, Blob::new(text.as_str()));
    };
    html! { <button type="button" class="is-quiet demo-action" {onclick}>{ "Download" }</button> }
}
