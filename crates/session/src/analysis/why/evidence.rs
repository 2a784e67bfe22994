//! Evaluates a changed run: the state of the file, the responses to clients, and whether the result is better.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Event, EventKind, OperationKind, ServiceDescription};
use serde::Serialize;

use super::Trouble;
use super::symptom::Symptom;
use super::troubles::loss::Lost;
use super::troubles::row_of;
use super::troubles::service::failed_calls;
use crate::analysis::remedy::serving;
use crate::session::{Session, Subject};

/// What the same run looks like with a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Evidence {
    /// The state of the file at the same time, in one or two sentences.
    pub sentence: String,
    /// The responses to clients in the original run.
    pub before: Told,
    /// The responses to clients with the change.
    pub with: Told,
    /// The number of commands that could not be applied in the changed run.
    pub commands_skipped: usize,
}

/// The responses that clients received for a file in one run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Told {
    /// The number of acknowledged writes and deletions.
    pub acknowledged: usize,
    /// The last acknowledged version.
    pub version: Option<Version>,
    /// The number of its reads that were refused or got no answer.
    pub failed_reads: usize,
}

impl Told {
    pub(super) fn new(session: &Session, name: &str) -> Self {
        let row = row_of(&session.world, name);
        let is_failed_read = |event: &Event| match &event.kind {
            EventKind::OperationRefused { file, kind: OperationKind::Read, .. }
            | EventKind::OperationUnknown { file, kind: OperationKind::Read, .. } => {
                session.world.file_name(*file) == name
            }
            _ => false,
        };
        Self {
            acknowledged: row.as_ref().map_or(0, |row| session.events().acknowledged(row.file)),
            version: row.and_then(|row| row.acknowledged),
            failed_reads: session.events().about(Subject::Failure).filter(is_failed_read).count(),
        }
    }

    /// The acks or read results that clients lose with a change, as a cost; none if they lose nothing.
    pub(super) fn cost(before: Self, with: Self) -> Option<String> {
        let fewer_acks = before.acknowledged.saturating_sub(with.acknowledged);
        let failed_reads = with.failed_reads.saturating_sub(before.failed_reads);
        match (fewer_acks, failed_reads) {
            (0, 0) => None,
            (0, 1) => Some("one more failed read in this run".to_owned()),
            (0, reads) => Some(format!("{reads} more failed reads in this run")),
            (1, _) => Some("one fewer acknowledged write or deletion in this run".to_owned()),
            (acks, _) => Some(format!("{acks} fewer acknowledged writes or deletions in this run")),
        }
    }
}

/// What a remedy has to achieve.
#[derive(Clone, Debug)]
pub(super) struct Goal {
    pub(super) file: String,
    pub(super) symptom: Symptom,
    /// How long the original cluster takes to settle.
    pub(super) settling: Span,
}

impl Goal {
    pub(super) fn trouble(&self) -> Trouble {
        self.symptom.trouble()
    }

    /// Describes the file in a changed run, if the problem is gone. `is_lasting` is false if it comes back later.
    pub(super) fn saved(&self, session: &Session, is_lasting: bool, before: Told) -> Option<String> {
        if let Some(service) = session.world.describe_service(&self.file) {
            return self.symptom.is_served(session, &service).then(|| served(session, &service))?;
        }
        let row = row_of(&session.world, &self.file);
        if self.trouble() == Trouble::Lost && row.as_ref().is_none_or(|row| row.acknowledged.is_none()) {
            let file = &self.file;
            return Some(format!(
                "With this change, no write to {file} is acknowledged, so no acknowledged data is lost."
            ));
        }
        let row = row.filter(|row| is_lasting && self.is_met(session, row))?;
        let caveat = if session.edits_by_reading(row.file) {
            " Two edits at the same time can still lose an update."
        } else {
            ""
        };
        // The ledger's reason would name a version that may belong to another write here.
        if self.trouble() == Trouble::Lost && Told::new(session, &self.file).acknowledged < before.acknowledged {
            return Some(format!(
                "With this change, no acknowledged write is lost, and {} is {}.{caveat}",
                row.name,
                state(&row)
            ));
        }
        let is_restored = !session.world.recoveries().is_empty();
        let renumbered = match &self.symptom {
            Symptom::Lost(Lost::Acknowledged(Some(lost))) if is_restored && row.acknowledged != Some(lost.version) => {
                format!(" The write that was {} is not lost, but a restore assigns new version numbers.", lost.version)
            }
            _ => String::new(),
        };
        Some(format!("With this change, {} is {}.{renumbered} {}{caveat}", row.name, state(&row), row.reason))
    }

    /// Whether the trouble comes back in a variation of the run. Under another seed, a workload may write the file
    /// later or never.
    pub(super) fn recurs(&self, session: &Session, is_lasting: bool) -> bool {
        let world = &session.world;
        if let Some(service) = world.describe_service(&self.file) {
            return !self.symptom.is_served(session, &service) || serving(world, &service.name).is_none();
        }
        match row_of(world, &self.file) {
            Some(row) if row.acknowledged.is_some() => !(is_lasting && self.is_met(session, &row)),
            Some(row) if self.trouble() == Trouble::LostUnacknowledged => row.verdict == Verdict::LostUnacknowledged,
            _ => self.trouble() == Trouble::Failed && world.group_named(&self.file).is_some(),
        }
    }

    /// Whether the file is free of the trouble at this moment.
    pub(super) fn is_met(&self, session: &Session, row: &LedgerRow) -> bool {
        self.symptom.kind().is_cured(session, row)
    }
}

fn served(session: &Session, service: &ServiceDescription) -> Option<String> {
    let failed = match failed_calls(session, service.id).count() {
        0 => "no call fails".to_owned(),
        1 => "one call still fails".to_owned(),
        count => format!("{count} calls still fail"),
    };
    let recovered = serving(&session.world, &service.name)?;
    let state = recovered.service_row(&service.name)?.reason;
    let later = if recovered.now() > session.now() { " so far, and the service then recovers by itself" } else { "" };
    Some(format!("With this change, {failed}{later}. {state}"))
}

fn state(row: &LedgerRow) -> &'static str {
    match row.verdict {
        Verdict::Safe => "safe",
        Verdict::AtRisk => "intact, but at risk",
        Verdict::Unavailable => "intact, but unavailable",
        Verdict::Deleted => "deleted",
        Verdict::Pending => "not acknowledged yet",
        Verdict::LostAcknowledged | Verdict::LostUnacknowledged => "lost",
    }
}
