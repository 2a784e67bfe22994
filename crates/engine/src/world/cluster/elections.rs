//! The status of a group that elects its own leader, which no single server knows.
//!
//! Each forced configuration starts a new cluster within the group, beside whatever is left of the old one.

use super::ClusterState;
use crate::replication::{ConsensusLog, EntryKind, Epoch, GroupStatus, Instance, Voter, majority};
use crate::sim::{GroupId, ServerId, Time};

impl ClusterState {
    /// No single server knows this: a leader counts only until a majority has moved to a later term.
    pub fn elected_status(&self, group: GroupId) -> GroupStatus {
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

    /// The voters in a server's newest configuration.
    fn voters_of<'a>(&'a self, group: GroupId, instance: Option<&'a Instance>) -> &'a [Voter] {
        let voters = instance.and_then(Instance::consensus_log).map(ConsensusLog::voters);
        voters.filter(|voters| !voters.is_empty()).unwrap_or_else(|| self.catalogue.founders(group))
    }

    /// Whether the voter's server is in the cluster and still has that disk.
    pub fn has_disk(&self, group: GroupId, voter: Voter) -> bool {
        let server = self.servers.get(voter.server);
        server.is_some_and(|server| [Voter::ANY_DISK, server.incarnation_in(group).disk].contains(&voter.disk))
    }

    /// The highest epoch that a server has seen, whether it is up or down.
    pub fn epoch_of(&self, server: ServerId, group: GroupId) -> Epoch {
        let epoch = |instance: &Instance| instance.rank().map_or_else(|| instance.epoch_on_disk(), |rank| rank.epoch);
        self.servers.instance(server, group).map_or_default(epoch)
    }

    /// The voters that would still accept this server as the leader of its term, and how many it needs.
    pub fn supporters(&self, leader: ServerId, group: GroupId) -> (Vec<ServerId>, usize) {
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
    pub fn reaches_most_voters(&self, leader: ServerId, group: GroupId) -> bool {
        self.reaches_most(leader, group, |server| self.servers.is_up(server))
    }

    /// Whether a majority of the voters is connected to this server, and can store its entries.
    pub fn can_commit(&self, leader: ServerId, group: GroupId) -> bool {
        self.reaches_most(leader, group, |server| self.can_store(server))
    }

    fn reaches_most(&self, leader: ServerId, group: GroupId, is_fit: impl Fn(ServerId) -> bool) -> bool {
        let voters = self.voters_of(group, self.servers.instance(leader, group));
        let is_reached = |voter: &&Voter| {
            self.has_disk(group, **voter) && is_fit(voter.server) && !self.is_cut(leader.into(), voter.server.into())
        };
        voters.iter().filter(is_reached).count() >= majority(voters.len())
    }

    pub fn has_committed_configuration(&self, leader: ServerId, group: GroupId) -> bool {
        let instance = self.servers.instance(leader, group);
        let Some(log) = instance.and_then(Instance::consensus_log) else { return false };
        let Some(state) = instance.and_then(Instance::consensus_state) else { return false };
        let mut uncommitted = (state.commit_index + 1..=log.last().index).filter_map(|index| log.entry(index));
        !uncommitted.any(|entry| matches!(entry.kind, EntryKind::Configuration { .. }))
    }

    pub fn cluster_of(&self, server: ServerId, group: GroupId) -> u32 {
        if !self.forcings.any() {
            return 0;
        }
        let instance = self.servers.instance(server, group);
        instance.and_then(Instance::consensus_log).map_or(0, ConsensusLog::cluster_id)
    }

    /// The newest cluster that still has a server. The status of the group is that of this cluster.
    pub fn current_cluster(&self, group: GroupId) -> u32 {
        if !self.forcings.any() {
            return 0;
        }
        self.servers.instances_of(group).map(|(server, _)| self.cluster_of(server, group)).max().unwrap_or(0)
    }

    /// The servers of older clusters, each with its log and whether that makes it a voter.
    fn older_logs(&self, group: GroupId) -> impl Iterator<Item = (ServerId, &dyn ConsensusLog, bool)> {
        let current = self.current_cluster(group);
        self.servers.instances_of(group).filter_map(move |(server, instance)| {
            let log = instance.consensus_log().filter(|log| log.cluster_id() < current)?;
            Some((server, log, log.voters().iter().any(|voter| voter.server == server && self.has_disk(group, *voter))))
        })
    }

    /// The voters of older clusters that have entries. They don't join the current cluster until they are wiped.
    pub fn left_behind(&self, group: GroupId) -> Vec<ServerId> {
        let stay = self.older_logs(group).filter(|(_, log, is_voter)| *is_voter && log.last().index > 0);
        stay.map(|(server, ..)| server).collect()
    }

    /// Whether anything is left of an older cluster that could serve clients again.
    pub fn has_older_cluster(&self, group: GroupId) -> bool {
        self.older_logs(group).any(|(_, log, is_voter)| is_voter || log.last().index > 0)
    }

    /// The rank of an acknowledgement: of two conflicting writes, the one with the lower rank is lost. That is normally
    /// the epoch. Terms of different clusters can't be compared, so the current cluster's acks outrank every term.
    pub fn ack_rank(&self, server: ServerId, group: GroupId, epoch: Epoch, now: Time) -> Epoch {
        let is_current = self.forcings.any()
            && self.elects_leader(group)
            && self.cluster_of(server, group) == self.current_cluster(group);
        if is_current { Epoch(u64::from(u32::MAX) + now.as_micros()) } else { epoch }
    }
}
