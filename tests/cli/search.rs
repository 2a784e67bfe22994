//! `replicarium search`.

use crate::shards::assert_merges;
use crate::{replicarium, unused_scratch};

#[test]
fn a_find_exits_with_1_and_its_file_and_link_replay_the_loss() {
    let path = unused_scratch("found.toml");
    let file = path.to_str().expect("it is text");
    let ended = replicarium(&["search", "ack-none", "--schedules", "600", "--save", file]);
    assert_eq!(ended.code, Some(1), "{}", ended.err);
    for expected in ["With 1 fault, an acknowledged write to", "Why:", "How to prevent it:", "--set protocol.acks=1"] {
        assert!(ended.out.contains(expected), "{expected} is not in: {}", ended.out);
    }
    let link = ended.out.lines().last().expect("it has lines").trim();
    for source in [file, link] {
        let run = replicarium(&["run", source]);
        assert_eq!(run.code, Some(0), "{}{}", run.out, run.err);
        assert!(run.out.contains("lost after it was acknowledged"), "{}", run.out);
    }
}

#[test]
fn no_find_exits_with_0_and_reports_the_coverage() {
    let ended = replicarium(&["search", "raft-membership", "--schedules", "50", "--kinds", "crash,pause", "--json"]);
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    let report = ended.json();
    assert!(report["counterexample"].is_null() && report["isComplete"] == true);
    assert_eq!(report["coverage"]["kinds"], serde_json::json!(["crash", "pause"]));
    assert_eq!(report["coverage"]["schedules"], 50);
}

#[test]
fn a_wrong_option_is_refused_with_the_choices() {
    for (option, value, expected) in [
        ("--goal", "loss", "lost-write, invariant"),
        ("--faults", "31", "0 to 30"),
        ("--file", "x", "no file or service"),
    ] {
        let ended = replicarium(&["search", "ack-none", option, value]);
        assert!(ended.code == Some(2) && ended.err.contains(expected), "{}", ended.err);
    }
}

#[test]
fn shards_merge_into_the_result_of_one_process() {
    let find = ["search", "ack-none", "--goal", "lost-write", "--schedules", "200"];
    assert_eq!(assert_merges("search-find", &find, 3).code, Some(1));
    let allowed_anomaly = ["search", "ack-one", "--schedules", "150", "--no-remedy"];
    assert_eq!(
        assert_merges("search-anomaly", &allowed_anomaly, 4).json()["counterexample"]["goal"],
        "linearizability"
    );
    assert_eq!(assert_merges("search-none", &["search", "raft-membership", "--schedules", "5"], 7).code, Some(0));
}

#[test]
fn the_stars_in_a_name_are_kept_in_a_saved_find() {
    let names = r#"cluster.names=["**a***"]"#;
    let saved = unused_scratch("stars.toml").display().to_string();
    let scenario = "version = 2\nfiles = [{ name = 'a.txt', text = 'x' }]\nprotocol = { acks = 'none' }\n";
    let search = ["search", "-", "--set", names, "--schedules", "200", "--no-remedy", "--save", &saved];
    assert_eq!(crate::replicarium_reading(&search, scenario).code, Some(1));
    let run = replicarium(&["run", &saved]).out;
    assert!(run.lines().any(|line| line.contains("met at") && line.contains("only **a*** had it")), "{run}");
}

#[test]
fn the_fewest_disks_are_stated_and_every_shard_tries_them_first() {
    let design = [
        "search",
        "three-copies",
        "--file",
        "notes.txt",
        "--set",
        "protocol.min_in_sync=2",
        "--schedules",
        "4",
        "--no-remedy",
    ];
    let survived = replicarium(&[&design[..], &["--goal", "lost-write"]].concat());
    assert!(survived.code == Some(0) && survived.out.contains("may be on just 2 disks"), "{}", survived.out);
    let lost = assert_merges("search-bound", &[&design[..], &["--lost-disks", "2"]].concat(), 2).json();
    assert_eq!(lost["counterexample"]["faults"], 3);
    assert_eq!(lost["coverage"]["fewestDisks"], 2);
    assert_eq!(lost["coverage"]["schedules"], 0);
}

#[test]
fn a_find_after_a_refused_fault_passes_as_a_test() {
    let scenario = "version = 2\nprotocol.acks = 'none'\nfiles = [{ name = 'a', text = 'one' }]\n\
                    at = [{ time = '1 s', crash = 'S3' }, { time = '2 s', crash = 'S3' }]\n\
                    expect = [{ count = 'stale reads', at_most = 0 }]\n";
    assert_eq!(crate::replicarium_reading(&["run", "-"], scenario).code, Some(1));
    let saved = unused_scratch("after-a-refusal.toml").display().to_string();
    let search = ["search", "-", "--at", "3 s", "--goal", "lost-write", "--no-remedy", "--save", &saved];
    assert_eq!(crate::replicarium_reading(&search, scenario).code, Some(1));
    let run = replicarium(&["run", &saved]);
    assert_eq!(run.code, Some(0), "{}", run.out);
}
