//! Why a service's load balancer lets no call through, and why one call did not get through it.

use super::Assessor;
use crate::check::{Claim, Statement};
use crate::say;
use crate::sim::{GroupId, NodeId, ServerId};
use crate::text::listed;
use crate::world::requests::operations::{Hop, Operation};

impl Assessor<'_> {
    /// Why no client reaches an instance of a service's load balancer that holds the address. None if it has no balancer.
    pub fn balancer_outage(&self, group: GroupId) -> Option<Statement> {
        let cluster = self.cluster;
        let servers = cluster.balancer_servers(group);
        let holders = cluster.address_holders(group);
        if servers.is_empty() || holders.iter().any(|server| cluster.has_client(*server)) {
            return None;
        }
        Some(if !holders.is_empty() {
            say!["no client ", ("can", "could"), " reach the load balancer on ", Statement::quote(listed(&holders))]
        } else if servers.iter().any(|server| cluster.servers.is_up(*server)) {
            say!["no load balancer ", ("has", "had"), " taken over its address yet"]
        } else if let &[only] = servers {
            say!["its only load balancer, on ", Statement::quote(only.to_string()), (", is", ", was"), " not running"]
        } else {
            say!["none of its load balancers ", ("is", "was"), " running"]
        })
    }

    /// Why no load balancer that the clients reach gets a call to any of these active instances.
    pub(super) fn forwarding_outage(&self, group: GroupId, active: &[ServerId]) -> Option<Statement> {
        let cluster = self.cluster;
        let mut holders = cluster.address_holders(group);
        holders.retain(|server| cluster.has_client(*server));
        let links = || holders.iter().flat_map(|balancer| active.iter().map(move |instance| (*balancer, *instance)));
        let connected =
            || links().filter(|(balancer, instance)| cluster.can_communicate((*balancer).into(), (*instance).into()));
        let is_target = |(balancer, instance)| {
            cluster.balancer(group, balancer).is_some_and(|balancer| balancer.targets().contains(&instance))
        };
        if connected().any(is_target) {
            None
        } else if connected().next().is_some() {
            Some(say!["the load balancer's checks ", ("have", "had"), " not found an active instance yet"])
        } else {
            Some(say!["the load balancer ", ("can't", "could not"), " reach ", Statement::quote(listed(active))])
        }
    }

    /// Why a call's last attempt did not get past the load balancer.
    pub(super) fn stop_at_balancer(&self, call: &Operation) -> Option<Statement> {
        let balancer = call.trail.asked?;
        let stopped = self.stopped(balancer).map(|stopped| say!["the load balancer on ", stopped]);
        stopped.or_else(|| self.cut_between(call.sender(), balancer.into()))
    }

    /// Why a call that may have passed the load balancer has no answer.
    pub(super) fn stop_behind_balancer(&self, call: &Operation) -> Statement {
        let group = self.group_of(call.file);
        let hop = call.call.as_ref().and_then(|trail| trail.hop).filter(|hop| Some(hop.balancer) == call.trail.asked);
        let Some(Hop { balancer, instance }) = hop else {
            return say!["no load balancer ", ("has", "had"), " forwarded the call in time"];
        };
        let awaits_failover = || if self.cluster.shares_load(group) { None } else { self.missing_leader(group) };
        let stopped = || {
            let stopped = self.stopped(instance)?;
            Some(say![stopped, ", and the load balancer still ", ("sends", "sent"), " calls there"])
        };
        awaits_failover()
            .or_else(stopped)
            .or_else(|| self.cut_between(balancer.into(), instance.into()))
            .unwrap_or_else(|| say!["no answer ", ("comes", "came"), " back through the load balancer in time"])
    }

    fn cut_between(&self, first: NodeId, second: NodeId) -> Option<Statement> {
        let cut: Claim = self.cut(first, second).or_else(|| self.cut(second, first))?;
        Some(say![cut])
    }
}
