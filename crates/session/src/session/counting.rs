//! The counts and latencies that expectations measure.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::sim::{EventId, OperationId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Event, EventKind, OperationKind, Recovery, View};
use replicarium_scenario::Counted;

use crate::session::{EventList, Session};

/// The events that the metrics see. The writes of the initial files are not among them.
pub(super) fn measured_events(session: &Session) -> EventList<'_> {
    session.events().skip(session.opening_events)
}

/// The last restore and the time that it took, if it has finished.
pub(super) fn last_recovery(session: &Session) -> Option<(&Recovery, Span)> {
    session.recoveries().last().and_then(|last| Some((last, last.time_to_recover()?)))
}

/// Counts the operations that start in these events. Returns how many succeeded and how many ended.
pub(super) fn ended_operations(events: EventList<'_>) -> (u64, u64) {
    let mut started: BTreeSet<OperationId> = BTreeSet::new();
    let mut ok = 0;
    let mut ended = 0;
    for event in events.iter().filter(|event| !event.kind.is_read_of_instance()) {
        let (operation, is_ok) = match &event.kind {
            EventKind::OperationStarted { operation, .. } => {
                started.insert(*operation);
                continue;
            }
            EventKind::OperationDone { operation, .. } | EventKind::OperationServed { operation, .. } => {
                (operation, true)
            }
            EventKind::OperationFound { operation, version, corrupt, .. } => (operation, version.is_some() && !corrupt),
            EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
                (operation, false)
            }
            _ => continue,
        };
        if started.contains(operation) {
            ended += 1;
            ok += u64::from(is_ok);
        }
    }
    (ok, ended)
}

/// An operation that succeeded.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Sample {
    pub latency: Span,
    pub end: EventId,
}

pub(super) fn latencies(events: EventList<'_>, kind: OperationKind) -> Vec<Sample> {
    let mut started: BTreeMap<OperationId, Time> = BTreeMap::new();
    let mut latencies = Vec::new();
    for event in events.iter().filter(|event| !event.kind.is_read_of_instance()) {
        let ended = match &event.kind {
            EventKind::OperationStarted { operation, kind: of, .. } if *of == kind => {
                started.insert(*operation, event.at);
                continue;
            }
            EventKind::OperationDone { operation, .. }
            | EventKind::OperationFound { operation, .. }
            | EventKind::OperationServed { operation, .. } => operation,
            _ => continue,
        };
        latencies.extend(started.get(ended).map(|start| Sample { latency: event.at.since(*start), end: event.id }));
    }
    latencies
}

pub(super) fn at_percentile(samples: &mut [Sample], percentile: usize) -> Option<Sample> {
    samples.sort_unstable();
    samples.get((samples.len() * percentile).div_ceil(100).max(1) - 1).copied()
}

pub(super) fn count(session: &Session, view: &View, counted: Counted) -> u64 {
    let weight = |event: Event| if let EventKind::Truncated { count, .. } = event.kind { count } else { 1 };
    match counted {
        Counted::LostFiles => {
            view.ledger.rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged).count() as u64
        }
        Counted::DifferingFiles => {
            session.world.files().filter_map(|file| session.site_difference(file)).count() as u64
        }
        Counted::Servers => session.world.servers().count() as u64,
        Counted::BackupBytes => session.backups().iter().map(|backup| backup.stored_bytes).sum(),
        Counted::LostByRestore => last_recovery(session).map_or(0, |(recovery, _)| recovery.lost_writes),
        Counted::RefusedCommands => session.refused() as u64,
        Counted::BrokenInvariants => session.violations().len() as u64,
        Counted::SentBytes => session.metrics().sent_bytes,
        Counted::StoredBytes => session.metrics().stored_bytes,
        _ => counted_events(session, counted).map(weight).sum(),
    }
}

/// The events behind a count. There are none if it is read from the cluster's state or from the durability model.
pub(super) fn counted_events(session: &Session, counted: Counted) -> impl Iterator<Item = Event> {
    let is_relevant = move |event: &Event| match counted {
        // The network loses messages, whatever their group.
        Counted::LostMessages | Counted::StaleReads => true,
        Counted::CorruptReads => !session.is_of_bypassed_group(event),
        // A call and its read would count twice.
        _ => !session.is_of_bypassed_group(event) && !event.kind.is_read_of_instance(),
    };
    session.events().iter().filter(move |event| is_counted(session, counted, event) && is_relevant(event))
}

fn is_counted(session: &Session, counted: Counted, event: &Event) -> bool {
    match (counted, &event.kind) {
        (Counted::StaleReads, EventKind::OperationFound { operation, .. }) => session.missed_by(*operation).is_some(),
        // The election during the opening gives a group its first leader, and replaces nobody.
        (Counted::Promotions, EventKind::BecamePrimary { .. }) if event.at < session.start() => false,
        (Counted::Promotions, kind) => session.appointment(kind).is_some(),
        (
            Counted::Done,
            EventKind::OperationDone { .. } | EventKind::OperationFound { .. } | EventKind::OperationServed { .. },
        )
        | (Counted::Refused, EventKind::OperationRefused { .. })
        | (Counted::Unknown, EventKind::OperationUnknown { .. })
        | (Counted::Retried, EventKind::OperationRetried { .. })
        | (Counted::CorruptReads, EventKind::OperationFound { corrupt: true, .. })
        | (Counted::Logged, EventKind::UpdateLogged { .. })
        | (Counted::CutOff, EventKind::Truncated { .. })
        | (Counted::Repeated, EventKind::RequestRepeated { .. })
        | (Counted::Suspicions, EventKind::Suspected { .. })
        | (Counted::Fenced, EventKind::Fenced { .. })
        | (Counted::LostMessages, EventKind::MessageLost { .. })
        | (Counted::FullCopies, EventKind::FullCopySent { .. })
        | (Counted::Repairs, EventKind::RepairStarted { .. })
        | (Counted::Trimmed, EventKind::Trimmed { .. })
        | (Counted::RotFound, EventKind::RotFound { .. })
        | (Counted::RotRepaired, EventKind::RotRepaired { .. })
        | (Counted::WentAsync, EventKind::WentAsync { .. }) => true,
        _ => false,
    }
}
