//! The commands of a run, as the plan of a scenario.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Command, FileRequest, ReadFrom};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::{Opening, Session};

use super::is_own;

const SHORTEST_RUN: Span = Span::from_millis(1);

/// How long the run was recorded. A user's own scenario also keeps the part of its plan that hasn't been played yet.
pub(super) fn length(session: &Session) -> Span {
    let scenario = session.scenario();
    let recorded = session.end().since(session.start()).max(SHORTEST_RUN);
    let has_plan = !scenario.plan.is_empty() || scenario.chaos.is_some();
    let has_plan_ended = session.commands().iter().any(|timed| timed.command == Command::EndPlan);
    if (has_plan || !scenario.tries.is_empty()) && !has_plan_ended && is_own(scenario) {
        recorded.max(scenario.until)
    } else {
        recorded
    }
}

/// Runs a copy of the session to this time since its start, wherever its playhead is.
pub(super) fn finishing(session: &Session, until: Span) -> Opening {
    let mut whole = session.clone();
    whole.seek(session.end());
    Opening::further(whole, until)
}

/// Repeats a run without the commands that the cluster refused, because a scenario may not name a file that doesn't
/// exist yet. None if it has no such commands.
pub(super) fn filtering(finished: &Session, until: Span) -> Option<Opening> {
    if finished.refused() == 0 && finished.chaos().began.is_none() {
        return None;
    }
    let unplanned = Scenario { plan: Vec::new(), chaos: None, ..Scenario::clone(finished.scenario()) };
    let commands = since_start(finished.command_history(), finished);
    Some(Opening::like_until(&Arc::new(unplanned), finished.seed(), commands, until))
}

pub(super) fn since_start(mut commands: Vec<TimedCommand>, session: &Session) -> Vec<TimedCommand> {
    for timed in &mut commands {
        timed.at = Time::ZERO + timed.at.since(session.start());
    }
    commands
}

/// All commands until now, in a form that a scenario can hold.
pub(super) fn planned_commands(session: &Session) -> Vec<TimedCommand> {
    let mut plan = session.command_history();
    for timed in &mut plan {
        make_writable(&mut timed.command);
    }
    plan
}

/// Replaces what a scenario can't say by something with the same effect.
fn make_writable(command: &mut Command) {
    match command {
        // Chaos draws larger numbers than a scenario accepts. Any flipped bit corrupts the copy.
        Command::Rot { bit, .. } => *bit &= u64::from(u32::MAX),
        Command::ByClient { via, request: FileRequest::Read { from, .. }, .. }
        | Command::WithOptions { via, request: FileRequest::Read { from, .. }, .. }
            if *from != ReadFrom::Primary =>
        {
            *from = via.take().map_or(*from, ReadFrom::Server);
        }
        _ => {}
    }
}
