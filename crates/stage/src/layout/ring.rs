//! Places servers that elect their own leader in a ring, with their logs beside it or below it.

use std::f64::consts::TAU;

use replicarium_engine::sim::NodeId;

use super::Layout;
use super::node::{Input, Node, Style};
use crate::geometry::{Point, Rect, Route, number};

/// The room below the lowest circle, into which its button hangs.
const BUTTON_OVERHANG: f64 = 18.0;
/// The heading of the logs, and their caption in two lines or in one.
const LOG_TEXT_HEIGHTS: (f64, f64) = (44.0, 31.0);
/// Logs of this width have room for their caption in one line.
pub(crate) const WIDE_LOGS: f64 = 230.0;
/// On a narrower stage the logs would squeeze the ring, so they go below it if the stage has this height.
const NARROW: (f64, f64) = (440.0, 270.0);
/// A circle from this size on has room for the bigger type.
const ROOMY: f64 = 84.0;
/// Between smaller circles the names of their zones don't fit.
const LEGIBLE: f64 = 36.0;

/// Where a server's button is attached to its circle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    Below,
    Above,
    Right,
}

/// The height of the heading and the caption of logs with this width.
pub(crate) fn log_text_height(width: f64) -> f64 {
    if width < WIDE_LOGS { LOG_TEXT_HEIGHTS.0 } else { LOG_TEXT_HEIGHTS.1 }
}

/// The nodes, and the place of the logs; none if there is no room for the names of the zones.
pub(super) fn arrange(input: &Input, bounds: Rect) -> Option<(Vec<Node>, Rect)> {
    let count = f64::from(u16::try_from(input.servers.len()).unwrap_or(u16::MAX));
    let (area, logs) = areas(count, input.logs_share, bounds);
    let diameter = (area.width.min(area.height) * 0.27 * (5.0 / count).min(1.0)).clamp(30.0, 104.0);
    let style = if diameter >= ROOMY { Style::Roomy(0) } else { Style::Tight(0) };
    // An odd ring has no server at its lowest point.
    let lowest = -(TAU * (count / 2.0).floor() / count).cos();
    let upright = (area.height - diameter - BUTTON_OVERHANG - area.height * 0.04) / (1.0 + lowest).max(1.5);
    // Above its logs a small ring is short of height, so it spreads sideways.
    let flatness = if area.width < bounds.width || diameter >= ROOMY { 1.45 } else { 2.0 };
    let across = ((area.width - diameter) / 2.0 - 4.0).min(upright * flatness);
    let upright = upright.min(across * 1.3);
    let top = (area.height - upright * (1.0 + lowest) - diameter - BUTTON_OVERHANG) / 2.0;
    let servers = input.servers.iter().zip(0_u16..).map(|(server, place)| {
        let (sin, cos) = (TAU * f64::from(place) / count).sin_cos();
        let (x, y) = (area.centre().x + across * sin - diameter / 2.0, top + upright * (1.0 - cos));
        Node { id: server.id.into(), rect: Rect { x, y, width: diameter, height: diameter }, style }
    });
    let (width, height) = if diameter >= ROOMY { (84.0, 38.0) } else { (56.0, 26.0) };
    // A highlight needs a margin, for which the smallest circles leave no room.
    let margin = if diameter >= LEGIBLE + 8.0 { 7.0 } else { 0.0 };
    let corners = [area.x + margin, area.right() - width - margin];
    let clients = input.clients.iter().zip(corners).map(|(id, x)| Node {
        id: *id,
        rect: Rect { x, y: margin, width, height },
        style,
    });
    let has_room =
        input.zones.is_empty() || (diameter >= LEGIBLE && logs.height >= count * 16.0 + log_text_height(logs.width));
    has_room.then(|| (servers.chain(clients).collect(), logs))
}

fn areas(servers: f64, share: f64, bounds: Rect) -> (Rect, Rect) {
    let is_narrow = bounds.width < NARROW.0 && bounds.height >= NARROW.1;
    if bounds.width > bounds.height * 1.15 && !is_narrow {
        let width = bounds.width.min(1_230.0) * share;
        let ring_width = (bounds.width - width - 6.0).min(bounds.height * 1.6);
        let gap = ((bounds.width - width - ring_width) / 2.0).clamp(6.0, 40.0);
        let x = (bounds.width - width - ring_width - gap) / 2.0;
        let height = (servers * (width * 0.125).max(38.0) + log_text_height(width)).min(bounds.height);
        let logs = Rect { x: x + ring_width + gap, y: (bounds.height - height) / 2.0, width, height };
        (Rect { x, width: ring_width, ..bounds }, logs)
    } else {
        let text = log_text_height(bounds.width);
        let row = ((bounds.height * (share - 0.03) - text) / servers).clamp(16.0, share * 80.0);
        let height = (servers * row + text).min(bounds.height * 0.45);
        let logs = Rect { y: bounds.height - height, height, ..bounds };
        (Rect { height: logs.y, ..bounds }, logs)
    }
}

/// The side and the place of each server's button, as `stage.css` draws it. Small circles have their buttons outside the
/// ring where there is room, so that they cover no links.
pub(super) fn buttons(layout: &Layout) -> Vec<(NodeId, Side, Rect)> {
    let servers = || layout.nodes.iter().filter(|node| matches!(node.id, NodeId::Server(_)));
    let middle = servers().map(|node| node.rect.y).sum::<f64>() / number(servers().count());
    let place = |node: &Node, side| {
        let rect = node.rect;
        let (width, height, overlap) = if node.style.is_roomy() { (66.0, 28.0, 14.0) } else { (52.0, 24.0, 9.0) };
        let (x, y) = match side {
            Side::Below => (rect.centre().x - width / 2.0, rect.bottom() - overlap),
            Side::Above => (rect.centre().x - width / 2.0, rect.y + overlap - height),
            Side::Right => (rect.right() - 4.0, rect.y),
        };
        (node.id, side, Rect { x, y, width, height })
    };
    let mut buttons: Vec<_> = servers().map(|node| place(node, Side::Below)).collect();
    for (index, node) in servers().enumerate().filter(|(_, node)| node.rect.y < middle && !node.style.is_roomy()) {
        let is_free = |(_, _, area): &(NodeId, Side, Rect)| {
            let other_buttons = buttons.iter().filter(|(id, ..)| *id != node.id).map(|(.., rect)| *rect);
            let mut others = layout.taken().filter(|rect| *rect != node.rect).chain(other_buttons);
            area.y >= 0.0 && area.right() <= layout.bounds.right() && !others.any(|other| other.overlaps(area))
        };
        let is_top = servers().all(|other| other.rect.y >= node.rect.y);
        let sides = [Some(Side::Above), is_top.then_some(Side::Right)].into_iter().flatten();
        if let Some(button) = sides.map(|side| place(node, side)).find(is_free) {
            buttons[index] = button;
        }
    }
    buttons
}

/// The straight line from rim to rim.
pub(super) fn route(from: &Node, to: &Node) -> Route {
    let rim = |node: &Node, other: Point| match node.id {
        NodeId::Server(_) => {
            let centre = node.rect.centre();
            centre.towards(other, node.rect.width / 2.0 / centre.distance(other).max(1.0))
        }
        _ => node.rect.edge_towards(other),
    };
    Route::straight(rim(from, to.rect.centre()), rim(to, from.rect.centre()))
}
