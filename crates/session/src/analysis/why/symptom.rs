//! What exactly is wrong with a file, in a form that can be looked for in another run.

use replicarium_consistency::Verdict as Linearizable;
use replicarium_engine::check::{Claim, CopyHealth, LostWrite};
use replicarium_engine::sim::{FileId, OperationId, ServerId, Time};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Event, EventKind, World};

use super::{Trouble, WhyError};
use crate::session::{Session, Subject};

/// One thing that is wrong with a file.
#[derive(Clone, Debug)]
pub(super) enum Symptom {
    /// An acknowledged write is lost.
    Lost(Option<LostWrite>),
    LostUnacknowledged,
    Unavailable,
    /// It can still be read, but no leader accepts its writes.
    NoLeader,
    /// A server's copy is stale or corrupt.
    Copy(ServerId, CopyHealth),
    /// An operation failed, or a read was stale or corrupt.
    Operation(Box<Ending>),
    /// An operation has waited for long, and has not ended.
    Overdue,
    Anomaly,
    /// Two sites have the same updates, but different contents.
    Divergence,
}

/// An operation that failed, or returned stale or corrupt data.
#[derive(Clone, Debug)]
pub(super) struct Ending {
    pub operation: OperationId,
    pub started: Event,
    pub ended: Event,
    pub trouble: Trouble,
    /// How many operations began at the same time before it. With that time, this identifies it in a rerun.
    rank: usize,
}

impl Symptom {
    /// The worst current problem of a file. Of its operations, only the last counts.
    pub(super) fn of_file(session: &Session, name: &str) -> Result<Self, WhyError> {
        let Some(row) = row_of(&session.world, name) else {
            // A client may have requested a file that no server ever logged.
            let mut failures = session.events().about(Subject::Failure).rev().filter_map(|event| ended(&event.kind));
            let last = failures.find(|(_, file)| session.file_name(*file) == name);
            let failed = last.and_then(|(operation, _)| Self::of_operation(session, operation).ok());
            return failed.ok_or_else(|| WhyError::NoSuchFile(name.to_owned()));
        };
        let copy = |health| {
            row.copies.iter().find(|(_, found)| *found == health).map(|(server, _)| Self::Copy(*server, health))
        };
        let found = match row.verdict {
            Verdict::LostAcknowledged => Some(Self::Lost(session.loss_to_explain(row.file))),
            _ if has_diverged(&session.world, row.file) => Some(Self::Divergence),
            Verdict::LostUnacknowledged if was_logged(session, row.file) => Some(Self::LostUnacknowledged),
            Verdict::Unavailable => Some(Self::Unavailable),
            _ => last_ending(session, row.file)
                .and_then(|operation| Self::of_operation(session, operation).ok())
                .or_else(|| has_no_leader(&session.world, row.file).then_some(Self::NoLeader))
                .or_else(|| session.world.overdue(row.file).map(|_| Self::Overdue))
                .or_else(|| copy(CopyHealth::Corrupt))
                .or_else(|| copy(CopyHealth::Stale))
                .or_else(|| has_anomaly(session, name).then_some(Self::Anomaly)),
        };
        found.ok_or_else(|| WhyError::NothingWrong(name.to_owned()))
    }

    pub(super) fn of_operation(session: &Session, operation: OperationId) -> Result<Self, WhyError> {
        let of_it = || session.events().about(Subject::Operation(operation));
        let started = of_it().next().ok_or(WhyError::NoSuchOperation(operation))?;
        let EventKind::OperationStarted { file, .. } = started.kind else {
            return Err(WhyError::NoSuchOperation(operation));
        };
        let ending = of_it().find(|event| ended(&event.kind).is_some()).and_then(|ended| {
            let trouble = trouble_of(session, &ended.kind)?;
            let rank = starts_at(session, started.at).position(|other| other == operation)?;
            Some(Ending { operation, started, ended, trouble, rank })
        });
        let nothing = || WhyError::NothingWrong(session.file_name(file).to_owned());
        ending.map(|ending| Self::Operation(Box::new(ending))).ok_or_else(nothing)
    }

    pub(super) fn trouble(&self) -> Trouble {
        match self {
            Self::Lost(_) => Trouble::Lost,
            Self::LostUnacknowledged => Trouble::LostUnacknowledged,
            Self::Unavailable | Self::NoLeader => Trouble::Unavailable,
            Self::Copy(_, CopyHealth::Corrupt) => Trouble::Corrupt,
            Self::Copy(..) => Trouble::Stale,
            Self::Operation(ending) => ending.trouble,
            Self::Overdue => Trouble::Failed,
            Self::Anomaly => Trouble::Inconsistent,
            Self::Divergence => Trouble::Diverged,
        }
    }

    /// What a sentence calls it.
    pub(super) fn noun(&self) -> &'static str {
        match (self, self.trouble()) {
            (_, Trouble::Lost | Trouble::LostUnacknowledged) => "loss",
            (_, Trouble::Unavailable) => "outage",
            (Self::Operation(_), Trouble::Stale) => "stale read",
            (_, Trouble::Stale) => "stale copy",
            (_, Trouble::Corrupt) => "corruption",
            (Self::Overdue, _) => "wait",
            (_, Trouble::Diverged) => "divergence",
            (_, Trouble::Failed) => "failure",
            (_, Trouble::Inconsistent) => "anomaly",
        }
    }

    /// Whether a rerun shows it; none while the operation in question is still pending there.
    pub(super) fn is_in(&self, rerun: &Session, name: &str) -> Option<bool> {
        let row = || row_of(&rerun.world, name);
        Some(match self {
            Self::Lost(_) | Self::LostUnacknowledged => self.is_lost_in(&rerun.world, name),
            Self::Unavailable => row().is_some_and(|row| row.verdict == Verdict::Unavailable),
            Self::NoLeader => row().is_some_and(|row| has_no_leader(&rerun.world, row.file)),
            Self::Copy(server, health) => row().is_some_and(|row| row.copies.contains(&(*server, *health))),
            Self::Overdue => row().is_some_and(|row| rerun.world.overdue(row.file).is_some()),
            Self::Anomaly => has_anomaly(rerun, name),
            Self::Divergence => row().is_some_and(|row| has_diverged(&rerun.world, row.file)),
            Self::Operation(ending) => {
                let Some(operation) = starts_at(rerun, ending.started.at).nth(ending.rank) else { return Some(false) };
                let end =
                    rerun.events().about(Subject::Operation(operation)).find(|event| ended(&event.kind).is_some())?;
                trouble_of(rerun, &end.kind) == Some(ending.trouble)
            }
        })
    }

    pub(super) fn is_lost_in(&self, world: &World, name: &str) -> bool {
        row_of(world, name).is_some_and(|row| match row.verdict {
            Verdict::LostAcknowledged => match self {
                // Losing to a later timestamp or to a restore is a different problem from losing all copies.
                Self::Lost(Some(original)) => world.lost_writes(row.file).iter().any(|lost| {
                    (lost.deletes, lost.outranked_by.is_some()) == (original.deletes, original.outranked_by.is_some())
                        && lost.by_restore == original.by_restore
                }),
                _ => true,
            },
            Verdict::LostUnacknowledged => matches!(self, Self::LostUnacknowledged),
            _ => false,
        })
    }
}

pub(super) fn row_of(world: &World, name: &str) -> Option<LedgerRow> {
    world.files().find(|file| world.file_name(*file) == name).map(|file| world.ledger_row(file))
}

pub(super) fn has_no_leader(world: &World, file: FileId) -> bool {
    world.ledger_reason(file).1.claims().any(|claim| *claim == Claim::NoLeader)
}

pub(super) fn has_diverged(world: &World, file: FileId) -> bool {
    world.site_difference(file).is_some_and(|difference| difference.has_same_updates)
}

/// Whether the judge proves that the file's history is not linearizable.
pub(super) fn has_anomaly(session: &Session, name: &str) -> bool {
    session.consistency().report.keys.iter().any(|key| key.key == name && matches!(key.verdict, Linearizable::No(_)))
}

/// The operation that an event ends, and its file.
pub(super) fn ended(kind: &EventKind) -> Option<(OperationId, FileId)> {
    match kind {
        EventKind::OperationDone { operation, file, .. }
        | EventKind::OperationFound { operation, file, .. }
        | EventKind::OperationServed { operation, file, .. }
        | EventKind::OperationRefused { operation, file, .. }
        | EventKind::OperationUnknown { operation, file, .. } => Some((*operation, *file)),
        _ => None,
    }
}

/// What is wrong with the way in which an operation ended.
pub(super) fn trouble_of(session: &Session, end: &EventKind) -> Option<Trouble> {
    match end {
        EventKind::OperationFound { corrupt: true, .. } => Some(Trouble::Corrupt),
        EventKind::OperationFound { operation, .. } => session.missed_by(*operation).map(|_| Trouble::Stale),
        EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. } => Some(Trouble::Failed),
        _ => None,
    }
}

/// The operation on a file that ended last.
pub(super) fn last_ending(session: &Session, file: FileId) -> Option<OperationId> {
    session.events().about(Subject::File(file)).rev().find_map(|event| Some(ended(&event.kind)?.0))
}

fn was_logged(session: &Session, file: FileId) -> bool {
    session.events().about(Subject::File(file)).any(|event| matches!(event.kind, EventKind::UpdateLogged { .. }))
}

fn starts_at(session: &Session, at: Time) -> impl Iterator<Item = OperationId> {
    let events = session.events().skip(session.events().before_time(at).len()).iter();
    events.take_while(move |event| event.at == at).filter_map(|event| match event.kind {
        EventKind::OperationStarted { operation, .. } => Some(operation),
        _ => None,
    })
}
