//! The ways of links and messages: straight, or in a bow round what stands between their ends.

use replicarium_engine::sim::NodeId;

use super::route::Obstacles;
use super::{Density, Layout, MESSAGE, Point, Rect, Way};

/// How far the slightest bow swings out, by how much further the others do at each try, and how often that is tried.
const SLIGHT: f64 = 12.0;
const SWING: f64 = 30.0;
const TRIES: u8 = 9;
/// How far an arc over a row, or beside a column, stands off.
const ARCS: [f64; 4] = [26.0, 44.0, 66.0, 92.0];
const MIDDLE: [f64; 3] = [0.5, 0.3, 0.7];
/// How far a bow keeps from the edges of the stage.
const RIM: f64 = 8.0;

impl Layout {
    /// The way of a link or message from one node to another, from edge to edge.
    pub(crate) fn way(&self, from: NodeId, to: NodeId) -> Option<Way> {
        let (from, to) = (self.shown(from)?, self.shown(to)?);
        if from == to {
            return None;
        }
        if let Some(way) = self.ways.get(&(from.min(to), from.max(to))) {
            return Some(if from < to { *way } else { way.reversed() });
        }
        let (one, other) = (self.node(from)?, self.node(to)?);
        Some(Way::straight(one.edge_towards(other.centre()), other.edge_towards(one.centre())))
    }

    /// Whether the way between two nodes runs behind something, since there is no other.
    pub(crate) fn is_blocked(&self, from: NodeId, to: NodeId) -> bool {
        self.blocked.contains(&(from.min(to), from.max(to)))
    }

    /// The node that stands for another: the last of the clients that are shown stands for all that follow.
    fn shown(&self, node: NodeId) -> Option<NodeId> {
        match node {
            NodeId::Client(client) => self.clients.range(..=client).next_back().map(|(id, _)| NodeId::Client(*id)),
            NodeId::Server(_) | NodeId::Coordinator(_) => Some(node),
        }
    }

    pub(super) fn find_ways(&mut self) {
        if self.density != Density::Full {
            return;
        }
        let nodes: Vec<NodeId> = self.nodes().map(|(node, _)| node).collect();
        let obstacles = self.obstacles(&[]);
        for (index, first) in nodes.iter().enumerate() {
            for second in &nodes[index + 1..] {
                if matches!((first, second), (NodeId::Client(_), NodeId::Client(_))) {
                    continue;
                }
                let ends = (*first.min(second), *first.max(second));
                let (way, is_clear) = self.way_round(ends, &obstacles);
                self.ways.insert(ends, way);
                if !is_clear {
                    self.blocked.insert(ends);
                }
            }
        }
    }

    /// What the ways of this stage go round: the nodes, and some rectangles more.
    pub(super) fn obstacles(&self, more: &[Rect]) -> Obstacles {
        let inside = Rect { x: 0.0, y: 0.0, width: self.width, height: self.height }.grown(-RIM);
        Obstacles::new(self.nodes().map(|(_, rect)| rect).collect(), more, inside)
    }

    /// A way between two nodes that keeps clear of all obstacles; a straight one, and `false`, where there is none.
    pub(super) fn way_round(&self, (first, second): (NodeId, NodeId), obstacles: &Obstacles) -> (Way, bool) {
        let place = |node: NodeId| self.nodes().position(|(other, _)| other == node);
        match (place(first), place(second)) {
            (Some(one), Some(other)) => find_way(one, other, obstacles),
            _ => (Way::default(), false),
        }
    }

    pub(crate) fn nodes(&self) -> impl Iterator<Item = (NodeId, Rect)> {
        let servers = self.servers.iter().map(|(id, rect)| (NodeId::Server(*id), *rect));
        let coordinators = self.coordinators.iter().map(|(id, rect)| (NodeId::Coordinator(*id), *rect));
        servers.chain(coordinators).chain(self.clients.iter().map(|(id, rect)| (NodeId::Client(*id), *rect)))
    }
}

fn find_way(first: usize, second: usize, obstacles: &Obstacles) -> (Way, bool) {
    let (one, other) = (obstacles.nodes[first], obstacles.nodes[second]);
    let (from, to) = (one.centre(), other.centre());
    let straight = Way::straight(one.edge_towards(to), other.edge_towards(from));
    let between = obstacles.nodes.iter().enumerate().filter(|(index, _)| *index != first && *index != second);
    let between = between.map(|(_, rect)| rect.grown(MESSAGE));
    let around: Vec<Rect> = between.chain(obstacles.more.iter().copied()).collect();
    let is_free = |point: Point| obstacles.stage.contains(point) && !around.iter().any(|rect| rect.contains(point));
    // Most ways that are not clear are not so in their middle.
    let is_clear = |way: &Way| {
        MIDDLE.iter().all(|share| is_free(way.at(*share))) && way.samples().all(|(_, point)| is_free(point))
    };
    if is_clear(&straight) {
        return (straight, true);
    }
    let length = from.distance(to).max(1.0);
    let normal = Point { x: -(to.y - from.y) / length, y: (to.x - from.x) / length };
    let middle = from.towards(to, 0.5);
    // A slight bow often is enough, and looks like a straight line.
    let swings = [SLIGHT].into_iter().chain((1..=TRIES).map(|step| f64::from(step) * SWING));
    let bows = swings.flat_map(|swing| [swing, -swing]).map(|swing| {
        let bend = Point { x: middle.x + normal.x * swing * 2.0, y: middle.y + normal.y * swing * 2.0 };
        Way::bow(one.edge_towards(bend), other.edge_towards(bend), bend)
    });
    let arcs = ARCS.into_iter().flat_map(|rise| arcs(&one, &other, rise));
    let leaves = |way: &Way| !one.contains(way.at(0.1)) && !other.contains(way.at(0.9));
    let found = arcs.chain(bows).find(|way| leaves(way) && is_clear(way));
    found.or_else(|| obstacles.round(first, second)).map_or((straight, false), |way| (way, true))
}

/// Arcs between two nodes of one row, over and under it, or of one column, at its sides.
fn arcs(one: &Rect, other: &Rect, rise: f64) -> Vec<Way> {
    let (from, to) = (one.centre(), other.centre());
    let lean = |from: f64, to: f64, size: f64| from + (to - from).signum() * size * 0.3;
    let mut arcs = Vec::new();
    if (from.y - to.y).abs() < one.height / 2.0 {
        let (left, right) = (lean(from.x, to.x, one.width), lean(to.x, from.x, other.width));
        let middle = f64::midpoint(left, right);
        for (start, end, bend) in [
            (one.bottom(), other.bottom(), one.bottom().max(other.bottom()) + rise),
            (one.y, other.y, one.y.min(other.y) - rise),
        ] {
            arcs.push(Way::bow(Point { x: left, y: start }, Point { x: right, y: end }, Point { x: middle, y: bend }));
        }
    }
    if (from.x - to.x).abs() < one.width / 2.0 {
        let (top, bottom) = (lean(from.y, to.y, one.height), lean(to.y, from.y, other.height));
        let middle = f64::midpoint(top, bottom);
        for (start, end, bend) in [
            (one.right(), other.right(), one.right().max(other.right()) + rise),
            (one.x, other.x, one.x.min(other.x) - rise),
        ] {
            arcs.push(Way::bow(Point { x: start, y: top }, Point { x: end, y: bottom }, Point { x: bend, y: middle }));
        }
    }
    arcs
}
