//! Crashes of the process, power cuts, and syncs at intervals.

use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILE, opened, played};

const PROTOCOLS: [&str; 4] = ["primary-replica", "chain", "raft", "quorum"];
const ALL: &str = "['S1', 'S2', 'S3']";

/// All servers fail at once, some time after a write.
fn all_fail(protocol: &str, policy: &str, fault: &str, time: &str, verdict: &str) {
    played(&format!(
        "{FILE}until = '5 s'\nprotocol.name = '{protocol}'\npolicy = {{ {policy} }}
        at = [
            {{ time = '500 ms', write = {{ file = 'a', text = 'two' }} }},
            {{ time = '{time}', {fault} = {ALL} }},
            {{ time = '2.5 s', restart = {ALL} }},
        ]
        expect = [
            {{ time = '900 ms', file = 'a', verdict = 'at risk' }},
            {{ time = '900 ms', file = 'a', acknowledged = 2 }},
            {{ file = 'a', verdict = '{verdict}' }},
        ]"
    ));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_power_cut_loses_an_acknowledged_write_only_before_the_sync() {
    for protocol in PROTOCOLS {
        all_fail(protocol, "sync = '1 s'", "crash", "1 s", "lost");
        all_fail(protocol, "sync = '1 s'", "crash", "2 s", "safe");
        all_fail(protocol, "sync = 'never'", "crash", "2 s", "lost");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_crash_of_the_process_keeps_the_page_cache_but_not_its_own_buffer() {
    for protocol in PROTOCOLS {
        all_fail(protocol, "sync = '1 s'", "crash_process", "1 s", "safe");
        all_fail(protocol, "sync = '1 s', unsynced_in = 'process'", "crash_process", "1 s", "lost");
    }
}

/// `PostgreSQL`'s `remote_write`.
#[wasm_bindgen_test(unsupported = test)]
fn a_write_that_a_replica_has_not_synced_survives_the_crash_of_its_process() {
    for (fault, copies) in [("crash_process", 1), ("crash", 0)] {
        played(&format!(
            "{FILE}until = '4 s'\ncluster.servers = 2\nprotocol = {{ acks = 1, ack_when = 'in memory' }}
            at = [
                {{ time = '0 s', disk = {{ server = 'S2', slow_factor = 200 }} }},
                {{ time = '10 ms', write = {{ file = 'a', text = 'two' }} }},
                {{ time = '150 ms', {fault} = 'S2' }},
                {{ time = '160 ms', kill = 'S1' }},
                {{ time = '170 ms', disk = {{ server = 'S2' }} }},
                {{ time = '200 ms', restart = 'S2' }},
            ]
            expect = [{{ file = 'a', acknowledged = 2 }}, {{ file = 'a', copies = {copies} }}]"
        ));
    }
}

/// Redis without persistence.
#[wasm_bindgen_test(unsupported = test)]
fn replicas_copy_a_primary_that_restarts_empty() {
    played(&format!(
        "{FILE}until = '2 s'\nprotocol.acks = 'none'
        policy = {{ sync = 'never', unsynced_in = 'process', failover = 'manual' }}
        at = [{{ time = '100 ms', crash_process = 'S1' }}, {{ time = '110 ms', restart = 'S1' }}]
        expect = [{{ primary = 'S1' }}, {{ file = 'a', verdict = 'lost' }}, {{ file = 'a', copies = 0 }}]"
    ));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_promises_begin_with_the_risk() {
    let sentences = opened("policy.sync = '1 s'").settings().policy.promise_sentences();
    assert!(sentences[0].starts_with("Writes are acknowledged before they are synced"), "{sentences:?}");
}

/// Cassandra's memory-mapped commit log.
#[wasm_bindgen_test(unsupported = test)]
fn a_crash_of_the_process_keeps_what_it_has_written_out() {
    let policy = "sync = '3 s', unsynced_in = 'process', write_out_after = '700 ms'";
    all_fail("quorum", policy, "crash_process", "1 s", "lost");
    all_fail("quorum", policy, "crash_process", "2 s", "safe");
    all_fail("quorum", policy, "crash", "2 s", "lost");
}
