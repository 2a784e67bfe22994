//! Convergence checks after faults have stopped.

use std::collections::BTreeSet;

use super::made_up::{FakeWorld, S1, S2, S3, copy, with_acks, write};
use crate::check::invariants::{Invariant, check_converged};
use crate::replication::{Acks, Copy};
use crate::sim::{Content, Span, Time};

/// The first violation after applying `change` to three servers with the same copy.
fn violation(change: impl FnOnce(&mut FakeWorld)) -> Option<String> {
    violation_about(with_acks(Acks::All), change)
}

/// Like `violation`, for an unmanaged group.
fn violation_of_peers(change: impl FnOnce(&mut FakeWorld)) -> Option<String> {
    let mut world = with_acks(Acks::All);
    world.fixed_members = vec![S1, S2, S3];
    violation_about(world, change)
}

fn violation_about(mut world: FakeWorld, change: impl FnOnce(&mut FakeWorld)) -> Option<String> {
    world.logged(1, &[S1, S2, S3]);
    change(&mut world);
    let violations = check_converged(&world, Time::ZERO);
    assert!(violations.iter().all(|violation| violation.invariant == Invariant::ReplicasConverge));
    violations.into_iter().next().map(|violation| violation.sentence)
}

fn corrupt(copy: Copy) -> Copy {
    Copy { content: copy.content.map(|content| content.with_flipped_bit(3)), ..copy }
}

#[track_caller]
fn assert_says(violation: Option<String>, expected: &str) {
    let violation = violation.unwrap_or_default();
    assert!(violation.contains(expected), "{violation:?} instead of {expected:?}");
}

#[test]
fn each_difference_is_reported() {
    assert_eq!(violation(|_| ()), None);
    assert_says(violation(|world| world.membership.primary = None), "no running primary");
    assert_says(violation(|world| world.down = BTreeSet::from([S1])), "no running primary");
    assert_says(violation(|world| world.membership.joining = BTreeSet::from([S3])), "has not caught up");
}

#[test]
fn managed_and_unmanaged_groups_are_compared_alike() {
    type Change = fn(&mut FakeWorld);
    let cases: [(Change, &str); 6] = [
        (|world| world.down = BTreeSet::from([S2]), "S2 is a member of group 0 but is not running"),
        (|world| drop(world.disks.remove(&S3)), "S3 has 0 files of group 0, but {} has 1"),
        (|world| drop(world.disks.insert(S3, copy(2))), "S3 and {} have different copies of notes.txt"),
        (
            |world| drop(world.memories.insert(S3, world.disks.remove(&S3))),
            "the copy of notes.txt on S3 differs between disk and memory",
        ),
        (
            |world| drop(world.shown.insert(S3, Some(copy(2)))),
            "S3 serves a copy of notes.txt that differs from the one in its log",
        ),
        (
            |world| {
                world.policy.control.scrub_every = Some(Span::from_millis(10));
                world.disks.insert(S3, corrupt(copy(1)));
            },
            "the copy of notes.txt on S3 is corrupt",
        ),
    ];
    assert_eq!(violation_of_peers(|_| ()), None);
    for (change, expected) in cases {
        assert_eq!(violation(change), Some(expected.replace("{}", "the primary S1")));
        assert_eq!(violation_of_peers(change), Some(expected.replace("{}", "S1")));
    }
}

#[test]
fn copies_are_the_same_if_their_write_version_and_bytes_are() {
    let differs = |other: Copy| violation(|world| drop(world.disks.insert(S3, other))).is_some();
    assert!(!differs(copy(1)));
    assert!(differs(Copy { write: write(2), ..copy(1) }));
    assert!(differs(Copy { version: copy(2).version, ..copy(1) }));
    assert!(differs(Copy { content: Some(Content::new(b"others")), ..copy(1) }));
}

#[test]
fn remaining_corruption_is_a_violation_only_with_checksums_and_scrubbing() {
    for (checksums, scrubs, expected) in [(true, true, true), (true, false, false), (false, true, false)] {
        let found = violation(|world| {
            world.policy.control.checksums = checksums;
            world.policy.control.scrub_every = scrubs.then_some(Span::from_millis(10));
            world.disks.insert(S3, corrupt(copy(1)));
        });
        assert_eq!(found.is_some_and(|sentence| sentence.contains("corrupt")), expected);
    }
    // A file that is corrupt everywhere can't be repaired.
    let everywhere = violation(|world| {
        world.policy.control.scrub_every = Some(Span::from_millis(10));
        world.disks.extend([S1, S2, S3].map(|server| (server, corrupt(copy(1)))));
    });
    assert_eq!(everywhere, None);
    // The primary's own copy may be the corrupt one.
    let at_primary = violation(|world| drop(world.disks.insert(S1, corrupt(copy(1)))));
    assert_eq!(at_primary, None);
}
