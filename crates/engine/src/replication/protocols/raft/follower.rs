//! The receiver of `AppendEntries`, step by step as in figure 2.

use super::{AppendResult, Entry, Fact, Raft, RaftOut, Record, Role};
use crate::replication::{ConsensusLog as _, Note, Position};
use crate::sim::{ServerId, Time};

impl Raft {
    /// A message from the leader of the current term has arrived.
    pub(super) fn follow(&mut self, now: Time, leader: ServerId, out: &mut RaftOut) {
        if !matches!(self.role, Role::Follower) {
            self.become_follower(now, self.term, out);
        }
        self.leader = Some(leader);
        self.heard_leader_at = Some(now);
        self.reset_election_timer(now, out);
    }

    /// Step 1, the check of the term, is in `on_message`.
    pub(super) fn on_append_entries(
        &mut self,
        leader: ServerId,
        previous: Position,
        entries: Vec<Entry>,
        leader_commit: u64,
        out: &mut RaftOut,
    ) -> AppendResult {
        let is_heartbeat = entries.is_empty();
        let last_new_index = previous.index + entries.len() as u64;
        let snapshot_index = self.log.snapshot_end().index;

        // 2. Reply false if the log has no entry at the previous index with the previous term. What is in the
        // snapshot is committed, so it matches.
        let matches = previous.index < snapshot_index || self.log.term_at(previous.index) == Some(previous.epoch);
        if !matches && (!is_heartbeat || self.settings().check_heartbeats) {
            out.fact(Fact::LogMismatch { leader, previous });
            let hint = self.log.last_possible_match(Position { index: previous.index.saturating_sub(1), ..previous });
            return AppendResult::Mismatch { previous_index: previous.index, hint };
        }
        // A heartbeat never truncates, or it would keep deleting the entry that a slow follower has just received.
        if !self.settings().truncate_conflicts_only && !is_heartbeat {
            self.truncate(previous.index.max(snapshot_index) + 1, out);
        }
        for entry in entries.into_iter().filter(|entry| entry.position.index > snapshot_index) {
            // 3. If an existing entry conflicts with a new one, delete it and all that follow it.
            if self.log.term_at(entry.position.index) != Some(entry.position.epoch) {
                self.truncate(entry.position.index, out);
                // 4. Append any new entries not already in the log.
                self.append(entry, out);
            }
        }
        // 5. Commit up to the leader's commit index, but not beyond the last new entry.
        self.commit(leader_commit.min(last_new_index).min(self.log.last().index), out);
        AppendResult::Matched { index: last_new_index, is_heartbeat }
    }

    fn truncate(&mut self, from_index: u64, out: &mut RaftOut) {
        let count = (self.log.last().index + 1).saturating_sub(from_index);
        if count == 0 {
            return;
        }
        out.note(Note::Truncated { from_index, count });
        self.persist(Record::Truncate(from_index), out);
        if from_index <= self.commit_index {
            // Committed entries are deleted only if a safety rule is off.
            self.restore_snapshot();
            self.commit(from_index - 1, out);
        }
    }
}
