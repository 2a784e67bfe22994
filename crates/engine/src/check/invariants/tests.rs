//! Each invariant against events and worlds that are made up, so that they can be wrong.
//!
//! Here is what each of them notices; the modules below say when it has to excuse something, and when not.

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
use made_up::{CLIENT, FILE, GROUP, MadeUp, S1, S2, S3, copy, with_acks};

#[test]
fn two_primaries_in_one_epoch_are_noticed_and_two_epochs_are_not() {
    let mut world = with_acks(Acks::All);
    world.becomes_primary(S1, 1);
    world.happens(EventKind::Suspected { server: S1 });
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
fn an_ok_before_the_replicas_have_it_is_noticed() {
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1]);
    world.answered(1, 1);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn an_ok_with_fewer_acks_than_the_policy_demands_is_noticed() {
    let mut world = with_acks(Acks::Count(2));
    world.logged(1, &[S1, S2]);
    world.answered(1, 1);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn an_ok_before_the_primary_itself_has_it_on_disk_is_noticed() {
    let mut world = with_acks(Acks::None);
    world.logged(1, &[]);
    world.answered(1, 0);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn an_ok_that_an_in_sync_server_knows_nothing_of_is_noticed() {
    let mut world = with_acks(Acks::All);
    world.logged(1, &[S1, S2]);
    world.answered(1, 1);
    world.assert_found(&[Invariant::AckMeansWhatItSays]);
}

#[test]
fn an_ack_from_a_disk_that_was_lost_since_is_no_lie() {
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
    world.told(1);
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
fn the_loss_of_more_disks_than_promised_is_nobodys_fault() {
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
fn a_primary_that_lacks_what_is_promised_is_noticed() {
    let mut world = with_acks(Acks::All);
    world.logged(1, &[S1, S2, S3]);
    world.answered(1, 2);
    world.kill(S1);
    world.disks.remove(&S3);
    world.becomes_primary(S3, 2);
    world.assert_found(&[Invariant::AcknowledgedIsKept]);
}

#[test]
fn nothing_is_promised_without_acks_nor_without_fencing_nor_after_a_fallback_nor_by_hand() {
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
        let mut world = MadeUp::new(policy);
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
    world.happens(EventKind::Promoted { server: S3, group: GROUP, epoch, index: 0, by_hand: true });
    world.disks.clear();
    world.becomes_primary(S3, 2);
    world.assert_found(&[]);
}

#[test]
fn a_corrupt_answer_is_noticed_while_checksums_are_on() {
    for (checksums, expected) in [(true, &[Invariant::CorruptIsNotServed][..]), (false, &[])] {
        let mut world = MadeUp::new(Policy {
            control: ControlPolicy { checksums, ..ControlPolicy::default() },
            ..Policy::default()
        });
        world.finds(OperationId(9), 1, true);
        world.assert_found(expected);
    }
}

#[test]
fn a_read_that_goes_back_is_noticed() {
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
        let mut world = MadeUp::new(Policy {
            control: ControlPolicy { read_lease, ..ControlPolicy::default() },
            ..Policy::default()
        });
        world.reads(10, 2);
        world.happens(EventKind::ElectionStarted { group: GROUP, epoch: Epoch(2), only: None });
        world.reads(11, 1);
        world.assert_found(expected);
    }
}

#[test]
fn an_ok_with_fewer_copies_than_servers_have_to_be_in_sync_is_noticed() {
    for (least, expected) in [(1, &[][..]), (2, &[Invariant::AckMeansWhatItSays])] {
        let mut world = MadeUp::new(Policy {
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
        let mut world = MadeUp::new(Policy {
            control: ControlPolicy { read_lease, ..ControlPolicy::default() },
            ..Policy::default()
        });
        world.on_disk(S1, 1);
        world.becomes_primary(S1, 1);
        world.readers.insert(S1, Epoch(1));
        world.happens(EventKind::Suspected { server: S1 });
        world.assert_found(&[]);
        world.becomes_primary(S2, 2);
        world.assert_found(expected);
    }
}

#[test]
fn a_refusal_of_what_was_done_or_is_done_later_is_noticed() {
    let (operation, kind, refusal) = (OperationId(1), OperationKind::Write, Refusal::SteppedDown);
    let refused = EventKind::OperationRefused { operation, client: CLIENT, kind, file: FILE, refusal };
    let mut world = with_acks(Acks::All);
    world.logged(1, &[]);
    world.happens(refused.clone());
    world.assert_found(&[Invariant::RefusedMeansNotDone]);

    let mut world = with_acks(Acks::All);
    world.happens(EventKind::OperationStarted { operation, client: CLIENT, kind, file: FILE });
    world.refused.insert(operation);
    world.happens(refused);
    world.assert_found(&[]);
    let (version, epoch) = (Version(1), Epoch(1));
    world.happens(EventKind::UpdateLogged {
        server: S1,
        group: GROUP,
        file: FILE,
        version,
        operation,
        epoch,
        index: 1,
    });
    world.assert_found(&[Invariant::RefusedMeansNotDone]);
}

#[test]
fn of_a_request_that_a_link_has_doubled_one_may_be_refused_and_the_other_carried_out() {
    let (operation, kind, refusal) = (OperationId(1), OperationKind::Write, Refusal::DiskFull);
    for (duplicated, expected) in
        [(MessageKind::Request, &[][..]), (MessageKind::Answer, &[Invariant::RefusedMeansNotDone])]
    {
        let mut world = with_acks(Acks::All);
        let cargo = Cargo { kind: duplicated, group: None, file: Some(FILE), version: None, count: 0, epoch: None };
        let (from, to) = (CLIENT, NodeId::Server(S1));
        world.happens(EventKind::MessageDuplicated { message: MessageId(1), from, to, cargo });
        world.logged(1, &[]);
        world.happens(EventKind::OperationRefused { operation, client: CLIENT, kind, file: FILE, refusal });
        world.assert_found(expected);
    }
}

#[test]
fn who_is_needed_for_an_acknowledged_write_must_not_be_let_go() {
    for (disks, expected) in [(&[S1, S2, S3][..], &[][..]), (&[S1, S3], &[Invariant::AcknowledgedIsKept])] {
        let mut world = with_acks(Acks::Count(1));
        world.logged(1, disks);
        world.answered(1, 1);
        world.happens(EventKind::Trimmed { server: S3, group: GROUP });
        world.assert_found(expected);
    }
}

#[test]
fn replicas_that_differ_in_the_end_are_noticed() {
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
    let names: BTreeSet<&str> = Invariant::ALL.into_iter().map(Invariant::name).collect();
    assert_eq!(names.len(), Invariant::ALL.len());
    for invariant in Invariant::ALL {
        assert_eq!(Invariant::by_name(invariant.name()), Some(invariant));
        assert!(invariant.sentence().ends_with('.'));
    }
}
