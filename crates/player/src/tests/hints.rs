//! The hint is right after any short sequence of actions.

use replicarium_engine::sim::{ClientId, Span};
use replicarium_engine::world::{Command, ServerStatus};
use replicarium_scenario::{Scenario, command_from_line};
use replicarium_session::Session;
use replicarium_table::verdicts::Verdicts;

use crate::hint::{Hint, hint};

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
    let Hint { text, button } = hint(session, &view, &Verdicts::new(session, &view));
    let is_whole = view.servers.iter().all(|server| server.status == ServerStatus::Up);
    let is_right = match button {
        Some((_, command)) => {
            let mut after = session.clone();
            let operation = after.apply(command.clone());
            after.advance(after.now() + Span::from_millis(1_000));
            let is_promised = matches!(command, Command::Read { .. }) && view.client_cuts.is_empty();
            operation.is_ok_and(|operation| !is_promised || operation.is_some_and(|read| after.failure(read).is_none()))
        }
        None => is_whole,
    };
    (!is_right).then_some(text)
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
        if done.len() < 3 {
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
