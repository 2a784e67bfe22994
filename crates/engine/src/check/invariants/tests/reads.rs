//! The guarantees for reads, and what ends them.

use super::made_up::{CLIENT, FILE, FakeWorld, GROUP, S1, S2, S3};
use crate::check::invariants::{Invariant, VIOLATIONS_LIMIT};
use crate::event::{EventKind, OperationKind};
use crate::replication::primary_replica::{SettingChange, Settings};
use crate::replication::{
    AckWhen, Acks, ControlChange, ControlPolicy, Epoch, Policy, PolicyChange, ProtocolKind, chain,
};
use crate::sim::{OperationId, ServerId, Span};

const GOES_BACK: &[Invariant] = &[Invariant::ReadsNeverGoBack];
const NOTHING: &[Invariant] = &[];

fn with_lease(acks: Acks, has_lease: bool) -> FakeWorld {
    FakeWorld::new(Policy {
        control: ControlPolicy { read_lease: has_lease.then_some(Span::from_millis(100)), ..ControlPolicy::default() },
        primary_replica: Settings { acks, ..Settings::default() },
        ..Policy::default()
    })
}

/// A read finds version 2, something happens, and the next read finds version 1.
fn reads_around(mut world: FakeWorld, between: EventKind) -> FakeWorld {
    world.on_disk(S1, 1);
    world.on_disk(S2, 1);
    world.reads(10, 2);
    world.emit(between);
    world.reads(11, 1);
    world
}

#[test]
fn a_crash_excuses_an_older_read_only_with_in_memory_acks() {
    for (ack_when, expected) in
        [(AckWhen::InMemory, NOTHING), (AckWhen::OnDisk, GOES_BACK), (AckWhen::Applied, GOES_BACK)]
    {
        let world = FakeWorld::new(Policy {
            primary_replica: Settings { ack_when, ..Settings::default() },
            ..Policy::default()
        });
        reads_around(world, EventKind::ServerCrashed { server: S1, unsynced: true }).assert_found(expected);
    }
}

#[test]
fn clock_skew_voids_guarantees_that_rely_on_a_lease() {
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
            world.emit(EventKind::ClockSkewed { server: S1, offset_us: 1_000, drift_ppm: 0 });
        }
        world.becomes_primary(S2, 2);
        world.assert_found(expected);
    }
}

#[test]
fn a_read_that_started_before_checksums_were_enabled_may_be_corrupt() {
    let read = |operation| EventKind::OperationStarted {
        operation: OperationId(operation),
        client: CLIENT,
        kind: OperationKind::Read,
        file: FILE,
    };
    let mut world = FakeWorld::new(Policy {
        control: ControlPolicy { checksums: false, ..ControlPolicy::default() },
        ..Policy::default()
    });
    world.on_disk(S1, 1);
    world.emit(read(9));
    world.policy.control.checksums = true;
    world.emit(EventKind::PolicyChanged { changes: vec![PolicyChange::Control(ControlChange::Checksums(true))] });
    world.emit(read(10));
    world.finds(OperationId(9), 1, true);
    world.assert_found(NOTHING);
    world.finds(OperationId(10), 1, true);
    world.assert_found(&[Invariant::CorruptIsNotServed]);

    // An unrelated change excuses nothing if checksums were already on.
    let mut world = FakeWorld::new(Policy::default());
    world.on_disk(S1, 1);
    world.emit(read(9));
    world
        .emit(EventKind::PolicyChanged { changes: vec![PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::All))] });
    world.finds(OperationId(9), 1, true);
    world.assert_found(&[Invariant::CorruptIsNotServed]);
}

#[test]
fn reads_may_go_back_after_a_manual_promotion_or_a_change_of_guarantees() {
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

/// A chain, with or without reads from any member.
fn chain_of(apportioned_reads: bool) -> FakeWorld {
    let chain = chain::Settings { apportioned_reads, ..chain::Settings::default() };
    let mut world = FakeWorld::new(Policy { files: ProtocolKind::Chain(()), chain, ..Policy::default() });
    world.from_anywhere = [10, 12, 14].map(OperationId).into();
    world
}

#[test]
fn reads_from_any_server_must_be_monotonic_only_where_guaranteed() {
    for (apportioned_reads, expected) in [(false, NOTHING), (true, GOES_BACK)] {
        let mut world = chain_of(apportioned_reads);
        world.reads(11, 2);
        world.reads(12, 1);
        world.assert_found(expected);
    }
    // A version that any member has returned also binds reads from the primary.
    let mut world = chain_of(true);
    world.reads(10, 2);
    world.reads(11, 1);
    world.assert_found(GOES_BACK);
}

#[test]
fn a_removed_server_may_serve_stale_reads() {
    let in_sync = |servers: &[ServerId]| EventKind::InSyncChanged { group: GROUP, servers: servers.to_vec() };
    let started = |operation| EventKind::OperationStarted {
        operation: OperationId(operation),
        client: CLIENT,
        kind: OperationKind::Read,
        file: FILE,
    };
    let mut world = chain_of(true);
    world.reads(11, 2);
    world.emit(started(12));
    world.emit(in_sync(&[S1, S2]));
    world.finds(OperationId(12), 1, false);
    world.reads(14, 1);
    world.assert_found(NOTHING);
    world.reads(13, 1);
    world.assert_found(GOES_BACK);
    // A server that has rejoined has caught up.
    let mut world = chain_of(true);
    world.reads(11, 2);
    world.emit(in_sync(&[S1, S2]));
    world.emit(in_sync(&[S1, S2, S3]));
    world.reads(14, 1);
    world.assert_found(GOES_BACK);
}

/// A client may ask for a file before the coordinator has decided who is in its group.
#[test]
fn the_removal_of_an_initial_member_is_noticed() {
    let mut world = chain_of(true);
    let all = core::mem::take(&mut world.membership.in_sync);
    world.reads(9, 1);
    world.membership.in_sync = all;
    world.becomes_primary(S1, 1);
    world.reads(11, 2);
    world.emit(EventKind::InSyncChanged { group: GROUP, servers: vec![S1, S2] });
    world.reads(14, 1);
    world.assert_found(NOTHING);
}

#[test]
fn only_the_first_violations_are_remembered() {
    let mut world = FakeWorld::new(Policy::default());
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
        world.emit(in_sync(&[S1, S2]));
        for event in between {
            world.emit(event);
        }
        world.finds_at(server, read, 1);
        world.assert_found(expected);
    }
}
