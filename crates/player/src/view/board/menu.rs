//! What can be done to one server, each action with what it does.

use replicarium_engine::world::{Command, Direction};
use yew::prelude::*;

use super::Request;
use crate::board::column::{Column, ServerState};

/// Every action is always listed. One that is not possible now is disabled.
pub(crate) fn draw(column: &Column, request: &Callback<Request>) -> Html {
    let server = column.id;
    let is_up = matches!(column.state, ServerState::Running | ServerState::CutOff);
    let item = |label: &'static str, effect: &'static str, is_possible: bool, command: Command| {
        let onclick = request.reform(move |_| Request::Give(command.clone()));
        html! { <><button type="button" disabled={!is_possible} {onclick}>{ label }</button><span>{ effect }</span></> }
    };
    let cut_off = Command::Partition { side: vec![server.into()], direction: Direction::Both };
    html! {
        <div class="board-menu">
            { item("Crash", "It stops, and keeps its disk.", is_up, Command::Crash { server }) }
            { item("Kill", "It stops, and its disk is destroyed.", column.state != ServerState::Killed, Command::Kill { server }) }
            { item("Cut off", "It keeps running, but no message gets in or out.", column.is_running(), cut_off) }
            { item("Reconnect", "Every server that is cut off can be reached again.", column.state == ServerState::CutOff, Command::HealAll) }
            { item("Promote", "It becomes the primary of its files. Writes that it lacks are lost.", column.is_running(), Command::Promote { server }) }
            { item("Remove", "Its copies move, and it leaves once the other servers of its files are in sync.", !column.is_leaving, Command::RemoveServer { server }) }
        </div>
    }
}
