//! The acknowledgements of ordered writes, where one attempt of a retried write can take the place of another.
//!
//! Each attempt that reaches a leader can be logged, and a failover can discard just the one that was acknowledged.
//! So a log keeps a write if it has any attempt of it. That attempt proves nothing about the writes before the
//! acknowledged one, and each of those needs an attempt of its own.

use std::collections::{BTreeMap, BTreeSet};

use super::{FileHistory, LoggedWrite, Recorded, WriteHistory};
use crate::replication::{Epoch, Revision, Revisions, Version};
use crate::sim::{FileId, OperationId, SharedMap};

/// The most pruned revisions that are remembered. Two logs that parted before them are never equivalent.
const ANCESTORS_LIMIT: usize = 64;

/// What is known about the other attempts of a logged write.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Attempt {
    /// If writes are ordered, the attempt that was acknowledged.
    acknowledged_as: Option<Revision>,
    /// Whether it was acknowledged before any retry, so that no other attempt can exist.
    is_only: bool,
    /// If writes are concurrent, whether an acknowledged write has replaced another attempt.
    pub is_other_replaced: bool,
}

/// What a file with ordered writes keeps for comparing attempts.
#[derive(Clone, Debug, Default)]
pub(super) struct Attempts {
    /// The pruned ancestors of the frontier, back to the last acknowledged write that was not retried.
    ancestors: BTreeMap<Revision, LoggedWrite>,
    /// The writes that an acknowledged write has built on, and whose own acknowledgement may still arrive.
    built_on: SharedMap<OperationId, Revision>,
    /// The lost writes that another attempt can bring back.
    discarded: SharedMap<OperationId, Revision>,
    /// For a write that was lost together with later ones of its log, the next of those.
    lost_successors: SharedMap<OperationId, OperationId>,
}

impl WriteHistory {
    /// A write is about to be acknowledged, and its client has sent it only once.
    pub(crate) fn on_only_attempt(&mut self, file: FileId, revision: Revision) {
        self.file(file).written.entry(revision).and_modify(|written| written.attempt.is_only = true);
    }

    /// Whether an acknowledged write may have other attempts.
    pub(crate) fn is_retried(&self, file: FileId, write: Revision) -> bool {
        self.attempt(file, write).is_some_and(|attempt| !attempt.is_only)
    }

    pub(crate) fn is_other_attempt_replaced(&self, file: FileId, write: Revision) -> bool {
        self.attempt(file, write).is_some_and(|attempt| attempt.is_other_replaced)
    }

    fn attempt(&self, file: FileId, write: Revision) -> Option<Attempt> {
        Some(self.files.get(&file)?.written.get(&write)?.attempt)
    }

    /// Whether a state is an attempt of an operation, or descends from one.
    pub(crate) fn has_attempt(&self, file: FileId, state: Revision, operation: OperationId) -> bool {
        self.files
            .get(&file)
            .is_some_and(|history| history.lineage(state).any(|member| member.write.operation == operation))
    }

    /// The revision that a write has in the log that ends with `state`. Another log may have the same write under the
    /// same version.
    pub(crate) fn revision_in_log(
        &self,
        file: FileId,
        state: Revision,
        (operation, version): (OperationId, Version),
    ) -> Option<Revision> {
        let history = self.files.get(&file)?;
        let recent = history.log(state).take_while(|member| member.version >= version);
        let pruned = history.attempts.built_on.get(&operation).copied();
        recent.chain(pruned).find(|member| member.write.operation == operation && member.version == version)
    }

    /// Whether another attempt can bring back one of a file's lost writes.
    pub(crate) fn has_discarded_attempt(&self, file: FileId) -> bool {
        self.files.get(&file).is_some_and(|history| history.attempts.discarded.len() > 0)
    }

    /// The lost writes that this state of a file has logged again.
    pub(crate) fn logged_again(&self, file: FileId, state: Revision) -> Vec<Revision> {
        self.files.get(&file).map_or_default(|history| history.logged_again(state))
    }

    /// The earlier acknowledged writes that another attempt of the last one may lack.
    pub(crate) fn before_retry(&self, file: FileId) -> impl Iterator<Item = &Revision> {
        let ancestors = self.files.get(&file).into_iter().flat_map(|history| history.attempts.ancestors.values());
        ancestors.filter_map(|written| written.attempt.acknowledged_as.as_ref())
    }

    /// The earlier write that a state lacks, if it has another attempt of this one.
    pub(crate) fn lacked_predecessor(&self, file: FileId, state: Revision, write: Revision) -> Option<Revision> {
        let history = self.files.get(&file).filter(|history| history.is_retried_in_log(write))?;
        history.lacked(state, write)?.first().copied().filter(|lacked| *lacked != write)
    }
}

impl FileHistory {
    pub(super) fn acknowledge_in_log(&mut self, revision: Revision) {
        let operation = revision.write.operation;
        let is_built_on = self.attempts.built_on.get(&operation).is_some();
        self.attempts.built_on.remove(&operation);
        self.mark_attempts(revision);
        // A pruned revision is an ancestor of an acknowledged write: its acknowledgement arrived late.
        if !self.written.contains_key(&revision) {
            return;
        }
        if let Some(last) = self.frontier.as_slice().first().copied()
            && self.lineage(revision).all(|member| member != last)
        {
            // An equivalent attempt doesn't show which of two logs continues.
            let follows = |later, earlier| !self.is_retried_in_log(earlier) && self.descends_from(later, earlier);
            if follows(last, revision) {
                return;
            }
            if !follows(revision, last) && self.came_before(revision, last) {
                // A late acknowledgement from a primary that was replaced or lost its disk. This write is the lost one.
                if !is_built_on {
                    self.discard(revision);
                }
                return;
            }
            if self.written.contains_key(&last) {
                self.leave_branch(last, revision);
            }
        }
        for write in self.logged_again(revision) {
            self.take_back_loss(write);
        }
        self.frontier = Revisions::One(revision);
        self.prune_log(revision);
    }

    /// The frontier moves from `last` to a revision in another log.
    fn leave_branch(&mut self, last: Revision, next: Revision) {
        // A deletion is not lost if everything that it deleted is gone too.
        let is_kept = self.descends_from(next, last) || self.began_after_deletion(next, last);
        let lacked = self.lacked(next, last).filter(|_| self.is_retried_in_log(last));
        for member in self.branch(last, next) {
            // It is no longer an ancestor, so a late acknowledgement of it can be a loss.
            self.written.extend(self.attempts.ancestors.remove_entry(&member));
            self.attempts.built_on.remove(&member.write.operation);
            if let Some(acknowledged) = self.entry(member).and_then(|written| written.attempt.acknowledged_as) {
                self.mark_attempts(acknowledged);
            }
        }
        match lacked {
            _ if is_kept => {}
            Some(writes) => self.discard_together(&writes),
            None => self.lose(last, None),
        }
    }

    fn discard_together(&mut self, newest_first: &[Revision]) {
        for write in newest_first {
            self.discard(*write);
        }
        for pair in newest_first.windows(2) {
            self.attempts.lost_successors.insert(pair[1].write.operation, pair[0].write.operation);
        }
    }

    fn discard(&mut self, write: Revision) {
        self.lose(write, None);
        if self.is_retried_in_log(write) {
            self.attempts.discarded.insert(write.write.operation, write);
        }
    }

    fn logged_again(&self, state: Revision) -> Vec<Revision> {
        self.log(state).filter_map(|member| self.attempts.discarded.get(&member.write.operation)).copied().collect()
    }

    /// A restore has brought these writes back, and with each of them the writes before it.
    pub(super) fn restore(&mut self, operations: &[OperationId]) {
        let mut restored: BTreeSet<OperationId> = operations.iter().copied().collect();
        // A write is recorded as lost before its predecessor is.
        for lost in &self.losses {
            if self.attempts.lost_successors.get(&lost.operation).is_some_and(|later| restored.contains(later)) {
                restored.insert(lost.operation);
            }
        }
        self.losses.retain(|lost| !restored.contains(&lost.operation));
        for operation in &restored {
            self.attempts.discarded.remove(operation);
        }
    }

    fn take_back_loss(&mut self, write: Revision) {
        let operation = write.write.operation;
        let Some(index) = self.losses.iter().rposition(|lost| lost.operation == operation) else { return };
        self.losses.remove(index);
        if let Some(index) = self.lost.iter().rposition(|version| *version == write.version) {
            self.lost.remove(index);
        }
        self.attempts.discarded.remove(&operation);
        self.written.entry(write).and_modify(|written| written.recorded = Recorded::default());
        self.mark_attempts(write);
    }

    fn mark_attempts(&mut self, acknowledged: Revision) {
        for (attempt, written) in self.written.iter_mut().chain(&mut self.attempts.ancestors) {
            if attempt.write.operation == acknowledged.write.operation {
                written.attempt.acknowledged_as = Some(acknowledged);
            }
        }
    }

    fn prune_log(&mut self, last: Revision) {
        let is_retried = self.is_retried_in_log(last);
        let same = |revision: Revision| (revision.write.operation, revision.version);
        let pruned: BTreeMap<_, _> = self.lineage(last).skip(1).map(|ancestor| (same(ancestor), ancestor)).collect();
        let Attempts { ancestors, built_on, .. } = &mut self.attempts;
        self.written.retain(|member, written| {
            // Without a log, an operation and a version identify a write in every epoch.
            if !pruned.get(&same(*member)).is_some_and(|ancestor| ancestor == member || written.answered_in == Epoch(0))
            {
                return true;
            }
            if written.attempt.acknowledged_as.is_none() {
                built_on.insert(member.write.operation, *member);
            }
            if is_retried {
                ancestors.insert(*member, written.clone());
            }
            false
        });
        if !is_retried {
            ancestors.clear();
        }
        while ancestors.len() > ANCESTORS_LIMIT {
            ancestors.pop_first();
        }
    }

    /// Whether this is an acknowledged write of which a log may have other attempts.
    pub(super) fn is_retried_in_log(&self, write: Revision) -> bool {
        self.written.get(&write).is_some_and(|written| {
            written.attempt.acknowledged_as.is_some() && !written.attempt.is_only && written.answered_in > Epoch(0)
        })
    }

    /// Whether a state has only another attempt of an acknowledged write, and all acknowledged writes before it.
    pub(super) fn has_equivalent_attempt(&self, state: Revision, write: Revision) -> bool {
        self.is_retried_in_log(write)
            && self.log(state).any(|member| member.write.operation == write.write.operation)
            && self.log(state).all(|member| member != write)
            && self.lacked(state, write).is_some_and(|lacked| lacked.is_empty())
    }

    /// The acknowledged writes up to `last` of which a state has no attempt, newest first. None if that is unknown.
    fn lacked(&self, state: Revision, last: Revision) -> Option<Vec<Revision>> {
        let mut seen: BTreeSet<OperationId> = self.log(state).map(|member| member.write.operation).collect();
        let mut lacked = Vec::new();
        for member in self.branch(last, state) {
            let acknowledged = self.entry(member)?.attempt.acknowledged_as;
            lacked.extend(acknowledged.filter(|write| seen.insert(write.write.operation)));
        }
        Some(lacked)
    }

    /// The part of the log of `last` that the log of `other` doesn't share, newest first. It ends at a write without
    /// other attempts, which represents all writes before it.
    fn branch(&self, last: Revision, other: Revision) -> Vec<Revision> {
        let shared: BTreeSet<Revision> = self.log(other).collect();
        let mut branch = Vec::new();
        for member in self.log(last).take_while(|member| !shared.contains(member)) {
            branch.push(member);
            if self.entry(member).is_some_and(|written| written.attempt.is_only) {
                break;
            }
        }
        branch
    }

    /// Like `lineage`, with the pruned ancestors that are remembered.
    fn log(&self, last: Revision) -> impl Iterator<Item = Revision> + '_ {
        core::iter::successors(Some(last), |member| match self.entry(*member)?.replaces.as_slice() {
            [parent] => Some(*parent),
            _ => None,
        })
    }

    pub(super) fn entry(&self, revision: Revision) -> Option<&LoggedWrite> {
        self.written.get(&revision).or_else(|| self.attempts.ancestors.get(&revision))
    }
}
