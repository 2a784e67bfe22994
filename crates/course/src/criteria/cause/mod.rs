//! Why a condition came out as it did, in one sentence.
//!
//! A cause follows from the events of the run and from the session's *why* analysis, so every exercise has them. Each
//! function describes what happened, whichever outcome the criterion asks for, and returns `None` if the run doesn't
//! show a cause.

mod backups;
mod copies;
mod failover;
mod loss;
mod reads;
mod requests;
mod run;
mod servers;
mod services;
mod survival;
#[cfg(feature = "built-in")]
#[cfg(test)]
mod tests;

use replicarium_engine::world::OperationKind;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::{Condition, Counted, Expectation, RecoveryMeasure};
use replicarium_session::Session;
use replicarium_session::analysis::{Harm, HarmDone, SearchGoal};

pub(crate) use self::requests::{excess_ack, failed_operation};
pub(crate) use self::run::{first_failure, first_sentence};

/// The cause of an expectation's result, followed by what was `found`.
pub(crate) fn explained(session: &Session, expectation: &Expectation, found: &str) -> String {
    let mut then = session.clone();
    then.seek(then.start() + expectation.at);
    followed_by(of(&then, &expectation.condition), found)
}

/// The cause of the failure that a search has found in this run.
pub(crate) fn of_search(session: &Session, goal: SearchGoal, file: &str) -> Option<String> {
    match goal {
        // The search's own account is all that is known about a learner's code.
        _ if session.settings().needs_interpreter() => None,
        SearchGoal::LostWrite => loss::of(session, Some(file)),
        SearchGoal::Divergence => copies::of_divergence(session, file),
        SearchGoal::Invariant => failover::of_violation(session),
        SearchGoal::Linearizability => reads::of_order(session, Some(file)),
        SearchGoal::Outage => requests::of_last_failure(session),
        SearchGoal::Overload => services::of_overload(session),
        _ => None,
    }
}

/// The cause of a harm in the run that shows it, if that says more than the audit's reason.
pub(crate) fn of_harm(session: &Session, done: &HarmDone) -> Option<String> {
    let file = done.files.first()?;
    match done.harm {
        Harm::LosesData => loss::of(session, Some(file)),
        Harm::StopsReads | Harm::StopsWrites => copies::of_missing_shards(session, file),
        Harm::StopsService | Harm::OverloadsService => None,
    }
}

/// A cause, if there is one, and then what was `found`.
pub(crate) fn followed_by(cause: Option<String>, found: &str) -> String {
    cause.map_or_else(|| found.to_owned(), |cause| format!("{cause} {found}"))
}

fn of(session: &Session, condition: &Condition) -> Option<String> {
    if let Some((write, _)) = excess_ack(session, condition) {
        return requests::of_ack(session, write);
    }
    let of_file = |file| loss::of(session, file).or_else(|| survival::of(session, file));
    match condition {
        Condition::Verdict { file, verdict: Verdict::LostAcknowledged } => of_file(file.as_deref()),
        Condition::Verdict { file, verdict } => {
            let file = file.as_deref();
            loss::of(session, file).or_else(|| survival::of_verdict(session, file, *verdict))
        }
        Condition::ServiceVerdict { service, .. } => services::of_verdict(session, service),
        Condition::Status { server, .. } => servers::of_status(session, *server),
        Condition::InSync(_) => failover::of_in_sync_set(session),
        Condition::Acknowledged { file, .. } => requests::of_missing_ack(session, file),
        Condition::Read { file, .. } => reads::of_last(session, Some(file)),
        Condition::Availability { .. } => requests::of_last_failure(session),
        Condition::Copies { file, .. } => copies::of_count(session, file),
        Condition::Health { file, server, .. } => copies::of_health(session, file, *server),
        Condition::Text { file, server, .. } | Condition::Version { file, server, .. } => {
            copies::of_contents(session, file, *server)
        }
        Condition::Primary(_) | Condition::Epoch(_) => failover::of_present_primary(session),
        Condition::Primaries(_) => failover::of_primaries(session),
        Condition::Consistency { file, .. } => reads::of_order(session, file.as_deref()),
        Condition::Latency { kind: OperationKind::Write, .. } => requests::of_write_latency(session),
        Condition::Latency { .. } => failover::of_wait(session).or_else(|| services::of_overload(session)),
        Condition::Recovery { measure, .. } => backups::of_restore(session, *measure),
        Condition::Restorable { file, .. } => backups::of_restorable(session, file),
        Condition::Count { counted: Counted::Servers, most, .. } => copies::of_server_count(session, (*most)?),
        Condition::Count { counted, least, .. } => match counted {
            Counted::LostFiles => of_file(None),
            Counted::StaleReads => reads::of_staleness(session),
            Counted::CorruptReads => reads::of_corruption(session),
            // A failure explains only why too few requests succeeded.
            Counted::Done if least.is_some() => requests::of_last_failure(session),
            Counted::Refused | Counted::Unknown => requests::of_last_counted(session, *counted),
            Counted::Promotions => failover::of_promotion(session),
            Counted::Suspicions => failover::of_suspicion(session),
            Counted::BrokenInvariants => failover::of_violation(session),
            Counted::StoredBytes | Counted::DollarsPerTerabyte => copies::of_size(session),
            Counted::BackupBytes => backups::of_size(session),
            Counted::LostByRestore => backups::of_restore(session, RecoveryMeasure::DataLost),
            Counted::DifferingFiles => {
                session.ledger().rows.iter().find_map(|row| copies::of_divergence(session, &row.name))
            }
            _ => None,
        },
        _ => None,
    }
}
