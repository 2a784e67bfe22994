//! Tests each invariant against a fake world, which can misbehave.
//!
//! This file tests what each invariant detects. The submodules test the exceptions.

mod answers;
mod causes;
mod contract;
mod converged;
mod durability;
mod made_up;
mod reads;

use std::collections::BTreeSet;

use super::Invariant;
use crate::client::Refusal;
use crate::event::{Cargo, EventKind, MessageKind, OperationKind};
use crate::replication::primary_replica::{Settings, WhenShort};
use crate::replication::{Acks, ControlPolicy, Epoch, Policy, Version};
use crate::sim::{MessageId, NodeId, OperationId, Span, Time};
use made_up::{CLIENT, FILE, FakeWorld, GROUP, S1, S2, S3, copy, with_acks};

#[test]
fn two_primaries_are_a_violation_only_in_the_same_epoch() {
    let mut world = with_acks(Acks::All);
    world.becomes_primary(S1, 1);
    world.emit(EventKind::Suspected { server: S1 });
    world.becomes_primary(S2, 2);
    world.becomes_primary(S2, 2);
    world.assert_found(&[]);
    world.becomes_primary(S3, 2);
    world.assert_found(&[Invariant::OnePrimaryPerEpoch]);
}

#[test]
fn a_hole_in_a_log_is_noticed() {
    let mut world = with_acks(Acks::All);
    world.on_disk(S1, 1);
    world.on_disk(S1, 3);
    world.assert_found(&[Invariant::NoUpdateWithoutPredecessor]);
}

#[test]
fn an_ack_before_replication_is_detected() {
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1]);
    world.answered(1, 1);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn an_ack_with_too_few_replica_acks_is_detected() {
    let mut world = with_acks(Acks::Count(2));
    world.logged(1, &[S1, S2]);
    world.answered(1, 1);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn an_ack_before_the_primary_has_synced_is_detected() {
    let mut world = with_acks(Acks::None);
    world.logged(1, &[]);
    world.answered(1, 0);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn an_acknowledged_write_missing_from_an_in_sync_server_is_detected() {
    let mut world = with_acks(Acks::All);
    world.logged(1, &[S1, S2]);
    world.answered(1, 1);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn an_ack_still_counts_after_its_disk_is_lost() {
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1, S2]);
    world.kill(S2);
    world.answered(1, 1);
    world.assert_found(&[]);
}

#[test]
fn a_repeated_request_must_not_be_answered_before_the_replicas_have_the_update() {
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1]);
    world.frontier = vec![copy(1).revision()];
    world.ack_received(1);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn the_loss_of_as_many_disks_as_promised_must_not_lose_the_write() {
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1, S2]);
    world.answered(1, 1);
    world.disks.remove(&S2);
    world.kill(S1);
    world.assert_found(&[Invariant::AcknowledgedIsKept]);
}

#[test]
fn losing_more_disks_than_tolerated_is_not_a_violation() {
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1, S2]);
    world.answered(1, 1);
    world.kill(S1);
    world.kill(S2);
    world.assert_found(&[]);
    let mut world = with_acks(Acks::All);
    world.logged(1, &[S1, S2, S3]);
    world.answered(1, 2);
    for server in [S1, S2, S3] {
        world.kill(server);
    }
    world.assert_found(&[]);
}

#[test]
fn a_primary_without_a_guaranteed_write_is_detected() {
    let mut world = with_acks(Acks::All);
    world.logged(1, &[S1, S2, S3]);
    world.answered(1, 2);
    world.kill(S1);
    world.disks.remove(&S3);
    world.becomes_primary(S3, 2);
    world.assert_found(&[Invariant::AcknowledgedIsKept]);
}

#[test]
fn durability_needs_acks_fencing_no_fallback_and_no_manual_promotion() {
    let without = [
        Policy { primary_replica: Settings { acks: Acks::None, ..Settings::default() }, ..Policy::default() },
        Policy { primary_replica: Settings { fencing: false, ..Settings::default() }, ..Policy::default() },
        Policy {
            primary_replica: Settings {
                when_short: WhenShort::GoAsync { after: Span::from_millis(1) },
                ..Settings::default()
            },
            ..Policy::default()
        },
    ];
    for policy in without {
        let mut world = FakeWorld::new(policy);
        world.logged(1, &[S1, S2, S3]);
        world.answered(1, 2);
        world.disks.clear();
        world.becomes_primary(S2, 2);
        world.assert_found(&[]);
    }
    let mut world = with_acks(Acks::All);
    world.logged(1, &[S1, S2, S3]);
    world.answered(1, 2);
    let epoch = Epoch(2);
    world.emit(EventKind::Promoted { server: S3, group: GROUP, epoch, index: 0, by_hand: true });
    world.disks.clear();
    world.becomes_primary(S3, 2);
    world.assert_found(&[]);
}

#[test]
fn a_corrupt_answer_is_noticed_while_checksums_are_on() {
    for (checksums, expected) in [(true, &[Invariant::CorruptIsNotServed][..]), (false, &[])] {
        let mut world = FakeWorld::new(Policy {
            control: ControlPolicy { checksums, ..ControlPolicy::default() },
            ..Policy::default()
        });
        world.finds(OperationId(9), 1, true);
        world.assert_found(expected);
    }
}

#[test]
fn a_non_monotonic_read_is_detected() {
    let mut world = with_acks(Acks::All);
    world.reads(10, 2);
    world.reads(11, 2);
    world.assert_found(&[]);
    world.reads(12, 1);
    world.assert_found(&[Invariant::ReadsNeverGoBack]);
}

#[test]
fn reads_may_go_back_once_a_failover_begins_unless_the_primary_has_a_lease() {
    let lease = Some(Span::from_millis(100));
    for (read_lease, expected) in [(None, &[][..]), (lease, &[Invariant::ReadsNeverGoBack])] {
        let mut world = FakeWorld::new(Policy {
            control: ControlPolicy { read_lease, ..ControlPolicy::default() },
            ..Policy::default()
        });
        world.reads(10, 2);
        world.emit(EventKind::ElectionStarted { group: GROUP, epoch: Epoch(2), only: None });
        world.reads(11, 1);
        world.assert_found(expected);
    }
}

#[test]
fn an_ack_with_fewer_copies_than_min_in_sync_is_detected() {
    for (least, expected) in [(1, &[][..]), (2, &[Invariant::AckMeansWhatItSays])] {
        let mut world = FakeWorld::new(Policy {
            primary_replica: Settings { min_in_sync: least, ..Settings::default() },
            ..Policy::default()
        });
        world.membership.in_sync = BTreeSet::from([S1]);
        world.logged(1, &[S1]);
        world.answered(1, 0);
        world.assert_found(expected);
    }
}

#[test]
fn a_replaced_primary_that_still_answers_reads_is_noticed_where_it_needs_a_lease() {
    let lease = Some(Span::from_millis(100));
    for (read_lease, expected) in [(None, &[][..]), (lease, &[Invariant::LeasesHold])] {
        let mut world = FakeWorld::new(Policy {
            control: ControlPolicy { read_lease, ..ControlPolicy::default() },
            ..Policy::default()
        });
        world.on_disk(S1, 1);
        world.becomes_primary(S1, 1);
        world.readers.insert(S1, Epoch(1));
        world.emit(EventKind::Suspected { server: S1 });
        world.assert_found(&[]);
        world.becomes_primary(S2, 2);
        world.assert_found(expected);
    }
}

#[test]
fn a_refused_write_that_is_logged_earlier_or_later_is_detected() {
    let operation = OperationId(1);
    let kind = OperationKind::Write;
    let refusal = Refusal::SteppedDown;
    let refused = EventKind::OperationRefused { operation, client: CLIENT, kind, file: FILE, refusal };
    let mut world = with_acks(Acks::All);
    world.logged(1, &[]);
    world.emit(refused.clone());
    world.assert_found(&[Invariant::RefusedMeansNotDone]);

    let mut world = with_acks(Acks::All);
    world.emit(EventKind::OperationStarted { operation, client: CLIENT, kind, file: FILE });
    world.refused.insert(operation);
    world.emit(refused);
    world.assert_found(&[]);
    let version = Version(1);
    let epoch = Epoch(1);
    world.emit(EventKind::UpdateLogged { server: S1, group: GROUP, file: FILE, version, operation, epoch, index: 1 });
    world.assert_found(&[Invariant::RefusedMeansNotDone]);
}

#[test]
fn a_duplicated_request_may_be_both_refused_and_applied() {
    let operation = OperationId(1);
    let kind = OperationKind::Write;
    let refusal = Refusal::DiskFull;
    for (duplicated, expected) in
        [(MessageKind::Request, &[][..]), (MessageKind::Answer, &[Invariant::RefusedMeansNotDone])]
    {
        let mut world = with_acks(Acks::All);
        let cargo = Cargo { kind: duplicated, group: None, file: Some(FILE), version: None, count: 0, epoch: None };
        let from = CLIENT;
        let to = NodeId::Server(S1);
        world.emit(EventKind::MessageDuplicated { message: MessageId(1), from, to, cargo });
        world.logged(1, &[]);
        world.emit(EventKind::OperationRefused { operation, client: CLIENT, kind, file: FILE, refusal });
        world.assert_found(expected);
    }
}

#[test]
fn a_server_that_an_acknowledged_write_depends_on_must_not_be_removed() {
    for (disks, expected) in [(&[S1, S2, S3][..], &[][..]), (&[S1, S3], &[Invariant::AcknowledgedIsKept])] {
        let mut world = with_acks(Acks::Count(1));
        world.logged(1, disks);
        world.answered(1, 1);
        world.emit(EventKind::Trimmed { server: S3, group: GROUP });
        world.assert_found(expected);
    }
}

#[test]
fn replicas_that_do_not_converge_are_detected() {
    let mut world = with_acks(Acks::All);
    world.logged(1, &[S1, S2, S3]);
    world.answered(1, 2);
    assert_eq!(world.checker.check_settled(&world, Time::ZERO), []);
    world.disks.insert(S3, copy(2));
    let violations = world.checker.check_settled(&world, Time::ZERO);
    assert_eq!(violations.len(), 1);
    assert_eq!(violations[0].invariant, Invariant::ReplicasConverge);
    world.disks.clear();
    let violations = world.checker.check_settled(&world, Time::ZERO);
    assert_eq!(violations[0].invariant, Invariant::AcknowledgedIsKept, "all have converged to nothing");
}

#[test]
fn every_invariant_has_a_name_and_a_sentence_of_its_own() {
    let names: BTreeSet<&str> = Invariant::ALL.iter().copied().map(Invariant::name).collect();
    assert_eq!(names.len(), Invariant::ALL.len());
    for &invariant in Invariant::ALL {
        assert_eq!(Invariant::by_name(invariant.name()), Some(invariant));
        assert!(invariant.sentence().ends_with('.'));
    }
}
