//! What the targets ask of an error, and of a run that an input describes.

use std::sync::Arc;

use replicarium::session::{Opening, Scenario, Session};
use replicarium::sim::Span;

/// How many steps the opening of a run gets: enough for the commands of its first seconds.
const STEPS_LIMIT: usize = 400;
/// A run goes no further once it has this many events, so that a busy cluster takes no more time than a quiet one.
const EVENTS_LIMIT: usize = 4_000;
/// How far a scenario runs at most.
const SCENARIO_LIMIT: Span = Span::from_millis(4_000);
/// How much time passes between two counts of the events.
const SLICE: Span = Span::from_millis(20);

/// An error is one sentence that says something.
#[track_caller]
pub fn is_a_sentence(error: &impl ToString) {
    let text = error.to_string();
    assert!(!text.trim().is_empty() && text.len() < 10_000, "no sentence: {text:?}");
}

/// The value, if there is one; an error has to be a sentence.
#[track_caller]
pub fn accepted<T>(result: Result<T, impl ToString>) -> Option<T> {
    result.inspect_err(is_a_sentence).ok()
}

/// The run, if it opens within a few steps.
pub fn open(mut opening: Opening) -> Option<Session> {
    for _ in 0..STEPS_LIMIT {
        if let Some(opened) = accepted(opening.go_on(|| false))? {
            return Some(opened.session);
        }
    }
    None
}

/// Lets this much time pass, or less if the cluster is busy.
pub fn advance(session: &mut Session, span: Span) {
    let until = session.now() + span;
    while session.now() < until && session.events().len() < EVENTS_LIMIT && session.check_room().is_ok() {
        session.advance(until.min(session.now() + SLICE));
    }
}

/// Runs the first seconds of a scenario, with what it plans for them, and judges them.
pub fn run(scenario: Scenario) {
    let (seed, length) = (scenario.seed, scenario.until.min(SCENARIO_LIMIT));
    let Some(mut session) = open(Opening::new(&Arc::new(scenario), seed)) else { return };
    advance(&mut session, length);
    judge(&session);
    for expectation in session.check_expectations() {
        is_a_sentence(&expectation.sentence);
    }
}

/// Every invariant has held, and the run can be shown, measured and explained.
pub fn judge(session: &Session) {
    assert!(session.violations().is_empty(), "{:?} in the run #{}", session.violations(), session.to_link());
    let _ = session.metrics();
    for event in session.events().incidents() {
        is_a_sentence(&session.sentence(event));
    }
    for row in session.view().ledger.rows.iter().take(2) {
        accepted(session.why(&row.name));
    }
}
