//! Events specific to leaderless quorums, and their descriptions.

use serde::{Deserialize, Serialize};

use crate::replication::{Describe, FileNames, Importance, Topic, Version, counted};
use crate::sim::{FileId, GroupId, ServerId};
use crate::text::listed;

/// An event at a server of a quorum group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the sentence of each fact says what its fields mean")]
pub enum Fact {
    QuorumMissed { file: FileId, is_write: bool, replies: usize, needed: usize },
    ReadRepair { file: FileId, replica: ServerId },
    HintStored { file: FileId, owner: ServerId },
    HintDelivered { file: FileId, owner: ServerId },
    TreesDiffer { other: ServerId, files: usize },
    SiblingsKept { file: FileId, versions: Vec<Version> },
    WriteDropped { file: FileId, loser: Version, winner: Version },
    TombstoneStored { file: FileId },
    TombstoneExpired { file: FileId },
    ReadWaitsForRepair { file: FileId },
    HintExpired { file: FileId, owner: ServerId },
    HintedCopyDropped { file: FileId, version: Version },
}

impl Describe for Fact {
    fn sentence(&self, server: ServerId, _: GroupId, names: FileNames<'_, '_>) -> String {
        let name = self.file().map_or("", names);
        match self {
            Self::QuorumMissed { is_write: true, replies, needed, .. } => {
                format!("The write of {name} needs {needed} acks, but {server} got {replies}.")
            }
            Self::QuorumMissed { replies, needed, .. } => {
                format!("The read of {name} needs {needed} replies, but {server} got {replies}.")
            }
            Self::ReadRepair { replica, .. } if *replica == server => {
                format!("Read repair: {server} updates its own copy of {name}.")
            }
            Self::TombstoneStored { .. } => {
                format!("{server} replaces {name} with a tombstone, which records the deletion.")
            }
            Self::ReadRepair { replica, .. } => format!("Read repair: {server} sends the current {name} to {replica}."),
            Self::HintStored { owner, .. } => {
                format!("{owner} doesn't answer, so {server} keeps {name} for it, with a hint.")
            }
            Self::HintDelivered { owner, .. } => format!("Hinted handoff: {server} has delivered {name} to {owner}."),
            Self::TreesDiffer { other, files } => {
                format!(
                    "Anti-entropy: the Merkle trees of {server} and {other} differ in {}.",
                    counted(*files as u64, "file")
                )
            }
            Self::SiblingsKept { versions, .. } => {
                format!("{} of {name} are concurrent, so {server} keeps them as siblings.", listed(versions))
            }
            Self::WriteDropped { loser, winner, .. } => {
                let other = if loser == winner { "another " } else { "" };
                format!(
                    "Last writer wins: {server} drops {name} {loser}, because {other}{winner} has a later timestamp."
                )
            }
            Self::TombstoneExpired { .. } => {
                format!("The tombstone of {name} expired, so {server} has forgotten the deletion.")
            }
            Self::ReadWaitsForRepair { .. } => {
                format!("The replies for {name} differ, so {server} repairs the stale replicas before it answers.")
            }
            Self::HintExpired { owner, .. } => {
                format!("The hint for {owner} expired, so {server} will not deliver {name} to it.")
            }
            Self::HintedCopyDropped { version, .. } => {
                format!("{server} drops {name} {version}, which it kept only for a hint that has expired.")
            }
        }
    }

    fn label(&self) -> String {
        match self {
            Self::QuorumMissed { .. } => "no quorum".to_owned(),
            Self::ReadRepair { replica, .. } => format!("repairs {replica}"),
            Self::HintStored { owner, .. } => format!("hint for {owner}"),
            Self::HintDelivered { owner, .. } => format!("handed off to {owner}"),
            Self::TreesDiffer { other, .. } => format!("differs from {other}"),
            Self::SiblingsKept { versions, .. } => format!("{} siblings", versions.len()),
            Self::WriteDropped { loser, .. } => format!("drops {loser}"),
            Self::TombstoneStored { .. } => "tombstone".to_owned(),
            Self::TombstoneExpired { .. } => "tombstone expires".to_owned(),
            Self::ReadWaitsForRepair { .. } => "waits for repair".to_owned(),
            Self::HintExpired { owner, .. } => format!("hint for {owner} expires"),
            Self::HintedCopyDropped { version, .. } => format!("drops {version}"),
        }
    }

    fn annotation(&self) -> Option<String> {
        Some(match self {
            Self::WriteDropped { .. } => "dropped the write with the earlier timestamp".to_owned(),
            Self::HintDelivered { owner, .. } => format!("handed its copy to {owner}"),
            Self::TombstoneExpired { .. } => "the tombstone expired".to_owned(),
            _ => return None,
        })
    }

    fn importance(&self) -> Importance {
        match self {
            Self::QuorumMissed { .. } | Self::WriteDropped { .. } | Self::HintedCopyDropped { .. } => Importance::Loss,
            Self::HintStored { .. } | Self::ReadWaitsForRepair { .. } => Importance::Waiting,
            Self::HintDelivered { .. } => Importance::Good,
            Self::ReadRepair { .. }
            | Self::TreesDiffer { .. }
            | Self::SiblingsKept { .. }
            | Self::TombstoneStored { .. }
            | Self::HintExpired { .. }
            | Self::TombstoneExpired { .. } => Importance::Notable,
        }
    }

    fn topic(&self) -> Topic {
        match self {
            Self::HintDelivered { .. } => Topic::Recovery,
            Self::ReadRepair { .. }
            | Self::HintStored { .. }
            | Self::TreesDiffer { .. }
            | Self::HintExpired { .. }
            | Self::HintedCopyDropped { .. }
            | Self::TombstoneExpired { .. } => Topic::Copying,
            Self::QuorumMissed { .. }
            | Self::SiblingsKept { .. }
            | Self::TombstoneStored { .. }
            | Self::ReadWaitsForRepair { .. }
            | Self::WriteDropped { .. } => Topic::Traffic,
        }
    }

    fn discards(&self) -> Option<Version> {
        match self {
            Self::WriteDropped { loser: version, .. } | Self::HintedCopyDropped { version, .. } => Some(*version),
            _ => None,
        }
    }

    fn forgets_deletion(&self) -> bool {
        matches!(self, Self::TombstoneExpired { .. })
    }

    fn hands_over(&self) -> bool {
        matches!(self, Self::HintDelivered { .. })
    }

    fn file(&self) -> Option<FileId> {
        self.clone().file_mut().copied()
    }

    fn file_mut(&mut self) -> Option<&mut FileId> {
        match self {
            Self::QuorumMissed { file, .. }
            | Self::ReadRepair { file, .. }
            | Self::HintStored { file, .. }
            | Self::HintDelivered { file, .. }
            | Self::SiblingsKept { file, .. }
            | Self::WriteDropped { file, .. }
            | Self::HintExpired { file, .. }
            | Self::HintedCopyDropped { file, .. }
            | Self::ReadWaitsForRepair { file }
            | Self::TombstoneStored { file }
            | Self::TombstoneExpired { file } => Some(file),
            Self::TreesDiffer { .. } => None,
        }
    }
}
