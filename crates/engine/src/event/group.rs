//! The group that an event happens in.

use super::kind::EventKind;
use crate::sim::GroupId;

impl EventKind {
    /// The group of a message, or of an event about its leader, its members or its log.
    #[must_use]
    pub fn group(&self) -> Option<GroupId> {
        match self {
            Self::MessageSent { cargo, .. }
            | Self::MessageReceived { cargo, .. }
            | Self::MessageLost { cargo, .. }
            | Self::MessageDuplicated { cargo, .. } => cargo.group,
            Self::UpdateLogged { group, .. }
            | Self::UpdateOnDisk { group, .. }
            | Self::UpdateApplied { group, .. }
            | Self::AckCounted { group, .. }
            | Self::UpdateAnswered { group, .. }
            | Self::WentAsync { group, .. }
            | Self::BackInSync { group, .. }
            | Self::BecamePrimary { group, .. }
            | Self::SteppedDown { group, .. }
            | Self::Fenced { group, .. }
            | Self::Truncated { group, .. }
            | Self::FullCopySent { group, .. }
            | Self::FullCopyTaken { group, .. }
            | Self::ElectionStarted { group, .. }
            | Self::Promoted { group, .. }
            | Self::NoCandidate { group, .. }
            | Self::WaitsForOperator { group, .. }
            | Self::InSyncChanged { group, .. }
            | Self::RepairStarted { group, .. }
            | Self::Trimmed { group, .. }
            | Self::GroupDropped { group, .. }
            | Self::Protocol { group, .. }
            | Self::BecameCandidate { group, .. }
            | Self::EntryOnDisk { group, .. }
            | Self::Committed { group, .. }
            | Self::RepairFinished { group, .. }
            | Self::FileRecreated { group, .. }
            | Self::ConfigurationForced { group, .. } => Some(*group),
            _ => None,
        }
    }
}
