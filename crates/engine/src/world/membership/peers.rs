//! What a file without a leader waits for: one with a single copy, with quorums, or with several primaries.

use super::Planner;
use super::advice::{Blocker, Intervention};
use super::choice::Candidate;
use super::progress::{Stall, bring_back, one_more_of};
use crate::replication::{Copy, GroupPlacement};
use crate::sim::{FileId, GroupId, NodeId, ServerId};

impl Planner<'_> {
    pub(super) fn stall_of_peers(&self, file: FileId, group: GroupId) -> Option<Stall> {
        let servers = self.all_candidates(Some(file));
        if self.has_lost_its_server(file, group) {
            let has_tombstone = |server: &&Candidate| self.cluster.copy_on_disk(server.id, group, file).is_some();
            if let Some(intervention) = servers.iter().filter(has_tombstone).find_map(bring_back) {
                return Some(Stall { blocker: Blocker::Unreadable, intervention });
            }
            let intervention = one_more_of(servers.iter().filter(|server| self.is_staying(server.id)))?;
            return Some(Stall { blocker: Blocker::NoQuorum(1), intervention });
        }
        let members = self.cluster.catalogue.members(group);
        let is_member = |server: &&Candidate| members.contains(&server.id);
        let holder = servers
            .iter()
            .find_map(|server| bring_back(server).filter(|_| self.has_unique_data(file, group, server.id)));
        let links = self.has_cut_peers(group).then_some(Intervention::RestoreLinks);
        let blocker = if !self.has_write_quorum(group) {
            Blocker::NoQuorum(self.write_quorum(group))
        } else if self.assessor.is_unreadable(file) {
            Blocker::Unreadable
        } else {
            let blocked = servers.iter().filter(is_member).filter(|server| server.is_blocked()).find_map(bring_back);
            return Some(Stall { blocker: Blocker::BlockedReplica, intervention: holder.or(blocked).or(links)? });
        };
        let repair = holder.or_else(|| servers.iter().filter(is_member).find_map(bring_back)).or(links);
        Some(Stall { blocker, intervention: repair.or_else(|| self.replace_killed_peer(group, &servers))? })
    }

    fn write_quorum(&self, group: GroupId) -> usize {
        self.cluster.description(group).quorums().map_or(1, |quorums| quorums.write)
    }

    pub(super) fn has_write_quorum(&self, group: GroupId) -> bool {
        !self.write_coordinators(group).is_empty()
    }

    /// Whether a server has a write that still counts, and that the usable members lack.
    fn has_unique_data(&self, file: FileId, group: GroupId, server: ServerId) -> bool {
        let cluster = self.cluster;
        let usable = || cluster.catalogue.members(group).iter().copied().filter(|id| cluster.is_reachable(*id));
        let mut writes = cluster.held_on_disk(server, group, file).committed().iter().map(Copy::revision);
        if cluster.keeps_unseen_updates(file) {
            let sites = || usable().filter_map(|id| cluster.servers.instance(id, group));
            return writes.any(|write| !sites().any(|site| site.has_applied(write.write.operation)));
        }
        writes.any(|write| {
            !self.assessor.history.is_superseded(file, write)
                && !self.assessor.history.has_forgotten_deletion(file, write)
                && !self.assessor.have_together(usable(), group, file, write)
        })
    }

    fn has_cut_peers(&self, group: GroupId) -> bool {
        let is_peer = |node| matches!(node, NodeId::Server(id) if self.cluster.servers.is_up(id) && self.cluster.servers.instance(id, group).is_some());
        self.cluster.network.cuts().any(|(from, to)| is_peer(from) && is_peer(to))
    }

    /// A killed server's shards move to a spare by themselves. It keeps any other place until it is removed.
    fn replace_killed_peer(&self, group: GroupId, servers: &[Candidate]) -> Option<Intervention> {
        let members = self.cluster.catalogue.members(group);
        let killed = members.iter().copied().find(|server| self.cluster.is_killed(*server))?;
        let spare =
            one_more_of(servers.iter().filter(|server| !members.contains(&server.id) && self.is_staying(server.id)));
        if spare.is_some() || self.cluster.description(group).splits_files() {
            return spare;
        }
        Some(if self.check_removal(killed).is_ok() {
            Intervention::RemoveKilled(killed)
        } else {
            Intervention::AddServer
        })
    }

    /// Without a coordinator, nobody takes a killed server off the ring, even if a file is down to its last copy.
    pub(super) fn vacancy_on_ring(&self, file: FileId, group: GroupId) -> Option<Stall> {
        let cluster = self.cluster;
        let spec = cluster.catalogue.spec(group)?;
        let repairs_itself = spec.protocol.is_managed() || cluster.description(group).splits_files();
        if repairs_itself
            || !matches!(spec.placement, GroupPlacement::Ring { .. })
            || self.assessor.fresh_copies(file) != 1
        {
            return None;
        }
        let intervention = self.replace_killed_peer(group, &self.all_candidates(Some(file)))?;
        matches!(intervention, Intervention::RemoveKilled(_))
            .then_some(Stall { blocker: Blocker::MissingCopy, intervention })
    }

    /// The members that a client reaches, and that can store a write on enough servers.
    pub fn write_coordinators(&self, group: GroupId) -> Vec<ServerId> {
        let can_store = |server: &ServerId| self.cluster.can_store(*server);
        let mut sets = self.assessor.reachable_sets(group);
        sets.retain(|asked| asked.iter().copied().filter(can_store).count() >= self.write_quorum(group));
        sets.iter().filter_map(|asked| asked.first().copied()).filter(can_store).collect()
    }
}
