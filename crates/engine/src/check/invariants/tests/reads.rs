//! What readers are promised, and when that ends.

use super::made_up::{CLIENT, FILE, GROUP, MadeUp, S1, S2, S3};
use crate::check::invariants::{Invariant, VIOLATIONS_LIMIT};
use crate::event::{EventKind, OperationKind};
use crate::replication::primary_replica::{SettingChange, Settings};
use crate::replication::{
    AckWhen, Acks, ControlChange, ControlPolicy, Epoch, Policy, PolicyChange, ProtocolKind, chain,
};
use crate::sim::{OperationId, ServerId, Span};

const GOES_BACK: &[Invariant] = &[Invariant::ReadsNeverGoBack];
const NOTHING: &[Invariant] = &[];

fn with_lease(acks: Acks, has_lease: bool) -> MadeUp {
    MadeUp::new(Policy {
        control: ControlPolicy { read_lease: has_lease.then_some(Span::from_millis(100)), ..ControlPolicy::default() },
        primary_replica: Settings { acks, ..Settings::default() },
        ..Policy::default()
    })
}

/// A read finds version 2, something happens, and the next read finds version 1.
fn reads_around(mut world: MadeUp, between: EventKind) -> MadeUp {
    world.on_disk(S1, 1);
    world.on_disk(S2, 1);
    world.reads(10, 2);
    world.happens(between);
    world.reads(11, 1);
    world
}

#[test]
fn a_crash_takes_back_what_was_shown_only_where_acks_come_from_memory() {
    for (ack_when, expected) in
        [(AckWhen::InMemory, NOTHING), (AckWhen::OnDisk, GOES_BACK), (AckWhen::Applied, GOES_BACK)]
    {
        let world =
            MadeUp::new(Policy { primary_replica: Settings { ack_when, ..Settings::default() }, ..Policy::default() });
        reads_around(world, EventKind::ServerCrashed { server: S1, unsynced: true }).assert_found(expected);
    }
}

#[test]
fn a_clock_that_is_set_off_ends_what_rests_on_a_lease() {
    for (has_lease, expected) in [(true, NOTHING), (false, GOES_BACK)] {
        let skewed = EventKind::ClockSkewed { server: S1, offset_us: 1_000, drift_ppm: 0 };
        reads_around(with_lease(Acks::All, has_lease), skewed).assert_found(expected);
    }
}

#[test]
fn a_lost_disk_excuses_one_read_and_all_later_ones_where_a_lease_rests_on_a_number_of_disks() {
    for (acks, has_lease, expected) in
        [(Acks::All, true, GOES_BACK), (Acks::Count(1), false, GOES_BACK), (Acks::Count(1), true, NOTHING)]
    {
        let mut world = reads_around(with_lease(acks, has_lease), EventKind::ServerKilled { server: S2 });
        world.assert_found(NOTHING);
        world.reads(12, 2);
        world.reads(13, 1);
        world.assert_found(expected);
    }
}

#[test]
fn a_replaced_primary_may_answer_once_clocks_are_off_and_the_current_one_always() {
    let replaced = (S1, Epoch(1));
    for (is_skewed, reader, expected) in
        [(false, replaced, &[Invariant::LeasesHold][..]), (true, replaced, NOTHING), (false, (S2, Epoch(2)), NOTHING)]
    {
        let mut world = with_lease(Acks::All, true);
        world.on_disk(S1, 1);
        world.on_disk(S2, 1);
        world.readers.extend([reader]);
        if is_skewed {
            world.happens(EventKind::ClockSkewed { server: S1, offset_us: 1_000, drift_ppm: 0 });
        }
        world.becomes_primary(S2, 2);
        world.assert_found(expected);
    }
}

#[test]
fn what_was_asked_for_before_checksums_were_checked_may_be_corrupt() {
    let read = |operation| EventKind::OperationStarted {
        operation: OperationId(operation),
        client: CLIENT,
        kind: OperationKind::Read,
        file: FILE,
    };
    let mut world = MadeUp::new(Policy {
        control: ControlPolicy { checksums: false, ..ControlPolicy::default() },
        ..Policy::default()
    });
    world.on_disk(S1, 1);
    world.happens(read(9));
    world.policy.control.checksums = true;
    world.happens(EventKind::PolicyChanged { changes: vec![PolicyChange::Control(ControlChange::Checksums(true))] });
    world.happens(read(10));
    world.finds(OperationId(9), 1, true);
    world.assert_found(NOTHING);
    world.finds(OperationId(10), 1, true);
    world.assert_found(&[Invariant::CorruptIsNotServed]);

    // Another change excuses nothing where checksums were checked before.
    let mut world = MadeUp::new(Policy::default());
    world.on_disk(S1, 1);
    world.happens(read(9));
    world.happens(EventKind::PolicyChanged {
        changes: vec![PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::All))],
    });
    world.finds(OperationId(9), 1, true);
    world.assert_found(&[Invariant::CorruptIsNotServed]);
}

#[test]
fn reads_may_go_back_after_a_promotion_by_hand_and_after_a_change_of_what_is_promised() {
    let by_hand = |by_hand| EventKind::Promoted { server: S3, group: GROUP, epoch: Epoch(1), index: 0, by_hand };
    let changed = |change| EventKind::PolicyChanged { changes: vec![change] };
    for (between, expected) in [
        (by_hand(true), NOTHING),
        (by_hand(false), GOES_BACK),
        (changed(PolicyChange::PrimaryReplica(SettingChange::Fencing(true))), NOTHING),
        (changed(PolicyChange::PrimaryReplica(SettingChange::Window(4))), GOES_BACK),
    ] {
        reads_around(with_lease(Acks::All, true), between).assert_found(expected);
    }
}

/// A chain whose members answer any reader, or don't.
fn chain_of(apportioned_reads: bool) -> MadeUp {
    let chain = chain::Settings { apportioned_reads, ..chain::Settings::default() };
    let mut world = MadeUp::new(Policy { files: ProtocolKind::Chain(()), chain, ..Policy::default() });
    world.from_anywhere = [10, 12, 14].map(OperationId).into();
    world
}

#[test]
fn reads_from_any_server_go_back_only_where_nobody_promises_that_they_do_not() {
    for (apportioned_reads, expected) in [(false, NOTHING), (true, GOES_BACK)] {
        let mut world = chain_of(apportioned_reads);
        world.reads(11, 2);
        world.reads(12, 1);
        world.assert_found(expected);
    }
    // What they have shown is shown to those who ask the primary, too.
    let mut world = chain_of(true);
    world.reads(10, 2);
    world.reads(11, 1);
    world.assert_found(GOES_BACK);
}

#[test]
fn who_was_taken_out_and_does_not_know_it_may_answer_with_what_it_had() {
    let in_sync = |servers: &[ServerId]| EventKind::InSyncChanged { group: GROUP, servers: servers.to_vec() };
    let started = |operation| EventKind::OperationStarted {
        operation: OperationId(operation),
        client: CLIENT,
        kind: OperationKind::Read,
        file: FILE,
    };
    let mut world = chain_of(true);
    world.reads(11, 2);
    world.happens(started(12));
    world.happens(in_sync(&[S1, S2]));
    world.finds(OperationId(12), 1, false);
    world.reads(14, 1);
    world.assert_found(NOTHING);
    world.reads(13, 1);
    world.assert_found(GOES_BACK);
    // Once it is back it has heard what it missed.
    let mut world = chain_of(true);
    world.reads(11, 2);
    world.happens(in_sync(&[S1, S2]));
    world.happens(in_sync(&[S1, S2, S3]));
    world.reads(14, 1);
    world.assert_found(GOES_BACK);
}

/// A client may ask for a file before the coordinator has decided who is in its group.
#[test]
fn who_was_in_a_group_at_first_is_known_when_it_is_taken_out() {
    let mut world = chain_of(true);
    let all = core::mem::take(&mut world.membership.in_sync);
    world.reads(9, 1);
    world.membership.in_sync = all;
    world.becomes_primary(S1, 1);
    world.reads(11, 2);
    world.happens(EventKind::InSyncChanged { group: GROUP, servers: vec![S1, S2] });
    world.reads(14, 1);
    world.assert_found(NOTHING);
}

#[test]
fn only_the_first_violations_are_remembered() {
    let mut world = MadeUp::new(Policy::default());
    for operation in 0..=VIOLATIONS_LIMIT as u64 {
        world.finds(OperationId(operation), 1, true);
    }
    assert_eq!(world.checker.violations().len(), VIOLATIONS_LIMIT);
}

#[test]
fn only_a_tail_that_was_out_of_the_chain_during_a_read_may_answer_with_an_older_version() {
    let in_sync = |servers: &[ServerId]| EventKind::InSyncChanged { group: GROUP, servers: servers.to_vec() };
    let read = OperationId(13);
    let started =
        || EventKind::OperationStarted { operation: read, client: CLIENT, kind: OperationKind::Read, file: FILE };
    for (between, server, expected) in [
        (vec![started()], S3, NOTHING),
        (vec![started()], S2, GOES_BACK),
        (vec![started(), in_sync(&[S1, S2, S3])], S3, NOTHING),
        (vec![in_sync(&[S1, S2, S3]), started()], S3, GOES_BACK),
    ] {
        let mut world = chain_of(false);
        world.reads(11, 2);
        world.happens(in_sync(&[S1, S2]));
        for event in between {
            world.happens(event);
        }
        world.finds_at(server, read, 1);
        world.assert_found(expected);
    }
}
