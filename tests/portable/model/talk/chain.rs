//! The servers of a chain.

use replicarium::replication::chain::SettingChange;
use replicarium::replication::{PolicyChange, ProtocolKind};
use replicarium::sim::Span;
use replicarium::world::{Command, Placement, ReadFrom};
use wasm_bindgen_test::wasm_bindgen_test;

use super::super::lab::{Lab, S1, S2, S3};
use super::{deterministic_lab, messages_during};

fn chain() -> Lab {
    deterministic_lab(|settings| settings.policy.files = ProtocolKind::Chain(()))
}

#[wasm_bindgen_test(unsupported = test)]
fn an_update_is_sent_once_and_acknowledged_once() {
    let mut lab = chain();
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 100),
        [
            "S1 → S2: Update 1",
            "S2 → S3: Update 1",
            "S3 answers the client of v1 with 2 acks",
            "S3 → S2: Ack 1",
            "S2 → S1: Ack 1",
            "S1 has 1 of 1 acks of update 1, the last by S3",
        ]
    );
    lab.write("a", "text", Placement::EveryServer);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 100),
        [
            "S1 → S2: Update 1",
            "S1 → S2: Update 1",
            "S2 → S3: Update 1",
            "S2 → S3: Update 1",
            "S3 answers the client of v2 with 2 acks",
            "S3 → S2: Ack 2",
            "S2 → S1: Ack 2",
            "S3 answers the client of v3 with 2 acks",
            "S3 → S2: Ack 3",
            "S1 has 1 of 1 acks of update 2, the last by S3",
            "S2 → S1: Ack 3",
            "S1 has 1 of 1 acks of update 3, the last by S3",
        ]
    );
    // Other traffic replaces heartbeats, and an idle chain sends no more of them than it needs.
    assert_eq!(
        messages_during(&mut lab, 600),
        [
            "S1 → S2: Heartbeat",
            "S2 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S2: Heartbeat",
            "S1 → S2: Heartbeat",
            "S2 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S2: Heartbeat",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_returning_server_gets_the_updates_that_it_missed() {
    let mut lab = chain();
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::Crash { server: S3 });
    lab.run(400);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 100),
        [
            "S2 → S1: Heartbeat",
            "S1 → S2: Update 1",
            "S2 answers the client of v2 with 1 acks",
            "S2 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
        ]
    );
    lab.give(Command::Restart { server: S3 });
    assert_eq!(
        messages_during(&mut lab, 300),
        [
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S2 → S1: Ack 2",
            "S3 → S2: Control",
            "S2 → S3: Update 1",
            "S3 → S2: Ack 2",
            "S2 → S1: Ack 2",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S2: Ack 2",
            "S2 → S1: Ack 2",
            "S1 → the coordinator: Control",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S2: Ack 2",
            "S2 → S1: Ack 2",
            "S1 → S2: Heartbeat",
            "S2 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S2: Heartbeat",
        ]
    );
    lab.give(Command::Kill { server: S3 });
    lab.run(400);
    lab.give(Command::Restart { server: S3 });
    assert_eq!(
        messages_during(&mut lab, 300),
        [
            "S2 → S1: Heartbeat",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S2 → S1: Ack 2",
            "S3 → S2: Control",
            "S2 → S3: Update 2",
            "S3 → S2: Ack 2",
            "S2 → S1: Ack 2",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S2: Ack 2",
            "S2 → S1: Ack 2",
            "S1 → the coordinator: Control",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S2: Ack 2",
            "S2 → S1: Ack 2",
            "S1 → S2: Heartbeat",
            "S2 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S2: Heartbeat",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_that_the_head_cannot_reach_rejoins_behind_the_tail() {
    let mut lab = chain();
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 900),
        [
            "S1 → S2: Update 1",
            "S1 → S2: Control",
            "S1 → S2: Heartbeat",
            "S2 → S3: Heartbeat",
            "S3 → S2: Heartbeat",
            "S1 → S2: Heartbeat",
            "S1 → S2: Control",
            "S1 → S2: Heartbeat",
            "S1 → S2: Heartbeat",
            "S1 → the coordinator: Control",
            "S1 → S2: Heartbeat",
            "S1 → S2: Control",
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Update 1",
            "S3 → S2: Update 1",
            "S3 answers the client of v2 with 1 acks",
            "S3 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S3",
            "S2 → S3: Ack 2",
            "S3 → S1: Ack 2",
            "S1 → S3: Control",
            "S3 → S2: Control",
            "S2 → S3: Ack 2",
            "S3 → S1: Ack 2",
            "S1 → the coordinator: Control",
            "S1 → S3: Control",
            "S3 → S2: Control",
            "S2 → S3: Ack 2",
            "S3 → S1: Ack 2",
            "S1 → S3: Heartbeat",
            "S3 → S2: Heartbeat",
            "S3 → S1: Heartbeat",
            "S2 → S3: Heartbeat",
            "S1 → S3: Heartbeat",
            "S3 → S2: Heartbeat",
            "S3 → S1: Heartbeat",
            "S2 → S3: Heartbeat",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_that_lags_beyond_the_log_gets_one_full_copy() {
    let mut lab = chain();
    lab.give(Command::Crash { server: S3 });
    lab.run(400);
    for _ in 0..70 {
        lab.write("a", "text", Placement::EveryServer);
        lab.run(20);
    }
    lab.give(Command::Restart { server: S3 });
    assert_eq!(
        messages_during(&mut lab, 90),
        [
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S2 → S1: Ack 70",
            "S3 → S2: Control",
            "S2 → S3: FullCopy 1",
            "S3 → S2: Ack 70",
            "S2 → S1: Ack 70",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S2: Ack 70",
            "S2 → S1: Ack 70",
            "S1 → the coordinator: Control",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S2: Ack 70",
            "S2 → S1: Ack 70",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn members_are_added_and_removed() {
    let mut lab = chain();
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::AddServer { zone: None });
    assert_eq!(
        messages_during(&mut lab, 60),
        [
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S4: Control",
            "S3 → S2: Ack 1",
            "S4 → S3: Control",
            "S2 → S1: Ack 1",
            "S3 → S4: Update 1",
            "S4 → S3: Ack 1",
            "S3 → S2: Ack 1",
            "S2 → S1: Ack 1",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S4: Control",
            "S4 → S3: Ack 1",
            "S3 → S2: Ack 1",
            "S2 → S1: Ack 1",
            "S1 → the coordinator: Control",
            "S1 → S2: Control",
            "S2 → S3: Control",
            "S3 → S4: Control",
            "S4 → S3: Ack 1",
            "S3 → S2: Ack 1",
            "S2 → S1: Ack 1",
        ]
    );
    lab.give(Command::RemoveServer { server: S3 });
    assert_eq!(
        messages_during(&mut lab, 120),
        ["S1 → the coordinator: Control", "S1 → S2: Control", "S2 → S4: Control", "S4 → S2: Ack 1", "S2 → S1: Ack 1",]
    );
    lab.give(Command::RemoveServer { server: S1 });
    assert_eq!(
        messages_during(&mut lab, 120),
        [
            "S1 → the coordinator: Control",
            "S2 → S1: Control",
            "S1 → S4: Control",
            "S4 → S1: Ack 1",
            "S1 → S2: Ack 1",
            "S2 has 1 of 1 acks of update 1, the last by S4",
            "S2 → the coordinator: Control",
            "S2 → S4: Control",
            "S4 → S2: Ack 1",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_primary_asks_for_the_others_log_positions() {
    let mut lab = chain();
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::Crash { server: S1 });
    assert_eq!(
        messages_during(&mut lab, 250),
        [
            "S2 → S3: Heartbeat",
            "S3 → S2: Heartbeat",
            "S2 → S3: Control",
            "S3 → S2: Ack 1",
            "S2 has 1 of 1 acks of update 1, the last by S3",
        ]
    );
    lab.give(Command::Restart { server: S1 });
    assert_eq!(
        messages_during(&mut lab, 100),
        [
            "S2 → S3: Control",
            "S3 → S1: Control",
            "S3 → S2: Ack 1",
            "S1 → S3: Ack 1",
            "S3 → S2: Ack 1",
            "S2 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Ack 1",
            "S3 → S2: Ack 1",
            "S2 → the coordinator: Control",
            "S2 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Ack 1",
            "S3 → S2: Ack 1",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_repair_asks_all_other_servers_for_a_copy() {
    let mut lab = deterministic_lab(|settings| {
        settings.policy.files = ProtocolKind::Chain(());
        settings.policy.control.scrub_every = Some(Span::from_millis(50));
    });
    lab.written("a", "text");
    lab.give(Command::Rot { server: S1, file: "a".to_owned(), bit: 3 });
    assert_eq!(
        messages_during(&mut lab, 60),
        [
            "S1 finds damage",
            "S1 → S2: Control",
            "S1 → S3: Control",
            "S2 → S1: FullCopy 1",
            "S3 → S1: FullCopy 1",
            "S1 has a good copy again, of S2",
        ]
    );
    let mut lab = deterministic_lab(|settings| {
        settings.policy.files = ProtocolKind::Chain(());
        settings.policy.control.scrub_every = Some(Span::from_millis(50));
    });
    lab.written("a", "text");
    lab.give(Command::Rot { server: S3, file: "a".to_owned(), bit: 3 });
    assert_eq!(
        messages_during(&mut lab, 60),
        [
            "S3 finds damage",
            "S3 → S1: Control",
            "S3 → S2: Control",
            "S1 → S3: FullCopy 1",
            "S2 → S3: FullCopy 1",
            "S3 has a good copy again, of S1",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_that_finds_corruption_starts_a_repair() {
    let mut lab = chain();
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::Rot { server: S2, file: "a".to_owned(), bit: 3 });
    lab.give(Command::Read { file: "a".to_owned(), from: ReadFrom::Server(S2) });
    assert_eq!(
        messages_during(&mut lab, 50),
        [
            "S2 finds damage",
            "S2 → S1: Control",
            "S2 → S3: Control",
            "S1 → S2: FullCopy 1",
            "S3 → S2: FullCopy 1",
            "S2 has a good copy again, of S1",
        ]
    );
    lab.give(Command::Read { file: "a".to_owned(), from: ReadFrom::Server(S2) });
    assert!(messages_during(&mut lab, 50).is_empty());
}

#[wasm_bindgen_test(unsupported = test)]
fn an_apportioned_read_asks_the_tail_while_an_update_is_in_flight() {
    let mut lab = deterministic_lab(|settings| {
        settings.policy.files = ProtocolKind::Chain(());
        settings.policy.chain.apportioned_reads = true;
    });
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    let read = |from| Command::Read { file: "a".to_owned(), from };
    lab.give(read(ReadFrom::Server(S2)));
    assert!(messages_during(&mut lab, 50).is_empty());
    lab.write("a", "text", Placement::EveryServer);
    lab.run(4);
    lab.give(read(ReadFrom::Server(S2)));
    assert_eq!(
        messages_during(&mut lab, 50),
        [
            "S2 → S3: Control",
            "S2 → S3: Update 1",
            "S3 → S2: Control",
            "S3 answers the client of v2 with 2 acks",
            "S3 → S2: Ack 2",
            "S2 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S3",
        ]
    );
    lab.give(read(ReadFrom::Primary));
    assert!(messages_during(&mut lab, 50).is_empty(), "the client asks the tail itself");
}

#[wasm_bindgen_test(unsupported = test)]
fn raising_the_in_flight_limit_sends_queued_updates() {
    let mut lab = deterministic_lab(|settings| {
        settings.policy.files = ProtocolKind::Chain(());
        settings.policy.chain.in_flight = 1;
    });
    lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
    lab.write("a", "text", Placement::EveryServer);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(messages_during(&mut lab, 20), ["S1 → S2: Update 1"]);
    let change = PolicyChange::Chain(SettingChange::InFlight(2));
    lab.give(Command::SetPolicy { changes: vec![change] });
    assert_eq!(messages_during(&mut lab, 20), ["S1 → S2: Update 1"]);
}
