//! Every in-sync disk is lost: the coordinator waits for the servers that may still have the data.

use super::lab::{Lab, S1, S2, S3, everyone};
use crate::replication::coordinator::CoordinatorNote;
use crate::replication::{Epoch, Policy, Position};
use crate::sim::ServerId;

/// S2 falls silent with 3 updates and S3 with 5, and then S1 loses its disk.
fn last_disk_lost(unclean_election: bool) -> Lab {
    let mut policy = Policy::default();
    policy.control.unclean_election = unclean_election;
    let mut lab = Lab::new(policy, 3, everyone());
    for (server, index) in [(S2, 3), (S3, 5)] {
        lab.server(server).last = Position { epoch: Epoch(1), index };
        lab.server(server).is_heard = false;
        lab.run(500);
    }
    lab.server(S1).restart(true);
    lab.run(1_000);
    lab
}

fn returns(lab: &mut Lab, server: ServerId) {
    lab.server(server).is_heard = true;
    lab.run(500);
}

#[test]
fn nobody_is_promoted_until_all_that_may_have_the_data_have_answered() {
    let mut lab = last_disk_lost(false);
    assert_eq!(lab.primary(), None);
    assert_eq!(lab.count_notes(|note| matches!(note, CoordinatorNote::NoCandidate { .. })), 1);
    returns(&mut lab, S2);
    assert_eq!(lab.primary(), None, "S3 may have more");
    returns(&mut lab, S3);
    assert_eq!(lab.primary(), Some(S3));
    assert!(lab.membership().absent.is_empty());
}

#[test]
fn an_unclean_election_promotes_the_empty_server() {
    assert_eq!(last_disk_lost(true).primary(), Some(S1));
}

#[test]
fn a_server_that_is_removed_or_known_to_be_empty_is_not_waited_for() {
    for is_removed in [true, false] {
        let mut lab = last_disk_lost(false);
        if is_removed {
            lab.remove(S3);
        } else {
            lab.server(S3).restart(true);
            returns(&mut lab, S3);
            lab.server(S3).is_heard = false;
            lab.run(500);
        }
        returns(&mut lab, S2);
        assert_eq!(lab.primary(), Some(S2), "removed: {is_removed}");
    }
}

#[test]
fn a_promise_is_discarded_when_its_server_loses_its_disk() {
    let mut lab = last_disk_lost(false);
    returns(&mut lab, S3);
    lab.server(S3).restart(true);
    lab.run(100);
    returns(&mut lab, S2);
    assert_eq!(lab.primary(), Some(S2));
}

#[test]
fn a_server_that_is_being_removed_hands_the_data_on_first() {
    let mut lab = last_disk_lost(false);
    returns(&mut lab, S3);
    lab.drain(S3);
    lab.run(100);
    returns(&mut lab, S2);
    assert_eq!(lab.primary(), Some(S3));
    assert!(!lab.has_note(&CoordinatorNote::Drained(S3)));
}

#[test]
fn an_operator_can_end_the_wait() {
    let mut lab = last_disk_lost(false);
    lab.promote(S1);
    lab.run(200);
    assert_eq!(lab.primary(), Some(S1));
}
