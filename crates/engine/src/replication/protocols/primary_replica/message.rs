//! The messages between the members of a primary–replica group.

use std::sync::Arc;

use crate::replication::{AckWhen, Cargo, Copy, Epoch, Incarnation, MessageKind, Payload, Position, Snapshot, Update};
use crate::sim::FileId;

/// A message between two members of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// Replica → primary: an ack for a stage other than the disk, sent if the policy counts that stage.
    Noticed {
        /// The epoch of the append.
        epoch: Epoch,
        /// The last index that has reached the stage.
        index: u64,
        /// The stage.
        when: AckWhen,
        /// The sender's incarnation.
        incarnation: Incarnation,
        /// The newest membership that the sender knows it belongs to.
        membership: u64,
    },
    /// Server → other member: a request for a good copy of a file that is corrupt at the sender.
    FetchCopy {
        /// The file.
        file: FileId,
    },
    /// The answer to [`Message::FetchCopy`].
    GoodCopy {
        /// The file.
        file: FileId,
        /// A copy with a valid checksum.
        copy: Copy,
    },
    /// The other answer to [`Message::FetchCopy`]: there is no copy, or it is corrupt too.
    NoGoodCopy {
        /// The file.
        file: FileId,
    },
    /// Primary → replica: updates that follow `previous`. An empty one probes whether the logs match there.
    Append {
        /// The primary's epoch.
        epoch: Epoch,
        /// The position before the first update.
        previous: Position,
        /// The updates, in order.
        updates: Vec<Arc<Update>>,
        /// The end of the primary's log. The receiver truncates entries of older epochs beyond it.
        end_index: u64,
        /// The number of the membership that includes the receiver.
        membership: u64,
    },
    /// Replica → primary: received and on disk up to `index`.
    Appended {
        /// The epoch of the append.
        epoch: Epoch,
        /// The last index that is on disk and agrees with the primary's log.
        index: u64,
        /// The sender's incarnation.
        incarnation: Incarnation,
        /// The newest membership that the sender knows it belongs to. It may have dropped its data before a later one.
        membership: u64,
    },
    /// Replica → primary: the sender's log does not match at `previous`.
    Mismatch {
        /// The epoch of the append.
        epoch: Epoch,
        /// The last position at which the logs may match, or `None` if a full copy is needed.
        agreeing: Option<Position>,
    },
    /// Primary → replica: a liveness check after a period of silence.
    Ping {
        /// The primary's epoch.
        epoch: Epoch,
    },
    /// The answer to [`Message::Ping`].
    Pong {
        /// The epoch of the ping.
        epoch: Epoch,
        /// The sender's incarnation.
        incarnation: Incarnation,
    },
    /// Primary → replica: a full copy of all files.
    FullCopy {
        /// The primary's epoch.
        epoch: Epoch,
        /// The files.
        snapshot: Snapshot,
        /// The number of the membership that includes the receiver.
        membership: u64,
    },
    /// Replica → sender: the sender's epoch is stale.
    Refused {
        /// The refusing server's epoch.
        current: Epoch,
    },
    /// Primary → replica: an [`Message::Append`], and the stages to report for writes with their own ack level.
    WithStages {
        /// The stages, besides the disk and the one in the settings.
        stages: Vec<AckWhen>,
        /// The append.
        message: Box<Message>,
    },
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self {
            Self::WithStages { message, .. } => message.size_bytes(),
            Self::GoodCopy { copy, .. } => copy.size_bytes(),
            Self::Append { updates, .. } => updates.iter().map(|update| update.size_bytes()).sum(),
            Self::FullCopy { snapshot, .. } => snapshot.size_bytes(),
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
            Self::WithStages { message, .. } => message.cargo(),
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
            Self::WithStages { message, .. } => message.brings_data(),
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
