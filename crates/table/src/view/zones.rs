//! A zone is a floor under its servers. Its name and its switch stand below them.

use replicarium_engine::world::Command;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::menu::item_text;
use super::{Controls, MEANT, Request, name_form, notes, popover};
use crate::Table;
use crate::grid::server_action::ServerAction;
use crate::grid::zone::Zone;
use crate::monitor::Mark;
use crate::redesign::{Redesign, letter};

fn mark<'a>(table: &'a Table, zone: &Zone) -> Option<Mark<'a>> {
    table.monitor.as_ref()?.zone_mark(zone.id)
}

fn class(table: &Table, zone: &Zone) -> Classes {
    classes!(
        mark(table, zone).map(|_| "is-marked"),
        format!("spans-{}", zone.servers.len()),
        (!zone.has_power).then_some("is-off"),
        zone.is_cut_off.then_some("is-cut-off")
    )
}

fn menu_id(zone: &Zone) -> String {
    format!("zone-menu-{}", letter(zone.id))
}

pub(super) fn floors(table: &Table) -> Html {
    let floor = |zone: &Zone| html! { <div key={zone.id.0} class={class(table, zone)} /> };
    html! { <div class="table-floors" aria-hidden="true">{ for table.grid.zones.iter().map(floor) }</div> }
}

pub(super) fn bars(table: &Table, controls: Controls<'_>) -> Html {
    html! {
        <div class="table-zones" role="row">
            <span class="unseen" role="rowheader">{ "Zones" }</span>
            <>{ for table.grid.zones.iter().map(|zone| bar(table, zone, controls)) }</>
        </div>
    }
}

fn bar(table: &Table, zone: &Zone, controls: Controls<'_>) -> Html {
    let name = table.grid.names.label(zone.id);
    let letter = letter(zone.id);
    // A server's note has the same place, and says more.
    let has_room = zone.servers.iter().all(|server| !notes::has_note(*server, table));
    let warning =
        mark(table, zone).filter(|_| has_room).map(|mark| notes::warning(&mark, format!("zone-mark-{letter}")));
    let buttons = controls.request.map(|request| {
        let switch = zone.switch();
        let is_meant = table.advice.meant.as_ref() == Some(&switch.command);
        let lock = controls.lock(&switch.command);
        let onclick = request.reform(move |_| Request::Give(switch.command.clone()));
        html! {
            <>
                <button type="button" tabindex="-1" class={classes!("table-power", is_meant.then_some(MEANT))} aria-disabled={lock}
                    aria-label={format!("{} in {name}", switch.label)} data-testid={format!("power-{letter}")} {onclick}>
                    <span>{ switch.label }</span><span>{ if zone.has_power { "Power off" } else { "Power on" } }</span>
                </button>
                <button type="button" tabindex="-1" class="table-zone-more is-quiet" aria-label={format!("More for {name}")} aria-haspopup="dialog"
                    popovertarget={menu_id(zone)} data-testid={menu_id(zone)}>{ Icon::EllipsisVertical.draw() }</button>
            </>
        }
    });
    html! {
        <div key={zone.id.0} class={class(table, zone)} role="gridcell" aria-colspan={zone.servers.len().to_string()}
            tabindex={buttons.is_none().then_some("-1")} data-testid={format!("zone-{letter}")}>
            <div class="table-zone-bar">
                { Icon::Building2.draw() }<b dir="auto" translate="no">{ name.clone() }</b><>{ buttons }</>
            </div>
            <>{ warning }</>
        </div>
    }
}

pub(super) fn menus(table: &Table, controls: Controls<'_>, request: &Callback<Request>) -> Html {
    table.grid.zones.iter().map(|zone| menu(table, zone, controls, request)).collect()
}

fn menu(table: &Table, zone: &Zone, controls: Controls<'_>, request: &Callback<Request>) -> Html {
    let id = menu_id(zone);
    let name = table.grid.names.label(zone.id);
    let item = |test_id: &str, label: &str, effect: &str, command: Command| {
        let lock = controls.lock(&command);
        let onclick = popover::choose(Request::Give(command), request);
        html! {
            <button type="button" class="menu-item is-quiet" aria-disabled={lock}
                data-testid={format!("{test_id}-{}", letter(zone.id))} {onclick}>{ item_text(label, effect) }</button>
        }
    };
    // A low and narrow floor has no room for its own switch.
    let switch = zone.switch();
    let effect = if zone.has_power { "Its servers stop, and keep their disks." } else { "Its servers start again." };
    let power = item("switch", switch.label, effect, switch.command);
    let links = if zone.is_cut_off {
        item("cut-off", ServerAction::RestoreLinks.label(), ServerAction::RestoreLinks.effect(), zone.cut_off())
    } else {
        item("cut-off", "Cut off", "Its servers run, but reach only each other.", zone.cut_off())
    };
    let renamed = zone.id;
    let rename = request.reform(move |name| Request::Redesign(Redesign::NameZone(renamed, name)));
    html! {
        <div key={zone.id.0} id={id.clone()} class="table-popover panel-dialog" popover="auto" role="dialog" aria-label={name.clone()}>
            <h2 dir="auto" translate="no">{ name.clone() }</h2>
            <div class="menu-items">{ power }{ links }{ item("add-to", "Add a server", "It joins this zone.", zone.new_server()) }</div>
            if controls.redesigns { { name_form::draw(&name, rename) } }
            <button type="button" popovertarget={id.clone()} popovertargetaction="hide">{ "Close" }</button>
        </div>
    }
}
