//! What is asked of a long run is answered without reading all of it.

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::Scenario;

use crate::session::Session;

/// A run under load in which the only copy of a file was lost soon after the beginning.
fn long_run() -> Session {
    let scenario = Scenario::by_slug("three-copies").expect("it is built in");
    let busy = scenario.set("clients[1].workload", "{ rate = 400, read_percent = 20 }").expect("it is sound");
    let mut session = Session::new(&Arc::new(busy), 7);
    let server = ServerId(2);
    let write = Command::Write {
        file: "lone.txt".to_owned(),
        content: Content::new(b"once"),
        placement: Placement::OneServer(server),
    };
    for command in [write, Command::Kill { server }, Command::Restart { server }] {
        session.apply(command).expect("it can be done");
        session.advance(session.now() + Span::from_millis(300));
    }
    session.advance(session.start() + Span::from_millis(14_000));
    session
}

#[test]
fn the_cause_of_an_early_loss_is_found_without_reading_all_that_came_since() {
    let mut session = long_run();
    let told = session.why("lone.txt").expect("it is lost");
    let losses = session.losses();
    assert!(losses.len() == 1 && told.steps.len() >= 3, "{told:?}");
    let blocks = session.events.pack_all();
    assert!(blocks >= 12, "{blocks}");
    let unpacked = |what: &mut dyn FnMut()| {
        let before = session.events.unpacked();
        what();
        session.events.unpacked() - before
    };
    let by_why = unpacked(&mut || assert_eq!(session.why("lone.txt").as_ref(), Ok(&told)));
    assert!(by_why < blocks / 2, "{by_why} of {blocks}");
    let by_losses = unpacked(&mut || assert_eq!(session.losses(), losses));
    assert!(by_losses < blocks / 2, "{by_losses} of {blocks}");
}
