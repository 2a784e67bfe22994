//! The built-in scenarios of each release, as users copied them.

use std::fs;
use std::sync::Arc;

use replicarium::replication::{Acks, Failover};
use replicarium::session::{Fulfilment, Scenario, Session};
use replicarium::sim::{ServerId, Time};
use replicarium::world::Command;

use super::{fixture, text};

/// This scenario expects an outcome that only a bug in the first engine produced.
const CORRECTED: &str = "f00cbcb/scenarios/split-brain.toml";

fn parse(name: &str) -> Scenario {
    Scenario::parse(name, &text(name)).unwrap_or_else(|error| panic!("{error}"))
}

fn check(release: &str, count: usize, has_notice: bool) {
    let entries = fs::read_dir(fixture(&format!("{release}/scenarios"))).expect("the folder is there");
    let names: Vec<String> = entries
        .map(|entry| format!("{release}/scenarios/{}", entry.expect("it can be read").file_name().display()))
        .collect();
    assert_eq!(names.len(), count);
    for name in names {
        let scenario = Arc::new(parse(&name));
        let mut session = Session::new(&scenario, scenario.seed);
        session.advance(session.start() + scenario.until);
        let results = session.check_expectations();
        assert_eq!(results.len(), text(&name).matches("\n[[expect]]").count(), "{name}");
        let are_met = results.iter().all(|result| result.fulfilment == Fulfilment::Met);
        assert_eq!(are_met, name != CORRECTED, "{name}: {results:#?}");
        assert_eq!(session.engine_notice().is_some(), has_notice, "{name}");
    }
}

#[test]
fn scenarios_of_version_1_meet_their_expectations_and_have_a_notice() {
    check("f00cbcb", 29, true);
}

#[test]
fn scenarios_of_version_2_meet_their_expectations() {
    check("fa610d4f", 34, false);
    check("44d605f6", 58, false);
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
