//! The primary's state for each other member.

use std::collections::{BTreeSet, VecDeque};

use crate::replication::Incarnation;
use crate::replication::mutation::{Mutation, broken};
use crate::sim::{FileId, Span, Time};

/// The state of replication to a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flow {
    Probing,
    Streaming,
    Copying,
}

/// Whether a peer's acknowledgements count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    /// It is catching up, and its acks don't count.
    Joining,
    /// It has caught up and its acks count, but the coordinator has not yet admitted it.
    Entering,
    /// It is in the in-sync set.
    InSync,
    /// It is in the in-sync set and being removed, so the others must have everything without it.
    Leaving,
}

impl Standing {
    pub(super) fn counts(self) -> bool {
        matches!(self, Self::Entering | Self::InSync)
    }
}

/// Where the primary's log ended at some time.
#[derive(Clone, Copy, Debug)]
struct LogEnd {
    index: u64,
    at: Time,
}

/// The primary's state for one other member.
#[derive(Clone, Debug)]
pub(super) struct Peer {
    pub(super) flow: Flow,
    pub(super) standing: Standing,
    pub(super) incarnation: Option<Incarnation>,
    /// The number of the membership in which it became a peer.
    since: u64,
    pub(super) next_index: u64,
    /// The last index that is on its disk and agrees with the primary's log.
    pub(super) matched_index: u64,
    /// The last index that has reached the stage that the policy counts.
    pub(super) counted_index: u64,
    /// The last index that it has reported for each stage, in the order of the stages.
    pub(super) noticed: [u64; 4],
    /// When it last replied or, initially, when it became a peer.
    pub(super) heard: Time,
    pub(super) waiting_since: Option<Time>,
    pub(super) silent_since: Option<Time>,
    /// The ends of the primary's log that it has not reached yet, oldest first.
    unreached: VecDeque<LogEnd>,
    /// Whether it was silent for too long, and has acknowledged nothing since.
    pub(super) is_silent: bool,
    /// Whether its connection has closed, and it has not replied since.
    pub(super) is_disconnected: bool,
    /// The files of which it has reported having no good copy, not even an older one.
    pub(super) lacks_good_copy: BTreeSet<FileId>,
    /// The corrupt file that blocks the full copy it needs.
    pub(super) held_up_by: Option<FileId>,
    /// The membership under which the primary reported that it may leave.
    pub(super) reported_may_leave: Option<u64>,
}

impl Peer {
    pub(super) fn new(now: Time, standing: Standing, since: u64) -> Self {
        Self {
            flow: Flow::Probing,
            standing,
            incarnation: None,
            since,
            next_index: 1,
            matched_index: 0,
            counted_index: 0,
            noticed: [0; 4],
            heard: now,
            waiting_since: None,
            silent_since: None,
            unreached: VecDeque::new(),
            is_silent: false,
            is_disconnected: false,
            lacks_good_copy: BTreeSet::new(),
            held_up_by: None,
            reported_may_leave: None,
        }
    }

    /// How long ago it last had the whole log, which now ends at `last_index`. Only the time in sync counts.
    pub(super) fn measure_lag(&mut self, now: Time, last_index: u64) -> Span {
        if self.unreached.back().is_none_or(|end| end.index < last_index) {
            self.unreached.push_back(LogEnd { index: last_index, at: now });
        }
        let reached = if self.standing == Standing::Joining { last_index } else { self.matched_index };
        self.unreached.drain(..self.unreached.partition_point(|end| end.index <= reached));
        self.unreached.front().map_or(Span::ZERO, |end| now.since(end.at))
    }

    /// Whether it has acknowledged everything it was sent.
    pub(super) fn owes_nothing(&self) -> bool {
        self.flow == Flow::Streaming && self.matched_index + 1 >= self.next_index && self.waiting_since.is_none()
    }

    /// Whether an ack sent under this membership is still valid. A removed server drops its copies, and its old acks
    /// may still be in flight when it rejoins.
    pub(super) fn is_ack_current(&self, membership: u64) -> bool {
        membership >= self.since || broken(Mutation::CountOldAcks)
    }

    /// Records the incarnation that a reply came from. Returns `false` if the incarnation is stale.
    pub(super) fn accept_incarnation(&mut self, incarnation: Incarnation) -> bool {
        let before = self.incarnation.unwrap_or(incarnation);
        if incarnation < before && !broken(Mutation::CountOldAcks) {
            // The reply predates a restart, which may have lost the data it acknowledges.
            return false;
        }
        if before.disk != incarnation.disk && !broken(Mutation::KeepAcksOfLostDisk) {
            self.matched_index = 0;
            self.counted_index = 0;
            self.noticed = [0; 4];
            if self.standing == Standing::Entering {
                self.standing = Standing::Joining;
            }
        }
        self.incarnation = Some(incarnation);
        self.is_disconnected = false;
        true
    }
}
