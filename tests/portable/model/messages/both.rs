//! The same commands for a primary with its replicas and for a chain.

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::Span;
use replicarium_engine::world::{Command, Placement, ReadFrom, WorldSettings};
use wasm_bindgen_test::wasm_bindgen_test;

use super::super::lab::{Lab, S1, S2, S3};
use super::{deterministic_lab, messages_during};

struct Both {
    primary_replica: Lab,
    chain: Lab,
}

impl Both {
    fn new(change: impl Fn(&mut WorldSettings)) -> Self {
        let lab = |files| {
            deterministic_lab(|settings| {
                settings.policy.files = files;
                settings.policy.primary_replica.log_limit = 2;
                change(settings);
            })
        };
        Self { primary_replica: lab(ProtocolKind::default()), chain: lab(ProtocolKind::Chain(())) }
    }

    fn each(&mut self, act: impl Fn(&mut Lab)) {
        act(&mut self.primary_replica);
        act(&mut self.chain);
    }

    fn write(&mut self) {
        self.each(|lab| lab.write("a", "text", Placement::EveryServer));
    }

    fn give(&mut self, command: &Command) {
        self.each(|lab| lab.give(command.clone()));
    }

    fn run(&mut self, milliseconds: u64) {
        self.each(|lab| lab.run(milliseconds));
    }

    #[track_caller]
    fn expect(&mut self, milliseconds: u64, primary_replica: &[&str], chain: &[&str]) {
        assert_eq!(messages_during(&mut self.primary_replica, milliseconds), primary_replica, "primary–replica");
        assert_eq!(messages_during(&mut self.chain, milliseconds), chain, "chain");
    }

    #[track_caller]
    fn expect_same(&mut self, milliseconds: u64, messages: &[&str]) {
        self.expect(milliseconds, messages, messages);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_update_is_sent_once_and_acknowledged_once() {
    let mut both = Both::new(|_| {});
    both.write();
    both.expect(
        100,
        &[
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 1",
            "S3 → S1: Ack 1",
            "S1 has 1 of 2 acks of update 1, the last by S2",
            "S1 has 2 of 2 acks of update 1, the last by S3",
            "S1 answers the client of v1 with 2 acks",
        ],
        &[
            "S1 → S2: Update 1",
            "S2 → S3: Update 1",
            "S3 answers the client of v1 with 2 acks",
            "S3 → S2: Ack 1",
            "S2 → S1: Ack 1",
            "S1 has 1 of 1 acks of update 1, the last by S3",
        ],
    );
    both.write();
    both.write();
    both.expect(
        100,
        &[
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 2",
            "S3 → S1: Ack 2",
            "S1 has 1 of 2 acks of update 2, the last by S2",
            "S1 has 2 of 2 acks of update 2, the last by S3",
            "S1 answers the client of v2 with 2 acks",
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 3",
            "S3 → S1: Ack 3",
            "S1 has 1 of 2 acks of update 3, the last by S2",
            "S1 has 2 of 2 acks of update 3, the last by S3",
            "S1 answers the client of v3 with 2 acks",
        ],
        &[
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
        ],
    );
    // Other traffic replaces heartbeats, and an idle group sends no more of them than it needs.
    both.expect(
        600,
        &[
            "S1 → S2: Heartbeat",
            "S1 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S1: Heartbeat",
            "S1 → S2: Heartbeat",
            "S1 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S1: Heartbeat",
        ],
        &[
            "S1 → S2: Heartbeat",
            "S2 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S2: Heartbeat",
            "S1 → S2: Heartbeat",
            "S2 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S2: Heartbeat",
        ],
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_returning_server_gets_the_updates_that_it_missed() {
    let mut both = Both::new(|_| {});
    both.write();
    both.run(100);
    both.give(&Command::Crash { server: S3 });
    both.run(400);
    both.write();
    both.expect(
        100,
        &[
            "S2 → S1: Heartbeat",
            "S1 → S2: Update 1",
            "S2 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
            "S1 answers the client of v2 with 1 acks",
        ],
        &[
            "S2 → S1: Heartbeat",
            "S1 → S2: Update 1",
            "S2 answers the client of v2 with 1 acks",
            "S2 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
        ],
    );
    both.give(&Command::Restart { server: S3 });
    both.expect(
        300,
        &[
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Update 1",
            "S3 → S1: Ack 2",
            "S1 → the coordinator: Control",
            "S1 → S2: Heartbeat",
            "S2 → S1: Heartbeat",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
        ],
        &[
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
        ],
    );
    both.give(&Command::Kill { server: S3 });
    both.run(400);
    both.give(&Command::Restart { server: S3 });
    both.expect(
        300,
        &[
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Update 2",
            "S3 → S1: Ack 2",
            "S1 → the coordinator: Control",
            "S1 → S2: Heartbeat",
            "S2 → S1: Heartbeat",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
        ],
        &[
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
        ],
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_that_lags_beyond_the_log_gets_one_full_copy() {
    let mut both = Both::new(|_| {});
    both.give(&Command::Crash { server: S3 });
    both.run(400);
    for _ in 0..70 {
        both.write();
        both.run(20);
    }
    both.give(&Command::Restart { server: S3 });
    both.expect(
        90,
        &[
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: FullCopy 1",
            "S3 → S1: Ack 70",
            "S1 → the coordinator: Control",
        ],
        &[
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
        ],
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn members_are_added_and_removed() {
    let mut both = Both::new(|_| {});
    both.write();
    both.run(100);
    both.give(&Command::AddServer { zone: None });
    both.expect(
        60,
        &[
            "S1 → S4: Control",
            "S4 → S1: Control",
            "S1 → S4: Update 1",
            "S4 → S1: Ack 1",
            "S1 → the coordinator: Control",
        ],
        &[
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
        ],
    );
    both.give(&Command::RemoveServer { server: S3 });
    both.expect(
        120,
        &["S1 → the coordinator: Control", "S1 → S2: Heartbeat", "S2 → S1: Heartbeat"],
        &["S1 → the coordinator: Control", "S1 → S2: Control", "S2 → S4: Control", "S4 → S2: Ack 1", "S2 → S1: Ack 1"],
    );
    both.give(&Command::RemoveServer { server: S1 });
    both.expect(
        120,
        &[
            "S1 → the coordinator: Control",
            "S2 → S1: Control",
            "S2 → S4: Control",
            "S1 → S2: Ack 1",
            "S4 → S2: Ack 1",
            "S2 has 1 of 2 acks of update 1, the last by S1",
            "S2 has 2 of 2 acks of update 1, the last by S4",
            "S2 → the coordinator: Control",
        ],
        &[
            "S1 → the coordinator: Control",
            "S2 → S1: Control",
            "S1 → S4: Control",
            "S4 → S1: Ack 1",
            "S1 → S2: Ack 1",
            "S2 has 1 of 1 acks of update 1, the last by S4",
            "S2 → the coordinator: Control",
            "S2 → S4: Control",
            "S4 → S2: Ack 1",
        ],
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_primary_asks_for_the_others_log_positions() {
    let mut both = Both::new(|_| {});
    both.write();
    both.run(100);
    both.give(&Command::Crash { server: S1 });
    both.expect(
        250,
        &["S2 → S3: Control", "S3 → S2: Ack 1", "S2 has 1 of 1 acks of update 1, the last by S3"],
        &[
            "S2 → S3: Heartbeat",
            "S3 → S2: Heartbeat",
            "S2 → S3: Control",
            "S3 → S2: Ack 1",
            "S2 has 1 of 1 acks of update 1, the last by S3",
        ],
    );
    both.give(&Command::Restart { server: S1 });
    both.expect(
        100,
        &["S2 → S1: Control", "S1 → S2: Ack 1", "S2 → the coordinator: Control"],
        &[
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
        ],
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_repair_asks_all_other_servers_for_a_copy() {
    let mut both = Both::new(|settings| settings.policy.control.scrub_every = Some(Span::from_millis(50)));
    both.each(|lab| {
        lab.written("a", "text");
    });
    both.give(&Command::Rot { server: S1, file: "a".to_owned(), bit: 3 });
    both.expect(
        60,
        &[
            "S1 finds damage",
            "S1 → S2: Control",
            "S1 → S3: Control",
            "S2 → S1: FullCopy 1",
            "S3 → S1: FullCopy 1",
            "S1 has a good copy again, of S2",
            "S1 → S3: FullCopy 1",
        ],
        &[
            "S1 finds damage",
            "S1 → S2: Control",
            "S1 → S3: Control",
            "S2 → S1: FullCopy 1",
            "S3 → S1: FullCopy 1",
            "S1 has a good copy again, of S2",
        ],
    );
    let mut both = Both::new(|settings| settings.policy.control.scrub_every = Some(Span::from_millis(50)));
    both.each(|lab| {
        lab.written("a", "text");
    });
    both.give(&Command::Rot { server: S3, file: "a".to_owned(), bit: 3 });
    both.expect_same(
        60,
        &[
            "S3 finds damage",
            "S3 → S1: Control",
            "S3 → S2: Control",
            "S1 → S3: FullCopy 1",
            "S2 → S3: FullCopy 1",
            "S3 has a good copy again, of S1",
        ],
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_that_finds_corruption_starts_a_repair() {
    let mut both = Both::new(|_| {});
    both.write();
    both.run(100);
    both.give(&Command::Rot { server: S2, file: "a".to_owned(), bit: 3 });
    both.give(&Command::Read { file: "a".to_owned(), from: ReadFrom::Server(S2) });
    both.expect_same(
        50,
        &[
            "S2 finds damage",
            "S2 → S1: Control",
            "S2 → S3: Control",
            "S1 → S2: FullCopy 1",
            "S3 → S2: FullCopy 1",
            "S2 has a good copy again, of S1",
        ],
    );
    both.give(&Command::Read { file: "a".to_owned(), from: ReadFrom::Server(S2) });
    both.expect_same(50, &[]);
}
