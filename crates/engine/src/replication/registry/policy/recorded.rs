//! The encoding of policy changes in links and traces: one flat list, which predates per-protocol settings.
//!
//! Its order must not change, so that existing links still open. New variants go at the end.

use serde::{Deserialize, Serialize};

use super::{OwnChange, PolicyChange};
use crate::replication::protocols::primary_replica::{SettingChange, WhenShort};
use crate::replication::{AckWhen, Acks, ControlChange, Detector, Failover};
use crate::sim::Span;

/// A new value for one setting of the policy.
#[derive(Serialize, Deserialize)]
#[serde(rename = "PolicyChange")]
pub(super) enum Recorded {
    Acks(Acks),
    AckWhen(AckWhen),
    Window(usize),
    MinInSync(usize),
    WhenShort(WhenShort),
    Failover(Failover),
    Fencing(bool),
    Checksums(bool),
    Detector(Detector),
    ScrubEvery(Option<Span>),
    RepairAfter(Span),
    Own(OwnChange),
    UncleanElection(bool),
}

impl From<PolicyChange> for Recorded {
    fn from(change: PolicyChange) -> Self {
        match OwnChange::from_change(change) {
            Err(change) => match change {
                ControlChange::Failover(failover) => Self::Failover(failover),
                ControlChange::Checksums(checksums) => Self::Checksums(checksums),
                ControlChange::Detector(detector) => Self::Detector(detector),
                ControlChange::ScrubEvery(every) => Self::ScrubEvery(every),
                ControlChange::RepairAfter(after) => Self::RepairAfter(after),
                ControlChange::UncleanElection(is_on) => Self::UncleanElection(is_on),
            },
            Ok(OwnChange::PrimaryReplica(change)) => match change {
                SettingChange::Acks(acks) => Self::Acks(acks),
                SettingChange::AckWhen(when) => Self::AckWhen(when),
                SettingChange::Window(window) => Self::Window(window),
                SettingChange::MinInSync(servers) => Self::MinInSync(servers),
                SettingChange::WhenShort(when) => Self::WhenShort(when),
                SettingChange::Fencing(fencing) => Self::Fencing(fencing),
            },
            // All others are recorded as they are.
            Ok(own) => Self::Own(own),
        }
    }
}

impl From<Recorded> for PolicyChange {
    fn from(recorded: Recorded) -> Self {
        match recorded {
            Recorded::Acks(acks) => Self::PrimaryReplica(SettingChange::Acks(acks)),
            Recorded::AckWhen(when) => Self::PrimaryReplica(SettingChange::AckWhen(when)),
            Recorded::Window(window) => Self::PrimaryReplica(SettingChange::Window(window)),
            Recorded::MinInSync(servers) => Self::PrimaryReplica(SettingChange::MinInSync(servers)),
            Recorded::WhenShort(when) => Self::PrimaryReplica(SettingChange::WhenShort(when)),
            Recorded::Fencing(fencing) => Self::PrimaryReplica(SettingChange::Fencing(fencing)),
            Recorded::Failover(failover) => Self::Control(ControlChange::Failover(failover)),
            Recorded::Checksums(checksums) => Self::Control(ControlChange::Checksums(checksums)),
            Recorded::Detector(detector) => Self::Control(ControlChange::Detector(detector)),
            Recorded::ScrubEvery(every) => Self::Control(ControlChange::ScrubEvery(every)),
            Recorded::RepairAfter(after) => Self::Control(ControlChange::RepairAfter(after)),
            Recorded::Own(own) => own.change(),
            Recorded::UncleanElection(is_on) => Self::Control(ControlChange::UncleanElection(is_on)),
        }
    }
}
