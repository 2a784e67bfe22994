//! An exported scenario runs the design that was played.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;

fn run(scenario: Scenario, seed: u64) -> Session {
    let mut session = Session::new(&Arc::new(scenario), seed);
    session.advance(session.start() + session.scenario().until);
    session
}

/// Reads the export, and checks that it has all that decides a run and its result.
#[track_caller]
fn exported(played: &Scenario, seed: u64) -> Scenario {
    let text = played.to_toml_with_seed(seed);
    let read = Scenario::parse(&played.file_name(), &text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let expected = Scenario {
        seed,
        source: Arc::clone(&read.source),
        overrides: Vec::new(),
        tries: read.tries.clone(),
        variation: read.variation,
        version: read.version,
        presentation: read.presentation.clone(),
        ..played.clone()
    };
    assert!(read == expected, "{:?}\n{text}", played.overrides);
    assert_eq!(read.names(), played.names(), "{text}");
    assert_eq!(read.presentation.steps, played.presentation.steps, "{text}");
    read
}

#[track_caller]
fn assert_same_run(played: Scenario, seed: u64) {
    let again = run(exported(&played, seed), seed);
    let played = run(played, seed);
    assert_eq!(again.trace_hash(), played.trace_hash(), "{}", played.scenario_toml());
    assert_eq!(again.check_expectations(), played.check_expectations());
}

fn changed(scenario: &Scenario) -> Scenario {
    let slower = scenario.set("network.between_zones", "23 ms").expect("every scenario has a network");
    let other = slower.another_rule().and_then(|rule| slower.set(&rule.key, &rule.value).ok());
    other.unwrap_or(slower)
}

#[test]
#[ignore = "slow"]
fn each_built_in_scenario_and_variation_keeps_its_changed_settings() {
    crate::parallel::for_each(Scenario::all(), |scenario| {
        exported(scenario, 7);
        assert_same_run(changed(scenario), 7);
        for number in 1..=scenario.tries.len() {
            let varied = scenario.varied(Some(number)).expect("the variation exists");
            exported(&varied, varied.seed);
            exported(&changed(&varied), 7);
        }
    });
}

#[test]
fn overrides_of_every_form_are_merged() {
    let source = r#"
        version = 2
        until = "2 s"
        cluster.zones = ["Frankfurt", "Dublin", "Dublin"]
        files = [{ name = "a", text = "1" }]
        bad = [{ file = "a", label = "low", below = 0 }]
        at = [
          { time = "0.2 s", name = "first", write = { file = "a", size = 100 } },
          { time = "0.5 s", write = { file = "b", size = 100 } },
          { time = "1 s", zone_outage = "Frankfurt" },
        ]
        expect = [{ file = "a", verdict = "safe" }]
        [[try]]
        title = "Other"
        note = "Other."
        answer = "Other."
        seed = 3
        set = ["protocol.acks = 1"]
        without = ["first"]
        expect = [{ file = "b", verdict = "safe" }]
    "#;
    let cases: [&[(&str, &str)]; 8] = [
        &[("files[1].copies", "one server S1")],
        &[("files[1].text", "two \"quoted\"\nlines")],
        &[("cluster.zones", "['Dublin', 'Frankfurt', 'C']")],
        &[("cluster.zones", "['B', 'A']")],
        &[("policy", "{ acks = 'none' }"), ("version", "1")],
        &[("protocol.acks", "none"), ("variation", "1")],
        &[("variation", "1"), ("protocol.acks", "none"), ("seed", "9")],
        &[("system", "{ name = 'kafka', replication.factor = 3 }"), ("system.acks", "1")],
    ];
    for case in cases {
        let written = Scenario::parse("own.toml", source).expect("it is valid");
        let played = case.iter().fold(written, |scenario, (key, value)| scenario.set(key, value).expect("it is valid"));
        let seed = played.seed;
        assert_same_run(played, seed);
    }
}
