//! Where wires run: the client's lane is on top, and each pair of servers has one below it.
//!
//! Lengths are percentages of the space above the servers, so they need no measuring. A lane depends only on its ends,
//! so it stays in place when other wires come and go.

use replicarium_stage::geometry::Point;

use crate::grid::Grid;
use crate::transfer::Place;

const CLIENT_LANE: f64 = 20.0;
const HIGHEST_LANE: f64 = 46.0;
const LOWEST_LANE: f64 = 76.0;
const BOTTOM: f64 = 100.0;
/// Servers that are so many columns apart, or more, share a lane.
const FARTHEST: usize = 4;
/// The space is about so many times as wide as it is high.
const ASPECT: f64 = 6.0;

/// The way between two places: up from one, along, and down to the other. The client is at the left edge.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Lane {
    pub(super) start: Point,
    pub(super) end: Point,
    pub(super) y: f64,
}

fn number(count: usize) -> f64 {
    f64::from(u8::try_from(count).unwrap_or(u8::MAX))
}

/// The relative width of each column. Among many, a narrow one would have no room for its button.
pub(super) fn widths(grid: &Grid) -> Vec<f64> {
    let narrow = (number(grid.width()) / 8.0).clamp(0.6, 1.0);
    let servers = grid.columns.iter().map(|column| if column.is_narrow { narrow } else { 1.0 });
    servers.chain(grid.backup_place.map(|_| 1.0)).collect()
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

fn leads(grid: &Grid, place: Place) -> bool {
    let Place::Server(server) = place else { return false };
    grid.leads_a_file(server) || grid.files().any(|row| row.primary == Some(server))
}

/// Where the wire towards another place meets a column. Longer wires are nearer to its middle, so they don't cross shorter ones.
fn foot(grid: &Grid, place: Place, other: Place) -> Option<Point> {
    let index = column(grid, place)?;
    let offset = match column(grid, other) {
        Some(other) => {
            let room = number(FARTHEST + 1 - index.abs_diff(other).min(FARTHEST));
            let distance = if leads(grid, place) { 0.03 + 0.08 * room } else { 0.02 * room };
            if other > index { distance } else { -distance }
        }
        // A replica's middle is for the wire from its primary.
        None if !leads(grid, place) && grid.columns.iter().any(|column| leads(grid, Place::Server(column.id))) => 0.25,
        None => 0.0,
    };
    Some(Point { x: 100.0 * across(grid, place, 0.5 + offset)?, y: BOTTOM })
}

/// A longer lane is higher. Those of one length are staggered, since they can overlap.
fn height(grid: &Grid, one: usize, other: usize) -> f64 {
    let distance = one.abs_diff(other).clamp(1, FARTHEST);
    let stagger = if distance < FARTHEST { number(one.min(other) % distance) / number(distance) } else { 0.0 };
    let levels = grid.width().saturating_sub(2).clamp(1, FARTHEST - 1);
    LOWEST_LANE - (LOWEST_LANE - HIGHEST_LANE) * (number(distance - 1) + stagger) / number(levels)
}

pub(super) fn between(from: Point, to: Point, share: f64) -> Point {
    Point { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share }
}

impl Lane {
    pub(super) fn between(grid: &Grid, from: Place, to: Place) -> Self {
        let client = Point { x: 0.0, y: CLIENT_LANE };
        let y = column(grid, from).zip(column(grid, to)).map_or(CLIENT_LANE, |(one, other)| height(grid, one, other));
        Self { start: foot(grid, from, to).unwrap_or(client), end: foot(grid, to, from).unwrap_or(client), y }
    }

    pub(super) fn at(&self, share: f64) -> Point {
        let corners = [self.start, Point { y: self.y, ..self.start }, Point { y: self.y, ..self.end }, self.end];
        let length = |side: &[Point]| ASPECT * (side[1].x - side[0].x).abs() + (side[1].y - side[0].y).abs();
        let mut rest = share * corners.windows(2).map(length).sum::<f64>();
        for side in corners.windows(2) {
            if rest < length(side) {
                return between(side[0], side[1], rest / length(side));
            }
            rest -= length(side);
        }
        self.end
    }
}
