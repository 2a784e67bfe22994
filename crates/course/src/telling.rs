//! Tells the run in which a learner's own code has missed a criterion, in steps from the deciding moment.

use replicarium_consistency::Verdict;
use replicarium_engine::check::Violation;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::EventKind;
use replicarium_scenario::{Condition, Expectation};
use replicarium_session::Session;

use super::cause;
use super::judged::Judged;

/// How much is told before an error in the code.
const BEFORE_ERROR: Span = Span::from_millis(100);

/// The first error of a learner's own code. It promises nothing, so it can violate nothing else.
pub(super) fn code_error(session: &Session) -> Option<&Violation> {
    session.violations().first().filter(|_| session.settings().needs_interpreter())
}

/// Whether a learner's own code has acknowledged nothing, not even the run's initial files.
pub(super) fn serves_no_write(session: &Session) -> bool {
    let mut events = session.events().iter();
    session.settings().needs_interpreter()
        && !session.scenario().files.is_empty()
        && !events.any(|event| matches!(event.kind, EventKind::OperationDone { .. }))
}

/// The same result, with steps if the run is of a learner's own code. Without an expectation, the code has failed.
pub(super) fn in_steps(mut judged: Judged, expectation: Option<&Expectation>) -> Judged {
    if let Judged::Missed(found, Some(run)) = &mut judged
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
        if let Some(told) = session.retold(times.unwrap_or((session.start(), end)), found) {
            run.session = told;
        }
    }
    judged
}

/// From the start of the first operation that decides an expectation to the end of the last. None if the whole run does.
fn deciding_times(session: &Session, expectation: &Expectation) -> Option<(Time, Time)> {
    let end = session.start() + expectation.at;
    if let Condition::Consistency { .. } = expectation.condition {
        let judged = session.consistency();
        let blame = judged
            .report
            .keys
            .iter()
            .find_map(|key| if let Verdict::No(blame) = &key.verdict { Some(blame) } else { None })?;
        let blamed = blame.operations.iter().map(|index| &judged.history.operations()[*index]);
        let times = blamed.flat_map(|operation| [Some(operation.invoked), operation.outcome.moment()]).flatten();
        let times = times.map(|moment| session.start() + Span::from_micros(moment.time));
        return times.clone().min().zip(times.max());
    }
    let events = || session.events().within(session.start(), end).iter();
    let failed = events().filter_map(|event| Some((cause::failed_operation(&event)?, event.at))).last();
    let (deciding, ended) = cause::excess_ack(session, &expectation.condition).or(failed)?;
    let started = events()
        .find(|event| matches!(event.kind, EventKind::OperationStarted { operation, .. } if operation == deciding))?;
    Some((started.at, ended))
}
