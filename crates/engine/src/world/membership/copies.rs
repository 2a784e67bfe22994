//! Assigns servers to the files whose number of copies can change.
//!
//! Each such file has a group of its own, and this module only says which servers should be its members. The coordinator,
//! or a protocol that elects its leader, then adds and removes them safely. A choice stays until a command, a removal or
//! a destroyed disk forces another, so no copy moves back when a server returns.

use litemap::LiteMap;

use super::Planner;
use super::choice::{Candidate, Choice, Condition, Wish};
use crate::event::MAIN_GROUP;
use crate::replication::{CopyCount, GroupPlacement, Ring};
use crate::sim::{FileId, GroupId, ServerId, TierId};
use crate::world::command::error::CommandError;
use crate::world::command::{FirstCopies, Placement};
use crate::world::state::server::Server;

/// An adjustable file, and where it should be.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Assignment {
    pub file: FileId,
    pub group: GroupId,
    pub copies: CopyCount,
    pub servers: Vec<ServerId>,
}

/// How many adjustable files are assigned to each server.
#[derive(Default)]
pub(crate) struct Loads(LiteMap<ServerId, usize>);

impl Loads {
    fn load(&self, server: ServerId) -> usize {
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

/// The copies of a new file.
pub(crate) struct FirstAssignment {
    pub copies: CopyCount,
    pub servers: Vec<ServerId>,
}

impl Planner<'_> {
    /// Checks an assignment that is about to be published.
    pub fn assert_assignment(&self, group: GroupId, copies: CopyCount, servers: &[ServerId]) {
        debug_assert_eq!(
            copies,
            at_least(copies, self.cluster.fewest_members(group)),
            "a file wants at least the copies that a write needs"
        );
        debug_assert!(servers.iter().all(|server| self.is_staying(*server)), "a leaving server gets no copy");
        debug_assert!(servers.iter().all(|server| self.cluster.may_hold(*server, group)), "a file stays in its tier");
    }

    /// The servers of a new file, which needs `fewest` of them for a write.
    pub fn first_assignment(&self, name: &str, first: FirstCopies, fewest: usize) -> FirstAssignment {
        let copies = at_least(Placement::Adjustable(first).copies(), fewest);
        let tiers = &self.cluster.settings.tiers;
        let tier = tiers.file_tier(name);
        let count = self.count_of(copies, tier);
        let wish = first.named_server().map(Wish::Named);
        let mut candidates = self.candidates(None, &Loads::default());
        candidates.retain(|server| tiers.admits(tier, server.id));
        let choice = Choice { candidates: &candidates, count, required: fewest.max(1), wish, has_source: true };
        let servers = choice.first_servers(&self.preferred_servers(name, first), copies == CopyCount::EveryServer);
        FirstAssignment { copies, servers }
    }

    /// The servers that a new file takes in a healthy cluster, in that order.
    fn preferred_servers(&self, name: &str, first: FirstCopies) -> Vec<ServerId> {
        let mut usual = self.usual_servers(name, first);
        match self.cluster.settings.first_servers.get(name) {
            Some(named) if first.named_server().is_none() => {
                usual.retain(|server| !named.contains(server));
                [named.clone(), usual].concat()
            }
            _ => usual,
        }
    }

    fn usual_servers(&self, name: &str, first: FirstCopies) -> Vec<ServerId> {
        match first {
            FirstCopies::EveryServer => {
                let leader = self.cluster.group_status(MAIN_GROUP).and_then(|status| status.leader);
                leader.into_iter().chain(self.staying_servers().filter(|server| Some(*server) != leader)).collect()
            }
            FirstCopies::OneServer(named) | FirstCopies::Including(named, _) => vec![named],
            FirstCopies::Count(_) => {
                let servers = self.eligible_servers(self.cluster.settings.tiers.file_tier(name));
                let zones = servers.filter_map(|id| Some((id, self.cluster.servers.get(id)?.zone())));
                Ring::new(self.cluster.settings.ring, zones)
                    .members(self.cluster.settings.ring.shard_of(name), usize::MAX)
            }
        }
    }

    pub fn change_of_copies(
        &self,
        file: FileId,
        copies: CopyCount,
        named: Option<ServerId>,
    ) -> Result<Assignment, CommandError> {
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
            if !has_running_server || next.servers.len() < self.count_of(copies, self.cluster.tier(next.group)) {
                return Err(CommandError::NoFreeServer { server, file: name });
            }
        }
        Ok(next)
    }

    /// Checks that a server can gain or lose a copy, given the present servers and the new number.
    fn check_named_server(&self, next: &Assignment, server: ServerId) -> Result<(), CommandError> {
        self.cluster.servers.get(server).ok_or(CommandError::NoSuchServer(server))?;
        let file = self.cluster.file_name(next.file).to_owned();
        let tier = self.cluster.tier(next.group);
        self.cluster.settings.tiers.check_admits(tier, server)?;
        let count = self.count_of(next.copies, tier);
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

    /// The server that the user has chosen in spite of its faulty disk, while nothing else keeps the copy from it.
    fn awaited_target(&self, current: &Assignment) -> Option<ServerId> {
        let server = self.membership.named_servers.get(&current.file).filter(|named| named.had_faulty_disk)?.id;
        let is_waiting = current.servers.contains(&server)
            && self.cluster.has_faulty_disk(server)
            && self.cluster.is_reachable(server);
        let has_source = self.cluster.current_primary(current.group).is_some_and(|(leader, _)| self.is_staying(leader));
        (is_waiting && has_source).then_some(server)
    }

    /// The server that the user has told to give up its copy, while it is still a member.
    pub(super) fn donor(&self, file: FileId) -> Option<ServerId> {
        let server = self.membership.named_servers.get(&file)?.id;
        let Assignment { group, servers, .. } = self.assignment(file)?;
        (!servers.contains(&server) && self.cluster.group_status(group)?.members.contains(&server)).then_some(server)
    }

    /// Whether a file waits for a killed server, although the server that was to give up its copy is now free.
    pub fn has_free_donor(&self, group: GroupId) -> bool {
        let Some(file) = self.cluster.catalogue.adjustable_file(group) else { return false };
        let Some(named) = self.membership.named_servers.get(&file) else { return false };
        let assigned = self.cluster.catalogue.assigned(group).unwrap_or_default();
        let is_given_up = |server: &ServerId| self.cluster.servers.get(*server).is_some_and(Server::is_given_up);
        !assigned.contains(&named.id) && assigned.iter().any(is_given_up) && self.donor(file).is_none()
    }

    pub(super) fn choice<'a>(&self, wanted: &Assignment, candidates: &'a [Candidate]) -> Choice<'a> {
        let count = self.count_of(wanted.copies, self.cluster.tier(wanted.group));
        let required =
            if wanted.copies == CopyCount::EveryServer { count } else { self.cluster.fewest_members(wanted.group) };
        let has_source =
            self.cluster.servers.instances_of(wanted.group).any(|(server, _)| !self.cluster.is_killed(server))
                || self.cluster.only_candidate(wanted.group).is_some();
        Choice { candidates, count, required, wish: None, has_source }
    }

    fn candidates(&self, file: Option<FileId>, loads: &Loads) -> Vec<Candidate> {
        let staying = self.all_candidates(file).into_iter().filter(|server| self.is_staying(server.id));
        staying.map(|server| Candidate { load: loads.load(server.id), ..server }).collect()
    }

    pub fn loads(&self) -> Loads {
        let mut loads = Loads::default();
        for (_, spec) in self.cluster.catalogue.groups() {
            if let GroupPlacement::Adjustable(servers) = &spec.placement {
                loads.add(servers);
            }
        }
        loads
    }

    fn assignment(&self, file: FileId) -> Option<Assignment> {
        let copies = self.membership.wanted_copies(file)?;
        let group = self.cluster.catalogue.group(file)?;
        let GroupPlacement::Adjustable(servers) = &self.cluster.catalogue.spec(group)?.placement else { return None };
        Some(Assignment { file, group, copies, servers: servers.clone() })
    }

    fn count_of(&self, copies: CopyCount, tier: Option<TierId>) -> usize {
        match copies {
            CopyCount::EveryServer => self.eligible_servers(tier).count(),
            CopyCount::Exactly(count) => count.into(),
        }
    }

    /// The change, if any, that adapts a file to the present servers and policy. It is counted in the loads.
    pub fn reassignment(&self, file: FileId, leaving: Option<ServerId>, loads: &mut Loads) -> Option<Assignment> {
        debug_assert!(
            self.membership.wanted_copies(file).is_some(),
            "an adjustable file has a wanted number of copies"
        );
        let current = self.assignment(file)?;
        loads.remove(&current.servers);
        let mut candidates = self.candidates(Some(current.file), loads);
        candidates.retain(|candidate| Some(candidate.id) != leaving);
        let mut next = current.clone();
        next.copies = at_least(next.copies, self.cluster.fewest_members(next.group));
        let wish = self.donor(file).map(Wish::Donor).or_else(|| self.awaited_target(&current).map(Wish::Named));
        next.servers = Choice { wish, ..self.choice(&next, &candidates) }.servers(&current.servers);
        loads.add(&next.servers);
        (next != current).then_some(next)
    }

    /// A file that is written after its deletion gets the copies that this write asks for, as a new file would.
    pub fn assignment_after_deletion(&self, file: FileId, placement: Placement) -> Option<Assignment> {
        // This is also the placement of a write that asks for none.
        if placement == Placement::EveryServer || !self.requests.acknowledged(file)?.deletes {
            return None;
        }
        let current = self.assignment(file)?;
        let Placement::Adjustable(first) = placement.adjustable() else { return None };
        let fewest = self.cluster.fewest_members(current.group);
        let FirstAssignment { copies, servers } = self.first_assignment(self.cluster.file_name(file), first, fewest);
        let is_elsewhere = first.named_server().is_some_and(|named| !current.servers.contains(&named));
        (copies != current.copies || is_elsewhere).then_some(Assignment { copies, servers, ..current })
    }

    /// Where a file belongs if it is written anew, and so has no reason to wait for its killed servers.
    pub fn assignment_after_loss(&self, file: FileId) -> Option<Assignment> {
        let current = self.assignment(file)?;
        let mut candidates = self.candidates(Some(file), &self.loads());
        for candidate in candidates.iter_mut().filter(|candidate| candidate.condition == Condition::Killed) {
            candidate.condition = Condition::GivenUp;
        }
        let choice = Choice { has_source: true, ..self.choice(&current, &candidates) };
        // Only a member can start a new configuration.
        let choose =
            if self.cluster.elects_leader(current.group) { Choice::with_ready_server } else { Choice::servers };
        Some(Assignment { servers: choose(&choice, &current.servers), ..current })
    }
}

fn at_least(copies: CopyCount, fewest: usize) -> CopyCount {
    match copies {
        CopyCount::EveryServer => copies,
        CopyCount::Exactly(count) => CopyCount::Exactly(count.max(u8::try_from(fewest).unwrap_or(u8::MAX))),
    }
}
