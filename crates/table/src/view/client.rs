//! The client's window, from which a file is written.

use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::{Controls, results};
use crate::Table;
use crate::grid::CLIENT;

pub(super) fn draw(table: &Table, controls: Controls<'_>) -> Html {
    html! {
        <div key="client" class="table-sender">
            <div class="table-client">
                <div class="table-title" aria-hidden="true">{ Icon::Laptop.draw() }<b>{ "Client" }</b>{ state(table) }</div>
                if let Some(onclick) = controls.write {
                    <div><button type="button" class="table-write" aria-haspopup="dialog" data-testid="write" {onclick}>{ Icon::Pencil.draw() }{ "Write a file" }</button></div>
                }
            </div>
            { results::draw(table) }
        </div>
    }
}

fn state(table: &Table) -> Option<Html> {
    let grid = &table.grid;
    if grid.cut_lanes.iter().any(|ends| ends.contains(&CLIENT)) {
        Some(html! { <span class="bad">{ "link cut" }</span> })
    } else if grid.failovers.iter().any(|failover| failover.successor().is_none()) {
        Some(html! { <span class="risk">{ "waits" }</span> })
    } else {
        None
    }
}
