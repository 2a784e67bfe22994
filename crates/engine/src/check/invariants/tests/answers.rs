//! What an acknowledgement must mean, and the exceptions.

use std::collections::BTreeSet;

use super::made_up::{CLIENT, FILE, FakeWorld, GROUP, S1, S2, S3, copy, with_acks};
use crate::check::invariants::Invariant;
use crate::event::{EventKind, OperationKind};
use crate::replication::primary_replica::{SettingChange, Settings, WhenShort};
use crate::replication::{AckWhen, Acks, Epoch, Policy, PolicyChange, Version};
use crate::sim::{OperationId, Span};

const FAULT: &[Invariant] = &[Invariant::AckMeansWhatItSays];
const NOTHING: &[Invariant] = &[];

fn with_policy(change: impl FnOnce(&mut Policy)) -> FakeWorld {
    let mut policy =
        Policy { primary_replica: Settings { acks: Acks::Count(1), ..Settings::default() }, ..Policy::default() };
    change(&mut policy);
    FakeWorld::new(policy)
}

fn goes_async(policy: &mut Policy) {
    policy.primary_replica.when_short = WhenShort::GoAsync { after: Span::from_millis(1) };
}

#[test]
fn a_disk_that_was_lost_before_the_update_was_logged_excuses_nothing() {
    let mut world = with_acks(Acks::Count(1));
    world.on_disk(S2, 1);
    world.kill(S2);
    world.logged(1, &[S1]);
    world.answered(1, 1);
    world.assert_found(FAULT);
}

#[test]
fn a_crash_excuses_in_memory_and_applied_acks_but_not_on_disk_acks() {
    for (ack_when, expected) in [(AckWhen::InMemory, NOTHING), (AckWhen::OnDisk, FAULT), (AckWhen::Applied, NOTHING)] {
        let mut world = with_policy(|policy| policy.primary_replica.ack_when = ack_when);
        world.logged(1, &[S1]);
        world.emit(EventKind::ServerCrashed { server: S2, unsynced: true });
        world.answered(1, 1);
        world.assert_found(expected);
    }
}

#[test]
fn an_ack_means_what_the_policy_says_and_no_more() {
    // S2 has the update in memory only, or on disk without showing it, or not at all.
    let cases = [
        (AckWhen::Received, [NOTHING, NOTHING, NOTHING]),
        (AckWhen::InMemory, [NOTHING, NOTHING, FAULT]),
        (AckWhen::OnDisk, [FAULT, NOTHING, FAULT]),
        (AckWhen::Applied, [FAULT, FAULT, FAULT]),
    ];
    for (ack_when, expected) in cases {
        for (place, expected) in expected.into_iter().enumerate() {
            let mut world = with_policy(|policy| policy.primary_replica.ack_when = ack_when);
            world.logged(1, if place == 1 { &[S1, S2] } else { &[S1] });
            match place {
                0 => world.memories.insert(S2, Some(copy(1))),
                1 => world.shown.insert(S2, None),
                _ => None,
            };
            world.answered(1, 1);
            world.assert_found(expected);
        }
    }
}

#[test]
fn on_disk_acks_require_the_write_on_the_disk_of_the_primary() {
    for (ack_when, expected) in [(AckWhen::InMemory, NOTHING), (AckWhen::OnDisk, FAULT)] {
        let mut world = with_policy(|policy| {
            policy.primary_replica.acks = Acks::None;
            policy.primary_replica.ack_when = ack_when;
        });
        world.logged(1, &[]);
        world.memories.insert(S1, Some(copy(1)));
        world.answered(1, 0);
        world.assert_found(expected);
    }
    let mut world = with_acks(Acks::None);
    world.logged(1, &[S1]);
    world.disks.remove(&S1);
    world.emit(EventKind::DiskWiped { server: S1 });
    world.answered(1, 0);
    world.assert_found(NOTHING);
}

#[test]
fn the_server_of_a_single_copy_needs_no_acks_and_has_it_on_disk_whatever_the_policy_says() {
    let both = &[Invariant::AckMeansWhatItSays, Invariant::AcknowledgedIsKept];
    for (disks, expected) in [(&[S1][..], NOTHING), (&[], both)] {
        let mut world = with_policy(|policy| policy.primary_replica.ack_when = AckWhen::InMemory);
        world.is_one_copy = true;
        world.logged(1, disks);
        world.memories.insert(S1, Some(copy(1)));
        world.answered(1, 0);
        world.assert_found(expected);
    }
}

#[test]
fn a_lost_disk_excuses_a_former_member() {
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1, S2]);
    world.kill(S2);
    world.membership.in_sync.remove(&S2);
    world.answered(1, 1);
    world.assert_found(NOTHING);
}

#[test]
fn an_asynchronous_primary_needs_no_acks_until_it_is_back_in_sync() {
    let mut world = with_policy(goes_async);
    world.logged(1, &[S1]);
    world.answered(1, 0);
    world.assert_found(FAULT);

    let mut world = with_policy(goes_async);
    world.emit(EventKind::WentAsync { server: S1, group: GROUP });
    world.logged(1, &[S1]);
    world.answered(1, 0);
    world.assert_found(NOTHING);
    world.emit(EventKind::BackInSync { server: S1, group: GROUP });
    world.logged(2, &[S1]);
    world.answered(2, 0);
    world.assert_found(FAULT);
}

#[test]
fn a_repeated_request_may_have_been_acknowledged_asynchronously() {
    let mut world = with_policy(goes_async);
    world.logged(1, &[S1]);
    world.ack_received(1);
    world.assert_found(NOTHING);
}

#[test]
fn writes_logged_before_an_operator_intervenes_are_not_checked() {
    let by_hand = EventKind::Promoted { server: S1, group: GROUP, epoch: Epoch(1), index: 0, by_hand: true };
    let policy_change =
        EventKind::PolicyChanged { changes: vec![PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(1)))] };
    for intervention in [by_hand, policy_change] {
        let mut world = with_acks(Acks::Count(1));
        world.logged(1, &[S1]);
        world.emit(intervention);
        world.answered(1, 1);
        world.assert_found(NOTHING);
        world.logged(2, &[S1]);
        world.answered(2, 1);
        world.assert_found(FAULT);
    }
}

#[test]
fn a_repeated_request_is_not_checked_after_a_policy_change() {
    let mut world = with_acks(Acks::Count(1));
    world.on_disk(S1, 1);
    world.emit(EventKind::PolicyChanged {
        changes: vec![PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(1)))],
    });
    world.logged(2, &[S1]);
    world.ack_received(2);
    world.assert_found(NOTHING);
}

#[test]
fn without_fencing_a_replica_may_have_lost_what_it_acknowledged() {
    let mut world = with_policy(|policy| policy.primary_replica.fencing = false);
    world.logged(1, &[S1]);
    world.answered(1, 1);
    world.assert_found(NOTHING);
    world.logged(2, &[S1]);
    world.answered(2, 0);
    world.assert_found(FAULT);
}

#[test]
fn an_acknowledged_write_needs_min_in_sync_copies() {
    let least_two = || {
        let mut world =
            with_policy(|policy| (policy.primary_replica.acks, policy.primary_replica.min_in_sync) = (Acks::All, 2));
        world.membership.in_sync = BTreeSet::from([S1, S2]);
        world
    };
    let mut world = least_two();
    world.logged(1, &[S1, S2]);
    world.answered(1, 1);
    world.assert_found(NOTHING);

    let mut world = least_two();
    world.logged(1, &[S1, S2]);
    world.kill(S2);
    world.answered(1, 1);
    world.assert_found(NOTHING);

    // An update that was only received need not be stored anywhere.
    let mut world = least_two();
    world.policy.primary_replica.ack_when = AckWhen::Received;
    world.logged(1, &[S1]);
    world.answered(1, 1);
    world.assert_found(NOTHING);

    let mut world = least_two();
    goes_async(&mut world.policy);
    world.emit(EventKind::WentAsync { server: S1, group: GROUP });
    world.logged(1, &[S1]);
    world.answered(1, 0);
    world.assert_found(NOTHING);
}

#[test]
fn an_in_sync_server_may_lack_an_update_only_if_it_will_not_be_promoted() {
    let lacks = |change: fn(&mut FakeWorld)| {
        let mut world = with_acks(Acks::All);
        world.logged(1, &[S1, S2]);
        change(&mut world);
        world.answered(1, 1);
        world
    };
    lacks(|_| ()).assert_found(FAULT);
    lacks(|world| world.kill(S3)).assert_found(NOTHING);
    lacks(|world| world.with_new_disk = BTreeSet::from([S3])).assert_found(NOTHING);
    lacks(|world| world.membership.primary = Some(S2)).assert_found(NOTHING);
    lacks(|world| world.membership.in_sync = BTreeSet::from([S1, S2])).assert_found(NOTHING);
}

#[test]
fn an_ack_to_a_client_that_gave_up_is_not_checked() {
    let operation = OperationId(1);
    let kind = OperationKind::Write;
    let version = Version(1);
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1]);
    world.emit(EventKind::OperationUnknown { operation, client: CLIENT, kind, file: FILE });
    let server = S1;
    let group = GROUP;
    let file = FILE;
    world.emit(EventKind::UpdateAnswered { server, group, file, version, operation, acks: 1 });
    world.assert_found(NOTHING);
    // A timeout is not a refusal either, so the update may still be logged again.
    world.emit(EventKind::UpdateLogged { server, group, file, version, operation, epoch: Epoch(2), index: 2 });
    world.assert_found(NOTHING);
}
