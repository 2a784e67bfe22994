//! What only a primary and its replicas do.

use replicarium_engine::replication::primary_replica::{SettingChange, WhenShort};
use replicarium_engine::replication::{AckWhen, Acks, PolicyChange};
use replicarium_engine::sim::Span;
use replicarium_engine::world::{Command, Placement};
use wasm_bindgen_test::wasm_bindgen_test;

use super::super::lab::{COORDINATOR, S1, S2, S3};
use super::{deterministic_lab, messages_during};

#[wasm_bindgen_test(unsupported = test)]
fn an_unreachable_replica_is_retried_until_it_answers() {
    let mut lab = deterministic_lab(|settings| settings.policy.primary_replica.log_limit = 2);
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 900),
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
        messages_during(&mut lab, 500),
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
fn a_replica_removed_while_down_is_forgotten_once_the_data_is_safe() {
    let mut lab = deterministic_lab(|settings| settings.policy.primary_replica.acks = Acks::Count(1));
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    lab.give(Command::Crash { server: S3 });
    lab.run(400);
    lab.give(Command::RemoveServer { server: S3 });
    assert_eq!(messages_during(&mut lab, 90), ["S2 → S1: Heartbeat", "S1 → the coordinator: Control",]);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 60),
        [
            "S1 → S2: Update 1",
            "S2 → S1: Ack 2",
            "S1 has 1 of 1 acks of update 2, the last by S2",
            "S1 answers the client of v2 with 1 acks",
        ]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leaving_replica_must_ack_while_it_could_be_promoted() {
    let mut lab = deterministic_lab(|_| {});
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    // The coordinator never learns that S3 may leave.
    lab.give(Command::RemoveServer { server: S3 });
    lab.run(1);
    lab.give(Command::CutOneWay { from: S1.into(), to: COORDINATOR });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 50),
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
    let mut lab = deterministic_lab(|settings| settings.policy.primary_replica.acks = Acks::Count(1));
    lab.write("a", "text", Placement::EveryServer);
    lab.run(100);
    // The coordinator never learns that S3 may leave.
    lab.give(Command::RemoveServer { server: S3 });
    lab.run(1);
    lab.give(Command::CutOneWay { from: S1.into(), to: COORDINATOR });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 50),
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
fn acks_are_recounted_when_the_ack_level_changes() {
    let mut lab = deterministic_lab(|settings| {
        settings.policy.primary_replica.apply_time = Span::from_millis(50);
        settings.policy.primary_replica.ack_when = AckWhen::Applied;
        settings.policy.primary_replica.acks = Acks::Count(2);
    });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 20),
        ["S1 → S2: Update 1", "S1 → S3: Update 1", "S2 → S1: Ack 1", "S3 → S1: Ack 1",]
    );
    let change = PolicyChange::PrimaryReplica(SettingChange::AckWhen(AckWhen::OnDisk));
    lab.give(Command::SetPolicy { changes: vec![change] });
    assert_eq!(messages_during(&mut lab, 20), ["S1 answers the client of v1 with 2 acks",]);
    assert_eq!(messages_during(&mut lab, 100), Vec::<String>::new());
    let mut lab = deterministic_lab(|settings| {
        settings.policy.primary_replica.apply_time = Span::from_millis(50);
        settings.policy.primary_replica.ack_when = AckWhen::OnDisk;
        settings.policy.primary_replica.acks = Acks::Count(2);
    });
    lab.give(Command::CutLink { first: S1.into(), second: S3.into() });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 20),
        ["S1 → S2: Update 1", "S1 → S3: Update 1", "S2 → S1: Ack 1", "S1 has 1 of 2 acks of update 1, the last by S2",]
    );
    let change = PolicyChange::PrimaryReplica(SettingChange::AckWhen(AckWhen::Applied));
    lab.give(Command::SetPolicy { changes: vec![change] });
    assert_eq!(messages_during(&mut lab, 20), ["S1 → S2: Control", "S2 → S1: Ack 1",]);
    lab.give(Command::HealAll);
    assert_eq!(
        messages_during(&mut lab, 300),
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
fn an_early_ack_is_sent_in_addition_to_the_disk_ack() {
    for ack_when in [AckWhen::Received, AckWhen::InMemory] {
        let mut lab = deterministic_lab(|settings| settings.policy.primary_replica.ack_when = ack_when);
        lab.write("a", "text", Placement::EveryServer);
        assert_eq!(
            messages_during(&mut lab, 100),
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
            messages_during(&mut lab, 50),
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
            messages_during(&mut lab, 150),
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
            messages_during(&mut lab, 200),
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
fn an_applied_ack_is_sent_in_addition_to_the_disk_ack() {
    let mut lab = deterministic_lab(|settings| settings.policy.primary_replica.ack_when = AckWhen::Applied);
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 100),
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
        messages_during(&mut lab, 50),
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
        messages_during(&mut lab, 150),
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
        messages_during(&mut lab, 200),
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
fn with_a_window_of_two_each_ack_releases_the_next_update_to_its_replica() {
    let mut lab = deterministic_lab(|settings| {
        settings.policy.primary_replica.window = 2;
        settings.policy.primary_replica.acks = Acks::Count(1);
    });
    for _ in 0..3 {
        lab.write("a", "text", Placement::EveryServer);
    }
    assert_eq!(
        messages_during(&mut lab, 50),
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
    assert_eq!(messages_during(&mut lab, 120), ["S1 → the coordinator: Control",]);
}

#[wasm_bindgen_test(unsupported = test)]
fn an_async_fallback_ends_once_the_replicas_have_caught_up() {
    let mut lab = deterministic_lab(|settings| {
        settings.policy.primary_replica.when_short = WhenShort::GoAsync { after: Span::from_millis(50) };
        settings.policy.primary_replica.acks = Acks::Count(2);
    });
    lab.give(Command::CutLink { first: S1.into(), second: S2.into() });
    lab.write("a", "text", Placement::EveryServer);
    assert_eq!(
        messages_during(&mut lab, 100),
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
        messages_during(&mut lab, 20),
        [
            "S1 → S3: Update 1",
            "S1 answers the client of v2 with 0 acks",
            "S3 → S1: Ack 2",
            "S1 has 1 of 0 acks of update 2, the last by S3",
        ]
    );
    lab.give(Command::HealAll);
    assert_eq!(
        messages_during(&mut lab, 300),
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
        messages_during(&mut lab, 20),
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
fn an_async_fallback_ends_if_the_policy_stops_allowing_it() {
    for (when_short, is_answered) in [
        (WhenShort::GoAsync { after: Span::from_millis(900) }, true),
        (WhenShort::Wait, false),
        (WhenShort::TimeOut { after: Span::from_millis(900) }, false),
    ] {
        let mut lab = deterministic_lab(|settings| {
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
        assert_eq!(messages_during(&mut lab, 50).contains(&answer), is_answered, "{when_short:?}");
    }
}
