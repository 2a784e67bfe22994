use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::Span;
use replicarium_session::Session;

use super::*;
use crate::policy::fit_tests::switchable;

fn switch(scenario: &Scenario, word: &str) -> Fitted {
    let fitted = fit(scenario, &[(protocol::KEY.to_owned(), word.to_owned())], &|_| true);
    fitted.unwrap_or_else(|error| panic!("{} with {word}: {error}", scenario.slug()))
}

fn built_in(slug: &str) -> &'static Scenario {
    Scenario::by_slug(slug).expect("a built-in scenario")
}

#[test]
fn every_scenario_runs_with_every_protocol() {
    // Tests are also built with the students' unfinished protocols, which no scenario uses.
    let words: BTreeSet<&str> = Scenario::all().iter().map(|one| protocol::name(one.settings.policy.files)).collect();
    assert!(words.len() >= 5, "{words:?}");
    for scenario in switchable() {
        for &word in &words {
            let switched = Arc::new(switch(scenario, word).scenario);
            assert_eq!(protocol::name(switched.settings.policy.files), word);
            let mut session = Session::new(&switched, scenario.seed);
            let written = session.ledger().rows.iter().filter(|row| row.acknowledged.is_some()).count();
            assert!(written >= scenario.files.len(), "{} with {word} lacks its initial files", scenario.slug());
            session.advance(session.start() + scenario.until.min(Span::from_millis(3_000)));
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_variation_switches_to_every_protocol() {
    for scenario in switchable() {
        for number in 1..=scenario.tries.len() {
            let varied = scenario.varied(Some(number)).expect("it has this variation");
            for word in ProtocolKind::file_words() {
                assert_eq!(protocol::name(switch(&varied, word).scenario.settings.policy.files), word);
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn switching_never_runs_out_of_overrides() {
    let mut scenario = built_in("ack-one").clone();
    for word in ProtocolKind::file_words().collect::<Vec<_>>().repeat(30) {
        scenario = switch(&scenario, word).scenario;
    }
    let policy = switch(&scenario, "primary-replica").scenario.settings.policy;
    assert_eq!(policy, built_in("ack-one").settings.policy);
}

#[test]
fn files_on_named_servers_switch_only_to_a_protocol_with_a_leader() {
    for scenario in ["shards", "two-data-centres"].map(built_in) {
        for word in ["chain", "raft"] {
            assert_eq!(switch(scenario, word).scenario.settings.first_servers, scenario.settings.first_servers);
        }
        let quorum = [(protocol::KEY.to_owned(), "quorum".to_owned())];
        let refusal = fit(scenario, &quorum, &|_| true).err().expect("it doesn't fit");
        assert!(refusal.contains("a protocol without a leader chooses its servers"), "{refusal}");
    }
}

#[test]
fn missing_servers_are_added_unless_the_cluster_is_locked() {
    let fitted = switch(built_in("quorum-overlap"), "erasure");
    assert_eq!(fitted.added_servers, 3);
    assert_eq!(fitted.notes, ["This needs 6 servers, and the scenario has 3."]);
    let erasure = [(protocol::KEY.to_owned(), "erasure".to_owned())];
    let refusal = fit(built_in("quorum-overlap"), &erasure, &|key| key != ZONES).err().expect("it doesn't fit");
    assert!(refusal.starts_with("These settings can't run: 4 + 2 shards don't fit on 3 servers"), "{refusal}");
}

#[test]
fn adding_servers_does_not_fix_contradictory_settings() {
    let changes = [("protocol.write_quorum".to_owned(), "5".to_owned())];
    let refusal = fit(built_in("quorum-overlap"), &changes, &|_| true).err().expect("it doesn't fit");
    assert!(refusal.contains("W = 5 is above N = 3") && !refusal.contains(".toml"), "{refusal}");
}

#[test]
fn dropped_settings_are_listed() {
    let notes = |slug: &str, word: &str| switch(built_in(slug), word).notes.join(" ");
    assert!(notes("ring-repair", "erasure").contains("The number of copies of 6 files doesn't fit"));
    assert_eq!(
        notes("by-hand", "quorum"),
        "No effect with leaderless quorums: the setting “failover mode” and 1 planned promotion."
    );
    assert_eq!(notes("raft-split-vote", "chain").split(": ").last(), Some("2 planned election timeouts."));
}

#[test]
fn planned_changes_of_the_old_protocols_rules_are_left_out() {
    let source = r#"version = 2
        cluster = { coordinators = 1 }
        at = [
            { time = "1 s", policy = { acks = 1 } },
            { time = "2 s", policy = { fencing = false } },
            { time = "3 s", write = { file = "a", text = "one\n\"two\"", copies = 2 } },
            { time = "4 s", kill = ["S1", "S2"] },
        ]"#;
    let scenario = Scenario::parse("own.toml", source).expect("it is valid");
    let fitted = switch(&scenario, "raft");
    assert_eq!(fitted.notes[0], "Left out of the plan: 2 policy changes.");
    assert_eq!(fitted.scenario.plan, scenario.plan[2..]);
    assert_eq!(switch(&scenario, "erasure").scenario.plan.len(), 3);
}

#[test]
fn the_edits_of_another_data_type_are_left_out() {
    let change = ("protocol.resolution".to_owned(), "\"set\"".to_owned());
    let fitted = fit(built_in("sites-counter"), &[change], &|_| true).expect("it can be fitted");
    assert_eq!(fitted.notes, ["Left out of the plan: 2 edits."]);
}
