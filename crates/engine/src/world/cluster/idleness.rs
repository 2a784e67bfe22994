//! Whether a group can do without its heartbeats.

use super::ClusterState;
use crate::replication::{ConsensusRole, Copy, GroupStatus, Instance};
use crate::sim::{GroupId, NodeId, ServerId};
use crate::world::status::ServerStatus;

impl ClusterState {
    pub fn may_go_quiet(&self, leader: ServerId, group: GroupId) -> bool {
        let Some(chosen) = self.catalogue.assigned(group) else { return false };
        let Some(status) = self.group_status(group) else { return false };
        let is_away = |server: &ServerId| {
            !self.servers.is_up(*server) || (*server != leader && self.is_cut(leader.into(), (*server).into()))
        };
        let holders = self.servers.ids().filter(|server| chosen.contains(server) || self.has_updates(*server, group));
        let (away, present): (Vec<ServerId>, Vec<ServerId>) = holders.partition(is_away);
        // Nothing can tell a server that is cut off or paused to stop its election timer.
        let has_timers = |server: &ServerId| {
            self.servers
                .get(*server)
                .is_some_and(|found| matches!(found.status(), ServerStatus::Up | ServerStatus::Paused))
        };
        if self.elects_leader(group) && away.iter().any(has_timers) {
            return false;
        }
        self.current_primary(group).is_some_and(|(current, instance)| current == leader && instance.waiting().is_none())
            && self.is_working_primary(leader, group)
            && present.iter().all(|server| chosen.contains(server) && status.members.contains(server))
            && self.has_final_members(leader, group, &status, &present)
            && present.iter().all(|server| self.matches_leader(*server, leader, group))
            && self.have_good_links(&present)
    }

    fn has_final_members(&self, leader: ServerId, group: GroupId, status: &GroupStatus, present: &[ServerId]) -> bool {
        if let Some(log) = self.consensus_log(leader, group) {
            let wanted = self.catalogue.members(group);
            return log.voters().iter().all(|voter| wanted.contains(&voter.server))
                && self.consensus_state(leader, group).is_some_and(|state| state.commit_index == log.last().index);
        }
        status.servers().all(|server| present.contains(&server))
            && self.membership(group).is_some_and(|membership| membership.departed.is_empty())
    }

    fn matches_leader(&self, server: ServerId, leader: ServerId, group: GroupId) -> bool {
        let Some(file) = self.catalogue.adjustable_file(group) else { return false };
        let log_end = |id| self.log_end(id, group);
        let commit_index = |id| self.consensus_state(id, group).map(|state| state.commit_index);
        let stored = self.copy_on_disk(server, group, file);
        let role = self.consensus_state(server, group).map(|state| state.role);
        // A restarted member of a chain learns its place only after a ping.
        let knows_place = |id| self.servers.instance(id, group).and_then(Instance::station).is_some();
        log_end(server) == log_end(leader)
            && knows_place(server) == knows_place(leader)
            && commit_index(server) == commit_index(leader)
            && self.epoch_of(server, group) == self.epoch_of(leader, group)
            && matches!(role, None | Some(ConsensusRole::Leader | ConsensusRole::Follower))
            && !self.servers.instance(server, group).is_some_and(Instance::has_unsynced)
            && self.copy_shown(server, group, file).map(Copy::revision) == stored.map(Copy::revision)
    }

    fn have_good_links(&self, servers: &[ServerId]) -> bool {
        let is_good = |from: NodeId, to: NodeId| from == to || self.network.is_healthy(from, to);
        servers.iter().all(|from| servers.iter().all(|to| is_good((*from).into(), (*to).into())))
    }
}
