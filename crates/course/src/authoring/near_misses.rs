//! Near misses of a solution: one step left out, a similar fault, or the faults earlier or later. The criteria that
//! they miss show which typical mistakes a challenge detects.

use replicarium_engine::sim::{ServerId, Span, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::TimedCommand;
use replicarium_session::command_label;

use crate::exercise::{Exercise, Trial};

/// How far the faults are moved, earlier or later.
const SHIFT: Span = Span::from_millis(200);
/// How many servers are tried as alternative targets.
const SERVERS: usize = 3;

/// The near misses of a solution, each with a title that says how it differs.
#[must_use]
pub fn near(exercise: &Exercise, solution: &Trial) -> Vec<Trial> {
    let servers: Vec<ServerId> =
        (1..).map(ServerId).take(exercise.scenario.settings.servers.len().min(SERVERS)).collect();
    let like = |title: String| Trial { title, misses: Vec::new(), belief: None, ..solution.clone() };
    let mut tries = Vec::new();
    for (index, timed) in solution.commands.iter().enumerate() {
        let mut one = like(format!("The same, but don’t {}", command_label(&timed.command)));
        one.commands.remove(index);
        tries.push(one);
        for command in similar_faults(&timed.command, &servers) {
            let mut one = like(format!("The same, but {} instead", command_label(&command)));
            one.commands[index].command = command;
            tries.push(one);
        }
    }
    for (index, setting) in solution.overrides.iter().enumerate() {
        let mut one = like(format!("The same, but leave {} as it is", setting.key));
        one.overrides.remove(index);
        tries.push(one);
    }
    if solution.commands.iter().any(|timed| timed.command.is_fault()) {
        let later = |at: Time| at + SHIFT;
        let earlier = |at: Time| Time::ZERO + at.since(Time::ZERO + SHIFT.min(at.since(Time::ZERO)));
        tries.push(Trial { commands: shifted(solution, later), ..like("The same, but too late".to_owned()) });
        tries.push(Trial { commands: shifted(solution, earlier), ..like("The same, but too early".to_owned()) });
    }
    tries.retain(|one| !one.commands.is_empty() || !one.overrides.is_empty());
    tries
}

/// Faults that a learner may confuse with this one: a milder kind, or the same kind on another server.
fn similar_faults(command: &Command, servers: &[ServerId]) -> Vec<Command> {
    let others = |own: ServerId| servers.iter().copied().filter(move |server| *server != own);
    match *command {
        Command::Kill { server } => {
            let elsewhere = others(server).map(|server| Command::Kill { server });
            core::iter::once(Command::Crash { server }).chain(elsewhere).collect()
        }
        Command::Crash { server } => {
            let elsewhere = others(server).map(|server| Command::Crash { server });
            core::iter::once(Command::Pause { server }).chain(elsewhere).collect()
        }
        Command::Pause { server } => others(server).map(|server| Command::Pause { server }).collect(),
        Command::Wipe { server } => others(server).map(|server| Command::Wipe { server }).collect(),
        _ => Vec::new(),
    }
}

/// A solution's commands, with its faults moved in time.
fn shifted(solution: &Trial, to: impl Fn(Time) -> Time) -> Vec<TimedCommand> {
    let mut commands = solution.commands.clone();
    for timed in commands.iter_mut().filter(|timed| timed.command.is_fault()) {
        timed.at = to(timed.at);
    }
    commands.sort_by_key(|timed| timed.at);
    commands
}
