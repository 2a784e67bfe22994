//! The arcs above the servers. Lengths are percentages of that space, so they need no measuring.

use std::collections::BTreeSet;

use replicarium_stage::geometry::Point;
use yew::prelude::*;

use super::{notes, results};
use crate::grid::Grid;
use crate::transfer::Place;
use crate::{Table, grid};

const CLIENT: Point = Point { x: 0.0, y: 18.0 };
/// A primary's lanes end this share of a column from its middle, which leaves room for its acks.
const PRIMARY_OFFSET: f64 = 0.42;

/// A cubic Bézier curve between two places.
pub(super) struct Lane([Point; 4]);

fn number(count: usize) -> f64 {
    f64::from(u8::try_from(count).unwrap_or(u8::MAX))
}

/// The relative width of each column. Among many, a narrow one would have no room for its button.
pub(super) fn widths(grid: &Grid) -> Vec<f64> {
    let narrow = (number(grid.width()) / 8.0).clamp(0.6, 1.0);
    let servers = grid.columns.iter().map(|column| if column.is_narrow { narrow } else { 1.0 });
    servers.chain(grid.backup_time.map(|_| 1.0)).collect()
}

/// How far across all columns a point is that lies this share across a place's own.
pub(super) fn across(grid: &Grid, place: Place, share: f64) -> Option<f64> {
    let index = column(grid, place)?;
    let widths = widths(grid);
    let before: f64 = widths.iter().take(index).sum();
    Some((before + share * widths.get(index)?) / widths.iter().sum::<f64>())
}

/// The index of a place's column. The client has none.
pub(super) fn column(grid: &Grid, place: Place) -> Option<usize> {
    match place {
        Place::Client => None,
        Place::Server(server) => grid.columns.iter().position(|column| column.id == server),
        Place::Backup => Some(grid.columns.len()),
    }
}

/// Where the lane towards another place meets a column.
fn foot(grid: &Grid, place: Place, other: Place) -> Option<f64> {
    let index = column(grid, place)?;
    let is_primary = matches!(place, Place::Server(server) if grid.leads_a_file(server));
    let side = if column(grid, other) > Some(index) { 1.0 } else { -1.0 };
    let offset = if is_primary { side * PRIMARY_OFFSET } else { 0.0 };
    Some(100.0 * across(grid, place, 0.5 + offset)?)
}

impl Lane {
    pub(super) fn between(grid: &Grid, from: Place, to: Place) -> Self {
        let from_client =
            |x: f64| [CLIENT, Point { x: 0.8 * x, y: CLIENT.y }, Point { x, y: CLIENT.y }, Point { x, y: 100.0 }];
        Self(match (foot(grid, from, to), foot(grid, to, from)) {
            (Some(start), Some(end)) => {
                // A longer lane is higher, so that it passes over the shorter ones.
                let y = 100.0 - 112.0 * ((end - start).abs() / 50.0).min(1.0).sqrt();
                let inset = (end - start) / 12.0;
                [
                    Point { x: start, y: 100.0 },
                    Point { x: start + inset, y },
                    Point { x: end - inset, y },
                    Point { x: end, y: 100.0 },
                ]
            }
            (None, Some(end)) => from_client(end),
            (Some(start), None) => {
                let mut points = from_client(start);
                points.reverse();
                points
            }
            (None, None) => [CLIENT; 4],
        })
    }

    fn path(&self) -> String {
        let [start, first, second, end] = self.0.map(|Point { x, y }| format!("{x:.1} {y:.1}"));
        format!("M{start}C{first} {second} {end}")
    }

    pub(super) fn at(&self, share: f64) -> Point {
        let rest = 1.0 - share;
        let weights = [rest.powi(3), 3.0 * rest * rest * share, 3.0 * rest * share * share, share.powi(3)];
        let sum =
            |length: fn(&Point) -> f64| self.0.iter().zip(weights).map(|(point, weight)| length(point) * weight).sum();
        Point { x: sum(|point| point.x), y: sum(|point| point.y) }
    }
}

pub(super) fn draw(table: &Table) -> Html {
    let Table { grid, transfers, .. } = table;
    if let Some(trials) = notes::trials(table) {
        return html! { <div class="board-lanes" aria-hidden="true">{ trials }</div> };
    }
    let mut usual = grid.lanes.clone().unwrap_or_else(|| grid.lanes_of_rows());
    // The wires from the visitors lead only to where their calls go.
    usual.retain(|ends| !grid.has_traffic() || !ends.contains(&grid::CLIENT));
    usual.extend(grid.lanes_of_services());
    let in_use = transfers.iter().chain(table.dots()).filter(|one| !one.is_badge()).map(|one| [one.from, one.to]);
    let queues = table.waits.iter().filter_map(|wait| wait.queue.as_ref());
    let serving = queues.filter(|queue| queue.has_request()).map(|queue| [Place::Client, Place::Server(queue.server)]);
    let ends = usual.into_iter().map(|ends| ends.map(Place::from)).chain(in_use).chain(serving);
    let cut: Vec<[Place; 2]> = grid.cut_lanes_of_services().map(|ends| ends.map(Place::from)).collect();
    let intact = ends.filter(|[one, other]| !cut.iter().any(|ends| ends.contains(one) && ends.contains(other)));
    let paths: BTreeSet<String> = intact.map(|[one, other]| Lane::between(grid, one, other).path()).collect();
    let d: String = paths.into_iter().collect();
    let is_waiting = grid.failovers.iter().any(|failover| failover.successor().is_none());
    let answering = table.results.iter().flat_map(|result| &result.outcome.read_from);
    let answered: String =
        answering.map(|server| Lane::between(grid, Place::Client, Place::Server(*server)).path()).collect();
    html! {
        <div class="board-lanes" aria-hidden="true">
            <svg viewBox="0 0 100 100" preserveAspectRatio="none">
                <path {d} vector-effect="non-scaling-stroke" />
                if !answered.is_empty() { <path class="board-answered" d={answered} vector-effect="non-scaling-stroke" /> }
            </svg>
            <div class="board-client"><b>{ if grid.has_traffic() { "Visitors" } else { "Client" } }</b>if !cut.is_empty() { <small>{ "cut off" }</small> } else if is_waiting { <small>{ "has to wait" }</small> }</div>
            <div class="board-results">{ for table.results.iter().map(|result| results::draw(result, table)) }</div>
            <div class="board-notes">{ for grid.columns.iter().map(|column| notes::above(column.id, table)) }</div>
        </div>
    }
}
