//! Reads what the servers have committed into the backups' journal, whether or not its writer got an answer.

use crate::replication::{Copy, Held, Revision, WriteOrder};
use crate::sim::{Content, FileId, GroupId, OperationId, ServerId};
use crate::world::engine::World;
use crate::world::state::backup::journal::Reading;
use crate::world::state::backup::store::Backup;

impl World {
    /// A server has logged a change, which may be committed at any time from now on.
    pub(super) fn watch_for_commit(&mut self, file: FileId) {
        if !self.backups.all.is_empty() {
            self.backups.in_doubt.insert(file);
        }
    }

    /// No server has the whole content of a split file, and its client is about to forget it.
    pub(super) fn keep_failed_write(&mut self, operation: OperationId, file: FileId) {
        let is_split =
            self.cluster.catalogue.group(file).is_some_and(|group| self.cluster.description(group).splits_files());
        if is_split
            && !self.backups.all.is_empty()
            && let Some(content) = self.requests.written_by(operation).cloned()
        {
            self.backups.failed_writes.insert(operation, content);
        }
    }

    /// A log has to know when each change was committed, so it looks often, but only at the files that may have one.
    pub(super) fn log_commits(&mut self) {
        if self.backups.in_doubt.is_empty() || !self.backups.all.iter().any(Backup::has_log) {
            return;
        }
        for file in self.backups.in_doubt.clone() {
            self.record_commits(file, Reading::Changes);
            let acknowledged = self.requests.history().frontier(file);
            if self.requests.history().revisions(file).all(|write| acknowledged.contains(&write)) {
                self.backups.in_doubt.remove(&file);
            }
        }
    }

    pub(super) fn record_commits(&mut self, file: FileId, reading: Reading) {
        let Some(group) = self.cluster.catalogue.group(file).filter(|_| !self.is_being_restored(file)) else { return };
        let is_source = |server: &ServerId| {
            self.cluster.servers.is_up(*server)
                && self.backups.all.iter().any(|backup| self.reaches_place(*server, backup.settings.place))
        };
        let sources: Vec<ServerId> =
            self.cluster.servers.instances_of(group).map(|(id, _)| id).filter(is_source).collect();
        let heads = self.committed(file, group, &sources);
        if heads.is_empty() {
            return;
        }
        let sites = sources.iter().filter_map(|server| self.cluster.servers.instance(*server, group));
        let logs: Vec<_> = sites.filter_map(|site| site.crdt_update(file)).collect();
        self.backups.journal.merge(file, &logs, reading);
        let discarded = self.discarded_by(file, &heads);
        let mut acknowledged = self.requests.history().frontier(file).to_vec();
        acknowledged.retain(|write| discarded.iter().all(|lost| lost.operation != write.write.operation));
        self.backups.journal.push_committed(self.now, file, &heads, &acknowledged);
    }

    pub(crate) fn committed(&self, file: FileId, group: GroupId, sources: &[ServerId]) -> Vec<Copy> {
        if self.cluster.catalogue.has_single_log(group) || self.cluster.write_order(file) == WriteOrder::Unknown {
            self.committed_in_log(file, group, sources).cloned().into_iter().collect()
        } else {
            self.committed_on_disks(file, group, sources)
        }
    }

    /// What a read returns. While no server answers reads, it is the oldest state that a new leader may have.
    fn committed_in_log(&self, file: FileId, group: GroupId, sources: &[ServerId]) -> Option<&Copy> {
        let reader =
            self.cluster.current_primary(group).map(|(leader, _)| self.cluster.reader(group).unwrap_or(leader));
        let reader = reader.filter(|reader| sources.contains(reader));
        let asked = || sources.iter().copied().filter(|server| reader.is_none_or(|reader| reader == *server));
        let is_current = |copy: &&Copy| {
            self.requests.has_acknowledged(file, Some(copy))
                || self.requests.history().began_after_deletion(file, copy.revision())
        };
        let shown = asked().filter_map(|server| self.cluster.copy_shown(server, group, file)).filter(is_current);
        let oldest = shown.min_by_key(|copy| copy.version).filter(|copy| !copy.is_corrupt())?;
        // A new leader shows a committed write only once it has committed an entry of its own.
        let is_hidden =
            |head: Revision| head.version > oldest.version && self.assessor().have_together(asked(), group, file, head);
        (!self.backups.journal.heads(file).any(is_hidden)).then_some(oldest)
    }

    /// What a read of all these disks returns. It is empty if they lack an acknowledged write.
    fn committed_on_disks(&self, file: FileId, group: GroupId, sources: &[ServerId]) -> Vec<Copy> {
        let held = sources.iter().map(|server| self.cluster.held_on_disk(*server, group, file));
        let is_whole = |copy: &&Copy| {
            !copy.is_corrupt()
                && !self.requests.history().is_superseded(file, copy.revision())
                && self.assessor().have_together(sources.iter().copied(), group, file, copy.revision())
        };
        let mut copies: Vec<&Copy> = held.flat_map(Held::committed).filter(is_whole).collect();
        copies.sort_by_key(|copy| copy.revision());
        copies.dedup_by_key(|copy| copy.revision());
        let stored: Vec<Revision> = copies.iter().map(|copy| copy.revision()).collect();
        let is_stored = |write: &Revision| {
            stored.iter().any(|one| one == write || self.requests.history().replaces(file, *one, *write))
        };
        if !self.requests.history().frontier(file).iter().all(is_stored) {
            return Vec::new();
        }
        copies
            .retain(|copy| !stored.iter().any(|other| self.requests.history().replaces(file, *other, copy.revision())));
        if self.cluster.write_order(file) != WriteOrder::Concurrent {
            copies = copies.pop().into_iter().collect();
        }
        copies.into_iter().filter_map(|copy| self.whole_copy(group, copy)).collect()
    }

    fn whole_copy(&self, group: GroupId, copy: &Copy) -> Option<Copy> {
        if copy.content.is_none() || !self.cluster.description(group).splits_files() {
            return Some(copy.clone());
        }
        let operation = copy.write.operation;
        let content: &Content =
            self.requests.written_by(operation).or_else(|| self.backups.failed_writes.get(&operation))?;
        Some(Copy { content: Some(content.clone()), ..copy.clone() })
    }

    /// The heads of a file after an ack: the acknowledged ones, and the committed ones that these don't replace.
    pub(super) fn heads_after_ack(&self, file: FileId) -> Vec<Revision> {
        let acknowledged = self.requests.history().frontier(file);
        let is_concurrent = self.cluster.write_order(file) == WriteOrder::Concurrent;
        let survives = |head: &Revision| {
            !self.is_being_restored(file)
                && !self.requests.history().is_superseded(file, *head)
                && (is_concurrent
                    || acknowledged.iter().all(|write| self.requests.history().replaces(file, *head, *write)))
        };
        let mut heads: Vec<Revision> = self.backups.journal.unacknowledged_heads(file).filter(survives).collect();
        let is_kept =
            |write: &&Revision| heads.iter().all(|head| !self.requests.history().replaces(file, *head, **write));
        let kept: Vec<Revision> = acknowledged.iter().filter(is_kept).copied().collect();
        heads.extend(kept);
        heads
    }
}
