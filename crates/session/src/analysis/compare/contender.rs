//! One of the two runs that are compared.

use std::collections::VecDeque;
use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Scenario, TimedCommand};

use crate::session::Session;

/// Which of the two runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Side {
    /// The first.
    A,
    /// The second.
    B,
}

impl Side {
    /// Both sides, in order.
    pub const BOTH: [Self; 2] = [Self::A, Self::B];

    /// The other side.
    #[must_use]
    pub fn other(self) -> Self {
        match self {
            Self::A => Self::B,
            Self::B => Self::A,
        }
    }

    /// Its letter.
    #[must_use]
    pub fn letter(self) -> &'static str {
        match self {
            Self::A => "A",
            Self::B => "B",
        }
    }
}

/// A run that is to be compared with another.
#[derive(Clone, Debug)]
pub struct Contender {
    name: String,
    session: Session,
    /// The commands still to be applied, with times relative to the start of the run.
    pending: VecDeque<TimedCommand>,
    /// The number of commands that could not be applied.
    skipped: usize,
}

impl Contender {
    /// An existing run, with all its commands.
    #[must_use]
    pub fn new(name: &str, mut session: Session) -> Self {
        session.seek(session.start());
        Self { name: name.to_owned(), session, pending: VecDeque::new(), skipped: 0 }
    }

    /// A new run of a scenario that gets another run's commands, at the same times relative to the start. Commands that
    /// can't be applied are skipped.
    #[must_use]
    pub fn like(name: &str, scenario: &Arc<Scenario>, seed: u64, other: &Session) -> Self {
        Self::like_in(name, Session::new(scenario, seed), other)
    }

    /// Like [`Self::like`], but with a new session that is already open.
    #[must_use]
    pub fn like_in(name: &str, new: Session, other: &Session) -> Self {
        let timed = |timed: &TimedCommand| TimedCommand {
            at: Time::ZERO + timed.at.since(other.start()),
            command: timed.command.clone(),
        };
        let pending = other.commands().iter().map(timed).collect();
        Self { name: name.to_owned(), session: new, pending, skipped: 0 }
    }

    /// Its name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The session, at the comparison's current time.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// The number of the other run's commands that could not be applied to this one.
    #[must_use]
    pub fn skipped(&self) -> usize {
        self.skipped
    }

    pub(super) fn pending(&self) -> impl Iterator<Item = &TimedCommand> {
        self.pending.iter()
    }

    /// The time on the visible clock.
    #[must_use]
    pub fn clock(&self) -> Span {
        self.session.now().since(self.session.start())
    }

    /// Advances to a time on the visible clock.
    pub(super) fn advance(&mut self, until: Span) {
        let is_due = |next: &TimedCommand| next.at.since(Time::ZERO) <= until;
        while self.pending.front().is_some_and(is_due) {
            let Some(next) = self.pending.pop_front() else { break };
            self.session.advance(self.session.start() + next.at.since(Time::ZERO));
            self.skipped += usize::from(self.session.apply(next.command).is_err());
        }
        self.session.advance(self.session.start() + until);
    }

    /// Seeks to a time on the visible clock that the run has already reached.
    pub(super) fn seek(&mut self, to: Span) {
        self.session.seek(self.session.start() + to);
    }
}
