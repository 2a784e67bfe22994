//! An invariant that did not hold, as the page tells of it.

use replicarium_engine::check::{Invariant, Violation};
use replicarium_engine::sim::Time;
use replicarium_session::Session;

use crate::labels;

/// An invariant that did not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Broken {
    pub(crate) invariant: Invariant,
    pub(crate) at: Time,
    /// That moment as the visible clock shows it.
    pub(crate) clock: String,
    /// Whether the track reaches back to it: what was before the learner entered can't be seen again.
    pub(crate) within_reach: bool,
    /// What is wrong, in one sentence.
    pub(crate) sentence: String,
    /// The event at which it was noticed, in its own sentence.
    pub(crate) noticed: Option<String>,
}

impl Broken {
    fn of(session: &Session, violation: &Violation) -> Self {
        let id = violation.event;
        let event = id.and_then(|id| session.events().find(id));
        Self {
            invariant: violation.invariant,
            at: violation.at,
            clock: labels::clock(violation.at, session.start()),
            within_reach: violation.at >= session.start(),
            sentence: labels::sentence(&session.reword(violation.sentence.clone())),
            noticed: event.map(|event| session.sentence(&event)),
        }
    }

    /// All of a session up to now, or nothing if they are those that are known.
    pub(crate) fn news(session: &Session, known: &[Self]) -> Option<Vec<Self>> {
        let violations = session.violations();
        let same = violations.len() == known.len()
            && violations.iter().zip(known).all(|(one, other)| one.at == other.at && one.invariant == other.invariant);
        (!same).then(|| violations.iter().map(|violation| Self::of(session, violation)).collect())
    }
}
