//! The table of free play, which the lab shows too. `static/placeholder/placeholder.html` has the same markup,
//! so that both share `board.css`.

pub(super) mod lanes;
pub(super) mod menu;
mod row;

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::Command;
use yew::prelude::*;

use self::row::FileRow;
use super::caption::parts;
use crate::free_play::advice::{Advice, Offer, Step};
use crate::free_play::board::Board;
use crate::free_play::column::{Column, ServerState};
use crate::run::Table;
use crate::story::Caption;

/// With more servers or files than this, everything is drawn smaller.
const FEW_SERVERS: usize = 4;
const FEW_FILES: usize = 3;
/// The type of the data in a drag of a copy.
pub const DRAGGED_COPY: &str = "application/x-replicarium-copy";

/// What a visitor asks of the table.
#[derive(Clone)]
pub enum Request {
    /// Applies a command.
    Give(Command),
    /// A control that can do nothing now says why.
    Explain(String),
    /// Shows a server's copy of a file.
    OpenCopy(ServerId, FileId),
    /// Opens a server's menu.
    OpenMenu(ServerId),
}

pub(super) fn draw(table: &Table, root: &NodeRef, request: &Callback<Request>) -> Html {
    let board = &table.board;
    let has_count = board.is_adjustable();
    let class = classes!(
        "board",
        (board.columns.len() > FEW_SERVERS).then_some("many-servers"),
        (board.files().count() > FEW_FILES).then_some("many-files"),
        (!has_count).then_some("fixed-copies"),
    );
    let frames =
        board.columns.iter().map(|column| html! { <div key={column.id.0} class={column_class(board, column)} /> });
    let primary_mark = board.has_several_primaries().then_some(board.roles.leader);
    let rows =
        board.files().map(|row| html! { <FileRow key={row.file.0} row={row.clone()} {primary_mark} {has_count} names={board.names.clone()} {request} /> });
    let add = request.reform(|_| Request::Give(Command::AddServer { zone: None }));
    html! {
        <>
            <div {class} style={format!("--servers: {}", board.columns.len())} data-testid="stage">
                <div class="board-sheet" ref={root}>
                    <div class="board-frames board-columns">{ for frames }</div>
                    <div class="board-top">
                        { lanes::draw(table) }
                        if has_count { <span class="board-wanted">{ "copies wanted" }</span> }
                        <div class="board-columns">{ for board.columns.iter().map(|column| server(board, column, request)) }</div>
                        <button type="button" class="board-add" data-testid="add" onclick={add}>{ "Add a server" }</button>
                    </div>
                    <div class="board-rows">{ for rows }</div>
                </div>
            </div>
            <p class="board-warnings" tabindex="0" data-testid="warnings">{ board.warnings() }</p>
        </>
    }
}

/// The caption above the table. A screen reader announces its changes if it `is_live`.
pub(super) fn caption(caption: &Caption, advice: &Advice, is_live: bool, follow: &Callback<Step>) -> Html {
    let offer = advice.offer.clone().map(|Offer { label, step }| {
        let onclick = follow.reform(move |_| step.clone());
        html! { <button type="button" class="next" data-testid="offer" {onclick}>{ label }</button> }
    });
    let live = is_live.then_some("polite");
    html! {
        <p class="caption free-play">
            <span aria-live={live} aria-atomic="true" data-testid="caption">{ parts(caption) }</span>
            <strong aria-live={live} aria-atomic="true" data-testid="suggestion">{ advice.text.clone() }</strong>
            { " " }{ offer }
        </p>
    }
}

fn column_class(board: &Board, column: &Column) -> Option<&'static str> {
    match column.state {
        ServerState::Killed => Some("is-killed"),
        ServerState::Crashed | ServerState::Paused | ServerState::CutOff => Some("is-away"),
        ServerState::Running => board.is_primary(column.id).then_some("is-primary"),
    }
}

fn server(board: &Board, column: &Column, request: &Callback<Request>) -> Html {
    let server = column.id;
    let role = board.role(column);
    let status = if matches!(column.state, ServerState::Running | ServerState::CutOff) { "up" } else { role };
    let button = |label: &'static str, command: Command| {
        let onclick = request.reform(move |_| Request::Give(command.clone()));
        html! {
            <button type="button" class="board-kill" aria-label={format!("{label} {server}")} data-testid={format!("button-{server}")} {onclick}>{ label }</button>
        }
    };
    let main = match column.state {
        ServerState::Killed | ServerState::Crashed => button("Restart", Command::Restart { server }),
        ServerState::Paused => button("Resume", Command::Resume { server }),
        ServerState::Running | ServerState::CutOff => button("Kill", Command::Kill { server }),
    };
    html! {
        <div key={server.0} class={classes!("board-server", column_class(board, column))} role="group" aria-label={format!("Server {server} {role}")}
            data-testid={format!("server-{server}")} data-status={status} data-role={role}>
            <b>{ server.to_string() }</b>
            <small>{ role }</small>
            if let Some(zone) = column.zone { <small class="board-zone">{ zone.to_string() }</small> }
            { main }
            <button type="button" class="board-more" aria-label={format!("More for {server}")} aria-haspopup="dialog"
                data-target={format!("server-{server}")} data-server={server.0.to_string()}
                data-testid={format!("menu-{server}")} onclick={request.reform(move |_| Request::OpenMenu(server))} />
        </div>
    }
}
