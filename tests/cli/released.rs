//! The flags, exit codes and JSON fields of earlier releases, from each one's `cli.json`.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use replicarium::session::Scenario;
use serde_json::Value;

use crate::{Ended, ended, program, replicarium};

/// Names in the traces of f00cbcb, and their replacements. A field can't have both values, so
/// `CHANGELOG.md` has an upgrade step for each.
const UPGRADES: [(&str, &str); 3] = [
    ("LeadsCouncil", "CoordinatorElected"),
    ("MessageDoubled", "MessageDuplicated"),
    ("AckCounted.data.by: number", "AckCounted.data.by: string"),
];

const RELEASES: [&str; 11] = [
    "f00cbcb", "fa610d4f", "44d605f6", "fda7da14", "eab82651", "15777d78", "444882f7", "410fba06", "869d3d05",
    "c4c281b3", "3faa378b",
];

fn folder(release: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/released").join(release)
}

fn fixture(release: &str) -> Value {
    let text = fs::read_to_string(folder(release).join("cli.json")).expect("the fixture is there");
    serde_json::from_str(&text).expect("it is JSON")
}

fn strings(list: &Value) -> Vec<&str> {
    list.as_array().expect("it is a list").iter().map(|one| one.as_str().expect("it is a string")).collect()
}

fn call(release: &str, arguments: &[&str]) -> Ended {
    ended(program(arguments).current_dir(folder(release)).output().expect("the program can be started"))
}

fn events(trace: &Ended) -> impl Iterator<Item = Value> {
    trace.out.lines().map(|line| serde_json::from_str(line).expect("each line is JSON"))
}

/// Adds each field as `path` and as `path: type`, as `cli_json.py` does.
fn add_fields(value: &Value, path: &str, fields: &mut BTreeSet<String>) {
    let kind = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(entries) => {
            for entry in entries {
                add_fields(entry, &format!("{path}[]"), fields);
            }
            "array"
        }
        Value::Object(entries) => {
            for (key, entry) in entries {
                add_fields(entry, &format!("{path}.{key}"), fields);
            }
            "object"
        }
    };
    fields.extend([path.to_owned(), format!("{path}: {kind}")]);
}

fn check_outputs(release: &str, upgrades: &[(&str, &str)]) {
    for (name, output) in fixture(release)["outputs"].as_object().expect("it has outputs") {
        let mut found = BTreeSet::new();
        for recorded in output["calls"].as_array().expect("it has calls") {
            let arguments = strings(&recorded["arguments"]);
            let ended = call(release, &arguments);
            assert_eq!(Value::from(ended.code), recorded["exit"], "{arguments:?}: {}", ended.err);
            if arguments.contains(&"--trace") {
                for event in events(&ended) {
                    add_fields(&event, event["kind"].as_str().expect("it has a kind"), &mut found);
                }
            } else {
                let report = ended.json();
                add_fields(&report, "$", &mut found);
                for (pointer, value) in recorded["values"].as_object().into_iter().flatten() {
                    assert_eq!(report.pointer(pointer), Some(value), "{arguments:?}: {pointer}");
                }
            }
        }
        // The alternative of the recorded call was the right remedy and now comes first, so another call has to show one.
        if name == "why" {
            add_fields(&replicarium(&["why", "tests/cli/two-remedies.toml", "a", "--json"]).json(), "$", &mut found);
        }
        let upgraded =
            |field: &str| upgrades.iter().fold(field.to_owned(), |field, (old, new)| field.replace(old, new));
        let expected = strings(&output["fields"]).into_iter().map(upgraded);
        let missing: Vec<String> = expected.filter(|field| !found.contains(field)).collect();
        assert!(missing.is_empty(), "{name} of {release} had {missing:#?}");
    }
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_of_f00cbcb_are_kept() {
    check_outputs("f00cbcb", &UPGRADES);
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_of_fa610d4f_are_kept() {
    check_outputs("fa610d4f", &[]);
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_of_44d605f6_are_kept() {
    check_outputs("44d605f6", &[]);
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_of_fda7da14_are_kept() {
    check_outputs("fda7da14", &[]);
}

#[test]
fn the_exit_codes_and_json_fields_of_eab82651_are_kept() {
    check_outputs("eab82651", &[]);
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_of_15777d78_are_kept() {
    check_outputs("15777d78", &[]);
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_of_444882f7_are_kept() {
    check_outputs("444882f7", &[]);
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_of_410fba06_are_kept() {
    check_outputs("410fba06", &[]);
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_of_869d3d05_are_kept() {
    check_outputs("869d3d05", &[]);
}

#[test]
fn the_exit_codes_and_json_fields_of_c4c281b3_are_kept() {
    check_outputs("c4c281b3", &[]);
}

#[test]
fn the_exit_codes_and_json_fields_of_3faa378b_are_kept() {
    check_outputs("3faa378b", &[]);
}

#[test]
fn a_gradebook_keeps_its_columns_and_its_marks() {
    let recorded = fs::read_to_string(folder("444882f7").join("grades.csv")).expect("the fixture is there");
    let graded = call("444882f7", &["grade", "course", "class", "--roster", "roster.csv", "--format", "csv"]);
    assert_eq!(graded.out.lines().count(), 4, "{}", graded.err);
    // The fixture has the header, and the marks of the student who answered every exercise.
    for (row, start) in graded.out.lines().zip(recorded.lines()) {
        assert!(row.starts_with(start), "{row} should start with {start}");
    }
}

#[test]
fn parts_of_a_search_and_of_a_durability_estimate_give_the_same_results() {
    let text = fs::read_to_string(folder("fda7da14").join("parts/results.json")).expect("the fixture is there");
    let results: Value = serde_json::from_str(&text).expect("it is JSON");
    for (task, fields) in results.as_object().expect("it has tasks") {
        let report = call("fda7da14", &["merge", &format!("parts/{task}"), "--json"]).json();
        for (pointer, value) in fields.as_object().expect("it has fields") {
            assert_eq!(report.pointer(pointer), Some(value), "{task}: {pointer}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_released_title_still_picks_its_variation() {
    let mut checked = BTreeSet::new();
    // 410fba06 changed no built-in scenario.
    for release in RELEASES.into_iter().filter(|release| *release != "410fba06") {
        for entry in fs::read_dir(folder(release).join("scenarios")).expect("the folder is there") {
            let path = entry.expect("it can be read").path();
            let text = fs::read_to_string(&path).expect("it is text");
            let released = Scenario::parse(&path.to_string_lossy(), &text).expect("it opens");
            let current = Scenario::by_slug(released.slug()).expect("it is still built in");
            for (index, variation) in released.tries.iter().enumerate() {
                if !checked.insert((released.slug().to_owned(), index, variation.title.clone())) {
                    continue;
                }
                let ended =
                    replicarium(&["run", released.slug(), "--try", &variation.title, "--until", "1 ms", "--json"]);
                assert_eq!(
                    ended.json()["variation"]["title"],
                    current.tries[index].title,
                    "{release}: {}",
                    variation.title
                );
            }
        }
    }
    assert!(checked.len() > 100, "{}", checked.len());
}

#[test]
fn every_released_command_and_flag_is_known() {
    let is_known = |command: &str, flag: &str| {
        let error = replicarium(&[command, flag, "--help"]).err;
        !error.contains("unexpected argument") && !error.contains("unrecognized subcommand")
    };
    assert!(!is_known("run", "--no-such-flag") && !is_known("no-such-command", "--json"));
    let mut checked = BTreeSet::new();
    for release in RELEASES {
        for (command, flags) in fixture(release)["flags"].as_object().expect("it has flags") {
            for flag in strings(flags) {
                if checked.insert(format!("{command} {flag}")) {
                    assert!(is_known(command, flag), "{release} had {command} {flag}");
                }
            }
        }
    }
}

#[test]
fn earlier_names_of_fields_have_the_values_of_the_renamed_ones() {
    let metrics = &replicarium(&["run", "rot-unseen", "--json"]).json()["metrics"];
    assert!(metrics["corruptReads"].as_u64() > Some(0));
    assert_eq!(metrics["damagedReads"], metrics["corruptReads"]);

    let failover = &replicarium(&["run", "paused-primary", "--json"]).json()["metrics"]["failovers"][0];
    assert!(failover["leadsMs"].is_number());
    assert_eq!(failover["reignsMs"], failover["leadsMs"]);

    let trace = replicarium(&["run", "rot-unseen", "--trace", "-"]);
    let reads: Vec<Value> = events(&trace).filter(|event| event["kind"] == "OperationFound").collect();
    assert!(reads.iter().any(|read| read["data"]["damaged"] == true));
    assert!(reads.iter().all(|read| read["data"]["damaged"] == read["data"]["corrupt"]));
}

#[test]
fn the_whole_policy_can_be_set_with_a_rule_of_the_protocol() {
    let hash = |setting| replicarium(&["run", "three-copies", "--set", setting, "--json"]).json()["traceHash"].clone();
    assert_eq!(hash("policy={acks=1}"), hash("protocol.acks=1"));
    assert_ne!(hash("policy={acks=1}"), hash("protocol.acks=all"));
}

#[test]
fn files_of_an_earlier_engine_run_with_a_notice() {
    for file in ["scenarios/split-brain.toml", "links/split-brain.txt"] {
        let ended = call("f00cbcb", &["run", file, "--json"]);
        let report = ended.json();
        assert_eq!(report["title"], "Two primaries");
        let notice = report["engineNotice"].as_str().expect("there is a notice");
        assert!(notice.contains("earlier engine") && notice.contains("may play differently"), "{notice}");
        assert!(ended.err.contains(&format!("note: {notice}\n")), "{}", ended.err);
    }
    let graded = call("fa610d4f", &["grade", "exercises/lose-an-ok.toml", "submissions/lose-an-ok.toml"]);
    assert!(graded.out.contains("3 of 3 points") && graded.out.contains("may play differently"), "{}", graded.out);
}
