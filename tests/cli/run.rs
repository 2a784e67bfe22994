//! `run` and `scenarios`.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use serde_json::Value;

use crate::{program, replicarium, scratch};

#[test]
fn a_run_prints_the_ledger_and_exits_with_0() {
    let ended = replicarium(&["run", "three-copies", "--seed", "61", "--until", "3 s"]);
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    assert!(ended.out.contains("Three copies, and one (three-copies), seed 61"), "{}", ended.out);
    let row = ended.out.lines().find(|line| line.starts_with("notes.txt")).unwrap();
    assert!(row.contains("safe") && row.contains("S1 fresh, S2 fresh, S3 fresh"), "{row}");
}

#[test]
fn a_run_reports_intact_and_reachable_files_and_losses_that_the_policy_allows() {
    let faults = ["--do", "0.1 s: kill S1", "--do", "0.1 s: cut C1 S2"];
    let run = |more: &[&str]| replicarium(&[&["run", "three-copies", "--until", "1 s"], &faults[..], more].concat());
    let out = run(&[]).out;
    assert!(out.contains("Lost: draft.txt. Intact, but unavailable: notes.txt."), "{out}");
    let row = out.lines().find(|line| line.starts_with("notes.txt")).unwrap();
    assert_eq!(row.split_whitespace().take(4).collect::<Vec<_>>(), ["notes.txt", "unavailable", "yes", "no"]);
    assert!(out.contains("Every invariant held, but this policy does not guarantee that draft.txt survives"), "{out}");
    let report = run(&["--json"]).json();
    let rows = report["ledger"]["rows"].as_array().unwrap();
    for (file, intact) in [("notes.txt", true), ("draft.txt", false)] {
        let row = rows.iter().find(|row| row["file"] == file).unwrap();
        assert_eq!((&row["intact"], &row["reachable"]), (&Value::Bool(intact), &Value::Bool(false)), "{file}");
    }
}

#[test]
fn the_same_run_through_the_library_has_the_same_trace() {
    let ended = replicarium(&["run", "ack-none", "--seed", "7", "--until", "2500 ms", "--json"]);
    let report = ended.json();
    let mut session = Session::new(Scenario::by_slug("ack-none").unwrap(), 7);
    session.advance(session.start() + Span::from_millis(2_500));
    assert_eq!(report["traceHash"], Value::String(session.trace_hash()));
    assert_eq!(report["events"], session.events().len());
    let other = replicarium(&["run", "ack-none", "--seed", "8", "--until", "2500 ms", "--json"]).json();
    assert_ne!(report["traceHash"], other["traceHash"]);
}

#[test]
fn a_trace_has_an_event_with_its_sentence_on_each_line() {
    let path = scratch("trace.jsonl");
    let ended = replicarium(&["run", "three-copies", "--until", "1 s", "--json", "--trace", path.to_str().unwrap()]);
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    let text = fs::read_to_string(&path).unwrap();
    let events: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!(ended.json()["events"], events.len());
    for (number, event) in (1_u64..).zip(&events) {
        assert_eq!(event["id"], number);
        assert!(event["sentence"].as_str().is_some_and(|sentence| sentence.ends_with('.')), "{event}");
    }
    assert!(events.iter().any(|event| event["data"]["file"] == "notes.txt"));
}

#[test]
fn a_trace_on_stdout_sends_the_report_to_stderr() {
    let ended = replicarium(&["run", "three-copies", "--until", "1 s", "--trace", "-"]);
    assert_eq!(ended.code, Some(0));
    assert!(ended.out.lines().all(|line| line.starts_with('{')));
    assert!(ended.err.contains("Trace hash"), "{}", ended.err);
}

#[test]
fn a_pipe_that_closes_early_is_not_an_error() {
    let mut child = program(&["run", "three-copies", "--until", "60 s", "--trace", "-"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut first = String::new();
    BufReader::new(child.stdout.take().unwrap()).read_line(&mut first).unwrap();
    assert!(first.starts_with('{'), "{first}");
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(0));
    // The trace's reader has gone, but the report still goes to standard error.
    assert!(String::from_utf8_lossy(&output.stderr).starts_with("Three copies, and one"), "{output:?}");
}

#[test]
fn a_variation_is_selected_by_number_or_by_title_prefix() {
    let fenced = replicarium(&["run", "split-brain", "--try", "1"]);
    assert_eq!(fenced.code, Some(0), "{}", fenced.out);
    assert!(fenced.out.contains("\nTurn fencing on. Same seed"), "{}", fenced.out);
    assert!(fenced.out.contains("No files lost acknowledged data."), "{}", fenced.out);
    let by_title = replicarium(&["run", "split-brain", "--try", "turn fenc", "--json"]).json();
    assert_eq!(by_title["variation"]["settings"][0], "protocol.fencing=true");
    let over =
        replicarium(&["run", "split-brain", "--json", "--try", "1", "--set", "policy.detector.time_out=80 ms"]).json();
    assert_ne!(by_title["traceHash"], over["traceHash"], "settings go together with it");
    let other = replicarium(&["run", "stormy-weather", "--try", "another", "--until", "1 s", "--json"]).json();
    assert_eq!((&other["seed"], &other["variation"]["seed"]), (&71.into(), &71.into()));
    assert!(replicarium(&["run", "split-brain", "--json"]).json()["variation"].is_null());
    for (wanted, said) in [
        ("3", "matches no variation; choose from 1 (Turn fencing on), 2 (Leave fencing off"),
        ("", "matches no variation"),
        ("fence", "matches no variation"),
    ] {
        let refused = replicarium(&["run", "split-brain", "--try", wanted]);
        assert!(refused.refusal().contains(said), "{}", refused.err);
    }
}

#[test]
fn all_built_in_scenarios_are_listed() {
    let listed = replicarium(&["scenarios", "--json"]).json();
    let slugs: Vec<&str> = listed.as_array().unwrap().iter().map(|one| one["slug"].as_str().unwrap()).collect();
    let known: Vec<&str> = Scenario::all().iter().map(|scenario| scenario.slug()).collect();
    assert_eq!(slugs, known);
    let text = replicarium(&["scenarios"]).out;
    assert!(known.iter().all(|slug| text.lines().any(|line| line == *slug)), "{text}");
    for (entry, scenario) in listed.as_array().unwrap().iter().zip(Scenario::all()) {
        let titles: Vec<&str> =
            entry["tries"].as_array().unwrap().iter().map(|one| one["title"].as_str().unwrap()).collect();
        let known: Vec<&str> = scenario.tries.iter().map(|one| one.title.as_str()).collect();
        assert_eq!(titles, known);
        assert!(known.iter().all(|title| text.contains(title)) && text.contains(scenario.invitation()), "{text}");
    }
}

#[test]
fn refusals_and_violations_are_printed_at_the_times_of_the_plan() {
    let scenario = crate::scratch("refused-restart.toml");
    let text = "version = 2\nfiles = [{ name = 'a', text = 'one' }]\nat = [{ time = '1 s', restart = 'S1' }]\n";
    std::fs::write(&scenario, text).unwrap();
    let out = replicarium(&["run", scenario.to_str().unwrap()]).out;
    let line = out.lines().find(|line| line.contains("was refused")).unwrap();
    assert!(line.trim_start().starts_with("1.000 s"), "{out}");

    let broken = ["run", "raft-figure-8", "--set", "protocol.commit_own_term_only=false"];
    let report = replicarium(&[&broken[..], &["--json"]].concat()).json();
    let number = |value: &Value| value.as_f64().unwrap();
    let at_ms = number(&report["violations"][0]["atMs"]) - (number(&report["nowMs"]) - number(&report["ranMs"]));
    let out = replicarium(&broken).out;
    let (_, violations) = out.split_once("Invariant violations").unwrap();
    assert!(violations.contains(&format!("{:.3} s", at_ms / 1_000.0)), "{out}");
}

#[test]
fn a_run_names_a_stopped_service_and_an_unfinished_removal() {
    let path = scratch("service.toml");
    let scenario = "version = 2
        until = '4 s'
        services = [{ name = 'web', mode = 'active-standby', servers = ['S1', 'S2'] }]
        at = [{ time = '1 s', kill = 'S1' }]";
    fs::write(&path, scenario).unwrap();
    let after = |command| replicarium(&["run", path.to_str().unwrap(), "--do", command]).out;
    assert!(after("2 s: kill S2").contains("web is down: all its instances are down."));
    let out = after("2 s: remove S2");
    assert!(out.contains("The removal of S2 has not finished.") && !out.contains("web is down"), "{out}");
}
