//! The built-in scenarios of each release, as users copied them, and scenarios that users wrote or saved.

use std::fs;
use std::sync::Arc;

use replicarium_engine::replication::{Acks, Failover};
use replicarium_engine::sim::{ServerId, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::{Scenario, StagePart};
use replicarium_session::{Fulfilment, Session};

use super::{fixture, text};

/// This scenario expects an outcome that only a bug in the first engine produced.
const CORRECTED: &str = "f00cbcb/scenarios/split-brain.toml";

fn parse(name: &str) -> Scenario {
    Scenario::parse(name, &text(name)).unwrap_or_else(|error| panic!("{error}"))
}

fn check(folder: &str, count: usize, has_notice: bool) {
    let entries = fs::read_dir(fixture(folder)).expect("the folder is there");
    let names: Vec<String> =
        entries.map(|entry| format!("{folder}/{}", entry.expect("it can be read").file_name().display())).collect();
    assert_eq!(names.len(), count);
    for name in names {
        let scenario = Arc::new(parse(&name));
        let mut session = Session::new(&scenario, scenario.seed);
        session.advance(session.start() + scenario.until);
        let results = session.check_expectations();
        let source = text(&name);
        // `durability --save` writes its one expectation inline, before the first table.
        let inline = source.split("\n[").next().unwrap_or_default().matches("\nexpect = ").count();
        assert_eq!(results.len(), source.matches("\n[[expect]]").count() + inline, "{name}");
        let are_met = results.iter().all(|result| result.fulfilment == Fulfilment::Met);
        assert_eq!(are_met, name != CORRECTED, "{name}: {results:#?}");
        assert_eq!(session.engine_notice().is_some(), has_notice, "{name}");
        let steps = session.check_steps();
        assert_eq!(steps.len(), source.matches("\n[[step]]").count(), "{name}");
        assert!(steps.iter().all(|step| step.fulfilment == Fulfilment::Met), "{name}: {steps:#?}");
    }
}

#[test]
fn scenarios_of_version_1_meet_their_expectations_and_have_a_notice() {
    check("f00cbcb/scenarios", 29, true);
}

#[test]
fn scenarios_of_version_2_meet_their_expectations() {
    check("fa610d4f/scenarios", 34, false);
    check("44d605f6/scenarios", 58, false);
}

#[test]
fn stories_meet_their_expectations_at_every_step() {
    check("fda7da14/scenarios", 57, false);
    check("eab82651/scenarios", 45, false);
    check("15777d78/scenarios", 27, false);
    check("869d3d05/scenarios", 2, false);
    check("c4c281b3/scenarios", 3, false);
    check("3faa378b/scenarios", 3, false);
    check("0.1.1/scenarios", 2, false);
}

#[test]
fn keywords_that_no_built_in_scenario_uses_still_work() {
    check("fda7da14/own-scenarios", 15, false);
    check("eab82651/own-scenarios", 12, false);
    check("15777d78/own-scenarios", 11, false);
    check("410fba06/own-scenarios", 2, false);
    check("869d3d05/own-scenarios", 2, false);
    check("c4c281b3/own-scenarios", 3, false);
    check("3faa378b/own-scenarios", 5, false);
    check("a496fd34/own-scenarios", 2, false);
    check("0.1.1/own-scenarios", 1, false);
    let scenario = parse("fda7da14/own-scenarios/primary-replica.toml");
    for number in 1..=3 {
        scenario.varied(Some(number)).unwrap_or_else(|error| panic!("{error}"));
    }
}

#[test]
fn scenarios_with_adjustable_files_and_a_saved_demo_meet_their_expectations() {
    check("444882f7/scenarios", 3, false);
    check("444882f7/own-scenarios", 5, false);
}

#[test]
fn scenarios_keep_the_parts_that_their_stage_shows() {
    let shown = |name| parse(name).presentation.show;
    assert_eq!(shown("c4c281b3/scenarios/stormy-weather.toml"), [StagePart::Coordinator, StagePart::Faults]);
    assert_eq!(shown("c4c281b3/own-scenarios/take-over.toml"), [StagePart::Durability, StagePart::Settings]);
}

#[test]
fn the_scenario_that_now_ends_differently_keeps_its_settings_and_plan() {
    let scenario = parse(CORRECTED);
    assert!(!scenario.settings.policy.primary_replica.fencing);
    assert_eq!((scenario.settings.servers.len(), scenario.settings.clients.len(), scenario.plan.len()), (3, 2, 5));
    let last = &scenario.plan[4];
    assert_eq!(last.at, Time::from_millis(1_500));
    assert!(matches!(&last.command, Command::Partition { side, .. } if *side == [ServerId(1).into()]), "{last:?}");
}

#[test]
fn setting_the_whole_policy_replaces_the_rules_of_the_protocol_as_in_version_1() {
    for name in [CORRECTED, "fa610d4f/scenarios/split-brain.toml"] {
        let scenario = parse(name);
        let policy = scenario.set("policy", "{acks=1, failover=\"manual\"}").expect("it is read").settings.policy;
        let rules = policy.primary_replica;
        assert_eq!((rules.acks, rules.fencing, policy.control.failover), (Acks::Count(1), true, Failover::Manual));

        let policy = scenario.set("policy", "{failover=\"manual\"}").expect("it is read").settings.policy;
        assert_eq!(policy.primary_replica, scenario.settings.policy.primary_replica);

        let error = scenario.set("policy", "{acks=\"some\"}").expect_err("it is wrong").to_string();
        assert!(error.contains("policy = {acks=\"some\"}") && error.contains("\"all\", \"none\""), "{error}");
    }
}
