//! The four steps of an update, as a view shows them.

use replicarium_engine::sim::{Content, NodeId, ServerId, Span};
use replicarium_engine::world::{Command, EventKind, MessageKind, Placement, RippleStep};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test(unsupported = test)]
fn each_update_takes_the_four_steps_in_order() {
    let scenario = Scenario::by_slug("at-work").expect("a built-in scenario");
    let mut session = Session::new(scenario, scenario.seed);
    let mut steps = Vec::new();
    while session.now() < session.start() + Span::from_millis(1_000) {
        session.advance(session.now() + Span::from_micros(500));
        let ripple = session.view().ripple().expect("the group has a primary and replicas");
        assert_eq!(ripple.primary, ServerId(1));
        let step = ripple.step.expect("the opening files were updates");
        let said = ripple.replicas.iter().filter(|(_, said)| *said).count();
        match step {
            RippleStep::Asked | RippleStep::Spreads => assert_eq!(said, 0, "{step:?}"),
            // The first ack may still be in flight. The second one completes the write.
            RippleStep::Acks => assert!(said < 2, "{step:?}"),
            RippleStep::Done => assert_eq!(said, 2, "{step:?}"),
        }
        if steps.last() != Some(&step) {
            steps.push(step);
        }
    }
    let round = [RippleStep::Done, RippleStep::Asked, RippleStep::Spreads, RippleStep::Acks];
    let expected: Vec<RippleStep> = round.into_iter().cycle().take(steps.len()).collect();
    assert_eq!(steps, expected);
    assert!(steps.len() > 4 * 6, "an update every 125 ms: {}", steps.len());
}

#[wasm_bindgen_test(unsupported = test)]
fn without_a_primary_no_update_is_shown() {
    let scenario = Scenario::by_slug("at-work").expect("a built-in scenario");
    let mut session = Session::new(scenario, scenario.seed);
    session.apply(Command::Kill { server: ServerId(1) }).expect("it runs");
    session.advance(session.now() + Span::from_millis(1));
    assert_eq!(session.view().ripple(), None);
    session.advance(session.now() + Span::from_millis(900));
    let ripple = session.view().ripple().expect("a replica was promoted");
    assert_ne!(ripple.primary, ServerId(1));
    assert_eq!(ripple.replicas.len(), 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replica_is_shown_as_acknowledged_when_the_primary_counts_its_ack() {
    let scenario = Scenario::by_slug("at-work").expect("it is built in");
    let mut session = Session::new(scenario, 61);
    let end = session.start() + Span::from_millis(400);
    let mut counts = Vec::new();
    while session.now() < end {
        session.advance(session.now() + Span::from_micros(100));
        let view = session.view();
        let Some(ripple) = view.ripple() else { continue };
        let primary = view.servers.iter().find(|server| server.id == ripple.primary);
        if let Some(waiting) = primary.and_then(|server| server.waiting.as_ref())
            && matches!(ripple.step, Some(RippleStep::Spreads | RippleStep::Acks))
        {
            let said = ripple.replicas.iter().filter(|(_, said)| *said).count();
            assert_eq!(said, waiting.acks, "at {}", session.now());
            counts.push(said);
        }
    }
    counts.sort_unstable();
    counts.dedup();
    assert_eq!(counts, [0, 1], "none, then one; with the second the write is acknowledged");
}

/// Writes a file after a fault, and returns who is ticked in the end. Nobody may be ticked before an ack of theirs arrives.
fn ticked_after(settings: &str, fault: Option<Command>) -> Vec<ServerId> {
    let source = format!("version = 2\n[[files]]\nname = \"a\"\ntext = \"1\"\n[protocol]\n{settings}");
    let mut session =
        Session::new(&std::sync::Arc::new(Scenario::parse("acks.toml", &source).expect("it is valid")), 61);
    session.advance(session.now() + Span::from_millis(100));
    let write = Command::Write { file: "a".to_owned(), content: Content::new(b"2"), placement: Placement::EveryServer };
    for command in fault.into_iter().chain([write]) {
        session.apply(command).expect("it is possible");
    }
    let written = session.now();
    let mut ticked = Vec::new();
    while session.now() < written + Span::from_millis(120) {
        session.advance(session.now() + Span::from_micros(250));
        let ripple = session.view().ripple().expect("the leader is running");
        ticked = ripple.replicas.iter().filter(|(_, acked)| *acked).map(|(server, _)| *server).collect();
        for server in &ticked {
            let has_arrived = session.events().into_iter().any(|event| {
                event.at > written
                    && matches!(event.kind, EventKind::MessageReceived { from, cargo, .. }
                        if cargo.kind == MessageKind::Ack && from == NodeId::Server(*server))
            });
            assert!(has_arrived, "{server} is ticked at {} with {settings}", session.now());
        }
    }
    ticked
}

#[wasm_bindgen_test(unsupported = test)]
fn only_acks_that_arrived_are_ticked() {
    let s1 = NodeId::Server(ServerId(1));
    let s3 = NodeId::Server(ServerId(3));
    for settings in ["acks = \"all\"", "acks = 1", "acks = \"none\"", "name = \"raft\""] {
        assert_eq!(ticked_after(settings, None), [ServerId(2), ServerId(3)], "{settings}");
        for cut in [Command::CutLink { first: s1, second: s3 }, Command::CutOneWay { from: s3, to: s1 }] {
            assert_eq!(ticked_after(settings, Some(cut)), [ServerId(2)], "{settings}");
        }
    }
}
