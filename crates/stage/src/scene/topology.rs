//! How the servers are connected.

use replicarium_engine::replication::Layout;
use replicarium_engine::world::{CopyView, MAIN_GROUP, View};

use super::focus::Focus;
use crate::services::is_service;
use crate::snippet::FIGURE_SERVERS_LIMIT;

/// How the servers are connected, which decides their layout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topology {
    /// A primary and its replicas.
    Fan,
    /// A chain.
    Line,
    /// The instances of a service.
    Pair,
    /// Each file has its own few servers.
    Mesh,
    /// Servers that elect their own leader.
    Ring,
    /// Replicas that are written and read in quorums.
    Column,
    /// The shards of an erasure code.
    Row,
    /// Peers that each accept writes, with their clients beside them.
    Sites,
    /// Too many servers for links and single messages.
    Crowd,
}

impl Topology {
    /// A mesh stays one while no server has a copy to show it.
    pub(super) fn new(view: &View, focus: Option<Focus>, before: Option<Self>) -> Self {
        match view.policy.description().layout() {
            _ if view.servers.len() > FIGURE_SERVERS_LIMIT => Self::Crowd,
            _ if is_service(view) => Self::Pair,
            Layout::Column => Self::Column,
            Layout::Row => Self::Row,
            Layout::Sites => Self::Sites,
            _ if focus.is_none() && (before == Some(Self::Mesh) || has_several_groups(view)) => Self::Mesh,
            Layout::Ring => Self::Ring,
            Layout::Line => Self::Line,
            Layout::Fan => Self::Fan,
        }
    }

    /// Whether the servers of a zone may be placed side by side. Otherwise their order has a meaning of its own.
    #[must_use]
    pub fn groups_zones(self) -> bool {
        !matches!(self, Self::Line | Self::Ring | Self::Row | Self::Sites)
    }
}

/// Whether some replicated file has a group of its own, so that no one server leads them all.
pub(super) fn has_several_groups(view: &View) -> bool {
    let is_replicated =
        |copy: &CopyView| view.ledger.rows.iter().any(|row| row.file == copy.file && row.copies.len() > 1);
    view.servers.iter().flat_map(|server| &server.copies).any(|copy| copy.group != MAIN_GROUP && is_replicated(copy))
}
