//! How the servers are connected.

use replicarium_engine::replication::Layout;
use replicarium_engine::world::{CopyView, MAIN_GROUP, View};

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
    /// Too many servers for links and single messages.
    Crowd,
}

impl Topology {
    /// A mesh stays one while no server has a copy to show it.
    pub(super) fn of(view: &View, before: Option<Self>) -> Self {
        let is_on_ring = |copy: &CopyView| {
            copy.group != MAIN_GROUP && view.ledger.rows.iter().any(|row| row.file == copy.file && row.copies.len() > 1)
        };
        let mut copies = view.servers.iter().flat_map(|server| &server.copies);
        match view.policy.description().layout() {
            _ if view.servers.len() > FIGURE_SERVERS_LIMIT => Self::Crowd,
            _ if is_service(view) => Self::Pair,
            Layout::Ring => Self::Ring,
            Layout::Column => Self::Column,
            Layout::Row => Self::Row,
            _ if before == Some(Self::Mesh) || copies.any(is_on_ring) => Self::Mesh,
            Layout::Line => Self::Line,
            _ => Self::Fan,
        }
    }

    /// Whether the servers of a zone may be placed side by side. Otherwise their order has a meaning of its own.
    #[must_use]
    pub fn groups_zones(self) -> bool {
        !matches!(self, Self::Line | Self::Ring | Self::Row)
    }
}

/// Whether the cluster runs services and stores no file.
#[must_use]
pub fn is_service(view: &View) -> bool {
    !view.services.is_empty() && view.ledger.rows.is_empty()
}
