//! A server with its copies and its button.

use gloo::file::{Blob, ObjectUrl};
use replicarium_engine::replication::counted;
use replicarium_engine::sim::{Content, FileId, ServerId};
use replicarium_engine::world::ServerStatus;
use yew::prelude::*;

use super::controls::ServerButton;
use super::placed::data_box;
use super::values;
use crate::excerpt::Excerpt;
use crate::hue::hue_index;
use crate::layout::copies::{ShownCopies, is_narrow, name_excess};
use crate::layout::{Edge, Node, Side, Style, number};
use crate::logs::Votes;
use crate::media::media_type;
use crate::scene::{AppliedChange, Card, Chip};
use crate::words::{BOLD, safe_width, text_width};

/// The width per copy that a line needs to show the files' names.
const NAMED_WIDTH: f64 = 60.0;
/// The width per copy that a line needs to show their texts too.
const VALUE_WIDTH: f64 = 90.0;
/// The width that a small card needs for its name, a badge and a button.
const BADGE_CARD_WIDTH: f64 = 132.0;
/// The number of recent updates that a box's lag bar covers.
const BAR_UPDATES: u64 = 64;

/// What a server of a ring shows instead of its copies.
#[derive(Clone, PartialEq)]
pub(super) struct Member {
    /// Its role or its vote.
    pub(super) state: String,
    /// Its votes, while it asks for them.
    pub(super) votes: Option<Votes>,
    pub(super) time_out: Option<Callback<ServerId>>,
    pub(super) button_side: Side,
    pub(super) edge: Option<Edge>,
}

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) card: Card,
    pub(super) node: Node,
    pub(super) member: Option<Member>,
    pub(super) button: ServerButton,
    pub(super) is_next: bool,
    pub(super) emphasis: Option<&'static str>,
    /// Whether its menu is open, if it has one.
    pub(super) menu: Option<bool>,
    pub(super) open: Option<Callback<(ServerId, FileId)>>,
}

#[function_component]
pub(super) fn ServerCard(props: &Props) -> Html {
    let Props { card, node, member, is_next, menu, .. } = props;
    let id = card.id;
    let size = match node.style {
        Style::Roomy(_) => "roomy",
        Style::Tight(_) => "tight",
        Style::Line => "line",
        Style::Flat => "flat",
        Style::Upright { is_roomy: true } => "upright large",
        Style::Upright { is_roomy: false } => "upright",
        Style::Box => "box",
        Style::Cell => "cell",
    };
    let is_narrow =
        if member.is_some() { node.rect.width < 48.0 } else { is_narrow(card, node, props.button.is_some()) };
    let is_role_in_note = member.is_none() && is_role_in_note(props, is_narrow);
    let has_tray = member.is_none() && matches!(node.style, Style::Roomy(_) | Style::Tight(_));
    let class = classes!(
        "server",
        size,
        member.as_ref().map(|_| "round"),
        if has_tray { "has-tray" } else { "is-plate" },
        member.as_ref().and_then(|member| member.edge).map(|edge| match edge {
            Edge::Left => "at-left",
            Edge::Right => "at-right",
        }),
        member.as_ref().and_then(|member| match member.button_side {
            Side::Below => None,
            Side::Above => Some("button-above"),
            Side::Right => Some("button-right"),
        }),
        is_narrow.then_some("narrow"),
        (node.style == Style::Box && node.rect.height < 40.0).then_some("low"),
        (card.status != ServerStatus::Up).then_some("down"),
        card.is_leader.then_some("leader"),
        status_class(card),
        is_role_in_note.then_some("role-in-note"),
        (node.style == Style::Cell && card.role.is_empty() && card.more == 0).then_some("unused"),
        (card.lag > 0 || !card.notes.is_empty()).then_some("lagging"),
        is_next.then_some("next"),
        props.emphasis,
    );
    let notes = is_role_in_note.then_some(card.role).into_iter().chain(card.notes.iter().map(String::as_str));
    let notes = notes.collect::<Vec<_>>();
    let type_size = if matches!(node.style, Style::Roomy(_)) && !is_narrow && member.is_none() { 13.0 } else { 11.0 };
    let note_width = if member.is_some() { node.rect.width * 1.9 } else { node.rect.width - 6.0 };
    let content = match member {
        Some(member) => in_ring(props, member),
        None if node.style == Style::Cell => Html::default(),
        None if node.style == Style::Box => summary(card),
        None => copies(props),
    };
    let slug = format!("server-{id}");
    let is_cell = node.style == Style::Cell;
    let title = is_cell.then(|| format!("{}, {}", card.name, state(card)));
    html! {
        <div {class} role={if menu.is_some() { "button" } else { "group" }} {title}
            aria-label={menu.is_none().then(|| format!("Server {} {}", card.name, card.role))}
            aria-description={menu.map(|_| format!("{}. Opens a menu.", card.zone_name))}
            aria-haspopup={menu.map(|_| "dialog")} aria-expanded={menu.map(|is_open| is_open.to_string())}
            tabindex={menu.map(|_| if is_cell { "-1" } else { "0" })} data-target={menu.map(|_| slug.clone())}
            data-testid={slug} data-server={id.0.to_string()} data-status={card.status_word()} data-role={card.role}
            data-box={data_box(node.rect)}>
            if !is_cell { <i class="server-light" /> }
            { content }
            if !notes.is_empty() && !matches!(node.style, Style::Box | Style::Cell) {
                { note(&notes, type_size, note_width) }
            }
            { for card.countdown.iter().map(|countdown| countdown.draw(id)) }
        </div>
    }
}

/// The class of `machine.css`.
fn status_class(card: &Card) -> Option<&'static str> {
    match card.status {
        ServerStatus::Up => card.is_leader.then_some("is-primary"),
        ServerStatus::Paused => Some("is-paused"),
        ServerStatus::Crashed => Some("is-crashed"),
        ServerStatus::Killed => Some("is-killed"),
    }
}

/// Whether a role or a status that matters has no room beside the server's name.
fn is_role_in_note(Props { card, node, button, .. }: &Props, is_narrow: bool) -> bool {
    let is_down = card.status != ServerStatus::Up;
    match node.style {
        Style::Line | Style::Flat => is_narrow && (is_down || card.is_notable),
        Style::Tight(_) => {
            is_narrow && button.is_some() && (is_down || card.is_leader && node.rect.width < BADGE_CARD_WIDTH)
        }
        _ => false,
    }
}

fn role_class(card: &Card) -> Classes {
    classes!("role", card.is_leader.then_some("table-badge"))
}

/// As many whole notes as fit, and at least one. The tooltip and screen readers have them all.
fn note(notes: &[&str], type_size: f64, width: f64) -> Html {
    let all = notes.join(", ");
    let mut beginnings = (2..=notes.len()).rev().map(|count| notes[..count].join(", "));
    let shown = beginnings.find(|text| safe_width(text, type_size) <= width).unwrap_or_else(|| notes[0].to_owned());
    let rest = all[shown.len()..].to_owned();
    html! { <span class="note" title={all}>{ shown }<span>{ rest }</span></span> }
}

/// A name may be cut short, so it has a tooltip.
fn name(card: &Card) -> Html {
    let title = (name_excess(card) > 0.0).then(|| card.name.clone());
    let class = title.is_some().then_some("given-name");
    html! { <b {class} dir="auto" {title}>{ card.name.clone() }</b> }
}

fn button(Props { card: Card { id, name, .. }, button, .. }: &Props) -> Option<Html> {
    let (label, onclick) = button.as_ref()?;
    Some(html! {
        <button type="button" class="server-button" aria-label={format!("{label} {name}")} data-testid={format!("button-{id}")} {onclick}>
            { *label }
        </button>
    })
}

fn in_ring(props: &Props, Member { state, votes, time_out, .. }: &Member) -> Html {
    let id = props.card.id;
    let label = format!("Force a timeout on {}", props.card.name);
    let held = if votes.is_none() { props.card.featured_chip() } else { None };
    html! {
        <>
            <svg class="timer" viewBox="0 0 100 100" aria-hidden="true">
                <path d="M50 3h21a26 26 0 0 1 26 26v42a26 26 0 0 1 -26 26H29A26 26 0 0 1 3 71V29A26 26 0 0 1 29 3z" pathLength="1" />
            </svg>
            { name(&props.card) }
            <span class={classes!(role_class(&props.card), votes.map(|_| "asking"))}>{ state.clone() }</span>
            if let Some(Votes { granted, voters }) = votes { <span class="role">{ format!("{granted} of {voters}") }</span> }
            if (props.node.style.is_roomy() || props.card.notes.is_empty()) && let Some(held) = held {
                { chip(props, held, Some(0.0)) }
            }
            if let Some(time_out) = time_out {
                <button type="button" class="timeout" title={label.clone()} aria-label={label}
                    data-testid={format!("timeout-{id}")} onclick={time_out.reform(move |_| id)} />
            }
            { button(props) }
        </>
    }
}

/// The most important thing about a server in a crowd.
fn state(card: &Card) -> String {
    match card.notes.first() {
        _ if card.status != ServerStatus::Up || card.is_notable => card.role.to_owned(),
        Some(note) => note.clone(),
        None if card.lag > 0 => format!("−{}", card.lag),
        None if card.role.is_empty() && card.more == 0 => "empty".to_owned(),
        None if card.role.is_empty() => counted(card.more as u64, if card.has_shards { "shard" } else { "file" }),
        None => "current".to_owned(),
    }
}

fn summary(card: &Card) -> Html {
    let filled = if card.status == ServerStatus::Killed { 0 } else { BAR_UPDATES.saturating_sub(card.lag) };
    html! {
        <>
            { name(card) }<span class="role">{ state(card) }</span>
            if !card.role.is_empty() {
                <svg class="lag" viewBox="0 0 64 1" preserveAspectRatio="none" aria-hidden="true">
                    <rect width={filled.to_string()} height="1" />
                </svg>
            }
        </>
    }
}

fn copies(props: &Props) -> Html {
    let Props { card, node, .. } = props;
    let shown = ShownCopies::new(card, node, props.button.is_some());
    let ShownCopies { rows, room, named, ref small, .. } = shown;
    // A card without the featured file would otherwise look empty.
    let has_free_row = rows > 0 && card.chips.is_empty() && card.changes.is_empty();
    let names_others = has_free_row && card.more > 0 && !matches!(node.style, Style::Upright { .. });
    html! {
        <>
            <div class="heading">
                { name(card) }<span class={role_class(card)}>{ card.role }</span>
                if rows == 0 { { minis(props, &shown) } }
                if rows > 0 && small.is_empty() && card.more > 0 && !names_others {
                    <span class="more" title="Copies of other files">{ format!("+{}", card.more) }</span>
                }
                if let Some(epoch) = &card.epoch { <span class="epoch">{ epoch.clone() }</span> }
                { button(props) }
            </div>
            if rows > 0 && !small.is_empty() { { minis(props, &shown) } }
            { for named.iter().map(|one| chip(props, one, Some(room))) }
            if names_others { <span class="others">{ counted(card.more as u64, "other file") }</span> }
            if rows > card.chips.len() && !card.changes.is_empty() { { changes(&card.changes, room, node.style) } }
            { rim(card, &shown) }
        </>
    }
}

/// As many of the last changes as fit, and five at most.
fn changes(all: &[AppliedChange], room: f64, style: Style) -> Html {
    let mut left = room - 12.0;
    let type_size = if style.is_roomy() { 1.5 } else { 1.25 };
    let fitting = all.iter().rev().take(5).take_while(|change| {
        left -= (text_width(&change.label) * type_size).max(text_width(change.fate) * 0.85) + 11.0 * type_size;
        left >= 0.0
    });
    let (hidden, shown) = all.split_at(all.len() - fitting.count().max(1));
    let change = |AppliedChange { label, fate, .. }: &AppliedChange| {
        html! { <span class={*fate}><bdi>{ label.clone() }</bdi><small>{ *fate }</small></span> }
    };
    html! {
        <div class="changes" title="The last changes that arrived here">{ if hidden.is_empty() { "" } else { "…" } }{ for shown.iter().map(change) }</div>
    }
}

/// The copies that share a row, the newest last.
fn minis(props: &Props, ShownCopies { room, small, hidden, is_count_on_rim, .. }: &ShownCopies<'_>) -> Html {
    let width = Some(room / number(small.len() + (*hidden).min(1))).filter(|width| *width >= NAMED_WIDTH);
    html! {
        <div class={classes!("minis", width.map(|_| "named"))}>
            if *hidden > 0 && !is_count_on_rim { <span class="more">{ format!("+{hidden}") }</span> }
            { for small.iter().map(|one| chip(props, one, width)) }
        </div>
    }
}

/// What has no room inside the card.
fn rim(card: &Card, ShownCopies { small, on_rim, hidden, is_count_on_rim, .. }: &ShownCopies<'_>) -> Option<Html> {
    let has_count = *is_count_on_rim && *hidden > 0 && card.status != ServerStatus::Killed;
    let count = has_count.then(|| {
        if small.is_empty() && on_rim.is_empty() { counted(*hidden as u64, "file") } else { format!("+{hidden}") }
    });
    let copy = |chip: &&Chip| {
        let class = classes!("rim-copy", chip.state, format!("hue-{}", hue_index(chip.file)));
        html! { <span {class} dir="auto">{ format!("{} {}", stem(&chip.name), chip.word()) }</span> }
    };
    (has_count || !on_rim.is_empty()).then(|| {
        html! { <div class="rim">{ for on_rim.iter().map(copy) }if let Some(count) = count { <span class="more">{ count }</span> }</div> }
    })
}

/// A file's name without its extension.
fn stem(name: &str) -> &str {
    name.rsplit_once('.').map(|(stem, _)| stem).filter(|stem| !stem.is_empty()).unwrap_or(name)
}

/// A chip with its name has a `width`. In a ring it has only its text.
fn chip(Props { card, node, member, open, .. }: &Props, chip: &Chip, width: Option<f64>) -> Html {
    let server = card.id;
    let file = chip.file;
    let version = chip.versions.iter().map(|version| format!("v{version}")).collect::<Vec<_>>().join(", ");
    let state = if ["fresh", "behind"].contains(&chip.state) { "" } else { chip.state };
    let remark = chip.remark.as_deref().unwrap_or_default();
    let said = values::description(chip);
    let anomaly = chip.anomaly.as_deref().unwrap_or_default();
    let label =
        [chip.name.as_str(), &version, state, remark, anomaly, &said].into_iter().filter(|part| !part.is_empty());
    let label = label.collect::<Vec<_>>().join(" ");
    let class = classes!(
        "copy",
        chip.state,
        chip.kind,
        (chip.versions.len() > 1).then_some("siblings"),
        chip.anomaly.as_ref().map(|_| if chip.is_doomed { "doomed" } else { "wrong" }),
        chip.on_disk.as_ref().map(|_| "apart"),
        chip.is_highlighted.then_some("highlighted"),
        format!("hue-{}", hue_index(chip.file))
    );
    let mark = match chip.state {
        "gone" | "lost" => "×".to_owned(),
        "corrupt" => "!".to_owned(),
        _ if chip.anomaly.is_some() => "!".to_owned(),
        _ if chip.kind == "instance" => "svc".to_owned(),
        _ => version.clone(),
    };
    // A server of a ring is a button of its own, and its chip is too small for another.
    let open = if chip.kind != "instance" && member.is_none() {
        open.as_ref().map(|open| open.reform(move |()| (server, file)))
    } else {
        None
    };
    let onkeydown = open.clone().map(|open| {
        move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                open.emit(());
            }
        }
    });
    let text = chip.values.last().and_then(|value| value.excerpt.as_ref());
    let is_one_of_several = card.chips.len() + card.more > 1 && chip.picture.is_none() && member.is_none();
    let inside = match (width, &chip.on_disk) {
        // Several files are told apart by their names, unless one has a warning to show.
        (None, _) if (is_one_of_several && mark == version) || matches!(chip.state, "gone" | "lost") => {
            html! { <><span class="name" dir="auto">{ stem(&chip.name) }</span><b>{ mark }</b></> }
        }
        (None, _) => html! { if chip.picture.is_none() { <b>{ mark }</b> } },
        (Some(width), Some(on_disk)) if width >= VALUE_WIDTH => values::draw_apart(chip, on_disk),
        (Some(width), _) if width >= VALUE_WIDTH && !chip.values.is_empty() => {
            values::draw(chip, width, card.chips.len() + card.more == 1, node.style.is_roomy())
        }
        _ if member.is_some() => named(chip, text, "", &version, node.rect.width * 1.9, node.style),
        (Some(width), _) => {
            // Without room for both, a lone copy shows its text.
            let text = text.filter(|_| card.chips.len() + card.more == 1);
            let name = if width < VALUE_WIDTH * 1.3 { stem(&chip.name) } else { &chip.name };
            named(chip, text, name, &version, width, node.style)
        }
    };
    html! {
        <div {class} role={if open.is_some() { "button" } else { "img" }} tabindex={open.as_ref().map(|_| "0")}
            onclick={open.as_ref().map(|open| open.reform(|_| ()))} {onkeydown}
            aria-label={(open.is_none() || width.is_none()).then(|| label.clone())} title={label}
            aria-description={open.as_ref().map(|_| "Opens this copy")} data-testid={format!("copy-{server}-{}", chip.name)}
            data-file={(chip.kind != "instance").then(|| chip.file.0.to_string())} data-health={if state.is_empty() { "fresh" } else { state }}>
            if member.is_none() && let Some(content) = chip.picture.clone() { <Thumbnail {content} /> }
            { inside }
        </div>
    }
}

/// The inside of a chip on one line: a text, or else the name and the version, with any warning.
fn named(chip: &Chip, text: Option<&Excerpt>, name: &str, version: &str, room: f64, style: Style) -> Html {
    let type_size = if style.is_roomy() { 16.0 } else { 13.0 };
    let word_size = BOLD * (type_size - 3.0);
    let word = if safe_width(chip.word(), word_size) + 30.0 > room { chip.short_word() } else { chip.word() };
    if let Some(text) = text {
        return html! { <><span class="name" dir="auto">{ text.draw() }</span><i>{ word.to_owned() }</i></> };
    }
    let fits = |name: &str, version: &str| {
        let beside = safe_width(word, word_size) + safe_width(version, type_size);
        word.is_empty() || safe_width(name, type_size) + beside + 20.0 <= room
    };
    // Beside a warning, the file's name loses its extension, and then the version gives way.
    let name = if fits(name, version) { name } else { stem(name) };
    let version = if fits(name, version) { version } else { "" };
    html! { <><span class="name" dir="auto">{ name.to_owned() }</span><i>{ word.to_owned() }</i><b>{ version.to_owned() }</b></> }
}

/// What a thumbnail shows.
#[derive(PartialEq, Properties)]
pub struct ThumbnailProps {
    /// A picture.
    pub content: Content,
}

/// A file that is a picture, as an image.
#[function_component]
pub fn Thumbnail(ThumbnailProps { content }: &ThumbnailProps) -> Html {
    let url = use_memo(content.clone(), |content| {
        ObjectUrl::from(Blob::new_with_options(content.bytes(), media_type(content.bytes())))
    });
    html! { <img src={url.to_string()} alt="" draggable="false" /> }
}
