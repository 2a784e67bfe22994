//! Log compaction and `InstallSnapshot` (§7).

use super::{AppendResult, Fact, Raft, RaftOut, Record, Rpc, Snapshot};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{ConsensusLog as _, Note};

impl Raft {
    /// The newer half of the committed entries stays, so that a slightly slow follower needs no snapshot.
    pub(super) fn compact_log(&mut self, out: &mut RaftOut) {
        let limit = self.settings().snapshot_after as u64;
        if self.commit_index - self.log.snapshot_end().index >= limit {
            let index = self.commit_index - limit / 2;
            self.persist(Record::Compact(index), out);
            out.fact(Fact::SnapshotTaken { index });
        }
    }

    pub(super) fn send_snapshot(&mut self, place: usize, out: &mut RaftOut) {
        self.repair_all_copies(out);
        let snapshot = Box::new(self.log.read_snapshot());
        let Some(round) = self.leadership().map(|leadership| leadership.round) else { return };
        let Some(peer) = self.peer_at(place) else { return };
        peer.next_index = snapshot.state.position.index + 1;
        peer.is_probing = true;
        let replica = peer.voter.server;
        out.note(Note::FullCopySent { replica });
        out.send(replica, self.message(Rpc::InstallSnapshot { snapshot, round }));
    }

    /// Figure 13.
    pub(super) fn on_install_snapshot(&mut self, mut snapshot: Snapshot, out: &mut RaftOut) -> AppendResult {
        let end = snapshot.state.position;
        if end.index <= self.log.snapshot_end().index || self.log.term_at(end.index) == Some(end.epoch) {
            // The log already has these entries, and those after them must be kept.
            self.commit(end.index, out);
        } else {
            self.keep_intact_copies(&mut snapshot.state);
            out.note(Note::TookFullCopy { files: snapshot.state.files.len() });
            self.persist(Record::Install(snapshot), out);
            self.restore_snapshot();
        }
        AppendResult::Matched { index: end.index, is_heartbeat: false }
    }

    /// Resets the state machine to the snapshot.
    pub(super) fn restore_snapshot(&mut self) {
        self.applied = self.log.read_snapshot_files();
        self.commit_index = self.log.snapshot_end().index;
    }
}
