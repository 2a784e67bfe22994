//! Each safety rule: the same script is harmless with the rule, and a named check catches it without.

use std::sync::Arc;

use replicarium_consistency::{Answer, Level};
use replicarium_engine::check::Invariant;
use replicarium_engine::replication::{ControlPolicy, ControlRemedy, Keeps, PolicyRemedy};
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{Remedies, RemedyChange};

use super::{SCRIPTED, broken, play, played, scenario};

fn assert_caught(rule: &str, invariant: Invariant, script: &str) {
    assert_eq!(played(SCRIPTED, script).violations(), [], "with {rule}");
    let found = broken(&played(&format!("{SCRIPTED}{rule} = false"), script));
    assert!(found.contains(&invariant), "without {rule}: {found:?}");
}

fn is_linearizable(session: &Session) -> bool {
    session.consistency().report.keys.iter().all(|key| key.holds(Level::Linearizable) == Answer::Yes)
}

#[test]
fn without_the_election_restriction_a_stale_server_wins() {
    let script = "partition S3; write notes.txt two; 100; crash S1; heal all; timeout S3; 200";
    assert_caught("election_restriction", Invariant::LeaderCompleteness, script);
}

#[test]
fn a_longer_log_is_not_a_newer_log() {
    let script = "partition S2 S3; write notes.txt a; write notes.txt b; 50; crash S1; timeout S2; 200; crash S2; \
                  heal all; restart S1; timeout S1; 100; timeout S1; 200";
    assert_caught("compare_last_term", Invariant::LeaderCompleteness, script);
}

#[test]
fn an_entry_of_an_old_term_on_a_majority_is_not_committed() {
    let scenario = Scenario::by_slug("raft-figure-8").expect("it is built in");
    let run = |is_on: &str| {
        let scenario = Arc::new(scenario.set("protocol.commit_own_term_only", is_on).expect("the setting exists"));
        let mut session = Session::new(&scenario, scenario.seed);
        session.advance(session.start() + scenario.until);
        broken(&session)
    };
    assert_eq!(run("true"), []);
    let found = run("false");
    assert!(
        found.contains(&Invariant::LeaderCompleteness) && found.contains(&Invariant::StateMachineSafety),
        "{found:?}"
    );
}

/// The example of the membership bug, run to its end.
fn competing_changes(commit_before_change: bool) -> Session {
    let scenario = Scenario::by_slug("raft-membership-bug").expect("it is built in");
    let scenario = scenario.set("policy.commit_before_change", &commit_before_change.to_string());
    let scenario = Arc::new(scenario.expect("the setting exists"));
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

#[test]
fn a_membership_change_before_the_leaders_first_commit_loses_a_committed_entry() {
    let with = competing_changes(true);
    let without = competing_changes(false);
    assert_eq!(broken(&with), []);
    assert!(with.ledger().rows[0].verdict.is_intact());
    assert!(broken(&without).contains(&Invariant::LeaderCompleteness), "{:?}", broken(&without));
    assert_eq!(without.ledger().rows[0].verdict, Verdict::LostAcknowledged);
    let keeps = |session: &Session| session.scenario().settings.policy.promises().keeps;
    assert_eq!((keeps(&with), keeps(&without)), (Keeps::Majority, Keeps::Nothing));
}

#[test]
fn why_offers_the_membership_rule_as_the_remedy() {
    let mut remedies = Remedies::new(&competing_changes(false), "notes.txt").expect("the file is lost");
    while remedies.step().is_some() {}
    let expected = RemedyChange::Rule(PolicyRemedy::Control(ControlRemedy::CommitBeforeChange));
    assert_eq!(remedies.finish().remedy.map(|remedy| remedy.fix.changes().to_vec()), Some(vec![expected]));
}

#[test]
fn a_policy_that_was_stored_without_the_membership_rule_has_it_on() {
    let mut stored = serde_json::to_value(ControlPolicy::default()).expect("a policy is plain data");
    stored.as_object_mut().and_then(|fields| fields.remove("commit_before_change")).expect("it has the field");
    assert_eq!(serde_json::from_value::<ControlPolicy>(stored).ok(), Some(ControlPolicy::default()));
}

#[test]
fn an_unchecked_heartbeat_acknowledges_entries_that_never_arrived() {
    let script = "partition S2 S3; write notes.txt two; 30; heal all; 200";
    assert_caught("check_heartbeats", Invariant::AckMeansWhatItSays, script);
}

#[test]
fn a_follower_that_always_truncates_takes_back_what_it_acknowledged() {
    let script = "partition S3; \
                  link = { from = \"S1\", to = \"S2\", both_ways = false, duplicate_percent = 100, slow_factor = 5 }; \
                  write notes.txt a; 45; write notes.txt b; 300";
    assert_caught("truncate_conflicts_only", Invariant::AckMeansWhatItSays, script);
}

#[test]
fn a_vote_from_an_earlier_term_elects_a_second_leader() {
    let script = "cut S1 S3; link = { from = \"S2\", to = \"S3\", both_ways = false, slow_factor = 30 }; timeout S3; 20; \
                  cut one way S3 S2; timeout S3; timeout S2; 400";
    assert_caught("ignore_stale_replies", Invariant::OnePrimaryPerEpoch, script);
}

#[test]
fn a_forgotten_vote_elects_a_second_leader() {
    let script = "cut S2 S3; timeout S2; 25; cut S1 S2; crash S1; restart S1; timeout S3; 100";
    assert_caught("persist_votes", Invariant::OnePrimaryPerEpoch, script);
}

#[test]
fn a_server_that_votes_with_an_empty_disk_elects_a_stale_leader() {
    let script = "partition S3; write notes.txt two; 100; crash S1; 20; wipe S2; heal all; timeout S3; 200";
    assert_caught("new_disk_new_member", Invariant::LeaderCompleteness, script);
}

#[test]
fn a_retry_that_is_applied_twice_is_not_linearizable() {
    let client = "[[clients]]\nattempts = 2\nattempt_time_out = \"500 ms\"\ntime_out = \"2 s\"";
    let script = "drop_message = [\"S1\", \"client 1\"]; write notes.txt a; 100; read notes.txt; 100; write notes.txt b; \
                  100; read notes.txt; 500; read notes.txt; 200";
    assert!(is_linearizable(&played(client, script)));
    assert!(!is_linearizable(&played(&format!("deduplicate_requests = false\n{client}"), script)));
}

#[test]
fn a_local_read_from_a_replaced_leader_is_not_linearizable() {
    let scenario = Scenario::by_slug("raft-stale-read").expect("it is built in");
    for (mode, expected) in [("read index", true), ("lease", true), ("local", false)] {
        let scenario = Arc::new(scenario.set("protocol.read_mode", mode).expect("the setting exists"));
        let mut session = Session::new(&scenario, scenario.seed);
        session.advance(session.start() + scenario.until);
        assert_eq!(is_linearizable(&session), expected, "{mode}");
    }
}

#[test]
fn a_timer_that_any_request_resets_never_expires() {
    // S3 receives nothing, so it can never win, but the others receive its requests.
    let deaf = "partition = { side = [\"S3\"], direction = \"into\" }";
    let script = format!("{deaf}; write notes.txt two; 60; crash S1{}", "; timeout S3; 100".repeat(20));
    let elections_won = |rest: &str| played(rest, &script).metrics().failover_count;
    assert!(elections_won("pre_vote = false\n[cluster]\nservers = 5") > 0);
    let without = "pre_vote = false\nreset_timer_on_grant_only = false\n[cluster]\nservers = 5";
    assert_eq!(elections_won(without), 0);
    assert!(
        played(without, &script).check_settled().iter().any(|found| found.invariant == Invariant::ReplicasConverge)
    );
}

#[test]
fn a_slow_follower_that_always_truncates_still_catches_up() {
    let writes = "write notes.txt more; 20; ".repeat(12);
    let script = format!("partition S3; 100; {writes}500; heal all; 4000");
    for sync_time in ["20 ms", "40 ms", "80 ms"] {
        let slow = scenario("truncate_conflicts_only = false\nentries_per_append = 1").set("disk.sync_time", sync_time);
        let mut session = Session::new(&Arc::new(slow.expect("the setting exists")), 61);
        play(&mut session, &script);
        assert_eq!(session.check_settled(), [], "{sync_time}");
    }
}
