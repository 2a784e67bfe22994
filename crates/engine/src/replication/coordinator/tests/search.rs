//! Elections: which servers are asked and waited for, and what happens when too few answer.

use super::lab::{GROUP, Lab, S1, S2, S3, everyone, rules, set};
use crate::replication::coordinator::CoordinatorNote;
use crate::replication::{Acks, ControlPolicy, Epoch, Failover, MemberReport, Policy, Position};
use crate::sim::Span;

/// Three servers. S1 was the primary and is now unreachable, and S3 does not answer.
#[expect(clippy::large_types_passed_by_value, reason = "tests build the policy in place")]
fn election_without_s3(policy: Policy) -> Lab {
    let mut lab = Lab::new(policy, 3, everyone());
    lab.server(S3).promises = false;
    lab.server(S1).is_heard = false;
    run_until_election(&mut lab);
    lab
}

fn run_until_election(lab: &mut Lab) {
    while !lab.node.is_electing(GROUP) {
        lab.run(25);
        assert!(lab.now.as_micros() < 10_000_000, "no election started");
    }
}

fn fixed() -> Policy {
    rules(Acks::Count(1), Failover::Automatic)
}

#[test]
fn an_election_waits_100_ms_for_an_unresponsive_server() {
    let mut lab = election_without_s3(Policy::default());
    lab.run(75);
    assert_eq!(lab.primary(), None);
    lab.run(25);
    assert_eq!(lab.primary(), Some(S2));
    let membership = lab.membership();
    assert_eq!((&membership.in_sync, &membership.joining), (&set(&[S2]), &set(&[S3])), "nobody knows what S3 has");

    let mut lab = Lab::new(Policy::default(), 3, everyone());
    lab.server(S1).is_heard = false;
    while lab.count_notes(|note| matches!(note, CoordinatorNote::ElectionStarted { .. })) == 0 {
        lab.run(25);
    }
    assert_eq!(lab.primary(), Some(S2), "all have answered at once");
}

#[test]
fn a_stalled_election_is_reported_once_and_finishes_on_the_next_promise() {
    let mut lab = election_without_s3(fixed());
    let stalls = |lab: &Lab| lab.count_notes(|note| matches!(note, CoordinatorNote::NoCandidate { .. }));
    lab.run(75);
    assert_eq!(stalls(&lab), 0);
    lab.run(1_000);
    assert_eq!((stalls(&lab), lab.primary()), (1, None), "S1 and S3 may have an update that S2 lacks");
    lab.server(S3).promises = true;
    lab.run(25);
    assert_eq!(lab.primary(), Some(S2));
    assert_eq!(lab.membership().in_sync, set(&[S1, S2, S3]), "S1 is still a holder");
}

#[test]
fn a_promise_from_before_a_restart_is_discarded() {
    let mut lab = election_without_s3(fixed());
    lab.run(200);
    lab.server(S2).promises = false;
    lab.server(S2).restart(false);
    lab.run(200);
    lab.server(S3).promises = true;
    lab.run(200);
    assert_eq!(lab.primary(), None, "S2 may follow anyone");
    // A promise from before the restart arrives late.
    let epoch = Epoch(lab.membership().epoch.0 + 1);
    let incarnation = crate::replication::Incarnation::FIRST;
    lab.reports(S2, GROUP, MemberReport::Promise { epoch, incarnation, last: Position::default() });
    assert_eq!(lab.primary(), None);
    lab.server(S2).promises = true;
    lab.run(200);
    assert_eq!(lab.primary(), Some(S2));
}

/// S1 is the only in-sync server, and is removed. By then S3 has answered, but S2 has more updates.
#[test]
fn an_empty_in_sync_set_gives_all_servers_time_to_answer() {
    let mut lab = Lab::new(Policy::default(), 3, everyone());
    let epoch = lab.membership().epoch;
    for replica in [S2, S3] {
        lab.reports(S1, GROUP, MemberReport::Lags { epoch, replica });
    }
    assert_eq!(lab.membership().in_sync, set(&[S1]));
    lab.server(S2).last = Position { epoch, index: 5 };
    lab.server(S2).promises = false;
    lab.server(S1).is_heard = false;
    run_until_election(&mut lab);
    lab.run(500);
    assert_eq!(lab.primary(), None, "only S1 has everything");
    lab.remove(S1);
    lab.run(50);
    assert_eq!(lab.primary(), None, "S2 may be better than S3");
    lab.server(S2).promises = true;
    lab.run(25);
    assert_eq!(lab.primary(), Some(S2));
}

#[test]
fn a_refusal_with_a_newer_epoch_starts_an_election_beyond_it() {
    let mut lab = Lab::new(Policy::default(), 3, everyone());
    let epoch = lab.membership().epoch;
    lab.reports(S2, GROUP, MemberReport::Refused { current: epoch });
    assert_eq!(lab.membership().epoch, epoch, "the epoch is the current one");
    lab.reports(S2, GROUP, MemberReport::Refused { current: Epoch(epoch.0 + 5) });
    assert_eq!(lab.membership().epoch, Epoch(epoch.0 + 6));

    // During an election, only an epoch later than the election's has an effect.
    let mut lab = election_without_s3(fixed());
    let election_epoch = Epoch(lab.membership().epoch.0 + 1);
    let elections = |lab: &Lab| lab.count_notes(|note| matches!(note, CoordinatorNote::ElectionStarted { .. }));
    let before = elections(&lab);
    lab.reports(S2, GROUP, MemberReport::Refused { current: election_epoch });
    assert_eq!(elections(&lab), before);
    lab.reports(S2, GROUP, MemberReport::Refused { current: election_epoch.next() });
    assert_eq!(elections(&lab), before + 1);
    lab.server(S3).promises = true;
    lab.run(100);
    assert_eq!(lab.membership().epoch, Epoch(election_epoch.0 + 2));
}

/// A primary that may still serve reads is replaced only once its lease has expired or it has promised.
#[test]
fn a_primary_is_not_replaced_while_it_holds_a_lease() {
    let lease = Span::from_millis(1_000);
    let control = ControlPolicy { read_lease: Some(lease), ..ControlPolicy::default() };
    let policy = Policy { control, ..Policy::default() };
    let mut lab = Lab::new(policy, 3, everyone());
    let last_heard = lab.now;
    lab.server(S1).is_heard = false;
    while lab.primary() != Some(S2) {
        lab.run(25);
        assert!(lab.now.as_micros() < 5_000_000);
    }
    assert_eq!(lab.now.since(last_heard), lease);

    let mut lab = Lab::new(policy, 3, everyone());
    lab.drain(S1);
    lab.primary_reports(GROUP);
    assert_eq!(lab.primary(), Some(S2), "S1 has promised to follow");
}
