//! How long an acknowledged write must stay durable, and what ends the guarantee.

use std::collections::BTreeSet;

use super::made_up::{FILE, FakeWorld, GROUP, S1, S2, S3, copy, with_acks};
use crate::check::invariants::Invariant;
use crate::event::EventKind;
use crate::replication::primary_replica::{SettingChange, Settings};
use crate::replication::{Acks, ControlPolicy, Copy, Epoch, Policy, PolicyChange, Version};
use crate::sim::ServerId;

const LOST: &[Invariant] = &[Invariant::AcknowledgedIsKept];
const NOTHING: &[Invariant] = &[];

/// A world in which S1 has acknowledged version 1, which these servers have.
fn acknowledged(acks: Acks, servers: &[ServerId]) -> FakeWorld {
    let mut world = with_acks(acks);
    world.logged(1, servers);
    world.answered(1, servers.len() - 1);
    world.assert_found(NOTHING);
    world
}

fn restarted(server: ServerId) -> EventKind {
    EventKind::ServerRestarted { server, with_empty_disk: false }
}

fn promoted(server: ServerId, epoch: u64, by_hand: bool) -> EventKind {
    EventKind::Promoted { server, group: GROUP, epoch: Epoch(epoch), index: 0, by_hand }
}

fn in_sync(servers: &[ServerId]) -> EventKind {
    EventKind::InSyncChanged { group: GROUP, servers: servers.to_vec() }
}

impl FakeWorld {
    /// Clears all disks, and restarts a server to trigger the check.
    #[track_caller]
    fn assert_found_after_total_loss(&mut self, starting: ServerId, expected: &[Invariant]) {
        self.disks.clear();
        self.emit(restarted(starting));
        self.assert_found(expected);
    }

    fn rots(&mut self, server: ServerId) {
        let copy = self.disks.remove(&server).expect("it has a copy");
        let content = copy.content.map(|content| content.with_flipped_bit(3));
        self.disks.insert(server, Copy { content, ..copy });
        self.emit(EventKind::CopyRotted { server, file: FILE, version: Version(1) });
    }
}

#[test]
fn all_disks_that_one_step_loses_count_against_the_guarantee() {
    for (holders, expected) in [(&[S1, S2][..], NOTHING), (&[S1, S2, S3], LOST)] {
        let mut world = acknowledged(Acks::Count(holders.len() - 1), holders);
        world.disks.clear();
        world.emit_in_one_step(None, [S1, S2].map(|server| EventKind::ServerRemoved { server }).to_vec());
        world.assert_found(expected);
    }
}

#[test]
fn every_event_that_can_reveal_a_loss_triggers_the_check() {
    let events = [
        restarted(S1),
        EventKind::GroupDropped { server: S2, group: GROUP },
        EventKind::CopyRotted { server: S1, file: FILE, version: Version(1) },
        EventKind::RotRepaired { server: S1, file: FILE, from: S2 },
    ];
    for event in events {
        let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
        world.disks.clear();
        world.emit(event.clone());
        world.assert_found(LOST);
        // The loss is reported only once.
        world.emit(event);
        world.assert_found(LOST);
    }
    let mut world = acknowledged(Acks::All, &[S1, S2, S3]);
    world.assert_found_after_total_loss(S1, LOST);
}

#[test]
fn a_primary_that_lacks_a_write_is_reported_once() {
    let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
    world.emit(EventKind::Suspected { server: S1 });
    world.becomes_primary(S3, 2);
    world.assert_found(LOST);
    world.emit(EventKind::Suspected { server: S3 });
    world.becomes_primary(S3, 3);
    world.assert_found(LOST);
}

#[test]
fn late_news_of_a_primary_and_one_with_a_corrupt_copy_lose_nothing() {
    let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
    world.emit(EventKind::Suspected { server: S1 });
    world.emit(promoted(S2, 3, false));
    world.becomes_primary(S3, 2);
    world.assert_found(NOTHING);

    let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
    world.rots(S2);
    world.emit(EventKind::Suspected { server: S1 });
    world.becomes_primary(S2, 2);
    world.assert_found(NOTHING);
}

#[test]
fn corruption_counts_as_a_lost_disk_from_logging_until_repair() {
    // One of two copies is corrupted before the ack, and the other is lost after it.
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1, S2]);
    world.rots(S1);
    world.answered(1, 1);
    world.kill(S2);
    world.assert_found(NOTHING);

    for (is_repaired, expected) in [(true, LOST), (false, NOTHING)] {
        let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
        world.rots(S1);
        if is_repaired {
            world.disks.insert(S1, copy(1));
        }
        world.kill(S2);
        world.emit(EventKind::Suspected { server: S1 });
        world.becomes_primary(S3, 2);
        world.assert_found(expected);
    }

    // The disk is repaired, but the copy in memory is still corrupt.
    let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
    world.rots(S1);
    let corrupt = world.disks.insert(S1, copy(1));
    world.memories.insert(S1, corrupt);
    world.kill(S2);
    world.emit(EventKind::Suspected { server: S1 });
    world.becomes_primary(S3, 2);
    world.assert_found(NOTHING);
}

#[test]
fn one_corrupt_copy_is_no_excuse_for_the_loss_of_the_other() {
    let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
    world.disks.remove(&S2);
    world.rots(S1);
    world.assert_found(LOST);
}

#[test]
fn where_one_in_sync_server_is_enough_damage_on_all_of_them_ends_the_promise() {
    let mut world = acknowledged(Acks::All, &[S1, S2, S3]);
    for server in [S1, S2, S3] {
        world.rots(server);
    }
    world.assert_found(NOTHING);
}

#[test]
fn a_corrupt_full_copy_destroys_a_good_one_only_without_checksums() {
    let with_rot = |checksums| {
        let mut world = FakeWorld::new(Policy {
            control: ControlPolicy { checksums, ..ControlPolicy::default() },
            primary_replica: Settings { acks: Acks::Count(1), ..Settings::default() },
            ..Policy::default()
        });
        world.logged(1, &[S1, S2]);
        world.answered(1, 1);
        world.rots(S1);
        world
    };
    for (checksums, expected) in [(true, LOST), (false, NOTHING)] {
        let mut world = with_rot(checksums);
        world.disks.insert(S2, world.disks[&S1].clone());
        world.emit(EventKind::FullCopyTaken { server: S2, group: GROUP, files: 1 });
        world.emit(restarted(S2));
        world.assert_found(expected);
    }
    // An intact full copy excuses nothing.
    let mut world = with_rot(false);
    world.emit(EventKind::FullCopyTaken { server: S2, group: GROUP, files: 1 });
    world.assert_found_after_total_loss(S2, LOST);
}

#[test]
fn a_single_copy_survives_crashes_and_no_lost_disk() {
    let single = || {
        let mut world = with_acks(Acks::All);
        world.is_one_copy = true;
        world.logged(1, &[S1]);
        world.answered(1, 0);
        world
    };
    let mut world = single();
    world.kill(S1);
    world.assert_found(NOTHING);
    let mut world = single();
    world.assert_found_after_total_loss(S1, LOST);
}

#[test]
fn a_server_that_left_the_in_sync_set_does_not_count() {
    let mut world = with_acks(Acks::All);
    world.membership.in_sync = BTreeSet::from([S1]);
    world.emit(in_sync(&[S1]));
    world.logged(1, &[S1]);
    world.answered(1, 0);
    world.kill(S1);
    world.emit(restarted(S2));
    world.assert_found(NOTHING);
}

#[test]
fn a_server_whose_disk_was_lost_counts_again_once_it_has_caught_up() {
    for (has_copy, expected) in [(true, LOST), (false, NOTHING)] {
        let mut world = acknowledged(Acks::All, &[S1, S2, S3]);
        world.kill(S2);
        world.emit(in_sync(&[S1, S3]));
        world.emit(EventKind::FullCopyTaken { server: S2, group: GROUP, files: 1 });
        if has_copy {
            world.disks.insert(S2, copy(1));
        }
        world.emit(in_sync(&[S1, S2, S3]));
        world.kill(S1);
        world.kill(S3);
        world.assert_found(NOTHING);
        world.assert_found_after_total_loss(S2, expected);
    }
}

#[test]
fn a_write_that_overwrites_an_unseen_acknowledged_one_is_detected() {
    let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
    world.logged(2, &[S1, S2]);
    world.answered(2, 1);
    world.assert_found(NOTHING);
    world.logged(3, &[S1, S2]);
    world.lost_count = 1;
    world.answered(3, 1);
    world.assert_found(LOST);
    // The same loss is not reported again.
    world.logged(4, &[S1, S2]);
    world.answered(4, 1);
    world.assert_found(LOST);
}

#[test]
fn a_primary_that_was_replaced_must_not_acknowledge_what_is_lost_already() {
    let late = |lost_count, between: &[EventKind]| {
        let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
        for kind in between {
            world.emit(kind.clone());
        }
        world.logged(2, &[S1, S2]);
        world.lost_count = lost_count;
        world.answered_late(2, 1);
        world
    };
    late(0, &[]).assert_found(NOTHING);
    late(1, &[promoted(S2, 1, true)]).assert_found(NOTHING);
    // The disks that were lost before it was logged are no excuse.
    let killed = [S1, S2].map(|server| EventKind::ServerKilled { server });
    let copied = [S1, S2].map(|server| EventKind::FullCopyTaken { server, group: GROUP, files: 1 });
    late(1, &[killed, copied].concat()).assert_found(LOST);
    let mut world = late(1, &[]);
    world.assert_found(LOST);
    // The same loss is not reported again.
    world.logged(3, &[S1, S2]);
    world.answered_late(3, 1);
    world.assert_found(LOST);
}

#[test]
fn a_manual_promotion_voids_earlier_writes_and_those_of_earlier_primaries() {
    // Logged before, answered after.
    let mut world = with_acks(Acks::Count(1));
    world.logged(1, &[S1, S2]);
    world.emit(promoted(S1, 1, true));
    world.answered(1, 1);
    world.assert_found_after_total_loss(S1, NOTHING);
    // Logged afterwards by the primary of epoch 1. The manual promotion was for that epoch, or for a later one.
    for (epoch, expected) in [(1, LOST), (2, NOTHING)] {
        let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
        world.emit(promoted(S1, epoch, true));
        world.logged(2, &[S1, S2]);
        world.answered(2, 1);
        world.assert_found_after_total_loss(S1, expected);
    }
}

#[test]
fn a_policy_change_voids_earlier_writes_and_those_of_primaries_being_replaced() {
    let changed = |change| EventKind::PolicyChanged { changes: vec![change] };
    let acks = changed(PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(1))));
    for (change, expected) in
        [(acks.clone(), NOTHING), (changed(PolicyChange::PrimaryReplica(SettingChange::Window(4))), LOST)]
    {
        let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
        world.emit(change);
        world.assert_found_after_total_loss(S1, expected);
    }
    for (is_searched, expected) in [(false, LOST), (true, NOTHING)] {
        let mut world = acknowledged(Acks::Count(1), &[S1, S2]);
        if is_searched {
            world.emit(EventKind::ElectionStarted { group: GROUP, epoch: Epoch(2), only: None });
        }
        world.emit(acks.clone());
        world.logged(2, &[S1, S2]);
        world.answered(2, 1);
        world.assert_found_after_total_loss(S1, expected);
    }
}

#[test]
fn truncations_and_full_copies_are_not_holes() {
    let mut world = with_acks(Acks::All);
    for index in 1..=3 {
        world.on_disk(S1, index);
    }
    world.emit(EventKind::Truncated { server: S1, group: GROUP, from_index: 2, count: 2 });
    world.on_disk(S1, 2);
    world.emit(EventKind::FullCopyTaken { server: S1, group: GROUP, files: 1 });
    world.on_disk(S1, 81);
    // A file with one copy has no log.
    world.on_disk(S2, 0);
    world.on_disk(S2, 0);
    world.assert_found(NOTHING);
}

#[test]
fn removing_a_server_may_rely_on_one_whose_disk_loss_is_undetected() {
    let mut world = acknowledged(Acks::Count(1), &[S1, S3]);
    world.with_new_disk = BTreeSet::from([S2]);
    world.emit(EventKind::Trimmed { server: S3, group: GROUP });
    world.assert_found(NOTHING);
}
