//! What an operator could do for a service's load balancer.

use super::Planner;
use super::advice::{Advice, Blocker, Intervention};
use crate::sim::{FileId, ServerId};
use crate::world::state::server::Server;

impl Planner<'_> {
    /// What lets the clients reach a load balancer again. None if a standby is about to take over.
    pub(super) fn balancer_repair(&self, service: FileId) -> Option<Intervention> {
        let cluster = self.cluster;
        let group = self.assessor.group_of(service);
        let servers = cluster.balancer_servers(group);
        if !cluster.address_holders(group).is_empty() {
            return Some(Intervention::RestoreLinks);
        }
        if servers.iter().any(|server| cluster.servers.is_up(*server)) {
            return None;
        }
        servers.iter().find_map(|server| self.start_again(*server))
    }

    /// The next step towards a second running instance of a load balancer. None if it has two, or there is none.
    pub(super) fn balancer_redundancy_advice(&self, service: FileId) -> Option<Advice> {
        let cluster = self.cluster;
        let servers = cluster.balancer_servers(self.assessor.group_of(service));
        let first = *servers.first()?;
        if servers.iter().filter(|server| cluster.servers.is_up(**server)).count() > 1 {
            return None;
        }
        let advice = |intervention| self.advice_on(service, Blocker::NoRedundancy, intervention);
        if let Some(repair) = servers.iter().find_map(|server| self.start_again(*server)) {
            return Some(advice(repair));
        }
        let tiers = &cluster.settings.tiers;
        let tier = tiers.server_tier(first);
        let zone = |server: ServerId| cluster.servers.get(server).map(Server::zone);
        let is_free = |server: &ServerId| *server != first && cluster.servers.is_up(*server);
        let free = self.staying_servers().filter(|server| tiers.server_tier(*server) == tier).filter(is_free);
        Some(match free.min_by_key(|server| zone(*server) == zone(first)) {
            Some(server) => {
                Advice { balancer_servers: servers.to_vec(), ..advice(Intervention::AddStandbyBalancer(server)) }
            }
            None => Advice { tier: tier.map(|tier| tiers.name(tier).to_owned()), ..advice(Intervention::AddServer) },
        })
    }
}
