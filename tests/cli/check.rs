//! `check`, and the consistency of runs and sweeps.

use std::fs;

use super::{replicarium, replicarium_reading, scratch};

const DIRTY_READ: &str = "tests/fixtures/consistency/dirty-read.toml";
const LOG: &str = "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n\
    INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 1\t:ok\t:cas\t[1 2]\n\
    INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\t2\n";

fn saved(name: &str, text: &str) -> String {
    let path = scratch(name);
    fs::write(&path, text).expect("it can be written");
    path.to_string_lossy().into_owned()
}

#[test]
fn each_answer_has_its_exit_code() {
    let stale = LOG.replace(":read\t2", ":read\t1");
    assert_eq!(replicarium_reading(&["check", "-"], LOG).code, Some(0));
    assert_eq!(replicarium_reading(&["check", "-"], &stale).code, Some(1));
    assert!(
        replicarium_reading(&["check", "-"], &LOG.replace("[1 2]\nINFO  jepsen.util - 0", "[1\nINFO  jepsen.util - 0"))
            .refusal()
            .contains("ine 4")
    );
    let undecided = replicarium_reading(&["check", "-", "--steps", "1", "--format", "json"], LOG);
    assert_eq!((undecided.code, &undecided.json()[0]["linearizable"]), (Some(3), &"unknown".into()));
}

#[test]
fn a_bad_file_does_not_hide_the_others() {
    let good = saved("good.log", LOG);
    let bad = saved("bad.edn", "{:process 0, :type");
    let ended = replicarium(&["check", &bad, "no-such-history", &good, "--format", "json"]);
    assert_eq!(ended.code, Some(2));
    let files = ended.json();
    assert!(files[0]["error"].is_string() && files[1]["error"].is_string());
    assert_eq!(files[2]["keys"][0]["order"].as_array().map(Vec::len), Some(3));
}

#[test]
fn an_svg_escapes_the_names_in_a_history() {
    let history = r#"{"client":"<script>","key":"x","op":"read","value":"a&b","start":0,"end":1}"#;
    let ended = replicarium_reading(&["check", "-", "--format", "svg"], history);
    assert_eq!(ended.code, Some(1));
    assert!(ended.out.contains("&lt;script&gt;") && ended.out.contains("a&amp;b") && !ended.out.contains("<script"));
    assert!(replicarium_reading(&["check", "-", "--format", "svg", "--key", "y"], history).refusal().contains("\"y\""));
}

#[test]
fn a_run_reports_the_anomaly_that_check_finds_in_its_history() {
    let path = scratch("dirty-read.jsonl").to_string_lossy().into_owned();
    let run = replicarium(&["run", DIRTY_READ, "--history", &path, "--json"]);
    assert_eq!(run.code, Some(0), "{}", run.err);
    let summary = &run.json()["consistency"];
    assert_eq!((&summary["linearizable"], &summary["rolledBackReads"]), (&"no".into(), &1.into()));
    let sentence = summary["sentence"].as_str().expect("a text");
    let checked = replicarium(&["check", &path]);
    assert_eq!(checked.code, Some(1));
    assert!(checked.out.contains(sentence), "{}", checked.out);
    assert!(replicarium(&["run", DIRTY_READ]).out.contains(sentence));
    assert!(replicarium(&["why", DIRTY_READ, "a"]).out.contains(sentence));
}

#[test]
fn a_sweep_counts_the_runs_that_are_not_linearizable() {
    let seeds =
        |scenario| replicarium(&["sweep", scenario, "--seeds", "3", "--json"]).json()["notLinearizableSeeds"].clone();
    assert_eq!(seeds(DIRTY_READ), serde_json::json!([1, 2, 3]));
    assert_eq!(seeds("three-copies"), serde_json::json!([]));
}

const STARTS_AT_ZERO: &str = "0 :invoke :read nil\n0 :ok :read 0\n1 :invoke :cas [0 1]\n1 :fail :cas [0 1]\n";

#[test]
fn the_hint_gives_an_option_that_makes_the_history_linearizable() {
    for (value, pasted) in [("0", "0"), ("-1", "-1"), ("\"a b\"", "'\"a b\"'")] {
        let history = format!("0 :invoke :read nil\n0 :ok :read {value}\n");
        let ended = replicarium_reading(&["check", "-"], &history);
        assert_eq!(ended.code, Some(1));
        assert!(ended.out.ends_with(&format!("add --initial {pasted}\n")), "{}", ended.out);
        assert_eq!(replicarium_reading(&["check", "-", "--json"], &history).json()[0]["suggestedInitial"], value);
        assert_eq!(replicarium_reading(&["check", "-", "--initial", value], &history).code, Some(0));
    }
    assert!(replicarium_reading(&["check", "-", "--initial", "[1"], LOG).refusal().contains("not one value"));
}

#[test]
fn a_failed_cas_is_a_mismatch_only_on_request() {
    assert_eq!(replicarium_reading(&["check", "-", "--initial", "0"], STARTS_AT_ZERO).code, Some(0));
    let strict = replicarium_reading(&["check", "-", "--initial", "0", "--failed-cas", "mismatch"], STARTS_AT_ZERO);
    assert_eq!(strict.code, Some(1));
    assert!(strict.out.contains("(mismatch)") && !strict.out.contains("Hint"), "{}", strict.out);
}

#[test]
fn a_log_may_be_larger_than_the_limit_on_operations() {
    let other = format!("INFO  jepsen.core - {}\n", "x".repeat(8192)).repeat(4200);
    let ended = replicarium_reading(&["check", "-"], &(other + LOG));
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    assert!(ended.out.contains("Ignored 4200 other log lines.") && ended.out.contains("3 operations"), "{}", ended.out);
}

#[test]
fn a_history_of_another_model_is_rejected_without_a_verdict() {
    let ended = replicarium_reading(&["check", "-"], &LOG.replace(":cas", ":transfer"));
    assert!(ended.refusal().contains("Line 3: This looks like a history of a bank"));
}

#[test]
fn a_results_file_is_recognized_and_a_long_path_keeps_its_end() {
    let path = saved(&format!("{}-results.edn", "a".repeat(100)), "{:perf {:valid? true} :valid? true}");
    let ended = replicarium(&["check", &path]);
    assert!(
        ended.refusal().contains("aaa-results.edn\" (")
            && ended.refusal().contains("Line 1: This is a Jepsen test's results file"),
        "{}",
        ended.err
    );
}
