//! The servers in a grid of zones, below the clients: for a mesh, a crowd, and whatever fits no other way.

use replicarium_engine::sim::NodeId;

use super::node::{Input, Node, ROWS_LIMIT, Style, ZONE_NAME_HEIGHT};
use super::zones::Area;
use crate::geometry::{Rect, number};
use crate::scene::Topology;

/// The strip of the clients and the coordinator.
const STRIP: f64 = 48.0;
const PADDING: f64 = 8.0;
/// The line below the name of a zone that counts the messages of a crowd.
const SUMMARY_HEIGHT: f64 = 18.0;

/// The sizes of one kind of server, as width and height.
struct Sizes {
    smallest: (f64, f64),
    wanted: (f64, f64),
    gap: f64,
    between_zones: (f64, f64),
    heading: f64,
}

impl Sizes {
    fn new(input: &Input, copies: usize) -> Self {
        let (smallest, wanted, gap) = match input.topology {
            Topology::Crowd if input.is_heat_map => ((5.0, 5.0), (24.0, 24.0), 2.0),
            Topology::Crowd => ((38.0, 26.0), (84.0, 48.0), 4.0),
            _ => ((84.0, 26.0), (180.0, 38.0 + 28.0 * number(copies)), 14.0),
        };
        if input.topology == Topology::Crowd {
            Self { smallest, wanted, gap, between_zones: (8.0, 8.0), heading: ZONE_NAME_HEIGHT + SUMMARY_HEIGHT }
        } else {
            Self { smallest, wanted, gap, between_zones: (24.0, 4.0), heading: ZONE_NAME_HEIGHT }
        }
    }
}

/// The length of each of so many parts that share a length with gaps between them.
fn share(length: f64, parts: usize, gap: f64) -> f64 {
    (length + gap) / number(parts) - gap
}

/// The nodes and the zones' areas; none if the servers would be too small.
pub(super) fn arrange(input: &Input, bounds: Rect) -> Option<(Vec<Node>, Vec<Area>)> {
    let copies = input.servers.iter().map(|server| server.copies).max()?.clamp(1, ROWS_LIMIT);
    let Sizes { smallest, wanted, gap, between_zones, heading } = Sizes::new(input, copies);
    let members = |zone| input.servers.iter().filter(move |server| server.zone == zone);
    let zones = input.zones.len();
    let max = input.zones.iter().map(|zone| members(*zone).count()).max()?;
    let area_size = |across: usize| {
        let height = share(bounds.height - STRIP - 4.0, zones.div_ceil(across), between_zones.1);
        (share(bounds.width - 8.0, across, between_zones.0), height)
    };
    let cell_size = |(across, columns): (usize, usize)| {
        let (width, height) = area_size(across);
        (share(width - 2.0 * PADDING, columns, gap), share(height - heading - PADDING, max.div_ceil(columns), gap))
    };
    let fits = |shape: &(usize, usize)| cell_size(*shape).0 >= smallest.0 && cell_size(*shape).1 >= smallest.1;
    // Beyond the wanted size, more room counts for little.
    let score = |shape: &(usize, usize)| {
        let (width, height) = (cell_size(*shape).0 / wanted.0, cell_size(*shape).1 / wanted.1);
        let filled = number(zones) / number(shape.0 * zones.div_ceil(shape.0));
        width.min(1.0).powi(2) * height.min(1.0) * filled + width.min(height) / 100.0
    };
    let shapes = (1..=zones).flat_map(|across| (1..=max).map(move |columns| (across, columns)));
    let (across, columns) = shapes.filter(fits).max_by(|one, other| score(one).total_cmp(&score(other)))?;
    let area = area_size(across);
    let cell = cell_size((across, columns));
    let rows = (1..=copies).rev().find(|rows| 38.0 + 28.0 * number(*rows) <= cell.1 && cell.0 >= 100.0);
    let (style, height) = match (input.topology, rows) {
        (Topology::Crowd, _) if input.is_heat_map => (Style::Cell, cell.1.min(cell.0).min(wanted.1)),
        (Topology::Crowd, _) => (Style::Box, cell.1.min(wanted.1)),
        (_, Some(rows)) => (Style::Tight(rows), 38.0 + 28.0 * number(rows)),
        (_, None) => (Style::Line, cell.1.min(40.0)),
    };
    let width = if style == Style::Cell { height } else { cell.0.min(wanted.0 * 1.15) };
    let pitch = if input.topology == Topology::Crowd { (width, height) } else { (cell.0, cell.1.min(height + 40.0)) };
    let area_height = heading + PADDING + number(max.div_ceil(columns) - 1) * (pitch.1 + gap) + height;
    let mut nodes = Vec::new();
    let mut areas = Vec::new();
    for (index, zone) in input.zones.iter().enumerate() {
        let x = 4.0 + number(index % across) * (area.0 + between_zones.0);
        let y = STRIP + number(index / across) * (area.1.min(area_height + 40.0) + between_zones.1);
        areas.push(Area::new(input, *zone, Rect { x, y, width: area.0, height: area_height }));
        for (place, server) in members(*zone).enumerate() {
            let x = x + PADDING + number(place % columns) * (pitch.0 + gap) + (pitch.0 - width) / 2.0;
            let y = y + heading + number(place / columns) * (pitch.1 + gap);
            nodes.push(Node { id: server.id.into(), rect: Rect { x, y, width, height }, style });
        }
    }
    let client = |(place, id): (usize, &NodeId)| Node {
        id: *id,
        rect: Rect { x: 4.0 + 68.0 * number(place), y: 6.0, width: 62.0, height: 32.0 },
        style,
    };
    nodes.extend(input.clients.iter().enumerate().map(client));
    Some((nodes, areas))
}
