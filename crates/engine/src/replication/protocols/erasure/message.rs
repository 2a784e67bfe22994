//! The messages between the servers of an erasure-coded group.

use std::sync::Arc;

use super::shards::{Ballot, Receipt, Shards, Stripe};
use crate::replication::{Cargo, Copy, MessageKind, Payload, RequestId, Revision, Version};
use crate::sim::FileId;

/// What a coordinator asks of the server of one shard.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are named as in the handlers")]
pub enum Ask {
    /// Store no more shards of earlier rounds, and say which versions you have.
    Prepare(Ballot),
    /// Store this shard beside the committed one.
    Store { ballot: Ballot, shard: Copy, stripe: Arc<Stripe> },
    /// Enough shards of this round are stored: delete the earlier ones.
    Commit { round: u64 },
    /// Send your shards, for a client or for a repair.
    Fetch { is_repair: bool },
    /// Like `Commit`, and keep this receipt even if a later round has overtaken the write.
    CommitWrite(Receipt),
}

/// What the server of a shard answers, once that is on its disk.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are named as in the handlers")]
pub enum Reply {
    /// It has promised, and has shards of these revisions.
    Promised(Vec<Revision>),
    /// It has stored the shard.
    Stored(Version),
    /// It has committed that round or a later one.
    Committed,
    /// It has heard of this round, which is not earlier than the one it was asked for.
    Preempted { round: u64 },
    /// These are its shards.
    Shards { shards: Arc<Shards>, is_repair: bool },
    /// Another attempt of this write is already committed.
    Repeated(Receipt),
}

/// A message between two servers. Replies count by the `index` of their shard, which may have moved to a spare server.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are named as in the handlers")]
pub enum Message {
    /// Coordinator → the server of a shard.
    Ask { request: RequestId, file: FileId, index: u8, ask: Ask },
    /// The server of a shard → coordinator.
    Reply { request: RequestId, file: FileId, index: u8, reply: Reply },
    /// This is a hash of the rounds that I have committed.
    Digest(u64),
    /// Yours differs. These are my rounds; unless this is a reply, send me yours.
    Manifest { rounds: Vec<(FileId, u64)>, is_reply: bool },
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self {
            Self::Ask { ask: Ask::Store { shard, .. }, .. } => shard.size_bytes(),
            Self::Reply { reply: Reply::Shards { shards, .. }, .. } => shards.size_bytes(),
            Self::Manifest { rounds, .. } => 12 * rounds.len() as u64,
            Self::Ask { .. } | Self::Reply { .. } | Self::Digest(_) => 0,
        }
    }

    fn cargo(&self) -> Cargo {
        let (file, (kind, version)) = match self {
            Self::Ask { file, ask, .. } => (
                file,
                match ask {
                    Ask::Store { shard, .. } => (MessageKind::Update, Some(shard.version)),
                    Ask::Fetch { .. } => (MessageKind::Request, None),
                    Ask::Prepare(_) | Ask::Commit { .. } | Ask::CommitWrite(_) => (MessageKind::Control, None),
                },
            ),
            Self::Reply { file, reply, .. } => (
                file,
                match reply {
                    Reply::Stored(version) => (MessageKind::Ack, Some(*version)),
                    Reply::Shards { shards, .. } => {
                        (MessageKind::Answer, shards.committed().map(|(shard, _)| shard.version))
                    }
                    Reply::Promised(_) | Reply::Committed | Reply::Preempted { .. } | Reply::Repeated(_) => {
                        (MessageKind::Control, None)
                    }
                },
            ),
            Self::Digest(_) | Self::Manifest { .. } => return Cargo::plain(MessageKind::Heartbeat),
        };
        Cargo { file: Some(*file), version, count: u64::from(kind == MessageKind::Update), ..Cargo::plain(kind) }
    }

    fn brings_data(&self) -> bool {
        matches!(self, Self::Ask { ask: Ask::Store { .. }, .. })
    }

    fn is_repair(&self) -> bool {
        matches!(self, Self::Reply { reply: Reply::Shards { is_repair: true, .. }, .. })
    }

    fn label(&self) -> Option<&'static str> {
        match self {
            Self::Ask { ask: Ask::Prepare(_), .. } => Some("prepare"),
            Self::Ask { ask: Ask::Commit { .. } | Ask::CommitWrite(_), .. } => Some("commit"),
            _ => None,
        }
    }
}
