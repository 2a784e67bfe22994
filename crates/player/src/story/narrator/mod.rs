//! Reads a run's events, and picks the one moment that the caption reports.

mod faults;
mod operations;

use std::mem::{Discriminant, discriminant};

use replicarium_engine::replication::{Property, Version};
use replicarium_engine::sim::{GroupId, OperationId, ServerId, Span, Time};
use replicarium_engine::world::{Cargo, Event, EventKind, MessageKind};
use replicarium_session::Session;
use replicarium_stage::scene::focus::Focus;

use super::beat::{Beat, Update};
use super::catch_ups::CatchUps;
use super::commands::takeover_time;
use super::elections::Elections;
use super::quorum_tracker::QuorumTracker;
use super::write_names::WriteNames;

/// A summary follows this long after the last beat. It is longer than a failure detector's usual timeout, so that it
/// doesn't interrupt a failover.
pub(crate) const QUIET: Span = Span::from_millis(400);
/// After a jump in time, only so many events are read again.
const EVENTS_LIMIT: usize = 50_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    Visitor,
    /// Anything else that began before the visitor took over.
    Plan,
    /// A workload, since then.
    Background,
}

/// An operation that is under way.
#[derive(Clone)]
struct Operation {
    id: OperationId,
    is_followed: bool,
    origin: Origin,
    /// Whether a card shows it.
    has_arrived: bool,
    acknowledged_before: Option<Version>,
}

/// The update that the caption follows.
#[derive(Clone)]
struct Followed {
    update: Update,
    is_acked: bool,
}

/// Reads a run's events and picks the current beat. It depends only on the events up to now, so any moment has one
/// caption.
#[derive(Clone)]
pub(crate) struct Narrator {
    read: usize,
    beat: Beat,
    at: Time,
    /// Counts the beats.
    number: u64,
    operations: Vec<Operation>,
    followed: Option<Followed>,
    /// Whether the next background write is followed too: one is at the start, and after each of the first faults.
    follows_background: bool,
    faults: usize,
    is_restoring: bool,
    /// The kinds of event that were reported since the last fault, and aren't again.
    reported: Vec<Discriminant<EventKind>>,
    last_ack: Option<Time>,
    /// Whether a beat has shown that an ack allows the next update.
    has_shown_awaited_ack: bool,
    last_answerer: Option<ServerId>,
    /// The server of the last call that was served.
    last_server: Option<ServerId>,
    /// The newest acknowledged version of each file.
    acknowledged: Vec<Option<Version>>,
    primaries: Vec<(GroupId, ServerId)>,
    /// The servers whose takeover was reported since the last fault.
    successors: Vec<ServerId>,
    /// Only if each file has its own group.
    focus: Option<Focus>,
    catching_up: CatchUps,
    /// Only if the servers elect their own leader.
    elections: Option<Elections>,
    /// Only if operations wait for quorums.
    tracker: Option<QuorumTracker>,
    /// When the visitor ended the script.
    takeover: Option<Time>,
    write_names: WriteNames,
    /// A variation follows a story, whose reader knows the writes by their values.
    variation: Option<usize>,
}

impl Narrator {
    /// Reads a run up to now.
    pub(crate) fn new(session: &Session) -> Self {
        let mut narrator = Self {
            read: session.events().len().saturating_sub(EVENTS_LIMIT),
            beat: Beat::Opening,
            at: session.start(),
            number: 0,
            operations: Vec::new(),
            followed: None,
            follows_background: true,
            faults: 0,
            is_restoring: false,
            reported: Vec::new(),
            last_ack: None,
            has_shown_awaited_ack: false,
            last_answerer: None,
            last_server: None,
            acknowledged: Vec::new(),
            primaries: Vec::new(),
            successors: Vec::new(),
            focus: Focus::from_session(session),
            catching_up: CatchUps::default(),
            elections: session.consensus_view().map(|_| Elections::default()),
            tracker: session.description().has(Property::AnyMemberServes).then(QuorumTracker::default),
            takeover: None,
            variation: session.scenario().variation,
            write_names: WriteNames::default(),
        };
        narrator.read(session);
        narrator
    }

    pub(crate) fn beat(&self) -> &Beat {
        &self.beat
    }

    /// Grows with each beat.
    pub(crate) fn number(&self) -> u64 {
        self.number
    }

    /// When the last beat was.
    pub(crate) fn at(&self) -> Time {
        self.at
    }

    /// Whether an operation that the caption follows is under way.
    pub(crate) fn is_following(&self) -> bool {
        self.operations.iter().any(|operation| operation.is_followed)
    }

    pub(crate) fn has_shown_awaited_ack(&self) -> bool {
        self.has_shown_awaited_ack
    }

    pub(crate) fn has_elections(&self) -> bool {
        self.elections.is_some()
    }

    /// Whether the beat stays instead of a summary.
    pub(crate) fn is_lasting(&self) -> bool {
        self.beat.is_lasting() || self.conclusion() == Some(&self.beat)
    }

    fn conclusion(&self) -> Option<&Beat> {
        self.tracker.as_ref()?.conclusion.as_ref()
    }

    pub(crate) fn is_catching_up(&self) -> bool {
        !self.catching_up.is_empty()
    }

    /// Reads the new events; returns whether any of them can change the picture.
    pub(crate) fn read(&mut self, session: &Session) -> bool {
        let events = session.events();
        let mut has_changed = false;
        self.takeover = takeover_time(session);
        if events.len() > self.read {
            self.focus = Focus::from_session(session);
        }
        for event in events.skip(self.read) {
            if self.takeover.is_some_and(|at| event.at >= at) {
                self.drop_the_script();
            }
            self.note_arrival(&event);
            has_changed |=
                self.has_elections() || cargo(&event.kind).is_none_or(|one| one.kind != MessageKind::Heartbeat);
            if (self.focus.is_some() && session.concerns_nobody(&event))
                && cargo(&event.kind).is_none_or(|cargo| cargo.file.is_none())
            {
                continue;
            }
            let is_narrated = event.at >= session.start() && self.is_shown(&event);
            let elections = if is_narrated { self.elections.as_mut() } else { None };
            let beat = elections.and_then(|elections| elections.read(&event));
            let follows = |id| self.operations.iter().any(|one| one.id == id && one.is_followed);
            let beat = beat.or_else(|| {
                if !session.description().has(Property::AnyMemberServes) {
                    return None;
                }
                self.tracker.as_mut()?.read(&event, session, follows)
            });
            let beat = beat.or_else(|| self.operation(&event, session)).or_else(|| self.message(&event));
            let beat = beat.or_else(|| self.fault(&event)).or_else(|| self.reaction(&event, session));
            // What a scenario sets up at its very start is part of its opening.
            let is_set_up = |beat: &Beat| {
                event.at == session.start() && matches!(beat, Beat::Other(_)) && self.takeover != Some(event.at)
            };
            if let Some(beat) = beat.filter(|beat| event.at >= session.start() && !is_set_up(beat)) {
                self.report(beat, event.at);
            }
        }
        self.read = events.len();
        let now = session.now();
        self.catching_up.expire(now);
        if !self.is_lasting() && !self.is_following() && !self.is_restoring && now.since(self.at) >= QUIET {
            self.report(self.conclusion().cloned().unwrap_or(Beat::Summary), self.at + QUIET);
        }
        has_changed
    }

    /// False for an event of a group whose roles are not on the stage.
    fn is_shown(&self, event: &Event) -> bool {
        self.focus.is_none_or(|focus| !focus.excludes(&event.kind))
    }

    pub(crate) fn write_names(&self) -> &WriteNames {
        &self.write_names
    }

    fn report(&mut self, beat: Beat, at: Time) {
        let beat = if at == self.at { self.beat.merged(&beat).unwrap_or(beat) } else { beat };
        if at > self.at || beat.rank() >= self.beat.rank() {
            self.has_shown_awaited_ack |= matches!(beat, Beat::Update { after_ack: true, .. });
            self.beat = beat;
            self.at = at;
            self.number += 1;
        }
    }

    /// Whether this is the first event of its kind since the last fault.
    fn is_first(&mut self, event: &Event) -> bool {
        let kind = discriminant(&event.kind);
        let is_first = !self.reported.contains(&kind);
        if is_first {
            self.reported.push(kind);
        }
        is_first
    }
}

fn cargo(kind: &EventKind) -> Option<&Cargo> {
    match kind {
        EventKind::MessageSent { cargo, .. } | EventKind::MessageReceived { cargo, .. } => Some(cargo),
        _ => None,
    }
}
