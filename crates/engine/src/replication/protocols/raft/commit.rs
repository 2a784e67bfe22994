//! When an entry is committed (§5.3, §5.4.2), and how it is applied.

use super::{Fact, Operation, Raft, RaftOut};
use crate::replication::{ConsensusLog as _, Note};
use crate::sim::Time;

impl Raft {
    /// The leader commits the highest index that a majority has on disk, if that entry is from its own term.
    pub(super) fn advance_commit_index(&mut self, now: Time, out: &mut RaftOut) {
        let Some(stored_index) = self.leadership().map(|leadership| leadership.stored_index) else { return };
        if stored_index > self.commit_index {
            let index = self.majority_value(self.log.voters(), stored_index, |peer| peer.match_index).min(stored_index);
            // Figure 8: a later leader can still overwrite an entry of an earlier term that is on a majority.
            if self.log.term_at(index) == Some(self.term) || !self.settings().commit_own_term_only {
                self.commit(index, out);
            }
        }
        self.answer_reads(now, out);
        self.step_down_if_removed(now, out);
    }

    /// Only then does a leader know that its commit index is as high as any earlier leader's (§8).
    pub(super) fn has_committed_in_term(&self) -> bool {
        self.log.term_at(self.commit_index) == Some(self.term)
    }

    /// Raises the commit index, and applies the entries up to it in order.
    pub(super) fn commit(&mut self, index: u64, out: &mut RaftOut) {
        if index <= self.commit_index {
            return;
        }
        let Some(position) = self.log.get(index).map(|entry| entry.position) else { return };
        out.note(Note::Committed(position));
        for index in self.commit_index + 1..=index {
            self.apply(index, out);
        }
        self.commit_index = index;
        self.answer_writes(out);
        self.compact_log(out);
    }

    fn apply(&mut self, index: u64, out: &mut RaftOut) {
        match self.log.get(index).map(|entry| &entry.operation) {
            Some(Operation::Update(update)) => {
                // The stored copy may have rotted since it was appended.
                let stored = self.log.files().get(&update.file).filter(|copy| copy.revision() == update.revision());
                self.applied.insert(update.file, stored.cloned().unwrap_or_else(|| update.copy()));
                out.note(Note::Applied((**update).clone()));
            }
            Some(Operation::Configuration(voters)) if self.leadership().is_some() => {
                out.fact(Fact::ConfigurationCommitted { voters: voters.iter().map(|voter| voter.server).collect() });
            }
            Some(Operation::Configuration(_) | Operation::NoOp) | None => {}
        }
    }
}
