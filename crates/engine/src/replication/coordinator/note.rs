//! The events that the coordinator reports to observers.

use serde::{Deserialize, Serialize};

use crate::replication::Epoch;
use crate::sim::ServerId;

/// Why a group needs another primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FailoverReason {
    /// The coordinator no longer hears from the primary, which may still be running.
    Silent,
    /// The primary came back without its disk.
    DiskLost,
    /// The primary was removed from the cluster.
    Removed,
}

/// An observation or decision of a coordinator node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CoordinatorNote {
    /// The coordinator missed a server's heartbeats.
    Suspected(ServerId),
    /// A suspected server's heartbeats have resumed.
    HeardAgain(ServerId),
    /// The coordinator has started to elect a new primary.
    ElectionStarted {
        /// The epoch of the new primary.
        epoch: Epoch,
        /// The sole candidate, if there is only one.
        only: Option<ServerId>,
    },
    /// The coordinator named a new primary.
    Promoted {
        /// The new primary.
        server: ServerId,
        /// Its epoch.
        epoch: Epoch,
        /// Its last index.
        index: u64,
        /// Whether an operator asked for it.
        by_hand: bool,
    },
    /// The coordinator can't appoint a primary, because no server known to have all acknowledged updates is available.
    NoCandidate {
        /// The epoch that waits for a primary.
        epoch: Epoch,
    },
    /// The set of in-sync servers changed.
    InSync(Vec<ServerId>),
    /// The coordinator has given up on a server and recreates its copies elsewhere.
    GivenUp(ServerId),
    /// The coordinator wants another server to have a copy of the group.
    RepairStarted {
        /// The server that gets a copy.
        server: ServerId,
    },
    /// A server has left the group, which has enough copies without it.
    Trimmed {
        /// The server.
        server: ServerId,
    },
    /// No group needs the server any more, so it can be removed.
    Drained(ServerId),
    /// A coordinator node has become the leader.
    CoordinatorElected {
        /// Its term.
        term: u64,
    },
    /// The primary can't continue, and is not replaced until an operator names a server.
    WaitsForOperator {
        /// The previous primary.
        primary: ServerId,
        /// Why it can't continue.
        reason: FailoverReason,
    },
}
