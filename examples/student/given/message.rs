//! The messages between the servers of a group.

use std::sync::Arc;

use super::Log;
use crate::replication::{Cargo, Epoch, Incarnation, MessageKind, Payload, Update};

/// A message from one server to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// From a primary: its next update.
    Update {
        /// The epoch in which the sender is primary.
        epoch: Epoch,
        /// The update.
        update: Arc<Update>,
    },
    /// From a primary: its whole log.
    Log {
        /// The epoch in which the sender is primary.
        epoch: Epoch,
        /// Its log.
        log: Arc<Log>,
        /// The number of the membership that it follows.
        membership: u64,
    },
    /// To a primary: all updates up to this number are on this disk.
    Ack {
        /// The epoch of that primary.
        epoch: Epoch,
        /// The number of the last update on disk.
        number: u64,
        /// Identifies the disk, since a replacement has lost what this one had.
        incarnation: Incarnation,
    },
    /// To a primary: your epoch is over.
    Refused {
        /// The epoch that the sender follows.
        current: Epoch,
    },
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self {
            Self::Update { update, .. } => update.size_bytes(),
            Self::Log { log, .. } => log.size_bytes(),
            Self::Ack { .. } | Self::Refused { .. } => 0,
        }
    }

    fn cargo(&self) -> Cargo {
        match self {
            Self::Update { epoch, update } => Cargo {
                file: Some(update.file),
                version: Some(update.version),
                count: 1,
                ..Cargo::in_epoch(MessageKind::Update, *epoch)
            },
            Self::Log { epoch, log, .. } => {
                Cargo { count: log.files().len() as u64, ..Cargo::in_epoch(MessageKind::FullCopy, *epoch) }
            }
            Self::Ack { epoch, number, .. } => Cargo { count: *number, ..Cargo::in_epoch(MessageKind::Ack, *epoch) },
            Self::Refused { current } => Cargo::in_epoch(MessageKind::Control, *current),
        }
    }

    fn brings_data(&self) -> bool {
        matches!(self, Self::Update { .. } | Self::Log { .. })
    }
}
