//! `lint` lists the allowed designs that pass a build challenge.

use replicarium_course::text_of;
use serde_json::{Value, json};

use crate::class::file;
use crate::replicarium;

/// Its criteria miss that R = 1 and W = 4 don't overlap.
const QUORUMS: &str = include_str!("week-5-quorums.toml");

fn designs(name: &str, text: &str) -> Value {
    let path = file(&format!("designs/{name}.toml"), text.as_bytes());
    replicarium(&["lint", &path, "--json"]).json()[0]["designs"].clone()
}

#[test]
fn a_wrong_design_that_passes_is_shown_to_the_author() {
    let ended = replicarium(&["lint", &file("designs/week-5-quorums.toml", QUORUMS.as_bytes())]);
    let list = "    designs that pass: 2 of 25\n        \
                protocol.read_quorum = 1, protocol.write_quorum = 4 (not listed as a solution)\n        \
                protocol.read_quorum = 2, protocol.write_quorum = 4\n";
    assert!(ended.code == Some(0) && ended.out.ends_with(list), "{}", ended.out);
}

#[test]
#[ignore = "slow"]
fn only_the_solution_passes_the_challenges_on_quorums_and_erasure_codes() {
    crate::parallel::for_each(["size-the-quorums", "archive-on-a-budget"], |id| {
        let found = designs(id, text_of(id).expect("it is built in"));
        let passing = found["passing"].as_array().unwrap_or_else(|| panic!("{id}: {found}"));
        assert!(passing.len() == 1 && passing[0]["solution"] == true, "{id}: {found}");
    });
}

#[test]
fn the_limit_on_settings_counts_only_those_that_change() {
    let limited = QUORUMS.replacen("[[criterion]]", "[limits]\nsettings = 1\n\n[[criterion]]", 1);
    assert_eq!(designs("limited", &limited), json!({ "allowed": 9, "passing": [] }));
}

#[test]
fn designs_that_differ_only_in_a_service_are_graded_apart() {
    let found = designs("two-instances", include_str!("two-instances.toml"));
    let passing = json!([{ "set": ["services[1].instances = 2"], "solution": true }]);
    assert_eq!(found, json!({ "allowed": 2, "passing": passing }));
}

#[test]
fn the_lint_says_why_designs_cannot_be_listed() {
    for (name, allowed, reason) in [
        ("time", "settings = [\"protocol.handoff_every\", ", "\"protocol.handoff_every\" has too many possible values"),
        ("table", "settings = [\"policy\", ", "\"policy\" has too many possible values"),
        ("commands", "commands = [\"add_server\"]\nsettings = [", "a design may include commands"),
    ] {
        assert_eq!(designs(name, &QUORUMS.replace("settings = [", allowed)), json!({ "unlisted": reason }));
    }
}
