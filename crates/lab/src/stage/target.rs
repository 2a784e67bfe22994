//! The stage elements that have a menu.

use replicarium_engine::sim::{ClientId, CoordinatorId, NodeId, ServerId, ZoneId};
use replicarium_stage::view::Part;
use web_sys::{Element, Event};
use yew::{Callback, TargetCast as _};

use super::handle::Frame;

/// Opens the menu of a target, or closes the open one.
pub(crate) type OpenMenu = Callback<Option<Target>>;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Target {
    /// A server's main menu.
    Server(ServerId),
    /// A server's disk, clock and link faults.
    Faults(ServerId),
    /// The menu that moves a server with arrows.
    MoveServer(ServerId),
    /// The copy of a file on a server.
    Copy(ServerId, String),
    Link(NodeId, NodeId),
    Zone(ZoneId),
    Client(ClientId),
    /// A node of the coordinator.
    Coordinator(CoordinatorId),
}

impl Target {
    /// The stage element on which a DOM event occurred.
    pub(super) fn from_event(event: &Event, Frame { scene, .. }: &Frame) -> Option<Self> {
        let slug = closest(event, "data-target")?;
        let servers = scene.cards.iter().map(|card| Self::Server(card.id));
        let clients = scene.clients.iter().map(|client| Self::Client(client.id));
        let coordinators = scene.coordinators.iter().map(|node| Self::Coordinator(node.id));
        let zones = scene.zones.iter().map(|zone| Self::Zone(zone.id));
        let links = scene.links.iter().map(|link| Self::Link(link.from, link.to));
        servers.chain(clients).chain(coordinators).chain(zones).chain(links).find(|one| one.part().slug() == slug)
    }

    /// The copy on whose chip a DOM event occurred.
    pub(super) fn from_chip(event: &Event, Frame { view, .. }: &Frame) -> Option<Self> {
        let server = closest(event, "data-server")?;
        let file = closest(event, "data-file")?;
        let server = view.servers.iter().find(|one| one.id.0.to_string() == server)?;
        let copy = server.copies.iter().find(|copy| copy.file.0.to_string() == file)?;
        Some(Self::Copy(server.id, copy.name.clone()))
    }

    /// The part beside which the menu opens, and to which the focus returns.
    pub(super) fn part(&self) -> Part {
        match *self {
            Self::Server(server) | Self::Faults(server) | Self::MoveServer(server) | Self::Copy(server, _) => {
                Part::Node(server.into())
            }
            Self::Link(first, second) => Part::Link(first, second),
            Self::Zone(zone) => Part::Zone(zone),
            Self::Client(client) => Part::Node(NodeId::Client(client)),
            Self::Coordinator(node) => Part::Node(NodeId::Coordinator(node)),
        }
    }

    /// The server to which keyboard shortcuts apply while the menu is open.
    pub(crate) fn server(&self) -> Option<ServerId> {
        match self {
            Self::Server(server) | Self::Faults(server) => Some(*server),
            Self::MoveServer(_)
            | Self::Copy(..)
            | Self::Link(..)
            | Self::Zone(_)
            | Self::Client(_)
            | Self::Coordinator(_) => None,
        }
    }
}

/// An attribute of the event's target, or of its nearest ancestor that has one.
fn closest(event: &Event, attribute: &str) -> Option<String> {
    event.target_dyn_into::<Element>()?.closest(&format!("[{attribute}]")).ok()??.get_attribute(attribute)
}
