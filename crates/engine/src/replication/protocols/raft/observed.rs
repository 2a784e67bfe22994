//! What views and checks may see of a Raft server.

use core::ops::Range;

use super::{Entry, Message, Raft, Role, Rpc};
use crate::replication::{
    ConsensusLog, ConsensusRole, ConsensusState, Copy, FileMap, Inquiry, Observed, Position, Rank, Version, Wait,
    Waiting,
};
use crate::sim::{FileId, Time};

impl Raft {
    fn consensus_role(&self) -> ConsensusRole {
        match self.role {
            Role::Leader(_) => ConsensusRole::Leader,
            Role::Candidate => ConsensusRole::Candidate,
            Role::PreCandidate => ConsensusRole::PreCandidate,
            Role::Follower if self.log.voters().contains(&self.me()) => ConsensusRole::Follower,
            Role::Follower => ConsensusRole::Learner,
        }
    }
}

impl Observed for Raft {
    fn files(&self) -> Option<&FileMap> {
        Some(self.log.files())
    }

    fn files_shown(&self) -> Option<&FileMap> {
        Some(&self.applied)
    }

    fn log_end(&self) -> Option<Position> {
        Some(self.log.last())
    }

    fn written_at(&self, index: u64) -> Option<(FileId, Version)> {
        self.log.get(index)?.update().map(|update| (update.file, update.version))
    }

    fn rank(&self) -> Option<Rank> {
        Some(Rank { is_primary: self.leadership().is_some(), epoch: self.term })
    }

    fn consensus_state(&self) -> Option<ConsensusState> {
        Some(ConsensusState {
            role: self.consensus_role(),
            term: self.term,
            voted_for: self.voted_for,
            votes: self.votes.iter().map(|voter| voter.server).collect(),
            leader: self.leader,
            timer: if self.may_campaign() { self.timer } else { None },
            commit_index: self.commit_index,
        })
    }

    fn consensus_log(&self) -> Option<&dyn ConsensusLog> {
        Some(&self.log)
    }

    fn waiting(&self) -> Option<Waiting> {
        let leadership = self.leadership()?;
        let update = &leadership.writes.first()?.update;
        let index = update.position.index;
        let others = self.log.voters().iter().filter(|voter| **voter != self.me());
        let missing = others.filter(|voter| leadership.peer(**voter).is_none_or(|peer| peer.match_index < index));
        Some(Waiting {
            queued: Vec::new(),
            file: update.file,
            version: update.version,
            acks: self.acks(index),
            acks_needed: self.quorum() - 1,
            missing: missing.map(|voter| voter.server).collect(),
            window: self.settings().entries_per_append,
        })
    }

    fn wait(&self, _: Time, inquiry: Inquiry) -> Option<Wait> {
        self.wait_for(inquiry)
    }

    fn answers_reads(&self, now: Time) -> bool {
        self.reads_locally(now)
    }

    fn lease(&self) -> Option<Range<Time>> {
        self.read_lease()
    }

    fn holds_back(&self, _: FileId) -> bool {
        // Without a no-op, a new leader learns its commit index only from the next write.
        self.leadership().is_some() && self.log.last().epoch != self.term
    }

    fn lines(&self) -> Vec<(&'static str, String)> {
        let mut lines = vec![
            ("Raft role", self.consensus_role().word().to_owned()),
            ("Voted for", self.voted_for.map_or_else(|| "nobody".to_owned(), |server| server.to_string())),
            ("Last log index", self.log.last().index.to_string()),
            ("Commit index", self.commit_index.to_string()),
            ("Snapshot index", self.log.snapshot_end().index.to_string()),
        ];
        let cluster_id = self.log.cluster_id();
        lines.extend((cluster_id > 0).then(|| ("Cluster", format!("forced configuration {cluster_id}"))));
        lines
    }

    fn carried(message: &Message, file: FileId) -> Vec<(u8, Copy)> {
        match message.rpc.inner() {
            Rpc::AppendEntries { entries, .. } => {
                entries.iter().filter_map(|entry| entry.update()?.copy_of(file)).collect()
            }
            Rpc::InstallSnapshot { snapshot, .. } => snapshot.state.copy_of(file),
            _ => Vec::new(),
        }
    }

    fn held_bytes_after(member: Option<&Self>, message: &Message) -> Option<u64> {
        match message.rpc.inner() {
            Rpc::InstallSnapshot { snapshot, .. } => Some(snapshot.state.size_bytes()),
            Rpc::AppendEntries { previous, entries, .. } => {
                let log = &member?.log;
                if log.term_at(previous.index) != Some(previous.epoch) {
                    return None;
                }
                let mut files = log.files().clone();
                let new =
                    entries.iter().filter(|entry| log.term_at(entry.position.index) != Some(entry.position.epoch));
                for update in new.filter_map(Entry::update) {
                    files.insert(update.file, update.copy());
                }
                Some(files.size_bytes())
            }
            _ => None,
        }
    }
}
