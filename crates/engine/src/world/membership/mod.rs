//! Who should hold a file, who is leaving, and who may take over.
//!
//! [`ClusterMembership`] keeps what the operator has asked for. The [`Planner`] reads that and the cluster, and returns
//! the next step. The runtime performs it, and publishes the result in the catalogue.
//!
//! - Every adjustable file has a wanted number of copies, and that is at least what a write needs.
//! - A file or a service with a tier gets only that tier's servers, of which at least one stays.
//! - A server that is leaving gets no new copy, and is removed only when no file needs it.
//! - A takeover that may lose writes needs an operator's command, which may be a restore.

pub(crate) mod advice;
mod balancer_advice;
mod candidates;
mod choice;
mod coordinator;
pub(crate) mod copies;
mod instances;
mod leadership;
mod peers;
mod progress;
pub(crate) mod removal;
mod service_advice;
mod takeover;
#[cfg(test)]
mod tests;
pub(crate) mod unmanaged;
mod voter_move;
mod voters;
pub(crate) mod writability;

use std::collections::BTreeSet;

use super::assessment::Assessor;
use super::cluster::ClusterState;
use super::requests::Requests;
use super::state::server::Server;
use super::status::ServerStatus;
use crate::replication::CopyCount;
use crate::sim::{FileId, ServerId, SharedMap, TierId, ZoneId};

#[derive(Clone, Debug, Default)]
pub(crate) struct ClusterMembership {
    wanted_copies: SharedMap<FileId, CopyCount>,
    /// The server that the last change of each file's copies has named.
    named_servers: SharedMap<FileId, NamedServer>,
    /// The servers whose removal has begun, at whatever step. Each tick looks at these, instead of at all servers.
    removals: BTreeSet<ServerId>,
    /// The servers that are to be removed once no group that elects its own leader counts them as voters.
    leaving: Vec<ServerId>,
    /// The servers that the coordinator has let go, but that have the last copy of a file.
    drained: Vec<ServerId>,
}

#[derive(Clone, Copy, Debug)]
struct NamedServer {
    id: ServerId,
    had_faulty_disk: bool,
}

impl ClusterMembership {
    /// None unless the file is adjustable.
    pub fn wanted_copies(&self, file: FileId) -> Option<CopyCount> {
        self.wanted_copies.get(&file).copied()
    }

    pub fn on_assigned(&mut self, file: FileId, copies: CopyCount) {
        self.wanted_copies.insert(file, copies);
    }

    pub fn on_named(&mut self, cluster: &ClusterState, file: FileId, server: Option<ServerId>) {
        self.named_servers.remove(&file);
        if let Some(id) = server {
            self.named_servers.insert(file, NamedServer { id, had_faulty_disk: cluster.has_faulty_disk(id) });
        }
    }

    pub fn on_removal_announced(&mut self, server: ServerId) {
        self.removals.insert(server);
    }

    pub fn on_leaving(&mut self, server: ServerId) {
        self.leaving.push(server);
    }

    pub fn on_drained(&mut self, server: ServerId) {
        self.drained.push(server);
    }

    pub fn on_removed(&mut self, server: ServerId) {
        self.removals.remove(&server);
        self.leaving.retain(|other| *other != server);
        self.drained.retain(|other| *other != server);
    }
}

/// Makes the membership's decisions. It changes nothing.
#[derive(Clone, Copy)]
pub(crate) struct Planner<'a> {
    membership: &'a ClusterMembership,
    cluster: &'a ClusterState,
    requests: &'a Requests,
    pub assessor: Assessor<'a>,
}

impl<'a> Planner<'a> {
    pub fn new(membership: &'a ClusterMembership, assessor: Assessor<'a>) -> Self {
        Self { membership, cluster: assessor.cluster, requests: assessor.requests, assessor }
    }

    pub fn is_staying(&self, server: ServerId) -> bool {
        self.cluster.servers.get(server).is_some()
            && !self.membership.leaving.contains(&server)
            && !self.cluster.is_draining(server)
    }

    fn staying_servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.cluster.servers.ids().filter(|server| self.is_staying(*server))
    }

    /// The servers that stay, and that are in this tier if there is one.
    fn eligible_servers(&self, tier: Option<TierId>) -> impl Iterator<Item = ServerId> + '_ {
        self.staying_servers().filter(move |server| self.cluster.settings.tiers.admits(tier, *server))
    }

    /// Of a tier's zones that have power, the first with the fewest of its servers.
    pub fn emptiest_tier_zone(&self, tier: TierId) -> Option<ZoneId> {
        let servers = self.eligible_servers(Some(tier)).filter_map(|server| self.cluster.servers.get(server));
        let zones: Vec<ZoneId> = servers.map(Server::zone).collect();
        let population = |zone: ZoneId| {
            let in_zone = self.cluster.servers_of(zone, |status| status != ServerStatus::Killed);
            in_zone.into_iter().filter(|server| self.cluster.settings.tiers.admits(Some(tier), *server)).count()
        };
        let powered = zones.into_iter().filter(|zone| !self.cluster.zones_without_power.contains(zone));
        powered.min_by_key(|zone| (population(*zone), *zone))
    }

    /// The first of the zones with the fewest servers, preferring those that have power. An initial zone counts even if
    /// all its servers were removed.
    pub fn emptiest_zone(&self) -> ZoneId {
        let at_first = self.cluster.settings.servers.iter().copied();
        let zones: BTreeSet<ZoneId> =
            at_first.chain(self.cluster.servers.iter().map(|(_, server)| server.zone())).collect();
        let population = |zone: ZoneId| self.cluster.servers.iter().filter(|(_, server)| server.zone() == zone).count();
        zones
            .into_iter()
            .min_by_key(|zone| (self.cluster.zones_without_power.contains(zone), population(*zone), *zone))
            .unwrap_or(ZoneId(0))
    }
}
