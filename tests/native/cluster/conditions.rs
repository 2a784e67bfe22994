//! Conditions on latency and availability measure what the metrics do.

use super::{FILE, played};

#[test]
fn latency_leaves_out_the_initial_files() {
    played(
        "files = [{ name = 'a', size = '4 MiB' }]
         at = [{ time = '0 s', write = { file = 'b', text = 'two' } }]
         expect = [{ latency = 'writes', percentile = 100, most = '120 ms' }]",
    );
}

#[test]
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
