//! The boundary between two sides that no straight line separates. It is equidistant from both, so it crosses no node.

use std::collections::BTreeMap;

use crate::geometry::{Point, Rect};

/// The spacing of the sampling grid.
const STEP: f64 = 12.0;
/// The line ends this far outside the box around all nodes.
const REACH: f64 = 14.0;
/// How far a simplified line may deviate from the original.
const TOLERANCE: f64 = 4.0;

/// An edge between two adjacent grid points, which starts at `column` and `row`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Edge {
    column: u16,
    row: u16,
    is_vertical: bool,
}

/// The lines that separate two sides on a stage of this size.
pub(super) fn between(behind: &[Rect], in_front: &[Rect], (width, height): (f64, f64)) -> Vec<Vec<Point>> {
    let nearest = |rects: &[Rect], at: Point| rects.iter().map(|rect| distance(rect, at)).fold(f64::MAX, f64::min);
    let place = |(column, row): (u16, u16)| Point { x: f64::from(column) * STEP, y: f64::from(row) * STEP };
    // Negative on one side, and positive on the other.
    let signed_distance = |at: (u16, u16)| nearest(behind, place(at)) - nearest(in_front, place(at));
    let crossing = |Edge { column, row, is_vertical }| {
        let from = (column, row);
        let to = if is_vertical { (column, row + 1) } else { (column + 1, row) };
        let one = signed_distance(from);
        let other = signed_distance(to);
        ((one < 0.0) != (other < 0.0)).then(|| place(from).towards(place(to), one / (one - other)))
    };
    let all = behind.iter().chain(in_front).copied().reduce(|all, rect| all.union(&rect));
    let mut points = BTreeMap::new();
    let mut next = BTreeMap::<Edge, Vec<Edge>>::new();
    let steps = |length: f64| (0..u16::MAX).take_while(move |step| f64::from(*step) * STEP < length);
    for (column, row) in steps(width).flat_map(|column| steps(height).map(move |row| (column, row))) {
        let middle = Point { x: place((column, row)).x + STEP / 2.0, y: place((column, row)).y + STEP / 2.0 };
        if !all.is_some_and(|all| all.grown(REACH).contains(middle)) {
            continue;
        }
        // Marching squares (Lorensen and Cline 1987, in two dimensions).
        let top = Edge { column, row, is_vertical: false };
        let left = Edge { column, row, is_vertical: true };
        let edges = [top, Edge { column: column + 1, ..left }, Edge { row: row + 1, ..top }, left];
        let crossed: Vec<(Edge, Point)> = edges.into_iter().filter_map(|edge| Some((edge, crossing(edge)?))).collect();
        points.extend(crossed.iter().copied());
        let crossed: Vec<Edge> = crossed.into_iter().map(|(edge, _)| edge).collect();
        for &[first, second] in crossed.as_chunks().0 {
            next.entry(first).or_default().push(second);
            next.entry(second).or_default().push(first);
        }
    }
    chains(next).iter().map(|chain| simplify(&chain.iter().map(|edge| points[edge]).collect::<Vec<_>>())).collect()
}

/// The distance from a point to a rectangle, or 0 inside it.
pub(super) fn distance(rect: &Rect, at: Point) -> f64 {
    let x = (rect.x - at.x).max(at.x - rect.right()).max(0.0);
    let y = (rect.y - at.y).max(at.y - rect.bottom()).max(0.0);
    Point::default().distance(Point { x, y })
}

/// Joins connected edges into chains: open ones first, then closed loops.
fn chains(mut next: BTreeMap<Edge, Vec<Edge>>) -> Vec<Vec<Edge>> {
    let mut chains = Vec::new();
    while let Some(start) =
        next.iter().find(|(_, to)| to.len() == 1).or_else(|| next.iter().next()).map(|(edge, _)| *edge)
    {
        let mut chain = vec![start];
        let mut at = start;
        while let Some(to) = next.get_mut(&at).and_then(Vec::pop) {
            if let Some(back) = next.get_mut(&to) {
                back.retain(|edge| *edge != at);
            }
            chain.push(to);
            at = to;
        }
        next.retain(|_, to| !to.is_empty());
        if chain.len() > 1 {
            chains.push(chain);
        }
    }
    chains
}

/// Simplifies a polyline to within the tolerance (Douglas and Peucker 1973).
fn simplify(line: &[Point]) -> Vec<Point> {
    let [first, .., last] = line else { return line.to_vec() };
    let deviation = |point: &Point| {
        let length = first.distance(*last);
        let (x, y) = (last.x - first.x, last.y - first.y);
        if length < 1e-6 {
            first.distance(*point)
        } else {
            ((point.x - first.x) * y - (point.y - first.y) * x).abs() / length
        }
    };
    let furthest = (1..line.len() - 1).max_by(|one, other| deviation(&line[*one]).total_cmp(&deviation(&line[*other])));
    match furthest.filter(|index| deviation(&line[*index]) > TOLERANCE) {
        None => vec![*first, *last],
        Some(index) => {
            let mut whole = simplify(&line[..=index]);
            whole.pop();
            whole.extend(simplify(&line[index..]));
            whole
        }
    }
}
