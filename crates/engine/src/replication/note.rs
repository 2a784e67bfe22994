//! What a protocol reports to the ledger, the checks and the explanations.

use super::{Epoch, Position, Revision, Update, Version};
use crate::sim::{FileId, NodeId, OperationId, ServerId, Time};

/// An event that can occur in any protocol.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// The primary put an update into its log.
    Logged(Update),
    /// An update reached this server's disk.
    OnDisk(Update),
    /// An update was applied, and is visible to reads at this server.
    Applied(Update),
    /// A server's acknowledgement was counted.
    Acknowledged {
        /// The server that acknowledged.
        by: ServerId,
        /// The last index that it has.
        index: u64,
        /// How many acknowledgements that update has now.
        acks: usize,
        /// How many it needs.
        acks_needed: usize,
    },
    /// The server gets too few acknowledgements and continues without them.
    WentAsync,
    /// The server waits for acknowledgements again.
    BackInSync,
    /// The primary acknowledged a write to its client.
    Answered {
        /// The update.
        update: Update,
        /// How many replicas had acknowledged it.
        acks: usize,
    },
    /// The primary reported an unknown outcome to a client.
    NotConfirmed(Update),
    /// A retried request was recognized and not applied twice.
    Repeated {
        /// The file.
        file: FileId,
        /// The operation.
        operation: OperationId,
    },
    /// The server became primary.
    BecamePrimary(Epoch),
    /// The server stopped being primary.
    SteppedDown {
        /// The epoch in which it was primary.
        epoch: Epoch,
        /// The newer epoch that it heard of.
        newer: Epoch,
    },
    /// The server refused a message of an older epoch.
    Fenced {
        /// The sender.
        from: NodeId,
        /// The epoch of the message.
        stale: Epoch,
        /// The epoch of this server.
        current: Epoch,
    },
    /// The server truncated updates that its primary doesn't have.
    Truncated {
        /// The first truncated index.
        from_index: u64,
        /// The number of truncated updates.
        count: u64,
    },
    /// The server sends another one a full copy, since its log doesn't reach back far enough.
    FullCopySent {
        /// The server that lags.
        replica: ServerId,
    },
    /// The server installed a full copy.
    TookFullCopy {
        /// How many files it has.
        files: usize,
    },
    /// A copy on this server's disk has the wrong checksum.
    RotFound {
        /// The file.
        file: FileId,
    },
    /// A corrupt copy was replaced by a good one.
    RotRepaired {
        /// The file.
        file: FileId,
        /// The source of the good copy: another server, or this one's own log.
        from: ServerId,
    },
    /// The server started an election for this epoch.
    BecameCandidate(Epoch),
    /// A log entry that changes no file reached this server's disk.
    EntryOnDisk(Position),
    /// The server learned that its log is committed up to this entry.
    Committed(Position),
    /// The server's clock gave a write the timestamp by which last-writer-wins orders it.
    Timestamped {
        /// The file.
        file: FileId,
        /// The write.
        revision: Revision,
        /// The timestamp.
        timestamp: Time,
    },
    /// Enough servers have answered the server that coordinates a client's operation.
    QuorumReached {
        /// The file.
        file: FileId,
        /// The operation.
        operation: OperationId,
        /// Whether it is a change.
        is_write: bool,
        /// The version that was written or read.
        version: Option<Version>,
        /// The servers whose answers were used.
        servers: Vec<ServerId>,
    },
    /// The server begins to restore what it lacks, without a coordinator.
    RepairStarted,
    /// It has restored all of it.
    RepairFinished,
    /// The server has dropped the tombstone of a deletion, and with it everything that it had of the file.
    DeletionForgotten {
        /// The file.
        file: FileId,
        /// The deletion.
        revision: Revision,
    },
    /// The server gives up on an operation. This is no event; it explains the failure if the client gets no result.
    GaveUp {
        /// The operation.
        operation: OperationId,
        /// What the server was waiting for.
        wait: super::Wait,
    },
}
