//! Events specific to erasure coding, and their descriptions.

use serde::{Deserialize, Serialize};

use crate::replication::{Describe, FileNames, Importance, Topic};
use crate::sim::{FileId, GroupId, ServerId};
use crate::text::listed;

/// An event at a server of an erasure-coded group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the sentence of each fact says what its fields mean")]
pub enum Fact {
    DegradedRead { file: FileId, missing: usize },
    TooFewShards { file: FileId, found: usize, needed: usize },
    TooFewServers { file: FileId, replies: usize, needed: usize },
    Preempted { file: FileId },
    ShardRebuilt { file: FileId, sources: Vec<ServerId>, read_bytes: u64, shard_bytes: u64 },
}

impl Describe for Fact {
    fn sentence(&self, server: ServerId, _: GroupId, names: FileNames<'_, '_>) -> String {
        let name = self.file().map_or("", names);
        match self {
            Self::DegradedRead { missing: 1, .. } => {
                format!("Degraded read: {server} computes one data shard of {name} from parity.")
            }
            Self::DegradedRead { missing, .. } => {
                format!("Degraded read: {server} computes {missing} data shards of {name} from parity.")
            }
            Self::TooFewShards { found, needed, .. } => {
                format!("{server} can't rebuild {name}. It needs {needed} shards and found {found}.")
            }
            Self::TooFewServers { replies, needed, .. } => {
                format!("The write of {name} needs {needed} servers, but {server} heard from {replies}.")
            }
            Self::Preempted { .. } => format!("Another write of {name} got ahead, so {server} will try again."),
            Self::ShardRebuilt { sources, read_bytes, shard_bytes, .. } => {
                format!(
                    "{server} rebuilt its shard of {name}. For {shard_bytes} bytes it read {read_bytes} from {}.",
                    listed(sources)
                )
            }
        }
    }

    fn label(&self) -> String {
        let label = match self {
            Self::DegradedRead { .. } => "degraded read",
            Self::TooFewShards { .. } => "too few shards",
            Self::TooFewServers { .. } => "no quorum",
            Self::Preempted { .. } => "tries again",
            Self::ShardRebuilt { .. } => "rebuilds its shard",
        };
        label.to_owned()
    }

    fn annotation(&self) -> Option<String> {
        Some(match self {
            Self::ShardRebuilt { sources, .. } => format!("read {} shards to rebuild 1", sources.len()),
            Self::TooFewShards { found, needed, .. } => format!("found {found} of the {needed} shards needed"),
            _ => return None,
        })
    }

    fn importance(&self) -> Importance {
        match self {
            Self::DegradedRead { .. } => Importance::Notable,
            Self::TooFewShards { .. } | Self::TooFewServers { .. } => Importance::Loss,
            Self::Preempted { .. } => Importance::Routine,
            Self::ShardRebuilt { .. } => Importance::Good,
        }
    }

    fn topic(&self) -> Topic {
        if matches!(self, Self::ShardRebuilt { .. }) { Topic::Recovery } else { Topic::Traffic }
    }

    fn file(&self) -> Option<FileId> {
        self.clone().file_mut().copied()
    }

    fn file_mut(&mut self) -> Option<&mut FileId> {
        let (Self::DegradedRead { file, .. }
        | Self::TooFewShards { file, .. }
        | Self::TooFewServers { file, .. }
        | Self::Preempted { file }
        | Self::ShardRebuilt { file, .. }) = self;
        Some(file)
    }
}
