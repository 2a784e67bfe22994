//! Which acknowledged writes are lost, and how many more disks could be.

use super::rows::Verdict;
use crate::check::{Claim, LostWrite, Oracle as _, Statement};
use crate::replication::{Copy, Property, Revision};
use crate::say;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::engine::World;

impl World {
    /// The acknowledged write that the ledger calls lost: the first that another write replaced, or else a current one.
    #[must_use]
    pub fn lost_write(&self, file: FileId) -> Option<LostWrite> {
        let missing = || self.missing_writes(file).first().copied();
        match self.earlier_losses(file).first().copied() {
            // At sites, the dropped write may be all that is left.
            Some(lost)
                if lost.outranked_by.is_some()
                    && self
                        .cluster
                        .catalogue
                        .group(file)
                        .is_some_and(|group| !self.cluster.catalogue.has_single_log(group)) =>
            {
                missing().or(Some(lost))
            }
            lost => lost.or_else(missing),
        }
    }

    /// Every acknowledged write of a file that is lost, in the order in which the losses were recorded.
    #[must_use]
    pub fn lost_writes(&self, file: FileId) -> Vec<LostWrite> {
        let mut lost = self.earlier_losses(file).into_owned();
        for missing in self.missing_writes(file) {
            if lost.iter().all(|known| known.operation != missing.operation) {
                lost.push(missing);
            }
        }
        lost
    }

    /// The lost writes that no other acknowledged write has replaced.
    fn missing_writes(&self, file: FileId) -> Vec<LostWrite> {
        let Some(group) = self.cluster.catalogue.group(file) else { return Vec::new() };
        if !self.is_data_lost(file) {
            return Vec::new();
        }
        let frontier = self.requests.history().frontier(file);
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
            let lacked = |copy: &Copy| self.requests.history().lacked_predecessor(file, copy.revision(), *write);
            self.continuing_copies(file).into_iter().find_map(lacked).unwrap_or(*write)
        };
        frontier.iter().filter(is_missing).map(|write| self.requests.history().as_lost(file, lost(write))).collect()
    }

    /// Records which acknowledged writes are missing, before a new write hides that.
    pub(crate) fn mark_missing_writes(&mut self, file: FileId) {
        let Some(group) = self.cluster.catalogue.group(file) else { return };
        let is_deleted = self.requests.history().last_acknowledged(file).is_some_and(|last| last.deletes);
        // A tombstone on some disk does not prove that the deletion still holds.
        let is_in_doubt = |write: &&Revision| is_deleted || !self.is_stored(file, group, **write, None);
        let mut missing: Vec<Revision> =
            self.requests.history().frontier(file).iter().filter(is_in_doubt).copied().collect();
        if !missing.is_empty() && !self.is_data_lost(file) {
            missing.clear();
        }
        self.requests.mark_missing(file, &missing);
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

    /// Whether some file that the coordinator manages is intact only because of this server's disk.
    pub(crate) fn has_last_copy(&self, server: ServerId) -> bool {
        self.requests.history().files().any(|file| {
            let exists = self.requests.history().last_acknowledged(file).is_some_and(|last| !last.deletes);
            let is_stale_elsewhere = |group| {
                self.cluster
                    .servers
                    .ids()
                    .any(|other| other != server && self.cluster.copy_on_disk(other, group, file).is_some())
            };
            self.cluster.catalogue.group(file).is_some_and(|group| {
                self.cluster.is_appointed(group)
                    && self.needs_disk(file, group, server)
                    && (exists || is_stale_elsewhere(group))
            }) && !self.is_data_lost(file)
        })
    }

    pub(crate) fn needs_disk(&self, file: FileId, group: GroupId, server: ServerId) -> bool {
        let is_needed = |write: &Revision| {
            self.is_stored(file, group, *write, None) && !self.is_stored(file, group, *write, Some(server))
        };
        self.requests.history().frontier(file).iter().any(is_needed)
    }

    /// What one more failure could do to a file that is at risk, as a sentence; none for any other file.
    #[must_use]
    pub fn risk(&self, file: FileId) -> Option<Statement> {
        let group = self.cluster.catalogue.group(file)?;
        let name = Statement::quote(self.cluster.file_name(file));
        let (Verdict::AtRisk, reason) = self.ledger_reason(file) else { return None };
        let needs = |server| self.needs_disk(file, group, server);
        let is_in_memory = reason.claims().any(|claim| matches!(claim, Claim::InMemory(_)));
        Some(if !is_in_memory && self.cluster.servers.instances_of(group).any(|(server, _)| needs(server)) {
            say![Claim::CouldLose, "One more failure could lose ", name, "."]
        } else if reason.claims().any(|claim| *claim == Claim::CouldBlock) {
            say![Claim::CouldBlock, "One more failure could make ", name, " unreadable."]
        } else {
            say![name, " is at risk."]
        })
    }

    /// How many disks can be lost now, whichever they are, without losing an acknowledged file; none without such a file.
    #[must_use]
    pub fn losses_survived(&self) -> Option<usize> {
        let margin = |file: FileId| {
            self.requests.history().last_acknowledged(file).filter(|last| !last.deletes)?;
            let group = self.cluster.catalogue.group(file)?;
            let frontier = self.requests.history().frontier(file);
            // Concurrent writes may be on different servers, and each of them has to survive.
            let holders = |write: &Revision| {
                let has_it = |server: &ServerId| self.have_together([*server].into_iter(), group, file, *write);
                self.cluster.servers.ids().filter(has_it).count()
            };
            let fewest = if frontier.len() > 1 { frontier.iter().map(holders).min()? } else { self.fresh_copies(file) };
            Some(fewest.saturating_sub(self.cluster.description(group).holders_needed()))
        };
        self.requests.history().files().filter_map(margin).min()
    }
}
