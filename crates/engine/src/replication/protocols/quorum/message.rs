//! The messages between the replicas of a quorum group.

use std::sync::Arc;

use super::merkle::Node;
use super::siblings::Siblings;
use crate::replication::{Cargo, MessageKind, Payload, RequestId, Version};
use crate::sim::{FileId, ServerId};

/// The size of a hash together with its key.
const HASH_BYTES: u64 = 12;

/// A message between two servers. `owner` is the replica for which a server answers: itself, unless it is a fallback.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are named as in the handlers")]
pub enum Message {
    /// Store a client's write.
    Put { request: RequestId, owner: ServerId, file: FileId, value: Arc<Siblings> },
    /// It is on disk.
    Stored { request: RequestId, owner: ServerId, file: FileId, version: Option<Version> },
    /// Send what you have of a file.
    Get { request: RequestId, owner: ServerId, file: FileId },
    /// This is what I have.
    Values { request: RequestId, owner: ServerId, file: FileId, siblings: Arc<Siblings> },
    /// Values to merge, which read repair or anti-entropy found the receiver to lack.
    Repair { file: FileId, siblings: Arc<Siblings> },
    /// Send me a repair of this file.
    Pull { file: FileId },
    /// I have hints for you. Are you there?
    Ping,
    /// I am.
    Pong,
    /// These values were meant for you.
    Handoff { file: FileId, siblings: Arc<Siblings> },
    /// The values with this digest are on my disk.
    HandoffStored { file: FileId, digest: u64 },
    /// These are my hashes of some nodes of the Merkle tree.
    Hashes(Vec<(Node, u64)>),
    /// These are my files under some leaves that differ, each with its digest.
    Digests { leaves: Vec<Node>, files: Vec<(FileId, u64)> },
}

impl Message {
    /// The values that it carries.
    pub(super) fn values(&self) -> Option<(FileId, &Siblings)> {
        match self {
            Self::Put { file, value: siblings, .. }
            | Self::Values { file, siblings, .. }
            | Self::Repair { file, siblings }
            | Self::Handoff { file, siblings } => Some((*file, siblings)),
            _ => None,
        }
    }
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self {
            Self::Hashes(hashes) => HASH_BYTES * hashes.len() as u64,
            Self::Digests { files, .. } => HASH_BYTES * files.len() as u64,
            _ => self.values().map_or(0, |(_, siblings)| siblings.size_bytes()),
        }
    }

    fn cargo(&self) -> Cargo {
        let newest = self.values().and_then(|(_, siblings)| Some(siblings.newest()?.version));
        let (kind, file, version) = match self {
            Self::Put { file, .. } | Self::Repair { file, .. } | Self::Handoff { file, .. } => {
                (MessageKind::Update, Some(*file), newest)
            }
            Self::Stored { file, version, .. } => (MessageKind::Ack, Some(*file), *version),
            Self::HandoffStored { file, .. } => (MessageKind::Ack, Some(*file), None),
            Self::Get { file, .. } | Self::Pull { file } => (MessageKind::Request, Some(*file), None),
            Self::Values { file, .. } => (MessageKind::Answer, Some(*file), newest),
            Self::Ping | Self::Pong | Self::Hashes(_) | Self::Digests { .. } => (MessageKind::Heartbeat, None, None),
        };
        Cargo { file, version, count: u64::from(kind == MessageKind::Update), ..Cargo::plain(kind) }
    }

    fn brings_data(&self) -> bool {
        matches!(self, Self::Put { .. }) || self.is_repair()
    }

    fn is_repair(&self) -> bool {
        matches!(self, Self::Repair { .. } | Self::Handoff { .. })
    }
}
