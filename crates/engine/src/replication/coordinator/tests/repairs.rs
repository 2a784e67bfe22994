//! Lost copies are recreated on other servers, a few at a time.

use std::collections::BTreeSet;

use super::lab::{Lab, S1, S2, with_data};
use super::laws::Cause;
use crate::replication::coordinator::CoordinatorNote;
use crate::replication::{GroupPlacement, Policy};
use crate::sim::{GroupId, ServerId};

const GROUPS: core::ops::RangeInclusive<u16> = 1..=20;

/// Five servers, and twenty groups of the ring with two copies each.
fn ring() -> Lab {
    let mut lab = Lab::without_groups(Policy::default(), 5);
    for shard in GROUPS {
        let spec = with_data(GroupPlacement::Ring { shard, factor: 2 });
        // The invariants are checked only for groups with a fixed placement.
        lab.input(Cause::Configured, |node, now, out| node.add_group(now, GroupId(100 + shard), spec, out));
    }
    lab.run(100);
    lab
}

fn groups() -> impl Iterator<Item = GroupId> {
    GROUPS.map(|shard| GroupId(100 + shard))
}

fn members(lab: &Lab, group: GroupId) -> BTreeSet<ServerId> {
    lab.membership_of(group).in_sync.clone()
}

fn joining(lab: &Lab) -> usize {
    groups().map(|group| lab.membership_of(group).joining.len()).sum()
}

#[test]
fn copies_of_a_silent_server_are_recreated_two_at_a_time_and_trimmed_when_it_returns() {
    let mut lab = ring();
    let assignments: Vec<BTreeSet<ServerId>> = groups().map(|group| members(&lab, group)).collect();
    assert!(assignments.iter().all(|home| home.len() == 2));
    let lost = assignments.iter().filter(|home| home.contains(&S2)).count();
    assert!(lost > 4, "S2 is a member of {lost} groups");
    lab.server(S2).is_heard = false;
    lab.run(1_000);
    assert_eq!(joining(&lab), 0, "it may come back soon");
    assert!(!lab.has_note(&CoordinatorNote::GivenUp(S2)));
    lab.run(500);
    assert!(lab.has_note(&CoordinatorNote::GivenUp(S2)));
    assert_eq!(joining(&lab), 2, "the limit on concurrent repairs");
    while joining(&lab) > 0 {
        for group in groups() {
            lab.primary_reports(group);
            assert!(joining(&lab) <= 2);
        }
    }
    assert_eq!(lab.count_notes(|note| matches!(note, CoordinatorNote::RepairStarted { .. })), lost);
    for group in groups() {
        let members = members(&lab, group);
        assert!(members.len() == 2 && !members.contains(&S2), "{group}: {members:?}");
    }

    // It returns with its disk and catches up, after which the replacements may leave.
    lab.server(S2).is_heard = true;
    for _ in 0..60 {
        lab.run(100);
        groups().for_each(|group| lab.primary_reports(group));
    }
    let now: Vec<BTreeSet<ServerId>> = groups().map(|group| members(&lab, group)).collect();
    assert_eq!(now, assignments);
}

/// A server that returns before it is given up keeps its place.
#[test]
fn a_briefly_silent_server_is_not_replaced() {
    let mut lab = ring();
    lab.server(S1).is_heard = false;
    lab.run(700);
    lab.server(S1).is_heard = true;
    lab.run(2_000);
    assert_eq!(lab.count_notes(|note| matches!(note, CoordinatorNote::GivenUp(_))), 0);
}
