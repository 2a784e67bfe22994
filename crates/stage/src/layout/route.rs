//! Routes a link: straight if nothing is in between, and otherwise around the obstacle.

use super::node::Node;
use crate::geometry::{Point, Rect, Route};

/// How far a detour keeps from what it goes around.
const CLEARANCE: f64 = 16.0;
/// Neighbours that are closer than this get a detour, on which a message can be seen.
const SHORTEST: f64 = 30.0;

/// Finds routes between two rectangles, given the rectangles of all nodes.
type Candidates = dyn Fn(Rect, Rect, &[Rect]) -> Vec<Vec<Point>>;

/// The straight line between the edges, whatever it crosses.
pub(super) fn direct(from: &Node, to: &Node) -> Route {
    Route::straight(from.rect.edge_towards(to.rect.centre()), to.rect.edge_towards(from.rect.centre()))
}

/// The simplest route that stays on the stage and crosses no node.
pub(super) fn clear(from: &Node, to: &Node, nodes: &[Node], bounds: Rect) -> Option<Route> {
    let a = from.rect;
    let b = to.rect;
    let is_clear = |points: &Vec<Point>| {
        let crosses = |node: &Node| {
            let body = node.rect.grown(if node.id == from.id || node.id == to.id { -1.0 } else { 3.0 });
            points.windows(2).any(|piece| body.is_crossed_by(piece[0], piece[1]))
        };
        length(points) >= SHORTEST && points.iter().all(|point| bounds.contains(*point)) && !nodes.iter().any(crosses)
    };
    let turned: Vec<Rect> = nodes.iter().map(|node| transposed(node.rect)).collect();
    let upright: Vec<Rect> = nodes.iter().map(|node| node.rect).collect();
    let both = |find: &Candidates| {
        let turn_back = |points: Vec<Point>| points.into_iter().map(|Point { x, y }| Point { x: y, y: x }).collect();
        let mut found = find(a, b, &upright);
        found.extend(find(transposed(a), transposed(b), &turned).into_iter().map(turn_back));
        found.retain(is_clear);
        found
    };
    // Of two straight lines, the one across the wider gap leaves its cards at a better angle.
    let is_side_by_side = (a.x - b.right()).max(b.x - a.right()) >= 0.6 * (a.y - b.bottom()).max(b.y - a.bottom());
    let mut straight = both(&|a, b, _| facing(a, b).into_iter().collect());
    let straight = if is_side_by_side { straight.into_iter().next() } else { straight.pop() };
    let in_both_orientations = |a, b, all: &[Rect]| {
        let backwards = detours(b, a, all).into_iter().map(|points| points.into_iter().rev().collect());
        detours(a, b, all).into_iter().chain(backwards).collect()
    };
    let points = straight
        .or_else(|| both(&in_both_orientations).into_iter().min_by(|one, other| cost(one).total_cmp(&cost(other))))?;
    Some(Route::round(points[0], &points[1..points.len() - 1], points[points.len() - 1]))
}

fn length(points: &[Point]) -> f64 {
    points.windows(2).map(|piece| piece[0].distance(piece[1])).sum()
}

fn cost(points: &[Point]) -> f64 {
    length(points) * if points.len() > 3 { 1.2 } else { 1.0 }
}

fn transposed(Rect { x, y, width, height }: Rect) -> Rect {
    Rect { x: y, y: x, width: height, height: width }
}

/// The line between the facing sides of two rectangles that are side by side. Its ends lean towards each other, so
/// that the links of a fan start apart.
fn facing(a: Rect, b: Rect) -> Option<Vec<Point>> {
    let (start, end) = match () {
        () if a.right() < b.x => (a.right(), b.x),
        () if b.right() < a.x => (a.x, b.right()),
        () => return None,
    };
    let lean = |of: Rect, towards: Rect| {
        let max = (of.height / 2.0 - 14.0).max(0.0);
        of.centre().y + ((towards.centre().y - of.centre().y) * 0.22).clamp(-max, max)
    };
    Some(vec![Point { x: start, y: lean(a, b) }, Point { x: end, y: lean(b, a) }])
}

/// Routes that leave `a` at its top or bottom: with one corner into a side of `b`, or with two into its top or bottom.
fn detours(a: Rect, b: Rect, all: &[Rect]) -> Vec<Vec<Point>> {
    let from = a.centre();
    let to = b.centre();
    let edge = |of: Rect, y: f64| if y < of.centre().y { of.y } else { of.bottom() };
    let side = if from.x < to.x { b.x } else { b.right() };
    let mut routes = Vec::new();
    for y in [to.y, b.y + CLEARANCE, b.bottom() - CLEARANCE] {
        routes.push(vec![Point { x: from.x, y: edge(a, y) }, Point { x: from.x, y }, Point { x: side, y }]);
    }
    for y in all.iter().flat_map(|rect| [rect.y - CLEARANCE, rect.bottom() + CLEARANCE]) {
        let corners = [(from.x, edge(a, y)), (from.x, y), (to.x, y), (to.x, edge(b, y))];
        routes.push(corners.map(|(x, y)| Point { x, y }).to_vec());
    }
    routes
}
