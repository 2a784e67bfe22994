//! The flags, exit codes and JSON fields that the manual teaches, and the stored files of earlier releases.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::{Ended, ended, program, replicarium};

fn folder(release: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/released").join(release)
}

fn manual() -> Value {
    serde_json::from_str(include_str!("../fixtures/released/manual.json")).expect("it is JSON")
}

fn strings(list: &Value) -> Vec<&str> {
    list.as_array().expect("it is a list").iter().map(|one| one.as_str().expect("it is a string")).collect()
}

fn call(release: &str, arguments: &[&str]) -> Ended {
    ended(program(arguments).current_dir(folder(release)).output().expect("the program can be started"))
}

/// Adds each field as `path: type`.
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
    fields.insert(format!("{path}: {kind}"));
}

#[test]
#[ignore = "slow"]
fn the_exit_codes_and_json_fields_that_the_manual_teaches_are_kept() {
    let mut wrong = Vec::new();
    for (name, output) in manual()["outputs"].as_object().expect("it has outputs") {
        let mut found = BTreeSet::new();
        for recorded in output["calls"].as_array().expect("it has calls") {
            let arguments = strings(&recorded["arguments"]);
            let ended = call(recorded["folder"].as_str().expect("it has a folder"), &arguments);
            if Value::from(ended.code) != recorded["exit"] {
                wrong.push(format!("{arguments:?} exits with {:?}: {}", ended.code, ended.err));
                continue;
            }
            let report = ended.json();
            add_fields(&report, "$", &mut found);
            for (pointer, value) in recorded["values"].as_object().into_iter().flatten() {
                if report.pointer(pointer) != Some(value) {
                    wrong.push(format!("{arguments:?} has {:?} at {pointer}", report.pointer(pointer)));
                }
            }
        }
        let missing = strings(&output["fields"]).into_iter().filter(|field| !found.contains(*field));
        wrong.extend(missing.map(|field| format!("{name} lacks {field}")));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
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
fn every_command_and_flag_that_the_manual_teaches_is_known() {
    let is_known = |command: &str, flag: &str| {
        let error = replicarium(&[command, flag, "--help"]).err;
        !error.contains("unexpected argument") && !error.contains("unrecognized subcommand")
    };
    assert!(!is_known("run", "--no-such-flag") && !is_known("no-such-command", "--json"));
    for (command, flags) in manual()["flags"].as_object().expect("it has flags") {
        for flag in strings(flags) {
            assert!(is_known(command, flag), "{command} {flag}");
        }
    }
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
