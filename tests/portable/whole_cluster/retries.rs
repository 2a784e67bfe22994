//! With an idempotency key, an attempt that waited at a paused server has no second effect.

use wasm_bindgen_test::wasm_bindgen_test;

use super::played;

const CLIENT: &str = "clients = [{ attempts = 9, time_out = '5 s', attempt_time_out = '700 ms' }]";

#[wasm_bindgen_test(unsupported = test)]
fn a_late_write_of_shards_undoes_no_later_write() {
    for server in 1..=6 {
        played(&format!(
            "{CLIENT}
            until = '12 s'
            cluster.servers = 6
            protocol.name = 'erasure'
            files = [{{ name = 'a', text = 'one' }}]
            at = [
                {{ time = '0 s', pause = 'S{server}' }},
                {{ time = '0 s', write = {{ file = 'a', text = 'two' }} }},
                {{ time = '4 s', write = {{ file = 'a', text = 'three' }} }},
                {{ time = '8 s', resume = 'S{server}' }},
                {{ time = '11 s', read = 'a' }},
            ]
            expect = [{{ file = 'a', verdict = 'safe' }}, {{ file = 'a', read = 3 }}]"
        ));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn an_increment_that_two_sites_accept_counts_once() {
    for server in 1..=3 {
        played(&format!(
            "{CLIENT}
            until = '8 s'
            protocol = {{ name = 'multi-primary', resolution = 'counter' }}
            files = [{{ name = 'a', text = '10' }}]
            at = [
                {{ time = '0 s', pause = 'S{server}' }},
                {{ time = '0 s', edit = {{ file = 'a', increment = 5 }} }},
                {{ time = '4 s', resume = 'S{server}' }},
            ]
            expect = [{{ file = 'a', verdict = 'safe' }}, {{ file = 'a', server = 'S{server}', text = '15' }}]"
        ));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failed_retry_does_not_hide_that_a_server_logged_the_first_attempt() {
    let session = super::played(
        "until = '4 s'\nprotocol.name = 'raft'\nclients = [{ attempts = 3 }]
        files = [{ name = 'notes', text = '0', adjustable = true }]
        at = [{ time = '1 s', write = { file = 'notes', text = 'x' } }, { time = '1.02 s', crash = 'S1' }]",
    );
    let write = session.view().operations.pop().expect("a write");
    let failure = session.world().failure(write.id).expect("it has failed").to_string();
    assert!(failure.contains("before answering"), "{failure}");
}
