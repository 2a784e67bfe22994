//! The part of a run that a condition's measurement comes from.

use replicarium_engine::check::Violation;
use replicarium_engine::event::Importance;
use replicarium_engine::sim::FileId;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Event, EventKind, OperationKind};
use replicarium_scenario::{Condition, Counted};

use super::Session;
use super::counting::{OperationTally, at_percentile, counted_events, measured_events};

/// What to look at in a run to understand a measurement. It is not a cause: that takes an experiment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Witness {
    /// The present state of a file.
    File(FileId),
    /// The present state of the service with this name.
    ServiceRow(String),
    /// An event, such as the first that exceeds a limit, or the end of the median write.
    Event(Event),
    /// The first violation of an invariant.
    Violation(Violation),
}

impl Session {
    /// The witness of a condition's present result, if the run has one.
    #[must_use]
    pub fn witness(&self, condition: &Condition) -> Option<Witness> {
        let event = match condition {
            Condition::Verdict { file: Some(file), .. }
            | Condition::Copies { file, .. }
            | Condition::Health { file, .. }
            | Condition::Text { file, .. }
            | Condition::Version { file, .. } => return self.file_witness(file),
            Condition::Verdict { file: None, verdict } => return self.verdict_witness(|found| found != *verdict),
            Condition::ServiceVerdict { service, .. } | Condition::CriticalZones { service, .. } => {
                return Some(Witness::ServiceRow(service.clone()));
            }
            Condition::Count { counted, least, most } => return self.count_witness(*counted, *least, *most),
            Condition::Acknowledged { file, version } => {
                let excess = measured_events(self).iter().find(|event| {
                    matches!(event.kind, EventKind::OperationDone { file: written, version: found, .. }
                        if found.0 > *version && self.file_name(written) == file)
                });
                let event = excess.or_else(|| self.last_ending(OperationKind::Write, Some(file)));
                return event.map(Witness::Event).or_else(|| self.file_witness(file));
            }
            Condition::Read { file, .. } => self.last_ending(OperationKind::Read, Some(file)),
            Condition::Consistency { file, .. } => self.last_ending(OperationKind::Read, file.as_deref()),
            Condition::Availability { .. } => self.last_failure(),
            Condition::Latency { kind, percentile, .. } => {
                let mut latencies = OperationTally::default().catch_up(self).latencies(*kind);
                let sample = at_percentile(&mut latencies, usize::from(*percentile));
                sample.and_then(|sample| self.events().find(sample.end)).or_else(|| self.last_failure())
            }
            Condition::Primary(_) | Condition::Primaries(_) | Condition::Epoch(_) => self.last_step_of_failover(),
            Condition::InSync(_) => self.last_event(|event| matches!(event.kind, EventKind::InSyncChanged { .. })),
            Condition::Recovery { .. } | Condition::Restorable { .. } => self.last_restore(),
            Condition::Status { .. }
            | Condition::Log { .. }
            | Condition::Committed { .. }
            | Condition::ServerEpoch { .. } => None,
        };
        event.map(Witness::Event)
    }

    fn count_witness(&self, counted: Counted, least: Option<u64>, most: Option<u64>) -> Option<Witness> {
        let first_excess = || {
            let allowed = usize::try_from(most.unwrap_or(0)).ok()?;
            counted_events(self, counted).skip(allowed).find(|event| event.at >= self.start())
        };
        let event = match counted {
            Counted::LostFiles => return self.loss_witness(),
            Counted::DifferingFiles => {
                return self.world.files().find(|file| self.site_difference(*file).is_some()).map(Witness::File);
            }
            Counted::BrokenInvariants => match self.violations().first() {
                Some(violation) => return Some(Witness::Violation(violation.clone())),
                None => self.last_step_of_failover(),
            },
            Counted::LostByRestore => self.last_restore(),
            Counted::Done if least.is_some() && most.is_none() => self.last_failure(),
            Counted::StaleReads | Counted::CorruptReads => {
                first_excess().or_else(|| self.last_ending(OperationKind::Read, None))
            }
            Counted::Promotions => first_excess().or_else(|| self.last_step_of_failover()),
            _ => first_excess(),
        };
        event.map(Witness::Event)
    }

    fn file_witness(&self, name: &str) -> Option<Witness> {
        self.world.files().find(|file| self.file_name(*file) == name).map(Witness::File)
    }

    /// If no file is lost, a last write that failed shows that it had nothing to lose.
    fn loss_witness(&self) -> Option<Witness> {
        let is_lost = |verdict| verdict == Verdict::LostAcknowledged;
        let has_loss = self.world.files().any(|file| is_lost(self.ledger_reason(file).0));
        let failed = self.last_ending(OperationKind::Write, None).filter(|end| is_failure(end) && !has_loss);
        failed.map(Witness::Event).or_else(|| self.verdict_witness(is_lost))
    }

    /// The first file with such a verdict, or else the file that was written last.
    fn verdict_witness(&self, accepts: impl Fn(Verdict) -> bool) -> Option<Witness> {
        let rows = self.world.ledger().rows;
        let written = || {
            measured_events(self).iter().rev().find_map(|event| match event.kind {
                EventKind::UpdateLogged { file, .. } => Some(file),
                _ => None,
            })
        };
        let accepted = rows.iter().find(|row| accepts(row.verdict)).map(|row| row.file);
        accepted.or_else(written).or_else(|| Some(rows.first()?.file)).map(Witness::File)
    }

    fn last_event(&self, accepts: impl Fn(&Event) -> bool) -> Option<Event> {
        let is_relevant = |event: &Event| !event.kind.is_read_of_instance() && !self.concerns_nobody(event);
        measured_events(self).iter().rfind(|event| accepts(event) && is_relevant(event))
    }

    /// The end of the last write or read, of this file or of any.
    fn last_ending(&self, wanted: OperationKind, name: Option<&str>) -> Option<Event> {
        self.last_event(|event| {
            let (kind, file) = match event.kind {
                EventKind::OperationFound { file, .. } => (OperationKind::Read, file),
                EventKind::OperationDone { kind, file, .. }
                | EventKind::OperationRefused { kind, file, .. }
                | EventKind::OperationUnknown { kind, file, .. } => (kind, file),
                _ => return false,
            };
            wanted == kind && name.is_none_or(|name| self.file_name(file) == name)
        })
    }

    fn last_failure(&self) -> Option<Event> {
        self.last_event(is_failure)
    }

    fn last_step_of_failover(&self) -> Option<Event> {
        self.last_event(|event| {
            event.importance() == Importance::Failover
                || matches!(event.kind, EventKind::NoCandidate { .. } | EventKind::WaitsForOperator { .. })
        })
    }

    /// The start of the last restore, or the loss of the backup that it would have needed.
    fn last_restore(&self) -> Option<Event> {
        self.last_event(|event| {
            matches!(
                event.kind,
                EventKind::RestoreStarted { .. }
                    | EventKind::FileRestoreStarted { .. }
                    | EventKind::BackupDestroyed { .. }
            )
        })
    }
}

fn is_failure(event: &Event) -> bool {
    matches!(event.kind, EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. })
}
