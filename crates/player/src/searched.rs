//! The run that a search starts from, which outlives the search's panel.

use std::any::Any;
use std::cell::{Cell, OnceCell, RefCell};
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

/// A run as it was when the panel opened. Reopening the panel resumes its search.
#[derive(Clone)]
pub struct Searched(pub(crate) Rc<Shared>);

pub(crate) struct Shared {
    pub(crate) session: Session,
    pub(crate) is_game: bool,
    /// The panel's game. Its type is hidden, so that its code stays in the part of the program that has the panel.
    pub(crate) game: OnceCell<Rc<dyn Any>>,
    pub(crate) wants_fix: Cell<bool>,
    /// The commands that the run was given, as the adopted fixes change them.
    pub(crate) commands: RefCell<Vec<TimedCommand>>,
}

impl Searched {
    /// Keeps a copy of the session.
    #[must_use]
    pub fn new(session: &Session) -> Self {
        Self::of(session, false)
    }

    /// Prepares a search that starts from a healthy cluster.
    pub(crate) fn as_game(session: &Session) -> Self {
        Self::of(session, true)
    }

    fn of(session: &Session, is_game: bool) -> Self {
        Self(Rc::new(Shared {
            session: session.clone(),
            is_game,
            game: OnceCell::new(),
            wants_fix: Cell::new(false),
            commands: RefCell::new(given(session).collect()),
        }))
    }

    /// The next panel applies the remedy at once.
    pub(crate) fn ask_for_fix(&self) {
        self.0.wants_fix.set(true);
    }

    /// The commands for a rerun with the fixes.
    pub(crate) fn commands(&self) -> Vec<TimedCommand> {
        self.0.commands.borrow().clone()
    }

    pub(crate) fn session(&self) -> &Session {
        &self.0.session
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
