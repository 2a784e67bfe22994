//! Links as input instead of a scenario.

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use serde_json::Value;

use crate::{replicarium, replicarium_reading};

/// A run in which the only copy of a file is killed, with one setting.
fn session(seed: u64, settings: &[(&str, &str)]) -> Session {
    let mut scenario = Scenario::by_slug("three-copies").expect("it is built in").set("protocol.window", "3");
    for (key, value) in settings {
        scenario = scenario.and_then(|scenario| scenario.set(key, value));
    }
    let mut session = Session::new(&Arc::new(scenario.expect("the settings exist")), seed);
    let placement = Placement::OneServer(ServerId(3));
    let write = Command::Write { file: "alone.txt".to_owned(), content: Content::new(b"One copy."), placement };
    for command in [write, Command::Kill { server: ServerId(3) }] {
        session.advance(session.now() + Span::from_millis(300));
        session.apply(command).expect("it can be carried out");
    }
    session.advance(session.now() + Span::from_millis(300));
    session
}

fn link() -> String {
    session(7, &[]).to_link()
}

fn hash(arguments: &[&str]) -> Value {
    replicarium(&[&["run", "--json"], arguments].concat()).json()["traceHash"].clone()
}

#[test]
fn every_form_of_a_link_replays_its_run_to_its_moment() {
    let link = link();
    let expected = session(7, &[]).trace_hash();
    for form in [link.clone(), format!("#{link}"), format!("https://example.org/lab/?theme=dark#{link}")] {
        let ended = replicarium(&["run", &form, "--json"]);
        let report = ended.json();
        assert_eq!((&report["traceHash"], &report["seed"]), (&expected.as_str().into(), &7.into()));
        assert_eq!((&report["ranMs"], &report["engineNotice"], ended.err.as_str()), (&900.0.into(), &Value::Null, ""));
    }
    assert_eq!(replicarium_reading(&["run", "-", "--json"], &format!("{link}\n")).json()["traceHash"], expected);
}

#[test]
fn a_link_to_the_start_runs_for_its_scenarios_length() {
    let link = Session::new(Scenario::by_slug("ack-one").expect("it is built in"), 9).to_link();
    assert_eq!(hash(&[&link]), hash(&["ack-one", "--seed", "9"]));
}

#[test]
fn another_seed_or_setting_keeps_the_commands_and_the_links_own_settings() {
    assert_eq!(hash(&[&link(), "--seed", "8"]), session(8, &[]).trace_hash());
    assert_eq!(hash(&[&link(), "--set", "seed=8"]), session(8, &[]).trace_hash());
    assert_eq!(hash(&[&link(), "--set", "acks=1"]), session(7, &[("protocol.acks", "1")]).trace_hash());
    let shorter = replicarium(&["run", &link(), "--set", "until=4 s", "--json"]).json();
    assert_eq!(shorter["ranMs"], 4_000.0);
}

#[test]
fn skipped_commands_are_reported() {
    let early = replicarium(&["run", &link(), "--until", "500 ms"]);
    assert_eq!(early.err, "note: the run ends at 0.500 s, so 1 of the link's 2 commands won't be applied\n");

    let refused = replicarium(&["run", &link(), "--do", "550 ms: kill S3", "--json"]);
    let sentence = "command 2 of the link (kill S3 at 0.600 s) was skipped: S3 is already down";
    assert_eq!(refused.err, format!("note: {sentence}\n"));
    assert_eq!(refused.json()["skippedCommands"], Value::from(vec![sentence]));
}

#[test]
fn a_sweep_applies_the_commands_under_every_seed() {
    let ended = replicarium(&["sweep", &link(), "--seeds", "3", "--json"]);
    assert_eq!(ended.json()["lostAcknowledged"]["count"], 3);
    assert_eq!(ended.err, "note: the sweep replays the link with seeds 1 to 3 instead of its own seed, 7\n");

    let killed_before = "at=[{time=\"550 ms\", kill=\"S3\"}]";
    let skipping = replicarium(&["sweep", &link(), "--seeds", "3", "--set", killed_before]);
    assert!(skipping.err.contains("some of the link's commands were skipped for 3 of 3 seeds"), "{}", skipping.err);
}

#[test]
fn a_sharded_sweep_of_a_link_counts_the_skipped_commands_of_all_shards() {
    let command = ["sweep", &link(), "--seeds", "3", "--set", "at=[{time=\"550 ms\", kill=\"S3\"}]"];
    let merged = crate::shards::assert_merges("link", &command, 2);
    assert!(merged.err.contains("skipped for 3 of 3 seeds"), "{}", merged.err);
}

#[test]
fn why_and_audit_look_at_the_moment_of_the_link() {
    let why = replicarium(&["why", &link(), "alone.txt", "--json"]);
    assert_eq!(why.json()["trouble"], "lost after it was acknowledged");
    assert!(why.err.contains("at their recorded times"), "{}", why.err);
    let audit = replicarium(&["audit", &link()]).out;
    assert!(audit.contains("starting at 0.900 s") && audit.contains("Existing problems"), "{audit}");
}

#[test]
fn each_side_of_a_comparison_gets_the_commands_of_its_link() {
    let loses = |report: &Value, side: &str| report[side]["situation"].to_string().contains("alone.txt");
    let varied = replicarium(&["compare", &link(), "--set", "acks=1", "--json"]).json();
    assert!(loses(&varied, "a") && loses(&varied, "b"), "{varied}");
    assert_eq!((&varied["b"]["seed"], &varied["lengthMs"]), (&7.into(), &900.0.into()));

    let ended = replicarium(&["compare", "three-copies", &link(), "--json"]);
    assert!(!loses(&ended.json(), "a") && loses(&ended.json(), "b"), "{}", ended.out);
    assert_eq!(ended.err, "note: both runs use A's seed, 61, although B's link has seed 7\n");
}

#[test]
fn the_scenario_of_a_link_can_be_written_out() {
    let ended = replicarium(&["scenarios", &link()]);
    let written = Scenario::parse("written.toml", &ended.out).expect("it is valid");
    assert_eq!((written.seed, &written.settings), (7, &session(7, &[]).scenario().settings));
    assert!(ended.err.contains("the link's commands are not part of its scenario"), "{}", ended.err);
}

#[test]
fn a_damaged_link_and_an_address_without_one_are_rejected() {
    let link = link();
    assert!(replicarium(&["run", &link[..link.len() / 2]]).refusal().starts_with("the link is damaged"));
    assert!(replicarium(&["run", "r9.AAAA"]).refusal().contains("or from another version"));
    assert!(replicarium(&["run", "https://example.org/#/course"]).refusal().contains("does not contain a run"));
    assert!(
        replicarium(&["run", "r2.toml"]).refusal().starts_with("\"r2.toml\" is neither a file nor a built-in scenario")
    );
}
