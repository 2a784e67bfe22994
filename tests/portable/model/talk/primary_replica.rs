//! A primary and its replicas.

use replicarium::replication::primary_replica::{SettingChange, WhenShort};
use replicarium::replication::{AckWhen, Acks, PolicyChange};
use replicarium::sim::Span;
use replicarium::world::{Command, Placement, ReadFrom};
use wasm_bindgen_test::wasm_bindgen_test;

use super::super::lab::{COORDINATOR, S1, S2, S3};
use super::{evenly, heard};

#[wasm_bindgen_test(unsupported = test)]
fn an_update_is_sent_once_and_acknowledged_once() {
    let mut lab = evenly(|settings| settings.policy.primary_replica.log_limit = 2);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 100),
        [
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 1",
            "S3 → S1: Ack 1",
            "S1 has 1 of 2 acks of update 1, the last by S2",
            "S1 has 2 of 2 acks of update 1, the last by S3",
            "S1 answers the client of v1 with 2 acks",
        ]
    );
    lab.write("a", "text", Placement::EveryServer);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 100),
        [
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
        ]
    );
    // Nobody asks who is heard anyway, and later nobody is asked more often than needed.
    assert_eq!(
        heard(&mut lab, 600),
        [
            "S1 → S2: Heartbeat",
            "S1 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S1: Heartbeat",
            "S1 → S2: Heartbeat",
            "S1 → S3: Heartbeat",
            "S2 → S1: Heartbeat",
            "S3 → S1: Heartbeat",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn who_comes_back_is_sent_what_it_lacks() {
    let mut lab = evenly(|settings| settings.policy.primary_replica.log_limit = 2);
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::Crash { server: S3 });
    lab.run(400);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 100),
        [
            "S2 → S1: Heartbeat",
            "S1 → S2: Update 1",
            "S2 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
            "S1 answers the client of v2 with 1 acks",
        ]
    );
    lab.give(Command::Restart { server: S3 });
    assert_eq!(
        heard(&mut lab, 300),
        [
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Update 1",
            "S3 → S1: Ack 2",
            "S1 → the coordinator: Control",
            "S1 → S2: Heartbeat",
            "S2 → S1: Heartbeat",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
        ]
    );
    lab.give(Command::Kill { server: S3 });
    lab.run(400);
    lab.give(Command::Restart { server: S3 });
    assert_eq!(
        heard(&mut lab, 300),
        [
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Update 2",
            "S3 → S1: Ack 2",
            "S1 → the coordinator: Control",
            "S1 → S2: Heartbeat",
            "S2 → S1: Heartbeat",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn who_can_t_be_reached_is_asked_again_until_it_is_there() {
    let mut lab = evenly(|settings| settings.policy.primary_replica.log_limit = 2);
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 900),
        [
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S3 → S1: Ack 2",
            "S1 has 1 of 2 acks of update 2, the last by S3",
            "S1 → S2: Control",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
            "S1 → S2: Control",
            "S1 → the coordinator: Control",
            "S1 → S2: Control",
            "S1 answers the client of v2 with 1 acks",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
            "S1 → S2: Control",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
            "S1 → S2: Control",
        ]
    );
    lab.give(Command::HealAll);
    assert_eq!(
        heard(&mut lab, 500),
        [
            "S1 → S2: Control",
            "S2 → S1: Control",
            "S1 → S2: Update 1",
            "S2 → S1: Ack 2",
            "S1 → the coordinator: Control",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
            "S1 → S2: Heartbeat",
            "S2 → S1: Heartbeat",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn who_lags_beyond_the_log_gets_one_full_copy() {
    let mut lab = evenly(|settings| settings.policy.primary_replica.log_limit = 2);
    lab.give(Command::Crash { server: S3 });
    lab.run(400);
    for _ in 0..70 {
        lab.write("a", "text", Placement::EveryServer);
        lab.run(20);
    }
    lab.give(Command::Restart { server: S3 });
    assert_eq!(
        heard(&mut lab, 90),
        [
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: FullCopy 1",
            "S3 → S1: Ack 70",
            "S1 → the coordinator: Control",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn members_come_and_go() {
    let mut lab = evenly(|settings| settings.policy.primary_replica.log_limit = 2);
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::AddServer { zone: None });
    assert_eq!(
        heard(&mut lab, 60),
        [
            "S1 → S4: Control",
            "S4 → S1: Control",
            "S1 → S4: Update 1",
            "S4 → S1: Ack 1",
            "S1 → the coordinator: Control",
        ]
    );
    lab.give(Command::RemoveServer { server: S3 });
    assert_eq!(heard(&mut lab, 120), ["S1 → the coordinator: Control", "S1 → S2: Heartbeat", "S2 → S1: Heartbeat",]);
    lab.give(Command::RemoveServer { server: S1 });
    assert_eq!(
        heard(&mut lab, 120),
        [
            "S1 → the coordinator: Control",
            "S2 → S1: Control",
            "S2 → S4: Control",
            "S1 → S2: Ack 1",
            "S4 → S2: Ack 1",
            "S2 has 1 of 2 acks of update 1, the last by S1",
            "S2 has 2 of 2 acks of update 1, the last by S4",
            "S2 → the coordinator: Control",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn who_was_taken_out_while_it_was_down_is_forgotten_once_all_is_safe() {
    let mut lab = evenly(|settings| settings.policy.primary_replica.acks = Acks::Count(1));
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::Crash { server: S3 });
    lab.run(400);
    lab.give(Command::RemoveServer { server: S3 });
    assert_eq!(heard(&mut lab, 90), ["S2 → S1: Heartbeat", "S1 → the coordinator: Control",]);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 60),
        [
            "S1 → S2: Update 1",
            "S2 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
            "S1 answers the client of v2 with 1 acks",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_primary_asks_how_far_the_others_are() {
    let mut lab = evenly(|settings| settings.policy.primary_replica.log_limit = 2);
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::Crash { server: S1 });
    assert_eq!(
        heard(&mut lab, 250),
        ["S2 → S3: Control", "S3 → S2: Ack 1", "S2 has 1 of 1 acks of update 1, the last by S3",]
    );
    lab.give(Command::Restart { server: S1 });
    assert_eq!(heard(&mut lab, 100), ["S2 → S1: Control", "S1 → S2: Ack 1", "S2 → the coordinator: Control",]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_copy_is_asked_for_at_all_others() {
    let mut lab = evenly(|settings| settings.policy.control.scrub_every = Some(Span::from_millis(50)));
    lab.written("a", "text");
    lab.give(Command::Rot { server: S1, file: "a".to_owned(), bit: 3 });
    assert_eq!(
        heard(&mut lab, 60),
        [
            "S1 finds damage",
            "S1 → S2: Control",
            "S1 → S3: Control",
            "S2 → S1: FullCopy 1",
            "S3 → S1: FullCopy 1",
            "S1 has a good copy again, of S2",
            "S1 → S3: FullCopy 1",
        ]
    );
    let mut lab = evenly(|settings| settings.policy.control.scrub_every = Some(Span::from_millis(50)));
    lab.written("a", "text");
    lab.give(Command::Rot { server: S3, file: "a".to_owned(), bit: 3 });
    assert_eq!(
        heard(&mut lab, 60),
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
fn who_finds_damage_as_it_answers_asks_for_a_good_copy() {
    let mut lab = evenly(|_| {});
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::Rot { server: S2, file: "a".to_owned(), bit: 3 });
    lab.give(Command::Read { file: "a".to_owned(), from: ReadFrom::Server(S2) });
    assert_eq!(
        heard(&mut lab, 50),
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
    assert!(heard(&mut lab, 50).is_empty());
}

#[wasm_bindgen_test(unsupported = test)]
fn who_is_to_leave_is_waited_for_where_it_may_be_promoted() {
    let mut lab = evenly(|_| {});
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    // The news that it may go does not arrive.
    lab.give(Command::RemoveServer { server: S3 });
    lab.run(1);
    lab.give(Command::CutOneWay { from: S1.into(), to: COORDINATOR });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 50),
        [
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 2",
            "S3 → S1: Ack 2",
            "S1 has 1 of 2 acks of update 2, the last by S2",
            "S1 has 2 of 2 acks of update 2, the last by S3",
            "S1 answers the client of v2 with 2 acks",
            "S1 → the coordinator: Control",
        ]
    );
    let mut lab = evenly(|settings| settings.policy.primary_replica.acks = Acks::Count(1));
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    // The news that it may go does not arrive.
    lab.give(Command::RemoveServer { server: S3 });
    lab.run(1);
    lab.give(Command::CutOneWay { from: S1.into(), to: COORDINATOR });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 50),
        [
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 2",
            "S3 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
            "S1 answers the client of v2 with 1 acks",
            "S1 → the coordinator: Control",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn acks_that_mean_something_else_from_now_on_are_counted_anew() {
    let mut lab = evenly(|settings| {
        settings.policy.primary_replica.apply_time = Span::from_millis(50);
        settings.policy.primary_replica.ack_when = AckWhen::Applied;
        settings.policy.primary_replica.acks = Acks::Count(2);
    });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(heard(&mut lab, 20), ["S1 → S2: Update 1", "S1 → S3: Update 1", "S2 → S1: Ack 1", "S3 → S1: Ack 1",]);
    let change = PolicyChange::PrimaryReplica(SettingChange::AckWhen(AckWhen::OnDisk));
    lab.give(Command::SetPolicy { changes: vec![change] });
    assert_eq!(heard(&mut lab, 20), ["S1 answers the client of v1 with 2 acks",]);
    assert!(heard(&mut lab, 100).is_empty());
    let mut lab = evenly(|settings| {
        settings.policy.primary_replica.apply_time = Span::from_millis(50);
        settings.policy.primary_replica.ack_when = AckWhen::OnDisk;
        settings.policy.primary_replica.acks = Acks::Count(2);
    });
    lab.give(Command::CutLink { first: S1.into(), second: S3.into() });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 20),
        ["S1 → S2: Update 1", "S1 → S3: Update 1", "S2 → S1: Ack 1", "S1 has 1 of 2 acks of update 1, the last by S2",]
    );
    let change = PolicyChange::PrimaryReplica(SettingChange::AckWhen(AckWhen::Applied));
    lab.give(Command::SetPolicy { changes: vec![change] });
    assert_eq!(heard(&mut lab, 20), ["S1 → S2: Control", "S2 → S1: Ack 1",]);
    lab.give(Command::HealAll);
    assert_eq!(
        heard(&mut lab, 300),
        [
            "S2 → S1: Ack 1",
            "S1 has 1 of 2 acks of update 1, the last by S2",
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Update 1",
            "S3 → S1: Ack 1",
            "S3 → S1: Ack 1",
            "S1 has 2 of 2 acks of update 1, the last by S3",
            "S1 answers the client of v1 with 2 acks",
            "S1 → S2: Heartbeat",
            "S2 → S1: Heartbeat",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn an_ack_that_does_not_wait_for_the_disk_is_sent_beside_that_from_it() {
    for ack_when in [AckWhen::Received, AckWhen::InMemory] {
        let mut lab = evenly(|settings| settings.policy.primary_replica.ack_when = ack_when);
        lab.write("a", "text", Placement::EveryServer);
        assert_eq!(
            heard(&mut lab, 100),
            [
                "S1 → S2: Update 1",
                "S1 → S3: Update 1",
                "S2 → S1: Ack 1",
                "S3 → S1: Ack 1",
                "S1 has 1 of 2 acks of update 1, the last by S2",
                "S1 has 2 of 2 acks of update 1, the last by S3",
                "S1 answers the client of v1 with 2 acks",
                "S2 → S1: Ack 1",
                "S3 → S1: Ack 1",
            ]
        );
        lab.give(Command::Kill { server: S3 });
        lab.run(400);
        lab.write("a", "text", Placement::EveryServer);
        assert_eq!(
            heard(&mut lab, 50),
            [
                "S2 → S1: Heartbeat",
                "S1 → S2: Update 1",
                "S2 → S1: Ack 2",
                "S1 has 1 of 1 acks of update 2, the last by S2",
                "S1 answers the client of v2 with 1 acks",
                "S2 → S1: Ack 2",
            ]
        );
        lab.give(Command::Restart { server: S3 });
        assert_eq!(
            heard(&mut lab, 150),
            [
                "S1 → S3: Control",
                "S3 → S1: Control",
                "S1 → S3: Update 2",
                "S3 → S1: Ack 2",
                "S3 → S1: Ack 2",
                "S1 → the coordinator: Control",
            ]
        );
        lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
        lab.write("a", "text", Placement::EveryServer);
        lab.run(120);
        lab.give(Command::HealAll);
        assert_eq!(
            heard(&mut lab, 200),
            [
                "S1 → S2: Control",
                "S2 → S1: Control",
                "S1 → S2: Update 1",
                "S2 → S1: Ack 3",
                "S1 has 2 of 2 acks of update 3, the last by S2",
                "S1 answers the client of v3 with 2 acks",
                "S2 → S1: Ack 3",
                "S1 → S3: Heartbeat",
                "S3 → S1: Heartbeat",
            ]
        );
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_ack_that_means_applied_is_sent_beside_that_from_the_disk() {
    let mut lab = evenly(|settings| settings.policy.primary_replica.ack_when = AckWhen::Applied);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 100),
        [
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 1",
            "S2 → S1: Ack 1",
            "S3 → S1: Ack 1",
            "S3 → S1: Ack 1",
            "S1 has 1 of 2 acks of update 1, the last by S2",
            "S1 has 2 of 2 acks of update 1, the last by S3",
            "S1 answers the client of v1 with 2 acks",
        ]
    );
    lab.give(Command::Kill { server: S3 });
    lab.run(400);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 50),
        [
            "S2 → S1: Heartbeat",
            "S1 → S2: Update 1",
            "S2 → S1: Ack 2",
            "S2 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
            "S1 answers the client of v2 with 1 acks",
        ]
    );
    lab.give(Command::Restart { server: S3 });
    assert_eq!(
        heard(&mut lab, 150),
        [
            "S1 → S3: Control",
            "S3 → S1: Control",
            "S1 → S3: Update 2",
            "S3 → S1: Ack 1",
            "S3 → S1: Ack 2",
            "S3 → S1: Ack 2",
            "S1 → the coordinator: Control",
        ]
    );
    lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
    lab.write("a", "text", Placement::EveryServer);
    lab.run(120);
    lab.give(Command::HealAll);
    assert_eq!(
        heard(&mut lab, 200),
        [
            "S1 → S2: Control",
            "S2 → S1: Control",
            "S1 → S2: Update 1",
            "S2 → S1: Ack 3",
            "S2 → S1: Ack 3",
            "S1 has 2 of 2 acks of update 3, the last by S2",
            "S1 answers the client of v3 with 2 acks",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn with_a_window_of_two_the_next_update_goes_to_whom_has_acknowledged() {
    let mut lab = evenly(|settings| {
        settings.policy.primary_replica.window = 2;
        settings.policy.primary_replica.acks = Acks::Count(1);
    });
    for _ in 0..3 {
        lab.write("a", "text", Placement::EveryServer);
    }
    assert_eq!(
        heard(&mut lab, 50),
        [
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 1",
            "S3 → S1: Ack 1",
            "S1 has 1 of 1 acks of update 1, the last by S2",
            "S1 answers the client of v1 with 1 acks",
            "S1 → S2: Update 1",
            "S1 has 2 of 1 acks of update 1, the last by S3",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 2",
            "S3 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
            "S1 answers the client of v2 with 1 acks",
            "S1 has 2 of 1 acks of update 2, the last by S3",
            "S2 → S1: Ack 3",
            "S3 → S1: Ack 3",
            "S1 has 1 of 1 acks of update 3, the last by S2",
            "S1 answers the client of v3 with 1 acks",
            "S1 has 2 of 1 acks of update 3, the last by S3",
        ]
    );
    lab.give(Command::RemoveServer { server: S3 });
    assert_eq!(heard(&mut lab, 120), ["S1 → the coordinator: Control",]);
}

#[wasm_bindgen_test(unsupported = test)]
fn who_goes_on_alone_waits_again_once_a_replica_has_everything() {
    let mut lab = evenly(|settings| {
        settings.policy.primary_replica.when_short = WhenShort::GoAsync { after: Span::from_millis(50) };
        settings.policy.primary_replica.acks = Acks::Count(2);
    });
    lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 100),
        [
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S3 → S1: Ack 1",
            "S1 has 1 of 2 acks of update 1, the last by S3",
            "S1 answers the client of v1 with 1 acks",
        ]
    );
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 20),
        [
            "S1 → S3: Update 1",
            "S1 answers the client of v2 with 0 acks",
            "S3 → S1: Ack 2",
            "S1 has 1 of 0 acks of update 2, the last by S3",
        ]
    );
    lab.give(Command::HealAll);
    assert_eq!(
        heard(&mut lab, 300),
        [
            "S1 → S2: Control",
            "S2 → S1: Control",
            "S1 → S2: Update 2",
            "S2 → S1: Ack 2",
            "S1 has 2 of 0 acks of update 2, the last by S2",
            "S1 → S3: Heartbeat",
            "S3 → S1: Heartbeat",
        ]
    );
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        heard(&mut lab, 20),
        [
            "S1 → S2: Update 1",
            "S1 → S3: Update 1",
            "S2 → S1: Ack 3",
            "S3 → S1: Ack 3",
            "S1 has 1 of 2 acks of update 3, the last by S2",
            "S1 has 2 of 2 acks of update 3, the last by S3",
            "S1 answers the client of v3 with 2 acks",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn who_goes_on_alone_waits_again_if_it_is_told_to() {
    for (when_short, is_answered) in [
        (WhenShort::GoAsync { after: Span::from_millis(900) }, true),
        (WhenShort::Wait, false),
        (WhenShort::TimeOut { after: Span::from_millis(900) }, false),
    ] {
        let mut lab = evenly(|settings| {
            settings.policy.primary_replica.when_short = WhenShort::GoAsync { after: Span::from_millis(50) };
            settings.policy.primary_replica.acks = Acks::Count(2);
        });
        lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
        lab.written("a", "text");
        lab.give(Command::SetPolicy {
            changes: vec![PolicyChange::PrimaryReplica(SettingChange::WhenShort(when_short))],
        });
        lab.write("a", "text", Placement::EveryServer);
        let answer = "S1 answers the client of v2 with 0 acks".to_owned();
        assert_eq!(heard(&mut lab, 50).contains(&answer), is_answered, "{when_short:?}");
    }
}
