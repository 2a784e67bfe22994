//! Runs that reach a size limit before their end report their results so far.

use crate::replicarium;

/// Exceeds the limit on events within seconds.
const BUSY: [&str; 4] =
    ["--set", "clients[1].workload = { rate = 10000, read_percent = 0, files = 4 }", "--set", "protocol.window = 1000"];
/// Exceeds the limit on written bytes within seconds.
const BIG: &str =
    "clients[1].workload = { rate = 60, read_percent = 0, files = 4, size = { least = \"1 MiB\", most = \"4 MiB\" } }";
/// Exceeds the limit on written bytes only with some seeds.
const SOMETIMES_BIG: &str = "clients[1].workload = { rate = 40, arrivals = \"poisson\", read_percent = 0, files = 4, \
                           until = \"2.3 s\", size = { least = \"1 MiB\", most = \"4 MiB\" } }";

/// The time in a message about a run's limit.
fn time_limit(message: &str) -> &str {
    let (_, rest) = message.split_once(" after ").unwrap_or_else(|| panic!("no time in {message}"));
    rest.split_once("; stop it by then").unwrap_or_else(|| panic!("no advice in {message}")).0
}

#[test]
fn a_run_at_its_limit_is_reported_up_to_the_time_in_its_message() {
    assert_reported_up_to_limit(&["--set", BIG], "268435456 written bytes");
}

#[test]
#[ignore = "long: `cargo xtask test --deep` runs it"]
fn so_is_a_run_at_the_limit_on_events() {
    assert_reported_up_to_limit(&BUSY, "2000000 events");
}

fn assert_reported_up_to_limit(load: &[&str], limit: &str) {
    let ended = replicarium(&[&["run", "three-copies", "--until", "60 min", "--json"], load].concat());
    assert_eq!((ended.code, ended.err.as_str()), (Some(3), ""));
    let report = ended.json();
    let message = report["full"].as_str().expect("it names the limit");
    assert!(message.starts_with(&format!("the run reached its limit of {limit} after ")), "{message}");
    assert_eq!((&report["passed"], &report["interrupted"]), (&false.into(), &false.into()));
    // Following the message's advice gives the same run, now complete.
    let followed = replicarium(&[&["run", "three-copies", "--until", time_limit(message), "--json"], load].concat());
    assert_eq!(followed.code, Some(0), "{}", followed.err);
    let followed = followed.json();
    assert_eq!((&followed["full"], &followed["passed"]), (&serde_json::Value::Null, &true.into()));
    for field in ["ranMs", "events", "traceHash", "ledger", "metrics"] {
        assert_eq!(followed[field], report[field], "{field}");
    }
}

#[test]
fn a_run_that_fails_before_its_limit_counts_as_failed() {
    let expected = "expect[1] = { time = \"100 ms\", count = \"updates logged\", at_most = 0 }";
    let (key, value) = expected.split_once(" = ").unwrap();
    let set = format!("{key}={value}");
    let ended = replicarium(&["run", "three-copies", "--until", "60 s", "--set", BIG, "--set", &set]);
    assert_eq!(ended.code, Some(1), "{}{}", ended.out, ended.err);
    let line = ended.out.lines().nth(1).unwrap();
    assert!(line.starts_with("Incomplete: the run reached its limit of 268435456 written bytes after "), "{line}");
}

#[test]
#[ignore = "slow"]
fn a_sweep_covers_all_seeds_and_names_those_that_reached_a_limit() {
    let arguments = ["sweep", "three-copies", "--seeds", "6", "--until", "2800 ms", "--set", SOMETIMES_BIG];
    let ended = replicarium(&[&arguments[..], &["--json"]].concat());
    let report = ended.json();
    assert_eq!((ended.code, ended.err.as_str(), &report["seeds"]), (Some(3), "", &6.into()));
    let full = report["full"].as_array().unwrap();
    assert!(!full.is_empty() && full.len() < 6, "some are full and some are not: {}", ended.out);
    assert_eq!(report["passed"]["of"], 6 - full.len());
    assert_eq!(report["passed"]["count"], 6 - full.len());
    // The sweep's message for a seed is the same as that of a single run, and its advice works.
    let message = full[0]["reasons"][0].as_str().unwrap();
    let seed = full[0]["seed"].to_string();
    assert_eq!(full[0]["repeat"].as_str().unwrap().split(" --seed ").last(), Some(seed.as_str()));
    let run = ["run", "three-copies", "--set", SOMETIMES_BIG, "--seed", &seed, "--json", "--until"];
    assert_eq!(replicarium(&[&run[..], &["2800 ms"]].concat()).json()["full"], message);
    let followed = replicarium(&[&run[..], &[time_limit(message)]].concat());
    assert_eq!(followed.code, Some(0), "{}", followed.out);
    let text = replicarium(&arguments).out;
    assert!(
        text.contains(&format!("Reached a run limit             {} of 6 (excluded from the percentages)", full.len()))
    );
    assert!(
        text.contains(&format!("\nSeed {seed} reached a run limit. Reproduce it with:\n    replicarium run ")),
        "{text}"
    );
}

#[test]
#[ignore = "slow"]
fn an_analysis_after_the_limit_is_rejected_with_a_time_that_works() {
    crate::parallel::for_each(
        [(&["audit", "three-copies"][..], "audit"), (&["why", "three-copies", "notes.txt"], "why")],
        |(task, begin)| {
            let ended = replicarium(&[task, &["--set", BIG, "--at", "60 s"]].concat());
            let refusal = ended.refusal();
            assert!(refusal.contains(" at 60.000 s: the run reached its limit of "), "{begin}: {refusal}");
            let followed = replicarium(&[task, &["--set", BIG, "--at", time_limit(refusal)]].concat());
            assert_eq!(followed.code, Some(0), "{begin}: {}", followed.err);
        },
    );
}
