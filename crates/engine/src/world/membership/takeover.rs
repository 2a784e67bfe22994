//! Who takes over a group that can't get a leader by itself: because an operator says so, or because its file is gone.

use core::cmp::Reverse;
use std::collections::BTreeSet;

use super::Planner;
use super::choice::Candidate;
use crate::event::MAIN_GROUP;
use crate::replication::CopyCount;
use crate::replication::mutation::{Mutation, broken};
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::command::error::CommandError;

impl Planner<'_> {
    pub fn needs_new_start(&self, file: FileId, group: GroupId) -> bool {
        if !self.cluster.is_destroyed(group) {
            return self.has_lost_its_server(file, group);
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

    /// Whether the disks have nothing of a file that a new start would discard.
    pub fn has_nothing_to_lose(&self, file: FileId, group: GroupId) -> bool {
        self.cluster.is_destroyed(group) || self.has_lost_its_server(file, group)
    }

    /// Whether a lost file has started again on another server, before this one logged anything of its own new start.
    /// That takeover assumed that no server has an update, so it would discard one that this server takes now.
    pub fn has_restarted_elsewhere(&self, file: FileId, group: GroupId, server: ServerId) -> bool {
        let cluster = self.cluster;
        let chosen = || cluster.only_candidate(group).or_else(|| cluster.membership(group)?.primary);
        !cluster.has_updates(server, group)
            && cluster.catalogue.is_adjustable(group)
            && cluster.claims_to_lead(server, group)
            && self.requests.history().revisions(file).next().is_some()
            && chosen().is_some_and(|chosen| chosen != server)
            && !broken(Mutation::WriteAfterNewStart)
    }

    /// The usable server that loses the least as the group's leader.
    pub fn successor(&self, file: FileId, group: GroupId) -> Option<ServerId> {
        let cluster = self.cluster;
        let assigned = cluster.catalogue.assigned(group).unwrap_or_default();
        let is_wanted = |id| !cluster.elects_leader(group) || cluster.catalogue.members(group).contains(&id);
        let rank = |&id: &ServerId| {
            let log_end = cluster.log_end(id, group).filter(|end| end.index > 0);
            let is_member = cluster.membership(group).is_some_and(|membership| membership.has(id));
            (log_end, is_wanted(id), self.is_staying(id), is_member, assigned.contains(&id), Reverse(id))
        };
        // A former voter may have the last copy.
        let may_lead =
            |id: &ServerId| cluster.is_appointed(group) || self.is_staying(*id) || cluster.has_entries(*id, group);
        let ready = self.all_candidates(Some(file)).into_iter().filter(Candidate::is_ready).map(|server| server.id);
        ready.filter(may_lead).max_by_key(rank)
    }

    /// The adjustable files that an operator's takeover by this server leaves alone. The command names no file, so it must
    /// not discard one file's writes while it is meant to rescue another, or replace a file by nothing.
    pub fn spared_groups(&self, server: ServerId) -> BTreeSet<GroupId> {
        let cluster = self.cluster;
        let mut behind = BTreeSet::new();
        let mut is_rescue = false;
        for file in cluster.catalogue.adjustable_files() {
            let Some(group) = cluster.catalogue.group(file) else { continue };
            let log_end = |id| cluster.log_end(id, group);
            let is_outdated = self.requests.acknowledged(file).is_some()
                && !self.requests.has_acknowledged(file, cluster.copy_in_memory(server, group, file));
            if is_outdated
                && cluster
                    .servers
                    .ids()
                    .any(|other| cluster.has_updates(other, group) && log_end(other) > log_end(server))
            {
                behind.insert(group);
            } else {
                is_rescue |= !cluster
                    .current_primary(group)
                    .is_some_and(|(leader, _)| cluster.is_working_primary(leader, group))
                    && cluster.has_updates(server, group);
            }
        }
        behind.retain(|group| is_rescue || !cluster.has_updates(server, *group));
        behind
    }

    /// Whether a file shares its log with others, and a server that is away has more of that log than any usable one.
    pub fn takeover_risks_others(&self, file: FileId, group: GroupId) -> bool {
        let log_end =
            |server: &Candidate| self.cluster.servers.instance(server.id, group)?.log_end().filter(|end| end.index > 0);
        let servers = self.all_candidates(Some(file));
        let newest = servers.iter().max_by_key(|server| (log_end(server), Reverse(server.condition)));
        newest.is_some_and(|server| !server.is_ready() && log_end(server).is_some())
            && !self.cluster.catalogue.is_adjustable(group)
            && self
                .requests
                .history()
                .files()
                .any(|other| other != file && self.cluster.catalogue.group(other) == Some(group))
    }

    /// The groups in which the command forces a configuration. There are none if it would only discard writes.
    pub fn groups_to_force(&self, server: ServerId) -> Result<Vec<GroupId>, CommandError> {
        let cluster = self.cluster;
        let mut groups = cluster.catalogue.electing_groups();
        groups.retain(|group| {
            let status = cluster.elected_status(*group);
            // A voter whose removal can never be committed may have the last copy.
            let is_stranded = (status.has_lost_quorum() && cluster.has_entries(server, *group))
                || cluster.left_behind(*group).contains(&server);
            let is_surplus_voter = status.members.contains(&server) || is_stranded;
            cluster.catalogue.members(*group).contains(&server) || is_surplus_voter
        });
        let lacks_majority = |group: GroupId| cluster.votes(group).is_some_and(|votes| votes.running < votes.quorum);
        // Rescuing one file must not split the groups that are healthy.
        let is_rescue = groups.iter().any(|group| cluster.catalogue.is_adjustable(*group) && lacks_majority(*group));
        groups.retain(|group| lacks_majority(*group) || (!is_rescue && self.is_on_every_server(*group)));
        if groups.is_empty() {
            return Err(CommandError::NothingToForce(server));
        }
        let spared = self.spared_groups(server);
        groups.retain(|group| !spared.contains(group));
        Ok(groups)
    }

    pub fn rescued_groups(&self, server: ServerId, spared: &BTreeSet<GroupId>) -> Vec<GroupId> {
        // The coordinator doesn't know of a copy that a former member has kept.
        let is_rescued = |group: &GroupId| {
            self.cluster.catalogue.is_adjustable(*group)
                && !spared.contains(group)
                && self.cluster.has_updates(server, *group)
                && self.cluster.only_candidate(*group) != Some(server)
                && (self.cluster.is_election_stalled(*group) || self.cluster.waits_for_operator(*group))
        };
        self.cluster.groups().into_iter().filter(is_rescued).collect()
    }

    fn is_on_every_server(&self, group: GroupId) -> bool {
        let wanted = self.cluster.catalogue.adjustable_file(group).and_then(|file| self.membership.wanted_copies(file));
        group == MAIN_GROUP || wanted == Some(CopyCount::EveryServer)
    }

    /// The groups whose running leader could hand over to this server, each with that leader.
    pub fn possible_transfers(&self, to: ServerId) -> Vec<(GroupId, ServerId)> {
        let possible = |group: GroupId| {
            let status = self.cluster.elected_status(group);
            let leader = status.leader.filter(|leader| *leader != to && self.cluster.servers.is_up(*leader))?;
            status.members.contains(&to).then_some((group, leader))
        };
        self.cluster.catalogue.electing_groups().into_iter().filter_map(possible).collect()
    }

    /// Whether a file with a single copy has nothing left on its server, which is leaving or has left.
    pub(super) fn has_lost_its_server(&self, file: FileId, group: GroupId) -> bool {
        let &[server] = self.cluster.catalogue.members(group) else { return false };
        self.cluster.fixed_servers(group).is_some()
            && !self.is_staying(server)
            && self.cluster.copy_on_disk(server, group, file).is_none_or(|copy| copy.content.is_none())
    }

    pub fn group_to_take_over(&self, name: String, server: ServerId) -> Result<GroupId, CommandError> {
        let cluster = self.cluster;
        cluster.check_up(server)?;
        let Some(file) = cluster.catalogue.find(&name) else { return Err(CommandError::NoSuchFile(name)) };
        let group = self.assessor.group_of(file);
        if !cluster.description(group).has_leader() {
            return Err(CommandError::NothingToTakeOver(name));
        }
        cluster.settings.tiers.check_admits(cluster.tier(group), server)?;
        if cluster.fixed_servers(group).is_some_and(|servers| !servers.contains(&server)) {
            return Err(CommandError::NoInstance { server, service: name });
        }
        if cluster.elects_leader(group)
            && cluster.current_primary(group).is_some_and(|(leader, _)| cluster.can_commit(leader, group))
        {
            return Err(CommandError::HasMajority(name));
        }
        Ok(group)
    }
}
