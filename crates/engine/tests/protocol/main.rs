//! Tests the protocols' state machines in isolation: inputs in, effects out, and no world around them.

mod cargo;
mod chain;
mod directives;
mod erasure;
mod group;
mod lab;
mod multi_primary;
mod primary;
mod quorum;
mod raft;

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::primary_replica::{Fact, Message, PrimaryReplica, Settings};
use replicarium_engine::replication::{
    AckWhen, Acks, Change, ControlPolicy, Directive, Epoch, Identity, Incarnation, MemberReport, Membership, Note, Out,
    Packet, PeerMessage, Policy, Position, Protocol as _, Request, Revisions, Snapshot, Update, Version, WriteId,
};
use replicarium_engine::sim::{ClientId, Content, CoordinatorId, FileId, NodeId, OperationId, ServerId, Span, Time};
use wasm_bindgen_test::wasm_bindgen_test;

type Effect = replicarium_engine::replication::Effect<PrimaryReplica>;

const COORDINATOR: NodeId = NodeId::Coordinator(CoordinatorId(1));
const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);
const INCARNATION: Incarnation = Incarnation { disk: 1, start: 1 };
const NEW_DISK: Incarnation = Incarnation { disk: 2, start: 2 };

fn started(server: ServerId) -> PrimaryReplica {
    started_with(server, Policy::default())
}

#[expect(clippy::large_types_passed_by_value, reason = "tests build the policy in place")]
fn started_with(server: ServerId, policy: Policy) -> PrimaryReplica {
    let Policy { control, primary_replica: settings, .. } = policy;
    let identity = Identity { server, incarnation: INCARNATION, control, settings };
    PrimaryReplica::on_start(identity, &LogDisk::default(), &mut Out::new())
}

fn update(index: u64) -> Arc<Update> {
    update_of(Epoch(1), index)
}

fn update_of(epoch: Epoch, index: u64) -> Arc<Update> {
    Arc::new(Update {
        position: Position { epoch, index },
        file: FileId(0),
        version: Version(index),
        change: Change::Put(Content::new(b"some bytes")),
        write: WriteId { operation: OperationId(index), attempt: 0 },
        replaces: Revisions::None,
    })
}

fn append(index: u64, previous: Position) -> Message {
    Message::Append { epoch: Epoch(1), previous, updates: vec![update(index)], end_index: index, membership: 1 }
}

fn receive(state: &mut PrimaryReplica, from: ServerId, message: Message) -> Vec<Effect> {
    let mut out = Out::new();
    state.on_message(Time::ZERO, from, message, &mut out);
    state.assert_sound();
    out.effects
}

fn follow(state: &mut PrimaryReplica, directive: Directive) -> Vec<Effect> {
    let mut out = Out::new();
    state.on_directive(Time::ZERO, COORDINATOR, directive, &mut out);
    state.assert_sound();
    out.effects
}

fn synced(state: &mut PrimaryReplica, count: u64) -> Vec<Effect> {
    let mut out = Out::new();
    state.on_synced(Time::ZERO, count, &mut out);
    state.assert_sound();
    out.effects
}

fn sends(effects: &[Effect], wanted: impl Fn(&Message) -> bool) -> bool {
    effects.iter().any(|effect| matches!(effect, Effect::Send { message, .. } if wanted(message)))
}

fn writes(effects: &[Effect]) -> u64 {
    effects.iter().filter(|effect| matches!(effect, Effect::Write(_))).count() as u64
}

/// A primary of epoch 1 whose other server, S2, has to join.
fn primary_with_joining_replica() -> PrimaryReplica {
    let mut primary = started(S1);
    let membership = Membership {
        number: 1,
        epoch: Epoch(1),
        primary: Some(S1),
        in_sync: BTreeSet::from([S1]),
        joining: BTreeSet::from([S2]),
        ..Membership::default()
    };
    follow(&mut primary, Directive::NewMembership(Arc::new(membership)));
    synced(&mut primary, 1);
    primary
}

fn ask_to_write(primary: &mut PrimaryReplica, operation: u64) {
    let request = Request::Change {
        file: FileId(0),
        change: Change::Put(Content::new(b"some bytes")),
        write: WriteId { operation: OperationId(operation), attempt: 0 },
    };
    let client = NodeId::Client(ClientId(1));
    primary.on_client(Time::ZERO, client, OperationId(operation), request, &mut Out::new());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replica_acknowledges_only_what_is_on_its_disk() {
    let mut replica = started(S2);
    let is_ack = |message: &Message| matches!(message, Message::Appended { index: 1, .. });
    let effects = receive(&mut replica, S1, append(1, Position::default()));
    assert!(!sends(&effects, is_ack), "acknowledged before the sync");
    assert!(sends(&synced(&mut replica, writes(&effects)), is_ack));
}

fn is_applied_notice(message: &Message) -> bool {
    matches!(message, Message::Noticed { epoch: Epoch(2), when: AckWhen::Applied, index, .. } if *index > 0)
}

#[wasm_bindgen_test(unsupported = test)]
fn an_update_truncated_before_its_sync_is_neither_applied_nor_acknowledged() {
    let mut replica = started_with(
        S2,
        Policy { primary_replica: Settings { ack_when: AckWhen::Applied, ..Settings::default() }, ..Policy::default() },
    );
    let first = writes(&receive(&mut replica, S1, append(1, Position::default())));
    let updates = vec![update_of(Epoch(2), 1)];
    let epoch = Epoch(2);
    let previous = Position::default();
    let other = Message::Append { epoch, previous, updates, end_index: 1, membership: 2 };
    let second = writes(&receive(&mut replica, S3, other));
    assert!(!sends(&synced(&mut replica, first), is_applied_notice), "update 1 of epoch 1 was cut off");
    let previous = Position { epoch, index: 1 };
    let probe = Message::Append { epoch, previous, updates: Vec::new(), end_index: 1, membership: 2 };
    assert!(!sends(&receive(&mut replica, S3, probe), is_applied_notice), "update 1 of epoch 2 is not on disk yet");
    assert!(sends(&synced(&mut replica, first + second), is_applied_notice));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_primary_hears_only_of_updates_that_it_sent() {
    let mut replica = started_with(
        S2,
        Policy { primary_replica: Settings { ack_when: AckWhen::Applied, ..Settings::default() }, ..Policy::default() },
    );
    let count = writes(&receive(&mut replica, S1, append(1, Position::default())));
    let epoch = Epoch(2);
    let previous = Position { epoch: Epoch(2), index: 5 };
    let probe = Message::Append { epoch, previous, updates: Vec::new(), end_index: 5, membership: 2 };
    let effects = receive(&mut replica, S3, probe);
    assert!(sends(&effects, |message| matches!(message, Message::Mismatch { .. })));
    assert!(!sends(&synced(&mut replica, count + writes(&effects)), is_applied_notice));
}

/// A link may duplicate or delay a full copy.
#[wasm_bindgen_test(unsupported = test)]
fn a_late_full_copy_rolls_nothing_back() {
    let installs = |replica: &mut PrimaryReplica, epoch, snapshot: &Snapshot| {
        let copy = Message::FullCopy { epoch, snapshot: snapshot.clone(), membership: 1 };
        let effects = receive(replica, S1, copy);
        effects.iter().any(|effect| matches!(effect, Effect::Note(Note::TookFullCopy { .. })))
    };
    let settings = Settings { log_limit: 2, ..Settings::default() };
    let mut replica = started_with(S2, Policy { primary_replica: settings, ..Policy::default() });
    receive(&mut replica, S1, append(1, Position::default()));
    let first = replica.store().snapshot();
    assert!(!installs(&mut replica, Epoch(2), &first), "it has all of it, whoever sends it");
    let mut replica = started_with(S2, Policy { primary_replica: settings, ..Policy::default() });
    assert!(installs(&mut replica, Epoch(1), &first));
    for index in 2..=5 {
        receive(&mut replica, S1, append(index, Position { epoch: Epoch(1), index: index - 1 }));
    }
    assert!(!installs(&mut replica, Epoch(1), &first), "the log has forgotten it, and goes further");
    assert_eq!(replica.store().last().index, 5);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_promise_is_on_disk_before_it_is_given() {
    let mut replica = started(S2);
    let promises = |effects: &[Effect]| {
        let is_promise = |report: &MemberReport| matches!(report, MemberReport::Promise { epoch: Epoch(3), .. });
        effects.iter().any(|effect| matches!(effect, Effect::Report { report, .. } if is_promise(report)))
    };
    let effects = follow(&mut replica, Directive::Prepare { epoch: Epoch(3) });
    assert_eq!(writes(&effects), 1, "the epoch is written");
    assert!(!promises(&effects), "promised before the sync");
    assert!(promises(&synced(&mut replica, 1)));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_promise_fences_earlier_primaries() {
    let mut replica = started(S2);
    follow(&mut replica, Directive::Prepare { epoch: Epoch(2) });
    let effects = receive(&mut replica, S1, append(1, Position::default()));
    assert!(sends(&effects, |message| matches!(message, Message::Refused { current: Epoch(2) })));
    assert_eq!(writes(&effects), 0);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_that_lacks_an_acknowledged_update_is_not_admitted() {
    let mut primary = primary_with_joining_replica();
    for operation in 1..=2 {
        ask_to_write(&mut primary, operation);
        synced(&mut primary, operation + 1);
    }
    let says_caught_up = |effects: &[Effect]| {
        effects.iter().any(|effect| matches!(effect, Effect::Fact(Fact::CaughtUp { replica: S2 })))
    };
    let ack = |index| Message::Appended { epoch: Epoch(1), index, incarnation: INCARNATION, membership: 1 };
    assert!(!says_caught_up(&receive(&mut primary, S2, ack(1))), "S2 lacks update 2, which was acknowledged");
    assert!(says_caught_up(&receive(&mut primary, S2, ack(2))));
}

/// A primary whose client waits for one ack, and that has heard of the new disk of S2, which is in sync.
fn primary_that_knows_of_a_new_disk() -> PrimaryReplica {
    let mut primary = started_with(
        S1,
        Policy { primary_replica: Settings { acks: Acks::Count(1), ..Settings::default() }, ..Policy::default() },
    );
    let in_sync = BTreeSet::from([S1, S2, S3]);
    let membership = Membership { number: 1, epoch: Epoch(1), primary: Some(S1), in_sync, ..Membership::default() };
    follow(&mut primary, Directive::NewMembership(Arc::new(membership)));
    ask_to_write(&mut primary, 1);
    synced(&mut primary, 2);
    receive(&mut primary, S2, Message::Pong { epoch: Epoch(1), incarnation: NEW_DISK });
    primary
}

/// Whether an ack from a server's old disk completes a write, although the primary knows about the new disk.
fn is_an_ack_of_a_lost_disk_counted() -> bool {
    let mut primary = primary_that_knows_of_a_new_disk();
    let ack = Message::Appended { epoch: Epoch(1), index: 1, incarnation: INCARNATION, membership: 1 };
    receive(&mut primary, S2, ack).iter().any(|effect| matches!(effect, Effect::Answer { .. }))
}

/// Whether a new disk with the first of two updates counts as caught up because the old disk had both.
fn is_a_new_disk_admitted_on_old_acks() -> bool {
    let mut primary = primary_with_joining_replica();
    for operation in 1..=2 {
        ask_to_write(&mut primary, operation);
        synced(&mut primary, operation + 1);
    }
    receive(&mut primary, S2, Message::Appended { epoch: Epoch(1), index: 2, incarnation: INCARNATION, membership: 1 });
    let mut effects = receive(
        &mut primary,
        S2,
        Message::Appended { epoch: Epoch(1), index: 1, incarnation: NEW_DISK, membership: 1 },
    );
    let mut out = Out::new();
    primary.on_tick(Time::ZERO, &mut out);
    effects.extend(out.effects);
    let lets_in = |effect: &Effect| {
        let is_new =
            |report: &MemberReport| matches!(report, MemberReport::CaughtUp { replica: S2, incarnation: NEW_DISK, .. });
        matches!(effect, Effect::Report { report, .. } if is_new(report))
    };
    effects.iter().any(lets_in)
}

#[wasm_bindgen_test(unsupported = test)]
fn acks_from_a_lost_disk_no_longer_count() {
    assert!(!is_an_ack_of_a_lost_disk_counted());
    assert!(!is_a_new_disk_admitted_on_old_acks());
}

#[cfg(feature = "mutations")]
#[wasm_bindgen_test(unsupported = test)]
fn each_rule_about_lost_disks_is_needed() {
    use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};

    break_on_purpose(Some(Mutation::CountOldAcks));
    assert!(is_an_ack_of_a_lost_disk_counted());
    break_on_purpose(Some(Mutation::KeepAcksOfLostDisk));
    assert!(is_a_new_disk_admitted_on_old_acks());
    break_on_purpose(None);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replica_reports_only_the_stage_that_the_policy_counts() {
    for (ack_when, expected) in [(AckWhen::OnDisk, false), (AckWhen::InMemory, true)] {
        let mut replica = started_with(
            S2,
            Policy { primary_replica: Settings { ack_when, ..Settings::default() }, ..Policy::default() },
        );
        let is_notice = |message: &Message| matches!(message, Message::Noticed { .. });
        assert_eq!(
            sends(&receive(&mut replica, S1, append(1, Position::default())), is_notice),
            expected,
            "{ack_when:?}"
        );
        let previous = Position { epoch: Epoch(1), index: 1 };
        let probe = Message::Append { epoch: Epoch(1), previous, updates: Vec::new(), end_index: 1, membership: 1 };
        assert!(!sends(&receive(&mut replica, S1, probe), is_notice), "a probe brings nothing new");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn truncated_updates_do_not_count_as_received() {
    let mut replica = started_with(
        S2,
        Policy {
            primary_replica: Settings { ack_when: AckWhen::Received, ..Settings::default() },
            ..Policy::default()
        },
    );
    for index in 1..=3 {
        receive(&mut replica, S1, append(index, Position { epoch: Epoch(u64::from(index > 1)), index: index - 1 }));
    }
    let epoch = Epoch(2);
    let previous = Position { epoch: Epoch(1), index: 1 };
    let updates = vec![update_of(epoch, 2)];
    receive(&mut replica, S3, Message::Append { epoch, previous, updates, end_index: 2, membership: 2 });
    let acknowledges_after = |previous_index: u64| {
        let previous = Position { epoch, index: previous_index };
        let updates = vec![update_of(epoch, previous_index + 1)];
        let end_index = previous_index + 1;
        let message = Message::Append { epoch, previous, updates, end_index, membership: 2 };
        let mut out = Out::new();
        replica.clone().on_arrival(S3, &message, &mut out);
        sends(&out.effects, |message| matches!(message, Message::Noticed { when: AckWhen::Received, .. }))
    };
    assert!(acknowledges_after(2), "update 3 follows the log");
    assert!(!acknowledges_after(3), "update 3 was cut off, so that 4 follows nothing");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_message_is_as_big_as_the_files_in_it() {
    let bytes_on_a_link = |message| Packet::from(PeerMessage::PrimaryReplica(message)).size_bytes();
    let size = update(1).size_bytes();
    assert_eq!(size, 110, "a header, and ten bytes");
    assert_eq!(bytes_on_a_link(append(1, Position::default())), 100 + size);
    let mut replica = started(S2);
    receive(&mut replica, S1, append(1, Position::default()));
    let snapshot = replica.store().snapshot();
    assert_eq!(bytes_on_a_link(Message::FullCopy { epoch: Epoch(1), snapshot, membership: 1 }), 100 + 10);
    assert_eq!(bytes_on_a_link(Message::Ping { epoch: Epoch(1) }), 100);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_lease_has_an_end() {
    let mut primary = started_with(
        S1,
        Policy {
            control: ControlPolicy { read_lease: Some(Span::from_millis(100)), ..ControlPolicy::default() },
            ..Policy::default()
        },
    );
    let in_sync = BTreeSet::from([S1, S2]);
    let membership = Membership { number: 1, epoch: Epoch(1), primary: Some(S1), in_sync, ..Membership::default() };
    follow(&mut primary, Directive::NewMembership(Arc::new(membership)));
    assert!(!primary.may_answer_reads(Time::ZERO), "it has none yet");
    primary.on_lease(Time::from_millis(50));
    assert!(primary.may_answer_reads(Time::from_millis(149)));
    assert!(!primary.may_answer_reads(Time::from_millis(150)));
}
