//! What a view lets its user do on the stage.

use replicarium_engine::sim::{FileId, NodeId, ServerId, ZoneId};
use yew::prelude::*;

use crate::geometry::Point;
use crate::words::node_slug;

/// The button of a server: its label and what it does.
pub type ServerButton = Option<(&'static str, Callback<MouseEvent>)>;

/// The controls on the stage; by default there are none.
#[derive(Default)]
pub struct Controls<'a> {
    /// The button of each server.
    pub button: Option<&'a dyn Fn(ServerId) -> ServerButton>,
    /// The server that is highlighted.
    pub next: Option<ServerId>,
    /// Gets a click on a server of a ring whose election timer runs.
    pub time_out: Option<Callback<ServerId>>,
    /// Gets a click between the servers.
    pub click: Option<Callback<Point>>,
    /// Whether each [`Part`] is a button that opens a menu. The owner handles their events, by their `data-target`.
    pub has_menus: bool,
    /// The part whose menu is open.
    pub open: Option<Part>,
    /// Gets a click on a server's copy of a file.
    pub open_copy: Option<Callback<(ServerId, FileId)>>,
    /// Draws the logs, the walls and the other [diagrams](super::diagrams).
    pub diagrams: Option<super::diagrams::Diagrams>,
    /// Drawn above everything else, in the units of the layout.
    pub overlay: Html,
}

impl Controls<'_> {
    /// Whether a part's menu is open; none if it has no menu.
    pub(super) fn menu(&self, part: Part) -> Option<bool> {
        self.has_menus.then(|| self.open == Some(part))
    }
}

/// A part of the stage that can have a menu.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub enum Part {
    Node(NodeId),
    Link(NodeId, NodeId),
    Zone(ZoneId),
}

impl Part {
    /// The `data-target` and `data-testid` of its element.
    #[must_use]
    pub fn slug(self) -> String {
        match self {
            Self::Node(NodeId::Server(server)) => format!("server-{server}"),
            Self::Node(NodeId::Client(client)) => format!("client-{client}"),
            Self::Node(node) => format!("node-{}", node_slug(node)),
            Self::Link(first, second) => format!("link-{}-{}", node_slug(first), node_slug(second)),
            Self::Zone(zone) => format!("zone-{}", zone.0),
        }
    }
}
