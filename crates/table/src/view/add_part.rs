//! The menu that adds the parts which a cluster with a service still lacks.

use replicarium_engine::world::Command;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::menu::item_text;
use super::{Controls, Request, popover};
use crate::Table;
use crate::redesign::Redesign;

const MENU: &str = "add-part-menu";

struct Item {
    id: &'static str,
    label: String,
    effect: &'static str,
    request: Request,
}

fn items(table: &Table, controls: Controls<'_>) -> Vec<Item> {
    let grid = &table.grid;
    if !controls.redesigns || !grid.offers_parts() {
        return Vec::new();
    }
    let item = |id, label: &str, effect, request| Item { id, label: label.to_owned(), effect, request };
    let balancer = grid.new_balancer().map(|command| {
        item(
            "add-balancer",
            "Load balancer",
            "It passes the visitors' calls on. So far, a router that never fails does that.",
            Request::Give(command),
        )
    });
    let coordinator = grid.new_coordinator().map(|command| {
        item(
            "add-coordinator",
            "Coordinator",
            "It decides each failover. So far, it runs where no kill reaches it.",
            Request::Give(command),
        )
    });
    let zones = (grid.zones.is_empty() && grid.columns.len() > 1).then(|| {
        item(
            "add-zones",
            "Two zones",
            "The servers move into two data centres, which can lose their power.",
            Request::Redesign(Redesign::TwoZones),
        )
    });
    let in_tiers = grid.new_servers_in_tiers().into_iter().filter_map(|command| {
        let Command::AddServerToTier { tier, .. } = &command else { return None };
        let label = format!("Server in {tier}");
        Some(item("add-to-tier", &label, "It joins that tier.", Request::Give(command)))
    });
    [balancer, coordinator, zones].into_iter().flatten().chain(in_tiers).collect()
}

pub(super) fn button(table: &Table, controls: Controls<'_>) -> Option<Html> {
    (!items(table, controls).is_empty()).then(|| {
        html! {
            <button type="button" class="is-quiet" popovertarget={MENU} aria-haspopup="dialog" data-testid="add-part">{ Icon::Plus.draw() }{ "Add a part" }</button>
        }
    })
}

pub(super) fn menu(table: &Table, controls: Controls<'_>, send: &Callback<Request>) -> Option<Html> {
    let button = |Item { id, label, effect, request }| {
        let lock = if let Request::Give(command) = &request { controls.lock(command) } else { None };
        let onclick = popover::choose(request, send);
        html! {
            <button type="button" class="menu-item is-quiet" aria-disabled={lock} data-testid={id} {onclick}>
                { item_text(&label, effect) }
            </button>
        }
    };
    let items = items(table, controls);
    (!items.is_empty()).then(|| {
        html! {
            <div id={MENU} class="table-popover panel-dialog" popover="auto" role="dialog" aria-label="Add a part">
                <h2>{ "Add a part" }</h2>
                <div class="menu-items">{ for items.into_iter().map(button) }</div>
                <button type="button" popovertarget={MENU} popovertargetaction="hide">{ "Close" }</button>
            </div>
        }
    })
}
