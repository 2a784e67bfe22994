//! The counts and latencies that expectations measure. A tally reads each event once, however many checks ask for it.

use std::collections::BTreeMap;

use replicarium_engine::sim::{EventId, GroupId, OperationId, Span, Time};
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

/// An operation that succeeded.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Sample {
    pub latency: Span,
    pub end: EventId,
}

/// The clients' operations that start among the [`measured_events`].
#[derive(Default)]
pub(super) struct OperationTally {
    read_events: usize,
    started: BTreeMap<OperationId, (OperationKind, Time)>,
    samples: Vec<(OperationKind, Sample)>,
    /// A read succeeds only if it finds intact data.
    pub succeeded: u64,
    pub ended: u64,
}

impl OperationTally {
    /// Reads the events since the last call, which was for an earlier moment of the same run.
    pub fn catch_up(&mut self, session: &Session) -> &Self {
        let events = measured_events(session);
        for event in events.skip(self.read_events).iter().filter(|event| !event.kind.is_read_of_instance()) {
            self.observe(&event);
        }
        self.read_events = events.len();
        self
    }

    fn observe(&mut self, event: &Event) {
        match event.kind {
            EventKind::OperationStarted { operation, kind, .. } => {
                self.started.insert(operation, (kind, event.at));
            }
            EventKind::OperationDone { operation, .. } | EventKind::OperationServed { operation, .. } => {
                self.on_answer(operation, event, true);
            }
            EventKind::OperationFound { operation, version, corrupt, .. } => {
                self.on_answer(operation, event, version.is_some() && !corrupt);
            }
            EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
                self.ended += u64::from(self.started.contains_key(&operation));
            }
            _ => {}
        }
    }

    fn on_answer(&mut self, operation: OperationId, answer: &Event, has_succeeded: bool) {
        let Some(&(kind, start)) = self.started.get(&operation) else { return };
        self.ended += 1;
        self.succeeded += u64::from(has_succeeded);
        self.samples.push((kind, Sample { latency: answer.at.since(start), end: answer.id }));
    }

    pub fn latencies(&self, kind: OperationKind) -> Vec<Sample> {
        self.samples.iter().filter(|(of, _)| *of == kind).map(|(_, sample)| *sample).collect()
    }
}

pub(super) fn at_percentile(samples: &mut [Sample], percentile: usize) -> Option<Sample> {
    samples.sort_unstable();
    samples.get((samples.len() * percentile).div_ceil(100).max(1) - 1).copied()
}

/// The events behind one count.
struct EventTally {
    counted: Counted,
    read_events: usize,
    /// Whether a group's events count can change later, when it gets its first file.
    by_group: BTreeMap<Option<GroupId>, u64>,
}

/// The tallies of the counts that a run has checked so far.
#[derive(Default)]
pub(super) struct EventTallies(Vec<EventTally>);

impl EventTallies {
    /// Reads the events since the last call for this count, which was for an earlier moment of the same run.
    fn count(&mut self, session: &Session, counted: Counted) -> u64 {
        let known = self.0.iter().position(|tally| tally.counted == counted);
        let tally = match known {
            Some(index) => &mut self.0[index],
            None => self.0.push_mut(EventTally { counted, read_events: 0, by_group: BTreeMap::new() }),
        };
        let events = session.events();
        for event in events.skip(tally.read_events).iter().filter(|event| is_counted(session, counted, event)) {
            let weight = if let EventKind::Truncated { count, .. } = event.kind { count } else { 1 };
            *tally.by_group.entry(event.kind.group()).or_default() += weight;
        }
        tally.read_events = events.len();
        tally.by_group.iter().filter(|(group, _)| is_group_counted(session, counted, **group)).map(|(_, sum)| sum).sum()
    }
}

pub(super) fn count(session: &Session, view: &View, counted: Counted, tallies: &mut EventTallies) -> u64 {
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
        _ => tallies.count(session, counted),
    }
}

/// The events behind a count. There are none if it is read from the cluster's state or from the durability model.
pub(super) fn counted_events(session: &Session, counted: Counted) -> impl Iterator<Item = Event> {
    session.events().iter().filter(move |event| {
        is_counted(session, counted, event) && is_group_counted(session, counted, event.kind.group())
    })
}

fn is_group_counted(session: &Session, counted: Counted, group: Option<GroupId>) -> bool {
    // The network loses messages, whatever their group.
    matches!(counted, Counted::LostMessages | Counted::StaleReads)
        || group.is_none_or(|group| !session.world.is_bypassed(group))
}

fn is_counted(session: &Session, counted: Counted, event: &Event) -> bool {
    // Otherwise a call and its read would count twice.
    let counts_reads_of_instances =
        matches!(counted, Counted::LostMessages | Counted::StaleReads | Counted::CorruptReads);
    is_of_counted_kind(session, counted, event) && (counts_reads_of_instances || !event.kind.is_read_of_instance())
}

fn is_of_counted_kind(session: &Session, counted: Counted, event: &Event) -> bool {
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
