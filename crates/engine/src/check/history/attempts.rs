//! Which attempts of a retried write can take the place of the acknowledged one.
//!
//! Each attempt that reaches a leader can be logged, and a failover can discard just the one that was acknowledged.
//! Another attempt keeps the write only if it also keeps every write before it.

use super::FileHistory;
use crate::replication::{Epoch, Revision};

/// What came before an acknowledged attempt in its log. It outlasts the pruning of those revisions.
#[derive(Clone, Debug, Default)]
pub(super) struct Predecessors {
    /// The attempts of the same write that came directly before it.
    attempts: Vec<Revision>,
    /// The write before those, if the file had one.
    base: Option<Revision>,
}

impl FileHistory {
    pub(super) fn record_predecessors(&mut self, acknowledged: Revision) {
        let mut predecessors = Predecessors::default();
        for ancestor in self.lineage(acknowledged).skip(1) {
            // What came before a pruned attempt is unknown, so it has to be the base.
            if !is_other_attempt(ancestor, acknowledged) || !self.written.contains_key(&ancestor) {
                predecessors.base = Some(ancestor);
                break;
            }
            predecessors.attempts.push(ancestor);
        }
        let in_log = self.written.get_mut(&acknowledged).filter(|written| written.answered_in > Epoch(0));
        if let Some(written) = in_log {
            written.predecessors = Some(predecessors);
        }
    }

    pub(super) fn is_equivalent_attempt(&self, attempt: Revision, acknowledged: Revision) -> bool {
        if !is_other_attempt(attempt, acknowledged) {
            return false;
        }
        let predecessors = self.written.get(&acknowledged).and_then(|written| written.predecessors.as_ref());
        predecessors.is_some_and(|Predecessors { attempts, base }| {
            attempts.contains(&attempt) || base.is_none_or(|base| self.lineage(attempt).any(|member| member == base))
        })
    }

    /// Whether an acknowledged write has built on another attempt of this write.
    pub(super) fn has_kept_attempt(&self, write: Revision) -> bool {
        self.written.get(&write).is_some_and(|written| written.has_kept_attempt)
    }
}

/// With an idempotency key, all attempts have one number, and only another epoch can log the write again.
fn is_other_attempt(one: Revision, other: Revision) -> bool {
    one.write.operation == other.write.operation && (one.write != other.write || one.epoch != other.epoch)
}
