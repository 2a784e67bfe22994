//! `audit`, `why` and `schema`.

use serde_json::Value;

use crate::replicarium;

/// A partitioned primary falls back to asynchronous replication, acknowledges a write, and is killed.
const PARTITIONED: &str = r#"
version = 1
title = "t"
teaches = "t"
story = "s"
invitation = "i"
[policy]
acks = 1
when_short = { go_async = "200 ms" }
[[files]]
name = "a"
text = "x"
[[at]]
time = "100 ms"
partition = { side = ["S1", "client 1"] }
[[at]]
time = "150 ms"
write = { file = "a", text = "two" }
[[at]]
time = "1 s"
kill = "S1"
[[at]]
time = "2 s"
heal_all = true
"#;

#[test]
fn an_audit_reports_single_points_of_failure() {
    let report = replicarium(&["audit", "three-copies", "--json"]).json();
    let sentences: Vec<&str> =
        report["findings"].as_array().unwrap().iter().map(|finding| finding["sentence"].as_str().unwrap()).collect();
    assert!(sentences.iter().any(|sentence| sentence.starts_with("Killing S1 loses draft.txt")), "{sentences:?}");
    assert!(!sentences.iter().any(|sentence| sentence.contains("loses notes.txt")), "{sentences:?}");
    assert_eq!((&report["pairsTried"], &report["isComplete"]), (&Value::from(0), &Value::from(true)));
    let text = replicarium(&["audit", "three-copies", "--pairs"]).out;
    assert!(text.contains("Single points of failure:\n  Killing S1 loses draft.txt"), "{text}");
    assert!(text.contains("Pairs of faults that cause harm only in combination:\n"), "{text}");
}

#[test]
fn an_audit_reports_services_and_unsettled_clusters() {
    let text = replicarium(&["audit", "active-standby", "--pairs"]).out;
    assert!(text.contains("Crashing S1 together with crashing S2 stops the service clock"), "{text}");
    assert!(!text.contains("a new file"), "{text}");
    let patient = ["audit", "three-copies", "--set", "policy.detector={time_out=\"1440 min\"}"];
    let text = replicarium(&patient).out;
    assert!(text.contains("No harm so far, but the cluster had not settled:\n  killing S2"), "{text}");
    assert!(!text.contains("Faults survived"), "{text}");
}

#[test]
fn why_reports_the_steps_and_a_remedy() {
    let scenario = crate::scratch("killed.toml");
    std::fs::write(&scenario, crate::input::KILLED).unwrap();
    let path = scenario.to_str().unwrap();
    let ended = replicarium(&["why", path, "only.txt", "--json"]);
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    let report = ended.json();
    assert_eq!(report["trouble"], "lost after it was acknowledged");
    assert!(
        report["steps"]
            .as_array()
            .unwrap()
            .iter()
            .any(|step| { step["sentence"].as_str().is_some_and(|sentence| sentence.contains("S1 was killed")) })
    );
    assert_ne!(report["remedy"]["changes"], Value::Array(Vec::new()));
    let text = replicarium(&["why", path, "only.txt"]).out;
    assert!(text.contains("How to prevent it"), "{text}");
    // The remedy is a valid `--set` option, and it keeps the file as claimed.
    let setting = report["remedy"]["settings"][0].as_str().unwrap();
    assert_eq!(setting, "files[1].copies=\"2 including S1\"");
    assert!(text.contains(&format!("  --set '{setting}'\n")), "{text}");
    let saved = replicarium(&["run", path, "--json", "--set", setting]).json();
    let row = saved["ledger"]["rows"].as_array().unwrap().iter().find(|row| row["file"] == "only.txt").unwrap();
    assert!(report["remedy"]["evidence"].as_str().unwrap().ends_with(row["reason"].as_str().unwrap()));
    assert_eq!(report["remedy"]["told"]["versionWith"], row["acknowledged"]);
    assert_eq!(report["remedy"]["withholds"], Value::from(false));
}

#[test]
fn why_says_when_a_remedy_withholds_the_ack() {
    let scenario = crate::scratch("partitioned.toml");
    std::fs::write(&scenario, PARTITIONED).unwrap();
    let path = scenario.to_str().unwrap();
    let remedy = &replicarium(&["why", path, "a", "--json"]).json()["remedy"];
    assert_eq!(remedy["settings"], Value::from(vec!["protocol.when_short=wait"]));
    assert_eq!(remedy["withholds"], Value::from(true));
    assert_eq!((&remedy["told"]["acknowledgedBefore"], &remedy["told"]["acknowledgedWith"]), (&2.into(), &1.into()));
    let text = replicarium(&["why", path, "a"]).out;
    assert!(text.contains("plus one fewer acknowledged write or deletion in this run."), "{text}");
    assert!(text.contains("  --set protocol.when_short=wait\n"), "{text}");
}

#[test]
fn why_names_the_faults_that_a_loss_needs_and_how_the_remedy_was_confirmed() {
    let scenario = crate::scratch("cut-off.toml");
    let cuts = ["S2", "S3"].map(|replica| format!("cut = [\"S1\", \"{replica}\"]"));
    let text = PARTITIONED
        .replace("partition = { side = [\"S1\", \"client 1\"] }", &cuts.join("\n[[at]]\ntime = \"100 ms\"\n"));
    std::fs::write(&scenario, text).unwrap();
    let path = scenario.to_str().unwrap();
    let report = replicarium(&["why", path, "a", "--json"]).json();
    let causes = &report["causes"];
    assert_eq!((&causes["faults"], &causes["tested"], &causes["isComplete"]), (&3.into(), &3.into(), &true.into()));
    let necessary = causes["necessary"].as_array().unwrap();
    let steps = report["steps"].as_array().unwrap().iter().filter(|step| necessary.contains(&step["event"]));
    assert_eq!(steps.count(), 3);
    assert_eq!(report["remedy"]["confirmation"], "It also works with 7 other seeds.");
    let text = replicarium(&["why", path, "a"]).out;
    assert!(text.contains("\nThe loss needs all 3 faults in this list."), "{text}");
    assert!(text.contains("\n  --set protocol.when_short=wait\n\nTests and limits:\n"), "{text}");
    assert!(text.ends_with("\n  It also works with 7 other seeds.\n"), "{text}");
}

#[test]
fn why_says_that_a_client_deleted_a_file() {
    let ended = replicarium(&[
        "why",
        "three-copies",
        "notes.txt",
        "--set",
        "at=[{ time = '0 s', delete = 'notes.txt' }]",
        "--set",
        "try=[]",
        "--set",
        "expect=[]",
    ]);
    assert!(ended.out.contains("A client deleted it."), "{}{}", ended.out, ended.err);
}

#[test]
fn why_reports_that_nothing_is_wrong() {
    let ended = replicarium(&["why", "three-copies", "notes.txt"]);
    assert_eq!((ended.code, ended.err.as_str()), (Some(0), ""));
    let sentence = "Nothing is wrong with notes.txt now. Earlier failures and other faults were not examined.";
    assert_eq!(ended.out, format!("{sentence}\n"));
    let ended = replicarium(&["why", "three-copies", "notes.txt", "--json"]);
    assert_eq!(ended.code, Some(0));
    let report = ended.json();
    assert_eq!((&report["trouble"], &report["summary"]), (&Value::Null, &Value::from(sentence)));
}

#[test]
fn why_needs_no_name_if_only_one_file_has_a_problem() {
    let scenario = crate::scratch("two-files.toml");
    let text = "version = 2\nuntil = '3 s'
        files = [{ name = 'a', text = 'x', copies = 'one server S1' }, { name = 'b', text = 'x', copies = 'one server S2' }]
        at = [{ time = '1 s', kill = 'S2' }, { time = '2 s', kill = 'S1' }]";
    std::fs::write(&scenario, text).unwrap();
    let why_at = |time| replicarium(&["why", scenario.to_str().unwrap(), "--at", time]);
    assert!(why_at("0.5 s").out.starts_with("At risk: a, b. Nothing else is wrong with any file now."));
    assert!(why_at("1.5 s").out.starts_with("b: lost after it was acknowledged\n"));
    assert_eq!(
        why_at("3 s").refusal(),
        "several files have a problem; name one after the scenario, such as \"a\" or \"b\""
    );
}

#[test]
fn why_explains_lost_data_before_a_service() {
    let scenario = crate::scratch("lost-and-down.toml");
    let text = "version = 2\nuntil = '4 s'\ncluster.servers = 1\nfiles = [{ name = 'db', text = 'x' }]
        services = [{ name = 'web', reads = 'db', traffic = 5 }]\nat = [{ time = '1 s', kill = 'S1' }]";
    std::fs::write(&scenario, text).unwrap();
    let ended = replicarium(&["why", scenario.to_str().unwrap()]);
    assert!(ended.out.starts_with("db: lost after it was acknowledged\n"), "{}", ended.out);
    assert!(ended.err.contains("also a problem with \"web\""), "{}", ended.err);
}

#[test]
fn why_explains_the_worst_of_several_services_and_names_the_others() {
    let scenario = crate::scratch("two-services.toml");
    let text = "version = 2\nuntil = '3 s'
        services = [{ name = 'web', servers = ['S1', 'S2'] }, { name = 'api', servers = ['S1', 'S3'] }]
        at = [
          { time = '0.5 s', crash = 'S1' },
          { time = '0.5 s', call = 'web' },
          { time = '0.5 s', call = 'api' },
          { time = '2 s', crash = 'S3' },
        ]";
    std::fs::write(&scenario, text).unwrap();
    for (time, start, other) in [("1.5 s", "web: slow", "\"api\""), ("3 s", "api: unavailable", "\"web\"")] {
        let ended = replicarium(&["why", scenario.to_str().unwrap(), "--at", time]);
        assert_eq!(ended.code, Some(0), "{}", ended.err);
        assert!(ended.out.starts_with(start), "{}", ended.out);
        assert!(ended.err.contains(other), "{}", ended.err);
    }
}

#[test]
fn why_rejects_an_unknown_file() {
    let ended = replicarium(&["why", "three-copies", "other.txt"]);
    assert_eq!(
        ended.refusal(),
        "no file named \"other.txt\" was ever written, and no service has that name, so there is nothing to explain"
    );
    let ended = replicarium(&["why", "three-copies", "note.txt"]);
    assert!(ended.refusal().ends_with("nothing to explain; did you mean \"notes.txt\"?"), "{}", ended.err);
    let ended = replicarium(&["why", "three-copies", ""]);
    assert_eq!(ended.refusal(), "the file name is empty; expected a name such as notes.txt");
}

#[test]
fn the_schema_describes_scenarios() {
    let schema = replicarium(&["schema"]).json();
    assert_eq!(schema["title"], "Scenario");
    assert!(schema["properties"]["version"].is_object());
}

#[test]
fn an_audit_fails_a_build_only_on_request() {
    assert_eq!(replicarium(&["audit", "ack-none"]).code, Some(0));
    assert_eq!(replicarium(&["audit", "ack-none", "--fail-on-loss"]).code, Some(1));
    assert_eq!(replicarium(&["audit", "ack-one", "--fail-on-loss"]).code, Some(0));
}
