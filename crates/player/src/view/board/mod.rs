//! The table of free play, which the lab shows too. `static/placeholder/placeholder.html` has the same markup,
//! so that both share `board.css`.

mod cell;
mod contents;
pub(super) mod flights;
mod grid;
mod head;
mod label;
mod lanes;
pub(super) mod menu;
mod notes;
mod row;
mod row_props;

use replicarium_engine::sim::FileId;
use replicarium_engine::world::Command;
use yew::prelude::*;

use self::grid::Grid;
use self::row::FileRow;
use crate::advice::{Advice, Offer, Step};
use crate::board::request::{ADD_SERVER, Request};
use crate::board::transfer::Place;
use crate::table::Table;

/// So many rows are always in sight, and need no line of warnings.
const FEW_FILES: usize = 2;
/// The class of the control that the advice means.
const MEANT: &str = "is-meant";
/// The type of the data in a drag of a copy.
pub const DRAGGED_COPY: &str = "application/x-replicarium-copy";

/// What a visitor asks of the backup's column.
#[derive(Clone, Copy)]
pub(super) enum BackupRequest {
    Snapshot,
    Restore(FileId),
}

/// Without `backup`, the backup's column has no buttons.
pub(super) fn draw(
    table: &Table,
    root: &NodeRef,
    request: &Callback<Request>,
    backup: Option<&Callback<BackupRequest>>,
) -> Html {
    let board = &table.board;
    let has_count = board.is_adjustable();
    let has_backup_column = table.backup_age.is_some();
    let files = board.shown_rows().count();
    let frames = board.columns.iter().map(|column| html! { <div class={head::column_class(table, column)} /> });
    let frames = frames.chain(has_backup_column.then(|| html! { <div class="is-backup" /> }));
    let primary_mark = board.has_several_primaries().then_some(board.roles.leader);
    let meant = table.advice.meant.as_ref();
    let rows = board.shown_rows().map(|row| {
        let watched_at = (table.watched == Some(row.file)).then_some(table.actions);
        let is_being_backed_up =
            table.transfers.iter().any(|one| one.to == Place::Backup && one.file == Some(row.file));
        html! {
            <FileRow key={row.file.0} row={row.clone()} {primary_mark} {has_count} names={board.names.clone()} {request}
                {has_backup_column} {is_being_backed_up} trial={table.trials.current.clone()}
                backup={backup.cloned()} meant={meant.cloned()} {watched_at} />
        }
    });
    let warnings = board.warnings();
    // A long list scrolls.
    let tabindex = (files > FEW_FILES && !warnings.is_empty()).then_some("0");
    let add_class = classes!("board-add", matches!(meant, Some(Command::AddServer { .. })).then_some("is-offered"));
    let add = request.reform(|_| Request::Give(ADD_SERVER));
    html! {
        <>
            <Grid class={classes!("board", (!has_count).then_some("fixed-copies"))} columns={board.width()} rows={files}>
                <div class="board-sheet" ref={root}>
                    <div class="board-top">{ lanes::draw(table) }{ head::draw(table, request, backup) }</div>
                    <div class="board-body">
                        <div class="board-frames">{ for frames }</div>
                        <div class="board-rows">{ for rows }</div>
                    </div>
                    { flights::draw(table) }
                </div>
            </Grid>
            <div class="board-foot">
                <p class={classes!("board-warnings", (files <= FEW_FILES).then_some("unseen"))} {tabindex} data-testid="warnings">{ warnings }</p>
                <button type="button" class={add_class} data-testid="add" onclick={add}>{ "Add a server" }</button>
            </div>
        </>
    }
}

/// The button that follows the advice.
pub(super) fn offer(advice: &Advice, follow: &Callback<Step>) -> Option<Html> {
    let Offer { label, step } = advice.offer.clone()?;
    let onclick = follow.reform(move |_| step.clone());
    Some(html! { <button type="button" class="next" data-testid="offer" {onclick}>{ label }</button> })
}
