//! The line between two sides of the stage that no straight one parts: everywhere as far from the one side as from the other,
//! so that it runs over no node of either.

use std::collections::BTreeMap;

use crate::geometry::{Point, Rect};

/// How far apart the places are at which the stage is looked at.
const STEP: f64 = 12.0;
/// The line ends where the nearest node is further away than this.
const REACH: f64 = 110.0;
/// How far a simpler line may be from the one that it stands for.
const TOLERANCE: f64 = 4.0;

/// A piece of the grid between two neighbouring places: column and row of the first one, and whether it leads down.
type Edge = (u16, u16, bool);

/// The lines that part two sides, in a stage of this size.
pub(super) fn between(behind: &[Rect], before: &[Rect], (width, height): (f64, f64)) -> Vec<Vec<Point>> {
    let nearest = |rects: &[Rect], at: Point| rects.iter().map(|rect| distance(rect, at)).fold(f64::MAX, f64::min);
    let place = |(column, row): (u16, u16)| Point { x: f64::from(column) * STEP, y: f64::from(row) * STEP };
    // Below 0 on the one side, above it on the other.
    let lead = |at: (u16, u16)| nearest(behind, place(at)) - nearest(before, place(at));
    let crossing = |(column, row, leads_down): Edge| {
        let (from, to) = ((column, row), if leads_down { (column, row + 1) } else { (column + 1, row) });
        let (one, other) = (lead(from), lead(to));
        ((one < 0.0) != (other < 0.0)).then(|| place(from).towards(place(to), one / (one - other)))
    };
    let (mut points, mut next) = (BTreeMap::new(), BTreeMap::<Edge, Vec<Edge>>::new());
    let steps = |length: f64| (0..u16::MAX).take_while(move |step| f64::from(*step) * STEP < length);
    for (column, row) in steps(width).flat_map(|column| steps(height).map(move |row| (column, row))) {
        let middle = Point { x: place((column, row)).x + STEP / 2.0, y: place((column, row)).y + STEP / 2.0 };
        if nearest(behind, middle).min(nearest(before, middle)) > REACH {
            continue;
        }
        // Marching squares (Lorensen and Cline 1987, in two dimensions).
        let edges = [(column, row, false), (column + 1, row, true), (column, row + 1, false), (column, row, true)];
        let crossed: Vec<(Edge, Point)> = edges.into_iter().filter_map(|edge| Some((edge, crossing(edge)?))).collect();
        points.extend(crossed.iter().copied());
        let crossed: Vec<Edge> = crossed.into_iter().map(|(edge, _)| edge).collect();
        for pair in crossed.chunks_exact(2) {
            next.entry(pair[0]).or_default().push(pair[1]);
            next.entry(pair[1]).or_default().push(pair[0]);
        }
    }
    chains(next).iter().map(|chain| simpler(&chain.iter().map(|edge| points[edge]).collect::<Vec<_>>())).collect()
}

/// How far a place is from a rectangle; 0 within it.
fn distance(rect: &Rect, at: Point) -> f64 {
    let x = (rect.x - at.x).max(at.x - rect.right()).max(0.0);
    let y = (rect.y - at.y).max(at.y - rect.bottom()).max(0.0);
    Point::default().distance(Point { x, y })
}

/// Puts together what is joined: first the lines that have ends, then those that lead back to where they began.
fn chains(mut next: BTreeMap<Edge, Vec<Edge>>) -> Vec<Vec<Edge>> {
    let mut chains = Vec::new();
    while let Some(start) =
        next.iter().find(|(_, to)| to.len() == 1).or_else(|| next.iter().next()).map(|(edge, _)| *edge)
    {
        let (mut chain, mut at) = (vec![start], start);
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

/// A line with fewer points that is nowhere further from this one than the tolerance (Douglas and Peucker 1973).
fn simpler(line: &[Point]) -> Vec<Point> {
    let [first, .., last] = line else { return line.to_vec() };
    let off = |point: &Point| {
        let length = first.distance(*last);
        let (x, y) = (last.x - first.x, last.y - first.y);
        if length < 1e-6 {
            first.distance(*point)
        } else {
            ((point.x - first.x) * y - (point.y - first.y) * x).abs() / length
        }
    };
    let furthest = (1..line.len() - 1).max_by(|one, other| off(&line[*one]).total_cmp(&off(&line[*other])));
    match furthest.filter(|index| off(&line[*index]) > TOLERANCE) {
        None => vec![*first, *last],
        Some(index) => {
            let mut whole = simpler(&line[..=index]);
            whole.pop();
            whole.extend(simpler(&line[index..]));
            whole
        }
    }
}
