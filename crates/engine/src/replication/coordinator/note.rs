//! What the coordinator has to tell those who watch.

use serde::{Deserialize, Serialize};

use crate::replication::Epoch;
use crate::sim::ServerId;

/// Why a group needs another primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FailoverReason {
    /// The coordinator no longer hears the primary, which may go on unheard.
    Silent,
    /// The primary came back without its disk.
    DiskLost,
    /// The primary was taken out of the cluster.
    Removed,
}

/// Something that a node of the coordinator found out or decided.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CoordinatorNote {
    /// The coordinator missed a server's heartbeats.
    Suspected(ServerId),
    /// The coordinator hears a server again.
    HeardAgain(ServerId),
    /// The coordinator looks for a new primary.
    ElectionStarted {
        /// The epoch of the new primary.
        epoch: Epoch,
        /// The only server that may become it, if there is but one.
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
    /// The coordinator can't name a primary: no server that has all acknowledged updates is there.
    NoCandidate {
        /// The epoch that waits for a primary.
        epoch: Epoch,
    },
    /// The set of in-sync servers changed.
    InSync(Vec<ServerId>),
    /// The coordinator makes the copies of a server anew elsewhere.
    GivenUp(ServerId),
    /// The coordinator wants another server to have a copy of the group.
    RepairStarted {
        /// The server that gets a copy.
        server: ServerId,
    },
    /// A server has no part in the group any more: there are copies enough without it.
    Trimmed {
        /// The server.
        server: ServerId,
    },
    /// No group needs the server any more: it can be taken out.
    Drained(ServerId),
    /// A node of the coordinator leads now.
    CoordinatorElected {
        /// Its term.
        term: u64,
    },
    /// The primary can't go on, but nobody takes its place until an operator names a server.
    WaitsForOperator {
        /// The primary that there was.
        primary: ServerId,
        /// Why it can't go on.
        reason: FailoverReason,
    },
}
