//! Who is a member of a group: first in, then out, and nobody goes who is needed.

use super::lab::{GROUP, Lab, S1, S2, S3, S4, everyone, rules, set, without_data};
use crate::replication::coordinator::CoordinatorNote;
use crate::replication::{Acks, Failover, GroupPlacement, MemberReport, Policy, Position};
use crate::sim::Time;

fn with_acks(acks: Acks) -> Policy {
    rules(acks, Failover::Automatic)
}

#[test]
fn who_is_to_go_leaves_once_the_primary_says_so() {
    let mut lab = Lab::new(with_acks(Acks::All), 4, everyone());
    lab.drain(S4);
    lab.run(100);
    let membership = lab.membership();
    assert_eq!((&membership.in_sync, &membership.leaving), (&set(&[S1, S2, S3, S4]), &set(&[S4])));
    assert!(!lab.has_told(&CoordinatorNote::Drained(S4)), "the group needs it still");
    lab.primary_reports(GROUP);
    lab.run(100);
    assert_eq!(lab.membership().in_sync, set(&[S1, S2, S3]));
    assert!(lab.has_told(&CoordinatorNote::Drained(S4)));
    assert!(lab.has_told(&CoordinatorNote::Trimmed { server: S4 }));
    assert_eq!(lab.times_told(|news| matches!(news, CoordinatorNote::Drained(_))), 1);
}

#[test]
fn nobody_leaves_while_one_of_those_who_stay_lacks_something() {
    let mut lab = Lab::new(with_acks(Acks::All), 4, everyone());
    lab.drain(S4);
    lab.run(100);
    // S3 loses its disk before the primary has said that S4 may go.
    lab.server(S3).starts_anew(true);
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
fn a_service_takes_in_and_lets_go_at_once() {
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

/// A primary that is to go hands over first. If it alone has the last update it is named again, and asked again only
/// after a while.
#[test]
fn a_primary_that_is_to_go_is_asked_to_hand_over_once_a_second() {
    let mut lab = Lab::new(with_acks(Acks::Count(1)), 3, everyone());
    lab.server(S1).last = Position { epoch: lab.membership().epoch, index: 7 };
    let searches = |lab: &Lab| lab.times_told(|news| matches!(news, CoordinatorNote::ElectionStarted { .. }));
    let begun = lab.now;
    lab.drain(S1);
    lab.primary_reports(GROUP);
    assert_eq!((lab.primary(), searches(&lab)), (Some(S1), 1));
    lab.run(975);
    lab.primary_reports(GROUP);
    assert_eq!(searches(&lab), 1);
    assert_eq!(lab.now, Time::from_micros(begun.as_micros() + 975_000));
    lab.run(25);
    lab.primary_reports(GROUP);
    assert_eq!((lab.primary(), searches(&lab)), (Some(S1), 2));
    let last = lab.server(S1).last;
    lab.server(S2).last = last;
    lab.run(1_000);
    lab.primary_reports(GROUP);
    assert_eq!(lab.primary(), Some(S2), "of equals one that is to stay");
    lab.run(25);
    assert_eq!(lab.membership().leaving, set(&[S1]));
}

#[test]
fn who_lost_its_disk_and_is_taken_out_is_remembered_until_the_primary_needs_it_no_more() {
    let mut lab = Lab::new(with_acks(Acks::Count(1)), 4, everyone());
    lab.server(S4).starts_anew(true);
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

/// It never catches up again, so that it would count as a holder for ever, and no failover would hear enough of them.
#[test]
fn who_loses_its_disk_while_it_leaves_is_forgotten_as_a_holder_too() {
    let mut lab = Lab::new(with_acks(Acks::Count(1)), 4, everyone());
    lab.drain(S4);
    lab.run(100);
    assert_eq!(lab.membership().leaving, set(&[S4]));
    lab.server(S4).starts_anew(true);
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
fn who_lags_or_is_silent_has_to_catch_up_unless_a_fixed_number_acknowledges() {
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
        assert!(!membership.joining.contains(&S3), "{acks:?}: it is not there to catch up");
    }
}

/// Who is to leave and lags or is silent is simply gone.
#[test]
fn who_lags_while_it_leaves_is_out() {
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
        assert!(lab.has_told(&CoordinatorNote::Drained(S4)));
    }
}
