//! What an operator could do for a service, the least risky first. The verdict tries it before it is offered.

use super::Planner;
use super::advice::{Advice, Blocker, Intervention, TakeoverRisk};
use crate::replication::{CopyCount, Failover};
use crate::sim::{CoordinatorId, FileId, ServerId, Span};
use crate::world::command::error::{CALLS_PER_SECOND_LIMIT, QUEUE_LIMIT};
use crate::world::requests::CLIENT;
use crate::world::status::ServerStatus;

/// An overload that takes more new servers than this gets faster instances instead.
const NEW_SERVERS_LIMIT: usize = 3;
/// The queues that are tried against bursts.
const LONGER_QUEUES: [u16; 2] = [100, QUEUE_LIMIT];
/// An instance is fast enough if so many calls fit into the timeout of one.
const CALLS_PER_TIME_OUT: u64 = 4;

impl Planner<'_> {
    /// What brings back a service that has no active instance. None if it has one, or recovers by itself.
    pub fn service_advice(&self, service: FileId) -> Option<Advice> {
        let cluster = self.cluster;
        let group = self.assessor.group_of(service);
        self.assessor.service_outage(group)?;
        if self.assessor.balancer_outage(group).is_some() {
            return Some(self.advice_on(service, Blocker::NoInstance, self.balancer_repair(service)?));
        }
        let servers = cluster.instance_servers(group);
        let is_heard = |server: &ServerId| {
            cluster.coordinators.running().any(|node| cluster.can_communicate((*server).into(), node.into()))
        };
        let standbys = servers.iter().copied().filter(is_heard).filter(|server| cluster.is_reachable(*server));
        // One promotion can then bring back both the service and its file.
        let file = cluster.services.all.get(&service).and_then(|state| state.reads);
        let successor = file.and_then(|file| self.successor(file, self.assessor.group_of(file)));
        let standby = standbys.min_by_key(|server| Some(*server) != successor);
        let is_running = servers.iter().any(|server| cluster.servers.is_up(*server));
        let is_cut_from_clients = cluster.active_instances(group).iter().any(is_heard);
        let is_manual = cluster.policy().failover == Failover::Manual && !cluster.shares_load(group);
        let has_failed =
            cluster.membership(group).is_some_and(|named| named.primary.is_none_or(|one| !cluster.is_reachable(one)));
        let intervention = match (self.coordinator_repair(group), standby) {
            _ if !is_running && self.awaited_replacement(service).is_none() => self.more_instances(service)?,
            (Some(repair), _) => repair,
            (None, Some(standby)) if is_manual && has_failed => Intervention::Promote(standby, TakeoverRisk::InSync),
            (None, _) if is_cut_from_clients || (is_running && standby.is_none()) => Intervention::RestoreLinks,
            (None, _) => return None,
        };
        Some(self.advice_on(service, Blocker::NoInstance, intervention))
    }

    /// What may end the overload of a service whose instances can serve `capacity` calls per second.
    pub fn capacity_advice(&self, service: FileId, capacity: Option<u64>) -> Vec<Advice> {
        let cluster = self.cluster;
        let state = &cluster.services.all[&service];
        let of_one = state.capacity.expect("only a service with a capacity is overloaded");
        let capacity = capacity.unwrap_or(0);
        let is_short = capacity < state.calls_per_second.into();
        let mut steps = self.repairs_of_network();
        let faster = if is_short {
            steps.extend(self.more_active_instances(service, state.calls_per_second.div_ceil(of_one) as usize));
            let serving = u32::try_from(capacity / u64::from(of_one)).unwrap_or(u32::MAX);
            state.calls_per_second.div_ceil(serving.max(1))
        } else {
            let longer = LONGER_QUEUES.into_iter().filter(|length| *length > state.queue);
            steps.extend(longer.map(Intervention::RaiseQueue));
            (2 * of_one).min(CALLS_PER_SECOND_LIMIT)
        };
        steps.push(Intervention::RaiseCapacity(faster));
        steps.into_iter().map(|step| self.advice_on(service, Blocker::Overloaded, step)).collect()
    }

    fn more_active_instances(&self, service: FileId, needed: usize) -> Vec<Intervention> {
        let cluster = self.cluster;
        let state = &cluster.services.all[&service];
        let eligible = || self.eligible_servers(cluster.tier(state.group));
        if needed > eligible().count() + NEW_SERVERS_LIMIT {
            return Vec::new();
        }
        let mut steps = Vec::new();
        if !cluster.shares_load(state.group) {
            steps.push(Intervention::ShareLoad);
        }
        let assigned = cluster.instance_servers(state.group);
        steps.extend(assigned.iter().filter_map(|server| self.start_again(*server)));
        let running = eligible().filter(|server| cluster.servers.is_up(*server)).count();
        if running < needed {
            steps.extend(eligible().filter_map(|server| self.start_again(server)));
            steps.push(Intervention::AddServer);
        }
        if assigned.len() < needed {
            steps.extend(u8::try_from(needed).map(Intervention::RaiseInstances));
        }
        steps
    }

    /// The end of every fault that may be why calls fail.
    pub fn repairs_for_calls(&self, service: FileId) -> Vec<Advice> {
        let cluster = self.cluster;
        let instances = cluster.instance_servers(self.assessor.group_of(service));
        let mut servers: Vec<ServerId> = cluster.servers.ids().collect();
        servers.sort_by_key(|server| (cluster.is_killed(*server), !instances.contains(server)));
        let has_disk_fault = |server: &&ServerId| {
            cluster.servers.get(**server).is_some_and(|one| one.disk_condition() != <_>::default())
        };
        let mut steps = self.repairs_of_network();
        steps.extend(servers.iter().filter_map(|server| self.start_again(*server)));
        steps.extend(servers.iter().filter(has_disk_fault).map(|server| Intervention::RepairDisk(*server)));
        steps.into_iter().map(|step| self.advice_on(service, Blocker::FailingCalls, step)).collect()
    }

    /// What helps if calls fail without any fault: a faster instance, or less load on the servers of its file.
    pub fn relief_for_calls(&self, service: FileId) -> Option<Advice> {
        let state = self.cluster.services.all.get(&service)?;
        let time_out = self.cluster.clients.get(CLIENT)?.settings().time_out;
        let step = if state.service_time().times(CALLS_PER_TIME_OUT) > time_out {
            let needed = (CALLS_PER_TIME_OUT * 1_000_000).div_ceil(time_out.as_micros().max(1));
            Intervention::RaiseCapacity(u32::try_from(needed).ok()?)
        } else if state.calls_per_second > 1 && self.cluster.settings.service_time > Span::ZERO {
            Intervention::LowerTraffic(state.calls_per_second / 2)
        } else {
            return None;
        };
        Some(self.advice_on(service, Blocker::FailingCalls, step))
    }

    /// The repairs of the coordinator's nodes and of the links.
    fn repairs_of_network(&self) -> Vec<Intervention> {
        let cluster = self.cluster;
        let stopped = cluster.coordinators.ids().filter(|node| cluster.coordinators.status(*node) == Some(false));
        let mut steps: Vec<Intervention> = stopped.map(|node| self.node_repair(node)).collect();
        if cluster.network.cuts().next().is_some() || cluster.network.qualities().next().is_some() {
            steps.push(Intervention::RestoreLinks);
        }
        steps
    }

    /// The next step that brings back a stopped node of the coordinator.
    pub(super) fn node_repair(&self, node: CoordinatorId) -> Intervention {
        let host_repair = self.cluster.stopped_host(node).and_then(|host| self.start_again(host));
        host_repair.unwrap_or(Intervention::RestartCoordinator(node))
    }

    pub(super) fn start_again(&self, server: ServerId) -> Option<Intervention> {
        match self.cluster.servers.get(server)?.status() {
            ServerStatus::Up => None,
            ServerStatus::Paused => Some(Intervention::Resume(server)),
            ServerStatus::Crashed => Some(Intervention::Restart(server)),
            ServerStatus::Killed => Some(Intervention::RestartKilled(server)),
        }
    }

    /// The next step that frees a service from depending on one server, if more instances or copies can.
    pub fn redundancy_advice(&self, service: FileId) -> Option<Advice> {
        if let Some(advice) = self.balancer_redundancy_advice(service) {
            return Some(advice);
        }
        let cluster = self.cluster;
        let instances = cluster.instance_servers(self.assessor.group_of(service));
        if instances.into_iter().filter(|server| cluster.servers.is_up(*server)).count() < 2 {
            return Some(self.advice_on(service, Blocker::NoRedundancy, self.more_instances(service)?));
        }
        let file = cluster.services.all.get(&service)?.reads?;
        let CopyCount::Exactly(copies) = self.membership.wanted_copies(file)? else { return None };
        // A majority of two is both.
        let needed = if cluster.elects_leader(self.assessor.group_of(file)) { 3 } else { 2 };
        let eligible = || self.eligible_servers(cluster.tier(self.assessor.group_of(file)));
        let running = eligible().filter(|server| cluster.servers.is_up(*server)).count();
        let step = if running < needed.into() {
            eligible().find_map(|server| self.start_again(server)).unwrap_or(Intervention::AddServer)
        } else if copies < needed {
            Intervention::RaiseCopies(needed)
        } else {
            return None;
        };
        Some(self.advice_on(file, Blocker::NoRedundancy, step))
    }

    fn more_instances(&self, service: FileId) -> Option<Intervention> {
        if self.awaited_replacement(service).is_some() {
            return None;
        }
        let cluster = self.cluster;
        let group = self.assessor.group_of(service);
        let servers = cluster.instance_servers(group);
        let stopped: Vec<ServerId> = servers.iter().copied().filter(|server| !cluster.servers.is_up(*server)).collect();
        if let Some(paused) = stopped.iter().find(|server| cluster.can_receive((**server).into())) {
            return Some(Intervention::Resume(*paused));
        }
        Some(match stopped[..] {
            [one, other, ..] => Intervention::RestartEither(one, other),
            [one] if cluster.is_killed(one) => Intervention::RestartKilled(one),
            [one] => Intervention::Restart(one),
            [] if self.has_free_host(group) => Intervention::RaiseInstances(u8::try_from(servers.len() + 1).ok()?),
            [] => Intervention::AddServer,
        })
    }

    /// Fits an intervention to where a file or a service may be, and to the other jobs of its server.
    pub(super) fn advice_on(&self, file: FileId, blocker: Blocker, intervention: Intervention) -> Advice {
        let intervention = match intervention {
            Intervention::RemoveKilled(server) if self.check_other_jobs(server).is_err() => {
                Intervention::RestartKilled(server)
            }
            other => other,
        };
        let tier = self.cluster.tier(self.assessor.group_of(file)).filter(|_| intervention == Intervention::AddServer);
        let tier = tier.map(|tier| self.cluster.settings.tiers.name(tier).to_owned());
        Advice { tier, ..Advice::new(self.cluster.file_name(file), blocker, intervention) }
    }
}
