//! What a scenario and a test can expect of a service.

use std::sync::Arc;

use replicarium::{ErrorKind, ServiceVerdict};
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};

use super::{Outcome, failure, reader, with_service};

const STORY: &str = r#"
version = 2
until = "6 s"
services = [{ name = "web", instances = 2, capacity = 10 }]
at = [
  { time = "1 s", set_instances = { service = "web", instances = 1, server = "S2" } },
  { time = "2 s", traffic = { service = "web", rate = 100 } },
  { time = "4 s", crash = ["S1", "S2", "S3"] },
  { time = "5 s", remove_service = "web" },
]
"#;

fn parse(expectations: &str) -> Result<Scenario, String> {
    Scenario::parse("web.toml", &format!("{STORY}expect = [{expectations}]")).map_err(|error| error.to_string())
}

#[test]
fn a_scenario_expects_a_verdict_at_its_time() {
    let scenario = parse(
        r#"{ time = "0.9 s", service = "web", verdict = "up" },
        { time = "1.9 s", service = "web", verdict = "one failure from down" },
        { time = "3.9 s", service = "web", verdict = "overloaded" },
        { time = "4.9 s", service = "web", verdict = "down" },
        { time = "4.9 s", service = "web", verdict = "up" },
        { service = "web", verdict = "down" }"#,
    );
    let scenario = Arc::new(scenario.unwrap());
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    let results = session.check_expectations();
    assert!(results[..4].iter().all(|result| result.fulfilment == Fulfilment::Met), "{results:#?}");
    assert!(results[4..].iter().all(|result| result.fulfilment == Fulfilment::Failed), "{results:#?}");
    assert_eq!(results[4].sentence, "At 4.9 s, web is down. It should be up.");
    assert_eq!(results[5].sentence, "web does not exist. It should be down.");
}

#[test]
fn a_wrong_expectation_names_its_field_and_the_cure() {
    for (entry, expected) in [
        ("verdict = 'up'", "expect[1].verdict: only a service can be"),
        ("file = 'shop', verdict = 'down'", "name it as in service = \"shop\""),
        ("service = 'web', verdict = 'safe'", "\"overloaded\" or \"down\""),
        ("service = 'shop', verdict = 'up'", "expect[1].service: there is no service named"),
        ("service = 'web', file = 'a', verdict = 'up'", "expect[1].file: this field does not apply"),
        ("service = 'web', latency = 'calls', most = '1 s'", "expect[1].service: this field does not apply"),
    ] {
        let error = parse(&format!("{{ {entry} }}")).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_failed_expectation_of_a_test_shows_the_reason() -> Outcome {
    let cluster = with_service(&reader(1))?;
    cluster.expect_service_verdict("web", ServiceVerdict::AtRisk)?;
    let error = failure(cluster.expect_service_verdict("web", ServiceVerdict::Up), ErrorKind::Expectation);
    let reason = cluster.session().service_row("web").unwrap().reason;
    assert_eq!(error.reason(), format!("web should be up, but {reason}"));
    failure(cluster.expect_service_verdict("a", ServiceVerdict::Up), ErrorKind::Invalid);
    Ok(())
}
