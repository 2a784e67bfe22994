//! The table of free play. `static/placeholder/placeholder.html` has the same markup, so that both share `board.css`.

pub(super) mod lanes;
pub(super) mod menu;
mod row;

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::Command;
use yew::prelude::*;

use self::row::FileRow;
use crate::free_play::board::Board;
use crate::free_play::column::{Column, ServerState};
use crate::run::Table;

/// With more servers or files than this, everything is drawn smaller.
const FEW_SERVERS: usize = 4;
const FEW_FILES: usize = 3;

/// What a visitor asks of the table.
#[derive(Clone)]
pub(crate) enum Request {
    Give(Command),
    /// A control that can do nothing now says why.
    Explain(String),
    OpenCopy(ServerId, FileId),
    OpenMenu(ServerId),
}

pub(super) fn draw(table: &Table, root: &NodeRef, request: &Callback<Request>) -> Html {
    let board = &table.board;
    let class = classes!(
        "board",
        (board.columns.len() > FEW_SERVERS).then_some("many-servers"),
        (board.files().count() > FEW_FILES).then_some("many-files"),
    );
    let frames = board.columns.iter().map(|column| html! { <div key={column.id.0} class={look(board, column)} /> });
    let marks_primary = board.has_several_primaries();
    let rows =
        board.files().map(|row| html! { <FileRow key={row.file.0} row={row.clone()} {marks_primary} {request} /> });
    let add = request.reform(|_| Request::Give(Command::AddServer { zone: None }));
    html! {
        <>
            <div {class} style={format!("--servers: {}", board.columns.len())} data-testid="stage">
                <div class="board-sheet" ref={root}>
                    <div class="board-frames board-columns">{ for frames }</div>
                    <div class="board-top">
                        { lanes::draw(table) }
                        <span class="board-wanted">{ "copies wanted" }</span>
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

fn look(board: &Board, column: &Column) -> Option<&'static str> {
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
        <div key={server.0} class={classes!("board-server", look(board, column))} role="group" aria-label={format!("Server {server} {role}")}
            data-testid={format!("server-{server}")} data-status={status} data-role={role}>
            <b>{ server.to_string() }</b>
            <small>{ role }</small>
            { main }
            <button type="button" class="board-more" aria-label={format!("More for {server}")} aria-haspopup="dialog"
                data-testid={format!("menu-{server}")} onclick={request.reform(move |_| Request::OpenMenu(server))} />
        </div>
    }
}
