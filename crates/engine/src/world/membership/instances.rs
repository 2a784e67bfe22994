//! Which servers should run a service, and what an operator should do for one.
//!
//! Instances are placed like copies. They have no data, so a disk's faults don't count, and any server can start one.

use std::collections::BTreeSet;

use super::Planner;
use super::advice::{Advice, Blocker, Intervention, TakeoverRisk};
use super::choice::{Candidate, Choice, Condition, Standing, Wish};
use crate::replication::{CopyCount, Failover};
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::command::error::CommandError;

impl Planner<'_> {
    /// The servers of a new service, of which the first is its primary.
    pub fn first_instances(&self, count: u8, named: &[ServerId]) -> Result<Vec<ServerId>, CommandError> {
        self.check_instance_count(count)?;
        if named.len() > count.into() || named.iter().collect::<BTreeSet<_>>().len() < named.len() {
            return Err(CommandError::BadInstanceServers);
        }
        named.iter().try_for_each(|server| self.check_new_host(*server))?;
        let mut hosts = self.hosts(None);
        for host in hosts.iter_mut().filter(|host| named.contains(&host.id)) {
            host.standing = Standing::InSync;
        }
        Ok(choice(&hosts, count, None).servers(named))
    }

    pub fn change_of_instances(
        &self,
        name: &str,
        group: GroupId,
        count: u8,
        named: Option<ServerId>,
    ) -> Result<Vec<ServerId>, CommandError> {
        self.check_instance_count(count)?;
        let mut servers = self.cluster.instance_servers(group);
        servers.retain(|server| self.is_staying(*server));
        if let Some(server) = named {
            self.cluster.status(server)?;
            let service = name.to_owned();
            match (servers.contains(&server), usize::from(count).cmp(&servers.len())) {
                (true, core::cmp::Ordering::Greater) => return Err(CommandError::HasInstance { server, service }),
                (false, core::cmp::Ordering::Less) => return Err(CommandError::NoInstance { server, service }),
                (true, _) => servers.retain(|other| *other != server),
                (false, _) => {
                    self.check_new_host(server)?;
                    servers.push(server);
                }
            }
        }
        let servers = choice(&self.hosts(Some(group)), count, named.map(Wish::Named)).servers(&servers);
        let is_complete =
            servers.len() == usize::from(count) && servers.iter().any(|one| self.cluster.servers.is_up(*one));
        match named {
            Some(server) if !servers.contains(&server) && !is_complete => {
                Err(CommandError::NoFreeServer { server, file: name.to_owned() })
            }
            _ => Ok(servers),
        }
    }

    /// The new servers of a service, if it has to adapt to the present ones. The server `leaving` is about to be drained.
    pub fn moved_instances(&self, service: FileId, leaving: Option<ServerId>) -> Option<Vec<ServerId>> {
        let state = self.cluster.services.all.get(&service)?;
        let current = self.cluster.fixed_servers(state.group)?;
        let mut hosts = self.hosts(Some(state.group));
        hosts.retain(|host| Some(host.id) != leaving);
        let servers = choice(&hosts, state.wanted?, None).servers(current);
        (servers != current && !servers.is_empty()).then_some(servers)
    }

    fn check_instance_count(&self, count: u8) -> Result<(), CommandError> {
        let servers = self.staying_servers().count();
        match usize::from(count) {
            0 => Err(CommandError::NoInstances),
            instances if instances > servers => Err(CommandError::TooManyInstances { instances, servers }),
            _ => Ok(()),
        }
    }

    fn check_new_host(&self, server: ServerId) -> Result<(), CommandError> {
        self.cluster.check_up(server)?;
        if self.is_staying(server) { Ok(()) } else { Err(CommandError::AlreadyLeaving(server)) }
    }

    /// The servers that stay, as this service or a new one sees them.
    fn hosts(&self, group: Option<GroupId>) -> Vec<Candidate> {
        let cluster = self.cluster;
        let assigned = group.and_then(|group| cluster.fixed_servers(group)).unwrap_or_default();
        let leader = group.and_then(|group| cluster.membership(group)?.primary);
        let host = |server: Candidate| {
            let id = server.id;
            let condition = match server.condition {
                Condition::DiskFaulty | Condition::NoRoom => Condition::Ready,
                Condition::Killed | Condition::GivenUp if cluster.services.given_up.contains(&id) => Condition::GivenUp,
                Condition::GivenUp => Condition::Killed,
                other => other,
            };
            let has_started = group.is_some_and(|group| cluster.servers.instance(id, group).is_some());
            let standing = match assigned.contains(&id) && (has_started || cluster.servers.is_up(id)) {
                true if leader == Some(id) => Standing::Leader,
                true => Standing::InSync,
                false => Standing::Empty,
            };
            let services = cluster.settings.services.iter().filter(|service| service.servers.contains(&id)).count();
            Candidate { condition, standing, load: services - usize::from(assigned.contains(&id)), ..server }
        };
        self.all_candidates(None).into_iter().filter(|server| self.is_staying(server.id)).map(host).collect()
    }

    /// A killed server whose instance is going to start on a free one.
    pub fn awaited_replacement(&self, service: FileId) -> Option<ServerId> {
        let services = &self.cluster.services;
        let group = services.all.get(&service).filter(|state| state.wanted.is_some() && !services.replaces_none)?.group;
        let killed = self.cluster.instance_servers(group).into_iter().find(|server| self.cluster.is_killed(*server));
        killed.filter(|_| self.has_free_host(group))
    }

    fn has_free_host(&self, group: GroupId) -> bool {
        let assigned = self.cluster.instance_servers(group);
        self.staying_servers().any(|server| self.cluster.servers.is_up(server) && !assigned.contains(&server))
    }

    /// What brings back a service that has no active instance. None if it has one, or recovers by itself.
    pub fn service_advice(&self, service: FileId) -> Option<Advice> {
        let cluster = self.cluster;
        let group = self.assessor.group_of(service);
        self.assessor.service_outage(group)?;
        let servers = cluster.instance_servers(group);
        let is_heard = |server: &ServerId| {
            cluster.coordinators.running().any(|node| cluster.can_communicate((*server).into(), node.into()))
        };
        let standby = servers.iter().copied().filter(is_heard).find(|server| cluster.is_reachable(*server));
        let is_running = servers.iter().any(|server| cluster.servers.is_up(*server));
        let is_cut_from_clients = cluster.active_instances(group).iter().any(is_heard);
        let is_manual = cluster.policy().failover == Failover::Manual && !cluster.shares_load(group);
        let has_failed =
            cluster.membership(group).is_some_and(|named| named.primary.is_none_or(|one| !cluster.is_reachable(one)));
        let intervention = match (self.missing_coordinator(group), standby) {
            _ if !is_running && self.awaited_replacement(service).is_none() => self.more_instances(service)?,
            (Some(node), _) => Intervention::RestartCoordinator(node),
            (None, Some(standby)) if is_manual && has_failed => Intervention::Promote(standby, TakeoverRisk::InSync),
            (None, _) if is_cut_from_clients || (is_running && standby.is_none()) => Intervention::RestoreLinks,
            (None, _) => return None,
        };
        Some(self.advice_on(service, Blocker::NoInstance, intervention))
    }

    /// What gives a service more active capacity. None if a replacement is under way.
    pub fn capacity_advice(&self, service: FileId) -> Option<Advice> {
        let group = self.assessor.group_of(service);
        let cluster = self.cluster;
        let state = cluster.services.all.get(&service)?;
        let needed = state.calls_per_second.div_ceil(state.capacity?) as usize;
        let mut running = cluster.instance_servers(group);
        running.retain(|server| cluster.servers.is_up(*server));
        let is_starting = running.len() > cluster.active_instances(group).len();
        let intervention = match self.missing_coordinator(group) {
            Some(node) => Intervention::RestartCoordinator(node),
            None if !cluster.shares_load(group) => Intervention::ShareLoad,
            None if running.len() >= needed && is_starting => return None,
            None if running.len() >= needed => Intervention::RestoreLinks,
            None => match self.more_instances(service)? {
                Intervention::RaiseInstances(_) => {
                    let hosts = self.staying_servers().filter(|server| cluster.servers.is_up(*server)).count();
                    Intervention::RaiseInstances(u8::try_from(needed.min(hosts)).ok()?)
                }
                other => other,
            },
        };
        Some(self.advice_on(service, Blocker::Overloaded, intervention))
    }

    /// What frees a service from depending on one server, if more instances or copies can.
    pub fn redundancy_advice(&self, service: FileId) -> Option<Advice> {
        let group = self.assessor.group_of(service);
        let running =
            self.cluster.instance_servers(group).into_iter().filter(|server| self.cluster.servers.is_up(*server));
        if running.count() < 2 {
            return Some(self.advice_on(service, Blocker::NoRedundancy, self.more_instances(service)?));
        }
        let file = self.cluster.services.all.get(&service)?.reads?;
        let has_one_copy = self.membership.wanted_copies(file) == Some(CopyCount::Exactly(1));
        has_one_copy.then(|| self.advice_on(file, Blocker::NoRedundancy, Intervention::RaiseCopies(2)))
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

    fn advice_on(&self, file: FileId, blocker: Blocker, intervention: Intervention) -> Advice {
        Advice { file: self.cluster.file_name(file).to_owned(), blocker, intervention, blocks_writes: false }
    }
}

fn choice(candidates: &[Candidate], count: u8, wish: Option<Wish>) -> Choice<'_> {
    Choice { candidates, count: count.into(), required: 1, wish, has_source: true }
}
