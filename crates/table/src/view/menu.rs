//! What can be done to one server, each action with what it does.

use replicarium_engine::world::Command;
use yew::prelude::*;

use crate::grid::column::Column;
use crate::grid::request::MenuItem;

/// Every action is always listed. One that is not possible now is disabled.
pub fn draw(column: &Column, give: &Callback<Command>) -> Html {
    let item = |MenuItem { label, effect, command }| {
        let disabled = command.is_none();
        let onclick = command.map(|command| give.reform(move |_| command.clone()));
        html! { <><button type="button" {disabled} {onclick}>{ label }</button><span>{ effect }</span></> }
    };
    html! { <div class="action-menu">{ for column.menu().map(item) }</div> }
}
