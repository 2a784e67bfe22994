//! Events specific to multi-primary replication, and their descriptions.

use serde::{Deserialize, Serialize};

use crate::replication::{Describe, FileNames, Importance, Topic, Version, counted};
use crate::sim::{FileId, GroupId, ServerId};
use crate::text::listed;

/// An event at a site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the sentence of each fact says what its fields mean")]
pub enum Fact {
    SiblingsKept { file: FileId, versions: Vec<Version> },
    Merged { file: FileId, versions: Vec<Version> },
    WriteDropped { file: FileId, loser: Version, winner: Version },
    Forwarded { file: FileId, home: ServerId },
    HeldBack { file: FileId, version: Version },
    AppliedEarly { file: FileId, version: Version },
    DuplicateIgnored { file: FileId, version: Version },
    AppliedTwice { file: FileId, version: Version },
    CatchingUp { from: ServerId, updates: usize },
}

impl Describe for Fact {
    fn sentence(&self, server: ServerId, _: GroupId, names: FileNames<'_, '_>) -> String {
        let name = self.file().map_or("", names);
        match self {
            Self::SiblingsKept { versions, .. } => {
                format!("{} of {name} are concurrent, so {server} keeps them as siblings.", listed(versions))
            }
            Self::Merged { versions, .. } => {
                format!("{} of {name} are concurrent, and {server} merges them.", listed(versions))
            }
            Self::WriteDropped { loser, winner, .. } => {
                let other = if loser == winner { "another " } else { "" };
                format!(
                    "Last writer wins: {server} drops {name} {loser}, because {other}{winner} has a later timestamp."
                )
            }
            Self::Forwarded { home, .. } => format!("{server} forwards the write of {name} to its home site, {home}."),
            Self::HeldBack { version, .. } => {
                format!("{server} holds {name} {version} back, because an earlier update has not arrived yet.")
            }
            Self::AppliedEarly { version, .. } => {
                format!("{server} applies {name} {version}, although an earlier update has not arrived yet.")
            }
            Self::DuplicateIgnored { version, .. } => format!("{server} already has {name} {version}, and ignores it."),
            Self::AppliedTwice { version, .. } => format!("{server} applies {name} {version} again."),
            Self::CatchingUp { from, updates } => {
                format!("{server} catches up with {} from {from}.", counted(*updates as u64, "update"))
            }
        }
    }

    fn label(&self) -> String {
        match self {
            Self::SiblingsKept { versions, .. } => format!("{} siblings", versions.len()),
            Self::Merged { .. } => "merges".to_owned(),
            Self::WriteDropped { loser, .. } => format!("drops {loser}"),
            Self::Forwarded { home, .. } => format!("forwards to {home}"),
            Self::HeldBack { version, .. } => format!("holds back {version}"),
            Self::AppliedEarly { version, .. } => format!("{version} too early"),
            Self::DuplicateIgnored { version, .. } => format!("has {version} already"),
            Self::AppliedTwice { version, .. } => format!("{version} twice"),
            Self::CatchingUp { .. } => "catches up".to_owned(),
        }
    }

    fn annotation(&self) -> Option<String> {
        Some(match self {
            Self::WriteDropped { .. } => "dropped the write with the earlier timestamp".to_owned(),
            Self::DuplicateIgnored { .. } => "ignored a duplicate".to_owned(),
            Self::AppliedTwice { .. } => "applied a duplicate".to_owned(),
            Self::Forwarded { home, .. } => format!("only {home} may accept this write"),
            _ => return None,
        })
    }

    fn duplicate(&self) -> Option<(Version, bool)> {
        match *self {
            Self::DuplicateIgnored { version, .. } => Some((version, false)),
            Self::AppliedTwice { version, .. } => Some((version, true)),
            _ => None,
        }
    }

    fn importance(&self) -> Importance {
        match self {
            Self::WriteDropped { .. } => Importance::Loss,
            Self::AppliedEarly { .. } | Self::AppliedTwice { .. } => Importance::Fault,
            Self::HeldBack { .. } => Importance::Waiting,
            Self::DuplicateIgnored { .. } => Importance::Routine,
            Self::SiblingsKept { .. } | Self::Merged { .. } | Self::Forwarded { .. } | Self::CatchingUp { .. } => {
                Importance::Notable
            }
        }
    }

    fn topic(&self) -> Topic {
        if matches!(self, Self::CatchingUp { .. }) { Topic::Copying } else { Topic::Traffic }
    }

    fn discards(&self) -> Option<Version> {
        if let Self::WriteDropped { loser, .. } = self { Some(*loser) } else { None }
    }

    fn file(&self) -> Option<FileId> {
        self.clone().file_mut().copied()
    }

    fn file_mut(&mut self) -> Option<&mut FileId> {
        match self {
            Self::SiblingsKept { file, .. }
            | Self::Merged { file, .. }
            | Self::WriteDropped { file, .. }
            | Self::Forwarded { file, .. }
            | Self::HeldBack { file, .. }
            | Self::AppliedEarly { file, .. }
            | Self::DuplicateIgnored { file, .. }
            | Self::AppliedTwice { file, .. } => Some(file),
            Self::CatchingUp { .. } => None,
        }
    }
}
