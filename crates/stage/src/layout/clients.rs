//! Moves each of several clients beside the server that it uses.

use std::f64::consts::TAU;

use replicarium_engine::sim::NodeId;

use super::{Input, Layout, Node};
use crate::geometry::{Point, Rect, gap};

const DIRECTIONS: u8 = 16;
/// The lengths of its link that are tried, the preferred one first.
const LINK_LENGTHS: [f64; 3] = [90.0, 56.0, 34.0];
/// More room around it counts for nothing.
const ENOUGH_ROOM: f64 = 70.0;

impl Layout {
    pub(super) fn place_clients(&mut self, input: &Input) {
        for (client, server) in &input.uses {
            let (Some(index), Some(&Node { rect: server, .. })) = (self.index(*client), self.node(*server)) else {
                continue;
            };
            let own = self.nodes[index].rect;
            let is_nearest = |rect: Rect| {
                let mut servers = self.nodes.iter().filter(|node| matches!(node.id, NodeId::Server(_)));
                servers.all(|other| gap(rect, other.rect) >= gap(rect, server))
            };
            if is_nearest(own) {
                continue;
            }
            let between_others =
                self.pairs().filter(|ends| !matches!(ends, (NodeId::Client(_), _) | (_, NodeId::Client(_))));
            let mut points: Vec<Point> = Vec::new();
            for route in between_others.filter_map(|(from, to)| self.route(from, to)) {
                points.extend(route.samples().map(|(_, at)| at));
            }
            let room = |rect: Rect| {
                let others = self.taken().filter(|other| ![own, server].contains(other)).map(|other| gap(rect, other));
                let links = points.iter().map(|at| gap(rect, Rect { x: at.x, y: at.y, width: 0.0, height: 0.0 }) * 2.0);
                others.chain(links).fold(ENOUGH_ROOM, f64::min)
            };
            let mut best = (input.headroom().max(10.0), own);
            for (length, turn) in
                LINK_LENGTHS.into_iter().flat_map(|length| (0..DIRECTIONS).map(move |turn| (length, turn)))
            {
                let (sin, cos) = (TAU * f64::from(turn) / f64::from(DIRECTIONS)).sin_cos();
                let reach = |mine: f64, its: f64| f64::midpoint(mine, its) + length;
                let (x, y) = (-cos * reach(own.width, server.width), sin * reach(own.height, server.height));
                let by = Point { x: server.centre().x + x - own.centre().x, y: server.centre().y + y - own.centre().y };
                let rect = own.moved(by).kept_in(&self.room.grown(-7.0));
                let score = room(rect) * length.min(gap(rect, server)).max(0.0).sqrt() / 7.0;
                if score > best.0 && gap(rect, server) >= 30.0 && is_nearest(rect) {
                    best = (score, rect);
                }
            }
            self.nodes[index].rect = best.1;
            self.clear_routes();
        }
    }
}
