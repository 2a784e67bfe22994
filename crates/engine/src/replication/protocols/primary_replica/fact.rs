//! Events specific to primary–replica groups, and their descriptions.

use serde::{Deserialize, Serialize};

use crate::replication::{Describe, FileNames, Importance, Topic, counted, in_group};
use crate::sim::{FileId, GroupId, ServerId};

/// An event that only a primary–replica group reports. Events common to all protocols are notes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fact {
    /// The primary queues a request because the window is full.
    UpdateWaits {
        /// The file of the request.
        file: FileId,
        /// How many acknowledgements the oldest update in flight has.
        acks: usize,
        /// How many it needs.
        acks_needed: usize,
        /// The limit on updates in flight.
        window: usize,
    },
    /// The primary sends a replica the missing updates from its log.
    CatchesUp {
        /// The server that lags.
        replica: ServerId,
        /// The first missing index.
        from_index: u64,
        /// The number of missing updates.
        count: u64,
    },
    /// The primary can't send a full copy, since one of its own copies is corrupt.
    FullCopyHeldUp {
        /// The server that lags.
        replica: ServerId,
        /// The corrupt file.
        file: FileId,
    },
    /// The primary considers a replica unreachable, because it did not acknowledge in time.
    Lags {
        /// The replica.
        replica: ServerId,
    },
    /// A replica has caught up.
    CaughtUp {
        /// The replica.
        replica: ServerId,
    },
    /// A replica keeps updates that the primary lacks, and does not follow it.
    Diverged {
        /// The primary.
        primary: ServerId,
    },
    /// The primary stops serving clients, because the coordinator is silent.
    LostCoordinator,
    /// The coordinator has confirmed the primary again.
    RegainedCoordinator,
}

impl Describe for Fact {
    fn sentence(&self, server: ServerId, group: GroupId, names: FileNames<'_, '_>) -> String {
        match self {
            Self::UpdateWaits { file, acks, acks_needed, window } => {
                let before = match acks_needed.saturating_sub(*acks) {
                    0 => "has not finished".to_owned(),
                    missing => format!("needs {}", counted(missing as u64, "more ack")),
                };
                let file = names(*file);
                format!(
                    "The next update of {file} is queued because the window of {window} is full and an earlier \
                     update {before}."
                )
            }
            Self::CatchesUp { replica, count: 0, .. } => format!("{replica} is already up to date with {server}."),
            Self::CatchesUp { replica, from_index, count: 1 } => {
                format!("{server} sends {replica} the one update it is missing, update {from_index}.")
            }
            Self::CatchesUp { replica, from_index, count } => {
                format!("{server} sends {replica} the {count} updates it is missing, starting at update {from_index}.")
            }
            Self::FullCopyHeldUp { replica, file } => format!(
                "{server} can't send {replica} a full copy because its own copy of {} is corrupt. Unless {server} \
                 can repair that copy, a client has to rewrite the file or an operator has to promote another \
                 server.",
                names(*file)
            ),
            Self::Lags { replica } => format!(
                "{server} has waited for {replica} for too long and asks the coordinator to remove it from \
                 the in-sync set."
            ),
            Self::Diverged { primary } => {
                format!("{server} has updates that {primary} lacks. It keeps them and does not follow {primary}.")
            }
            Self::LostCoordinator => {
                format!("{server} has lost contact with the coordinator and stops serving clients.")
            }
            Self::RegainedCoordinator => format!("The coordinator has confirmed {server}, which serves clients again."),
            Self::CaughtUp { replica } => format!("{replica} has caught up{}.", in_group(group)),
        }
    }

    fn label(&self) -> String {
        match self {
            Self::Diverged { .. } => "has diverged".to_owned(),
            Self::LostCoordinator => "steps down".to_owned(),
            Self::RegainedCoordinator => "resumes".to_owned(),
            Self::UpdateWaits { .. } => "queues an update".to_owned(),
            Self::CatchesUp { replica, .. } => format!("sends {replica} missing updates"),
            Self::FullCopyHeldUp { .. } => "can't send a full copy".to_owned(),
            Self::Lags { replica } => format!("asks to drop {replica}"),
            Self::CaughtUp { replica } => format!("{replica} has caught up"),
        }
    }

    fn annotation(&self) -> Option<String> {
        let Self::CatchesUp { replica, from_index, .. } = self else { return None };
        Some(format!("{replica} had a gap: resent from #{from_index}"))
    }

    fn importance(&self) -> Importance {
        match self {
            Self::UpdateWaits { .. }
            | Self::FullCopyHeldUp { .. }
            | Self::Lags { .. }
            | Self::Diverged { .. }
            | Self::LostCoordinator => Importance::Waiting,
            Self::CatchesUp { .. } => Importance::Notable,
            Self::CaughtUp { .. } | Self::RegainedCoordinator => Importance::Good,
        }
    }

    fn topic(&self) -> Topic {
        match self {
            Self::UpdateWaits { .. } => Topic::Traffic,
            Self::CatchesUp { .. } | Self::FullCopyHeldUp { .. } => Topic::Copying,
            Self::CaughtUp { .. } => Topic::Recovery,
            Self::Lags { .. } | Self::Diverged { .. } | Self::LostCoordinator | Self::RegainedCoordinator => {
                Topic::Members
            }
        }
    }

    fn file(&self) -> Option<FileId> {
        match self {
            Self::UpdateWaits { file, .. } | Self::FullCopyHeldUp { file, .. } => Some(*file),
            Self::CatchesUp { .. }
            | Self::Lags { .. }
            | Self::CaughtUp { .. }
            | Self::Diverged { .. }
            | Self::LostCoordinator
            | Self::RegainedCoordinator => None,
        }
    }

    fn file_mut(&mut self) -> Option<&mut FileId> {
        match self {
            Self::UpdateWaits { file, .. } | Self::FullCopyHeldUp { file, .. } => Some(file),
            Self::CatchesUp { .. }
            | Self::Lags { .. }
            | Self::CaughtUp { .. }
            | Self::Diverged { .. }
            | Self::LostCoordinator
            | Self::RegainedCoordinator => None,
        }
    }

    fn serves_clients(&self) -> Option<bool> {
        match self {
            Self::LostCoordinator => Some(false),
            Self::RegainedCoordinator => Some(true),
            _ => None,
        }
    }

    fn waits_for(&self) -> Option<String> {
        if let Self::UpdateWaits { window, .. } = self { Some(format!("window {window}")) } else { None }
    }
}
