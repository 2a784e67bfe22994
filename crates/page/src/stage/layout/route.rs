//! The way between two nodes where no single bow helps: round the corners of what stands between them.
//!
//! The shortest way round rectangles touches only their corners (Lozano-Pérez and Wesley 1979), so those are all that is
//! looked at.

use std::cell::OnceCell;

use super::{MESSAGE, Point, Rect, Way};
use crate::geometry::MOST_CORNERS;

/// How far a way keeps from what it passes, and where there is no room for that, and how much further out its corners
/// are, since it rounds them.
const CLEARANCES: [f64; 2] = [MESSAGE, 3.0];
const CORNER: f64 = 5.0;
/// A corner counts for so much of a way: a longer one with fewer corners is easier to follow.
const BEND: f64 = 40.0;
/// Where a way may leave a node, as shares of each side.
const EXITS: [f64; 3] = [0.5, 0.2, 0.8];

/// All that ways of one stage go round, mapped once a way needs it.
pub(super) struct Obstacles {
    pub(super) nodes: Vec<Rect>,
    /// These need no clearance.
    pub(super) more: Vec<Rect>,
    /// No way leaves it.
    pub(super) stage: Rect,
    maps: [OnceCell<Map>; CLEARANCES.len()],
}

/// The corners that ways may take, for one clearance.
struct Map {
    /// What no way crosses: each node with its clearance, and then the rest.
    solid: Vec<Rect>,
    corners: Vec<Point>,
    /// For each corner the others that it sees, and how far off they are.
    seen: Vec<Vec<(usize, f64)>>,
    /// For each node the exit from which it reaches each corner best, if any does.
    exits: Vec<OnceCell<Vec<Option<Point>>>>,
}

/// A way that was begun: how much it counts for, and the corners that it took.
#[derive(Clone, Copy)]
struct Begun {
    cost: f64,
    corners: [usize; MOST_CORNERS],
    count: usize,
}

impl Begun {
    fn with(mut self, corner: usize, distance: f64) -> Self {
        self.cost += distance + BEND;
        self.corners[self.count] = corner;
        self.count += 1;
        self
    }
}

impl Obstacles {
    pub(super) fn new(nodes: Vec<Rect>, more: &[Rect], stage: Rect) -> Self {
        Self { nodes, more: more.to_vec(), stage, maps: Default::default() }
    }

    /// The best way from one node to another, told by their places in the list, if there is one within the stage.
    pub(super) fn round(&self, one: usize, other: usize) -> Option<Way> {
        let maps = CLEARANCES.into_iter().zip(&self.maps);
        maps.into_iter().find_map(|(clearance, map)| {
            let map = map.get_or_init(|| Map::new(self, clearance));
            map.round((one, &self.nodes[one]), (other, &self.nodes[other]))
        })
    }
}

impl Map {
    fn new(obstacles: &Obstacles, clearance: f64) -> Self {
        let nodes = obstacles.nodes.iter().map(|rect| rect.grown(clearance));
        let solid: Vec<Rect> = nodes.chain(obstacles.more.iter().copied()).collect();
        let is_free =
            |corner: &Point| obstacles.stage.contains(*corner) && !solid.iter().any(|rect| rect.contains(*corner));
        let corners: Vec<Point> = solid.iter().flat_map(|rect| rect.grown(CORNER).corners()).filter(is_free).collect();
        let sees = |from: Point, to: Point| !solid.iter().any(|rect| rect.is_crossed_by(from, to));
        let seen = corners.iter().map(|from| {
            let others = corners.iter().enumerate().filter(|(_, to)| *to != from && sees(*from, **to));
            others.map(|(index, to)| (index, from.distance(*to))).collect()
        });
        let seen = seen.collect();
        Self { seen, exits: obstacles.nodes.iter().map(|_| OnceCell::new()).collect(), solid, corners }
    }

    /// The exits of a node. Its own clearance is not in the way of what begins at its edge.
    fn exits(&self, (index, node): (usize, &Rect)) -> &[Option<Point>] {
        self.exits[index].get_or_init(|| {
            let others = self.solid.iter().enumerate().filter(|(other, _)| *other != index).map(|(_, rect)| rect);
            let solid: Vec<&Rect> = others.chain([node]).collect();
            let reach = |corner: &Point| {
                let open = exits(node).filter(|exit| !solid.iter().any(|rect| rect.is_crossed_by(*exit, *corner)));
                open.min_by(|one, other| one.distance(*corner).total_cmp(&other.distance(*corner)))
            };
            self.corners.iter().map(reach).collect()
        })
    }

    fn round(&self, one: (usize, &Rect), other: (usize, &Rect)) -> Option<Way> {
        let (leaves, arrives) = (self.exits(one), self.exits(other));
        let least = |ways: &mut dyn Iterator<Item = Begun>| ways.min_by(|one, other| one.cost.total_cmp(&other.cost));
        let start = Begun { cost: 0.0, corners: [0; MOST_CORNERS], count: 0 };
        // The best way to each corner with so many corners, of which each goes on to all that it sees.
        let mut begun: Vec<Option<Begun>> = leaves
            .iter()
            .enumerate()
            .map(|(corner, exit)| exit.map(|exit| start.with(corner, exit.distance(self.corners[corner]))))
            .collect();
        let mut best: Option<Begun> = None;
        for count in 1..=MOST_CORNERS {
            let ends = begun.iter().zip(arrives).zip(&self.corners).filter_map(|((way, exit), corner)| {
                let (way, exit) = ((*way)?, (*exit)?);
                Some(Begun { cost: way.cost + corner.distance(exit), ..way })
            });
            best = least(&mut best.into_iter().chain(ends));
            if count < MOST_CORNERS {
                let reached = self.seen.iter().enumerate().map(|(corner, seen)| {
                    let from = seen.iter().filter_map(|(from, distance)| Some(begun[*from]?.with(corner, *distance)));
                    least(&mut from.into_iter())
                });
                begun = reached.collect();
            }
        }
        let best = best?;
        let taken = &best.corners[..best.count];
        let corners: Vec<Point> = taken.iter().map(|corner| self.corners[*corner]).collect();
        Some(Way::round(leaves[*taken.first()?]?, &corners, arrives[*taken.last()?]?))
    }
}

/// Where a way may leave a node.
fn exits(rect: &Rect) -> impl Iterator<Item = Point> + Clone {
    let [top_left, top_right, bottom_right, bottom_left] = rect.corners();
    let sides =
        [(top_left, top_right), (top_right, bottom_right), (bottom_left, bottom_right), (top_left, bottom_left)];
    EXITS.into_iter().flat_map(move |share| sides.map(|(from, to)| from.towards(to, share)))
}
