//! Draws what travels, and moves it: out of its cell, along its lane, and into the receiver's cell.

use replicarium_engine::sim::Time;
use replicarium_stage::geometry::Point;
use replicarium_stage::progress;
use replicarium_stage::style::Icon;
use replicarium_stage::view::placed;
use web_sys::{DomRect, Element};
use yew::prelude::*;

use super::calls;
use super::contents::{chip, hue, mark};
use super::focus_grid::all;
use super::label::{Label, stack};
use super::lanes::{Lane, across, between, column};
use super::media::prefers_reduced_motion;
use crate::Table;
use crate::grid::Grid;
use crate::transfer::{Place, Transfer};

/// The shares of a flight between a cell and the lane.
const DEPARTURE: f64 = 0.15;
const LANDING: f64 = 0.25;
/// With reduced motion, a transfer rests this far along its way.
const RESTING_SHARE: f64 = 0.55;

pub fn draw(table: &Table) -> Html {
    let flight = |transfer: &Transfer| {
        let Transfer { from, to, payload, .. } = transfer;
        let is_leftward = column(&table.grid, *to) < column(&table.grid, *from);
        let class = classes!(
            transfer.file.map(hue),
            transfer.is_doomed.then_some("is-doomed"),
            is_leftward.then_some("is-leftward")
        );
        let recent = transfer.file.map_or_default(|file| table.grid.recent(file));
        let arrow = if transfer.is_doomed {
            Icon::X
        } else if is_leftward {
            Icon::ArrowLeft
        } else {
            Icon::ArrowRight
        };
        let content = if transfer.is_badge() {
            chip(payload, recent)
        } else if table.has_labels() {
            html! { <span class="table-message">{ chip(payload, recent) }{ arrow.draw() }</span> }
        } else {
            mark(payload)
        };
        html! { <div {class}>{ content }</div> }
    };
    html! { <div class="table-messages" aria-hidden="true">{ for table.transfers.iter().map(flight) }</div> }
}

/// Moves the transfers to where they are now. This runs in every frame, so it bypasses Yew.
pub fn move_all(sheet: &Element, table: &Table, now: Time) {
    // A story's strip of requests stands above the table.
    progress::advance(&sheet.closest(".player").ok().flatten().unwrap_or_else(|| sheet.clone()), now);
    if !table.transfers.is_empty() {
        move_messages(sheet, table, now);
    }
    calls::paint(sheet, table, now);
}

fn move_messages(sheet: &Element, table: &Table, now: Time) {
    let Some(layout) = Layout::new(sheet, &table.grid) else { return };
    let is_still = prefers_reduced_motion();
    let elements = all(sheet, ".table-messages > *");
    // Everything is measured before anything moves, so that the browser lays the page out only once.
    let label = |(element, transfer): (&Element, &Transfer)| {
        let centre = layout.position(transfer, if is_still { RESTING_SHARE } else { transfer.flown_share(now) });
        let mut label = Label { centre, ..Label::from_element(element) };
        label.keep_within(&layout.sheet);
        label.pass_beside(&layout.client);
        label
    };
    let mut labels: Vec<Label> = elements.iter().zip(&table.transfers).map(label).collect();
    if table.has_labels() {
        stack(&mut labels);
    }
    // Percentages stay right in a scaled slide, and nearly so when a paused table is resized.
    for (element, Label { centre, .. }) in elements.iter().zip(labels) {
        let x = 100.0 * (centre.x - layout.sheet.left()) / layout.sheet.width();
        let y = 100.0 * (centre.y - layout.sheet.top()) / layout.sheet.height();
        placed::set(element, "inset", &format!("{y:.2}% auto auto {x:.2}%"));
    }
}

/// Where the table's parts are in the window.
struct Layout<'a> {
    grid: &'a Grid,
    sheet: DomRect,
    lanes: DomRect,
    /// The heights between which rows are in sight.
    rows_top: f64,
    rows_bottom: f64,
    /// One cell of each row.
    cells: Vec<Element>,
    roles: Vec<Element>,
    client: Label,
}

impl<'a> Layout<'a> {
    fn new(sheet: &Element, grid: &'a Grid) -> Option<Self> {
        let part = |selector| Some(sheet.query_selector(selector).ok()??.get_bounding_client_rect());
        Some(Self {
            grid,
            sheet: sheet.get_bounding_client_rect(),
            lanes: part(".table-lanes")?,
            rows_top: part(".table-head")?.bottom(),
            rows_bottom: sheet.parent_element()?.get_bounding_client_rect().bottom(),
            cells: all(sheet, ":not(.table-service) > .table-file + .table-place"),
            roles: all(sheet, ".table-role"),
            client: Label::from_element(&sheet.query_selector(".table-client").ok()??),
        })
    }

    fn middle(&self, place: Place) -> Option<f64> {
        let share = across(self.grid, place, 0.5)?;
        Some(self.lanes.left() + share * self.lanes.width())
    }

    fn cell(&self, transfer: &Transfer, place: Place) -> Option<Point> {
        let row = self.grid.shown_rows().position(|row| Some(row.file) == transfer.file)?;
        let y = Label::from_element(self.cells.get(row)?).centre.y.max(self.rows_top).min(self.rows_bottom);
        Some(Point { x: self.middle(place)?, y })
    }

    /// The badge comes from above the new primary, because the old one hands nothing over.
    fn badge(&self, transfer: &Transfer, share: f64) -> Option<Point> {
        let start = Point { x: self.middle(transfer.to)?, y: self.lanes.top() + self.lanes.height() / 3.0 };
        let mut end = Label::from_element(self.roles.get(column(self.grid, transfer.to)?)?).centre;
        if self.grid.has_roles_in_cells()
            && let Some(row) = self.grid.shown_rows().position(|row| transfer.brings_badge_of(row))
        {
            end.y = Label::from_element(self.cells.get(row)?).centre.y.max(self.rows_top).min(self.rows_bottom);
        }
        Some(Point { x: between(start, end, share).x, y: between(start, end, share.powi(3)).y })
    }

    fn position(&self, transfer: &Transfer, share: f64) -> Point {
        if transfer.is_badge()
            && let Some(point) = self.badge(transfer, share)
        {
            return point;
        }
        let lane = Lane::between(self.grid, transfer.from, transfer.to);
        let on_lane = |share: f64| {
            let Point { x, y } = lane.at(share);
            Point {
                x: self.lanes.left() + x / 100.0 * self.lanes.width(),
                y: self.lanes.top() + y / 100.0 * self.lanes.height(),
            }
        };
        let source = self.cell(transfer, transfer.from).filter(|_| transfer.payload.is_data());
        let target = self.cell(transfer, transfer.to).filter(|_| transfer.enters_cell);
        let start = if source.is_some() { DEPARTURE } else { 0.0 };
        let end = if target.is_some() { 1.0 - LANDING } else { 1.0 };
        match (source, target) {
            (Some(cell), _) if share < start => between(cell, on_lane(0.0), share / DEPARTURE),
            (_, Some(cell)) if share > end => between(on_lane(1.0), cell, (share - end) / LANDING),
            _ => on_lane((share - start) / (end - start)),
        }
    }
}
