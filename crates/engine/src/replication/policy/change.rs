//! Changing the settings for failure handling in a running cluster.

use serde::{Deserialize, Serialize};

use super::{ControlPolicy, Failover};
use crate::replication::Detector;
use crate::replication::settings::{Rule, SPANS, is_time, time};
use crate::sim::Span;

/// A new value for one setting.
///
/// The read lease can't change, because that would break the leases already granted. The heartbeat interval is fixed
/// when a server starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ControlChange {
    /// Who names a new primary.
    Failover(Failover),
    /// Whether checksums are checked.
    Checksums(bool),
    /// How the coordinator detects a failed server.
    Detector(Detector),
    /// How often each server checks a copy for rot.
    ScrubEvery(Option<Span>),
    /// How long a server must be suspected before its copies are recreated.
    RepairAfter(Span),
    /// Whether a server may be promoted while another that may have more of the data is away.
    UncleanElection(bool),
}

impl Rule<ControlPolicy> for ControlChange {
    fn apply(self, policy: &mut ControlPolicy) {
        match self {
            Self::Failover(failover) => policy.failover = failover,
            Self::Checksums(checksums) => policy.checksums = checksums,
            Self::Detector(detector) => policy.detector = detector,
            Self::ScrubEvery(every) => policy.scrub_every = every,
            Self::RepairAfter(after) => policy.repair_after = after,
            Self::UncleanElection(is_on) => policy.unclean_election = is_on,
        }
    }

    fn holds(self, policy: &ControlPolicy) -> bool {
        match self {
            Self::Failover(failover) => policy.failover == failover,
            Self::Checksums(checksums) => policy.checksums == checksums,
            Self::Detector(detector) => policy.detector == detector,
            Self::ScrubEvery(every) => policy.scrub_every == every,
            Self::RepairAfter(after) => policy.repair_after == after,
            Self::UncleanElection(is_on) => policy.unclean_election == is_on,
        }
    }

    fn is_possible(self) -> bool {
        match self {
            Self::Detector(Detector::TimeOut { after }) | Self::ScrubEvery(Some(after)) => is_time(after),
            Self::Detector(Detector::PhiAccrual { threshold_tenths, deviation_min, pause_accepted }) => {
                threshold_tenths > 0 && is_time(deviation_min) && pause_accepted <= *SPANS.end()
            }
            Self::RepairAfter(after) => after <= *SPANS.end(),
            Self::Failover(_) | Self::Checksums(_) | Self::ScrubEvery(None) | Self::UncleanElection(_) => true,
        }
    }

    fn changes_promises(self) -> bool {
        match self {
            Self::Failover(_) | Self::Checksums(_) => true,
            Self::Detector(_) | Self::ScrubEvery(_) | Self::RepairAfter(_) | Self::UncleanElection(_) => false,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Failover(_) => "failover",
            Self::Checksums(_) => "checksums",
            Self::Detector(_) => "detector",
            Self::ScrubEvery(_) => "scrub_every",
            Self::RepairAfter(_) => "repair_after",
            Self::UncleanElection(_) => "unclean_election",
        }
    }

    fn describe(self) -> String {
        match self {
            Self::Failover(Failover::Automatic) => "failover to automatic".to_owned(),
            Self::Failover(Failover::Manual) => "failover to manual".to_owned(),
            Self::Checksums(is_on) => format!("checksums to {}", if is_on { "on" } else { "off" }),
            Self::Detector(Detector::TimeOut { after }) => format!("the failure detection timeout to {}", time(after)),
            Self::Detector(Detector::PhiAccrual { threshold_tenths, .. }) => {
                format!("the φ suspicion threshold to {}.{}", threshold_tenths / 10, threshold_tenths % 10)
            }
            Self::ScrubEvery(None) => "scrubbing to off".to_owned(),
            Self::ScrubEvery(Some(every)) => format!("scrubbing to one copy every {}", time(every)),
            Self::RepairAfter(after) => format!("the repair delay to {}", time(after)),
            Self::UncleanElection(is_on) => format!("unclean election to {}", if is_on { "on" } else { "off" }),
        }
    }
}

impl ControlPolicy {
    /// The change that gives the named setting its value here, or `None` if it can't change in a running cluster.
    #[must_use]
    pub fn change(&self, name: &str) -> Option<ControlChange> {
        match name {
            "failover" => Some(ControlChange::Failover(self.failover)),
            "checksums" => Some(ControlChange::Checksums(self.checksums)),
            "detector" => Some(ControlChange::Detector(self.detector)),
            "scrub_every" => Some(ControlChange::ScrubEvery(self.scrub_every)),
            "repair_after" => Some(ControlChange::RepairAfter(self.repair_after)),
            "unclean_election" => Some(ControlChange::UncleanElection(self.unclean_election)),
            _ => None,
        }
    }
}
