//! The evidence about a file whose writes no log orders. It comes from the disks alone.

use super::Assessor;
use super::evidence::{Deletion, FileEvidence, Holding, ServedBy, Share};
use crate::replication::{Copy, Roles, WriteOrder};
use crate::sim::{FileId, GroupId, ServerId};

impl Assessor<'_> {
    /// What the disks have of a file, optionally without the disk of one server.
    pub(super) fn evidence_on_disks(
        &self,
        file: FileId,
        group: GroupId,
        under_way: bool,
        without: Option<ServerId>,
    ) -> FileEvidence {
        let mut holdings = self.holdings(file, group);
        holdings.retain(|holding| Some(holding.server) != without);
        // A sibling that a client has deleted is not missing, even if no tombstone says so any more.
        for holding in &mut holdings {
            if let Share::Siblings(places) = &mut holding.share {
                let writes = (0..).zip(self.history.frontier(file));
                let deleted = writes.filter(|(_, write)| self.history.has_forgotten_deletion(file, **write));
                places.extend(deleted.map(|(place, _)| place));
            }
        }
        FileEvidence {
            acknowledged: self.history.last_acknowledged(file).map(|last| last.revision.version),
            writes: self.history.frontier(file).len(),
            deletion: self.deletion_on_disks(file, group, &holdings),
            under_way,
            holdings,
            paused: Vec::new(),
            served_by: ServedBy::Members { needed: 0 },
            readers: Vec::new(),
            corrupt_reader: None,
            ahead: Vec::new(),
            lost_before: self.history.overwritten_by_loss(file).to_vec(),
        }
    }

    fn deletion_on_disks(&self, file: FileId, group: GroupId, holdings: &[Holding]) -> Option<Deletion> {
        let last = self.history.last_acknowledged(file)?;
        let held = |holding: &Holding| {
            let server = holding.server;
            self.cluster.held_on_disk(server, group, file).committed().iter().map(move |copy| (server, copy))
        };
        let (values, tombstones): (Vec<_>, Vec<_>) =
            holdings.iter().flat_map(held).partition(|(_, copy)| copy.content.is_some());
        let are_concurrent = self.cluster.write_order(file) == WriteOrder::Concurrent;
        let vector = |(server, copy): &(ServerId, &Copy)| {
            self.cluster.servers.instance(*server, group)?.vector_on_disk(file, copy.version)
        };
        // The history forgets old writes, but the vectors on the disks still say which of them a deletion has seen.
        let is_deleted = |value: &(ServerId, &Copy)| {
            tombstones.iter().any(|tombstone| {
                self.history.descends_from(file, tombstone.1.revision(), value.1.revision())
                    || (self.cluster.servers.instance(tombstone.0, group))
                        .is_some_and(|site| site.has_replaced(file, value.1.revision()))
                    || (are_concurrent
                        && vector(tombstone).zip(vector(value)).is_some_and(|(later, earlier)| later.has_seen(earlier)))
            })
        };
        let is_current =
            |value: &(ServerId, &Copy)| !self.history.is_superseded(file, value.1.revision()) && !is_deleted(value);
        let has_shards = self.cluster.description(group).splits_files();
        let has_value = values
            .iter()
            .any(|value| is_current(value) && (!has_shards || self.requests.has_acknowledged(file, Some(value.1))));
        let has_tombstone =
            tombstones.iter().any(|(_, copy)| self.history.descends_from(file, copy.revision(), last.revision));
        // A tombstone doesn't suppress a concurrent value that it has not seen.
        let returned = values.iter().find(|value| tombstones.is_empty() || (are_concurrent && !is_deleted(value)));
        // A deletion outlasts its tombstones, unless a running member has a value that it can serve and spread again.
        let is_forgotten = || {
            let is_served = |value: &(ServerId, &Copy)| {
                self.cluster.catalogue.members(group).contains(&value.0)
                    && self.cluster.servers.is_up(value.0)
                    && !is_deleted(value)
            };
            self.history.frontier(file).iter().all(|write| self.history.has_forgotten_deletion(file, *write))
                && !values.iter().any(is_served)
        };
        match (last.deletes, has_value, returned) {
            (false, ..) => ((has_tombstone && !has_value) || is_forgotten()).then_some(Deletion::Untold),
            (true, true, _) => Some(Deletion::Rewritten),
            // Too few shards of an earlier version are left to bring it back.
            (true, false, Some((server, value)))
                if !has_shards && self.in_transit(file, group, &[last.revision]).is_empty() =>
            {
                Some(Deletion::Undone { server: *server, version: value.version })
            }
            (true, false, _) => Some(Deletion::Acknowledged),
        }
    }

    /// A file without a leader that would lose a write if a server left with its disk.
    pub fn file_that_needs(&self, server: ServerId) -> Option<FileId> {
        self.history.files().find(|file| {
            let Some(group) =
                self.cluster.catalogue.group(*file).filter(|group| !self.cluster.catalogue.has_single_log(*group))
            else {
                return false;
            };
            let is_intact =
                |without| self.evidence_on_disks(*file, group, true, without).assess(Roles::PRIMARY).0.is_intact();
            if is_intact(None) {
                return !is_intact(Some(server));
            }
            self.has_siblings(*file) && self.needs_disk(*file, group, server)
        })
    }
}
