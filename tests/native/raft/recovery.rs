//! What Raft can't recover from by itself: a lost majority, and a leader whose disk has stalled.

use replicarium_engine::world::OutcomeView;
use replicarium_engine::world::ledger::Verdict;
use replicarium_session::Session;

use super::{assert_said, leader, play, played, view};

fn assert_no_alarm(session: &Session) {
    assert_eq!(session.violations(), []);
    assert_eq!(session.check_settled(), []);
    assert_eq!(session.check_readable(), []);
}

fn last_succeeded(session: &Session) -> bool {
    matches!(session.view().operations.pop().expect("there was one").outcome, OutcomeView::Ok { .. })
}

#[test]
fn forcing_a_configuration_recovers_from_the_loss_of_a_majority() {
    let mut session = played("", "kill S1; kill S2; restart S1; restart S2; 1000");
    assert_eq!(leader(&session), None);
    play(&mut session, "force configuration S3; 1000; write notes.txt two; 500");
    assert_eq!((leader(&session), view(&session).status.members.len()), (Some(3), 3));
    assert_eq!(session.ledger().rows[0].verdict, Verdict::Safe);
    assert_no_alarm(&session);
}

#[test]
fn forcing_loses_what_the_survivor_lacks_and_why_names_it() {
    let script = "partition S3; write notes.txt two; 100; crash S1; crash S2; heal all; force configuration S3; 500";
    let session = played("", script);
    assert_eq!(session.ledger().rows[0].verdict, Verdict::LostAcknowledged);
    assert_no_alarm(&session);
    assert!(session.invariants_caveat().expect("a caveat").contains("an operator gave up the guarantees"));
    assert!(session.consistency_promise("notes.txt").sentence.contains("forcing a new configuration"));
    let why = session.why("notes.txt").expect("it is lost");
    assert!(why.summary.contains("after an operator forced a new configuration"), "{why:#?}");
    let forcing = why.steps.iter().find(|step| step.sentence.starts_with("An operator forced")).expect("a step");
    assert!(why.causes.as_ref().expect("causes").actions.contains(&forcing.event), "{why:#?}");
}

#[test]
fn the_old_majority_splits_the_cluster_until_it_is_wiped() {
    let mut session = played("", "crash S1; crash S2; force configuration S3; 200; restart S1; restart S2; 1500");
    let leaders = view(&session).servers.iter().filter(|server| server.leader == Some(server.id)).count();
    assert_eq!((leaders, leader(&session)), (2, Some(3)));
    assert_said(&session, "S1 ignores S3, which is in a newer cluster since a configuration was forced.");
    play(&mut session, "write notes.txt two; 1000");
    assert!(last_succeeded(&session));
    assert_eq!(session.ledger().rows[0].verdict, Verdict::LostAcknowledged);
    assert_no_alarm(&session);
    play(&mut session, "wipe S1; wipe S2; 1500");
    assert_eq!(view(&session).status.members.len(), 3);
    assert_no_alarm(&session);
}

#[test]
fn a_leader_with_a_stalled_disk_steps_down_only_with_a_disk_timeout() {
    let script = "stall disk S1; write notes.txt two; 3000; write notes.txt three; 500";
    let mut session = played("", script);
    assert_eq!((leader(&session), last_succeeded(&session)), (Some(1), false));
    play(&mut session, "mend disk S1; 200");
    assert!(last_succeeded(&session));
    for pre_vote in [true, false] {
        let session = played(&format!("pre_vote = {pre_vote}\n[policy]\ndisk_timeout = \"200 ms\""), script);
        assert_said(&session, "S1 gives up its leadership, because its disk has not finished a write in time.");
        assert!(matches!(leader(&session), Some(2 | 3)) && last_succeeded(&session));
        assert_eq!(session.violations(), []);
    }
}
