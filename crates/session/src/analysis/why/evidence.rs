//! What a changed run looks like: what became of the file, what clients were told, and whether that is better.

use replicarium_engine::check::{LedgerRow, Verdict};
use replicarium_engine::replication::Version;
use replicarium_engine::world::{Event, EventKind, OperationKind};
use serde::Serialize;

use super::Trouble;
use super::symptom::{Symptom, has_anomaly, has_no_leader, last_ending, row_of, trouble_of};
use crate::session::{Session, Subject};

/// What the same run looks like with a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Evidence {
    /// What became of the file at the same moment, in one or two sentences.
    pub sentence: String,
    /// What clients were told about it, in the run as it was.
    pub before: Told,
    /// What they are told with the change.
    pub with: Told,
    /// How many of the commands could not be carried out in the changed run.
    pub commands_skipped: usize,
}

/// What clients were told about a file in one run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Told {
    /// How many writes and deletions of it were acknowledged.
    pub acknowledged: usize,
    /// The last version that was.
    pub version: Option<Version>,
    /// How many reads of it were refused or got no answer.
    pub failed_reads: usize,
}

impl Told {
    /// What clients were told about the file of this name.
    pub(super) fn of(session: &Session, name: &str) -> Self {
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

    /// What clients are no longer told, or not answered, with a change; none if they lose nothing by it.
    pub(super) fn price(before: Self, with: Self) -> Option<String> {
        match before.acknowledged.saturating_sub(with.acknowledged) {
            0 => {}
            1 => return Some("One fewer write or deletion of the file would be acknowledged.".to_owned()),
            fewer => return Some(format!("{fewer} fewer writes or deletions of the file would be acknowledged.")),
        }
        match with.failed_reads.saturating_sub(before.failed_reads) {
            0 => None,
            1 => Some("One read that returned a result in this run, possibly a wrong one, would fail.".to_owned()),
            reads => {
                Some(format!("{reads} reads that returned a result in this run, possibly a wrong one, would fail."))
            }
        }
    }
}

/// What a remedy has to achieve.
#[derive(Clone, Debug)]
pub(super) struct Goal {
    pub(super) file: String,
    pub(super) symptom: Symptom,
}

impl Goal {
    pub(super) fn trouble(&self) -> Trouble {
        self.symptom.trouble()
    }

    /// What became of the file in a changed run, if it is free of the trouble. `is_lasting` is false if it does not stay so.
    pub(super) fn saved(&self, session: &Session, is_lasting: bool, before: Told) -> Option<String> {
        let row = row_of(&session.world, &self.file);
        if self.trouble() == Trouble::Lost && row.as_ref().is_none_or(|row| row.acknowledged.is_none()) {
            let file = &self.file;
            return Some(format!(
                "With this change, no write to {file} is acknowledged, so no acknowledged data is lost."
            ));
        }
        let row = row.filter(|row| is_lasting && self.is_met(session, row))?;
        // The ledger's reason would name a version that may belong to another write here.
        if self.trouble() == Trouble::Lost && Told::of(session, &self.file).acknowledged < before.acknowledged {
            return Some(format!(
                "With this change, no acknowledged write is lost, and {} is {}.",
                row.name,
                state(&row)
            ));
        }
        Some(format!("With this change, {} is {}. {}", row.name, state(&row), row.reason))
    }

    /// Whether the trouble comes back in a variation of the run. Under another seed, a workload may write the file later
    /// or never.
    pub(super) fn recurs(&self, session: &Session, is_lasting: bool) -> bool {
        let world = &session.world;
        match row_of(world, &self.file) {
            Some(row) if row.acknowledged.is_some() => !(is_lasting && self.is_met(session, &row)),
            Some(row) if self.trouble() == Trouble::LostUnacknowledged => row.verdict == Verdict::LostUnacknowledged,
            _ => self.trouble() == Trouble::Failed && world.group_named(&self.file).is_some(),
        }
    }

    /// Whether the file is free of the trouble at this moment.
    pub(super) fn is_met(&self, session: &Session, row: &LedgerRow) -> bool {
        let is_readable = matches!(row.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Deleted);
        let mut troubles =
            session.events().about(Subject::File(row.file)).filter_map(|event| trouble_of(session, &event.kind));
        match &self.symptom {
            Symptom::Lost(Some(lost)) if lost.deletes && ends_with_deletion(session, row) => {
                matches!(row.verdict, Verdict::Deleted | Verdict::Pending)
            }
            Symptom::Lost(_) | Symptom::LostUnacknowledged => {
                row.acknowledged.is_some()
                    && row.verdict.is_intact()
                    && troubles.all(|trouble| trouble != Trouble::Corrupt)
            }
            _ if !is_readable => false,
            Symptom::Unavailable => true,
            Symptom::NoLeader => !has_no_leader(&session.world, row.file),
            Symptom::Copy(_, health) => row.copies.iter().all(|(_, found)| found != health),
            Symptom::Operation(ending) if ending.trouble == Trouble::Failed => {
                let last = last_ending(session, row.file).map(|last| Symptom::of_operation(session, last));
                last.is_some_and(|last| last.is_err())
            }
            Symptom::Operation(_) => troubles.all(|trouble| trouble == Trouble::Failed),
            Symptom::Anomaly => !has_anomaly(session, &self.file),
        }
    }
}

/// Whether the last change that a client was told of deleted the file.
fn ends_with_deletion(session: &Session, row: &LedgerRow) -> bool {
    let last = session.events().about(Subject::Acknowledged(row.file)).next_back();
    last.is_some_and(|event| matches!(event.kind, EventKind::OperationDone { kind: OperationKind::Delete, .. }))
}

fn state(row: &LedgerRow) -> &'static str {
    match row.verdict {
        Verdict::Safe => "safe",
        Verdict::AtRisk => "intact, but at risk",
        Verdict::Unavailable => "intact, and can be read again once the faults end",
        Verdict::Deleted => "deleted, as the client requested",
        Verdict::Pending => "still being written",
        Verdict::LostAcknowledged | Verdict::LostUnacknowledged => "lost",
    }
}
