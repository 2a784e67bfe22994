//! What only a chain does.

use replicarium_engine::replication::chain::SettingChange;
use replicarium_engine::replication::{PolicyChange, ProtocolKind};
use replicarium_engine::world::{Command, Placement, ReadFrom};
use wasm_bindgen_test::wasm_bindgen_test;

use super::super::lab::{Lab, S1, S2};
use super::{deterministic_lab, messages_during};

fn chain() -> Lab {
    deterministic_lab(|settings| settings.policy.files = ProtocolKind::Chain(()))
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
fn an_apportioned_read_asks_the_tail_while_an_update_is_in_flight() {
    let mut lab = deterministic_lab(|settings| {
        settings.policy.files = ProtocolKind::Chain(());
        settings.policy.chain.apportioned_reads = true;
    });
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    let read = |from| Command::Read { file: "a".to_owned(), from };
    lab.give(read(ReadFrom::Server(S2)));
    assert_eq!(messages_during(&mut lab, 50), Vec::<String>::new());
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
