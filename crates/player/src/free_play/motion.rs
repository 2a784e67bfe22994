//! How time passes in free play: slowly while a message travels, and not at all while a new caption waits for its turn.

use replicarium_engine::replication::Importance;
use replicarium_engine::sim::{OperationId, Span, Time};
use replicarium_engine::world::{Event, EventKind, MessageKind};
use replicarium_session::{Session, Subject};
use replicarium_table::Table;
use replicarium_table::caption::Caption;
use replicarium_table::grid::{carries_data, is_drawn};
use replicarium_table::time::AFTER_ACTION;

use crate::pace::{Pace, PaceInput};
use crate::timeline::{Timeline, planned_end};

/// The run is checked for changes at this interval, which is shorter than a message's flight.
const STEP: Span = Span::from_micros(250);
/// A visitor's write starts at this pace, which doubles every `DOUBLING_MS`.
const HURRIED_STEPS_PER_MS: f64 = 0.06;
const DOUBLING_MS: f64 = 250.0;
/// A caption holds up a visitor's action for at most this long.
const READING_MS_LIMIT: f64 = 2_000.0;

/// While visitors come, time passes at this steady rate, unless something needs to be shown more slowly.
const STREAM_RATE: f64 = 0.1;
/// The same during an experiment of the guide, whose result the visitor waits for.
const EXPERIMENT_RATE: f64 = 0.25;
/// Some changes have no event, such as the end of a lease. While visitors come, they are looked for at this interval.
const POLLING_INTERVAL: Span = Span::from_millis(50);

/// A write by the visitor that no disk has yet.
#[derive(Clone, Copy)]
struct HurriedWrite {
    operation: OperationId,
    elapsed_ms: f64,
}

#[derive(Clone)]
pub(super) struct Motion {
    pace: Pace,
    /// Where the run comes to rest, as far as is known.
    horizon: Time,
    hurried: Option<HurriedWrite>,
    unread_ms: f64,
    /// Whether the caption follows two writes, message by message.
    is_following: bool,
    /// Whether the run has stopped because its caption is out of date and has not been read yet.
    is_waiting: bool,
    /// Whether a stream goes on beyond the horizon.
    is_endless: bool,
    /// Where the guide holds a stream on a result, until the visitor goes on.
    pause: Option<Time>,
}

impl Motion {
    pub(super) fn new(session: &Session) -> Self {
        Self {
            pace: Pace::new(session.scenario().until),
            horizon: planned_end(session),
            hurried: None,
            unread_ms: 0.0,
            is_following: false,
            is_waiting: false,
            is_endless: true,
            pause: None,
        }
    }

    pub(super) fn horizon(&self) -> Time {
        self.horizon
    }

    /// Where the timeline ends.
    pub(super) fn end(&self) -> Time {
        self.pause.unwrap_or(self.horizon)
    }

    pub(super) fn pause_at(&mut self, pause: Option<Time>) {
        self.pause = pause;
    }

    pub(super) fn is_paused(&self, now: Time) -> bool {
        self.pause.is_some_and(|pause| now >= pause)
    }

    pub(super) fn is_waiting(&self) -> bool {
        self.is_waiting
    }

    pub(super) fn restart(&mut self, session: &Session) {
        self.hurried = None;
        self.pause = None;
        self.horizon = planned_end(session);
    }

    pub(super) fn jump(&mut self, now: Time) {
        self.hurried = None;
        self.follow(now);
    }

    /// A stream goes on after the cluster has come to rest.
    pub(super) fn follow(&mut self, now: Time) {
        self.horizon = self.horizon.max(now);
    }

    pub(super) fn stop_at(&mut self, horizon: Time) {
        self.is_endless = false;
        self.horizon = horizon;
    }

    /// Something has happened, so more may follow.
    pub(super) fn prolong(&mut self, now: Time) {
        self.horizon = self.horizon.max(now + AFTER_ACTION);
    }

    pub(super) fn hurry(&mut self, write: OperationId) {
        self.hurried = Some(HurriedWrite { operation: write, elapsed_ms: 0.0 });
    }

    pub(super) fn skip_reading(&mut self) {
        self.unread_ms = 0.0;
    }

    /// Returns whether a picture may be shown now. One with a new caption waits until the last has been read.
    pub(super) fn admit(&mut self, new_caption: Option<&Caption>, is_following: bool) -> bool {
        self.is_following = is_following;
        self.is_waiting = new_caption.is_some() && self.unread_ms > 0.0 && self.hurried.is_none();
        if !self.is_waiting
            && let Some(caption) = new_caption
        {
            let longest_ms = if is_following { f64::MAX } else { READING_MS_LIMIT };
            self.unread_ms = caption.reading_ms().min(longest_ms);
        }
        !self.is_waiting
    }

    /// Advances the session by one frame, in which `table` is drawn. Returns whether a new picture is due, which no
    /// visitor's call causes.
    pub(super) fn tick(&mut self, session: &mut Session, table: &Table, frame_ms: f64) -> bool {
        self.unread_ms -= frame_ms;
        self.hurried.take_if(|write| !is_on_its_way(session, write.operation));
        if let Some(write) = &mut self.hurried {
            write.tick(session, frame_ms);
            return true;
        }
        if self.is_waiting {
            return self.unread_ms <= 0.0;
        }
        let now = session.now();
        let highest_rate = table.rate_for_events(session).min(table.rate_for_messages());
        if table.grid.has_traffic() {
            let seen = session.events().len();
            let rate = if self.pause.is_some() { EXPERIMENT_RATE } else { STREAM_RATE };
            let until = now + span_of(frame_ms * highest_rate.min(rate));
            let has_end = self.pause.is_some() || !self.is_endless;
            session.advance(if has_end { until.min(self.end()) } else { until });
            let is_busy = now < self.end();
            let tick_of = |time: Time| time.since(Time::ZERO).as_micros() / POLLING_INTERVAL.as_micros();
            let is_polled = (is_busy || table.backup_age.is_some()) && tick_of(now) != tick_of(session.now());
            let is_change = |event: Event| (is_busy && is_order(&event)) || changes_cluster(&event, session);
            return is_polled
                || (is_busy && session.now() >= self.end())
                || has_arrival(table, session)
                || session.events().skip(seen).iter().any(is_change);
        }
        let input = PaceInput {
            now,
            messages: &table.messages,
            unread_ms: self.unread_ms,
            is_following: self.is_following,
            shows_heartbeats: false,
            timeout: None,
            wait: table.waits.iter().filter_map(|wait| wait.countdown.as_ref()?.draining_length()).min(),
            steady_rate: None,
        };
        self.pace.limit_rate(highest_rate);
        let until = (now + self.pace.step(frame_ms, input)).min(self.horizon);
        let has_changed = advance_to_change(session, until);
        has_changed || has_arrival(table, session) || Timeline { session, horizon: self.horizon }.is_at_end()
    }
}

impl HurriedWrite {
    /// Lets time pass ever faster.
    fn tick(&mut self, session: &mut Session, frame_ms: f64) {
        self.elapsed_ms += frame_ms;
        let mut steps = frame_ms * HURRIED_STEPS_PER_MS * (self.elapsed_ms / DOUBLING_MS).exp2();
        while steps > 0.0 && is_on_its_way(session, self.operation) {
            session.advance(session.now() + STEP);
            steps -= 1.0;
        }
    }
}

fn is_on_its_way(session: &Session, write: OperationId) -> bool {
    let events = session.events();
    let is_stored = |logged: Event| match logged.kind {
        EventKind::UpdateLogged { file, version, .. } => {
            let mut later = events.after(logged.id).about(Subject::Version(file, version));
            later.any(|event| matches!(event.kind, EventKind::UpdateOnDisk { .. }))
        }
        _ => false,
    };
    session.world().outcome_of(write).is_none()
        && session.check_room().is_ok()
        && !events.about(Subject::Operation(write)).any(is_stored)
}

/// Runs until a time, or until something happens that the table may show. Returns whether that was so.
fn advance_to_change(session: &mut Session, until: Time) -> bool {
    while session.now() < until && session.check_room().is_ok() {
        let seen = session.events().len();
        session.advance((session.now() + STEP).min(until));
        if session.events().skip(seen).iter().any(|event| may_show(&event)) {
            return true;
        }
    }
    false
}

#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is small and positive")]
fn span_of(milliseconds: f64) -> Span {
    Span::from_micros(((milliseconds * 1_000.0) as u64).max(1))
}

/// A lost message fades without any further event.
fn has_arrival(table: &Table, session: &Session) -> bool {
    table.transfers.iter().any(|transfer| transfer.arrives <= session.now())
}

/// An instance learns its role from the coordinator.
fn is_order(event: &Event) -> bool {
    matches!(&event.kind, EventKind::MessageReceived { cargo, .. } if cargo.kind == MessageKind::Control)
}

/// Whether the table may show an event that is no part of a service's traffic.
fn changes_cluster(event: &Event, session: &Session) -> bool {
    let world = session.world();
    match &event.kind {
        EventKind::OperationStarted { operation, .. }
        | EventKind::OperationFound { operation, .. }
        | EventKind::OperationServed { operation, .. }
        | EventKind::OperationRetried { operation, .. }
        | EventKind::OperationRefused { operation, .. }
        | EventKind::OperationUnknown { operation, .. } => !world.is_traffic(*operation),
        EventKind::MessageSent { message, cargo, .. } | EventKind::MessageLost { message, cargo, .. }
            if matches!(cargo.kind, MessageKind::Request | MessageKind::Answer) =>
        {
            // One that has already arrived is not drawn, and what it has done has events of its own.
            !world.carries_traffic(*message) && session.messages().iter().any(|one| one.id == *message && is_drawn(one))
        }
        _ => may_show(event),
    }
}

fn may_show(event: &Event) -> bool {
    match &event.kind {
        EventKind::MessageSent { cargo, .. } => carries_data(cargo.kind, cargo.file),
        EventKind::DiskSynced { .. } => true,
        _ => event.importance() != Importance::Routine,
    }
}
