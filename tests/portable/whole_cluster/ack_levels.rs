//! Clients and single writes with an ack level of their own.

use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::{CommandError, EventKind};
use replicarium_scenario::{Scenario, command_from_text};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{assert_between, first, opened, played};

const FILES: &str = "files = [{ name = 'a', text = 'one' }, { name = 'b', text = 'one' }]\nuntil = '2 s'\n";

fn is_ack(kind: &EventKind) -> bool {
    matches!(kind, EventKind::OperationDone { .. })
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_without_acks_passes_a_waiting_write_unless_they_share_a_file() {
    played(&format!(
        "{FILES}protocol = {{ acks = 1, window = 8, min_in_sync = 2 }}
        at = [
            {{ time = '0 s', pause = ['S2', 'S3'] }},
            {{ time = '10 ms', write = {{ file = 'a', text = 'two' }} }},
            {{ time = '50 ms', write = {{ file = 'a', text = 'three', acks = 'none' }} }},
            {{ time = '600 ms', write = {{ file = 'b', text = 'two', acks = 'none' }} }},
        ]
        expect = [{{ file = 'a', acknowledged = 1 }}, {{ file = 'b', acknowledged = 2 }}]"
    ));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failover_loses_only_the_write_of_the_client_that_did_not_wait() {
    let session = played(&format!(
        "{FILES}protocol = {{ acks = 1, window = 8 }}
        clients = [{{}}, {{ acks = 'none' }}]
        at = [
            {{ time = '0 s', write = {{ file = 'a', text = 'two' }} }},
            {{ time = '200 ms', cut = ['S1', 'S2'] }},
            {{ time = '200 ms', cut = ['S1', 'S3'] }},
            {{ time = '210 ms', write = {{ file = 'b', text = 'two', client = 'C2' }} }},
            {{ time = '400 ms', kill = 'S1' }},
        ]
        expect = [{{ file = 'a', verdict = 'safe' }}, {{ file = 'b', verdict = 'lost' }}]"
    ));
    let sentences = session.settings().policy.promise_sentences();
    assert_eq!(sentences.last().unwrap(), "These promises don't cover C2, which uses acks = \"none\".");
    assert!(session.consistency_promise("b").sentence.contains("weaker ack level"));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_waits_for_the_stage_that_it_names() {
    let stages = [("received", 0, 100), ("in memory", 0, 100), ("on disk", 200, 300), ("applied", 500, 600)];
    for (usual, ..) in stages {
        for (own, least_ms, most_ms) in stages {
            let session = played(&format!(
                "{FILES}disk.sync_time = '200 ms'
                protocol = {{ acks = 'none', ack_when = '{usual}', apply_time = '300 ms', drop_after = '5 s' }}
                clients = [{{ time_out = '5 s' }}]
                at = [{{ time = '1 s', write = {{ file = 'a', text = 'two', acks = 2, ack_when = '{own}' }} }}]"
            ));
            assert_between(first(&session, is_ack), 1_000 + least_ms, 1_000 + most_ms);
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_lost_report_that_a_write_is_applied_is_asked_for_again() {
    played(&format!(
        "{FILES}protocol = {{ acks = 1, apply_time = '100 ms' }}
        at = [
            {{ time = '300 ms', write = {{ file = 'a', text = 'two', acks = 2, ack_when = 'applied' }} }},
            {{ time = '400 ms', cut_one_way = ['S2', 'S1'] }},
            {{ time = '500 ms', heal_all = true }},
        ]
        expect = [{{ time = '500 ms', file = 'a', acknowledged = 1 }}, {{ file = 'a', acknowledged = 2 }}]"
    ));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_link_keeps_the_options_of_a_write() {
    let mut session = opened(FILES);
    session.apply(replicarium_engine::world::Command::Pause { server: ServerId(2) }).unwrap();
    session.apply(command_from_text("write = { file = 'a', text = 'two', acks = 1 }", 1).unwrap()).unwrap();
    session.advance(session.now() + Span::from_millis(200));
    assert_between(first(&session, is_ack), 0, 100);
    let opened = Session::from_link(&session.to_link()).unwrap();
    assert_eq!(first(&opened, is_ack), first(&session, is_ack));
}

#[wasm_bindgen_test(unsupported = test)]
fn impossible_options_are_refused_with_their_place() {
    let nine = "{ acks = 1 }, ".repeat(9);
    for (text, expected) in [
        ("clients = [{ acks = 3 }]", "clients[1].acks: no write could ever get 3 acks"),
        ("clients = [{}, { read_quorum = 1 }]", "clients[2].read_quorum: primary–replica has no quorums"),
        ("protocol.name = 'raft'\nclients = [{ acks = 1 }]", "remove acks = 1"),
        ("at = [{ time = '0 s', delete = { file = 'a', write_quorum = 0 } }]", "a number of servers from 1"),
        ("at = [{ time = '0 s', write = { file = 'a', text = '', acks = 5 } }]", "at[1].write.acks: no write"),
        (&format!("clients = [{nine}]"), "clients[9]: at most 8 clients"),
    ] {
        let error = Scenario::parse("test.toml", &format!("version = 2\n{FILES}{text}")).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
    let command = command_from_text("delete = { file = 'a', acks = 3 }", 1).unwrap();
    assert!(matches!(opened(FILES).apply(command), Err(CommandError::ImpossibleSetting(_))));
}
