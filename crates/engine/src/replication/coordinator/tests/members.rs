//! Membership changes: members are added before others are removed, and a server that is needed never leaves.

use super::lab::{GROUP, Lab, S1, S2, S3, S4, everyone, rules, set, without_data};
use crate::replication::coordinator::CoordinatorNote;
use crate::replication::{Acks, Failover, GroupPlacement, MemberReport, Policy, Position};
use crate::sim::Time;

fn with_acks(acks: Acks) -> Policy {
    rules(acks, Failover::Automatic)
}

#[test]
fn a_draining_server_leaves_once_the_primary_allows_it() {
    let mut lab = Lab::new(with_acks(Acks::All), 4, everyone());
    lab.drain(S4);
    lab.run(100);
    let membership = lab.membership();
    assert_eq!((&membership.in_sync, &membership.leaving), (&set(&[S1, S2, S3, S4]), &set(&[S4])));
    assert!(!lab.has_note(&CoordinatorNote::Drained(S4)), "the group still needs it");
    lab.primary_reports(GROUP);
    lab.run(100);
    assert_eq!(lab.membership().in_sync, set(&[S1, S2, S3]));
    assert!(lab.has_note(&CoordinatorNote::Drained(S4)));
    assert!(lab.has_note(&CoordinatorNote::Trimmed { server: S4 }));
    assert_eq!(lab.count_notes(|note| matches!(note, CoordinatorNote::Drained(_))), 1);
}

#[test]
fn no_server_leaves_while_a_remaining_one_is_out_of_sync() {
    let mut lab = Lab::new(with_acks(Acks::All), 4, everyone());
    lab.drain(S4);
    lab.run(100);
    // S3 loses its disk before the primary has said that S4 may go.
    lab.server(S3).restart(true);
    lab.run(100);
    let membership = lab.membership();
    assert_eq!((&membership.in_sync, &membership.leaving), (&set(&[S1, S2, S4]), &set(&[])));
    assert_eq!((&membership.joining, &membership.forgetful), (&set(&[S3]), &set(&[S3])));
    lab.primary_reports(GROUP);
    lab.run(100);
    let membership = lab.membership();
    assert_eq!((&membership.in_sync, &membership.leaving), (&set(&[S1, S2, S3, S4]), &set(&[S4])));
    assert_eq!(membership.forgetful, set(&[]));
}

#[test]
fn a_service_adds_and_removes_members_immediately() {
    let spec = without_data(GroupPlacement::Fixed(vec![S1, S2, S3]));
    let mut lab = Lab::new(with_acks(Acks::All), 3, spec);
    lab.server(S3).is_heard = false;
    lab.run(500);
    assert_eq!(lab.membership().in_sync, set(&[S1, S2]));
    lab.server(S3).is_heard = true;
    lab.run(100);
    assert_eq!(lab.membership().in_sync, set(&[S1, S2, S3]), "there is nothing to catch up with");
    lab.drain(S3);
    lab.run(100);
    assert_eq!(lab.membership().in_sync, set(&[S1, S2]));
}

#[test]
fn a_primary_that_is_being_removed_has_a_second_to_finish_its_updates() {
    let mut lab = Lab::new(with_acks(Acks::All), 3, everyone());
    lab.drain(S1);
    lab.run(975);
    assert_eq!((lab.primary(), lab.membership().hands_over), (Some(S1), true));
    lab.run(25);
    assert_eq!((lab.primary(), lab.membership().hands_over), (Some(S2), false));
}

#[test]
fn a_hand_over_is_called_off_when_a_server_that_stays_drops_out() {
    let mut lab = Lab::new(with_acks(Acks::All), 3, everyone());
    lab.drain(S1);
    lab.server(S3).is_heard = false;
    lab.run(2_000);
    assert_eq!((lab.primary(), lab.membership().hands_over), (Some(S1), false));
}

/// A leaving primary hands over first. If it alone has the last update it is re-elected, and asked again only after a
/// pause.
#[test]
fn a_draining_primary_is_asked_to_hand_over_once_a_second() {
    let mut lab = Lab::new(with_acks(Acks::Count(1)), 3, everyone());
    lab.server(S1).last = Position { epoch: lab.membership().epoch, index: 7 };
    let elections = |lab: &Lab| lab.count_notes(|note| matches!(note, CoordinatorNote::ElectionStarted { .. }));
    let begun = lab.now;
    lab.drain(S1);
    lab.primary_reports(GROUP);
    assert_eq!((lab.primary(), elections(&lab)), (Some(S1), 1));
    lab.run(975);
    lab.primary_reports(GROUP);
    assert_eq!(elections(&lab), 1);
    assert_eq!(lab.now, Time::from_micros(begun.as_micros() + 975_000));
    lab.run(25);
    lab.primary_reports(GROUP);
    assert_eq!((lab.primary(), elections(&lab)), (Some(S1), 2));
    let last = lab.server(S1).last;
    lab.server(S2).last = last;
    lab.run(1_000);
    lab.primary_reports(GROUP);
    assert_eq!(lab.primary(), Some(S2), "a remaining server wins a tie");
    lab.run(25);
    assert_eq!(lab.membership().leaving, set(&[S1]));
}

#[test]
fn a_removed_server_that_lost_its_disk_stays_a_holder_until_the_primary_releases_it() {
    let mut lab = Lab::new(with_acks(Acks::Count(1)), 4, everyone());
    lab.server(S4).restart(true);
    lab.run(100);
    assert_eq!(lab.membership().forgetful, set(&[S4]));
    lab.remove(S4);
    let membership = lab.membership();
    assert_eq!((&membership.forgetful, &membership.departed), (&set(&[]), &set(&[S4])));
    lab.run(500);
    assert_eq!(lab.membership().departed, set(&[S4]));
    lab.primary_reports(GROUP);
    assert_eq!(lab.membership().departed, set(&[]));
}

/// It never catches up, so it would otherwise count as a holder forever, and no election would get enough promises.
#[test]
fn a_leaving_server_that_loses_its_disk_is_also_released_as_a_holder() {
    let mut lab = Lab::new(with_acks(Acks::Count(1)), 4, everyone());
    lab.drain(S4);
    lab.run(100);
    assert_eq!(lab.membership().leaving, set(&[S4]));
    lab.server(S4).restart(true);
    lab.run(100);
    let membership = lab.membership();
    assert_eq!((&membership.forgetful, &membership.departed), (&set(&[]), &set(&[S4])));
    lab.primary_reports(GROUP);
    assert_eq!(lab.membership().departed, set(&[]));
    lab.server(S1).is_heard = false;
    lab.run(1_000);
    assert_eq!(lab.primary(), Some(S2), "two of three have every update");
}

#[test]
fn a_lagging_or_silent_replica_leaves_the_in_sync_set_unless_the_ack_count_is_fixed() {
    for (acks, leaves) in [(Acks::All, true), (Acks::None, true), (Acks::Count(1), false)] {
        let mut lab = Lab::new(with_acks(acks), 3, everyone());
        let epoch = lab.membership().epoch;
        lab.reports(S1, GROUP, MemberReport::Lags { epoch, replica: S2 });
        let membership = lab.membership();
        assert_eq!((membership.in_sync.contains(&S2), membership.joining.contains(&S2)), (!leaves, leaves), "{acks:?}");
        lab.server(S3).is_heard = false;
        lab.run(500);
        let membership = lab.membership();
        assert_eq!(membership.in_sync.contains(&S3), !leaves, "{acks:?}");
        assert!(!membership.joining.contains(&S3), "{acks:?}: an unreachable server cannot join");
    }
}

/// A leaving server that lags or is silent is removed at once.
#[test]
fn a_leaving_server_that_lags_is_removed() {
    for is_silent in [true, false] {
        let mut lab = Lab::new(with_acks(Acks::All), 4, everyone());
        lab.drain(S4);
        lab.run(100);
        if is_silent {
            lab.server(S4).is_heard = false;
        } else {
            let epoch = lab.membership().epoch;
            lab.reports(S1, GROUP, MemberReport::Lags { epoch, replica: S4 });
        }
        lab.run(500);
        assert!(!lab.membership().has(S4) && lab.membership().leaving.is_empty(), "{:?}", lab.membership());
        assert!(lab.has_note(&CoordinatorNote::Drained(S4)));
    }
}
