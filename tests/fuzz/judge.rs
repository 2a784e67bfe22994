//! The checks that all targets apply to errors and to runs.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;
use replicarium_session::{Opening, Session};

/// The most steps for opening a run: enough for the commands of its first seconds.
const STEPS_LIMIT: usize = 400;
/// A run stops at this many events, so that a busy cluster takes no longer than a quiet one.
const EVENTS_LIMIT: usize = 4_000;
/// The longest time that a scenario runs.
const SCENARIO_LIMIT: Span = Span::from_millis(4_000);
/// The interval between checks of the event limit.
const SLICE: Span = Span::from_millis(20);

/// Asserts that a message is neither empty nor huge.
#[track_caller]
pub fn assert_usable_message(error: &impl ToString) {
    let text = error.to_string();
    assert!(!text.trim().is_empty() && text.len() < 10_000, "no sentence: {text:?}");
}

/// The value, if there is one. An error must have a usable message.
#[track_caller]
pub fn accepted<T>(result: Result<T, impl ToString>) -> Option<T> {
    result.inspect_err(assert_usable_message).ok()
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

/// Advances by `span`, or until the run reaches a limit.
pub fn advance(session: &mut Session, span: Span) {
    let until = session.now() + span;
    while session.now() < until && session.events().len() < EVENTS_LIMIT && session.check_room().is_ok() {
        session.advance(until.min(session.now() + SLICE));
    }
}

/// Runs the first seconds of a scenario with its plan, and checks the result.
pub fn run(scenario: Scenario) {
    let seed = scenario.seed;
    let length = scenario.until.min(SCENARIO_LIMIT);
    let Some(mut session) = open(Opening::new(&Arc::new(scenario), seed)) else { return };
    advance(&mut session, length);
    judge(&session);
    for expectation in session.check_expectations() {
        assert_usable_message(&expectation.sentence);
    }
}

/// Asserts that every invariant held, and that the run can be shown, measured and explained.
pub fn judge(session: &Session) {
    assert!(session.violations().is_empty(), "{:?} in the run #{}", session.violations(), session.to_link());
    let _ = session.metrics();
    for event in session.events().incidents() {
        assert_usable_message(&session.sentence(event));
    }
    for row in session.view().ledger.rows.iter().take(2) {
        accepted(session.why(&row.name));
    }
}
