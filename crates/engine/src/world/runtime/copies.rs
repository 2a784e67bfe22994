//! Chooses the servers of the files whose number of copies can change.
//!
//! Each such file has a group of its own, and this module only says which servers should be its members. The coordinator,
//! or a protocol that elects its leader, then adds and removes them safely. A choice stays until a command, a removal or
//! a destroyed disk forces another, so no copy moves back when a server returns.

use super::apply::CommandError;
use crate::check::Oracle as _;
use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{CopyCount, GroupPlacement, GroupSpec, Ring};
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::command::{FirstCopies, Placement};
use crate::world::engine::World;
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

/// An adjustable file, and where it should be.
#[derive(Clone, PartialEq, Eq)]
struct Assignment {
    file: FileId,
    group: GroupId,
    copies: CopyCount,
    servers: Vec<ServerId>,
}

impl World {
    /// Adds an adjustable file to the catalogue, with a new group.
    pub(super) fn add_adjustable_file(&mut self, name: &str, first: FirstCopies, mut spec: GroupSpec) -> FileId {
        let placement = Placement::Adjustable(first);
        let copies = at_least(placement.copies(), spec.fewest_members(&self.settings.policy));
        let mut servers = self.servers_by_preference(name, first);
        if let CopyCount::Exactly(count) = copies {
            servers.truncate(count.into());
        }
        spec.placement = GroupPlacement::Adjustable(servers.clone());
        let group = self.add_group(&spec);
        let file = self.catalogue.add_file(name, placement, group);
        self.catalogue.set_wanted_copies(file, copies);
        // A kill before the first adjustable file has planned no replacement.
        if self.catalogue.adjustable_files().len() == 1 {
            for killed in self.servers.ids().filter(|server| self.is_killed(*server)).collect::<Vec<_>>() {
                self.plan_replacement(killed);
            }
        }
        if copies != placement.copies() {
            servers.sort_unstable();
            self.emit(EventKind::CopiesPlaced { file, copies, servers });
        }
        file
    }

    /// The staying servers, in the order in which a new file takes them. The first one becomes its primary.
    fn servers_by_preference(&self, name: &str, first: FirstCopies) -> Vec<ServerId> {
        let mut servers: Vec<ServerId> = self.staying_servers().collect();
        match first {
            FirstCopies::EveryServer => {
                let leader = self.group_status(MAIN_GROUP).and_then(|status| status.leader);
                servers.sort_by_key(|server| (!self.is_available(*server), Some(*server) != leader));
            }
            FirstCopies::OneServer(named) => {
                servers.sort_by_key(|server| (*server != named, !self.is_available(*server)));
            }
            FirstCopies::Count(_) => {
                let zones = servers.iter().filter_map(|id| Some((*id, self.servers.get(*id)?.zone())));
                servers = Ring::new(self.settings.ring, zones).members(self.settings.ring.shard_of(name), usize::MAX);
                servers.sort_by_key(|server| !self.is_available(*server));
            }
        }
        servers
    }

    pub(super) fn set_copies(
        &mut self,
        file: FileId,
        copies: CopyCount,
        named: Option<ServerId>,
    ) -> Result<(), CommandError> {
        let name = self.file_name(file).to_owned();
        let Some(current) = self.assignment(file) else {
            return Err(if self.settings.can_adjust_copies(&name) {
                CommandError::NotAdjustable(name)
            } else {
                CommandError::FixedMembers(name)
            });
        };
        if copies == CopyCount::Exactly(0) {
            return Err(CommandError::BadFactor(0));
        }
        let needed = self.fewest_members(current.group);
        if at_least(copies, needed) != copies {
            return Err(CommandError::TooFewCopies { file: name, needed });
        }
        let mut next = Assignment { copies, ..current.clone() };
        if let Some(server) = named {
            self.check_named_server(&next, server)?;
            if current.servers.contains(&server) {
                next.servers.retain(|other| *other != server);
            } else {
                next.servers.push(server);
            }
        }
        self.resize(&mut next, named);
        if let Some(server) = named.filter(|server| !next.servers.contains(server)) {
            let has_running_server = next.servers.iter().any(|other| self.servers.is_up(*other));
            if !has_running_server || next.servers.len() < self.count_of(copies) {
                return Err(CommandError::NoFreeServer { server, file: name });
            }
        }
        self.assign(next);
        Ok(())
    }

    /// Checks that a server can gain or lose a copy, given the present servers and the new number.
    fn check_named_server(&self, next: &Assignment, server: ServerId) -> Result<(), CommandError> {
        self.servers.get(server).ok_or(CommandError::NoSuchServer(server))?;
        let file = self.file_name(next.file).to_owned();
        let count = self.count_of(next.copies);
        if next.servers.contains(&server) {
            if count > next.servers.len() || next.copies == CopyCount::EveryServer {
                return Err(CommandError::HasCopy { server, file });
            }
        } else if count < next.servers.len() {
            return Err(CommandError::HasNoCopy { server, file });
        } else if !self.is_staying(server) {
            return Err(CommandError::AlreadyLeaving(server));
        } else if !self.servers.is_up(server) {
            return Err(CommandError::Down(server));
        }
        Ok(())
    }

    /// Adapts each adjustable file to the present servers and policy. The server `leaving` is about to be drained.
    pub(super) fn reassign_copies(&mut self, leaving: Option<ServerId>) {
        let files: Vec<FileId> = self.catalogue.adjustable_files().keys().copied().collect();
        let cause = self.log.cause();
        for file in files {
            let Some(current) = self.assignment(file) else { continue };
            let mut next = current.clone();
            next.copies = at_least(next.copies, self.fewest_members(next.group));
            next.servers.retain(|server| self.is_staying(*server) && Some(*server) != leaving);
            self.replace_destroyed(&mut next, leaving);
            self.resize(&mut next, leaving);
            if next != current {
                self.assign(next);
                self.log.set_cause(cause);
            }
        }
    }

    /// Replaces the servers that were killed and not restarted in time, if there is a copy left to read from.
    fn replace_destroyed(&self, next: &mut Assignment, excluded: Option<ServerId>) {
        let has_source = self.servers.instances_of(next.group).any(|(server, _)| !self.is_killed(server));
        if !has_source || next.copies == CopyCount::EveryServer {
            return;
        }
        for place in 0..next.servers.len() {
            if self.servers.get(next.servers[place]).is_some_and(Server::is_given_up)
                && let Some(spare) = self.best_spare(next, excluded)
                && self.servers.is_up(spare)
            {
                next.servers[place] = spare;
            }
        }
    }

    /// Adds and removes servers until their number is right. The server `decided` is neither added nor removed.
    fn resize(&self, next: &mut Assignment, decided: Option<ServerId>) {
        let count = self.count_of(next.copies);
        // A server that is down is chosen only if it has to be. Otherwise the place waits for any that is free.
        let required = if next.copies == CopyCount::EveryServer { count } else { self.fewest_members(next.group) };
        while next.servers.len() < count
            && let Some(spare) = self.best_spare(next, decided)
            && (self.servers.is_up(spare) || next.servers.len() < required)
        {
            next.servers.push(spare);
        }
        while next.servers.len() > count
            && let Some(surplus) = self.least_needed(next, decided)
        {
            next.servers.retain(|server| *server != surplus);
        }
    }

    /// The best server for one more copy: it is reachable, shares a zone with the fewest copies, and has the fewest groups.
    fn best_spare(&self, next: &Assignment, excluded: Option<ServerId>) -> Option<ServerId> {
        let spares =
            self.staying_servers().filter(|server| !next.servers.contains(server) && Some(*server) != excluded);
        spares.min_by_key(|spare| {
            let groups = self.servers.get(*spare).map_or(0, |server| server.instances().count());
            (!self.servers.is_up(*spare), !self.is_available(*spare), self.copies_in_zone_of(next, *spare), groups)
        })
    }

    /// The server whose copy would be missed least. Ties go to the one that was chosen last.
    fn least_needed(&self, next: &Assignment, excluded: Option<ServerId>) -> Option<ServerId> {
        let status = self.group_status(next.group);
        let candidates = next.servers.iter().copied().filter(|server| Some(*server) != excluded);
        candidates.max_by_key(|server| {
            let is_behind = status.as_ref().is_none_or(|status| !status.members.contains(server));
            let follows = status.as_ref().is_none_or(|status| status.leader != Some(*server));
            let is_away = !self.is_available(*server);
            (self.is_killed(*server), is_away, is_behind, follows, self.copies_in_zone_of(next, *server))
        })
    }

    fn copies_in_zone_of(&self, next: &Assignment, server: ServerId) -> usize {
        let zone = |id: ServerId| self.servers.get(id).map(Server::zone);
        let has_disk = |other: ServerId| !self.is_killed(other);
        next.servers.iter().filter(|other| zone(**other) == zone(server) && has_disk(**other)).count()
    }

    fn assignment(&self, file: FileId) -> Option<Assignment> {
        let copies = self.catalogue.wanted_copies(file)?;
        let group = self.catalogue.group(file)?;
        let GroupPlacement::Adjustable(servers) = &self.catalogue.spec(group)?.placement else { return None };
        Some(Assignment { file, group, copies, servers: servers.clone() })
    }

    fn assign(&mut self, Assignment { file, group, copies, servers }: Assignment) {
        let Some(protocol) = self.catalogue.protocol(group) else { return };
        let spec = GroupSpec { placement: GroupPlacement::Adjustable(servers.clone()), protocol };
        self.catalogue.set_wanted_copies(file, copies);
        self.catalogue.set_spec(group, spec.clone());
        let mut servers = servers;
        servers.sort_unstable();
        self.emit_as_cause(EventKind::CopiesPlaced { file, copies, servers });
        if protocol.is_managed() {
            self.with_coordinators(|node, now, out| node.change_group(now, group, spec.clone(), out));
        } else {
            self.settle_members(group);
            self.announce_members(group);
        }
    }

    fn count_of(&self, copies: CopyCount) -> usize {
        match copies {
            CopyCount::EveryServer => self.staying_servers().count(),
            CopyCount::Exactly(count) => count.into(),
        }
    }

    /// With fewer members than this, a group would acknowledge no write.
    #[must_use]
    pub fn fewest_members(&self, group: GroupId) -> usize {
        self.catalogue.spec(group).map_or(1, |spec| spec.fewest_members(&self.settings.policy))
    }

    pub(super) fn staying_servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.servers.ids().filter(|server| self.is_staying(*server))
    }

    /// Whether a server is in the cluster, and is not being removed.
    #[must_use]
    pub fn is_staying(&self, server: ServerId) -> bool {
        let is_draining = self.coordinators.best_informed().is_some_and(|node| node.is_draining(server));
        self.servers.get(server).is_some() && !self.leaving.contains(&server) && !is_draining
    }

    pub(super) fn is_available(&self, server: ServerId) -> bool {
        let is_suspected =
            self.coordinators.best_informed().is_some_and(|node| node.suspects().any(|one| one == server));
        self.servers.is_up(server) && !is_suspected
    }

    fn is_killed(&self, server: ServerId) -> bool {
        self.servers.get(server).is_some_and(|found| found.status() == ServerStatus::Killed)
    }
}

fn at_least(copies: CopyCount, fewest: usize) -> CopyCount {
    match copies {
        CopyCount::EveryServer => copies,
        CopyCount::Exactly(count) => CopyCount::Exactly(count.max(u8::try_from(fewest).unwrap_or(u8::MAX))),
    }
}
