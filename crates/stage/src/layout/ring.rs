//! Servers that elect their own leader stand in a ring, with their logs beside it or below it.

use std::f64::consts::TAU;

use replicarium_engine::sim::NodeId;

use super::node::{Input, Node, Style};
use crate::geometry::{Point, Rect, Way};

/// The room below the lowest circle, into which its button hangs.
const BUTTON_OVERHANG: f64 = 18.0;
/// The heading and the caption of the logs.
pub(crate) const LOG_TEXT_HEIGHT: f64 = 44.0;
/// A circle from this size on has room for the bigger type.
const ROOMY: f64 = 84.0;
/// Between smaller circles the names of their zones don't fit.
const LEGIBLE: f64 = 36.0;

/// The nodes, and the place of the logs; none if there is no room for the names of the zones.
pub(super) fn arrange(input: &Input, bounds: Rect) -> Option<(Vec<Node>, Rect)> {
    let count = f64::from(u16::try_from(input.servers.len()).unwrap_or(u16::MAX));
    let (area, logs) = areas(count, bounds);
    let diameter = (area.width.min(area.height) * 0.27 * (5.0 / count).min(1.0)).clamp(30.0, 104.0);
    let style = if diameter >= ROOMY { Style::Roomy(0) } else { Style::Tight(0) };
    // An odd ring has no server at its lowest point.
    let lowest = -(TAU * (count / 2.0).floor() / count).cos();
    let upright = (area.height - diameter - BUTTON_OVERHANG - area.height * 0.04) / (1.0 + lowest).max(1.5);
    let across = ((area.width - diameter) / 2.0 - 2.0).min(upright * 1.45);
    let upright = upright.min(across * 1.3);
    let top = (area.height - upright * (1.0 + lowest) - diameter - BUTTON_OVERHANG) / 2.0;
    let servers = input.servers.iter().zip(0_u16..).map(|(server, place)| {
        let (sin, cos) = (TAU * f64::from(place) / count).sin_cos();
        let (x, y) = (area.centre().x + across * sin - diameter / 2.0, top + upright * (1.0 - cos));
        Node { id: server.id.into(), rect: Rect { x, y, width: diameter, height: diameter }, style }
    });
    let (width, height) = if diameter >= ROOMY { (84.0, 38.0) } else { (56.0, 26.0) };
    let corners = [area.x, area.right() - width];
    let clients = input.clients.iter().zip(corners).map(|(id, x)| Node {
        id: *id,
        rect: Rect { x, y: 0.0, width, height },
        style,
    });
    let has_room = input.zones.is_empty() || (diameter >= LEGIBLE && logs.height >= count * 16.0 + LOG_TEXT_HEIGHT);
    has_room.then(|| (servers.chain(clients).collect(), logs))
}

fn areas(servers: f64, bounds: Rect) -> (Rect, Rect) {
    if bounds.width > bounds.height * 1.15 {
        let width = (bounds.width * 0.39).min(480.0);
        let ring_width = (bounds.width - width - 6.0).min(bounds.height * 1.6);
        let gap = ((bounds.width - width - ring_width) / 2.0).clamp(6.0, 40.0);
        let x = (bounds.width - width - ring_width - gap) / 2.0;
        let height = (servers * 38.0 + LOG_TEXT_HEIGHT).min(bounds.height);
        let logs = Rect { x: x + ring_width + gap, y: (bounds.height - height) / 2.0, width, height };
        (Rect { x, width: ring_width, ..bounds }, logs)
    } else {
        let height = (servers * 24.0 + LOG_TEXT_HEIGHT).min(bounds.height * 0.45);
        let logs = Rect { y: bounds.height - height, height, ..bounds };
        (Rect { height: logs.y, ..bounds }, logs)
    }
}

/// The straight line from rim to rim.
pub(super) fn way(from: &Node, to: &Node) -> Way {
    let rim = |node: &Node, other: Point| match node.id {
        NodeId::Server(_) => {
            let centre = node.rect.centre();
            centre.towards(other, node.rect.width / 2.0 / centre.distance(other).max(1.0))
        }
        _ => node.rect.edge_towards(other),
    };
    Way::straight(rim(from, to.rect.centre()), rim(to, from.rect.centre()))
}
