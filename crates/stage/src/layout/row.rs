//! Places the servers of an erasure code in a row, with the rebuilt file below them in the client's place. If one row
//! doesn't fit, a second one goes below the file.

use replicarium_engine::sim::NodeId;

use super::node::{Input, Node, Style};
use crate::geometry::{Point, Rect, Route, number};

/// A stage that has less width for each server, or less height, is scaled down.
const NARROWEST_PITCH: f64 = 61.0;
const NARROWEST: f64 = 340.0;
const LOWEST: [f64; 2] = [270.0, 360.0];
/// The width of the text beside the file.
const TEXT_WIDTH: f64 = 260.0;
const TEXT_HEIGHT: f64 = 100.0;
/// How far a message reaches beyond its link: its lane, and half of its symbol.
pub(super) const MESSAGE_REACH: f64 = 15.0;

fn columns(input: &Input) -> usize {
    let count = input.servers.len().max(1);
    let fits = input.width / number(count) >= NARROWEST_PITCH * (input.height / LOWEST[1]).min(0.95);
    if fits { count } else { count.div_ceil(2) }
}

pub(super) fn largest_scale(input: &Input) -> f64 {
    let columns = columns(input);
    let lowest = LOWEST[usize::from(columns < input.servers.len())];
    (input.width / (NARROWEST_PITCH * number(columns)).max(NARROWEST))
        .min(input.height / (lowest + 2.0 * input.headroom()))
}

/// The nodes, and the place of the text beside the file.
pub(super) fn arrange(input: &Input, bounds: Rect) -> (Vec<Node>, Rect) {
    let count = input.servers.len();
    let columns = columns(input);
    let pitch = ((bounds.width - 2.0) / number(columns)).min(150.0);
    let is_roomy = pitch >= 116.0 && bounds.height >= 380.0;
    let (width, height) = (pitch - (pitch * 0.07).floor(), if is_roomy { 124.0 } else { 90.0 });
    let rows = if columns < count { 2.0 } else { 1.0 };
    let whole = bounds.height.min(520.0) - 14.0;
    let top = (bounds.height - whole) / 2.0 - 5.0;
    let free = whole - rows * height;
    // Above the row is room for the arcs between its servers.
    let arcs = free * 0.2 / rows;
    let file_height = (free * 0.56).min(bounds.width * 0.36).clamp(96.0, 190.0);
    // On a phone the slices need the whole width, so the text goes below them.
    let below = if bounds.width < 500.0 && columns == count && free > 300.0 { TEXT_HEIGHT } else { 0.0 };
    let gap = (free - rows * arcs - file_height - below) / rows;
    let file_y = top + arcs + height + gap;
    let style = Style::Upright { is_roomy };
    let servers = input.servers.iter().enumerate().map(|(index, server)| {
        let (place, of, y) = match index.checked_sub(columns) {
            None => (index, columns, top + arcs),
            Some(place) => (place, count - columns, file_y + file_height + gap),
        };
        let x = bounds.centre().x + (number(place) - (number(of) - 1.0) / 2.0) * pitch - width / 2.0;
        Node { id: server.id.into(), rect: Rect { x, y, width, height }, style }
    });
    let text_width = if below > 0.0 { 0.0 } else { TEXT_WIDTH.min(bounds.width * 0.42) };
    let file_width = (file_height * 2.25).min(bounds.width - text_width - 24.0);
    let x = (bounds.centre().x - file_width / 2.0).min(bounds.width - text_width - file_width - 14.0);
    let file = Rect { x, y: file_y, width: file_width, height: file_height };
    let client = input.clients.first().map(|id| Node { id: *id, rect: file, style });
    let text = if below > 0.0 {
        Rect { y: file.bottom() + 4.0, height: below - 4.0, ..file }
    } else {
        Rect { x: file.right() + 12.0, width: text_width, ..file }
    };
    (servers.chain(client).collect(), text)
}

/// A straight line to the file or to the other row, or an arc on the outer side of a row.
pub(super) fn route(from: &Node, to: &Node, nodes: &[Node]) -> Route {
    let a = from.rect;
    let b = to.rect;
    if (a.y - b.y).abs() < 1.0 {
        let is_upper = (a.y - nodes[0].rect.y).abs() < 1.0;
        let (y, outwards) = if is_upper { (a.y, -1.0) } else { (a.bottom(), 1.0) };
        let start = Point { x: a.centre().x, y };
        let end = Point { x: b.centre().x, y };
        let depth = (12.0 + start.distance(end) * 0.09).min((nodes[0].rect.y - MESSAGE_REACH).max(4.0));
        return Route::bow(start, end, Point { x: f64::midpoint(start.x, end.x), y: y + outwards * 2.0 * depth });
    }
    let servers: Vec<NodeId> = nodes.iter().map(|node| node.id).filter(|id| matches!(id, NodeId::Server(_))).collect();
    let port = |node: &Node, other: &Node| {
        let Point { x, y } = node.rect.centre();
        let x = match servers.iter().position(|server| *server == other.id) {
            // Each line arrives at its own slice of the file.
            Some(index) if matches!(node.id, NodeId::Client(_)) => {
                node.rect.x + node.rect.width * (number(index) + 0.5) / number(servers.len())
            }
            _ => x,
        };
        Point { x, y: if other.rect.y < y { node.rect.y } else { node.rect.bottom() } }
    };
    Route::straight(port(from, to), port(to, from))
}
