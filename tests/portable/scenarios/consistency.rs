//! A run's history, and the consistency checker's verdict on it.

use std::sync::Arc;

use replicarium_consistency::formats::{read, write_json_lines};
use replicarium_consistency::{AnomalyKind, Answer, Call, Level, Operation, Outcome, check};
use replicarium_engine::sim::Span;
use replicarium_engine::world::OperationKind;
use replicarium_scenario::{Condition, Counted, Expectation, Scenario};
use replicarium_session::analysis::Trouble;
use replicarium_session::{Fulfilment, HistoryRecorder, Session};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{error_message, run};

const DIRTY_READ: &str = include_str!("../../fixtures/consistency/dirty-read.toml");

fn run_text(text: &str) -> Session {
    run(&Arc::new(Scenario::parse("x.toml", text).expect("the scenario is good")))
}

fn labels(session: &Session) -> Vec<String> {
    let label = |operation: &Operation| match (&operation.call, &operation.outcome) {
        (Call::Write(value), _) => format!("write {}", value.label()),
        (_, Outcome::Read(_, Some(value))) => format!("read {}", value.label()),
        other => format!("{other:?}"),
    };
    session.history().operations().iter().map(label).collect()
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_of_a_write_that_is_rolled_back_is_named_and_explained() {
    let session = run_text(DIRTY_READ);
    assert!(session.check_expectations().iter().all(|result| result.fulfilment == Fulfilment::Met));
    let report = session.consistency().report;
    assert_eq!(report.holds(Level::Linearizable), Answer::No);
    assert!(report.anomalies().any(|anomaly| anomaly.kind == AnomalyKind::RolledBackRead));
    assert!(!session.consistency_promise("a").is_linearizable);

    let explanation = session.why("a").expect("something is wrong");
    assert_eq!(explanation.trouble, Trouble::Inconsistent);
    assert!(explanation.summary.contains(&report.sentence()), "{}", explanation.summary);
}

#[wasm_bindgen_test(unsupported = test)]
fn two_writes_with_one_version_number_are_different_values() {
    let write = "time = \"2 s\"\nwrite = { file = \"a\", text = \"three\" }\n[[at]]\ntime = \"2500 ms\"";
    let session = run_text(&DIRTY_READ.replace("time = \"2500 ms\"", write));
    assert_eq!(labels(&session), ["write v2", "read v2", "write v2′", "read v2′"]);
    // The second write hides the rollback, so there is a valid order.
    let report = session.consistency().report;
    assert_eq!(report.holds(Level::Linearizable), Answer::Yes);
    assert!(report.anomalies().any(|anomaly| anomaly.kind == AnomalyKind::RolledBackRead));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_missed_expectation_says_what_the_clients_saw() {
    let session = run_text(&format!("{DIRTY_READ}[[expect]]\nconsistency = \"linearizable\"\n"));
    let missed = session.check_expectations().pop().expect("there are three");
    assert_ne!(missed.fulfilment, Fulfilment::Met);
    assert!(missed.sentence.contains(session.consistency().report.sentence().trim_end_matches('.')), "{missed:?}");
}

#[wasm_bindgen_test(unsupported = test)]
fn each_of_several_checks_has_the_result_that_it_has_alone() {
    let mut conditions = vec![
        Condition::Availability { least_hundredths: 10_000 },
        Condition::Latency { kind: OperationKind::Read, percentile: 50, least: None, most: Some(Span::ZERO) },
        Condition::Count { counted: Counted::Promotions, least: None, most: Some(0) },
        Condition::Count { counted: Counted::Done, least: None, most: Some(0) },
    ];
    conditions.extend(Level::ALL.iter().map(|&level| Condition::Consistency { file: None, level, holds: true }));
    let stale_reads = Scenario::by_slug("stale-reads").expect("it is built in");
    for session in [run_text(DIRTY_READ), run(stale_reads)] {
        let mut checks = Vec::new();
        let mut alone = Vec::new();
        for quarters in 0..=4 {
            let at = Span::from_micros(session.scenario().until.as_micros() * quarters / 4);
            for condition in &conditions {
                let check = Expectation { at, condition: condition.clone(), because: String::new() };
                alone.extend(session.judge(std::slice::from_ref(&check)));
                checks.push(check);
            }
            assert_eq!(session.judge(&checks), alone);
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_wrong_condition_is_refused() {
    assert!(error_message("[[expect]]\nconsistency = \"strong\"\n").contains("linearizable"));
    assert!(error_message("[[expect]]\nprimaries = 1\nholds = false\n").contains("holds"));
    assert!(error_message("[[expect]]\nfile = \"b\"\nconsistency = \"linearizable\"\n").contains("\"b\""));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_history_is_the_same_in_slices_after_a_rewind_and_through_a_file() {
    for scenario in Scenario::all() {
        let mut session = run(scenario);
        let judged = session.consistency();
        let mut recorder = HistoryRecorder::default();
        while !recorder.read(&session, 97) {}
        assert_eq!(recorder.finish(&session, &|client| client.to_string()), judged.history, "{}", scenario.slug);

        let end = session.now();
        session.seek(session.start() + Span::from_micros(scenario.until.as_micros() / 2));
        session.seek(end);
        assert_eq!(session.history(), judged.history, "{}", scenario.slug);

        if !judged.history.operations().is_empty() {
            let file = read(write_json_lines(&judged.history).as_bytes()).expect("our own format reads");
            assert_eq!(check(&file.history).sentence(), judged.report.sentence(), "{}", scenario.slug);
        }
    }
}
