//! Forced configurations. Each one starts a new cluster within a group, beside whatever is left of the old one.

use super::apply::CommandError;
use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{ConsensusLog, CopyCount, Epoch, Input, Instance, OperatorRequest};
use crate::sim::{GroupId, ServerId};
use crate::world::engine::World;
use crate::world::state::forcings::Forcings;

impl World {
    pub(super) fn force_configuration(&mut self, server: ServerId) -> Result<(), CommandError> {
        let mut groups = self.catalogue.electing_groups();
        groups.retain(|group| {
            let status = self.elected_status(*group);
            // A voter whose removal can never be committed may have the last copy.
            let is_stranded = (status.has_lost_quorum() && self.has_entries(server, *group))
                || self.left_behind(*group).contains(&server);
            let is_surplus_voter =
                self.catalogue.is_adjustable(*group) && (status.members.contains(&server) || is_stranded);
            self.catalogue.members(*group).contains(&server) || is_surplus_voter
        });
        let lacks_majority = |group: GroupId| self.votes(group).is_some_and(|votes| votes.running < votes.quorum);
        // Rescuing one file must not split the groups that are healthy.
        let is_rescue = groups.iter().any(|group| self.catalogue.is_adjustable(*group) && lacks_majority(*group));
        groups.retain(|group| lacks_majority(*group) || (!is_rescue && self.is_on_every_server(*group)));
        if groups.is_empty() {
            return Err(CommandError::NothingToForce(server));
        }
        let spared = self.spared_groups(server);
        groups.retain(|group| !spared.contains(group));
        if groups.is_empty() {
            let command = format!("force a configuration on {server}");
            let reason = format!("{server} lacks the files that need it, and another server has them");
            self.emit(EventKind::CommandRefused { command, reason });
            return Ok(());
        }
        self.force_groups(server, groups);
        Ok(())
    }

    fn is_on_every_server(&self, group: GroupId) -> bool {
        let wanted = self.catalogue.adjustable_file(group).and_then(|file| self.catalogue.wanted_copies(file));
        group == MAIN_GROUP || wanted == Some(CopyCount::EveryServer)
    }

    pub(super) fn force_groups(&mut self, server: ServerId, groups: Vec<GroupId>) {
        let cause = self.log.cause();
        let request = self.next_forcing();
        for group in groups {
            self.log.set_cause(cause);
            self.emit_as_cause(EventKind::ConfigurationForced { server, group });
            self.with_instance(server, group, Input::Operator(request));
        }
    }

    pub(super) fn next_forcing(&mut self) -> OperatorRequest {
        self.forcings.last_cluster_id += 1;
        let Forcings { last_cluster_id: cluster_id, highest_epoch: term } = self.forcings;
        OperatorRequest::ForceConfiguration { cluster_id, term }
    }

    pub(crate) fn cluster_of(&self, server: ServerId, group: GroupId) -> u32 {
        if !self.forcings.any() {
            return 0;
        }
        let instance = self.servers.instance(server, group);
        instance.and_then(Instance::consensus_log).map_or(0, ConsensusLog::cluster_id)
    }

    /// The newest cluster that still has a server. The status of the group is that of this cluster.
    pub(crate) fn current_cluster(&self, group: GroupId) -> u32 {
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
    pub(super) fn left_behind(&self, group: GroupId) -> Vec<ServerId> {
        let stay = self.older_logs(group).filter(|(_, log, is_voter)| *is_voter && log.last().index > 0);
        stay.map(|(server, ..)| server).collect()
    }

    /// Whether anything is left of an older cluster that could serve clients again.
    pub(crate) fn has_older_cluster(&self, group: GroupId) -> bool {
        self.older_logs(group).any(|(_, log, is_voter)| is_voter || log.last().index > 0)
    }

    /// The rank of an acknowledgement: of two conflicting writes, the one with the lower rank is lost. That is normally
    /// the epoch. Terms of different clusters can't be compared, so the current cluster's acks outrank every term.
    pub(super) fn ack_rank(&self, server: ServerId, group: GroupId, epoch: Epoch) -> Epoch {
        let is_current = self.forcings.any()
            && self.elects_leader(group)
            && self.cluster_of(server, group) == self.current_cluster(group);
        if is_current { Epoch(u64::from(u32::MAX) + self.now.as_micros()) } else { epoch }
    }
}
