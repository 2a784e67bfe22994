//! The volatile state of a leader, which it discards when it steps down.

use std::collections::VecDeque;
use std::sync::Arc;

use super::message::Round;
use crate::replication::{Update, Voter};
use crate::sim::{FileId, NodeId, OperationId};

/// What the leader knows of one follower or learner.
#[derive(Clone, Copy, Debug)]
pub(super) struct Progress {
    pub voter: Voter,
    pub next_index: u64,
    pub match_index: u64,
    /// Whether the leader is searching for the place where the logs match. Otherwise it sends without waiting for
    /// replies.
    pub is_probing: bool,
    /// The latest round that the server has answered.
    pub round: Round,
    /// Heartbeat intervals since its last reply.
    pub silent_intervals: u64,
}

impl Progress {
    pub fn new(voter: Voter, next_index: u64) -> Self {
        Self { voter, next_index, match_index: 0, is_probing: false, round: Round::default(), silent_intervals: 0 }
    }
}

/// The volatile state of a leader.
#[derive(Clone, Debug, Default)]
pub(super) struct Leadership {
    pub peers: Vec<Progress>,
    /// The leader's own `match_index`: how far its log is on disk.
    pub stored_index: u64,
    pub round: Round,
    /// The last round that began before the wanted members changed.
    pub round_before_change: u64,
    pub writes: Vec<PendingWrite>,
    pub reads: VecDeque<PendingRead>,
    pub transfer: Option<Transfer>,
    /// A `TimeoutNow` may arrive at any later time, and its election ignores leases.
    pub has_sent_timeout_now: bool,
}

impl Leadership {
    pub fn peer(&self, voter: Voter) -> Option<&Progress> {
        self.peers.iter().find(|peer| peer.voter == voter)
    }
}

/// A client and its operation.
pub(super) type Caller = (NodeId, OperationId);

/// A write that waits for its entry to be committed.
#[derive(Clone, Debug)]
pub(super) struct PendingWrite {
    pub client: NodeId,
    pub update: Arc<Update>,
}

/// A read that waits for a majority to confirm the leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingRead {
    pub caller: Caller,
    pub file: FileId,
    /// The first round that begins after the read arrived, or 0 if it needs no confirmation.
    pub round: u64,
}

/// A leadership transfer in progress. The leader accepts no writes meanwhile, so that the target can catch up.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transfer {
    pub to: Voter,
    pub intervals: u64,
}
