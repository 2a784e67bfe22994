//! The links of a fan. After a failover, the new primary reaches the servers beside it on arcs, as in the table.

use replicarium_engine::sim::NodeId;

use super::node::Node;
use super::route;
use crate::geometry::{Point, Rect, Route};

/// A straight link between two replicas is kept if it is this long.
const LONG_ENOUGH: f64 = 110.0;
/// How far a link keeps from a corner that it goes around.
const CLEARANCE: f64 = 12.0;

pub(super) fn route(from: &Node, to: &Node, nodes: &[Node], bounds: Rect) -> Route {
    let usual = route::clear(from, to, nodes, bounds);
    let is_clear = |route: &Route| {
        let is_free =
            |at: Point| bounds.grown(-6.0).contains(at) && !nodes.iter().any(|node| node.rect.grown(-1.0).contains(at));
        route.samples().all(|(_, at)| is_free(at))
    };
    let are_servers = matches!((from.id, to.id), (NodeId::Server(_), NodeId::Server(_)));
    let is_poor = usual.is_none_or(|route| route.is_round() || route.length() < LONG_ENOUGH);
    let arc = if are_servers && is_poor { arcs(from.rect, to.rect).into_iter().find(is_clear) } else { None };
    let detour = || {
        let all = nodes.iter().flat_map(|node| around(from.rect, to.rect, node.rect.grown(CLEARANCE)));
        all.filter(is_clear).min_by(|one, other| one.length().total_cmp(&other.length()))
    };
    arc.or(usual).or_else(detour).unwrap_or_else(|| route::direct(from, to))
}

/// The arcs between two cards of one row or column, the deepest first.
fn arcs(from: Rect, to: Rect) -> Vec<Route> {
    let sides = if (from.centre().y - to.centre().y).abs() < 1.0 {
        [Point { x: 0.0, y: 1.0 }, Point { x: 0.0, y: -1.0 }]
    } else if (from.centre().x - to.centre().x).abs() < 1.0 {
        [Point { x: -1.0, y: 0.0 }, Point { x: 1.0, y: 0.0 }]
    } else {
        return Vec::new();
    };
    let arc = |side: Point, share: f64| {
        let port = |rect: Rect| Point {
            x: rect.centre().x + side.x * rect.width / 2.0,
            y: rect.centre().y + side.y * rect.height / 2.0,
        };
        let middle = port(from).towards(port(to), 0.5);
        let bend = share * (110.0 + 0.15 * port(from).distance(port(to)));
        Route::bow(port(from), port(to), Point { x: middle.x + side.x * bend, y: middle.y + side.y * bend })
    };
    sides.into_iter().flat_map(|side| [1.0, 0.8, 0.6, 0.45, 0.3].map(|share| arc(side, share))).collect()
}

/// The routes that pass one or two corners of an obstacle.
fn around(from: Rect, to: Rect, obstacle: Rect) -> Vec<Route> {
    let Rect { x, y, .. } = obstacle;
    let corners = [(x, y), (obstacle.right(), y), (obstacle.right(), obstacle.bottom()), (x, obstacle.bottom())]
        .map(|(x, y)| Point { x, y });
    let port = |rect: Rect, corner: Point| {
        let is_beside = corner.x < rect.x || corner.x > rect.right();
        if is_beside {
            Point { x: corner.x.clamp(rect.x, rect.right()), y: rect.centre().y }
        } else {
            rect.edge_towards(corner)
        }
    };
    let mut routes = Vec::new();
    for (index, first) in corners.into_iter().enumerate() {
        routes.push(Route::round(port(from, first), &[first], port(to, first)));
        for second in [corners[(index + 1) % 4], corners[(index + 3) % 4]] {
            routes.push(Route::round(port(from, first), &[first, second], port(to, second)));
        }
    }
    routes
}
