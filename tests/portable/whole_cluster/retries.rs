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

/// S2 logs a write in epoch 2, and S1, which still leads epoch 1, logs another one in the same place. In epoch 3, S1
/// copies its write to S3 and gets the client's retry. S2 then wins epoch 4, because its log ends in a later epoch.
#[wasm_bindgen_test(unsupported = test)]
fn a_retry_is_not_acknowledged_while_a_later_log_can_replace_its_write() {
    for setting in ["ack_when = 'on disk'", "ack_when = 'in memory'", "when_short = { go_async = '55 min' }"] {
        let session = played(&format!(
            "until = '3 s'
            clients = [{{}}, {{ attempt_time_out = '300 ms', attempts = 4, time_out = '2 s' }}]
            cluster.zones = ['A', 'B', 'C']
            protocol = {{ acks = 1, {setting} }}
            files = [{{ name = 'a', text = 'one' }}]
            at = [
                {{ time = '0 s', partition = {{ side = ['S1'] }} }},
                {{ time = '1.01 s', partition = {{ side = ['S2'] }} }},
                {{ time = '1.01 s', heal = ['client 1', 'S2'] }},
                {{ time = '1.01 s', write = {{ file = 'a', text = 'two' }} }},
                {{ time = '1.125 s', heal_all = true }},
                {{ time = '1.125 s', partition = {{ side = ['S2'] }} }},
                {{ time = '1.125 s', write = {{ file = 'a', text = 'three', client = 'client 2', via = 'S1' }} }},
                {{ time = '1.475 s', partition = {{ side = ['S1'] }} }},
                {{ time = '1.725 s', heal_all = true }},
            ]
            expect = [{{ file = 'a', verdict = 'safe' }}]"
        ));
        let promotions = session.events().incidents().iter().filter(|event| super::is_promotion(&event.kind));
        assert!(promotions.filter(|event| event.at > session.start()).count() >= 3);
    }
}
