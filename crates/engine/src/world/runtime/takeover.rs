//! Gives a leader to a group that can't get one by itself: because an operator says so, or because its file is gone.

use core::cmp::Reverse;
use std::collections::BTreeSet;

use crate::event::EventKind;
use crate::replication::Input;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::engine::World;
use crate::world::placement::advice::Blocker;
use crate::world::placement::choice::Candidate;
use crate::world::placement::writability::{Vacancy, Writability, WriteNeed};

impl World {
    /// Moves an adjustable file to usable servers if no disk has anything of it, so that it can be written again.
    pub(super) fn restart_if_destroyed(&mut self, file: FileId) {
        if let Some(group) = self.cluster.catalogue.group(file)
            && self.needs_new_start(file, group)
            && let Some(server) = self.prepare_takeover(file, group)
        {
            self.recreate(file, group, server);
        } else if let Some(group) = self.cluster.catalogue.group(file)
            && self.requests.acknowledged(file).is_some()
            && self.cluster.is_destroyed(group)
        {
            self.replace_all_killed(group);
        }
        self.log.set_cause(None);
    }

    pub(super) fn needs_new_start(&self, file: FileId, group: GroupId) -> bool {
        if !self.cluster.is_destroyed(group) {
            return false;
        }
        let servers = self.all_candidates(Some(file));
        let is_ready = |id: &ServerId| servers.iter().any(|one| one.id == *id && one.is_ready());
        // A new file starts on the servers that its first write has asked for.
        let is_new = self.requests.history().revisions(file).next().is_none();
        let may_move = !is_new && servers.iter().any(|server| is_ready(&server.id));
        if let Some(votes) = self.cluster.votes(group) {
            let ready = self.cluster.elected_status(group).members.into_iter().filter(is_ready).count();
            return votes.left < votes.quorum || (may_move && ready < votes.quorum);
        }
        let Some(membership) = self.cluster.membership(group) else { return false };
        let is_gone =
            |server: &ServerId| self.cluster.is_killed(*server) || !self.cluster.has_known_disk(*server, group);
        let is_served = self.cluster.current_primary(group).is_some_and(|(primary, _)| is_ready(&primary));
        membership.in_sync.iter().all(is_gone) || (may_move && !is_served)
    }

    pub(super) fn recreate(&mut self, file: FileId, group: GroupId, server: ServerId) {
        self.emit_as_cause(EventKind::FileRecreated { file, group, server });
        if self.cluster.elects_leader(group) {
            let request = self.cluster.forcings.next_request();
            self.with_instance(server, group, Input::Operator(request));
        } else {
            self.with_coordinators(|node, now, out| node.recreate(now, group, server, out));
        }
        self.cluster.clients.redirect(group, server);
    }

    /// The usable server that loses the least as the group's leader.
    fn successor(&self, file: FileId, group: GroupId) -> Option<ServerId> {
        let assigned = self.cluster.catalogue.assigned(group).unwrap_or_default();
        let may_lead = |server: &ServerId| {
            !self.cluster.elects_leader(group) || self.cluster.catalogue.members(group).contains(server)
        };
        let rank = |&Candidate { id, .. }: &Candidate| {
            let log_end = self.cluster.log_end(id, group).filter(|end| end.index > 0);
            let is_member = self.cluster.membership(group).is_some_and(|membership| membership.has(id));
            (may_lead(&id), log_end, self.is_staying(id), is_member, assigned.contains(&id), Reverse(id))
        };
        let ready = self.all_candidates(Some(file)).into_iter().filter(|server| server.is_ready());
        // A former voter may have the last copy.
        let is_stranded =
            |server: ServerId| self.cluster.catalogue.is_adjustable(group) && self.cluster.has_entries(server, group);
        ready.filter(|server| may_lead(&server.id) || is_stranded(server.id)).max_by_key(rank).map(|server| server.id)
    }

    /// The adjustable files that an operator's takeover by this server leaves alone. The command names no file, so it must
    /// not discard one file's writes while it is meant to rescue another, or replace a file by nothing.
    pub(super) fn spared_groups(&self, server: ServerId) -> BTreeSet<GroupId> {
        let mut behind = BTreeSet::new();
        let mut is_rescue = false;
        for file in self.cluster.catalogue.adjustable_files().keys().copied() {
            let Some(group) = self.cluster.catalogue.group(file) else { continue };
            let log_end = |id| self.cluster.log_end(id, group);
            let is_outdated = self.requests.acknowledged(file).is_some()
                && !self.requests.has_acknowledged(file, self.cluster.copy_in_memory(server, group, file));
            if is_outdated
                && self
                    .cluster
                    .servers
                    .ids()
                    .any(|other| self.cluster.has_updates(other, group) && log_end(other) > log_end(server))
            {
                behind.insert(group);
            } else {
                is_rescue |= !self
                    .cluster
                    .current_primary(group)
                    .is_some_and(|(leader, _)| self.cluster.is_working_primary(leader, group))
                    && self.cluster.has_updates(server, group);
            }
        }
        behind.retain(|group| is_rescue || !self.cluster.has_updates(server, *group));
        behind
    }

    /// Whether a file shares its log with others, and a server that is away has more of that log than any usable one.
    pub(super) fn takeover_risks_others(&self, file: FileId, group: GroupId) -> bool {
        let log_end =
            |server: &Candidate| self.cluster.servers.instance(server.id, group)?.log_end().filter(|end| end.index > 0);
        let servers = self.all_candidates(Some(file));
        let newest = servers.iter().max_by_key(|server| (log_end(server), Reverse(server.condition)));
        newest.is_some_and(|server| !server.is_ready())
            && !self.cluster.catalogue.is_adjustable(group)
            && self
                .requests
                .history()
                .files()
                .any(|other| other != file && self.cluster.catalogue.group(other) == Some(group))
    }

    pub(super) fn take_over(&mut self, group: GroupId, server: ServerId, is_for_one_file: bool) {
        if self.cluster.elects_leader(group) {
            return self.force_groups(server, vec![group]);
        }
        self.emit_as_cause(EventKind::PromotionAsked { server });
        if is_for_one_file || self.cluster.catalogue.is_adjustable(group) {
            self.with_coordinators(|node, now, out| node.promote_in(now, group, server, out));
        } else {
            self.promote_everywhere(group, server);
        }
    }

    /// Promotes a server in this group, and in the others that it can take over.
    pub(super) fn promote_everywhere(&mut self, group: GroupId, server: ServerId) {
        let spared = self.spared_groups(server);
        self.with_coordinators(|node, now, out| node.promote(now, group, server, &spared, out));
        // The coordinator doesn't know of a copy that a former member has kept.
        let is_rescued = |group: &GroupId| {
            self.cluster.catalogue.is_adjustable(*group)
                && !spared.contains(group)
                && self.cluster.has_updates(server, *group)
                && self.cluster.only_candidate(*group) != Some(server)
                && (self.cluster.is_election_stalled(*group) || self.cluster.waits_for_operator(*group))
        };
        for group in self.cluster.groups().into_iter().filter(is_rescued).collect::<Vec<_>>() {
            self.with_coordinators(|node, now, out| node.promote_in(now, group, server, out));
        }
    }

    /// Moves an adjustable file off its killed servers. Returns the server that should lead it.
    pub(super) fn prepare_takeover(&mut self, file: FileId, group: GroupId) -> Option<ServerId> {
        self.replace_all_killed(group);
        if self.cluster.elects_leader(group) && self.cluster.catalogue.is_adjustable(group) {
            self.update_members(group);
        }
        self.successor(file, group)
    }

    pub(super) fn writability(&self, file: FileId, group: GroupId) -> Writability {
        let servers = self.all_candidates(Some(file));
        if !self.cluster.description(group).has_leader() {
            return Writability {
                vacancy: None,
                need: self.missing_members(group, &servers),
                takeover_suffices: false,
            };
        }
        let vacancy = self.vacancy(file, group);
        let has_successor = |vacancy| {
            self.cluster.is_appointed(group)
                || (vacancy == Vacancy::AwaitsOperator && self.successor(file, group).is_some())
        };
        let takeover_suffices = vacancy.is_some_and(has_successor)
            && servers.iter().filter(|server| server.is_ready()).count() >= self.cluster.fewest_members(group).max(1)
            && !servers.iter().any(Candidate::is_blocked)
            && self.missing_coordinator(group).is_none();
        let need = self.stall_stops_writes(file, group, &servers).then_some(WriteNeed::Operator);
        Writability { vacancy, need, takeover_suffices }
    }

    fn vacancy(&self, file: FileId, group: GroupId) -> Option<Vacancy> {
        // A leader that clients can't reach is worth waiting for only if it has some of the file.
        if self.needs_new_start(file, group) {
            return Some(Vacancy::Destroyed);
        }
        if self.cluster.current_primary(group).is_some() {
            return None;
        }
        Some(match self.cluster.votes(group) {
            Some(votes) if votes.left < votes.quorum => Vacancy::AwaitsOperator,
            Some(_) => Vacancy::AwaitsVoters,
            None if self.cluster.waits_for_operator(group) => Vacancy::AwaitsOperator,
            None => Vacancy::AwaitsFailover,
        })
    }

    fn missing_members(&self, group: GroupId, servers: &[Candidate]) -> Option<WriteNeed> {
        let needed = self.cluster.catalogue.protocol(group)?.members_needed(&self.cluster.settings.policy).max(1);
        let members = self.cluster.catalogue.members(group);
        let ready = servers.iter().filter(|server| server.is_ready() && members.contains(&server.id));
        (ready.count() < needed).then_some(if members.len() == 1 { WriteNeed::OnlyServer } else { WriteNeed::Quorum })
    }

    fn stall_stops_writes(&self, file: FileId, group: GroupId, servers: &[Candidate]) -> bool {
        let Some((advice, status)) = self.own_advice(file).zip(self.cluster.group_status(group)) else { return false };
        let is_in_path = |server: &Candidate| status.quorum.is_none() && status.servers().any(|id| id == server.id);
        match advice.blocker {
            Blocker::NoLeader | Blocker::TooFewInSync(_) => true,
            Blocker::BlockedReplica | Blocker::OnlyInLog => {
                servers.iter().any(|server| server.is_blocked() && is_in_path(server))
            }
            Blocker::MissingCopy | Blocker::SurplusCopy(_) => false,
        }
    }
}
