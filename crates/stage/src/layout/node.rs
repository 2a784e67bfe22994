//! The input of a layout, and the nodes that it places.

use replicarium_engine::notation::Named;
use replicarium_engine::sim::{NodeId, ServerId, ZoneId};

use crate::geometry::{Point, Rect};
use crate::scene::panels::Panel;
use crate::scene::{Client, Scene, Topology};
use crate::words::{BOLD, safe_width};

/// A card lists at most this many copies by name.
pub(super) const ROWS_LIMIT: usize = 4;
/// The height of a zone's name, above its first server.
pub(super) const ZONE_NAME_HEIGHT: f64 = 24.0;
/// A crowd of more servers is a heat map, unless the user chose boxes.
const DEFAULT_BOXES_LIMIT: usize = 50;
/// A crowd of more servers is always a heat map.
pub const BOXES_LIMIT: usize = 200;

/// How a server is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// A heading and at most so many rows of copies.
    Roomy(usize),
    /// A smaller card with this many rows of copies.
    Tight(usize),
    /// One line.
    Line,
    /// One line, with the name of its copy.
    Flat,
    /// Name, shard and button, one above the other.
    Upright {
        /// Whether it uses the larger font.
        is_roomy: bool,
    },
    /// In a crowd: its name, its lag, and a bar.
    Box,
    /// In a crowd: a shaded cell of a heat map.
    Cell,
}

impl Style {
    pub(crate) fn is_roomy(self) -> bool {
        matches!(self, Self::Roomy(_) | Self::Upright { is_roomy: true })
    }
}

/// A server, a client or a node of the coordinator in its place.
#[derive(Clone, Copy, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Node {
    pub id: NodeId,
    pub rect: Rect,
    pub style: Style,
}

/// What a view asks for, or its user changed by hand. The layout follows it as far as there is room.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Adjustments {
    /// The order of the zones; any others follow.
    pub zones: Vec<ZoneId>,
    /// How far servers were moved.
    pub offsets: Vec<(ServerId, Point)>,
    /// Whether a crowd is a heat map, if the user chose.
    pub heat_map: Option<bool>,
    /// Each card has room for at least so many copies, so that it keeps its size and place while they arrive.
    pub reserved_copies: usize,
    /// Whether the servers of a fan stay in their order, so that moving one to another zone moves no card.
    pub keeps_order: bool,
}

impl Adjustments {
    /// Whether a crowd of so many servers is a heat map.
    #[must_use]
    pub fn is_heat_map(&self, servers: usize) -> bool {
        servers > BOXES_LIMIT || self.heat_map.unwrap_or(servers > DEFAULT_BOXES_LIMIT)
    }

    /// The zones of a scene in their order.
    #[must_use]
    pub fn order(&self, scene: &Scene) -> Vec<ZoneId> {
        let present = || scene.zones.iter().map(|zone| zone.id);
        let chosen = self.zones.iter().copied().filter(|zone| present().any(|other| other == *zone));
        chosen.chain(present().filter(|zone| !self.zones.contains(zone))).collect()
    }
}

/// What a layout needs to know of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Server {
    pub(super) id: ServerId,
    pub(super) zone: ZoneId,
    pub(super) copies: usize,
}

/// What a layout depends on. It has no roles, so servers keep their places at a failover.
#[derive(Clone, Debug, PartialEq)]
pub struct Input {
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) topology: Topology,
    /// The servers, in the order in which they are placed.
    pub(super) servers: Vec<Server>,
    pub(super) clients: Vec<NodeId>,
    /// The clients that belong beside a server.
    pub(super) uses: Vec<(NodeId, NodeId)>,
    pub(super) coordinators: Vec<NodeId>,
    /// Empty unless they are drawn.
    pub(super) zones: Vec<ZoneId>,
    pub(super) offsets: Vec<(ServerId, Point)>,
    pub(super) is_heat_map: bool,
    /// The width of the longest name that the author gave to a zone, or 0.
    pub(super) zone_name_width: f64,
    /// The width of the longest server name.
    pub(super) server_name_width: f64,
    /// The width of the longest client name.
    pub(super) client_name_width: f64,
    /// The sizes of the panels.
    pub(super) panels: Vec<(f64, f64)>,
    pub(super) is_lab: bool,
    /// False where the room is kept for menus, or for copies that are yet to come.
    pub(super) may_zoom: bool,
    /// The share of the stage's width that logs beside a ring may take.
    pub(super) logs_share: f64,
}

impl Input {
    /// The input for a scene on a stage of this size, in CSS pixels.
    #[must_use]
    pub fn new(scene: &Scene, (width, height): (f64, f64), adjustments: &Adjustments) -> Self {
        let zones = adjustments.order(scene);
        let all = scene.cards.iter().map(|card| Server {
            id: card.id,
            zone: card.zone,
            copies: (card.chips.len() + card.changes.len().min(1)).max(adjustments.reserved_copies),
        });
        let servers = if scene.topology == Topology::Ring {
            in_ring(all.collect(), scene)
        } else if zones.is_empty()
            || !scene.topology.groups_zones()
            || (adjustments.keeps_order && scene.topology == Topology::Fan)
        {
            // The members of a chain take its places in their order; any other server keeps its own.
            let mut members = scene.chain.iter().filter_map(|id| all.clone().find(|server| server.id == *id));
            let place = |server: Server| {
                if scene.chain.contains(&server.id) { members.next().unwrap_or(server) } else { server }
            };
            all.clone().map(place).collect()
        } else {
            zones.iter().flat_map(|zone| all.clone().filter(|server| server.zone == *zone)).collect()
        };
        let widest = |is_wanted: fn(Named) -> bool| {
            scene
                .names
                .iter()
                .filter(|(id, _)| is_wanted(*id))
                .map(|(_, name)| safe_width(name, 12.0))
                .fold(0.0, f64::max)
        };
        let used = |client: &Client| Some((NodeId::Client(client.id), scene.neighbour(client)?));
        Self {
            zone_name_width: widest(Named::is_zone),
            server_name_width: widest(Named::is_server),
            client_name_width: widest(|id| !id.is_zone() && !id.is_server()),
            width,
            height,
            topology: scene.topology,
            servers,
            clients: scene.clients.iter().map(|client| NodeId::Client(client.id)).collect(),
            uses: if scene.clients.len() > 1 || scene.topology == Topology::Sites {
                scene.clients.iter().filter_map(used).collect()
            } else {
                Vec::new()
            },
            coordinators: scene.coordinators.iter().map(|node| NodeId::Coordinator(node.id)).collect(),
            zones,
            offsets: adjustments.offsets.clone(),
            is_heat_map: adjustments.is_heat_map(scene.cards.len()),
            panels: scene.panels.iter().map(Panel::size).collect(),
            is_lab: scene.detail.is_full,
            may_zoom: !scene.detail.is_full && adjustments.reserved_copies == 0,
            logs_share: if scene.logs.as_ref().is_some_and(|logs| logs.are_featured) && !scene.detail.is_full {
                0.5
            } else {
                0.39
            },
        }
    }

    /// The width of a client's box, which grows by up to a half for a long name.
    pub(super) fn client_width(&self, usual: f64) -> f64 {
        (self.client_name_width * 1.2 + 10.0).clamp(usual, usual * 1.5).round()
    }

    /// The width that a small card needs for its name and the button *Restart*, up to a limit.
    pub(super) fn named_card_width(&self) -> f64 {
        (self.server_name_width * BOLD * 13.0 / 12.0 + 74.0).min(138.0).round()
    }

    /// The room that a server needs above it for the name of its zone.
    pub(super) fn headroom(&self) -> f64 {
        if self.zones.is_empty() { 0.0 } else { ZONE_NAME_HEIGHT }
    }
}

/// The order of a ring. If one wall couldn't separate the sides of a partition, the first server's side comes first.
fn in_ring(mut servers: Vec<Server>, scene: &Scene) -> Vec<Server> {
    let side = |server: &Server| scene.partitions.iter().position(|one| one.side.contains(&server.id.into()));
    let borders = servers.iter().zip(servers.iter().cycle().skip(1)).filter(|(one, next)| side(one) != side(next));
    if borders.count() > scene.partitions.len() + 1 {
        let first = servers.first().map(side);
        servers.sort_by_key(|server| (Some(side(server)) != first, side(server)));
    }
    servers
}
