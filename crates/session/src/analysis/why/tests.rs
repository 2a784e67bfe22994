//! Queries about a long run don't read all its events.

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::Scenario;

use crate::session::Session;

/// A run under load in which the only copy of a file was lost soon after the beginning.
fn long_run() -> Session {
    let scenario = Scenario::by_slug("three-copies").expect("the scenario is built in");
    let busy = scenario.set("clients[1].workload", "{ rate = 400, read_percent = 20 }").expect("the input is valid");
    let mut session = Session::new(&Arc::new(busy), 7);
    let server = ServerId(2);
    let write = Command::Write {
        file: "lone.txt".to_owned(),
        content: Content::new(b"once"),
        placement: Placement::OneServer(server),
    };
    for command in [write, Command::Kill { server }, Command::Restart { server }] {
        session.apply(command).expect("the command is valid");
        session.advance(session.now() + Span::from_millis(300));
    }
    session.advance(session.start() + Span::from_millis(14_000));
    session
}

#[test]
fn explaining_an_early_loss_skips_most_later_events() {
    let mut session = long_run();
    let explanation = session.why("lone.txt").expect("the file is lost");
    let losses = session.losses();
    assert!(losses.len() == 1 && explanation.steps.len() >= 3, "{explanation:?}");
    let blocks = session.events.pack_all();
    assert!(blocks >= 12, "{blocks}");
    let unpacked = |what: &mut dyn FnMut()| {
        let before = session.events.unpacked();
        what();
        session.events.unpacked() - before
    };
    let by_why = unpacked(&mut || assert_eq!(session.why("lone.txt").as_ref(), Ok(&explanation)));
    assert!(by_why < blocks / 2, "{by_why} of {blocks}");
    let by_losses = unpacked(&mut || assert_eq!(session.losses(), losses));
    assert!(by_losses < blocks / 2, "{by_losses} of {blocks}");
}
