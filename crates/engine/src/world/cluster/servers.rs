//! Which servers run, and which nodes can talk to each other.

use super::ClusterState;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Property, majority};
use crate::sim::{ClientId, CoordinatorId, FileId, NodeId, ServerId, ZoneId};
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

/// The loss rate of a link that delivers nothing, per mille.
const TOTAL_LOSS: u16 = 1_000;

impl ClusterState {
    /// Whether a node receives messages. A paused server's machine still does.
    pub fn can_receive(&self, node: NodeId) -> bool {
        match node {
            NodeId::Server(server) => self.servers.get(server).is_some_and(Server::receives),
            NodeId::Coordinator(node) => self.coordinators.status(node) == Some(true),
            NodeId::Client(_) => true,
        }
    }

    /// Whether a server is running, and connected to some client.
    pub fn is_reachable(&self, server: ServerId) -> bool {
        self.servers.is_up(server) && self.has_client(server)
    }

    /// Whether a server is running, and its disk takes updates.
    pub fn can_store(&self, server: ServerId) -> bool {
        let disk = self.servers.get(server).filter(|server| server.is_up()).map(Server::disk_condition);
        disk.is_some_and(|disk| !disk.full && !disk.is_stalled())
    }

    pub fn has_faulty_disk(&self, server: ServerId) -> bool {
        self.servers.is_up(server) && !self.can_store(server)
    }

    pub fn is_available(&self, server: ServerId) -> bool {
        self.servers.is_up(server) && !self.is_suspected(server)
    }

    /// Whether the coordinator suspects a server.
    pub fn is_suspected(&self, server: ServerId) -> bool {
        self.coordinators.best_informed().is_some_and(|node| node.is_suspected(server))
    }

    pub fn is_draining(&self, server: ServerId) -> bool {
        self.coordinators.best_informed().is_some_and(|node| node.is_draining(server))
    }

    pub fn is_killed(&self, server: ServerId) -> bool {
        self.servers.get(server).is_some_and(|found| found.status() == ServerStatus::Killed)
    }

    pub fn servers_of(&self, zone: ZoneId, wanted: impl Fn(ServerStatus) -> bool) -> Vec<ServerId> {
        let found = self.servers.iter().filter(|(_, server)| server.zone() == zone && wanted(server.status()));
        found.map(|(id, _)| id).collect()
    }

    pub fn is_zone_destroyed(&self, zone: ZoneId) -> bool {
        let mut servers = self.servers.iter().filter(|(_, server)| server.zone() == zone).peekable();
        servers.peek().is_some() && servers.all(|(_, server)| server.status() == ServerStatus::Killed)
    }

    pub fn has_client(&self, server: ServerId) -> bool {
        self.clients.iter().any(|client| self.can_communicate(NodeId::Client(client.id()), server.into()))
    }

    pub fn can_communicate(&self, first: NodeId, second: NodeId) -> bool {
        self.delivers(first, second) && self.delivers(second, first)
    }

    pub fn delivers(&self, from: NodeId, to: NodeId) -> bool {
        let is_cut = self.network.is_cut(from, to) && !broken(Mutation::LedgerIgnoresCuts);
        !is_cut && self.network.quality(from, to).loss_per_mille < TOTAL_LOSS
    }

    pub fn is_cut(&self, first: NodeId, second: NodeId) -> bool {
        self.network.is_cut(first, second) || self.network.is_cut(second, first)
    }

    pub fn reaches_coordinator(&self, client: ClientId) -> bool {
        self.coordinators.running().any(|node| !self.is_cut(NodeId::Client(client), NodeId::Coordinator(node)))
    }

    pub fn has_coordinator_majority(&self) -> bool {
        self.coordinators.have_majority()
    }

    /// Whether a majority of the coordinator's nodes is running, but cut links keep each from reaching one.
    pub fn is_coordinator_split(&self) -> bool {
        let nodes = &self.coordinators;
        let reaches_majority = |node: CoordinatorId| {
            let reached = nodes.running().filter(|other| self.can_communicate(node.into(), (*other).into()));
            reached.count() >= majority(nodes.ids().count())
        };
        nodes.have_majority() && !nodes.running().any(reaches_majority)
    }

    /// The server of a node of the coordinator, if it has one and that is not running.
    pub fn stopped_host(&self, node: CoordinatorId) -> Option<ServerId> {
        self.settings.coordinator_host(node).filter(|host| !self.servers.is_up(*host))
    }

    /// The failed servers that a client may ask again. This stands for a real client's health checks.
    pub fn recovered_servers(&self, client: ClientId, file: FileId) -> Vec<ServerId> {
        let is_healthy =
            |server: ServerId| self.can_store(server) && self.can_communicate(NodeId::Client(client), server.into());
        let Some(client) = self.clients.get(client) else { return Vec::new() };
        // A client keeps to the site in its own zone, since another one may lack its writes.
        let is_home = |server: ServerId| {
            self.servers.get(server).is_some_and(|found| Some(found.zone()) == client.settings().zone)
                && self.catalogue.group(file).is_some_and(|group| self.description(group).has(Property::AnswersLocally))
        };
        client.failed_servers().filter(|server| is_healthy(*server) || is_home(*server)).collect()
    }
}
