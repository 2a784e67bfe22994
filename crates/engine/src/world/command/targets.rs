//! What a command is aimed at, whether it is a fault, and what repairs it.
//!
//! No match here has a wildcard, so a new command has to answer all three.

use super::{Command, ReadFrom};
use crate::event::BackupAction;
use crate::sim::{DiskCondition, LinkQuality, NodeId, ZoneId};

impl Command {
    /// Whether it injects a fault.
    #[must_use]
    pub fn is_fault(&self) -> bool {
        match self {
            Self::Crash { .. }
            | Self::CrashProcess { .. }
            | Self::Kill { .. }
            | Self::CutLink { .. }
            | Self::Pause { .. }
            | Self::Wipe { .. }
            | Self::Rot { .. }
            | Self::CutOneWay { .. }
            | Self::Partition { .. }
            | Self::ZoneOutage { .. }
            | Self::CrashCoordinator { .. }
            | Self::ForceTimeout { .. }
            | Self::DropMessage { .. }
            | Self::BeginChaos { .. } => true,
            Self::Backup { action, .. } => matches!(action, BackupAction::Break | BackupAction::Destroy),
            Self::SkewClock { offset_us, drift_ppm, .. } => *offset_us != 0 || *drift_ppm != 0,
            Self::SetDisk { condition, .. } => condition.full || condition.slow_factor > 1,
            Self::SetLink { quality, .. } => *quality != LinkQuality::default(),
            Self::AddServer { .. }
            | Self::AddServerToTier { .. }
            | Self::PlaceCoordinator { .. }
            | Self::RemoveServer { .. }
            | Self::Write { .. }
            | Self::Read { .. }
            | Self::Delete { .. }
            | Self::ByClient { .. }
            | Self::WithOptions { .. }
            | Self::Restart { .. }
            | Self::HealLink { .. }
            | Self::Resume { .. }
            | Self::HealAll
            | Self::ZoneReturn { .. }
            | Self::RestartCoordinator { .. }
            | Self::Call { .. }
            | Self::CallByClient { .. }
            | Self::AddService { .. }
            | Self::RemoveService { .. }
            | Self::SetInstances { .. }
            | Self::SetService { .. }
            | Self::SetTraffic { .. }
            | Self::Promote { .. }
            | Self::TakeOver { .. }
            | Self::ForceConfiguration { .. }
            | Self::SetPolicy { .. }
            | Self::SetWorkload { .. }
            | Self::Restore { .. }
            | Self::RestoreFile { .. }
            | Self::EndPlan
            | Self::SetCopies { .. }
            | Self::EndChaos => false,
        }
    }

    /// The command that ends this fault. A lost disk comes back empty, and a repair of the network heals all links.
    #[doc(hidden)]
    #[must_use]
    pub fn repair(&self) -> Option<Self> {
        let repair = match *self {
            Self::Crash { server } | Self::CrashProcess { server } | Self::Kill { server } => Self::Restart { server },
            Self::Pause { server } => Self::Resume { server },
            Self::SetDisk { server, .. } => Self::SetDisk { server, condition: DiskCondition::default() },
            Self::SkewClock { server, .. } => Self::SkewClock { server, offset_us: 0, drift_ppm: 0 },
            Self::ZoneOutage { zone } => Self::ZoneReturn { zone },
            Self::CrashCoordinator { node } => Self::RestartCoordinator { node },
            Self::CutLink { .. } | Self::CutOneWay { .. } | Self::Partition { .. } | Self::SetLink { .. } => {
                Self::HealAll
            }
            Self::Wipe { .. }
            | Self::Rot { .. }
            | Self::ForceTimeout { .. }
            | Self::DropMessage { .. }
            | Self::BeginChaos { .. }
            | Self::Backup { .. }
            | Self::AddServer { .. }
            | Self::AddServerToTier { .. }
            | Self::PlaceCoordinator { .. }
            | Self::RemoveServer { .. }
            | Self::Write { .. }
            | Self::Read { .. }
            | Self::Delete { .. }
            | Self::ByClient { .. }
            | Self::WithOptions { .. }
            | Self::Restart { .. }
            | Self::HealLink { .. }
            | Self::Resume { .. }
            | Self::HealAll
            | Self::ZoneReturn { .. }
            | Self::RestartCoordinator { .. }
            | Self::Call { .. }
            | Self::CallByClient { .. }
            | Self::AddService { .. }
            | Self::RemoveService { .. }
            | Self::SetInstances { .. }
            | Self::SetService { .. }
            | Self::SetTraffic { .. }
            | Self::Promote { .. }
            | Self::TakeOver { .. }
            | Self::ForceConfiguration { .. }
            | Self::SetPolicy { .. }
            | Self::SetWorkload { .. }
            | Self::Restore { .. }
            | Self::RestoreFile { .. }
            | Self::EndPlan
            | Self::SetCopies { .. }
            | Self::EndChaos => return None,
        };
        self.is_fault().then_some(repair)
    }

    /// The nodes that it is aimed at. The sender of a request and the placement of a file don't count.
    #[doc(hidden)]
    #[must_use]
    pub fn targets(&self) -> Vec<NodeId> {
        let mut targets = Vec::new();
        let note = |node| {
            targets.push(node);
            node
        };
        let _ = self.retargeted(note, |zone| zone);
        targets
    }

    /// The same command, aimed at other nodes or another zone.
    #[doc(hidden)]
    #[must_use]
    pub fn retargeted(&self, mut node: impl FnMut(NodeId) -> NodeId, zone: impl FnOnce(ZoneId) -> ZoneId) -> Self {
        let mut command = self.clone();
        match &mut command {
            Self::Crash { server }
            | Self::CrashProcess { server }
            | Self::Kill { server }
            | Self::Restart { server }
            | Self::Pause { server }
            | Self::Resume { server }
            | Self::Wipe { server }
            | Self::RemoveServer { server }
            | Self::Promote { server }
            | Self::TakeOver { server, .. }
            | Self::ForceTimeout { server }
            | Self::ForceConfiguration { server }
            | Self::Rot { server, .. }
            | Self::SetDisk { server, .. }
            | Self::SkewClock { server, .. }
            | Self::SetCopies { server: Some(server), .. }
            | Self::ByClient { via: Some(server), .. }
            | Self::WithOptions { via: Some(server), .. }
            | Self::Read { from: ReadFrom::Server(server), .. } => {
                if let NodeId::Server(other) = node(NodeId::Server(*server)) {
                    *server = other;
                }
            }
            Self::CrashCoordinator { node: named } | Self::RestartCoordinator { node: named } => {
                if let NodeId::Coordinator(other) = node(NodeId::Coordinator(*named)) {
                    *named = other;
                }
            }
            Self::CutLink { first, second }
            | Self::HealLink { first, second }
            | Self::CutOneWay { from: first, to: second }
            | Self::DropMessage { from: first, to: second, .. }
            | Self::SetLink { from: first, to: second, .. } => {
                *first = node(*first);
                *second = node(*second);
            }
            Self::Partition { side, .. } => {
                for member in side {
                    *member = node(*member);
                }
            }
            Self::ZoneOutage { zone: named } | Self::ZoneReturn { zone: named } => *named = zone(*named),
            Self::SetCopies { .. }
            | Self::ByClient { .. }
            | Self::WithOptions { .. }
            | Self::Read { .. }
            | Self::Write { .. }
            | Self::Delete { .. }
            | Self::Call { .. }
            | Self::CallByClient { .. }
            | Self::AddService { .. }
            | Self::RemoveService { .. }
            | Self::SetInstances { .. }
            | Self::SetService { .. }
            | Self::SetTraffic { .. }
            | Self::AddServer { .. }
            | Self::AddServerToTier { .. }
            | Self::PlaceCoordinator { .. }
            | Self::HealAll
            | Self::SetPolicy { .. }
            | Self::SetWorkload { .. }
            | Self::BeginChaos { .. }
            | Self::EndChaos
            | Self::EndPlan
            | Self::Backup { .. }
            | Self::Restore { .. }
            | Self::RestoreFile { .. } => {}
        }
        command
    }

    /// Whether it is aimed at a node of the coordinator.
    #[doc(hidden)]
    #[must_use]
    pub fn targets_coordinator(&self) -> bool {
        self.targets().iter().any(|node| matches!(node, NodeId::Coordinator(_)))
    }
}
