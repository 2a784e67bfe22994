//! The remedy for a real database's loss is in that database's settings.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::run;
use super::texts::{FILE, at, remedy_by_settings, write_a};

fn played(system: &str, plan: &[String]) -> Session {
    let text = format!("version = 2\nuntil = '60 s'\nsystem = {{ {system} }}\n{FILE}{}", plan.concat());
    let scenario = Arc::new(Scenario::parse("t.toml", &text).expect("the scenario is valid"));
    let mut session = Session::new(&scenario, scenario.seed);
    run(&mut session, 60_000);
    session
}

#[test]
fn a_loss_is_prevented_by_the_systems_own_settings() {
    let cut = at("1 s", "cut = ['S1', 'S2']") + &at("1 s", "cut = ['S1', 'S3']");
    let killed = [write_a("2 s"), at("3 s", "kill = 'S1'")];
    let isolated = [cut, killed.concat()];
    let power_cut = [write_a("2 s"), at("2050 ms", "crash = 'S1'"), at("4 s", "restart = 'S1'")];
    for (system, plan, settings, advice) in [
        ("name = 'postgresql'", &isolated[..], "system.synchronous_standby_names=ANY 1 (*)", "= 'ANY 1 (*)'."),
        ("name = 'kafka', replication.factor = 3, acks = 1", &isolated, "system.acks=all", "Use acks=all"),
        (
            "name = 'postgresql', standbys = 0",
            &killed,
            "system.synchronous_standby_names=ANY 1 (*) system.standbys=2",
            "2 standbys",
        ),
        ("name = 'kafka'", &power_cut, "system.log.flush.interval.messages=1", "slower writes"),
        ("name = 'etcd', members = 1", &killed, "system.members=3", "Use 3 members. The cost is more machines."),
        (
            "name = 'redis', replicas = 0",
            &power_cut,
            "system.appendonly=yes system.appendfsync=always",
            "appendfsync always. The cost is slower writes.",
        ),
    ] {
        let remedy = remedy_by_settings(&played(system, plan), "a");
        assert_eq!(remedy.settings.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "), settings);
        assert!(remedy.sentence.contains(advice), "{}", remedy.sentence);
    }
}

#[test]
fn a_rule_of_the_simulator_is_not_passed_off_as_a_real_setting() {
    let sentence = super::remedy(&played("name = 'postgresql'", &[at("1 s", "kill = 'S1'")]), "a").sentence;
    assert!(sentence.contains("automatic") && sentence.contains("which PostgreSQL may not have"), "{sentence}");
}

#[test]
fn a_master_that_restarts_is_not_said_to_be_promoted() {
    let plan = [write_a("2 s"), at("3 s", "crash_process = 'S1'"), at("4 s", "restart = 'S1'")];
    let steps = played("name = 'redis'", &plan).why("a").unwrap().steps;
    assert!(steps.iter().any(|step| step.sentence.starts_with("Epoch 2 begins with redis1 as master.")), "{steps:#?}");
}
