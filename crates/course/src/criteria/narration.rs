//! Narrates the run in which a learner's own code has missed a criterion, in steps from the deciding moment.

use replicarium_consistency::Verdict;
use replicarium_engine::check::Violation;
use replicarium_engine::sim::{OperationId, Span, Time};
use replicarium_engine::world::{Event, EventKind};
use replicarium_scenario::{Condition, Expectation};
use replicarium_session::{Session, Witness};

use crate::criteria::result::CriterionResult;

/// How much of the run is shown before an error in the code.
const BEFORE_ERROR: Span = Span::from_millis(100);

/// The first error of a learner's own code. Such code has no contract, so every violation is an error that it raised.
pub(crate) fn code_error(session: &Session) -> Option<&Violation> {
    if session.settings().needs_interpreter() { session.violations().first() } else { None }
}

/// Whether a learner's own code has acknowledged nothing, not even the run's initial files.
pub(crate) fn serves_no_write(session: &Session) -> bool {
    let mut events = session.events().iter();
    session.settings().needs_interpreter()
        && !session.scenario().files.is_empty()
        && !events.any(|event| matches!(event.kind, EventKind::OperationDone { .. }))
}

/// Adds steps to the result if the run is of a learner's own code. Without an expectation, the code has failed.
pub(crate) fn narrate(result: &mut CriterionResult, expectation: Option<&Expectation>) {
    if let Some(run) = &mut result.counterexample
        && run.session.settings().needs_interpreter()
    {
        let session = &run.session;
        let times = match expectation {
            Some(expectation) => deciding_times(session, expectation),
            None => {
                code_error(session).map(|error| (error.at - BEFORE_ERROR.min(error.at.since(Time::ZERO)), error.at))
            }
        };
        let end = expectation.map_or(session.now(), |expectation| session.start() + expectation.at);
        if let Some(narrated) = session.retold(times.unwrap_or((session.start(), end)), &result.finding.to_string()) {
            run.session = narrated;
        }
    }
}

/// The operation that an event ends.
pub(crate) fn ended_operation(event: &Event) -> Option<OperationId> {
    match event.kind {
        EventKind::OperationDone { operation, .. }
        | EventKind::OperationFound { operation, .. }
        | EventKind::OperationServed { operation, .. }
        | EventKind::OperationRefused { operation, .. }
        | EventKind::OperationUnknown { operation, .. } => Some(operation),
        _ => None,
    }
}

/// From the start of the first operation that decides an expectation to the end of the last. None if the whole run does.
fn deciding_times(session: &Session, expectation: &Expectation) -> Option<(Time, Time)> {
    let end = session.start() + expectation.at;
    if let Condition::Consistency { .. } = expectation.condition {
        let consistency = session.consistency();
        let blame = consistency
            .report
            .keys
            .iter()
            .find_map(|key| if let Verdict::No(blame) = &key.verdict { Some(blame) } else { None })?;
        let blamed = blame.operations.iter().map(|index| &consistency.history.operations()[*index]);
        let times = blamed.flat_map(|operation| [Some(operation.invoked), operation.outcome.moment()]).flatten();
        let times = times.map(|moment| session.start() + Span::from_micros(moment.time));
        return times.clone().min().zip(times.max());
    }
    let events = || session.events().within(session.start(), end).iter();
    let is_failure =
        |event: &Event| matches!(event.kind, EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. });
    let ended = match (&expectation.condition, session.witness(&expectation.condition)) {
        (Condition::Acknowledged { .. }, Some(Witness::Event(write))) => write,
        _ => events().rfind(is_failure)?,
    };
    let deciding = ended_operation(&ended)?;
    let started = events()
        .find(|event| matches!(event.kind, EventKind::OperationStarted { operation, .. } if operation == deciding))?;
    Some((started.at, ended.at))
}
