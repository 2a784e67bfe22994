//! What an ack guarantees, and what happens when too few arrive.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::event::label;
use replicarium_engine::replication::primary_replica::{Fact, WhenShort};
use replicarium_engine::replication::{AckWhen, Acks, ProtocolFact, ProtocolKind};
use replicarium_engine::sim::{DiskCondition, NodeId, ServerId, Span, ZoneId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Direction, EventKind, MessageKind, OutcomeView, Placement, ReadFrom};
use wasm_bindgen_test::wasm_bindgen_test;

use super::lab::{Lab, S1, S2, S3, is_ok};

#[wasm_bindgen_test(unsupported = test)]
fn the_ack_level_decides_whether_a_write_survives_a_power_cut() {
    for (ack_when, survives) in
        [(AckWhen::Received, false), (AckWhen::InMemory, false), (AckWhen::OnDisk, true), (AckWhen::Applied, true)]
    {
        let mut lab = Lab::new(|settings| {
            settings.policy.primary_replica.ack_when = ack_when;
            settings.disk.sync_time = replicarium_engine::sim::Latency::Constant(Span::from_millis(200));
            settings.service_time = Span::from_millis(1);
        });
        lab.write("a", "precious", Placement::EveryServer);
        while !lab.happened(|kind| matches!(kind, EventKind::OperationDone { .. })) {
            lab.run(1);
            assert!(lab.world.now().as_micros() < 2_000_000, "{ack_when:?}: {}", lab.story());
        }
        for zone in 0..3 {
            lab.give(Command::ZoneOutage { zone: ZoneId(zone) });
        }
        lab.run(200);
        for zone in 0..3 {
            lab.give(Command::ZoneReturn { zone: ZoneId(zone) });
        }
        lab.run(3_000);
        let lost = lab.verdict("a") == Verdict::LostAcknowledged;
        assert_eq!(lost, !survives, "{ack_when:?}: {}", lab.story());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_slow_disk_holds_up_all_acks_but_not_one_ack() {
    for (acks, holds_up) in [(Acks::All, true), (Acks::Count(1), false)] {
        let mut lab = Lab::new(|settings| settings.policy.primary_replica.acks = acks);
        lab.give(Command::SetDisk { server: S3, condition: DiskCondition { full: false, slow_factor: 100 } });
        lab.write("a", "text", Placement::EveryServer);
        lab.run(150);
        assert_eq!(is_ok(&lab.last_outcome()), !holds_up, "{acks:?}: {}", lab.story());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn too_few_acks_wait_time_out_or_go_async() {
    let cases = [
        (WhenShort::Wait, OutcomeView::Unknown),
        (WhenShort::TimeOut { after: Span::from_millis(200) }, OutcomeView::Unknown),
        (
            WhenShort::GoAsync { after: Span::from_millis(200) },
            OutcomeView::Ok { version: Some(replicarium_engine::replication::Version(1)), content: None },
        ),
    ];
    for (when_short, expected) in cases {
        let mut lab = Lab::new(|settings| {
            settings.policy.primary_replica.acks = Acks::Count(2);
            settings.policy.primary_replica.when_short = when_short;
        });
        lab.give(Command::Partition { side: vec![NodeId::Server(S2), NodeId::Server(S3)], direction: Direction::Both });
        let outcome = lab.written("a", "text");
        assert_eq!(outcome, expected, "{when_short:?}: {}", lab.story());
        let went_async = lab.happened(|kind| matches!(kind, EventKind::WentAsync { .. }));
        assert_eq!(went_async, matches!(when_short, WhenShort::GoAsync { .. }));
        let is_reported = lab.happened(|kind| matches!(kind, EventKind::UpdateNotConfirmed { .. }));
        assert_eq!(is_reported, matches!(when_short, WhenShort::TimeOut { .. }));
        lab.give(Command::HealAll);
        lab.run(3_000);
        assert_eq!(went_async, lab.happened(|kind| matches!(kind, EventKind::BackInSync { .. })), "{}", lab.story());
        assert_eq!(lab.health("a", S3), CopyHealth::Fresh, "{}", lab.story());
    }
}

/// A cut-off replica is detected even without writes, so the next write doesn't wait for it.
#[wasm_bindgen_test(unsupported = test)]
fn a_silent_replica_is_detected_without_writes() {
    let mut lab = Lab::new(|_| {});
    lab.written("a", "first");
    lab.give(Command::CutLink { first: NodeId::Server(S1), second: NodeId::Server(S3) });
    lab.run(1_000);
    assert_eq!(lab.world.view().coordinator.in_sync, [S1, S2], "{}", lab.story());
    lab.write("a", "second", Placement::EveryServer);
    lab.run(60);
    assert!(is_ok(&lab.last_outcome()), "{}", lab.story());
    lab.give(Command::HealAll);
    lab.run(1_000);
    assert_eq!(lab.world.view().coordinator.in_sync, [S1, S2, S3], "{}", lab.story());
    lab.run(5_000);
    let own = lab.events.iter().filter_map(|event| match &event.kind {
        EventKind::Protocol { fact: ProtocolFact::PrimaryReplica(fact), .. } => Some(fact),
        _ => None,
    });
    let silences = own.filter(|fact| matches!(fact, Fact::Lags { .. })).count();
    assert_eq!(silences, 1, "a quiet cluster misses nobody: {}", lab.story());
}

/// With a fixed number of acks, no server leaves the in-sync set. But a silent one doesn't count towards `min_in_sync`.
#[wasm_bindgen_test(unsupported = test)]
fn a_silent_replica_does_not_count_as_in_sync() {
    let mut lab = Lab::new(|settings| {
        settings.policy.primary_replica.acks = Acks::Count(1);
        settings.policy.primary_replica.min_in_sync = 3;
    });
    assert!(is_ok(&lab.written("a", "first")), "{}", lab.story());
    lab.give(Command::CutLink { first: NodeId::Server(S1), second: NodeId::Server(S3) });
    lab.run(1_000);
    assert!(matches!(lab.written("a", "second"), OutcomeView::Refused(_)), "{}", lab.story());
    lab.give(Command::HealAll);
    lab.run(1_000);
    assert!(is_ok(&lab.written("a", "third")), "{}", lab.story());
}

#[wasm_bindgen_test(unsupported = test)]
fn with_too_few_in_sync_servers_writes_are_refused() {
    let mut lab = Lab::new(|settings| settings.policy.primary_replica.min_in_sync = 2);
    lab.give(Command::Kill { server: S2 });
    lab.run(800);
    assert!(is_ok(&lab.written("a", "first")), "{}", lab.story());
    lab.give(Command::Kill { server: S3 });
    lab.run(800);
    assert!(matches!(lab.written("a", "second"), OutcomeView::Refused(_)), "{}", lab.story());
    assert_eq!(lab.text("a", ReadFrom::Primary), "first");
}

/// The label and the sentence of each ack that a server has sent.
fn acks_sent(lab: &Lab, sender: ServerId) -> Vec<(String, String)> {
    let is_ack = |kind: &EventKind| match kind {
        EventKind::MessageSent { from, cargo, .. } => *from == sender.into() && cargo.kind == MessageKind::Ack,
        _ => false,
    };
    let acks = lab.events.iter().filter(|event| is_ack(&event.kind));
    acks.map(|event| (label(&event.kind, &|_| ""), lab.world.sentence(event))).collect()
}

#[wasm_bindgen_test(unsupported = test)]
fn an_ack_names_the_file_and_version_that_it_acknowledges() {
    for files in [ProtocolKind::default(), ProtocolKind::Chain(())] {
        let mut lab = Lab::new(|settings| settings.policy.files = files);
        assert!(acks_sent(&lab, S2).iter().all(|(label, _)| label == "ack"), "{files:?}: the log is empty");
        lab.written("other.txt", "update 1");
        lab.written("notes.txt", "update 2");
        lab.events.clear();
        lab.write("notes.txt", "update 3", Placement::EveryServer);
        let mut in_flight = Vec::new();
        for _ in 0..900 {
            lab.run(1);
            in_flight.extend(lab.world.view().messages);
        }
        let expected = ("ack v2".to_owned(), "S2 sent the ack of notes.txt v2 to S1.".to_owned());
        assert_eq!(acks_sent(&lab, S2).last(), Some(&expected), "{files:?}");
        let last = |kind| in_flight.iter().rfind(|message| message.kind == kind).expect("one was in flight");
        let request = last(MessageKind::Request);
        let update = last(MessageKind::Update);
        let ack = last(MessageKind::Ack);
        assert!(update.file.is_some());
        assert_eq!((request.file, ack.file, ack.label.as_str()), (update.file, update.file, "v2"), "{files:?}");
    }
}
