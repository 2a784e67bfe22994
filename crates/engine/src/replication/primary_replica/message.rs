//! What the members of a primary–replica group tell one another.

use std::sync::Arc;

use crate::replication::{AckWhen, Cargo, Copy, Epoch, Incarnation, MessageKind, Payload, Position, Snapshot, Update};
use crate::sim::FileId;

/// A message between two members of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// Replica → primary: an update has come this far, where the policy counts that as its acknowledgement.
    Noticed {
        /// The epoch of the append.
        epoch: Epoch,
        /// The last index that has come so far.
        index: u64,
        /// How far it has come.
        when: AckWhen,
        /// The disk and the start that it is true of.
        incarnation: Incarnation,
        /// The newest membership in which the sender knows its part.
        membership: u64,
    },
    /// Server → other member: my copy of this file is corrupt; send me yours.
    FetchCopy {
        /// The file.
        file: FileId,
    },
    /// The answer to [`Message::FetchCopy`].
    GoodCopy {
        /// The file.
        file: FileId,
        /// A copy whose checksum is right.
        copy: Copy,
    },
    /// The other answer to [`Message::FetchCopy`]: there is no copy, or it is corrupt too.
    NoGoodCopy {
        /// The file.
        file: FileId,
    },
    /// Primary → replica: updates that follow `previous`. Without updates it asks whether the logs agree there.
    Append {
        /// The primary's epoch.
        epoch: Epoch,
        /// The place before the first update.
        previous: Position,
        /// The updates, in order.
        updates: Vec<Arc<Update>>,
        /// The index at which the primary's log ends: an older tail beyond it has to go.
        end_index: u64,
        /// The number of the membership in which the receiver has its part.
        membership: u64,
    },
    /// Replica → primary: received and on disk up to `index`.
    Appended {
        /// The epoch of the append.
        epoch: Epoch,
        /// The last index that is on disk and agrees with the primary's log.
        index: u64,
        /// Disk and start of the sender.
        incarnation: Incarnation,
        /// The newest membership in which the sender knows its part: what it had before a later one may be gone.
        membership: u64,
    },
    /// Replica → primary: my log is another one at that place.
    Mismatch {
        /// The epoch of the append.
        epoch: Epoch,
        /// The last place at which the two logs may agree; `None` if only a full copy can help.
        agreeing: Option<Position>,
    },
    /// Primary → replica: I have heard nothing from you for a while; are you there?
    Ping {
        /// The primary's epoch.
        epoch: Epoch,
    },
    /// The answer to [`Message::Ping`].
    Pong {
        /// The epoch of the ping.
        epoch: Epoch,
        /// Disk and start of the sender.
        incarnation: Incarnation,
    },
    /// Primary → replica: a full copy of all files.
    FullCopy {
        /// The primary's epoch.
        epoch: Epoch,
        /// The files.
        snapshot: Snapshot,
        /// The number of the membership in which the receiver has its part.
        membership: u64,
    },
    /// Replica → sender: your epoch is over.
    Refused {
        /// The refusing server's epoch.
        current: Epoch,
    },
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self {
            Self::GoodCopy { copy, .. } => copy.size_bytes(),
            Self::Append { updates, .. } => updates.iter().map(|update| update.size_bytes()).sum(),
            Self::FullCopy { snapshot, .. } => snapshot.files.values().map(Copy::size_bytes).sum(),
            Self::Noticed { .. }
            | Self::FetchCopy { .. }
            | Self::NoGoodCopy { .. }
            | Self::Appended { .. }
            | Self::Mismatch { .. }
            | Self::Ping { .. }
            | Self::Pong { .. }
            | Self::Refused { .. } => 0,
        }
    }

    fn cargo(&self) -> Cargo {
        match self {
            Self::Ping { .. } | Self::Pong { .. } => Cargo::plain(MessageKind::Heartbeat),
            Self::FetchCopy { .. } | Self::NoGoodCopy { .. } => Cargo::plain(MessageKind::Control),
            Self::GoodCopy { file, copy } => Cargo {
                file: Some(*file),
                version: Some(copy.version),
                count: 1,
                ..Cargo::plain(MessageKind::FullCopy)
            },
            Self::Mismatch { epoch, .. } | Self::Refused { current: epoch } => {
                Cargo::in_epoch(MessageKind::Control, *epoch)
            }
            Self::Append { epoch, updates, .. } => match updates.last() {
                Some(update) => Cargo {
                    file: Some(update.file),
                    version: Some(update.version),
                    count: updates.len() as u64,
                    ..Cargo::in_epoch(MessageKind::Update, *epoch)
                },
                None => Cargo::in_epoch(MessageKind::Control, *epoch),
            },
            Self::Appended { epoch, index, .. } | Self::Noticed { epoch, index, .. } => {
                Cargo { count: *index, ..Cargo::in_epoch(MessageKind::Ack, *epoch) }
            }
            Self::FullCopy { epoch, snapshot, .. } => {
                Cargo { count: snapshot.files.len() as u64, ..Cargo::in_epoch(MessageKind::FullCopy, *epoch) }
            }
        }
    }

    fn brings_data(&self) -> bool {
        match self {
            Self::Append { updates, .. } => !updates.is_empty(),
            Self::FullCopy { .. } => true,
            Self::Noticed { .. }
            | Self::FetchCopy { .. }
            | Self::GoodCopy { .. }
            | Self::NoGoodCopy { .. }
            | Self::Appended { .. }
            | Self::Mismatch { .. }
            | Self::Ping { .. }
            | Self::Pong { .. }
            | Self::Refused { .. } => false,
        }
    }
}
