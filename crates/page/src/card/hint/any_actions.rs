//! The hint is right after any short sequence of actions.

use replicarium_engine::sim::{ClientId, Span};
use replicarium_scenario::command_from_line;
use replicarium_session::Session;

use super::*;
use crate::time::timeline::Timeline;

const ACTIONS: [&str; 13] = [
    "kill S1",
    "kill S2",
    "kill S3",
    "crash S1",
    "crash S2",
    "crash S3",
    "pause S1",
    "pause S2",
    "pause S3",
    "restart S1",
    "restart S2",
    "isolate S1",
    "crash coordinator",
];

/// The hint of a settled session, if it is wrong.
fn mistake(session: &Session) -> Option<String> {
    let view = session.view();
    let Next { sentence, button } =
        hint(session.scenario(), &view, &Timeline::new(session).failure_lines, session.start());
    let command = button.map(|(_, step)| match step {
        Step::Read(file) => Command::Read { file, from: ReadFrom::Primary },
        Step::Restart(server) => Command::Restart { server },
        Step::Resume(server) => Command::Resume { server },
        Step::Promote(server) => Command::Promote { server },
        Step::RestartCoordinator(node) => Command::RestartCoordinator { node },
        Step::HealAll => Command::HealAll,
    });
    let up = view.servers.iter().filter(|server| server.status == ServerStatus::Up).count();
    let kills_the_dead =
        view.servers.iter().any(|server| is_stopped(server) && sentence.contains(&format!("Kill {}", server.id)));
    let is_wrong = kills_the_dead
        || (up == 0 && command.is_none())
        || (up < view.servers.len() && sentence.contains("All servers are up"))
        || (up > 0 && sentence.contains("All servers are down"))
        // Nothing more happens by itself, so there is nothing to watch.
        || sentence.starts_with("Watch")
        || command.is_some_and(|command| session.clone().apply(command).is_err());
    is_wrong.then_some(sentence)
}

fn explore(session: &Session, done: &[&str], mistakes: &mut Vec<String>) {
    for action in ACTIONS {
        let mut session = session.clone();
        let command = command_from_line(action, 0, ClientId(1)).expect("it is a command");
        if session.apply(command).is_err() {
            continue;
        }
        session.advance(session.now() + Span::from_millis(1_000));
        let done = [done, &[action]].concat();
        mistakes.extend(mistake(&session).map(|sentence| format!("{}: {sentence}", done.join(", "))));
        let is_all_down = session.view().servers.iter().all(|server| server.status != ServerStatus::Up);
        if done.len() < 3 || (done.len() == 3 && is_all_down) {
            explore(&session, &done, mistakes);
        }
    }
}

#[test]
fn the_hint_suggests_only_what_can_be_done() {
    let mut mistakes = Vec::new();
    explore(&Session::new(Scenario::by_slug("three-copies").unwrap(), 61), &[], &mut mistakes);
    assert!(mistakes.is_empty(), "{} mistakes:\n{}", mistakes.len(), mistakes.join("\n"));
}
