//! What can be done to one server, each action with what it does.

use replicarium_engine::world::Command;
use yew::prelude::*;

use crate::grid::column::Column;
use crate::grid::server_menu::MenuItem;

/// Every action is always listed. One that is not possible now is disabled.
pub fn draw(column: &Column, give: &Callback<Command>) -> Html {
    let item = |MenuItem { action, label, effect, is_possible }| {
        let command = action.command(column.id);
        let onclick = give.reform(move |_| command.clone());
        html! {
            <button type="button" class="menu-item is-quiet" data-testid={format!("action-{}", action.slug())} disabled={!is_possible} {onclick}>
                { item_text(label, &effect) }
            </button>
        }
    };
    html! { <div class="menu-items">{ for column.menu.basic_items().map(item) }</div> }
}

/// The contents of a `menu-item`.
pub fn item_text(label: &str, effect: &str) -> Html {
    html! { <><b dir="auto">{ label.to_owned() }</b><small>{ effect.to_owned() }</small></> }
}
