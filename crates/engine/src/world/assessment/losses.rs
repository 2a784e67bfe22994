//! Which acknowledged writes are lost, and how many more disks could be.

use super::Assessor;
use crate::check::LostWrite;
use crate::replication::{Copy, Property, Revision};
use crate::sim::{FileId, GroupId, ServerId};

impl Assessor<'_> {
    /// The lost writes that no other acknowledged write has replaced.
    pub fn missing_writes(&self, file: FileId) -> Vec<LostWrite> {
        let Some(group) = self.cluster.catalogue.group(file) else { return Vec::new() };
        if !self.is_data_lost(file) {
            return Vec::new();
        }
        let frontier = self.history.frontier(file);
        let overwritten = self.pending_lost_updates(file);
        if !overwritten.is_empty() {
            return overwritten;
        }
        let is_missing = |write: &&Revision| {
            frontier.len() == 1
                || (!self.is_stored(file, group, **write, None) && self.in_transit(file, group, &[**write]).is_empty())
        };
        // If a retry of the last write survives, then the lost write is an earlier one.
        let lost = |write: &Revision| {
            let lacked = |copy: &Copy| self.history.lacked_predecessor(file, copy.revision(), *write);
            self.continuing_copies(file).into_iter().find_map(lacked).unwrap_or(*write)
        };
        frontier.iter().filter(is_missing).map(|write| self.history.as_lost(file, lost(write))).collect()
    }

    /// The current acknowledged writes that are gone, which a new write would hide.
    pub fn unstored_writes(&self, file: FileId) -> Vec<Revision> {
        let group = self.group_of(file);
        let is_deleted = self.history.last_acknowledged(file).is_some_and(|last| last.deletes);
        // A tombstone on some disk does not prove that the deletion still holds.
        let is_in_doubt = |write: &&Revision| is_deleted || !self.is_stored(file, group, **write, None);
        let mut missing: Vec<Revision> = self.history.frontier(file).iter().filter(is_in_doubt).copied().collect();
        if !missing.is_empty() && !self.is_data_lost(file) {
            missing.clear();
        }
        missing
    }

    /// Whether the disks have a write or a later one, even without the disk of one server.
    fn is_stored(&self, file: FileId, group: GroupId, write: Revision, without: Option<ServerId>) -> bool {
        let servers = || self.cluster.servers.instances_of(group).filter(|(server, _)| Some(*server) != without);
        if self.cluster.description(group).splits_files() {
            return self.have_together(servers().map(|(server, _)| server), group, file, write);
        }
        let has_log = self.cluster.description(group).has(Property::RebuildsFromLog);
        let has_it = |copy: &Copy| (has_log || !copy.is_corrupt()) && self.has_write(file, copy, write);
        servers().any(|(server, instance)| {
            instance.held_on_disk(file).all().iter().any(has_it) || self.has_only_in_log(server, group, file)
        })
    }

    /// Whether some file, or one of its concurrent writes, is intact only because of this server's disk.
    pub fn has_last_copy(&self, server: ServerId) -> bool {
        let cluster = self.cluster;
        self.history.files().any(|file| {
            let exists = self.history.last_acknowledged(file).is_some_and(|last| !last.deletes);
            let is_stale_elsewhere = |group| {
                cluster.servers.ids().any(|other| other != server && cluster.copy_on_disk(other, group, file).is_some())
            };
            cluster
                .catalogue
                .group(file)
                .is_some_and(|group| self.needs_disk(file, group, server) && (exists || is_stale_elsewhere(group)))
                && (self.has_siblings(file) || !self.is_data_lost(file))
        })
    }

    /// Whether a file has concurrent writes. The loss of one is no reason to give up the others.
    pub(super) fn has_siblings(&self, file: FileId) -> bool {
        self.history.frontier(file).len() > 1
    }

    pub fn needs_disk(&self, file: FileId, group: GroupId, server: ServerId) -> bool {
        let is_needed = |write: &Revision| {
            self.is_stored(file, group, *write, None) && !self.is_stored(file, group, *write, Some(server))
        };
        self.history.frontier(file).iter().any(is_needed)
    }

    pub fn losses_survived(&self) -> Option<usize> {
        let margin = |file: FileId| {
            self.history.last_acknowledged(file).filter(|last| !last.deletes)?;
            let group = self.cluster.catalogue.group(file)?;
            let frontier = self.history.frontier(file);
            // Concurrent writes may be on different servers, and each of them has to survive.
            let holders = |write: &Revision| {
                let has_it = |server: &ServerId| self.have_together([*server].into_iter(), group, file, *write);
                self.cluster.servers.ids().filter(has_it).count()
            };
            let fewest = if frontier.len() > 1 { frontier.iter().map(holders).min()? } else { self.fresh_copies(file) };
            Some(fewest.saturating_sub(self.cluster.description(group).holders_needed()))
        };
        self.history.files().filter_map(margin).min()
    }
}
