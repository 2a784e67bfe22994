//! Which servers should run a service.
//!
//! Instances are placed like copies. They have no data, so a disk's faults don't count, and any server can start one.
//!
//! - A service has at least one instance and at most the wanted number, each on a server of its own that stays.
//! - It has fewer than the wanted number only if no server is free.
//! - An instance on a running server that stays is moved or stopped only by a command for its service.
//! - A service with a tier is placed only on that tier's servers.

use std::collections::BTreeSet;

use super::Planner;
use super::choice::{Candidate, Choice, Condition, Standing, Wish};
use crate::sim::{FileId, GroupId, ServerId, TierId};
use crate::world::command::error::CommandError;

/// Checks the servers that were chosen from `hosts`. A command may have `named` one to give up its instance.
fn assert_placement(hosts: &[Candidate], wanted: u8, servers: &[ServerId], named: Option<ServerId>) {
    let is_chosen = |host: &&Candidate| servers.contains(&host.id);
    let is_free = |host: &Candidate| host.is_running() && !is_chosen(&host) && Some(host.id) != named;
    debug_assert!(
        (1..=usize::from(wanted)).contains(&servers.len()),
        "a service has an instance, and no more than wanted"
    );
    debug_assert_eq!(hosts.iter().filter(is_chosen).count(), servers.len(), "each has a staying server of its own");
    debug_assert!(
        servers.len() == usize::from(wanted) || !hosts.iter().any(is_free),
        "a free server fills an open place"
    );
}

impl Planner<'_> {
    /// The servers of a new service, of which the first is its primary.
    pub fn first_instances(
        &self,
        count: u8,
        named: &[ServerId],
        tier: Option<TierId>,
    ) -> Result<Vec<ServerId>, CommandError> {
        self.check_instance_count(count, tier)?;
        if named.len() > count.into() || named.iter().collect::<BTreeSet<_>>().len() < named.len() {
            return Err(CommandError::BadInstanceServers);
        }
        named.iter().try_for_each(|server| self.check_new_host(*server, tier))?;
        let mut hosts = self.hosts(None);
        hosts.retain(|host| self.cluster.settings.tiers.admits(tier, host.id));
        for host in hosts.iter_mut().filter(|host| named.contains(&host.id)) {
            host.standing = Standing::InSync;
        }
        let servers = choice(&hosts, count, None).servers(named);
        assert_placement(&hosts, count, &servers, None);
        debug_assert!(servers.starts_with(named), "the named servers get the first instances");
        Ok(servers)
    }

    pub fn change_of_instances(
        &self,
        name: &str,
        group: GroupId,
        count: u8,
        named: Option<ServerId>,
    ) -> Result<Vec<ServerId>, CommandError> {
        let tier = self.cluster.tier(group);
        self.check_instance_count(count, tier)?;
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
                    self.check_new_host(server, tier)?;
                    servers.push(server);
                }
            }
        }
        let hosts = self.hosts(Some(group));
        let servers = choice(&hosts, count, named.map(Wish::Named)).servers(&servers);
        let is_complete =
            servers.len() == usize::from(count) && servers.iter().any(|one| self.cluster.servers.is_up(*one));
        match named {
            Some(server) if !servers.contains(&server) && !is_complete => {
                Err(CommandError::NoFreeServer { server, file: name.to_owned() })
            }
            _ => {
                assert_placement(&hosts, count, &servers, named);
                Ok(servers)
            }
        }
    }

    /// The new servers of a service, if it has to adapt to the present ones. The server `leaving` is about to be drained.
    pub fn moved_instances(&self, service: FileId, leaving: Option<ServerId>) -> Option<Vec<ServerId>> {
        let state = self.cluster.services.all.get(&service);
        let placement = state.and_then(|one| Some((one.group, one.wanted?, self.cluster.fixed_servers(one.group)?)));
        debug_assert!(placement.is_some(), "a service that the cluster places has servers and a wanted number");
        let (group, wanted, current) = placement?;
        let mut hosts = self.hosts(Some(group));
        hosts.retain(|host| Some(host.id) != leaving);
        let servers = choice(&hosts, wanted, None).servers(current);
        assert_placement(&hosts, wanted, &servers, None);
        debug_assert!(
            hosts.iter().all(|host| !host.is_running() || !current.contains(&host.id) || servers.contains(&host.id)),
            "a running instance keeps its server"
        );
        (servers != current).then_some(servers)
    }

    /// Checks that a service's instances can move to a tier. Listed ones never move, so they have to be there already.
    pub fn check_tier_change(&self, service: FileId, tier: Option<TierId>) -> Result<(), CommandError> {
        if let Some(wanted) = self.cluster.services.all.get(&service).and_then(|state| state.wanted) {
            return tier.map_or(Ok(()), |tier| self.check_instance_count(wanted, Some(tier)));
        }
        let listed = self.cluster.instance_servers(self.assessor.group_of(service));
        listed.into_iter().try_for_each(|server| self.cluster.settings.tiers.check_admits(tier, server))
    }

    fn check_instance_count(&self, count: u8, tier: Option<TierId>) -> Result<(), CommandError> {
        let servers = self.eligible_servers(tier).count();
        match usize::from(count) {
            0 => Err(CommandError::NoInstances),
            instances
                if let Some(tier) = tier
                    && instances > servers =>
            {
                let tier = self.cluster.settings.tiers.name(tier).to_owned();
                Err(CommandError::TierTooSmall { instances, tier, servers })
            }
            instances if instances > servers => Err(CommandError::TooManyInstances { instances, servers }),
            _ => Ok(()),
        }
    }

    fn check_new_host(&self, server: ServerId, tier: Option<TierId>) -> Result<(), CommandError> {
        self.cluster.check_up(server)?;
        self.cluster.settings.tiers.check_admits(tier, server)?;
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
        let is_eligible = |id| self.is_staying(id) && group.is_none_or(|group| cluster.may_hold(id, group));
        self.all_candidates(None).into_iter().filter(|server| is_eligible(server.id)).map(host).collect()
    }

    /// A killed server whose instance is going to start on a free one.
    pub fn awaited_replacement(&self, service: FileId) -> Option<ServerId> {
        let services = &self.cluster.services;
        let group = services.all.get(&service).filter(|state| state.wanted.is_some() && !services.replaces_none)?.group;
        let killed = self.cluster.instance_servers(group).into_iter().find(|server| self.cluster.is_killed(*server));
        killed.filter(|_| self.has_free_host(group))
    }

    pub(super) fn has_free_host(&self, group: GroupId) -> bool {
        let assigned = self.cluster.instance_servers(group);
        self.eligible_servers(self.cluster.tier(group))
            .any(|server| self.cluster.servers.is_up(server) && !assigned.contains(&server))
    }
}

fn choice(candidates: &[Candidate], count: u8, wish: Option<Wish>) -> Choice<'_> {
    Choice { candidates, count: count.into(), required: 1, wish, has_source: true }
}
