//! Places the servers of a quorum system in a column: clients and links to the left, brackets to the right.

use replicarium_engine::sim::NodeId;

use super::node::{Input, Node, Style};
use crate::geometry::{Point, Rect, Route, number};

/// The room for the brackets and their labels.
pub(crate) const BRACKETS_WIDTH: f64 = 92.0;
/// A stage that is narrower, or has less height for each server, is scaled down.
const NARROWEST: f64 = 370.0;
const LOWEST_PITCH: f64 = 42.0;
const WIDEST: f64 = 860.0;

pub(super) fn largest_scale(input: &Input) -> f64 {
    (input.width / NARROWEST)
        .min(input.height / ((LOWEST_PITCH + input.headroom()) * number(input.servers.len().max(1)) + input.headroom()))
}

pub(super) fn arrange(input: &Input, bounds: Rect) -> Vec<Node> {
    let count = number(input.servers.len().max(1));
    let span = bounds.width.min(WIDEST) - 4.0;
    let left = (bounds.width - span) / 2.0;
    let pitch = (bounds.height / count).min(150.0);
    let is_wide = span > 560.0;
    let (style, width, height) = match () {
        () if pitch - input.headroom() >= 112.0 && is_wide => (Style::Roomy(1), 250.0, 96.0),
        () if pitch - input.headroom() >= 78.0 => (Style::Tight(1), (span * 0.41).min(210.0), 66.0),
        () if is_wide => (Style::Flat, 290.0, 36.0),
        () => (Style::Flat, (span * 0.48).max(180.0), 36.0),
    };
    let x = left + span - BRACKETS_WIDTH - width;
    let middle =
        |place: usize, of: usize, pitch: f64| bounds.centre().y + (number(place) - (number(of) - 1.0) / 2.0) * pitch;
    let servers = input.servers.iter().enumerate().map(|(place, server)| {
        let y = middle(place, input.servers.len(), pitch) - height / 2.0;
        Node { id: server.id.into(), rect: Rect { x, y, width, height }, style }
    });
    let (width, height) = if style.is_roomy() { (92.0, 44.0) } else { (58.0, 32.0) };
    let clients = input.clients.iter().enumerate().map(|(place, id)| {
        let y = middle(place, input.clients.len(), pitch * count / number(input.clients.len())) - height / 2.0;
        Node { id: *id, rect: Rect { x: left.max(7.0), y, width, height }, style }
    });
    servers.chain(clients).collect()
}

/// A straight line from a client, or an arc between two servers: the further apart they are, the wider.
pub(super) fn route(from: &Node, to: &Node, nodes: &[Node]) -> Route {
    let is_server = |node: &Node| matches!(node.id, NodeId::Server(_));
    let port = |node: &Node| Point {
        x: if is_server(node) { node.rect.x } else { node.rect.right() },
        y: node.rect.centre().y,
    };
    let start = port(from);
    let end = port(to);
    if !is_server(from) || !is_server(to) {
        return Route::straight(start, end);
    }
    let clients = nodes
        .iter()
        .filter(|node| matches!(node.id, NodeId::Client(_)))
        .map(|node| node.rect.right())
        .fold(0.0, f64::max);
    let room = start.x - clients;
    let depth = (room * 0.12 + (end.y - start.y).abs() * 0.3).min(room * 0.8);
    Route::bow(start, end, Point { x: start.x - 2.0 * depth, y: f64::midpoint(start.y, end.y) })
}
