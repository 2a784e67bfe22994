//! The importance of each event to a viewer.

use super::{Event, EventKind, Importance, MessageKind};
use crate::replication::Describe as _;
use crate::sim::{DiskCondition, LinkQuality};

impl Event {
    /// The event's importance to a viewer.
    #[must_use]
    #[expect(clippy::too_many_lines, reason = "it lists every kind of event")]
    pub fn importance(&self) -> Importance {
        match &self.kind {
            kind if is_back_to_normal(kind) => Importance::Notable,
            EventKind::MessageSent { .. }
            | EventKind::MessageReceived { .. }
            | EventKind::MessageDuplicated { .. }
            | EventKind::UpdateAnswered { .. }
            | EventKind::UpdateApplied { .. }
            | EventKind::EntryOnDisk { .. }
            | EventKind::DiskSynced { .. }
            | EventKind::LogArchived { .. }
            | EventKind::Committed { .. } => Importance::Routine,
            EventKind::MessageLost { cargo, .. } => match cargo.kind {
                MessageKind::Heartbeat | MessageKind::Election | MessageKind::Control => Importance::Routine,
                _ => Importance::Loss,
            },
            EventKind::OperationFound { corrupt: true, .. }
            | EventKind::OperationRefused { .. }
            | EventKind::OperationUnknown { .. }
            | EventKind::UpdateNotConfirmed { .. }
            | EventKind::CopyRotted { .. }
            | EventKind::Truncated { .. }
            | EventKind::UnsyncedLost { .. }
            | EventKind::RestoreFailed { .. }
            | EventKind::RestoreFinished { lost_writes: 1.., .. }
            | EventKind::Fenced { .. } => Importance::Loss,
            EventKind::OperationDone { .. }
            | EventKind::OperationFound { .. }
            | EventKind::OperationServed { .. }
            | EventKind::AckCounted { .. }
            | EventKind::RotRepaired { .. }
            | EventKind::RepairFinished { .. }
            | EventKind::RestoreFinished { .. }
            | EventKind::BackInSync { .. } => Importance::Good,
            EventKind::WentAsync { .. } | EventKind::WaitsForOperator { .. } | EventKind::NoCandidate { .. } => {
                Importance::Waiting
            }
            EventKind::ServerCrashed { .. }
            | EventKind::ServerKilled { .. }
            | EventKind::ProcessCrashed { .. }
            | EventKind::ServerPaused { .. }
            | EventKind::DiskWiped { .. }
            | EventKind::DiskChanged { .. }
            | EventKind::ClockSkewed { .. }
            | EventKind::ZoneFailed { .. }
            | EventKind::LinkCut { .. }
            | EventKind::LinkCutOneWay { .. }
            | EventKind::LinkChanged { .. }
            | EventKind::Partitioned { .. }
            | EventKind::CoordinatorCrashed { .. }
            | EventKind::RotFound { .. }
            | EventKind::TimeoutForced { .. }
            | EventKind::DropAsked { .. }
            | EventKind::BackupBroken { .. }
            | EventKind::BackupDestroyed { .. }
            | EventKind::Suspected { .. } => Importance::Fault,
            EventKind::ElectionStarted { .. }
            | EventKind::Promoted { .. }
            | EventKind::PromotionAsked { .. }
            | EventKind::TransferAsked { .. }
            | EventKind::ConfigurationForced { .. }
            | EventKind::BecameCandidate { .. }
            | EventKind::CoordinatorElected { .. }
            | EventKind::AddressTaken { .. }
            | EventKind::AddressYielded { .. }
            | EventKind::BecamePrimary { .. }
            | EventKind::SteppedDown { .. } => Importance::Failover,
            EventKind::ServerAdded { .. }
            | EventKind::TierJoined { .. }
            | EventKind::CoordinatorMoved { .. }
            | EventKind::ServerLeaves { .. }
            | EventKind::RemovalWaits { .. }
            | EventKind::RemovalWaitsForService { .. }
            | EventKind::CopiesPlaced { .. }
            | EventKind::InstancesPlaced { .. }
            | EventKind::ServiceChanged { .. }
            | EventKind::TargetsChanged { .. }
            | EventKind::ServiceRemoved { .. }
            | EventKind::TrafficChanged { .. }
            | EventKind::FileRecreated { .. }
            | EventKind::ServerRemoved { .. }
            | EventKind::ServerRestarted { .. }
            | EventKind::ServerResumed { .. }
            | EventKind::ZoneReturned { .. }
            | EventKind::LinkHealed { .. }
            | EventKind::AllHealed
            | EventKind::PolicyChanged { .. }
            | EventKind::WorkloadChanged { .. }
            | EventKind::ChaosBegan { .. }
            | EventKind::CommandRefused { .. }
            | EventKind::ChaosEnded
            | EventKind::CoordinatorRestarted { .. }
            | EventKind::OperationStarted { .. }
            | EventKind::OperationRetried { .. }
            | EventKind::RequestRepeated { .. }
            | EventKind::UpdateLogged { .. }
            | EventKind::UpdateOnDisk { .. }
            | EventKind::FullCopySent { .. }
            | EventKind::FullCopyTaken { .. }
            | EventKind::HeardAgain { .. }
            | EventKind::GivenUp { .. }
            | EventKind::RepairStarted { .. }
            | EventKind::QuorumReached { .. }
            | EventKind::SiblingsFound { .. }
            | EventKind::Trimmed { .. }
            | EventKind::GroupDropped { .. }
            | EventKind::BackupTaken { .. }
            | EventKind::BackupFailed { .. }
            | EventKind::BackupIncomplete { .. }
            | EventKind::BackupRepaired { .. }
            | EventKind::RestoreStarted { .. }
            | EventKind::FileRestoreStarted { .. }
            | EventKind::InSyncChanged { .. } => Importance::Notable,
            EventKind::Protocol { fact, .. } => fact.importance(),
        }
    }
}

/// Whether the event restores normal operation, and so is not a fault.
fn is_back_to_normal(kind: &EventKind) -> bool {
    match kind {
        EventKind::DiskChanged { condition, .. } => *condition == DiskCondition::default(),
        EventKind::LinkChanged { quality, .. } => *quality == LinkQuality::default(),
        EventKind::ClockSkewed { offset_us, drift_ppm, .. } => (*offset_us, *drift_ppm) == (0, 0),
        _ => false,
    }
}
