//! The row of a load balancer or of the coordinator, with a capsule on each of its servers.

use replicarium_engine::replication::majority;
use replicarium_engine::sim::ServerId;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::menu::item_text;
use super::stepper::Stepper;
use super::{Controls, MEANT, Request, popover};
use crate::Table;
use crate::grid::Grid;
use crate::grid::part::{Host, HostState, Part, PartRow};
use crate::grid::service::noun;

/// The words and the icon of a kind of part.
struct Look {
    name: &'static str,
    /// What its number counts.
    subject: &'static str,
    icon: Icon,
}

fn look(row: &PartRow) -> Look {
    match row.part {
        Part::Balancer(_) => Look { name: "balancer", subject: "load balancers", icon: Icon::Split },
        Part::Coordinator { .. } => {
            Look { name: "coordinator", subject: "nodes of the coordinator", icon: Icon::HeartPulse }
        }
    }
}

fn menu_id(row: &PartRow, grid: &Grid) -> String {
    format!("part-menu-{}", grid.part_rows().position(|other| other.part == row.part).unwrap_or(0))
}

pub(super) fn coordinator(table: &Table, controls: Controls<'_>) -> Option<Html> {
    Some(draw(table, table.grid.coordinator_row()?, controls))
}

pub(super) fn draw(table: &Table, row: &PartRow, controls: Controls<'_>) -> Html {
    let grid = &table.grid;
    let Look { name, subject, icon } = look(row);
    let Tally { class: tone, text } = tally(row, grid);
    let content = html! { <>{ icon.draw() }<b>{ name }</b><small class={tone} data-testid={format!("tally-{name}")}>{ text }</small></> };
    let count = Stepper {
        subject: subject.to_owned(),
        id: name,
        value: row.wanted().to_string(),
        fewer: row.fewer(),
        more: row.more(grid),
    };
    let class = classes!("table-name", (tone == "bad").then_some("is-lost"));
    let id = format!("part-{name}");
    html! {
        <div key={menu_id(row, grid)} class={classes!("table-row", format!("table-{name}"))} role="row">
            <div class="table-file">
                if controls.request.is_some() {
                    <div role="rowheader">
                        <button type="button" tabindex="-1" {class} popovertarget={menu_id(row, grid)} aria-haspopup="dialog" data-testid={id}>{ content }</button>
                    </div>
                } else {
                    <div role="rowheader" tabindex="-1"><div {class} data-testid={id}>{ content }</div></div>
                }
                { count.draw_in_grid(controls.request) }
            </div>
            <>{ for grid.columns.iter().map(|column| capsule(table, row, column.id, controls)) }</>
            if grid.backup_place.is_some() {
                <div class="table-place" role="gridcell" tabindex="-1"><span class="unseen">{ "none" }</span></div>
            }
        </div>
    }
}

struct Tally {
    class: &'static str,
    text: String,
}

fn tally(row: &PartRow, grid: &Grid) -> Tally {
    let say = |class, text: &str| Tally { class, text: text.to_owned() };
    let Part::Coordinator { nodes, connected } = row.part else {
        let ready = row.ready();
        let only_zone = grid.zones.iter().find(|zone| ready.iter().all(|server| zone.servers.contains(server)));
        return match (&row.servers(HostState::Active)[..], only_zone) {
            _ if ready.is_empty() => say("bad", "down"),
            ([], _) => say("bad", "failing over"),
            ([_, _, ..], _) => say("risk", "several are active"),
            _ if ready.len() == 1 => say("risk", "only 1 instance"),
            (_, Some(zone)) => say("risk", &format!("only in {}", grid.names.label(zone.id))),
            ([active], None) => say("safe", &format!("runs on {}", grid.names.label(*active))),
        };
    };
    let needed = majority(nodes);
    let count = format!("{connected} of {nodes}, needs {needed}");
    match nodes - row.hosts.len() {
        _ if connected == 0 => say("bad", "down"),
        _ if connected < needed => say("bad", &count),
        0 if nodes == 1 => say("risk", "only 1 node"),
        0 => say(if connected == needed { "risk" } else { "safe" }, &count),
        outside => say("quiet", &format!("{outside} on no server")),
    }
}

fn capsule(table: &Table, row: &PartRow, server: ServerId, controls: Controls<'_>) -> Html {
    let Look { name, icon, .. } = look(row);
    let start = controls.request.filter(|_| row.free.contains(&server)).map(|request| (request, row.start_on(server)));
    let (class, word) = match row.host(server).map(|host| host.state) {
        None if start.is_some() => ("is-free", None),
        None => ("is-empty", None),
        Some(HostState::Active) => ("is-active", Some("active")),
        Some(HostState::Standby) => ("is-standby", Some("standby")),
        Some(HostState::Leader) => ("is-active", Some("leader")),
        Some(HostState::Follower) => ("is-active", Some("follower")),
        Some(HostState::Minority) => ("is-standby", Some("no majority")),
        Some(HostState::Stopped) => ("is-gone", Some("stopped")),
        Some(HostState::Offline) => ("is-gone", Some("offline")),
        Some(HostState::Gone) => ("is-gone", Some("gone")),
    };
    let is_meant =
        start.as_ref().is_some_and(|(_, asked)| table.advice.meant.clone().map(Request::Give).as_ref() == Some(asked));
    let is_tried = table.trials.current.as_ref().is_some_and(|trial| trial.killed.contains(&server));
    let class =
        classes!("table-cell", "table-instance", class, is_meant.then_some(MEANT), is_tried.then_some("is-discounted"));
    let content = match word {
        Some(word) => {
            html! { <>{ icon.draw() }<small class="table-cell-name" aria-hidden="true">{ name }</small><b>{ word }</b></> }
        }
        None if start.is_some() => {
            let label = format!("Run the {name} on {}", table.grid.names.label(server));
            html! { <>{ Icon::Plus.draw() }<span class="unseen">{ label }</span></> }
        }
        None => html! { <span class="unseen">{ "none" }</span> },
    };
    let id = format!("{name}-{server}");
    if controls.request.is_none() {
        return html! { <div key={server.0} class="table-place" role="gridcell" tabindex="-1"><div {class} data-testid={id}>{ content }</div></div> };
    }
    let disabled = (word.is_none() && start.is_none()).then_some("true");
    let onclick = start.map(|(request, asked)| request.reform(move |_| asked.clone()));
    html! {
        <div key={server.0} class="table-place" role="gridcell">
            <button type="button" tabindex="-1" {class} aria-disabled={disabled} aria-description={name} popovertarget={word.map(|_| menu_id(row, &table.grid))} data-testid={id} {onclick}>{ content }</button>
        </div>
    }
}

pub(super) fn menus(table: &Table, request: &Callback<Request>) -> Html {
    table.grid.part_rows().map(|row| menu(row, &table.grid, request)).collect()
}

fn menu(row: &PartRow, grid: &Grid, request: &Callback<Request>) -> Html {
    let id = menu_id(row, grid);
    let (title, job, effect) = match &row.part {
        Part::Balancer(service) => (
            format!("The load balancer of {}", noun(service)),
            "One instance holds the address, and passes each call on. If it falls silent, a standby takes the address.",
            "That instance stops.",
        ),
        Part::Coordinator { .. } => (
            "The coordinator".to_owned(),
            "It notices failures, and names each new primary. A decision needs a majority of its nodes.",
            "That node then runs on no server, until you press + on one.",
        ),
    };
    let restart = |host: &Host| {
        let onclick = popover::choose(Request::Give(row.restart(host.server)?), request);
        Some(html! {
            <button type="button" class="menu-item is-quiet" data-testid={format!("restart-coordinator-{}", host.server)} {onclick}>
                { item_text(&format!("Restore on {}", grid.names.label(host.server)), "An operator starts that node with the state that it had.") }
            </button>
        })
    };
    let item = |host: &Host| {
        let onclick = popover::choose(Request::Give(row.take_off(host.server)), request);
        html! {
            <button type="button" class="menu-item is-quiet"
                data-testid={format!("take-{}-off-{}", look(row).name, host.server)} {onclick}>
                { item_text(&format!("Remove from {}", grid.names.label(host.server)), effect) }
            </button>
        }
    };
    html! {
        <div key={id.clone()} id={id.clone()} class="table-popover panel-dialog" popover="auto" role="dialog" aria-label={title.clone()}>
            <h2>{ title.clone() }</h2>
            <p>{ job }</p>
            <div class="menu-items">{ for row.hosts.iter().filter_map(restart).chain(row.hosts.iter().map(item)) }</div>
            <button type="button" popovertarget={id.clone()} popovertargetaction="hide">{ "Close" }</button>
        </div>
    }
}
