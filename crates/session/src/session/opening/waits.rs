//! Repeats a headless test, whose calls wait for their answers.
//!
//! A link has only the times of the commands. If a request had ended before a command, the test is taken to have waited
//! for it. In another design, that command follows the answer after the same pause, however long the answer takes.

use std::collections::{BTreeMap, VecDeque};

use replicarium_engine::sim::{OperationId, Span, Time};
use replicarium_engine::world::{Command, EventKind, OperationKind};
use replicarium_scenario::TimedCommand;

use crate::session::Session;

/// The title of the scenario that a `Cluster` runs. Its links are recognized by it, so it must not change.
pub const HEADLESS_TITLE: &str = "A headless test";

/// The waits of a run that is being repeated. All times count from the start. By default nothing waits.
#[derive(Clone, Debug, Default)]
pub(crate) struct Waits {
    /// How long each of the remaining requests took in the original run, if it ended.
    durations: VecDeque<Option<Span>>,
    /// How much longer than that a request is awaited.
    patience: Span,
    /// The deadline of each awaited operation, in the order of the original answers.
    open: BTreeMap<(Time, OperationId), Time>,
    /// When the last wait ended in the original run.
    recorded: Span,
    /// When it ended in this run.
    actual: Span,
}

/// An operation of the original run.
struct Started {
    operation: OperationId,
    kind: OperationKind,
}

impl Waits {
    /// The waits between these commands of a session. There are none unless it is a headless test.
    pub(crate) fn new(session: &Session, commands: &[TimedCommand], patience: Span) -> Self {
        if session.scenario().title != HEADLESS_TITLE {
            return Self::default();
        }
        let mut starts: BTreeMap<Time, Vec<Started>> = BTreeMap::new();
        let mut ends = BTreeMap::new();
        for event in session.events() {
            match event.kind {
                EventKind::OperationStarted { operation, kind, .. } => {
                    starts.entry(event.at).or_default().push(Started { operation, kind });
                }
                EventKind::OperationDone { operation, .. }
                | EventKind::OperationFound { operation, .. }
                | EventKind::OperationServed { operation, .. }
                | EventKind::OperationRefused { operation, .. }
                | EventKind::OperationUnknown { operation, .. } => {
                    ends.insert(operation, event.at);
                }
                _ => {}
            }
        }
        let duration = |timed: &TimedCommand| {
            let at = session.start + timed.at.since(Time::ZERO);
            let started = starts.get_mut(&at)?;
            let index = started.iter().position(|one| Some(one.kind) == request_kind(&timed.command))?;
            Some(ends.get(&started.remove(index).operation)?.since(at))
        };
        let requests = commands.iter().filter(|timed| request_kind(&timed.command).is_some());
        Self { durations: requests.map(duration).collect(), patience, ..Self::default() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.durations.is_empty()
    }

    /// When a moment of the original run comes in this one.
    pub(super) fn shifted(&self, at: Time) -> Span {
        let recorded = Time::ZERO + self.recorded;
        self.actual + at.max(recorded).since(recorded)
    }

    /// The command of the original time `at` was given. A request that was not refused has started an operation.
    pub(super) fn on_command(&mut self, at: Time, command: &Command, operation: Option<OperationId>) {
        if !self.is_empty()
            && request_kind(command).is_some()
            && let Some(duration) = self.durations.pop_front().flatten()
            && let Some(operation) = operation
        {
            let deadline = Time::ZERO + self.shifted(at) + duration + self.patience;
            self.open.insert((at + duration, operation), deadline);
        }
    }

    /// Runs one moment of a wait that had ended by the original time `next`. Returns whether there was such a wait.
    pub(super) fn step(&mut self, session: &mut Session, next: Time) -> bool {
        let Some((&(answered, operation), &deadline)) = self.open.first_key_value() else { return false };
        if answered > next {
            return false;
        }
        let now = session.now();
        let deadline = session.start + deadline.since(Time::ZERO);
        if session.world.is_pending(operation) && now < deadline && session.check_room().is_ok() {
            let moment = session.world.next_at().unwrap_or(deadline);
            session.advance(moment.max(now + Span::from_micros(1)));
        } else {
            self.open.pop_first();
            self.recorded = answered.since(Time::ZERO);
            self.actual = session.since_entry(now);
        }
        true
    }
}

fn request_kind(command: &Command) -> Option<OperationKind> {
    match *command.plain() {
        Command::Write { .. } => Some(OperationKind::Write),
        Command::Read { .. } => Some(OperationKind::Read),
        Command::Delete { .. } => Some(OperationKind::Delete),
        Command::Call { .. } => Some(OperationKind::Call),
        _ => None,
    }
}
