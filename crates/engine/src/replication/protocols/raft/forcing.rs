//! Forcing a new configuration after a majority is lost, which Raft itself can't recover from.
//!
//! The survivor starts a new cluster with its own ID. Servers ignore other clusters, so Raft's safety properties hold
//! within each one. Between them nothing holds: both may have a leader and acknowledge writes.

use super::{Campaign, Fact, Raft, RaftOut, Record, Rpc};
use crate::replication::{ConsensusLog as _, Epoch, Note, Voter};
use crate::sim::Time;

impl Raft {
    /// The whole log becomes the new cluster's snapshot, because any entry may have been committed. No old
    /// configuration remains in it that could make a server believe that it is a voter.
    pub(super) fn force_configuration(&mut self, now: Time, cluster_id: u32, term: Epoch, out: &mut RaftOut) {
        self.become_follower(now, self.term, out);
        let index = self.log.last().index;
        self.commit(index, out);
        self.persist(Record::Compact(index), out);
        self.persist(Record::NewCluster(cluster_id, self.me()), out);
        self.strangers.clear();
        self.term = self.term.max(term);
        self.campaign(now, Campaign::Election, out);
    }

    /// Unwraps a message of this server's own cluster, or of a newer one that it joins.
    pub(super) fn admit(&mut self, now: Time, sender: Voter, term: Epoch, rpc: Rpc, out: &mut RaftOut) -> Option<Rpc> {
        let (cluster_id, rpc) = match rpc {
            Rpc::InCluster { cluster_id, rpc } => (cluster_id, *rpc),
            rpc => (0, rpc),
        };
        if cluster_id == self.log.cluster_id() {
            return Some(rpc);
        }
        let is_newer = cluster_id > self.log.cluster_id();
        // Only an operator may destroy a voter's log, which can have the last copy of a committed write.
        let is_free = self.log.last().index == 0 || !self.log.voters().contains(&self.me());
        if is_newer && is_free && matches!(rpc, Rpc::AppendEntries { .. }) {
            self.join(now, cluster_id, sender, term, out);
            return Some(rpc);
        }
        if !self.strangers.contains(&sender.server) {
            self.strangers.push(sender.server);
            out.fact(Fact::OtherClusterIgnored { sender: sender.server, is_newer });
        }
        None
    }

    fn join(&mut self, now: Time, cluster_id: u32, leader: Voter, term: Epoch, out: &mut RaftOut) {
        self.become_follower(now, self.term, out);
        out.fact(Fact::ClusterJoined { leader: leader.server });
        let count = self.log.last().index;
        if count > 0 {
            out.note(Note::Truncated { from_index: 1, count });
        }
        self.persist(Record::Install(super::Snapshot::default()), out);
        self.persist(Record::NewCluster(cluster_id, leader), out);
        self.restore_snapshot();
        self.strangers.clear();
        self.term = term;
        self.voted_for = None;
        self.persist_term_and_vote(out);
    }
}
