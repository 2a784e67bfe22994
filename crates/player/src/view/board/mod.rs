//! The table of free play, which the lab shows too. `static/placeholder/placeholder.html` has the same markup,
//! so that both share `board.css`.

pub(super) mod lanes;
pub(super) mod menu;
mod row;
mod styled;

use replicarium_engine::world::Command;
use yew::prelude::*;

use self::row::FileRow;
use self::styled::Styled;
use crate::advice::{Advice, Offer, Step};
use crate::board::Board;
use crate::board::column::{Column, ServerState};
use crate::board::request::{ADD_SERVER, MainButton, Request};
use crate::table::Table;

/// With more servers or files than this, everything is drawn smaller.
const FEW_SERVERS: usize = 4;
const FEW_FILES: usize = 3;
/// With more columns than this, a narrow table has no room for the contents of copies.
const READABLE_COLUMNS: usize = 6;
/// The class of the control that the advice means.
const MEANT: &str = "is-meant";
/// The type of the data in a drag of a copy.
pub const DRAGGED_COPY: &str = "application/x-replicarium-copy";

/// What a visitor asks of the backup's column.
#[derive(Clone, Copy)]
pub(super) enum BackupRequest {
    Snapshot,
    Restore,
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
    let class = classes!(
        "board",
        (board.columns.len() > FEW_SERVERS).then_some("many-servers"),
        (board.files().count() > FEW_FILES).then_some("many-files"),
        (board.width() > READABLE_COLUMNS).then_some("crowded"),
        (board.width() > FEW_SERVERS).then_some("narrow-columns"),
        (!has_count).then_some("fixed-copies"),
    );
    let frames =
        board.columns.iter().map(|column| html! { <div key={column.id.0} class={column_class(board, column)} /> });
    let primary_mark = board.has_several_primaries().then_some(board.roles.leader);
    let frames = frames.chain(table.backup_age.map(|_| html! { <div key="backup" class="is-backup" /> }));
    let meant = table.advice.meant.as_ref();
    let heads = board.columns.iter().map(|column| server(board, column, meant, request));
    let heads = heads.chain(table.backup_age.map(|age| backup_head(age, backup)));
    let rows = board.shown_rows().map(|row| {
        let watched_at = (table.watched == Some(row.file)).then_some(table.actions);
        html! {
            <FileRow key={row.file.0} row={row.clone()} {primary_mark} {has_count} names={board.names.clone()} {request}
                backup={backup.cloned()} meant={meant.cloned()} {watched_at} />
        }
    });
    let add_class = classes!("board-add", matches!(meant, Some(Command::AddServer { .. })).then_some(MEANT));
    let add = request.reform(|_| Request::Give(ADD_SERVER));
    html! {
        <>
            <Styled {class} property="--servers" value={board.width().to_string()} test_id="stage">
                <div class="board-sheet" ref={root}>
                    <div class="board-frames board-columns">{ for frames }</div>
                    <div class="board-top">
                        { lanes::draw(table) }
                        if has_count { <span class="board-wanted">{ "copies wanted" }</span> }
                        <div class="board-columns">{ for heads }</div>
                        <button type="button" class={add_class} data-testid="add" onclick={add}>{ "Add a server" }</button>
                    </div>
                    <div class="board-rows">{ for rows }</div>
                </div>
            </Styled>
            <p class="board-warnings" tabindex="0" data-testid="warnings">{ board.warnings() }</p>
        </>
    }
}

/// The button that follows the advice.
pub(super) fn offer(advice: &Advice, follow: &Callback<Step>) -> Option<Html> {
    let Offer { label, step } = advice.offer.clone()?;
    let onclick = follow.reform(move |_| step.clone());
    Some(html! { <button type="button" class="next" data-testid="offer" {onclick}>{ label }</button> })
}

fn backup_head(age: u64, backup: Option<&Callback<BackupRequest>>) -> Html {
    html! {
        <div key="backup" class="board-server is-backup" role="group" aria-label="Backup" data-testid="backup-column">
            <b>{ "Backup" }</b>
            <small>{ format!("{age} s old") }</small>
            if let Some(backup) = backup {
                <button type="button" class="board-kill" data-testid="back-up-again" onclick={backup.reform(|_| BackupRequest::Snapshot)}>{ "Back up" }</button>
            }
        </div>
    }
}

fn column_class(board: &Board, column: &Column) -> Option<&'static str> {
    match column.state {
        ServerState::Killed => Some("is-killed"),
        ServerState::Crashed | ServerState::Paused | ServerState::CutOff => Some("is-away"),
        ServerState::Running => board.is_primary(column.id).then_some("is-primary"),
    }
}

fn server(board: &Board, column: &Column, meant: Option<&Command>, request: &Callback<Request>) -> Html {
    let server = column.id;
    let name = board.names.label(server);
    let role = board.role(column);
    let status = if matches!(column.state, ServerState::Running | ServerState::CutOff) { "up" } else { role };
    let MainButton { label, command } = column.main_button();
    let class = classes!("board-kill", (meant == Some(&command)).then_some(MEANT));
    let onclick = request.reform(move |_| Request::Give(command.clone()));
    html! {
        <div key={server.0} class={classes!("board-server", column_class(board, column))} role="group" aria-label={format!("Server {name} {role}")}
            data-testid={format!("server-{server}")} data-status={status} data-role={role}>
            <b>{ name.clone() }</b>
            <small>{ role }</small>
            if let Some(zone) = column.zone { <small class="board-zone">{ zone.to_string() }</small> }
            <button type="button" {class} aria-label={format!("{label} {name}")} data-testid={format!("button-{server}")} {onclick}>{ label }</button>
            <button type="button" class="board-more" aria-label={format!("More for {name}")} aria-haspopup="dialog"
                data-target={format!("server-{server}")} data-server={server.0.to_string()}
                data-testid={format!("menu-{server}")} onclick={request.reform(move |_| Request::OpenMenu(server))} />
        </div>
    }
}
