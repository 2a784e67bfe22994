//! A file's place on a server or in the backup. Its element stays the same, so that it keeps the focus as it changes.

use replicarium_engine::text::visible;
use replicarium_engine::world::Command;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::contents::preview;
use super::row_props::Props;
use super::verbatim::verbatim;
use super::{BackupRequest, MEANT, Request};
use crate::grid::row::{Cell, CellNote, CellState, FileRow, Flaw, Status};

/// How a cell looks.
struct Face {
    class: &'static str,
    content: Html,
}

impl Face {
    fn empty() -> Self {
        Self { class: "is-empty", content: spoken("no copy") }
    }

    fn new(row: &FileRow, class: &'static str, content: Option<Html>, remark: Option<Html>) -> Self {
        let content = html! {
            <>
                { cell_name(row) }
                <>{ content }</>
                if let Some(remark) = remark { <small class="table-remark">{ remark }</small> }
            </>
        };
        Self { class, content }
    }
}

fn spoken(text: &str) -> Html {
    html! { <span class="unseen">{ verbatim(text) }</span> }
}

/// On a phone, the cells are apart from their rows' names.
fn cell_name(row: &FileRow) -> Html {
    html! { <small class="table-cell-name" aria-hidden="true" translate="no">{ visible(&row.name).to_string() }</small> }
}

/// The line below a cell's contents.
struct Remark {
    badge: Option<&'static str>,
    text: String,
}

impl Remark {
    fn draw(&self, props: &Props) -> Html {
        let Some(badge) = self.badge else { return self.text.clone().into() };
        html! { <><span class={classes!("table-badge", props.awaits_badge.then_some("is-vacant"))}>{ badge }</span>{ format!(" {}", self.text) }</> }
    }
}

/// The file's badge or the server's role, and these notes.
fn remark(Props { row, roles, .. }: &Props, cell: &Cell, notes: &[Option<&str>]) -> Option<Remark> {
    let notes = notes.iter().flatten().copied().collect::<Vec<_>>().join(", ");
    match roles.filter(|_| row.exists() && row.protocol.has_leader()) {
        Some(roles) if row.primary == Some(cell.server) => Some(Remark { badge: Some(roles.leader), text: notes }),
        _ if !notes.is_empty() => Some(Remark { badge: None, text: notes }),
        roles => roles.map(|roles| Remark { badge: None, text: cell.station.unwrap_or(roles.follower).to_owned() }),
    }
}

fn face(props: &Props, cell: &Cell) -> Face {
    let Props { row, names, request, .. } = props;
    let Cell { server, state, label, text, .. } = cell;
    let without_copy =
        |class, note| Face::new(row, class, None, remark(props, cell, &[Some(note)]).map(|remark| remark.draw(props)));
    match state {
        CellState::Free if request.is_some() => {
            let label = format!("Copy {} to {}", visible(&row.name), names.label(*server));
            Face { class: "is-free", content: html! { <>{ Icon::Plus.draw() }{ spoken(&label) }</> } }
        }
        CellState::Empty | CellState::Free => Face::empty(),
        CellState::Coming => without_copy("is-coming", "on its way…"),
        CellState::Deleted => without_copy("is-deleted", "✗ deleted"),
        CellState::Missing => without_copy("is-gone", "missing"),
        CellState::Gone if row.status == Status::Lost => {
            Face::new(row, "is-lost", Some(html! { <b>{ "lost" }</b> }), None)
        }
        CellState::Gone => without_copy("is-gone", "gone"),
        CellState::Copy { content, flaw } => {
            let content = match (text.clone(), label.clone()) {
                (Some(text), _) => html! { <b dir="auto" translate="no">{ text }</b> },
                (None, Some(label)) => html! { <b>{ label }</b> },
                (None, None) => preview(content, &row.recent),
            };
            let remark = remark(props, cell, &[label.as_deref().filter(|_| text.is_some()), flaw.map(flaw_label)]);
            // A screen reader gets the remark first. Otherwise a file's text would sound like the copy's state.
            let notes = remark.iter().flat_map(|remark| remark.badge.into_iter().chain([remark.text.as_str()]));
            let words: Vec<&str> = notes.filter(|note| !note.is_empty()).chain(["contents: "]).collect();
            let content = html! {
                <>
                    <span class="unseen">{ words.join(", ") }</span>
                    { cell_name(row) }{ content }
                    if let Some(remark) = &remark { <small class="table-remark" aria-hidden="true">{ remark.draw(props) }</small> }
                </>
            };
            Face { class: if flaw.is_some() { "is-flawed" } else { "is-fresh" }, content }
        }
    }
}

pub(super) fn on_server(props: &Props, cell: &Cell, is_dragging: bool) -> Html {
    let Props { meant, row, request, trial, .. } = props;
    let Cell { server, state, .. } = cell;
    let Face { class, content } = face(props, cell);
    let asked = row.request_of_cell(cell);
    let is_free = *state == CellState::Free;
    let is_meant = is_free && meant.clone().map(Request::Give) == asked;
    let is_tried = trial.as_ref().is_some_and(|trial| trial.killed.contains(server));
    let class = classes!(
        "table-cell",
        class,
        is_meant.then_some(MEANT),
        is_tried.then_some("is-discounted"),
        cell.is_highlighted.then_some("is-highlighted")
    );
    let id = asked.is_some().then(|| format!("copy-{server}-{}", visible(&row.name)));
    let Some(request) = request else {
        return read_only(class, id, html! { <>{ content }<>{ for cell.notes.iter().map(note) }</></> });
    };
    let disabled = asked.is_none().then_some("true");
    let press = asked.map_or_default(|one| request.reform(move |()| one.clone()));
    let draggable = (row.wanted.is_some() && matches!(state, CellState::Copy { .. })).then_some("true");
    html! {
        <div key={server.0} class="table-place" role="gridcell">
            <button type="button" tabindex="-1" {class} {draggable} aria-disabled={disabled} aria-description={visible(&row.name).to_string()} data-testid={id}
                onclick={press.reform(drop)} ondrop={(is_free && is_dragging).then(|| press.reform(drop))}>{ content }</button>
        </div>
    }
}

fn note(CellNote { name, value, differs }: &CellNote) -> Html {
    html! {
        <small class={classes!("table-cell-note", differs.then_some("differs"))}>
            { format!("{name}: ") }<span dir="auto" translate="no">{ value.clone() }</span>
        </small>
    }
}

fn read_only(class: Classes, id: Option<String>, content: Html) -> Html {
    html! { <div class="table-place" role="gridcell" tabindex="-1"><div {class} data-testid={id}>{ content }</div></div> }
}

pub(super) fn in_backup(Props { row, backup, meant, trial, is_being_backed_up, .. }: &Props) -> Html {
    let Face { class, content } = match &row.backup {
        None => Face::empty(),
        Some(kept) => Face::new(
            row,
            if *is_being_backed_up { "is-coming" } else { "is-fresh" },
            Some(preview(kept, &row.recent)),
            backup_remark(row, backup.is_some()),
        ),
    };
    let is_kept = row.backup.is_some();
    let is_meant =
        is_kept && !row.exists() && matches!(meant, Some(Command::RestoreFile { file, .. }) if *file == row.name);
    let file = row.file;
    let class = classes!(
        "table-cell",
        class,
        is_meant.then_some(MEANT),
        trial.is_some().then_some("is-ignored"),
        row.is_backup_older.then_some("is-older")
    );
    let id = is_kept.then(|| format!("backup-{}", visible(&row.name)));
    let Some(backup) = backup else { return read_only(class, id, content) };
    let onclick = is_kept.then(|| backup.reform(move |_| BackupRequest::Restore(file)));
    let disabled = onclick.is_none().then_some("true");
    html! {
        <div class="table-place" role="gridcell">
            <button type="button" tabindex="-1" {class} aria-disabled={disabled} aria-description={visible(&row.name).to_string()} data-testid={id} {onclick}>{ content }</button>
        </div>
    }
}

fn backup_remark(row: &FileRow, can_restore: bool) -> Option<Html> {
    (row.is_backup_older || can_restore).then(|| {
        html! {
            <>
                if row.is_backup_older { <strong>{ "older " }</strong> }
                if can_restore { <u>{ "Restore" }</u> }
            </>
        }
    })
}

fn flaw_label(flaw: Flaw) -> &'static str {
    match flaw {
        Flaw::Corrupt => "corrupt",
        Flaw::FailedChecksum => "✗ bad checksum",
        Flaw::Stale => "stale",
        Flaw::NotApplied => "not applied",
        Flaw::Behind => "behind",
        Flaw::Unreachable => "offline",
        Flaw::NotInSync => "not in sync",
        Flaw::Surplus => "surplus",
        Flaw::InMemory => "in memory",
    }
}
