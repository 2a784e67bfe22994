//! Tells the visitor's commands from those of the scenario and of background workloads.

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use replicarium_session::Session;

pub(super) fn is_operation(command: &Command) -> bool {
    matches!(
        command,
        Command::ByClient { .. }
            | Command::WithOptions { .. }
            | Command::Write { .. }
            | Command::Read { .. }
            | Command::Delete { .. }
            | Command::Call { .. }
            | Command::CallByClient { .. }
    )
}

/// When the visitor ended the scenario's script, if that has happened by now.
pub(crate) fn takeover_time(session: &Session) -> Option<Time> {
    session.commands()[..session.given()].iter().find(|timed| timed.command == Command::EndPlan).map(|timed| timed.at)
}

/// Whether the visitor asked for an operation at this time.
pub(super) fn is_given(session: &Session, at: Time) -> bool {
    session.commands().iter().any(|timed| timed.at == at && is_operation(&timed.command))
}

/// Whether the visitor or the scenario did, as opposed to a background workload.
pub(super) fn is_commanded(session: &Session, at: Time) -> bool {
    let clock = Time::ZERO + at.since(session.start());
    is_given(session, at)
        || session.scenario().plan.iter().any(|timed| timed.at == clock && is_operation(&timed.command))
}
