//! Where everything stands on the stage: a pure function of the servers and the room there is.
//!
//! Distances are units of the stage: CSS pixels, times the scale by which the stage grows on a big screen. Where there
//! is less room the servers are rearranged, never shrunk; where there are many, a server is a box, or a cell.

mod by_hand;
mod capsule;
mod choice;
mod grid;
mod names;
mod route;
mod ways;

use std::collections::{BTreeMap, BTreeSet};

pub(crate) use capsule::Capsule;
use grid::Plan;
use replicarium_engine::sim::{ClientId, CoordinatorId, NodeId, ServerId, ZoneId};

pub(crate) use crate::geometry::{Point, Rect, Way};
use crate::stage::arrangement::Arrangement;

/// What the layout needs to know of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Guest {
    pub(crate) id: ServerId,
    pub(crate) zone: ZoneId,
    pub(crate) copies: usize,
    /// How many services run on it.
    pub(crate) duties: usize,
}

/// Who stands in the strip between the zones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Strip {
    pub(crate) clients: u16,
    pub(crate) coordinators: u8,
}

/// How much is told of a server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Density {
    /// A vessel with its copies.
    #[default]
    Full,
    /// A box with a name, a state or a lag, and a bar.
    Compact,
    /// A cell of its zone, whose shade says how it does.
    Heat,
}

/// The most servers that are shown as vessels, and as boxes.
pub(crate) const MOST_FULL: usize = 12;
const MOST_COMPACT: usize = 50;
/// The most servers that are boxes if somebody wants it.
pub(crate) const MOST_BOXES: usize = 200;

/// Where a waiting box goes beside its primary.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct WaitBox {
    pub(crate) rect: Rect,
    /// The line that joins it with the vessel.
    pub(crate) from: Point,
    pub(crate) to: Point,
}

/// The whole stage.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Layout {
    pub(crate) width: f64,
    pub(crate) height: f64,
    /// How many CSS pixels a unit is.
    pub(crate) scale: f64,
    pub(crate) density: Density,
    pub(crate) zones: Vec<(ZoneId, Rect)>,
    pub(crate) servers: BTreeMap<ServerId, Rect>,
    /// The zone of each server.
    pub(crate) zone_of: BTreeMap<ServerId, ZoneId>,
    /// The nodes of the coordinator.
    pub(crate) coordinators: BTreeMap<CoordinatorId, Rect>,
    /// The clients, as many as there is room for: the last box stands for all that follow.
    pub(crate) clients: BTreeMap<ClientId, Rect>,
    /// How many copies a vessel shows before it says how many more there are; none are counted instead.
    pub(crate) most_copies: usize,
    pub(crate) measures: Measures,
    /// Where the names of the zones stand.
    pub(crate) names: BTreeMap<ZoneId, Rect>,
    /// The capsule round the instances of the services, if there are any.
    pub(crate) capsule: Option<Capsule>,
    /// The ways between the nodes of a stage with vessels, from the smaller node to the greater.
    ways: BTreeMap<(NodeId, NodeId), Way>,
    /// The pairs between which no way was found that keeps clear of what stands between them.
    blocked: BTreeSet<(NodeId, NodeId)>,
}

impl Default for Layout {
    fn default() -> Self {
        Self {
            width: 0.0,
            height: 0.0,
            scale: 1.0,
            density: Density::Full,
            zones: Vec::new(),
            servers: BTreeMap::new(),
            zone_of: BTreeMap::new(),
            coordinators: BTreeMap::new(),
            clients: BTreeMap::new(),
            most_copies: 0,
            measures: Measures::ROOMY,
            names: BTreeMap::new(),
            capsule: None,
            ways: BTreeMap::new(),
            blocked: BTreeSet::new(),
        }
    }
}

/// How high the parts of a vessel are.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Measures {
    /// The lid, with the server's name.
    pub(crate) lid: f64,
    /// The tile of a copy, and the way from one tile to the next.
    pub(crate) tile: f64,
    pub(crate) pitch: f64,
}

impl Measures {
    pub(crate) const ROOMY: Self = Self { lid: 40.0, tile: 26.0, pitch: 31.0 };
    /// Where there is little height, the parts move together before any copy is left out.
    pub(crate) const CLOSE: Self = Self { lid: 30.0, tile: 20.0, pitch: 23.0 };

    /// How far below the top of the vessel a tile lies, counted from 0.
    pub(crate) fn slot(&self, place: usize) -> f64 {
        self.lid + self.pitch - self.tile + 4.0 + count(place) * self.pitch
    }
}

/// Below this width the first row keeps to the left and the coordinator to the right, so that links and messages do
/// not run over the coordinator.
pub(crate) const NARROW: f64 = 600.0;

/// The strip between the first row of zones and the rest, in which the coordinator and the client stand.
const STRIP: f64 = 72.0;
const NODE_GAP: f64 = 8.0;
/// The box of a client where there are several.
const SMALL_CLIENT: (f64, f64) = (56.0, 28.0);
const WAIT: (f64, f64) = (206.0, 46.0);
const NARROW_WAIT: (f64, f64) = (180.0, 44.0);
/// Below this width of a vessel its waiting box is narrow too.
const SLIM: f64 = 170.0;
/// How far above or below its vessel a waiting box goes where a link passes close to it.
const FURTHER: f64 = 28.0;

/// Half the size of a message.
const MESSAGE: f64 = 8.0;

/// A small count as a number of pixels' worth.
#[allow(clippy::cast_precision_loss)]
pub(crate) fn count(number: usize) -> f64 {
    number as f64
}

/// Lays out the stage in the room given; where that is too low the stage grows beyond it and scrolls.
pub(crate) fn lay_out(guests: &[Guest], strip: Strip, width: f64, height: f64) -> Layout {
    lay_out_with(guests, strip, width, height, &Arrangement::default())
}

/// Lays out the stage as it was arranged by hand.
pub(crate) fn lay_out_with(guests: &[Guest], strip: Strip, width: f64, height: f64, arranged: &Arrangement) -> Layout {
    let room = Plan::room(strip, width, height);
    let mut layout = choice::best(guests, &room, arranged);
    layout.move_by_hand(arranged);
    layout.find_ways();
    layout.settle_names();
    layout
}

/// The coordinator in the middle, or aside where links need the middle, and the clients to the left.
fn place_strip(layout: &mut Layout, strip: Strip, (margin, middle): (f64, f64), is_crowded: bool) {
    let narrow = layout.width < NARROW;
    let node_width = match (strip.coordinators, narrow) {
        (0 | 1, _) => 148.0,
        (2..=3, true) => 74.0,
        (_, true) => 60.0,
        (_, false) => 112.0,
    };
    let nodes = strip.coordinators.max(1);
    let pitch = node_width + NODE_GAP;
    let all = f64::from(nodes) * pitch - NODE_GAP;
    let left = if narrow || is_crowded { layout.width - margin - all } else { (layout.width - all) / 2.0 };
    for node in 0..nodes {
        let rect = Rect { x: left + f64::from(node) * pitch, y: middle - 26.0, width: node_width, height: 44.0 };
        layout.coordinators.insert(CoordinatorId(node + 1), rect);
    }
    if strip.clients <= 1 {
        let width = match (layout.density, narrow) {
            (Density::Compact | Density::Heat, _) => 106.0,
            (Density::Full, true) => 72.0,
            (Density::Full, false) => 78.0,
        };
        let rect = Rect { x: margin, y: middle - 24.0, width, height: 40.0 };
        layout.clients.insert(ClientId(1), rect);
        return;
    }
    // Several clients stand in columns of two, as far as the coordinator.
    let (width, height) = SMALL_CLIENT;
    let mut x = margin;
    for client in 0..strip.clients {
        let is_upper = client % 2 == 0;
        if client > 0 && is_upper {
            x += width + NODE_GAP;
        }
        if client > 1 && x + width + NODE_GAP > left {
            break;
        }
        let y = if is_upper { middle - 4.0 - height } else { middle + 2.0 };
        layout.clients.insert(ClientId(client + 1), Rect { x, y, width, height });
    }
}

impl Layout {
    /// The place of a node, if it is on the stage.
    pub(crate) fn node(&self, node: NodeId) -> Option<Rect> {
        match node {
            NodeId::Server(server) => self.servers.get(&server).copied(),
            NodeId::Coordinator(node) => self.coordinators.get(&node).copied(),
            NodeId::Client(client) => self.clients.range(..=client).next_back().map(|(_, rect)| *rect),
        }
    }

    /// The box that says what waits at a server: beside it, else below or above it, wherever it covers nothing.
    pub(crate) fn wait_box(&self, server: ServerId) -> Option<WaitBox> {
        if self.density != Density::Full {
            return None;
        }
        let vessel = self.servers.get(&server)?;
        let narrow = self.width < NARROW;
        let (width, height) = if narrow || vessel.width < SLIM { NARROW_WAIT } else { WAIT };
        let gap = if narrow { 10.0 } else { 18.0 };
        let middle = vessel.centre();
        let beside = |x: f64, y: f64| Rect { x, y, width, height };
        let (right, left) = (vessel.right() + gap, vessel.x - gap - width);
        let sides = [36.0, 4.0, vessel.height - height].into_iter().flat_map(|down| {
            let y = vessel.y + down;
            let joint = y + height / 2.0;
            [
                (beside(right, y), Point { x: vessel.right(), y: joint }, Point { x: right, y: joint }),
                (beside(left, y), Point { x: vessel.x, y: joint }, Point { x: vessel.x - gap, y: joint }),
            ]
        });
        let x = (middle.x - width / 2.0).clamp(4.0, (self.width - width - 4.0).max(4.0));
        let ends = [
            (vessel.bottom(), 6.0, 0.0),
            (vessel.bottom(), FURTHER, 0.0),
            (vessel.y, -6.0, -height),
            (vessel.y, -FURTHER, -height),
        ];
        let ends = ends.into_iter().map(|(edge, off, up)| {
            let rect = beside(x, edge + off + up);
            (rect, Point { x: middle.x, y: edge }, Point { x: middle.x, y: edge + off })
        });
        let free: Vec<_> = sides.chain(ends).filter(|(rect, ..)| self.is_free(rect)).collect();
        // Best where the updates that it waits for don't pass behind it.
        let best = free.iter().find(|(rect, ..)| !self.covers_link(server, rect)).or(free.first());
        best.map(|(rect, from, to)| WaitBox { rect: *rect, from: *from, to: *to })
    }

    /// Whether a rectangle covers a part of a link between a server and another.
    fn covers_link(&self, server: ServerId, rect: &Rect) -> bool {
        let others = self.servers.keys().filter(|other| **other != server);
        others
            .filter_map(|other| self.way(NodeId::Server(server), NodeId::Server(*other)))
            .any(|way| way.samples().any(|(_, at)| rect.grown(2.0).contains(at)))
    }

    /// Whether a node other than these two covers a point, or would touch a message there.
    pub(crate) fn is_behind_another(&self, at: Point, from: NodeId, to: NodeId) -> bool {
        let servers = self.servers.iter().map(|(id, rect)| (NodeId::Server(*id), rect));
        let coordinators = self.coordinators.iter().map(|(id, rect)| (NodeId::Coordinator(*id), rect));
        let clients = self.clients.iter().map(|(id, rect)| (NodeId::Client(*id), rect));
        let mut all = servers.chain(coordinators).chain(clients);
        all.any(|(node, rect)| node != from && node != to && rect.grown(MESSAGE).contains(at))
    }

    /// Whether nothing of the stage stands where a rectangle is to be put.
    pub(crate) fn is_free(&self, rect: &Rect) -> bool {
        let whole = Rect { x: 2.0, y: 2.0, width: self.width - 4.0, height: self.height - 4.0 };
        let nodes = self.servers.values().chain(self.coordinators.values()).chain(self.clients.values());
        rect.kept_in(&whole) == *rect
            && !nodes.map(|node| node.grown(3.0)).any(|node| node.overlaps(rect))
            && !self.names.values().any(|name| name.overlaps(rect))
    }
}

#[cfg(test)]
mod tests;
