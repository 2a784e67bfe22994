//! What each server stores.

use super::ClusterState;
use crate::replication::{ConsensusLog, ConsensusState, Copy, Held, Incarnation, Position};
use crate::sim::{FileId, GroupId, ServerId};

impl ClusterState {
    pub fn copy_on_disk(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy> {
        self.servers.instance(server, group)?.copy_on_disk(file)
    }

    pub fn held_on_disk(&self, server: ServerId, group: GroupId, file: FileId) -> Held<'_> {
        self.servers.instance(server, group).map_or(Held::Copy(None), |instance| instance.held_on_disk(file))
    }

    pub fn copy_in_memory(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy> {
        self.servers.instance(server, group).filter(|instance| instance.is_started())?.files()?.get(&file)
    }

    pub fn copy_shown(&self, server: ServerId, group: GroupId, file: FileId) -> Option<&Copy> {
        self.servers.instance(server, group)?.copy_shown(file)
    }

    pub fn disks_with(&self, file: FileId, is_wanted: impl Fn(&Copy) -> bool) -> Vec<ServerId> {
        let instances = self.catalogue.group(file).into_iter().flat_map(|group| self.servers.instances_of(group));
        let holders = instances.filter(|(_, instance)| instance.held_on_disk(file).committed().iter().any(&is_wanted));
        holders.map(|(server, _)| server).collect()
    }

    pub fn has_known_disk(&self, server: ServerId, group: GroupId) -> bool {
        let named = self.membership(group);
        let named = named.map_or(Incarnation::FIRST, |membership| membership.incarnation_of(server));
        self.servers.get(server).is_some_and(|server| server.incarnation().disk == named.disk)
    }

    pub fn log_end(&self, server: ServerId, group: GroupId) -> Option<Position> {
        self.servers.instance(server, group)?.log_end()
    }

    /// Whether a server has any of a group's log, in its memory or on its disk.
    pub fn has_updates(&self, server: ServerId, group: GroupId) -> bool {
        let Some(instance) = self.servers.instance(server, group) else { return false };
        instance.log_end().max(instance.log_end_on_disk()).is_some_and(|end| end.index > 0)
    }

    pub fn has_entries(&self, server: ServerId, group: GroupId) -> bool {
        self.consensus_log(server, group).is_some_and(|log| log.last().index > 0)
    }

    /// Whether no server has anything of an adjustable file, so that there is none to wait for.
    pub fn is_destroyed(&self, group: GroupId) -> bool {
        self.catalogue.is_adjustable(group)
            && !self.servers.instances_of(group).any(|(server, _)| self.has_updates(server, group))
    }

    pub fn consensus_state(&self, server: ServerId, group: GroupId) -> Option<ConsensusState> {
        self.servers.instance(server, group)?.consensus_state()
    }

    pub fn consensus_log(&self, server: ServerId, group: GroupId) -> Option<&dyn ConsensusLog> {
        self.servers.instance(server, group)?.consensus_log()
    }
}
