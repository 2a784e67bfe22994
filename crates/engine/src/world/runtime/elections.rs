//! Groups that elect their own leader: how they start, what their status is, and how operators intervene.

use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{Input, Instance, OperatorRequest, Voter};
use crate::sim::{GroupId, ServerId};
use crate::world::command::error::CommandError;
use crate::world::engine::World;
use crate::world::state::due::Due;

impl World {
    /// Records the first voters of a new group, and starts them.
    pub(crate) fn found_group(&mut self, group: GroupId) {
        if !self.cluster.elects_leader(group) {
            return;
        }
        let founder = |server: &ServerId| {
            Some(Voter { server: *server, disk: self.cluster.servers.get(*server)?.incarnation().disk })
        };
        let founders = self.cluster.catalogue.members(group).iter().filter_map(founder).collect();
        self.cluster.catalogue.set_founders(group, founders);
        let cause = self.log.cause();
        self.announce_members(group);
        self.log.set_cause(cause);
    }

    /// Tells the wanted members, and the servers that are no longer wanted, who should be in the group.
    pub(crate) fn announce_members(&mut self, group: GroupId) {
        let members = self.cluster.catalogue.members(group).to_vec();
        for id in self.cluster.servers.ids().collect::<Vec<_>>() {
            if members.contains(&id) || self.cluster.servers.instance(id, group).is_some() {
                self.on_members_changed(id, group);
            }
        }
    }

    /// A paused server learns of the change when it resumes, and one that is down when it starts.
    pub(crate) fn on_members_changed(&mut self, id: ServerId, group: GroupId) {
        if self
            .cluster
            .servers
            .get_mut(id)
            .is_some_and(|server| server.runs_or_defers(|| Due::MembersChanged { server: id, group }))
        {
            let members = self.cluster.catalogue.members(group).to_vec();
            self.with_instance(id, group, Input::Members(&members));
            if self.cluster.catalogue.has_quorums(group) {
                let fallbacks = self.cluster.catalogue.fallbacks(group).to_vec();
                self.with_instance(id, group, Input::Fallbacks(&fallbacks));
            }
        }
    }

    pub(super) fn force_timeout(&mut self, server: ServerId) -> Result<(), CommandError> {
        let mut groups = self.cluster.catalogue.electing_groups();
        groups.retain(|group| {
            let state = self.cluster.servers.instance(server, *group).and_then(Instance::consensus_state);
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
            let status = self.cluster.elected_status(group);
            let leader = status.leader.filter(|leader| *leader != to && self.cluster.servers.is_up(*leader))?;
            status.members.contains(&to).then_some((group, leader))
        };
        self.cluster.catalogue.electing_groups().into_iter().filter_map(possible).collect()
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
            if self.cluster.settings.coordinators > 0 && self.cluster.servers.is_up(server) {
                if self.cluster.coordinators.best_informed().is_some_and(|node| !node.is_draining(server)) {
                    self.with_coordinators(|node, now, out| node.drain_server(now, server, out));
                }
                return;
            }
            self.decommission(server);
        }
    }

    fn drained_and_free(&self) -> Option<ServerId> {
        let is_member = |server: ServerId| {
            self.cluster
                .groups()
                .into_iter()
                .any(|group| self.cluster.membership(group).is_some_and(|members| members.has(server)))
        };
        self.drained.iter().copied().find(|server| !is_member(*server) && !self.assessor().has_last_copy(*server))
    }

    /// A leaving server that no file needs, but that a group without data can't let go because other servers are away.
    fn held_by_unused_group(&self) -> Option<ServerId> {
        if self.cluster.catalogue.adjustable_files().is_empty() {
            return None;
        }
        let mut leaving = self.cluster.servers.ids().filter(|server| !self.is_staying(*server)).peekable();
        leaving.peek()?;
        let main = self.cluster.group_status(MAIN_GROUP)?;
        let is_reachable = |server: &ServerId| self.cluster.is_reachable(*server) && self.cluster.can_store(*server);
        let peers = |server: ServerId| {
            self.cluster.servers.ids().filter(move |other| *other != server && self.cluster.servers.is_up(*other))
        };
        let is_connected = |server: ServerId| {
            self.cluster.servers.is_up(server)
                && (self.cluster.has_client(server)
                    || peers(server).any(|other| !self.cluster.is_cut(server.into(), other.into())))
        };
        let has_cut_link = |server: ServerId| {
            is_connected(server)
                && peers(server).any(|other| is_connected(other) && self.cluster.is_cut(server.into(), other.into()))
        };
        let is_main_stuck =
            self.cluster.servers.ids().any(|server| has_cut_link(server) || self.cluster.has_faulty_disk(server))
                || match main.quorum {
                    Some(quorum) => {
                        let usable =
                            main.members.iter().filter(|voter| is_reachable(voter) && self.is_staying(**voter));
                        let has_leader = main.leader.is_some_and(|leader| self.cluster.can_commit(leader, MAIN_GROUP));
                        usable.count() < quorum
                            || (!has_leader && !self.cluster.servers.ids().all(|server| is_reachable(&server)))
                    }
                    None => {
                        !self.staying_servers().all(|server| is_reachable(&server) && self.cluster.is_available(server))
                            || self.cluster.current_primary(MAIN_GROUP).is_none()
                    }
                };
        let has_part = |server: ServerId, group: GroupId| {
            let Some(status) = self.cluster.group_status(group) else { return false };
            let is_settled = self.cluster.current_primary(group).is_some_and(|(leader, _)| match status.quorum {
                Some(_) => self.cluster.has_committed_configuration(leader, group),
                // A faulty disk may never finish erasing its part.
                None => self.cluster.has_faulty_disk(server) && !self.assessor().has_last_copy(server),
            });
            let may_be_elected = self.cluster.is_electing(group) && !self.cluster.is_election_stalled(group);
            may_be_elected
                || self.is_vote_awaited(server, group)
                || status.members.contains(&server)
                || (self.cluster.has_updates(server, group) && !is_settled)
        };
        let is_stuck = |group: GroupId| match self.cluster.catalogue.adjustable_file(group) {
            Some(file) => {
                self.cluster.is_destroyed(group)
                    && self.requests.files_under_way().all(|other| other != file)
                    && !self.is_being_restored(file)
            }
            None => group == MAIN_GROUP && self.cluster.is_bypassed(group) && is_main_stuck,
        };
        let (stuck, others): (Vec<GroupId>, Vec<GroupId>) =
            self.cluster.groups().into_iter().partition(|group| is_stuck(*group));
        leaving.find(|server| !stuck.is_empty() && !others.iter().any(|group| has_part(*server, *group)))
    }

    fn is_vote_awaited(&self, server: ServerId, group: GroupId) -> bool {
        self.cluster.elects_leader(group)
            && self.cluster.catalogue.members(group).contains(&server)
            && self.is_regaining_majority(group)
    }

    fn is_released(&self, server: ServerId) -> bool {
        self.cluster.catalogue.electing_groups().into_iter().all(|group| {
            let status = self.cluster.elected_status(group);
            let has_part = if self.cluster.catalogue.is_adjustable(group) {
                self.cluster.has_entries(server, group)
            } else {
                self.cluster.servers.instance(server, group).is_some()
            };
            let is_settled = |leader| self.cluster.has_committed_configuration(leader, group);
            let is_awaited = self.is_vote_awaited(server, group);
            !is_awaited && !status.members.contains(&server) && (!has_part || status.leader.is_some_and(is_settled))
        })
    }
}
