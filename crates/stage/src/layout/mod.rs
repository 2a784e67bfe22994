//! Where everything is on the stage. The whole cluster always fits: cards get smaller before links get short, and the
//! stage is scaled down last.

mod annotations;
mod arrangements;
mod boundary;
mod callout;
mod choice;
mod clients;
mod column;
mod coordinator;
pub(crate) mod copies;
mod fan;
mod grid;
mod link_marks;
mod node;
mod obstacles;
mod panels;
mod queues;
mod ring;
mod route;
mod row;
#[cfg(test)]
mod tests;
mod waiting;
mod wall;
mod zones;

use std::cell::OnceCell;

use replicarium_engine::sim::{NodeId, ServerId};

pub(crate) use self::annotations::PlacedAnnotation;
use self::arrangements::Metrics;
pub use self::callout::Callout;
pub(crate) use self::callout::Subject;
pub(crate) use self::column::BRACKETS_WIDTH;
pub(crate) use self::link_marks::LinkMark;
pub use self::node::{Adjustments, BOXES_LIMIT, Input, Node, Style};
pub(crate) use self::obstacles::Edge;
pub(crate) use self::queues::QueuePlace;
pub(crate) use self::ring::{Side, WIDE_LOGS, log_text_height};
pub(crate) use self::waiting::WaitingPlace;
pub(crate) use self::wall::Label;
pub use self::zones::Area;
pub use crate::geometry::number;
use crate::geometry::{Point, Rect, Route};
use crate::scene::Topology;

/// How far the coordinator keeps from the servers, so that heartbeats can be seen.
const COORDINATOR_CLEARANCE: f64 = 30.0;
/// The smallest scale that is tried; any cluster fits a stage of a usable size long before.
const SMALLEST_SCALE: f64 = 0.05;

/// Up to three servers are enlarged by the first of these factors that loses no detail.
const ZOOMS: [f64; 2] = [1.3, 1.15];
/// The narrowest stage that is zoomed. A cluster fills a narrower one without zoom.
const ZOOMED_WIDTH: f64 = 760.0;

/// The least scale of a stage that fills a large screen. It grows from 1 on a laptop to 2 at 1920×1080, where the
/// smallest labels then have 20 px.
fn projector_scale(input: &Input) -> f64 {
    let beyond_laptop = 1.0 + (input.width - 1_400.0) / 480.0;
    beyond_laptop.min(input.width / 940.0).min(input.height / 370.0)
}

/// How links are routed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Routing {
    #[default]
    AroundNodes,
    Fan,
    Ring,
    Column,
    Row,
}

/// The places of everything on the stage, in units.
#[derive(Debug, Default)]
pub struct Layout {
    /// The whole stage.
    pub bounds: Rect,
    /// CSS pixels per unit; above 1 on a big screen.
    pub scale: f64,
    /// The servers come first.
    pub nodes: Vec<Node>,
    /// The zones, if they are drawn.
    pub areas: Vec<Area>,
    /// The place of the logs of a ring.
    pub logs: Option<Rect>,
    /// The place of the text beside a rebuilt file.
    pub file_text: Option<Rect>,
    /// The places of the scene's first panels. The others don't fit.
    pub panels: Vec<Rect>,
    /// The part of the stage that the panels leave to the cluster.
    room: Rect,
    /// The places of the buttons of a ring.
    pub(crate) buttons: Vec<(NodeId, Side, Rect)>,
    routing: Routing,
    /// The links' routes, indexed by the positions of their two ends in `nodes`. Each is computed when it is first
    /// needed.
    routes: Vec<OnceCell<Box<Route>>>,
}

impl Layout {
    /// The layout at the largest scale at which everything fits.
    #[must_use]
    pub fn new(input: &Input) -> Self {
        let panels::Split { panels, cluster: (width, height) } = panels::split(input);
        let cluster = Input { width, height, ..input.clone() };
        let mut layout = Self::for_cluster(&cluster, (input.width / 1_300.0).min(input.height / 470.0).clamp(1.0, 1.8));
        if input.may_zoom && input.servers.len() <= 3 && input.width > ZOOMED_WIDTH {
            let mut zoomed = ZOOMS.into_iter().map(|zoom| Self::for_cluster(&cluster, layout.scale * zoom));
            layout = zoomed.find(|zoomed| zoomed.shows_as_much_as(&layout)).unwrap_or(layout);
        }
        if !input.is_lab && layout.scale.max(1.0) < projector_scale(input) {
            layout = Self::for_cluster(&cluster, projector_scale(input));
        }
        let scale = layout.scale;
        let in_units = |Rect { x, y, width, height }| Rect {
            x: x / scale,
            y: y / scale,
            width: width / scale,
            height: height / scale,
        };
        layout.panels = panels.into_iter().map(in_units).collect();
        layout.bounds = Rect { x: 0.0, y: 0.0, width: input.width / scale, height: input.height / scale };
        layout
    }

    fn shows_as_much_as(&self, other: &Self) -> bool {
        let keeps = |(own, other): (&Node, &Node)| {
            own.style == other.style && own.rect.width >= (other.rect.width * 0.9).min(240.0)
        };
        self.scale > other.scale && self.logs.is_none() && self.nodes.iter().zip(&other.nodes).all(keeps)
    }

    fn for_cluster(input: &Input, mut scale: f64) -> Self {
        let routing = match input.topology {
            Topology::Fan => Routing::Fan,
            Topology::Ring => Routing::Ring,
            Topology::Column => Routing::Column,
            Topology::Row => Routing::Row,
            _ => Routing::AroundNodes,
        };
        scale = match routing {
            Routing::Column => scale.min(column::largest_scale(input)),
            Routing::Row => scale.min(row::largest_scale(input)),
            Routing::Ring | Routing::Fan | Routing::AroundNodes => scale,
        };
        while scale > SMALLEST_SCALE {
            let attempt = |strip| Self::attempt(input, routing, scale, strip);
            if let Some(layout) =
                attempt(0.0).or_else(|| input.coordinators.first().and_then(|_| attempt(coordinator::STRIP)))
            {
                return layout;
            }
            scale *= 0.92;
        }
        Self { scale: 1.0, ..Self::default() }
    }

    /// The layout at one scale, with a strip of this height kept free for the coordinator.
    fn attempt(input: &Input, routing: Routing, scale: f64, strip: f64) -> Option<Self> {
        let bounds = Rect { x: 0.0, y: 0.0, width: input.width / scale, height: input.height / scale };
        let mut layout = Self { bounds, room: bounds, scale, routing, ..Self::default() };
        let is_grid = layout.arrange(input, strip)?;
        layout.clear_routes();
        let has_strip = is_grid || strip > 0.0;
        let clearance = if has_strip { 4.0 } else { COORDINATOR_CLEARANCE + input.headroom() / 2.0 };
        let is_taken = |block: &Rect| {
            let is_crossed =
                |route: Route| !route.is_round() && route.samples().any(|(_, at)| block.grown(6.0).contains(at));
            let mut routes = layout.pairs().filter_map(|(from, to)| layout.route(from, to));
            layout.taken().any(|rect| rect.grown(clearance).overlaps(block)) || (!has_strip && routes.any(is_crossed))
        };
        let coordinators = coordinator::place(input, bounds, has_strip, &is_taken)?;
        layout.nodes.extend(coordinators);
        if input.topology != Topology::Crowd {
            if !is_grid {
                layout.clear_routes();
                layout.place_clients(input);
            }
            input.offsets.iter().for_each(|(server, offset)| layout.shift(*server, *offset, input.headroom()));
            if !is_grid || !input.offsets.is_empty() {
                let panels: Vec<Rect> = layout.logs.into_iter().chain(layout.file_text).collect();
                layout.areas = zones::around(input, &layout.nodes, &panels, bounds);
            }
        }
        if routing == Routing::Ring {
            layout.buttons = ring::buttons(&layout);
        }
        layout.clear_routes();
        Some(layout)
    }

    /// Places the servers and clients below a strip. Returns whether they are in a grid, or none if they don't fit.
    fn arrange(&mut self, input: &Input, strip: f64) -> Option<bool> {
        let below = |top: f64| Rect { height: self.bounds.height - top, ..self.bounds };
        let mut top = strip + input.headroom();
        let room = below(top);
        let nodes = match (self.routing, input.topology) {
            (Routing::Ring, _) => {
                let (nodes, logs) = ring::arrange(input, room)?;
                self.logs = Some(logs);
                Some(nodes)
            }
            (Routing::Row, _) => {
                let (nodes, file_text) = row::arrange(input, room);
                self.file_text = Some(file_text);
                Some(nodes)
            }
            (Routing::Column, _) => Some(column::arrange(input, room)),
            (_, Topology::Crowd | Topology::Mesh) if !input.zones.is_empty() => None,
            _ => choice::best(input, room).or_else(|| {
                let nodes = arrangements::two_columns(input, room, Metrics::from_style(Style::Line)).nodes;
                (input.zones.is_empty() && choice::fits(&nodes, 0.0, room)).then_some(nodes)
            }),
        };
        // The grid has one box for each zone.
        let is_better_as_grid = |nodes: &Vec<Node>| {
            input.topology == Topology::Fan
                && zones::around(input, nodes, &[], room).len() > input.zones.len()
                && grid::arrange(input, below(strip)).is_some()
        };
        let nodes = nodes.filter(|nodes| !is_better_as_grid(nodes));
        let is_grid = nodes.is_none();
        if let Some(nodes) = nodes {
            self.nodes = nodes;
        } else {
            top = strip;
            (self.nodes, self.areas) = grid::arrange(input, below(top))?;
        }
        let areas = self.areas.iter_mut().flat_map(|area| [&mut area.rect, &mut area.name]);
        let rects = self.nodes.iter_mut().map(|node| &mut node.rect).chain(areas);
        rects.chain(&mut self.logs).chain(&mut self.file_text).for_each(|rect| rect.y += top);
        Some(is_grid)
    }

    /// Moves a server by as much of an offset as leaves it on the stage and clear of everything else.
    fn shift(&mut self, server: ServerId, offset: Point, headroom: f64) {
        let Some(index) = self.nodes.iter().position(|node| node.id == server.into()) else { return };
        let rect = self.nodes[index].rect;
        let room = Rect { y: headroom + 2.0, height: self.bounds.height - headroom - 8.0, ..self.bounds.grown(-4.0) };
        let is_free = |moved: &Rect| {
            let body = Rect { y: moved.y - headroom, height: moved.height + 2.0 * headroom, ..moved.grown(4.0) };
            let others = self.nodes.iter().filter(|node| node.id != server.into()).map(|node| node.rect);
            !others.chain(self.logs).chain(self.file_text).any(|other| other.overlaps(&body))
        };
        let shares = (1..=10).rev().map(|tenths| Point::default().towards(offset, f64::from(tenths) / 10.0));
        if let Some(moved) = shares.map(|by| rect.moved(by).kept_in(&room)).find(is_free) {
            self.nodes[index].rect = moved;
            if matches!(self.routing, Routing::Row | Routing::Column) {
                self.routing = Routing::AroundNodes;
            }
        }
    }

    fn clear_routes(&mut self) {
        let has_links = self.nodes.first().is_some_and(|node| !matches!(node.style, Style::Box | Style::Cell));
        self.routes = vec![OnceCell::new(); if has_links { self.nodes.len().pow(2) } else { 0 }];
    }

    fn pairs(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        let ids = || self.nodes.iter().map(|node| node.id);
        ids().flat_map(move |from| ids().filter(move |to| from < *to).map(move |to| (from, to)))
    }

    pub(crate) fn is_roomy(&self) -> bool {
        self.nodes.first().is_some_and(|node| node.style.is_roomy())
    }

    /// Everything that a label must not cover.
    pub fn taken(&self) -> impl Iterator<Item = Rect> {
        let names = self.areas.iter().map(|area| area.name);
        self.nodes
            .iter()
            .map(|node| node.rect)
            .chain(names)
            .chain(self.logs)
            .chain(self.file_text)
            .chain(self.panels.iter().copied())
    }

    fn index(&self, id: NodeId) -> Option<usize> {
        let is_client = |id: NodeId| matches!(id, NodeId::Client(_));
        let last_client = || self.nodes.iter().rposition(|node| is_client(id) && is_client(node.id));
        self.nodes.iter().position(|node| node.id == id).or_else(last_client)
    }

    /// The node's place; the last client stands for those that aren't drawn.
    #[must_use]
    pub fn node(&self, id: NodeId) -> Option<&Node> {
        self.nodes.get(self.index(id)?)
    }

    /// The route of a link. Returns `None` if an end isn't drawn, or in a crowd.
    #[must_use]
    pub fn route(&self, from: NodeId, to: NodeId) -> Option<Route> {
        let from = self.index(from)?;
        let to = self.index(to)?;
        let first = from.min(to);
        let second = from.max(to);
        if from == to {
            return None;
        }
        let cell = self.routes.get(first * self.nodes.len() + second)?;
        let route = **cell.get_or_init(|| Box::new(self.find_route(&self.nodes[first], &self.nodes[second])));
        Some(if from < to { route } else { route.reversed() })
    }

    fn find_route(&self, from: &Node, to: &Node) -> Route {
        let has_coordinator = matches!(to.id, NodeId::Coordinator(_));
        match self.routing {
            Routing::Ring => ring::route(from, to),
            Routing::Fan if !has_coordinator => fan::route(from, to, &self.nodes, self.room),
            Routing::Row if !has_coordinator => row::route(from, to, &self.nodes),
            Routing::Column if !has_coordinator => column::route(from, to, &self.nodes),
            _ => route::clear(from, to, &self.nodes, self.room).unwrap_or_else(|| route::direct(from, to)),
        }
    }

    /// Whether an area is on the stage and covers nothing.
    #[must_use]
    pub fn is_free(&self, area: &Rect) -> bool {
        area.kept_in(&self.bounds) == *area && !self.taken().any(|rect| rect.overlaps(area))
    }
}
