//! Why a condition came out as it did, from the events of the run.

use std::collections::BTreeMap;

use replicarium_engine::notation::shown;
use replicarium_engine::sim::{OperationId, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Event, EventKind, OperationKind};
use replicarium_scenario::{Condition, Counted, Expectation, RecoveryMeasure};
use replicarium_session::Session;
use replicarium_session::analysis::CauseSearch;

/// What was `found`, with its cause. A lost write comes first, because it says more than the count of losses.
pub(crate) fn explained(session: &Session, expectation: &Expectation, found: &str) -> String {
    let mut then = session.clone();
    then.seek(then.start() + expectation.at);
    let lost = match &expectation.condition {
        Condition::Verdict { file, .. } => loss(&then, file.as_deref()),
        Condition::Count { counted: Counted::LostFiles, .. } => loss(&then, None),
        _ => None,
    };
    match lost {
        Some(lost) => format!("{lost} {found}"),
        None => of(&then, expectation).map_or_else(|| found.to_owned(), |cause| format!("{found} {cause}")),
    }
}

/// The first of several sentences. The ledger's later ones give advice, which a challenge may not allow.
pub(crate) fn first_sentence(text: &str) -> &str {
    text.split_once(". ").map_or(text, |(first, _)| first).trim_end_matches('.')
}

/// A sentence or two on the cause, if the run has one to name.
fn of(session: &Session, expectation: &Expectation) -> Option<String> {
    if let Some((operation, at)) = excess_ack(session, &expectation.condition) {
        return acknowledgement(session, operation, at);
    }
    match &expectation.condition {
        Condition::Verdict { file, .. } => survival(session, file.as_deref()),
        Condition::Count { counted: Counted::LostFiles, .. } => survival(session, None),
        Condition::Count { counted: Counted::StaleReads | Counted::CorruptReads, .. } => read(session),
        Condition::Count { counted: Counted::Refused | Counted::Unknown, .. }
        | Condition::Read { .. }
        | Condition::Availability { .. } => last_failure(session, |_| true),
        Condition::Acknowledged { .. } => last_failure(session, |kind| kind != OperationKind::Read),
        Condition::Count { counted: Counted::Promotions | Counted::Suspicions, .. } => {
            // Earlier suspicions may be of replicas, which cause no promotion.
            let promotion = events(session)
                .find(|event| matches!(event.kind, EventKind::BecamePrimary { .. }) && event.at > session.start());
            let mut suspicions = events(session).filter(|event| matches!(event.kind, EventKind::Suspected { .. }));
            let event = match promotion {
                Some(promotion) => suspicions.take_while(|event| event.at <= promotion.at).last(),
                None => suspicions.next(),
            }?;
            Some(format!("At {}: {}", clock(session, event.at), session.sentence(&event)))
        }
        Condition::Latency { kind: OperationKind::Write, .. } => last_acks(session),
        Condition::Latency { .. } => failover(session),
        Condition::Recovery { measure, .. } => restore(session, *measure),
        _ => None,
    }
}

fn events(session: &Session) -> impl Iterator<Item = Event> {
    session.events().iter().filter(|event| event.at >= session.start())
}

fn clock(session: &Session, at: Time) -> Time {
    Time::ZERO + at.since(session.start())
}

pub(crate) fn failed_operation(event: &Event) -> Option<OperationId> {
    match event.kind {
        EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
            Some(operation)
        }
        _ => None,
    }
}

/// Why the last operation of a relevant kind failed.
fn last_failure(session: &Session, is_relevant: fn(OperationKind) -> bool) -> Option<String> {
    let is_failure = |event: &Event| match event.kind {
        EventKind::OperationRefused { kind, .. } | EventKind::OperationUnknown { kind, .. } => is_relevant(kind),
        _ => false,
    };
    let failure = events(session).filter(is_failure).last()?;
    of_operation(session, failed_operation(&failure)?, failure.at)
}

/// The first write that was acknowledged although the condition expects only earlier versions.
pub(crate) fn excess_ack(session: &Session, condition: &Condition) -> Option<(OperationId, Time)> {
    let Condition::Acknowledged { file: name, version: expected } = condition else { return None };
    events(session).find_map(|event| match event.kind {
        EventKind::OperationDone { operation, file, version, .. }
            if version.0 > *expected && session.file_name(file) == name =>
        {
            Some((operation, event.at))
        }
        _ => None,
    })
}

/// An acknowledgement, with the disks that were stalled then.
fn acknowledgement(session: &Session, write: OperationId, at: Time) -> Option<String> {
    let mut stalled = Vec::new();
    for event in events(session) {
        match event.kind {
            EventKind::DiskChanged { server, condition } => {
                stalled.retain(|other| *other != server);
                stalled.extend(condition.is_stalled().then_some(server));
            }
            EventKind::OperationDone { operation, client, file, version, .. } if operation == write => {
                let disks = match stalled.as_slice() {
                    [] => String::new(),
                    [one] => format!(" while the disk of {one} was stalled"),
                    several => format!(" while the disks of {} were stalled", listed(several)),
                };
                let time = clock(session, at);
                let file = session.file_name(file);
                return Some(format!("At {time}, the write of {file} {version} was acknowledged to {client}{disks}."));
            }
            _ => {}
        }
    }
    None
}

/// How a file was lost, if it was.
fn loss(session: &Session, file: Option<&str>) -> Option<String> {
    let mut rows = session.ledger().rows.into_iter().filter(|row| file.is_none_or(|file| row.name == file));
    let lost = rows.find(|row| row.verdict == Verdict::LostAcknowledged)?;
    Some(CauseSearch::new(session, &lost.name).ok()?.explanation().summary.clone())
}

/// Why a file survived. Without a name, the run must have only one.
fn survival(session: &Session, file: Option<&str>) -> Option<String> {
    let mut rows = session.ledger().rows;
    rows.retain(|row| file.is_none_or(|file| row.name == file));
    let [only] = rows.as_slice() else { return None };
    let reason = first_sentence(&only.reason);
    let begins_with_version = only.acknowledged.is_some_and(|version| reason.starts_with(&version.to_string()));
    Some(if begins_with_version { format!("{} {reason}.", only.name) } else { format!("{reason}.") })
}

/// The session forgets old operations, so this looks at the moment at which it ended.
fn of_operation(session: &Session, operation: OperationId, ended: Time) -> Option<String> {
    let mut then = session.clone();
    then.seek(ended);
    Some(CauseSearch::of_operation(&then, operation).ok()?.explanation().summary.clone())
}

/// Why the first wrong read was wrong, or else what became of the last read.
fn read(session: &Session) -> Option<String> {
    let mut last = None;
    for event in events(session) {
        match event.kind {
            EventKind::OperationFound { operation, corrupt, .. }
                if corrupt || session.missed_by(operation).is_some() =>
            {
                return of_operation(session, operation, event.at);
            }
            EventKind::OperationFound { .. } => last = Some((None, event)),
            EventKind::OperationRefused { operation, kind: OperationKind::Read, .. }
            | EventKind::OperationUnknown { operation, kind: OperationKind::Read, .. } => {
                last = Some((Some(operation), event));
            }
            _ => {}
        }
    }
    match last {
        None => Some("No read was completed.".to_owned()),
        Some((Some(failed), event)) => of_operation(session, failed, event.at),
        Some((None, event)) => {
            Some(format!("The last read ended at {}: {}", clock(session, event.at), session.sentence(&event)))
        }
    }
}

/// The replica whose ack most often completed a write.
fn last_acks(session: &Session) -> Option<String> {
    let mut counts = BTreeMap::new();
    let mut writes = 0;
    let mut ack = None;
    for event in events(session) {
        match event.kind {
            EventKind::AckCounted { by, .. } => ack = Some((event.at, by)),
            EventKind::UpdateAnswered { acks, .. } => {
                writes += 1;
                if let Some((_, by)) = ack.filter(|(at, _)| *at == event.at && acks > 0) {
                    *counts.entry(by).or_insert(0) += 1;
                }
            }
            _ => {}
        }
    }
    let (server, count) = counts.into_iter().max_by_key(|(_, count)| *count)?;
    let subject = match writes {
        1 => "The write",
        _ if count == writes => "Every write",
        _ if 2 * count > writes => "Most writes",
        _ => "Some writes",
    };
    Some(format!("{subject} had to wait for an ack from {server}."))
}

/// How long it took to notice the first crash.
fn failover(session: &Session) -> Option<String> {
    let crash = |event: Event| match event.kind {
        EventKind::ServerCrashed { server, .. } | EventKind::ServerKilled { server } => Some((server, event.at)),
        _ => None,
    };
    let (server, crashed) = events(session).find_map(crash)?;
    Some(match events(session).find(|event| event.at >= crashed && event.kind == EventKind::Suspected { server }) {
        Some(event) => format!("{server} was declared failed {} after it stopped.", shown(event.at.since(crashed))),
        None => format!("{server} stopped, and was not declared failed after that."),
    })
}

/// Describes the backup that the last restore used.
fn restore(session: &Session, measure: RecoveryMeasure) -> Option<String> {
    let recovery = session.recoveries().last().filter(|recovery| recovery.failure.is_none())?;
    let point = Time::ZERO + recovery.point;
    if measure == RecoveryMeasure::DataLost && recovery.finished.is_some() {
        return Some(format!(
            "The backup had the writes up to {point}, and the restore began at {}.",
            Time::ZERO + recovery.started
        ));
    }
    let is_snapshot =
        |event: &Event| matches!(&event.kind, EventKind::BackupTaken { backup, .. } if *backup == recovery.backup);
    let snapshots = events(session).filter(is_snapshot).map(|event| clock(session, event.at));
    let snapshot = snapshots.filter(|at| *at <= point).last().unwrap_or(Time::ZERO);
    let backup = session.scenario().backups().into_iter().find(|backup| backup.name == recovery.backup)?;
    (snapshot < point && backup.log_archive.is_some()).then(|| {
        let log = shown(point.since(snapshot));
        let each = shown(backup.replay_time);
        format!("The newest snapshot is from {snapshot}, so it has to replay {log} of the log, at {each} a write.")
    })
}
