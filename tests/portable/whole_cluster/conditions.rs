//! Conditions on latency and availability use the same figures as the metrics.

use replicarium_engine::sim::{ClientId, Span};
use replicarium_scenario::command_from_line;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILE, opened, played};

#[wasm_bindgen_test(unsupported = test)]
fn latency_leaves_out_the_initial_files() {
    played(
        "files = [{ name = 'a', size = '4 MiB' }]
         at = [{ time = '0 s', write = { file = 'b', text = 'two' } }]
         expect = [{ latency = 'writes', percentile = 100, most = '120 ms' }]",
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn availability_leaves_out_the_initial_files() {
    let session = played(&format!(
        "{FILE}at = [
           {{ time = '0 s', read = {{ file = 'a' }} }},
           {{ time = '1 s', partition = ['client 1'] }},
           {{ time = '1 s', read = {{ file = 'a' }} }},
         ]
         expect = [{{ availability_percent = 50 }}]"
    ));
    let sentence = &session.check_expectations()[0].sentence;
    assert!(sentence.contains("(1 of 2 operations succeeded)"), "{sentence}");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_latency_that_was_never_measured_is_left_out() {
    let mut session = opened(FILE);
    for line in ["crash S1", "crash S2", "crash S3", "write a"] {
        let command = command_from_line(line, 0, ClientId(1));
        session.apply(command.expect("it is a command")).expect("it can be carried out");
    }
    session.advance(session.now() + Span::from_millis(2_000));
    let rows = session.metrics().rows();
    assert!(rows.iter().any(|row| row.label == "Writes: availability"), "a write was tried");
    assert!(rows.iter().all(|row| row.label != "Writes: latency, median"), "{rows:?}");
}
