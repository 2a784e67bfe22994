//! Raft in a whole cluster, driven by scripts of commands as people type them.

mod analyses;
mod features;
mod recovery;
mod switches;

use std::sync::Arc;

use replicarium_engine::check::Invariant;
use replicarium_engine::sim::{ClientId, ServerId, Span};
use replicarium_engine::world::ConsensusView;
use replicarium_scenario::{Scenario, command_from_line};
use replicarium_session::Session;

/// With these settings only a forced timeout starts an election.
const SCRIPTED: &str =
    "pre_vote = false\ncheck_quorum = false\nelection_timeout_min = \"60 s\"\nelection_timeout_max = \"60 s\"\n";

/// Three servers 10 ms apart, led by S1, with `notes.txt` v1 at index 2. `rest` continues the table `[protocol]`.
fn scenario(rest: &str) -> Arc<Scenario> {
    let text = format!(
        "version = 2\ntitle = \"t\"\nuntil = \"20 s\"\n[network]\nbetween_zones = \"10 ms\"\noutside_zones = \"5 ms\"\n\
         [disk]\nsync_time = \"1 ms\"\n[[files]]\nname = \"notes.txt\"\ntext = \"one\"\n[protocol]\nname = \"raft\"\n{rest}"
    );
    Arc::new(Scenario::parse("raft.toml", &text).unwrap_or_else(|error| panic!("{error}")))
}

fn cluster(rest: &str) -> Session {
    Session::new(&scenario(rest), 61)
}

/// Runs steps that are separated by semicolons. A number waits for that many milliseconds.
fn play(session: &mut Session, script: &str) {
    for step in script.split(';').map(str::trim) {
        if let Ok(milliseconds) = step.parse() {
            session.advance(session.now() + Span::from_millis(milliseconds));
        } else {
            let command = command_from_line(step, 0, ClientId(1)).unwrap_or_else(|error| panic!("{step}: {error}"));
            session.apply(command).unwrap_or_else(|error| panic!("{step}: {error}"));
        }
    }
}

fn played(rest: &str, script: &str) -> Session {
    let mut session = cluster(rest);
    play(&mut session, script);
    session
}

fn view(session: &Session) -> ConsensusView {
    session.consensus_view().expect("the group elects its leader")
}

fn leader(session: &Session) -> Option<u16> {
    view(session).status.leader.map(|ServerId(number)| number)
}

fn sentences(session: &Session) -> Vec<String> {
    session.events().iter().map(|event| session.sentence(&event)).collect()
}

fn assert_said(session: &Session, sentence: &str) {
    assert!(sentences(session).iter().any(|said| said == sentence), "no event says: {sentence}");
}

fn broken(session: &Session) -> Vec<Invariant> {
    session.violations().iter().map(|violation| violation.invariant).collect()
}
