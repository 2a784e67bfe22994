//! Who leads a group, and who its members are.

use super::ClusterState;
use crate::replication::{GroupStatus, Instance, Membership, majority};
use crate::sim::{GroupId, NodeId, ServerId};

/// The voters of a group that decides by majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Votes {
    /// How many are running.
    pub running: usize,
    /// How many still have their disks.
    pub left: usize,
    /// How many make a majority.
    pub quorum: usize,
}

impl ClusterState {
    pub fn membership(&self, group: GroupId) -> Option<&Membership> {
        self.coordinators.best_informed()?.membership(group).map(AsRef::as_ref)
    }

    pub fn group_status(&self, group: GroupId) -> Option<GroupStatus> {
        if self.elects_leader(group) {
            Some(self.elected_status(group))
        } else {
            self.membership(group).map(GroupStatus::from)
        }
    }

    pub fn fixed_members(&self, group: GroupId) -> Vec<ServerId> {
        let exists = |server: &ServerId| self.servers.get(*server).is_some();
        self.catalogue.members(group).iter().copied().filter(exists).collect()
    }

    pub fn votes(&self, group: GroupId) -> Option<Votes> {
        let status = self.group_status(group)?;
        let running = status.members.iter().filter(|server| self.servers.is_up(**server)).count();
        Some(Votes { running, left: status.members.len(), quorum: status.quorum? })
    }

    /// The primary that the coordinator named or the members elected, if it is up and knows it.
    pub fn current_primary(&self, group: GroupId) -> Option<(ServerId, &Instance)> {
        if self.is_electing(group) {
            return None;
        }
        let status = self.group_status(group)?;
        let id = status.leader?;
        let server = self.servers.get(id).filter(|server| server.is_up())?;
        let instance = server.instance(group)?;
        let rank = instance.rank()?;
        (rank.is_primary && rank.epoch == status.epoch).then_some((id, instance))
    }

    pub fn is_working_primary(&self, server: ServerId, group: GroupId) -> bool {
        let leads =
            |instance: &Instance| instance.rank().is_some_and(|rank| rank.is_primary) && !instance.has_stepped_down();
        if !self.servers.is_up(server) || !self.servers.instance(server, group).is_some_and(leads) {
            return false;
        }
        if self.elects_leader(group) {
            return self.reaches_most_voters(server, group);
        }
        let nodes = self.coordinators.ids().map(NodeId::Coordinator);
        let reached = nodes.filter(|node| !self.network.is_cut(server.into(), *node)).count();
        reached >= majority(self.coordinators.ids().count())
    }

    /// Whether a server believes that it leads a group.
    pub fn claims_to_lead(&self, server: ServerId, group: GroupId) -> bool {
        self.servers.instance(server, group).and_then(Instance::rank).is_some_and(|rank| rank.is_primary)
    }

    pub fn reader(&self, group: GroupId) -> Option<ServerId> {
        let primary = self.membership(group)?.primary?;
        self.coordinators.best_informed()?.reader(group).filter(|reader| *reader != primary)
    }

    pub fn answering(&self, group: GroupId, any_member: bool) -> Vec<ServerId> {
        let Some(kind) = self.catalogue.protocol(group) else { return Vec::new() };
        let Some(status) = self.group_status(group) else { return self.catalogue.members(group).to_vec() };
        if any_member || kind.all_answer() { status.members } else { status.leader.into_iter().collect() }
    }

    pub fn is_electing(&self, group: GroupId) -> bool {
        if self.elects_leader(group) {
            return self.elected_status(group).leader.is_none();
        }
        self.coordinators.best_informed().is_some_and(|node| node.is_electing(group))
    }

    pub fn waits_for_operator(&self, group: GroupId) -> bool {
        self.coordinators.best_informed().is_some_and(|node| node.waits_for_operator(group))
    }

    pub fn only_candidate(&self, group: GroupId) -> Option<ServerId> {
        self.coordinators.best_informed()?.only_candidate(group)
    }

    pub fn is_election_stalled(&self, group: GroupId) -> bool {
        self.coordinators.best_informed().is_some_and(|node| node.is_election_stalled(group))
    }

    pub fn is_failover_deferred(&self) -> bool {
        self.coordinators
            .running()
            .filter_map(|node| self.coordinators.get(node))
            .any(crate::replication::Coordinator::defers_failover)
    }

    pub fn is_repairing(&self) -> bool {
        let has_learner = |group: GroupId| {
            let status = self.elected_status(group);
            status.leader.is_some() && status.joining.iter().any(|server| self.servers.is_up(*server))
        };
        self.catalogue.electing_groups().into_iter().any(has_learner)
            || self.coordinators.best_informed().is_some_and(|node| {
                node.groups().any(|(_, membership)| {
                    !membership.joining.is_empty()
                        && !self.settings.policy.control.is_in_sync_set_full(membership.in_sync.len())
                })
            })
    }
}
