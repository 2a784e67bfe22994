use super::*;
use crate::{Scenario, ScenarioError, ScenarioPlace};

fn parse(section: &str, field: &str, value: &str) -> Result<Scenario, ScenarioError> {
    Scenario::parse("latency.toml", &format!("version = 2\n[{section}]\n{field} = {value}\n"))
}

fn latency(value: &str) -> Latency {
    parse("network", "within_zone", value).expect("a valid latency").settings.network.within_zone
}

const MIXTURE: &str =
    r#"{ least = "75 ms", pareto = { percent = 91.22, scale = "0.235 ms", shape = 10 }, mean_above = "602 us" }"#;
const PARETO: &str = r#"{ pareto = { scale = "1 ms", shape = 1.05 } }"#;

#[test]
fn a_mixture_is_read_exactly() {
    let mixture = Mixture {
        least: Span::from_millis(75),
        pareto_per_ten_thousand: 9_122,
        scale: Span::from_micros(235),
        shape_hundredths: 1_000,
        mean_above: Span::from_micros(602),
    };
    assert_eq!(latency(MIXTURE), Latency::Mixture(mixture));
    let updates = Distribution::Mixture(mixture);
    let others = Distribution::Constant(Span::from_millis(2));
    assert_eq!(
        latency(&format!("{{ updates = {MIXTURE}, others = \"2 ms\" }}")),
        Latency::ByMessage { updates, others }
    );
}

#[test]
fn a_pareto_distribution_needs_no_other_field_and_suits_a_disk() {
    let pareto = Mixture {
        least: Span::ZERO,
        pareto_per_ten_thousand: 10_000,
        scale: Span::from_millis(1),
        shape_hundredths: 105,
        mean_above: Span::ZERO,
    };
    let scenario = parse("disk", "sync_time", PARETO).expect("a valid sync time");
    assert_eq!(scenario.settings.disk.sync_time, Latency::Mixture(pareto));
}

#[test]
fn every_latency_is_read_back_from_its_text() {
    let uniform = r#"{ least = "1 us", most = "2 s" }"#;
    let exponential = r#"{ least = "0 ms", mean_above = "1.5 ms" }"#;
    let by_message = format!("{{ updates = {PARETO}, others = {uniform} }}");
    for value in ["\"20 ms\"", uniform, exponential, MIXTURE, PARETO, &by_message] {
        assert_eq!(latency(&latency_text(latency(value))), latency(value), "{value}");
    }
}

#[test]
fn a_wrong_latency_is_refused_with_its_line_and_the_reason() {
    let wrong = [
        (r#""fast""#, "a time such as"),
        (r#""1441 min""#, "a time such as"),
        (r#"{ least = "9 ms", most = "4 ms" }"#, "a time such as"),
        (r#"{ mean_above = "4 ms" }"#, "{ least = \"4 ms\", mean_above"),
        (r#"{ least = "1 ms", most = "1441 min" }"#, "at most a day"),
        (r#"{ most = "9 ms", pareto = { scale = "1 ms", shape = 2 } }"#, "a time such as"),
        ("{ pareto = 2 }", "write pareto = { scale"),
        (r#"{ pareto = { scale = "1 ms" } }"#, "write shape = 1.5"),
        (r#"{ pareto = { scale = "0 ms", shape = 2 } }"#, "a `scale` above 0"),
        (r#"{ pareto = { scale = "1 ms", shape = 0 } }"#, "a `shape` above 0"),
        (r#"{ pareto = { scale = "1 ms", shape = 656 } }"#, "at most 100"),
        (r#"{ pareto = { percent = 100.01, scale = "1 ms", shape = 2 } }"#, "a `percent` from 0 to 100"),
        (r#"{ pareto = { percent = 99, scale = "1 ms", shape = 2 } }"#, "expected `mean_above`"),
        (r#"{ pareto = { scale = "1 ms", shape = 2 }, mean_above = "1 ms" }"#, "never used"),
        (r#"{ updates = "9 ms" }"#, "both `updates` and `others`"),
        (r#"{ least = "1 ms", updates = "9 ms", others = "1 ms" }"#, "no other field"),
        (r#"{ updates = { updates = "9 ms", others = "1 ms" }, others = "1 ms" }"#, "expected one distribution"),
    ];
    for (value, reason) in wrong {
        let error = parse("network", "within_zone", value).expect_err(value);
        assert!(error.message.contains(reason) && error.field.starts_with("network.within_zone"), "{value}: {error}");
        assert_eq!(error.place, ScenarioPlace::Line(3), "{value}");
    }
}

#[test]
fn a_disk_has_no_latency_by_message() {
    let error =
        parse("disk", "sync_time", r#"{ updates = "9 ms", others = "1 ms" }"#).expect_err("a disk sends nothing");
    assert!(error.message.contains("network latency"), "{error}");
}
