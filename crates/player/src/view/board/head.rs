//! The heads of the columns: the servers with their roles and buttons, and the backup.

use yew::prelude::*;

use super::{BackupRequest, MEANT};
use crate::board::column::{Column, ServerState};
use crate::board::request::{MainButton, Request};
use crate::board::transfer::Place;
use crate::table::Table;

pub(super) fn draw(table: &Table, request: &Callback<Request>, backup: Option<&Callback<BackupRequest>>) -> Html {
    let servers = table.board.columns.iter().map(|column| server(table, column, request));
    html! {
        <div class="board-head" role="row">
            <div class="board-corner">
                <span class="unseen" role="columnheader">{ "File" }</span>
                if table.board.is_adjustable() { <small class="board-wanted" role="columnheader">{ "copies wanted" }</small> }
            </div>
            <>{ for servers }</>
            { backup_head(table, backup) }
        </div>
    }
}

fn is_tried(table: &Table, column: &Column) -> bool {
    table.trials.current.as_ref().is_some_and(|trial| trial.killed.contains(&column.id))
}

pub(super) fn column_class(table: &Table, column: &Column) -> Option<&'static str> {
    match column.state {
        _ if is_tried(table, column) => Some("is-tried"),
        ServerState::Killed => Some("is-killed"),
        ServerState::Crashed | ServerState::Paused | ServerState::CutOff => Some("is-away"),
        ServerState::Running => table.board.is_primary(column.id).then_some("is-primary"),
    }
}

fn server(table: &Table, column: &Column, request: &Callback<Request>) -> Html {
    let board = &table.board;
    let server = column.id;
    let name = board.names.label(server);
    let role = board.role(column);
    let status = if matches!(column.state, ServerState::Running | ServerState::CutOff) { "up" } else { role };
    let shown_role = if is_tried(table, column) { "if killed" } else { role };
    let has_badge = column.is_running() && board.is_primary(server) && !is_tried(table, column);
    let awaits_badge = table.transfers.iter().any(|one| one.is_badge() && one.to == Place::Server(server));
    let role_class = classes!("board-role", has_badge.then_some("board-badge"), awaits_badge.then_some("is-vacant"));
    let MainButton { label, command } = column.main_button();
    let is_meant = table.advice.meant.as_ref() == Some(&command);
    let class =
        classes!("board-kill", is_meant.then_some(MEANT), (is_meant && table.advice.offer.is_none()).then_some("next"));
    let onclick = request.reform(move |_| Request::Give(command.clone()));
    html! {
        <div key={server.0} class="board-place" role="columnheader">
            <div class={classes!("board-server", column_class(table, column))} data-testid={format!("server-{server}")} data-status={status} data-role={role}>
                <b translate="no">{ name.clone() }</b>
                <small class={role_class}>{ shown_role }</small>
                if let Some(zone) = column.zone { <small class="board-zone">{ zone.to_string() }</small> }
                <button type="button" tabindex="-1" {class} aria-label={format!("{label} {name}")} data-testid={format!("button-{server}")} {onclick}>{ label }</button>
                <button type="button" tabindex="-1" class="board-more" aria-label={format!("More for {name}")} aria-haspopup="dialog"
                    data-target={format!("server-{server}")} data-server={server.0.to_string()}
                    data-testid={format!("menu-{server}")} onclick={request.reform(move |_| Request::OpenMenu(server))} />
            </div>
        </div>
    }
}

fn backup_head(table: &Table, backup: Option<&Callback<BackupRequest>>) -> Option<Html> {
    let age = table.backup_age?;
    let state = if table.trials.current.is_some() { "ignored".to_owned() } else { format!("{age} s old") };
    Some(html! {
        <div class="board-place" role="columnheader">
            <div class="board-server is-backup" data-testid="backup-column">
                <b>{ "Backup" }</b>
                <small class="board-role">{ state }</small>
                if let Some(backup) = backup {
                    <button type="button" tabindex="-1" class="board-kill" data-testid="back-up-again" onclick={backup.reform(|_| BackupRequest::Snapshot)}>{ "Back up" }</button>
                }
            </div>
        </div>
    })
}
