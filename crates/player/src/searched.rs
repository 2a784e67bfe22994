//! The run that a search starts from, which outlives the search's panel.

use std::any::Any;
use std::cell::{Cell, OnceCell};
use std::fmt;
use std::rc::Rc;

use replicarium_engine::sim::Time;
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::Session;

/// The end of the slug of a story in which a fixed design survives.
pub(crate) const RERUN: &str = "-fixed";

pub(crate) fn is_rerun(scenario: &Scenario) -> bool {
    scenario.slug.strip_suffix(RERUN).is_some_and(|slug| slug.ends_with("-failure"))
}

/// Where *Try to break it* was pressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// The search starts from a healthy cluster, and a fix leaves the picture as it is.
    Story,
    /// The search starts from the run as it is.
    Lab,
    /// Only the audit runs, because the learner has to find the fix.
    Exercise,
}

/// A run as it was when the panel opened. Reopening the panel resumes its search.
#[derive(Clone)]
pub struct Searched(pub(crate) Rc<Shared>);

pub(crate) struct Shared {
    pub(crate) session: Session,
    pub(crate) place: Place,
    /// The panel's game. Its type is hidden, so that its code stays in the part of the program that has the panel.
    pub(crate) game: OnceCell<Rc<dyn Any>>,
    pub(crate) wants_fix: Cell<bool>,
}

/// A run with the fixes that the user has accepted.
#[derive(Clone, Debug)]
pub struct FixedRun {
    /// The searched run, repeated with the fixes up to the same moment.
    pub session: Session,
    /// The title of the last fix.
    pub title: String,
    /// The commands that the original run was given, as the fixes change them.
    pub(crate) commands: Vec<TimedCommand>,
}

impl Searched {
    /// Keeps a copy of the session.
    #[must_use]
    pub fn new(session: &Session, place: Place) -> Self {
        Self(Rc::new(Shared { session: session.clone(), place, game: OnceCell::new(), wants_fix: Cell::new(false) }))
    }

    /// The run before any fix.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.0.session
    }

    /// The next panel applies the remedy at once.
    pub(crate) fn ask_for_fix(&self) {
        self.0.wants_fix.set(true);
    }
}

/// The commands that a run was given, with their times since its start.
pub(crate) fn given(session: &Session) -> impl Iterator<Item = TimedCommand> {
    let since_start = |timed: &TimedCommand| Time::ZERO + timed.at.since(session.start());
    let given = session.commands()[..session.given()].iter();
    given.map(move |timed| TimedCommand { at: since_start(timed), command: timed.command.clone() })
}

impl PartialEq for Searched {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl fmt::Debug for Searched {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.session.fmt(formatter)
    }
}
