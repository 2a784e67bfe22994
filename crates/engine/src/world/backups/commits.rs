//! Reads what the servers have committed into the backups' journal, whether or not its writer got an answer.

use std::sync::Arc;

use super::Backups;
use super::journal::{Entry, Reading};
use super::recovery::Restored;
use super::store::Backup;
use crate::replication::value::CrdtUpdate;
use crate::replication::{Copy, Held, Revision, Version, WriteOrder};
use crate::sim::{Content, FileId, GroupId, OperationId, ServerId};
use crate::world::assessment::Assessor;

/// An acknowledged change on its way into the journal.
pub(crate) struct AcknowledgedChange {
    entry: Entry,
    heads: Vec<Revision>,
    /// The history has to learn of this first.
    pub restored: Option<Restored>,
}

impl Backups {
    /// A server has logged a change, which may be committed at any time from now on.
    pub fn watch_for_commit(&mut self, file: FileId) {
        if !self.all.is_empty() {
            self.in_doubt.insert(file);
        }
    }

    /// No server has the whole content of a split file, and its client is about to forget it.
    pub fn keep_failed_write(&mut self, assessor: Assessor<'_>, operation: OperationId, file: FileId) {
        let Assessor { cluster, requests, .. } = assessor;
        let is_split = cluster.catalogue.group(file).is_some_and(|group| cluster.description(group).splits_files());
        if is_split
            && !self.all.is_empty()
            && let Some(content) = requests.written_by(operation).cloned()
        {
            self.failed_writes.insert(operation, content);
        }
    }

    /// A log has to know when each change was committed, so it looks often, but only at the files that may have one.
    pub fn log_commits(&mut self, assessor: Assessor<'_>) {
        if self.in_doubt.is_empty() || !self.all.iter().any(Backup::has_log) {
            return;
        }
        for file in self.in_doubt.clone() {
            self.record_commits(assessor, file, Reading::Changes);
            let acknowledged = assessor.history.frontier(file);
            if assessor.history.revisions(file).all(|write| acknowledged.contains(&write)) {
                self.in_doubt.remove(&file);
            }
        }
    }

    pub(super) fn record_commits(&mut self, assessor: Assessor<'_>, file: FileId, reading: Reading) {
        let Assessor { cluster, history, now, .. } = assessor;
        let Some(group) = cluster.catalogue.group(file).filter(|_| !self.is_being_restored(file)) else { return };
        let is_source = |server: &ServerId| {
            cluster.servers.is_up(*server)
                && self.all.iter().any(|backup| backup.settings.place.is_reached_by(cluster, *server))
        };
        let sources: Vec<ServerId> = cluster.servers.instances_of(group).map(|(id, _)| id).filter(is_source).collect();
        let heads = self.committed(assessor, file, group, &sources);
        if heads.is_empty() {
            return;
        }
        let sites = sources.iter().filter_map(|server| cluster.servers.instance(*server, group));
        let logs: Vec<_> = sites.filter_map(|site| site.crdt_update(file)).collect();
        self.journal.merge(file, &logs, reading);
        let discarded = self.discarded_by(file, &heads);
        let mut acknowledged = history.frontier(file).to_vec();
        acknowledged.retain(|write| discarded.iter().all(|lost| lost.operation != write.write.operation));
        self.journal.push_committed(now, file, &heads, &acknowledged);
    }

    pub(super) fn committed(
        &self,
        assessor: Assessor<'_>,
        file: FileId,
        group: GroupId,
        sources: &[ServerId],
    ) -> Vec<Copy> {
        if assessor.cluster.catalogue.has_single_log(group) || assessor.cluster.write_order(file) == WriteOrder::Unknown
        {
            self.committed_in_log(assessor, file, group, sources).into_iter().collect()
        } else {
            self.committed_on_disks(assessor, file, group, sources)
        }
    }

    /// What a read returns. While no server answers reads, it is the oldest state that a new leader may have.
    fn committed_in_log(
        &self,
        assessor: Assessor<'_>,
        file: FileId,
        group: GroupId,
        sources: &[ServerId],
    ) -> Option<Copy> {
        let Assessor { cluster, requests, history, .. } = assessor;
        let reader = cluster.current_primary(group).map(|(leader, _)| cluster.reader(group).unwrap_or(leader));
        let reader = reader.filter(|reader| sources.contains(reader));
        let asked = || sources.iter().copied().filter(|server| reader.is_none_or(|reader| reader == *server));
        let is_current = |copy: &&Copy| {
            requests.has_acknowledged(file, Some(copy)) || history.began_after_deletion(file, copy.revision())
        };
        let shown = asked().filter_map(|server| cluster.copy_shown(server, group, file)).filter(is_current);
        let oldest = shown.min_by_key(|copy| copy.version).filter(|copy| !copy.is_corrupt())?;
        // A new leader shows a committed write only once it has committed an entry of its own.
        let is_hidden =
            |head: Revision| head.version > oldest.version && assessor.have_together(asked(), group, file, head);
        (!self.journal.heads(file).any(is_hidden)).then(|| oldest.clone())
    }

    /// What a read of all these disks returns. It is empty if they lack an acknowledged write.
    fn committed_on_disks(
        &self,
        assessor: Assessor<'_>,
        file: FileId,
        group: GroupId,
        sources: &[ServerId],
    ) -> Vec<Copy> {
        let Assessor { cluster, history, .. } = assessor;
        let held = sources.iter().map(|server| cluster.held_on_disk(*server, group, file));
        let is_whole = |copy: &&Copy| {
            !copy.is_corrupt()
                && !history.is_superseded(file, copy.revision())
                && assessor.have_together(sources.iter().copied(), group, file, copy.revision())
        };
        let mut copies: Vec<&Copy> = held.flat_map(Held::committed).filter(is_whole).collect();
        copies.sort_by_key(|copy| copy.revision());
        copies.dedup_by_key(|copy| copy.revision());
        let stored: Vec<Revision> = copies.iter().map(|copy| copy.revision()).collect();
        let is_stored =
            |write: &Revision| stored.iter().any(|one| one == write || history.replaces(file, *one, *write));
        if !history.frontier(file).iter().all(is_stored) {
            return Vec::new();
        }
        copies.retain(|copy| !stored.iter().any(|other| history.replaces(file, *other, copy.revision())));
        if cluster.write_order(file) != WriteOrder::Concurrent {
            copies = copies.pop().into_iter().collect();
        }
        copies.into_iter().filter_map(|copy| self.whole_copy(assessor, group, copy)).collect()
    }

    fn whole_copy(&self, assessor: Assessor<'_>, group: GroupId, copy: &Copy) -> Option<Copy> {
        if copy.content.is_none() || !assessor.cluster.description(group).splits_files() {
            return Some(copy.clone());
        }
        let operation = copy.write.operation;
        let content: &Content =
            assessor.requests.written_by(operation).or_else(|| self.failed_writes.get(&operation))?;
        Some(Copy { content: Some(content.clone()), ..copy.clone() })
    }

    /// The heads of a file after an ack: the acknowledged ones, and the committed ones that these don't replace.
    fn heads_after_ack(&self, assessor: Assessor<'_>, file: FileId) -> Vec<Revision> {
        let Assessor { cluster, history, .. } = assessor;
        let acknowledged = history.frontier(file);
        let is_concurrent = cluster.write_order(file) == WriteOrder::Concurrent;
        let survives = |head: &Revision| {
            !self.is_being_restored(file)
                && !history.is_superseded(file, *head)
                && (is_concurrent || acknowledged.iter().all(|write| history.replaces(file, *head, *write)))
        };
        let mut heads: Vec<Revision> = self.journal.unacknowledged_heads(file).filter(survives).collect();
        let is_kept = |write: &&Revision| heads.iter().all(|head| !history.replaces(file, *head, **write));
        let kept: Vec<Revision> = acknowledged.iter().filter(is_kept).copied().collect();
        heads.extend(kept);
        heads
    }

    pub fn acknowledged_change(
        &self,
        assessor: Assessor<'_>,
        operation: OperationId,
        file: FileId,
        version: Version,
    ) -> AcknowledgedChange {
        let Assessor { cluster, requests, now, .. } = assessor;
        let journal = &self.journal;
        let heads = self.heads_after_ack(assessor, file);
        let revision = heads.iter().copied().rfind(|write| write.write.operation == operation);
        let is_value = revision.is_some();
        // The history records no loss for a deleted file, but its versions start again.
        let has_restarted = is_value
            && cluster.write_order(file) == WriteOrder::OneLine
            && journal.unacknowledged_heads(file).next().is_none()
            && journal.value(file, journal.len()).is_some_and(|last| last.version >= version);
        let follows_loss = has_restarted || requests.destroyed_writes(file) != journal.losses(file);
        let restored = (is_value && self.is_restore_write(operation)).then(|| self.restored_by_write(file)).flatten();
        let origin = if self.is_restore_write(operation) {
            restored.as_ref().and_then(|restored| restored.origin)
        } else {
            Some(operation)
        };
        let content = requests.operations().get(operation).and_then(|found| found.content.clone());
        let acknowledged_at = Some(now);
        let entry = Entry {
            at: now,
            file,
            version,
            content,
            operation,
            origin,
            revision,
            follows_loss,
            restores: restored.as_ref().map(|restored| restored.point.length),
            acknowledged_at,
        };
        AcknowledgedChange { entry, heads, restored }
    }

    pub fn append(&mut self, change: AcknowledgedChange, crdt_updates: &[Arc<dyn CrdtUpdate>], losses: usize) {
        debug_assert!(
            self.restore.as_ref().is_none_or(|restore| restore.allows(change.entry.file, change.entry.operation)),
            "only the restore changes its files"
        );
        // A restore starts afresh, because the cluster may have lost some of the earlier updates.
        let reading = if change.entry.is_from_client() { Reading::Changes } else { Reading::Whole };
        self.journal.merge(change.entry.file, crdt_updates, reading);
        self.journal.push_acknowledged(change.entry, &change.heads, losses);
    }
}
