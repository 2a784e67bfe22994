//! The one view of the table. Its [`Controls`] say what may be pressed.
//!
//! After a change to the markup of a guide's first screen, `cargo xtask placeholder` records it again.

mod add_part;
mod additions;
mod calls;
pub mod caption;
mod cell;
mod client;
mod contents;
mod controls;
mod evidence;
pub mod flights;
mod focus_grid;
mod head;
mod label;
mod lanes;
pub mod media;
pub mod menu;
pub mod name_form;
mod notes;
pub mod overview;
mod part_row;
mod popover;
mod results;
mod row;
mod row_props;
mod service_row;
mod stepper;
mod trials;
pub mod verbatim;
mod visitors;
mod wires;
mod zones;

use replicarium_engine::world::Command;
use yew::prelude::*;

pub use self::controls::BackupRequest;
pub use self::controls::{ControlScope, Controls, OfferedButton, ServiceViews};
use self::focus_grid::FocusGrid;
use self::row::FileRowView;
use self::verbatim::verbatim;
use crate::Table;
use crate::advice::{Advice, Offer, Step};
use crate::grid::request::Request;
use crate::grid::write_rules::{ChangedRule, WriteRules};
use crate::transfer::Place;

pub const STYLES: &str = concat!(
    include_str!("table.css"),
    include_str!("servers.css"),
    include_str!("cells.css"),
    include_str!("traffic.css"),
    include_str!("notes.css"),
    include_str!("services.css"),
    include_str!("phone.css"),
    include_str!("zones.css"),
    include_str!("crowded.css"),
    include_str!("menu.css"),
);

/// So many rows are always in sight, and need no line of warnings.
const FEW_FILES: usize = 2;
/// The class of the control that the advice means.
const MEANT: &str = "is-meant";
/// The type of the data in a drag of a copy.
pub const DRAGGED_COPY: &str = "application/x-replicarium-copy";

pub const SERVICE_VIEWS: ServiceViews = ServiceViews {
    rows: service_row::rows,
    visitors: visitors::draw,
    coordinator: part_row::coordinator,
    add_part: add_part::button,
    floors: zones::floors,
    zone_bars: zones::bars,
    popovers,
};

fn popovers(table: &Table, controls: Controls<'_>) -> Html {
    let Some(request) = controls.request else { return Html::default() };
    html! {
        <>
            <>{ service_row::all_settings(table, request) }</>
            <>{ part_row::menus(table, request) }</>
            <>{ zones::menus(table, controls, request) }</>
            <>{ add_part::menu(table, controls, request) }</>
        </>
    }
}

pub fn draw(table: &Table, root: &NodeRef, controls: Controls<'_>) -> Html {
    let grid = &table.grid;
    let has_count = grid.is_adjustable();
    let has_backup_column = table.grid.backup_place.is_some();
    let files = grid.services.len() + grid.part_rows().count() + grid.shown_rows().count();
    let roles = grid.has_roles_in_cells().then_some(grid.roles);
    let meant = table.advice.meant.as_ref();
    let reduced = Controls { request: None, ..controls };
    let of_rows = if controls.scope == ControlScope::Nothing { reduced } else { controls };
    let of_servers = if controls.scope == ControlScope::All { controls } else { reduced };
    let rows = grid.shown_rows().map(|row| {
        let watched_at = (table.watched == Some(row.file)).then_some(table.actions);
        let is_being_backed_up =
            table.transfers.iter().any(|one| one.to == Place::Backup && one.file == Some(row.file));
        let awaits_badge = table.transfers.iter().any(|one| one.brings_badge_of(row));
        html! {
            <FileRowView key={row.file.0} row={row.clone()} {roles} {awaits_badge} {has_count} names={grid.names.clone()} request={of_rows.request.cloned()}
                {has_backup_column} {is_being_backed_up} trial={table.trials.current.clone()}
                backup={controls.backup.cloned()} meant={meant.cloned()} {watched_at} />
        }
    });
    let visitors = controls.services.and_then(|views| (views.visitors)(table, of_servers));
    let has_visitors = visitors.is_some();
    let zones = controls.services.filter(|_| !grid.zones.is_empty());
    let floors = || zones.map(|views| (views.floors)(table));
    let class = classes!(
        "table",
        (!has_count).then_some("fixed-copies"),
        (controls.scope != ControlScope::All).then_some("has-plain-servers"),
        zones.map(|_| "has-zones"),
        table.evidence.is_some().then_some("has-evidence"),
        table.is_client_highlighted.then_some("highlights-client")
    );
    html! {
        <>
            <FocusGrid {class} columns={lanes::widths(grid)} servers={grid.columns.len()} rows={files}>
                <div class="table-sheet" ref={root}>
                    <div class="table-sky">
                        <>{ visitors.unwrap_or_else(|| client::draw(table, controls)) }</>
                        <div class="table-lanes" aria-hidden="true">{ trials::draw(table).unwrap_or_else(|| wires::draw(table)) }</div>
                    </div>
                    <div class="table-main">
                        <div class="table-grid" role="grid" aria-label="Files on servers">
                            { head::draw(table, of_servers, floors()) }
                            <div class="table-body">
                                <>{ floors() }</>
                                { head::frames(table) }
                                <div class="table-rows"><>{ controls.services.map(|views| (views.rows)(table, of_rows)) }</><>{ for rows }</><>{ controls.services.and_then(|views| (views.coordinator)(table, of_rows)) }</></div>
                                <>{ zones.map(|views| (views.zone_bars)(table, of_servers)) }</>
                                { notes::draw(table) }
                            </div>
                        </div>
                        <>{ additions::columns(table, of_servers) }</>
                        <>{ additions::rows(table, of_servers, has_visitors) }</>
                    </div>
                    { flights::draw(table) }
                </div>
            </FocusGrid>
            <p class="unseen" data-testid="above-table">{ results::in_words(table) }</p>
            <>{ controls.request.map(|_| foot(table)) }</>
            <>{ controls.services.map(|views| (views.popovers)(table, controls)) }</>
        </>
    }
}

fn foot(table: &Table) -> Html {
    let is_short = table.grid.shown_rows().count() <= FEW_FILES;
    let warnings = table.grid.warnings();
    // A long list scrolls.
    let tabindex = (!is_short && !warnings.is_empty()).then_some("0");
    html! {
        <div class="table-foot">
            <p class={classes!("table-warnings", is_short.then_some("unseen"))} {tabindex} data-testid="warnings">{ verbatim(&warnings) }</p>
            if let Some(legend) = table.legend.clone() { <p class="table-legend" data-testid="table-legend">{ legend }</p> }
        </div>
    }
}

/// The switches for the rules of writes, which concern the whole run.
pub fn write_rules(rules: &WriteRules, request: &Callback<Request>) -> Html {
    let gives = |command: &Command| {
        let command = command.clone();
        request.reform(move |_| Request::Give(command.clone()))
    };
    let changed = |ChangedRule { label, reset }: &ChangedRule| {
        html! { <button type="button" class="table-setting is-quiet" aria-label={format!("Drop the rule: {label}")} data-testid="drop-rule" onclick={gives(reset)}>{ format!("{label} ✕") }</button> }
    };
    html! {
        <>
            <>{ for rules.changed.iter().map(changed) }</>
            <button type="button" class="table-setting is-quiet" role="switch" aria-checked={rules.waits_for_acks.to_string()} data-testid="waits-for-acks" onclick={gives(&rules.toggle)}>{ "Writes wait for acks" }</button>
        </>
    }
}

/// The button that follows the advice.
pub fn offer(advice: &Advice, follow: &Callback<Step>) -> Option<Html> {
    let Offer { label, step } = advice.offer.clone()?;
    let onclick = follow.reform(move |_| step.clone());
    Some(html! { <button type="button" class="next" data-testid="offer" {onclick}>{ label }</button> })
}
