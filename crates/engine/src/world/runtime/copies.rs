//! Assigns servers to the files whose number of copies can change.
//!
//! Each such file has a group of its own, and this module only says which servers should be its members. The coordinator,
//! or a protocol that elects its leader, then adds and removes them safely. A choice stays until a command, a removal or
//! a destroyed disk forces another, so no copy moves back when a server returns.

use std::collections::BTreeMap;

use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{CopyCount, GroupPlacement, GroupSpec, Ring};
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::command::error::CommandError;
use crate::world::command::{FirstCopies, Placement};
use crate::world::engine::World;
use crate::world::placement::choice::{Candidate, Choice, Condition, Wish};
use crate::world::state::catalogue::NamedServer;

/// An adjustable file, and where it should be.
#[derive(Clone, PartialEq, Eq)]
struct Assignment {
    file: FileId,
    group: GroupId,
    copies: CopyCount,
    servers: Vec<ServerId>,
}

/// How many adjustable files are assigned to each server.
#[derive(Default)]
struct Loads(BTreeMap<ServerId, usize>);

impl Loads {
    fn of(&self, server: ServerId) -> usize {
        self.0.get(&server).copied().unwrap_or(0)
    }

    fn add(&mut self, servers: &[ServerId]) {
        for server in servers {
            *self.0.entry(*server).or_default() += 1;
        }
    }

    fn remove(&mut self, servers: &[ServerId]) {
        for server in servers {
            self.0.entry(*server).and_modify(|load| *load -= 1);
        }
    }
}

impl World {
    /// Adds an adjustable file to the catalogue, with a new group.
    pub(super) fn add_adjustable_file(&mut self, name: &str, first: FirstCopies, mut spec: GroupSpec) -> FileId {
        let placement = Placement::Adjustable(first);
        let fewest = spec.fewest_members(&self.cluster.settings.policy);
        let copies = at_least(placement.copies(), fewest);
        let mut servers = self.first_servers(name, first, fewest);
        spec.placement = GroupPlacement::Adjustable(servers.clone());
        let group = self.add_group(&spec);
        let file = self.cluster.catalogue.add_file(name, placement, group);
        self.cluster.catalogue.set_wanted_copies(file, copies);
        // A kill before the first adjustable file has planned no replacement.
        if self.cluster.catalogue.adjustable_files().len() == 1 {
            for killed in
                self.cluster.servers.ids().filter(|server| self.cluster.is_killed(*server)).collect::<Vec<_>>()
            {
                self.plan_replacement(killed);
            }
        }
        if copies != placement.copies() {
            servers.sort_unstable();
            self.emit(EventKind::CopiesPlaced { file, copies, servers });
        }
        file
    }

    /// A file that is written after its deletion gets the copies that this write asks for, as a new file would.
    pub(super) fn place_again(&mut self, file: FileId, placement: Placement) {
        // This is also the placement of a write that asks for none.
        if placement == Placement::EveryServer || !self.requests.acknowledged(file).is_some_and(|last| last.deletes) {
            return;
        }
        let (Some(current), Placement::Adjustable(first)) = (self.assignment(file), placement.adjustable()) else {
            return;
        };
        let fewest = self.cluster.fewest_members(current.group);
        let copies = at_least(placement.copies(), fewest);
        let is_elsewhere = matches!(first, FirstCopies::OneServer(named) if !current.servers.contains(&named));
        if copies != current.copies || is_elsewhere {
            let servers = self.first_servers(self.cluster.file_name(file), first, fewest);
            self.assign(Assignment { copies, servers, ..current });
            self.log.set_cause(None);
        }
    }

    /// The servers of a new file, which needs `fewest` of them for a write.
    fn first_servers(&self, name: &str, first: FirstCopies, fewest: usize) -> Vec<ServerId> {
        let copies = at_least(Placement::Adjustable(first).copies(), fewest);
        let count = self.count_of(copies);
        let wish = if let FirstCopies::OneServer(server) = first { Some(Wish::Named(server)) } else { None };
        let candidates = &self.candidates(None, &Loads::default());
        let choice = Choice { candidates, count, required: fewest.max(1), wish, has_source: true };
        choice.first_servers(&self.preferred_servers(name, first), copies == CopyCount::EveryServer)
    }

    /// The servers that a new file takes in a healthy cluster, in that order.
    fn preferred_servers(&self, name: &str, first: FirstCopies) -> Vec<ServerId> {
        match first {
            FirstCopies::EveryServer => {
                let leader = self.cluster.group_status(MAIN_GROUP).and_then(|status| status.leader);
                leader.into_iter().chain(self.staying_servers().filter(|server| Some(*server) != leader)).collect()
            }
            FirstCopies::OneServer(named) => vec![named],
            FirstCopies::Count(_) => {
                let zones = self.staying_servers().filter_map(|id| Some((id, self.cluster.servers.get(id)?.zone())));
                Ring::new(self.cluster.settings.ring, zones)
                    .members(self.cluster.settings.ring.shard_of(name), usize::MAX)
            }
        }
    }

    pub(super) fn set_copies(
        &mut self,
        file: FileId,
        copies: CopyCount,
        named: Option<ServerId>,
    ) -> Result<(), CommandError> {
        let name = self.cluster.file_name(file).to_owned();
        let Some(current) = self.assignment(file) else {
            return Err(if self.cluster.settings.can_adjust_copies(&name) {
                CommandError::NotAdjustable(name)
            } else {
                CommandError::FixedMembers(name)
            });
        };
        if copies == CopyCount::Exactly(0) {
            return Err(CommandError::BadFactor(0));
        }
        let needed = self.cluster.fewest_members(current.group);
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
        let candidates = self.candidates(Some(current.file), &self.loads());
        next.servers =
            Choice { wish: named.map(Wish::Named), ..self.choice(&next, &candidates) }.servers(&next.servers);
        if let Some(server) = named.filter(|server| !next.servers.contains(server)) {
            let has_running_server = next.servers.iter().any(|other| self.cluster.servers.is_up(*other));
            if !has_running_server || next.servers.len() < self.count_of(copies) {
                return Err(CommandError::NoFreeServer { server, file: name });
            }
        }
        let named = named.map(|id| NamedServer { id, had_faulty_disk: self.cluster.has_faulty_disk(id) });
        self.cluster.catalogue.set_named_server(file, named);
        self.assign(next);
        Ok(())
    }

    /// Checks that a server can gain or lose a copy, given the present servers and the new number.
    fn check_named_server(&self, next: &Assignment, server: ServerId) -> Result<(), CommandError> {
        self.cluster.servers.get(server).ok_or(CommandError::NoSuchServer(server))?;
        let file = self.cluster.file_name(next.file).to_owned();
        let count = self.count_of(next.copies);
        if next.servers.contains(&server) {
            if count > next.servers.len() || next.copies == CopyCount::EveryServer {
                return Err(CommandError::HasCopy { server, file });
            }
        } else if count < next.servers.len() {
            return Err(CommandError::HasNoCopy { server, file });
        } else if !self.is_staying(server) {
            return Err(CommandError::AlreadyLeaving(server));
        } else if !self.cluster.servers.is_up(server) {
            return Err(CommandError::Down(server));
        }
        Ok(())
    }

    /// Adapts each adjustable file to the present servers and policy. The server `leaving` is about to be drained.
    pub(super) fn reassign_copies(&mut self, leaving: Option<ServerId>) {
        let files: Vec<FileId> = self.cluster.catalogue.adjustable_files().keys().copied().collect();
        let cause = self.log.cause();
        let mut loads = self.loads();
        for file in files {
            let Some(current) = self.assignment(file) else { continue };
            loads.remove(&current.servers);
            let mut candidates = self.candidates(Some(current.file), &loads);
            candidates.retain(|candidate| Some(candidate.id) != leaving);
            let mut next = current.clone();
            next.copies = at_least(next.copies, self.cluster.fewest_members(next.group));
            let wish = self.donor(file).map(Wish::Donor).or_else(|| self.awaited_target(&current).map(Wish::Named));
            next.servers = Choice { wish, ..self.choice(&next, &candidates) }.servers(&current.servers);
            loads.add(&next.servers);
            if next != current {
                self.assign(next);
                self.log.set_cause(cause);
            }
        }
    }

    /// The server that the user has chosen in spite of its faulty disk, while nothing else keeps the copy from it.
    fn awaited_target(&self, current: &Assignment) -> Option<ServerId> {
        let server = self.cluster.catalogue.named_server(current.file).filter(|named| named.had_faulty_disk)?.id;
        let is_waiting = current.servers.contains(&server)
            && self.cluster.has_faulty_disk(server)
            && self.cluster.is_reachable(server);
        let has_source = self.cluster.current_primary(current.group).is_some_and(|(leader, _)| self.is_staying(leader));
        (is_waiting && has_source).then_some(server)
    }

    /// The server that the user has told to give up its copy, while it is still a member.
    pub(super) fn donor(&self, file: FileId) -> Option<ServerId> {
        let server = self.cluster.catalogue.named_server(file)?.id;
        let Assignment { group, servers, .. } = self.assignment(file)?;
        (!servers.contains(&server) && self.cluster.group_status(group)?.members.contains(&server)).then_some(server)
    }

    /// Replaces the killed servers of a file that is about to be written anew. Returns its servers, if it is adjustable.
    pub(super) fn replace_all_killed(&mut self, group: GroupId) -> Option<Vec<ServerId>> {
        let current = self.assignment(self.cluster.catalogue.adjustable_file(group)?)?;
        let servers = self.servers_after_loss(group)?;
        if servers != current.servers {
            self.assign(Assignment { servers: servers.clone(), ..current });
        }
        Some(servers)
    }

    pub(super) fn servers_after_loss(&self, group: GroupId) -> Option<Vec<ServerId>> {
        let current = self.assignment(self.cluster.catalogue.adjustable_file(group)?)?;
        let mut candidates = self.candidates(Some(current.file), &self.loads());
        for candidate in candidates.iter_mut().filter(|candidate| candidate.condition == Condition::Killed) {
            candidate.condition = Condition::GivenUp;
        }
        let choice = Choice { has_source: true, ..self.choice(&current, &candidates) };
        // Only a member can start a new configuration.
        Some(if self.cluster.elects_leader(group) {
            choice.with_ready_server(&current.servers)
        } else {
            choice.servers(&current.servers)
        })
    }

    fn choice<'a>(&self, wanted: &Assignment, candidates: &'a [Candidate]) -> Choice<'a> {
        let count = self.count_of(wanted.copies);
        let required =
            if wanted.copies == CopyCount::EveryServer { count } else { self.cluster.fewest_members(wanted.group) };
        let has_source =
            self.cluster.servers.instances_of(wanted.group).any(|(server, _)| !self.cluster.is_killed(server))
                || self.cluster.only_candidate(wanted.group).is_some();
        Choice { candidates, count, required, wish: None, has_source }
    }

    fn candidates(&self, file: Option<FileId>, loads: &Loads) -> Vec<Candidate> {
        let staying = self.all_candidates(file).into_iter().filter(|server| self.is_staying(server.id));
        staying.map(|server| Candidate { load: loads.of(server.id), ..server }).collect()
    }

    fn loads(&self) -> Loads {
        let mut loads = Loads::default();
        for (_, spec) in self.cluster.catalogue.groups() {
            if let GroupPlacement::Adjustable(servers) = &spec.placement {
                loads.add(servers);
            }
        }
        loads
    }

    fn assignment(&self, file: FileId) -> Option<Assignment> {
        let copies = self.cluster.catalogue.wanted_copies(file)?;
        let group = self.cluster.catalogue.group(file)?;
        let GroupPlacement::Adjustable(servers) = &self.cluster.catalogue.spec(group)?.placement else { return None };
        Some(Assignment { file, group, copies, servers: servers.clone() })
    }

    fn assign(&mut self, Assignment { file, group, copies, servers }: Assignment) {
        let Some(protocol) = self.cluster.catalogue.protocol(group) else { return };
        let spec = GroupSpec { placement: GroupPlacement::Adjustable(servers.clone()), protocol };
        self.cluster.catalogue.set_wanted_copies(file, copies);
        self.cluster.catalogue.set_spec(group, spec.clone());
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

    pub(super) fn staying_servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.cluster.servers.ids().filter(|server| self.is_staying(*server))
    }

    /// Whether a server is in the cluster, and is not being removed.
    #[must_use]
    pub fn is_staying(&self, server: ServerId) -> bool {
        self.cluster.servers.get(server).is_some()
            && !self.leaving.contains(&server)
            && !self.cluster.is_draining(server)
    }
}

fn at_least(copies: CopyCount, fewest: usize) -> CopyCount {
    match copies {
        CopyCount::EveryServer => copies,
        CopyCount::Exactly(count) => CopyCount::Exactly(count.max(u8::try_from(fewest).unwrap_or(u8::MAX))),
    }
}
