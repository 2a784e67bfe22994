//! A file's row. It is drawn again only when that file has changed.

use std::rc::Rc;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::Content;
use replicarium_engine::text::visible;
use replicarium_engine::world::{Command, CopyCount};
use replicarium_stage::hue::hue_index;
use replicarium_stage::media::media_type;
use replicarium_stage::scene::short_text;
use replicarium_stage::view::Thumbnail;
use web_sys::Element;
use yew::prelude::*;

use super::{BackupRequest, DRAGGED_COPY, MEANT, Request};
use crate::board::row::{Cell, CellState, Flaw, Row, Status};

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) row: Rc<Row>,
    /// The word for a primary, if the files have different ones, so that each row has to show its own.
    pub(super) primary_mark: Option<&'static str>,
    /// Whether the row has the − and + buttons for its number of copies.
    pub(super) has_count: bool,
    pub(super) names: Names,
    pub(super) request: Callback<Request>,
    pub(super) backup: Option<Callback<BackupRequest>>,
    /// The command that the advice means.
    pub(super) meant: Option<Command>,
    /// The row scrolls into sight whenever this changes to a number.
    pub(super) watched_at: Option<usize>,
}

#[function_component]
pub(super) fn FileRow(props: &Props) -> Html {
    let Props { row, request, .. } = props;
    let is_dragging = use_state_eq(|| false);
    let element = use_node_ref();
    use_effect_with((element.clone(), props.watched_at), |(element, watched_at)| {
        watched_at.and_then(|_| reveal(&element.cast()?));
    });
    let is_deletion_meant = matches!(&props.meant, Some(Command::Delete { file }) if *file == row.name);
    let name = visible(&row.name).to_string();
    let ask = |one: Request| request.reform(move |_| one.clone());
    let step = |sign: &'static str, label: &str, command: Result<Command, String>| {
        html! {
            <button type="button" class={command.is_err().then_some("at-limit")} aria-label={format!("{label} copies of {name}")}
                data-testid={format!("{label}-{name}")} onclick={ask(command.into())}>{ sign }</button>
        }
    };
    let tone = match row.status {
        Status::Safe => "safe",
        Status::BeingWritten | Status::Deleted => "quiet",
        Status::AtRisk | Status::Unavailable | Status::NotAcknowledged => "risk",
        Status::NotStored | Status::WriteLost | Status::Lost => "bad",
    };
    let wanted = match row.wanted {
        Some(CopyCount::EveryServer) => "all".to_owned(),
        Some(CopyCount::Exactly(count)) => count.to_string(),
        None => row.placed.len().to_string(),
    };
    let open = row.request_of_name().map(ask);
    let ondragstart = {
        let is_dragging = is_dragging.clone();
        move |event: DragEvent| {
            // Some browsers start no drag without data.
            event.data_transfer().and_then(|data| data.set_data(DRAGGED_COPY, "copy").ok());
            is_dragging.set(true);
        }
    };
    let cells: Html = row.cells.iter().map(|one| cell(props, one, *is_dragging)).chain(backup_cell(props)).collect();
    let class = classes!("board-row", format!("hue-{}", hue_index(row.file)), is_dragging.then_some("is-dragging"));
    html! {
        <div {class} ref={element} role="group" aria-label={name.clone()} {ondragstart} ondragend={move |_| is_dragging.set(false)}>
            <div class="board-file">
                <button type="button" class={classes!("board-name", is_deletion_meant.then_some(MEANT))} title={name.clone()} aria-haspopup="dialog" data-testid={format!("file-{name}")} onclick={open}>
                    <b dir="auto">{ name.clone() }</b>
                    <small class={tone} data-testid={format!("tally-{name}")}>{ row.verdict() }</small>
                </button>
                if props.has_count {
                    <div class="board-count">
                        { step("−", "fewer", row.fewer()) }
                        <b data-testid={format!("wanted-{name}")}>{ wanted }</b>
                        { step("+", "more", row.more()) }
                    </div>
                }
            </div>
            <div class="board-columns">{ cells }</div>
        </div>
    }
}

/// Scrolls only the table, since a figure must not move the page around it.
fn reveal(row: &Element) -> Option<()> {
    let board = row.closest(".board").ok()??;
    let top = board.query_selector(".board-top").ok()??.get_bounding_client_rect().bottom();
    let place = row.get_bounding_client_rect();
    let below = (place.bottom() - board.get_bounding_client_rect().bottom()).max(0.0).ceil();
    board.scroll_by_with_x_and_y(0.0, below.min(place.top() - top));
    Some(())
}

fn backup_cell(Props { row, backup, meant, .. }: &Props) -> Option<Html> {
    let content = html! { <><span class="unseen">{ "In the backup: " }</span>{ preview(row.backup.as_ref()?) }</> };
    let is_meant = !row.exists() && matches!(meant, Some(Command::Restore { .. }));
    let class = classes!("board-cell", "is-fresh", "is-kept", is_meant.then_some(MEANT));
    let onclick = backup.as_ref().map(|backup| backup.reform(|_| BackupRequest::Restore));
    Some(html! {
        <button key="backup" type="button" {class} disabled={backup.is_none()} data-testid={format!("backup-{}", visible(&row.name))} {onclick}>{ content }</button>
    })
}

fn cell(Props { meant, row, primary_mark, names, request, .. }: &Props, cell: &Cell, is_dragging: bool) -> Html {
    let Cell { server, state, .. } = cell;
    let place = names.label(*server);
    let preview = |content| cell.label.clone().map_or_else(|| preview(content), |text| html! { <b>{ text }</b> });
    let name = visible(&row.name);
    let id = format!("copy-{server}-{name}");
    let press = row.request_of_cell(cell).map(|one| request.reform(move |()| one.clone())).unwrap_or_default();
    let button = |class: &'static str, content: Html| {
        let draggable = (row.wanted.is_some() && matches!(state, CellState::Copy { .. })).then_some("true");
        html! {
            <button key={server.0} type="button" class={classes!("board-cell", class)} {draggable} data-testid={id.clone()}
                onclick={press.reform(drop)}>
                <span class="unseen">{ format!("On {place}: ") }</span>{ content }
            </button>
        }
    };
    match state {
        CellState::Empty => html! { <div key={server.0} /> },
        CellState::Coming => button("is-coming", html! { <small>{ "on its way…" }</small> }),
        CellState::Deleted => button("is-gone", html! { <small>{ "deleted" }</small> }),
        CellState::Missing => button("is-gone", html! { <small>{ "missing" }</small> }),
        CellState::Gone if row.status == Status::Lost => button("is-lost", html! { <b>{ "lost" }</b> }),
        CellState::Gone => button("is-gone", html! { <small>{ "gone" }</small> }),
        CellState::Copy { content, flaw: None } if primary_mark.is_some() && row.primary == Some(*server) => {
            button("is-fresh", html! { <>{ preview(content) }<small>{ *primary_mark }</small></> })
        }
        CellState::Copy { content, flaw: None } => button("is-fresh", preview(content)),
        CellState::Copy { content, flaw: Some(flaw) } => {
            button("is-flawed", html! { <>{ preview(content) }<small>{ label(*flaw) }</small></> })
        }
        CellState::Free => {
            let is_meant = meant.clone().map(Request::Give) == row.request_of_cell(cell);
            let class = classes!("board-cell", "is-free", is_meant.then_some(MEANT));
            html! {
                <button key={server.0} type="button" {class} aria-label={format!("Copy {name} to {place}")} data-testid={id}
                    onclick={press.reform(drop)} ondrop={is_dragging.then(|| press.reform(drop))} />
            }
        }
    }
}

fn preview(content: &Content) -> Html {
    if media_type(content.bytes()).is_some() {
        return html! { <Thumbnail content={content.clone()} /> };
    }
    let text = short_text(content).unwrap_or_else(|| format!("{} bytes", content.size_bytes()));
    html! { <b dir="auto">{ text }</b> }
}

fn label(flaw: Flaw) -> &'static str {
    match flaw {
        Flaw::Corrupt => "corrupt",
        Flaw::Stale => "stale",
        Flaw::Unreachable => "offline",
        Flaw::NotInSync => "not in sync",
        Flaw::Surplus => "surplus",
        Flaw::InMemory => "in memory",
    }
}
