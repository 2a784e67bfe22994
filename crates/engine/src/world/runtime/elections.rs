//! Groups that elect their own leader: how they start, what their status is, and how operators intervene.

use super::apply::CommandError;
use crate::check::Oracle as _;
use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{
    ConsensusLog, EntryKind, Epoch, GroupStatus, Input, Instance, OperatorRequest, ProtocolKind, Voter, majority,
};
use crate::sim::{GroupId, ServerId};
use crate::world::engine::World;
use crate::world::state::due::Due;

impl World {
    /// Whether the members of a group elect their own leader.
    #[must_use]
    pub fn elects_leader(&self, group: GroupId) -> bool {
        self.catalogue.protocol(group).is_some_and(ProtocolKind::elects_leader)
    }

    /// Records the first voters of a new group, and starts them.
    pub(crate) fn found_group(&mut self, group: GroupId) {
        if !self.elects_leader(group) {
            return;
        }
        let founder =
            |server: &ServerId| Some(Voter { server: *server, disk: self.servers.get(*server)?.incarnation().disk });
        let founders = self.catalogue.members(group).iter().filter_map(founder).collect();
        self.catalogue.set_founders(group, founders);
        let cause = self.log.cause();
        self.announce_members(group);
        self.log.set_cause(cause);
    }

    /// Tells the wanted members, and the servers that are no longer wanted, who should be in the group.
    pub(crate) fn announce_members(&mut self, group: GroupId) {
        let members = self.catalogue.members(group).to_vec();
        for id in self.servers.ids().collect::<Vec<_>>() {
            if members.contains(&id) || self.servers.instance(id, group).is_some() {
                self.on_members_changed(id, group);
            }
        }
    }

    /// A paused server learns of the change when it resumes, and one that is down when it starts.
    pub(crate) fn on_members_changed(&mut self, id: ServerId, group: GroupId) {
        if self
            .servers
            .get_mut(id)
            .is_some_and(|server| server.runs_or_defers(|| Due::MembersChanged { server: id, group }))
        {
            let members = self.catalogue.members(group).to_vec();
            self.with_instance(id, group, Input::Members(&members));
            if self.catalogue.has_quorums(group) {
                let fallbacks = self.catalogue.fallbacks(group).to_vec();
                self.with_instance(id, group, Input::Fallbacks(&fallbacks));
            }
        }
    }

    /// The voters in a server's newest configuration.
    fn voters_of<'a>(&'a self, group: GroupId, instance: Option<&'a Instance>) -> &'a [Voter] {
        let voters = instance.and_then(Instance::consensus_log).map(ConsensusLog::voters);
        voters.filter(|voters| !voters.is_empty()).unwrap_or_else(|| self.catalogue.founders(group))
    }

    /// Whether the voter's server is in the cluster and still has that disk.
    pub(super) fn has_disk(&self, group: GroupId, voter: Voter) -> bool {
        let server = self.servers.get(voter.server);
        server.is_some_and(|server| [Voter::ANY_DISK, server.incarnation_in(group).disk].contains(&voter.disk))
    }

    /// The highest epoch that a server has seen, whether it is up or down.
    pub(crate) fn epoch_of(&self, server: ServerId, group: GroupId) -> Epoch {
        let epoch = |instance: &Instance| instance.rank().map_or_else(|| instance.epoch_on_disk(), |rank| rank.epoch);
        self.servers.instance(server, group).map(epoch).unwrap_or_default()
    }

    /// The voters that would still accept this server as the leader of its term, and how many it needs.
    pub(crate) fn supporters(&self, leader: ServerId, group: GroupId) -> (Vec<ServerId>, usize) {
        let voters = self.voters_of(group, self.servers.instance(leader, group));
        let term = self.epoch_of(leader, group);
        let cluster = self.cluster_of(leader, group);
        let supports = |voter: &&Voter| {
            self.has_disk(group, **voter)
                && self.epoch_of(voter.server, group) <= term
                && self.cluster_of(voter.server, group) == cluster
        };
        (voters.iter().filter(supports).map(|voter| voter.server).collect(), majority(voters.len()))
    }

    /// Whether a majority of the voters is running and connected to this server.
    pub(crate) fn reaches_most_voters(&self, leader: ServerId, group: GroupId) -> bool {
        self.reaches_most(leader, group, |server| self.servers.is_up(server))
    }

    /// Whether a majority of the voters is connected to this server, and can store its entries.
    pub(super) fn can_commit(&self, leader: ServerId, group: GroupId) -> bool {
        self.reaches_most(leader, group, |server| self.can_store(server))
    }

    fn reaches_most(&self, leader: ServerId, group: GroupId, is_fit: impl Fn(ServerId) -> bool) -> bool {
        let voters = self.voters_of(group, self.servers.instance(leader, group));
        let is_reached = |voter: &&Voter| {
            self.has_disk(group, **voter) && is_fit(voter.server) && !self.is_cut(leader.into(), voter.server.into())
        };
        voters.iter().filter(is_reached).count() >= majority(voters.len())
    }

    /// No single server knows this: a leader counts only until a majority has moved to a later term.
    pub(crate) fn elected_status(&self, group: GroupId) -> GroupStatus {
        let cluster = self.current_cluster(group);
        let instances = || self.servers.instances_of(group).filter(|(id, _)| self.cluster_of(*id, group) == cluster);
        let newest = instances().map(|(_, instance)| instance).max_by_key(|instance| instance.log_end());
        let logged_epoch = newest.and_then(Instance::log_end).unwrap_or_default().epoch;
        let is_current = |(id, instance): &(ServerId, &Instance)| {
            instance.rank().is_some_and(|rank| rank.is_primary && rank.epoch >= logged_epoch) && {
                let (supporters, quorum) = self.supporters(*id, group);
                supporters.len() >= quorum
            }
        };
        let leader = instances().filter(is_current).max_by_key(|(id, _)| self.epoch_of(*id, group));
        let voters = self.voters_of(group, leader.map(|(_, instance)| instance).or(newest));
        let members: Vec<ServerId> =
            voters.iter().filter(|voter| self.has_disk(group, **voter)).map(|voter| voter.server).collect();
        let latest = || instances().map(|(id, _)| self.epoch_of(id, group)).max().unwrap_or_default();
        let left_behind = if cluster == 0 { Vec::new() } else { self.left_behind(group) };
        let is_joining = |id: &ServerId| !members.contains(id) && !left_behind.contains(id);
        GroupStatus {
            leader: leader.map(|(id, _)| id),
            epoch: leader.map_or_else(latest, |(id, _)| self.epoch_of(id, group)),
            joining: self.catalogue.members(group).iter().copied().filter(is_joining).collect(),
            members,
            quorum: Some(majority(voters.len())),
        }
    }

    pub(super) fn force_timeout(&mut self, server: ServerId) -> Result<(), CommandError> {
        let mut groups = self.catalogue.electing_groups();
        groups.retain(|group| {
            let state = self.servers.instance(server, *group).and_then(Instance::consensus_state);
            state.is_some_and(|state| state.timer.is_some())
        });
        if groups.is_empty() {
            return Err(CommandError::NoElectionTimer(server));
        }
        let cause = self.emit(EventKind::TimeoutForced { server });
        for group in groups {
            self.log.set_cause(Some(cause));
            self.with_instance(server, group, Input::Operator(OperatorRequest::TimeOut));
        }
        Ok(())
    }

    /// The groups whose running leader could hand over to this server, each with that leader.
    pub(super) fn possible_transfers(&self, to: ServerId) -> Vec<(GroupId, ServerId)> {
        let possible = |group: GroupId| {
            let status = self.elected_status(group);
            let leader = status.leader.filter(|leader| *leader != to && self.servers.is_up(*leader))?;
            status.members.contains(&to).then_some((group, leader))
        };
        self.catalogue.electing_groups().into_iter().filter_map(possible).collect()
    }

    pub(super) fn transfer_leadership(&mut self, to: ServerId) {
        for (group, leader) in self.possible_transfers(to) {
            self.with_instance(leader, group, Input::Operator(OperatorRequest::TransferTo(to)));
        }
    }

    /// Removes the leaving servers whose removal every group has committed.
    pub(super) fn finish_removals(&mut self) {
        while let Some(server) = self.held_by_unused_group().or_else(|| self.drained_and_free()) {
            self.decommission(server);
        }
        while let Some(place) = self.leaving.iter().position(|server| self.is_released(*server)) {
            let server = self.leaving[place];
            if self.settings.coordinators > 0 && self.servers.is_up(server) {
                if self.coordinators.best_informed().is_some_and(|node| !node.is_draining(server)) {
                    self.with_coordinators(|node, now, out| node.drain_server(now, server, out));
                }
                return;
            }
            self.decommission(server);
        }
    }

    fn drained_and_free(&self) -> Option<ServerId> {
        let is_member = |server: ServerId| {
            self.groups().into_iter().any(|group| self.membership(group).is_some_and(|members| members.has(server)))
        };
        self.drained.iter().copied().find(|server| !is_member(*server) && !self.has_last_copy(*server))
    }

    /// A leaving server that no file needs, but that a group without data can't let go because other servers are away.
    fn held_by_unused_group(&self) -> Option<ServerId> {
        if self.catalogue.adjustable_files().is_empty() {
            return None;
        }
        let mut leaving = self.servers.ids().filter(|server| !self.is_staying(*server)).peekable();
        leaving.peek()?;
        let main = self.group_status(MAIN_GROUP)?;
        let is_reachable = |server: &ServerId| self.is_reachable(*server) && self.can_store(*server);
        let peers =
            |server: ServerId| self.servers.ids().filter(move |other| *other != server && self.servers.is_up(*other));
        let is_connected = |server: ServerId| {
            self.servers.is_up(server)
                && (self.has_client(server) || peers(server).any(|other| !self.is_cut(server.into(), other.into())))
        };
        let has_cut_link = |server: ServerId| {
            is_connected(server)
                && peers(server).any(|other| is_connected(other) && self.is_cut(server.into(), other.into()))
        };
        let is_main_stuck = self.servers.ids().any(|server| has_cut_link(server) || self.has_faulty_disk(server))
            || match main.quorum {
                Some(quorum) => {
                    let usable = main.members.iter().filter(|voter| is_reachable(voter) && self.is_staying(**voter));
                    let has_leader = main.leader.is_some_and(|leader| self.can_commit(leader, MAIN_GROUP));
                    usable.count() < quorum || (!has_leader && !self.servers.ids().all(|server| is_reachable(&server)))
                }
                None => {
                    !self.staying_servers().all(|server| is_reachable(&server) && self.is_available(server))
                        || self.current_primary(MAIN_GROUP).is_none()
                }
            };
        let has_part = |server: ServerId, group: GroupId| {
            let Some(status) = self.group_status(group) else { return false };
            let is_settled = self.current_primary(group).is_some_and(|(leader, _)| match status.quorum {
                Some(_) => self.has_committed_configuration(leader, group),
                // A faulty disk may never finish erasing its part.
                None => self.has_faulty_disk(server) && !self.has_last_copy(server),
            });
            let may_be_elected = self.is_electing(group) && !self.is_election_stalled(group);
            may_be_elected
                || self.is_vote_awaited(server, group)
                || status.members.contains(&server)
                || (self.has_updates(server, group) && !is_settled)
        };
        let is_stuck = |group: GroupId| match self.catalogue.adjustable_file(group) {
            Some(file) => {
                self.is_destroyed(group)
                    && self.files_under_way().all(|other| other != file)
                    && !self.is_being_restored(file)
            }
            None => group == MAIN_GROUP && self.is_bypassed(group) && is_main_stuck,
        };
        let (stuck, others): (Vec<GroupId>, Vec<GroupId>) =
            self.groups().into_iter().partition(|group| is_stuck(*group));
        leaving.find(|server| !stuck.is_empty() && !others.iter().any(|group| has_part(*server, *group)))
    }

    fn is_vote_awaited(&self, server: ServerId, group: GroupId) -> bool {
        self.elects_leader(group)
            && self.catalogue.members(group).contains(&server)
            && self.is_regaining_majority(group)
    }

    fn is_released(&self, server: ServerId) -> bool {
        self.catalogue.electing_groups().into_iter().all(|group| {
            let status = self.elected_status(group);
            let has_part = if self.catalogue.is_adjustable(group) {
                self.has_entries(server, group)
            } else {
                self.servers.instance(server, group).is_some()
            };
            let is_settled = |leader| self.has_committed_configuration(leader, group);
            let is_awaited = self.is_vote_awaited(server, group);
            !is_awaited && !status.members.contains(&server) && (!has_part || status.leader.is_some_and(is_settled))
        })
    }

    pub(super) fn has_committed_configuration(&self, leader: ServerId, group: GroupId) -> bool {
        let instance = self.servers.instance(leader, group);
        let Some(log) = instance.and_then(Instance::consensus_log) else { return false };
        let Some(state) = instance.and_then(Instance::consensus_state) else { return false };
        let mut uncommitted = (state.commit_index + 1..=log.last().index).filter_map(|index| log.entry(index));
        !uncommitted.any(|entry| matches!(entry.kind, EntryKind::Configuration { .. }))
    }
}
