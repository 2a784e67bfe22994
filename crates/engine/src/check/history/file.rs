//! How an acknowledgement changes the graph of one file's writes.

use std::collections::BTreeSet;

use super::{Contents, FileHistory, LostWrite};
use crate::replication::{Revision, Revisions, Version, WriteOrder};
use crate::sim::OperationId;

impl FileHistory {
    pub(super) fn acknowledge(&mut self, revision: Revision, order: WriteOrder) {
        if order == WriteOrder::OneLine {
            return self.acknowledge_in_log(revision);
        }
        // A pruned revision is an ancestor of an acknowledged write: its acknowledgement arrived late.
        if !self.written.contains_key(&revision) {
            return;
        }
        if order == WriteOrder::LastWriterWins {
            return self.acknowledge_by_timestamp(revision);
        }
        if order == WriteOrder::Unknown {
            self.frontier = Revisions::One(revision);
            self.forget_ancestors(revision);
            self.unordered.retain(|earlier| self.written.contains_key(earlier));
            return self.unordered.push(revision);
        }
        let mut concurrent = Vec::new();
        for last in self.frontier.clone().as_slice() {
            if self.descends_from(*last, revision) {
                return;
            }
            if !self.descends_from(revision, *last) && self.written.contains_key(last) {
                // No server will ever keep a destroyed write as a sibling.
                if self.is_missing(*last) {
                    self.lose(*last, None);
                } else {
                    concurrent.push(*last);
                }
            }
        }
        concurrent.push(revision);
        // A value beside a concurrent deletion means that the file exists, and the tombstone is free to expire.
        self.overridden.take_if(|deletion| deletion.write.operation < revision.write.operation);
        self.concurrent_deletion = None;
        if concurrent.iter().any(|one| !self.deletes(*one)) {
            self.concurrent_deletion = concurrent.iter().copied().rfind(|one| self.deletes(*one));
            let last = concurrent.iter().max_by_key(|one| one.write.operation);
            self.overridden = last.copied().filter(|last| self.deletes(*last)).or(self.overridden);
            concurrent.retain(|one| !self.deletes(*one));
        }
        self.frontier = concurrent.into_iter().collect();
        self.forget_ancestors(revision);
    }

    fn acknowledge_by_timestamp(&mut self, revision: Revision) {
        let last = self.frontier.as_slice().first().copied().unwrap_or(revision);
        let (winner, loser) = if self.wins_over(last, revision) { (last, revision) } else { (revision, last) };
        let is_rewritten = self.deletes(loser) && loser.version < winner.version;
        if !self.descends_from(winner, loser) && !is_rewritten {
            self.lose(loser, (!self.is_missing(loser)).then_some(winner.version));
        }
        self.frontier = Revisions::One(winner);
        self.forget_ancestors(winner);
    }

    pub(super) fn lose(&mut self, write: Revision, outranked_by: Option<Version>) {
        if !self.written.get_mut(&write).is_some_and(|written| core::mem::replace(&mut written.recorded.in_lost, true))
        {
            self.lost.push(write.version);
        }
        self.record_loss(write, outranked_by);
    }

    pub(super) fn record_loss(&mut self, write: Revision, outranked_by: Option<Version>) {
        let version = write.version;
        let operation = write.write.operation;
        let deletes = self.deletes(write);
        if !self
            .written
            .get_mut(&write)
            .is_some_and(|written| core::mem::replace(&mut written.recorded.in_losses, true))
        {
            self.losses.push(LostWrite {
                version,
                operation,
                deletes,
                outranked_by,
                by_restore: false,
                overwritten_by: None,
                undone_by: None,
            });
        }
    }

    pub(super) fn began_after_deletion(&self, revision: Revision, deletion: Revision) -> bool {
        let order = |revision| self.written.get(&revision).map(|written| written.order);
        self.deletes(deletion) && self.lineage(revision).all(|member| order(member) > order(deletion))
    }

    pub(super) fn is_missing(&self, write: Revision) -> bool {
        self.written.get(&write).is_some_and(|written| written.is_missing)
    }

    /// Whether both writes have timestamps, and the first one's is later.
    pub(super) fn wins_over(&self, one: Revision, other: Revision) -> bool {
        let stamp = |revision: Revision| Some((self.written.get(&revision)?.timestamp?, revision));
        stamp(one).zip(stamp(other)).is_some_and(|(one, other)| one > other)
    }

    pub(super) fn deletes(&self, revision: Revision) -> bool {
        self.entry(revision).is_some_and(|written| written.contents == Contents::Deleted)
    }

    /// Orders two concurrent writes by the epoch of their acknowledgement, then by logging order. The earlier one is
    /// lost.
    pub(super) fn came_before(&self, one: Revision, other: Revision) -> bool {
        let place =
            |revision: Revision| self.written.get(&revision).map(|written| (written.answered_in, written.order));
        place(one) < place(other)
    }

    pub(super) fn descends_from(&self, revision: Revision, ancestor: Revision) -> bool {
        if !self.unordered.is_empty() {
            return self.written.contains_key(&revision);
        }
        if self.is_retried_in_log(ancestor) {
            return self.lineage(revision).any(|member| member == ancestor)
                || self.has_equivalent_attempt(revision, ancestor);
        }
        // If two primaries log a write under the same version, it is the same write.
        // Under last-writer-wins so is an attempt with a later timestamp, since it displaces the acknowledged one.
        let matches = |member: Revision| {
            (member.version, member.write) == (ancestor.version, ancestor.write)
                || (member.write.operation == ancestor.write.operation && self.wins_over(member, ancestor))
        };
        matches(revision) || self.lineage(revision).any(matches)
    }

    /// A revision and all its ancestors, each once. Versions decrease along the way, so the walk terminates.
    pub(super) fn lineage(&self, revision: Revision) -> impl Iterator<Item = Revision> + '_ {
        let mut next = Some(revision);
        let mut others = Vec::new();
        // Two paths can lead to the same ancestor only after a write with several parents.
        let mut visited = BTreeSet::new();
        core::iter::from_fn(move || {
            while let Some(member) = next.take().or_else(|| others.pop()) {
                if (!others.is_empty() || !visited.is_empty()) && !visited.insert(member) {
                    continue;
                }
                match self.written.get(&member).map(|written| &written.replaces) {
                    None | Some(Revisions::None) => {}
                    Some(Revisions::One(one)) => next = Some(*one),
                    Some(Revisions::Several(several)) => others.extend_from_slice(several),
                }
                return Some(member);
            }
            None
        })
    }

    /// Prunes the ancestors of an acknowledged write, which are simply stale.
    fn forget_ancestors(&mut self, revision: Revision) {
        let same = |revision: Revision| (revision.write.operation, revision.version);
        let ancestors: BTreeSet<(OperationId, Version)> = self.lineage(revision).skip(1).map(same).collect();
        self.written.retain(|member, written| {
            let operation = member.write.operation;
            let mut attempts = ancestors.range((operation, Version(0))..=(operation, Version(u64::MAX)));
            written.attempt.is_other_replaced |= operation != revision.write.operation && attempts.next().is_some();
            !ancestors.contains(&same(*member))
        });
    }
}
