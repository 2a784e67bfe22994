//! Manual failover: which groups wait for an operator, and which groups a promotion applies to.

use super::lab::{GROUP, Lab, S1, S2, S3, S4, everyone, rules, with_data};
use super::laws::Cause;
use crate::replication::coordinator::{CoordinatorNote, FailoverReason};
use crate::replication::{Acks, Epoch, Failover, GroupPlacement, Policy};
use crate::sim::{GroupId, ServerId};

fn manual_failover() -> Policy {
    rules(Acks::All, Failover::Manual)
}

fn add_group(lab: &mut Lab, number: u16, servers: &[ServerId]) -> GroupId {
    let spec = with_data(GroupPlacement::Fixed(servers.to_vec()));
    lab.input(Cause::Configured, |node, now, out| node.add_group(now, GroupId(number), spec, out));
    GroupId(number)
}

fn primary_of(lab: &Lab, group: GroupId) -> Option<ServerId> {
    if lab.node.is_electing(group) { None } else { lab.membership_of(group).primary }
}

#[test]
fn a_promotion_applies_to_the_waiting_groups_of_the_server() {
    let mut lab = Lab::new(manual_failover(), 3, everyone());
    let both = add_group(&mut lab, 2, &[S1, S2]);
    let other = add_group(&mut lab, 3, &[S1, S3]);
    let quiet = add_group(&mut lab, 4, &[S3, S2]);
    lab.run(100);
    assert_eq!(primary_of(&lab, quiet), Some(S3));
    lab.server(S1).is_heard = false;
    lab.run(1_000);
    let waits = |lab: &Lab| [GROUP, both, other, quiet].map(|group| lab.node.waits_for_operator(group));
    assert_eq!(waits(&lab), [true, true, true, false]);
    lab.promote(S2);
    lab.run(200);
    assert_eq!(waits(&lab), [false, false, true, false]);
    let primaries = [GROUP, both, quiet].map(|group| primary_of(&lab, group));
    assert_eq!(primaries, [Some(S2), Some(S2), Some(S3)]);
    // A promotion always applies to the main group.
    lab.promote(S3);
    lab.run(200);
    let primaries = [GROUP, both, other, quiet].map(|group| primary_of(&lab, group));
    assert_eq!(primaries, [Some(S3), Some(S2), Some(S3), Some(S3)]);
}

#[test]
fn a_promotion_overrides_only_a_stalled_election() {
    for (waited_ms, ends) in [(50, false), (150, true)] {
        let mut lab = Lab::new(rules(Acks::Count(1), Failover::Automatic), 3, everyone());
        let second = add_group(&mut lab, 2, &[S1, S2, S3]);
        lab.run(100);
        for server in [S1, S3] {
            lab.server(server).is_heard = false;
        }
        while !lab.node.is_electing(second) {
            lab.run(25);
        }
        lab.run(waited_ms);
        lab.promote(S2);
        lab.run(25);
        assert_eq!(lab.primary(), Some(S2));
        assert_eq!(primary_of(&lab, second).is_some(), ends, "after {waited_ms} ms");
    }
}

#[test]
fn a_primary_that_is_reachable_again_resumes_without_an_operator() {
    let mut lab = Lab::new(manual_failover(), 3, everyone());
    lab.server(S1).is_heard = false;
    lab.run(1_000);
    assert!(lab.node.waits_for_operator(GROUP));
    let silent = CoordinatorNote::WaitsForOperator { primary: S1, reason: FailoverReason::Silent };
    assert_eq!(lab.count_notes(|note| *note == silent), 1);
    lab.server(S1).is_heard = true;
    lab.run(100);
    assert!(!lab.node.waits_for_operator(GROUP));
    assert_eq!((lab.primary(), lab.membership().epoch), (Some(S1), Epoch(1)));
}

/// The coordinator has seen it restart, but has no promise from it, so it may still resume.
#[test]
fn a_flapping_primary_is_reported_to_the_operator_once() {
    let mut lab = Lab::new(manual_failover(), 3, everyone());
    lab.server(S1).restart(false);
    lab.server(S1).promises = false;
    lab.run(100);
    for is_heard in [false, true, false] {
        lab.server(S1).is_heard = is_heard;
        lab.run(500);
    }
    let silent = CoordinatorNote::WaitsForOperator { primary: S1, reason: FailoverReason::Silent };
    assert_eq!((lab.node.waits_for_operator(GROUP), lab.count_notes(|note| *note == silent)), (true, 1));
}

/// It starts a new epoch, and the coordinator waits for its promise however long that takes.
#[test]
fn a_primary_that_restarts_with_its_disk_resumes() {
    let mut lab = Lab::new(manual_failover(), 3, everyone());
    lab.server(S1).restart(false);
    lab.server(S1).promises = false;
    lab.run(2_000);
    assert_eq!(lab.primary(), None);
    lab.server(S1).promises = true;
    lab.run(100);
    assert_eq!((lab.primary(), lab.membership().epoch), (Some(S1), Epoch(2)));
}

#[test]
fn switching_to_automatic_failover_ends_the_wait_for_an_operator() {
    let mut lab = Lab::new(manual_failover(), 3, everyone());
    lab.server(S1).restart(true);
    lab.run(1_000);
    assert!(lab.node.waits_for_operator(GROUP) && lab.primary().is_none());
    let reason = CoordinatorNote::WaitsForOperator { primary: S1, reason: FailoverReason::DiskLost };
    assert_eq!(lab.count_notes(|note| *note == reason), 1);
    lab.policy = Policy::default();
    lab.input(Cause::Configured, |node, now, out| node.set_policy(now, &Policy::default(), out));
    lab.run(100);
    assert_eq!((lab.primary(), lab.node.waits_for_operator(GROUP)), (Some(S2), false));
}

/// The server that an operator named is removed before it has promised.
#[test]
fn removing_the_named_server_returns_the_choice_to_the_operator() {
    let mut lab = Lab::new(manual_failover(), 3, everyone());
    lab.server(S1).restart(true);
    lab.run(500);
    lab.server(S3).promises = false;
    lab.promote(S3);
    lab.run(500);
    assert!(lab.node.is_electing(GROUP) && !lab.node.waits_for_operator(GROUP));
    lab.remove(S3);
    lab.run(500);
    assert!(lab.node.waits_for_operator(GROUP) && lab.primary().is_none());
    lab.promote(S2);
    lab.run(100);
    assert_eq!(lab.primary(), Some(S2));
}

#[test]
fn the_named_server_is_still_awaited_when_another_is_removed() {
    let mut lab = Lab::new(manual_failover(), 4, everyone());
    lab.server(S3).promises = false;
    lab.promote(S3);
    lab.run(100);
    lab.remove(S4);
    lab.run(500);
    assert_eq!((lab.node.is_electing(GROUP), lab.primary()), (true, None));
    lab.server(S3).promises = true;
    lab.run(100);
    assert_eq!(lab.primary(), Some(S3));
}

/// The named server is removed while the old primary is still available, so the old primary resumes.
#[test]
fn removing_the_named_server_restores_the_old_primary() {
    let mut lab = Lab::new(manual_failover(), 3, everyone());
    lab.server(S3).promises = false;
    lab.promote(S3);
    lab.run(500);
    lab.remove(S3);
    lab.run(500);
    assert_eq!(lab.primary(), Some(S1));
}
