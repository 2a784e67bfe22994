//! Invariant violations, prepared for display.

use replicarium_engine::check::{Invariant, Violation};
use replicarium_engine::sim::Time;
use replicarium_session::Session;

use crate::labels;

/// An invariant violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ViolationView {
    pub(crate) invariant: Invariant,
    pub(crate) at: Time,
    /// The time of the violation on the visible clock.
    pub(crate) clock: String,
    /// Whether the learner can seek to it. A violation during setup can't be replayed.
    pub(crate) is_seekable: bool,
    /// The violation in one sentence.
    pub(crate) sentence: String,
    /// The description of the event at which it was detected.
    pub(crate) detected_at_event: Option<String>,
}

impl ViolationView {
    fn new(session: &Session, violation: &Violation) -> Self {
        let id = violation.event;
        let event = id.and_then(|id| session.events().find(id));
        Self {
            invariant: violation.invariant,
            at: violation.at,
            clock: labels::clock(violation.at, session.start()),
            is_seekable: violation.at >= session.start(),
            sentence: labels::sentence(&session.reword(violation.sentence.clone())),
            detected_at_event: event.map(|event| session.sentence(&event)),
        }
    }

    /// The first violation up to the session's present moment.
    pub(crate) fn first(session: &Session) -> Option<Self> {
        session.violations().first().map(|violation| Self::new(session, violation))
    }

    pub(crate) fn notice(&self) -> String {
        format!("An invariant was violated: {}", self.sentence)
    }

    /// The session's violations so far, or `None` if they match `known`.
    pub(crate) fn updated(session: &Session, known: &[Self]) -> Option<Vec<Self>> {
        let violations = session.violations();
        let same = violations.len() == known.len()
            && violations.iter().zip(known).all(|(one, other)| one.at == other.at && one.invariant == other.invariant);
        (!same).then(|| violations.iter().map(|violation| Self::new(session, violation)).collect())
    }
}
