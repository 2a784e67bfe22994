//! The runs that the benchmarks open, each as a link.

use std::sync::Arc;

use replicarium::session::{EVENTS_LIMIT, Scenario, Session};
use replicarium::sim::{Content, ServerId, Span};
use replicarium::world::{Command, Placement};

/// A cluster in four zones, with a client that writes continuously.
pub fn busy_cluster(servers: u16, writes_per_second: u32) -> Arc<Scenario> {
    scenario("busy", servers, writes_per_second, 1_000)
}

/// The link to an overloaded cluster, in which writes queue up.
pub fn overloaded_link(writes_per_second: u32) -> String {
    run_with(&scenario("too much", 3, writes_per_second, 1), 0).to_link()
}

fn scenario(title: &str, servers: u16, writes_per_second: u32, window: u32) -> Arc<Scenario> {
    let text = format!(
        r#"
version = 1
title = "A cluster that is {title}"
teaches = "Frames go on."
story = "Clients write all the time."
invitation = "Watch the frames."
seed = 7
until = "10 min"

[cluster]
servers = {servers}
zones = ["A", "B", "C", "D"]

[policy]
window = {window}

[[clients]]

[[clients]]
workload = {{ rate = {writes_per_second}, read_percent = 0, files = 6 }}

[[files]]
name = "notes.txt"
text = "Every server keeps this note.\n"
"#
    );
    Arc::new(Scenario::parse("speed.toml", &text).expect("the scenario is sound"))
}

/// Runs a scenario until it has this many events.
pub fn run_with(scenario: &Arc<Scenario>, events: usize) -> Session {
    let mut session = Session::new(scenario, scenario.seed);
    advance_to_event_count(&mut session, events);
    session
}

fn advance_to_event_count(session: &mut Session, events: usize) {
    while session.events().len() < events && session.check_room().is_ok() {
        session.advance(session.now() + Span::from_millis(20));
    }
}

/// A run close to the event limit, in which a file was lost early on.
pub fn full_run_with_a_loss() -> Session {
    let mut session = run_with(&busy_cluster(5, 1_000), 20_000);
    let server = ServerId(2);
    let write = Command::Write {
        file: "draft.txt".to_owned(),
        content: Content::new(b"The only copy.\n"),
        placement: Placement::OneServer(server),
    };
    for command in [write, Command::Kill { server }, Command::Restart { server }] {
        session.apply(command).expect("it can be done");
        session.advance(session.now() + Span::from_millis(300));
    }
    advance_to_event_count(&mut session, EVENTS_LIMIT - 20_000);
    session
}

/// A run close to the event limit.
pub fn full_run() -> Session {
    run_with(&busy_cluster(5, 1_000), EVENTS_LIMIT - 20_000)
}
