//! The heads of the columns: the servers with their roles and buttons, and the backup.

use replicarium_engine::world::BackupPlace;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::{BackupRequest, Controls, MEANT};
use crate::Table;
use crate::grid::column::{Column, ServerState};
use crate::grid::request::{MainButton, Request};
use crate::transfer::Place;

/// The head stays in sight while the rows scroll, so it has its own piece of the `floors`.
pub(super) fn draw(table: &Table, controls: Controls<'_>, floors: Option<Html>) -> Html {
    let servers = table.grid.columns.iter().map(|column| server(table, column, controls));
    html! {
        <div class="table-head" role="row">
            <>{ floors }</>
            <div class="table-corner">
                <span class="unseen" role="columnheader">{ "File" }</span>
                if table.grid.is_adjustable() { <small class="table-wanted" role="columnheader">{ if table.grid.services.is_empty() { "copies wanted" } else { "wanted" } }</small> }
            </div>
            <>{ for servers }</>
            { backup_head(table, controls.backup) }
        </div>
    }
}

/// The trays behind the cells.
pub(super) fn frames(table: &Table) -> Html {
    let frame = |column: &Column| {
        let highlight = column.is_highlighted.then_some("is-highlighted");
        html! { <div key={column.id.0} class={classes!(column_class(table, column), mark_class(table, column), highlight)} /> }
    };
    html! {
        <div class="table-frames">
            <>{ for table.grid.columns.iter().map(frame) }</>
            if table.grid.backup_place.is_some() { <div class={backup_class(table)} /> }
        </div>
    }
}

fn tried_fault(table: &Table, column: &Column) -> Option<&'static str> {
    table.trials.current.as_ref()?.fault_of(column.id)
}

fn is_tried(table: &Table, column: &Column) -> bool {
    tried_fault(table, column).is_some()
}

fn column_class(table: &Table, column: &Column) -> Option<&'static str> {
    match column.state {
        _ if is_tried(table, column) => Some("is-tried"),
        ServerState::Killed => Some("is-killed"),
        ServerState::Crashed if table.grid.outage_of(column.id).is_some() => Some("is-crashed is-off"),
        ServerState::Crashed => Some("is-crashed"),
        ServerState::Paused => Some("is-paused"),
        ServerState::CutOff => Some("is-away"),
        ServerState::Running => table.grid.is_primary(column.id).then_some("is-primary"),
    }
}

fn mark_class(table: &Table, column: &Column) -> Option<&'static str> {
    table.monitor.as_ref()?.mark(column.id).map(|_| "is-marked")
}

fn server(table: &Table, column: &Column, controls: Controls<'_>) -> Html {
    let grid = &table.grid;
    let server = column.id;
    let name = grid.names.label(server);
    let role = grid.role(column);
    let status = match column.state {
        ServerState::Running | ServerState::CutOff => "up",
        ServerState::Crashed => "crashed",
        ServerState::Killed | ServerState::Paused => role,
    };
    let light = match column.state {
        ServerState::Killed => Icon::X.draw(),
        _ if grid.outage_of(server).is_some() => Icon::ZapOff.draw(),
        _ => html! { <i class="table-light" /> },
    };
    let shown_role = tried_fault(table, column).unwrap_or(role);
    let has_badge = column.is_running() && grid.is_primary(server) && !is_tried(table, column);
    let awaits_badge = table.transfers.iter().any(|one| one.is_badge() && one.to == Place::Server(server));
    let role_class = classes!("table-role", has_badge.then_some("table-badge"), awaits_badge.then_some("is-vacant"));
    let button = main_button(table, column, controls);
    let class = classes!(
        "table-server",
        column_class(table, column),
        mark_class(table, column),
        column.is_narrow.then_some("is-narrow")
    );
    // A screen reader repeats the header for each cell, so it leaves out the buttons.
    let zone = column.zone.or(grid.zone_of(server).map(|zone| zone.id));
    let zone = zone.map_or_default(|zone| format!(", {}", grid.names.label(zone)));
    let label = format!("{name} {shown_role}{zone}");
    html! {
        <div key={server.0} class={classes!("table-place", "is-server", column.is_highlighted.then_some("is-highlighted"))} role="columnheader" aria-label={label} tabindex={button.is_none().then_some("-1")}>
            <div {class} data-testid={format!("server-{server}")} data-status={status} data-role={role}>
                { light }
                <b translate="no">{ name.clone() }</b>
                <small class={role_class}>{ shown_role }</small>
                if let Some(zone) = column.zone { <small class="table-zone">{ grid.names.label(zone) }</small> }
                if let Some(tier) = column.tier.clone() { <small class="table-zone" dir="auto">{ format!("tier {tier}") }</small> }
                { button.unwrap_or_else(|| html! { <span class="table-kill" /> }) }
                if let Some(request) = controls.request {
                    <button type="button" tabindex="-1" class="table-more is-quiet" aria-label={format!("More for {name}")} aria-haspopup="dialog"
                        data-target={format!("server-{server}")} data-server={server.0.to_string()}
                        data-testid={format!("menu-{server}")} onclick={request.reform(move |_| Request::OpenMenu(server))}>{ Icon::EllipsisVertical.draw() }</button>
                }
            </div>
        </div>
    }
}

fn main_button(table: &Table, column: &Column, controls: Controls<'_>) -> Option<Html> {
    let server = column.id;
    let MainButton { label, command } = column.main_button();
    let offered = controls.offered.iter().find(|button| button.server == server);
    let is_meant = table.advice.meant.as_ref() == Some(&command);
    let is_next = offered.map_or(is_meant && table.advice.offer.is_none(), |button| button.is_next);
    let lock = controls.lock(&command);
    let onclick = match offered {
        Some(button) => button.onclick.clone(),
        None => controls.request?.reform(move |_| Request::Give(command.clone())),
    };
    let class = classes!("table-kill", is_meant.then_some(MEANT), is_next.then_some("next"));
    let name = table.grid.names.label(server);
    Some(html! {
        <button type="button" tabindex="-1" {class} aria-disabled={lock} aria-label={format!("{label} {name}")} data-testid={format!("button-{server}")} {onclick}>{ label }</button>
    })
}

fn backup_class(table: &Table) -> Classes {
    classes!("is-backup", table.backup_age.is_none().then_some("is-killed"))
}

fn backup_head(table: &Table, backup: Option<&Callback<BackupRequest>>) -> Option<Html> {
    let place = match table.grid.backup_place? {
        BackupPlace::Zone(zone) => Some(table.grid.names.label(zone)),
        BackupPlace::Server(server) => Some(format!("on {}", table.grid.names.label(server))),
        BackupPlace::OffSite => None,
    };
    let delay = table.grid.backup_delay;
    let state = match table.backup_age {
        None => "gone".to_owned(),
        Some(_) if table.trials.current.is_some() => "untouched".to_owned(),
        Some(_) if delay.is_some() => "delayed".to_owned(),
        Some(age) => format!("{age} s old"),
    };
    let name = if delay.is_some() { "Replica" } else { "Backup" };
    Some(html! {
        <div class="table-place" role="columnheader" aria-label={format!("{name} {state}")}>
            <div class={classes!("table-server", backup_class(table))} data-testid="backup-column">
                { Icon::Archive.draw() }
                <b>{ name }</b>
                <small class="table-role">{ state.clone() }</small>
                if let Some(place) = place { <small class="table-zone">{ place }</small> }
                if let Some(backup) = backup {
                    <button type="button" tabindex="-1" class="table-kill" data-testid="back-up-again" onclick={backup.reform(|_| BackupRequest::Snapshot)}>{ "Back up" }</button>
                } else {
                    <span class="table-kill" />
                }
            </div>
        </div>
    })
}
