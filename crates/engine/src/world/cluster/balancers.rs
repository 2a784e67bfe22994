//! Which services have a load balancer, and which of its instances hold the address.

use super::ClusterState;
use crate::sim::{FileId, GroupId, ServerId, Span};
use crate::world::state::balancer::{Balancer, BalancerConfig};
use crate::world::state::services::ServiceState;

/// So many heartbeats or checks fit into the timeout, so that one lost message changes nothing.
const TICKS_PER_TIMEOUT: u64 = 3;

impl ClusterState {
    fn service_of(&self, group: GroupId) -> Option<&ServiceState> {
        self.services.all.values().find(|service| service.group == group)
    }

    /// The servers of a service's load balancer, by priority, whether they are up or not.
    pub fn balancer_servers(&self, group: GroupId) -> &[ServerId] {
        self.service_of(group).map_or(&[], |service| &service.balancer_servers)
    }

    pub fn has_balancer(&self, group: GroupId) -> bool {
        !self.balancer_servers(group).is_empty()
    }

    /// The instance of a service's load balancer on a server that is running or paused.
    pub fn balancer(&self, group: GroupId, server: ServerId) -> Option<&Balancer> {
        self.service_of(group)?.balancers.get(&server)
    }

    /// The running servers that believe that they hold a service's address.
    pub fn address_holders(&self, group: GroupId) -> Vec<ServerId> {
        let holds = |server: &ServerId| self.balancer(group, *server).is_some_and(Balancer::holds_address);
        self.balancer_servers(group)
            .iter()
            .copied()
            .filter(|server| self.servers.is_up(*server))
            .filter(holds)
            .collect()
    }

    /// None unless the service has a load balancer.
    pub fn balancer_config(&self, service: FileId) -> Option<BalancerConfig> {
        let state = self.services.all.get(&service).filter(|state| !state.balancer_servers.is_empty())?;
        let settings = &self.settings;
        let default = || settings.detection_time().max(settings.timing().round_trips(TICKS_PER_TIMEOUT));
        let timeout = state.balancer_timeout.unwrap_or_else(default);
        let placed = self.instance_servers(state.group);
        let started = self.servers.instances_of(state.group).map(|(server, _)| server);
        Some(BalancerConfig {
            peers: state.balancer_servers.clone(),
            surplus: started.filter(|server| !placed.contains(server)).collect(),
            placed,
            timeout,
            interval: settings.policy.control.heartbeat_every.min(timeout.divided_by(TICKS_PER_TIMEOUT)),
        })
    }

    /// How long the slowest load balancer takes to replace its holder or a target.
    pub fn balancer_failover_time(&self) -> Span {
        let time = |config: BalancerConfig| Some(config.takeover_time(*config.peers.last()?) + config.interval);
        self.services.all.keys().filter_map(|service| time(self.balancer_config(*service)?)).max().unwrap_or(Span::ZERO)
    }
}
