//! What `PostgreSQL`, Patroni and Redis do, each in the engine's settings.

use replicarium_engine::world::EventKind;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILE, first, played};

const WRITE: &str = "{ time = '200 ms', write = { file = 'a', text = 'two' } }";

fn case(protocol: &str, policy: &str, at: &str, expect: &str) {
    played(&format!(
        "{FILE}until = '3 s'\nprotocol = {{ {protocol} }}\npolicy = {{ {policy} }}\nat = [{at}]\nexpect = [{expect}]"
    ));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_diverged_replica_keeps_its_later_writes() {
    let at = format!(
        "{{ time = '0 s', cut = ['S1', 'S2'] }}, {WRITE}, {{ time = '500 ms', kill = 'S1' }}, {{ time = '1 s', promote = 'S2' }}"
    );
    for (keeps, text) in [(true, "two"), (false, "one")] {
        let expect = format!("{{ file = 'a', verdict = 'lost' }}, {{ file = 'a', server = 'S3', text = '{text}' }}");
        case("acks = 1", &format!("failover = 'manual', keep_diverged = {keeps}"), &at, &expect);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn only_the_named_standbys_count_and_the_first_until_it_times_out() {
    let at = format!("{{ time = '190 ms', pause = 'S2' }}, {WRITE}");
    for (standbys, early, late) in
        [("first = ['S2', 'S3']", 1, 2), ("any = ['S2', 'S3']", 2, 2), ("any = ['S2']", 1, 1)]
    {
        let expect = format!(
            "{{ time = '350 ms', file = 'a', acknowledged = {early} }}, {{ file = 'a', acknowledged = {late} }}"
        );
        case("acks = 1", &format!("standbys = {{ {standbys} }}"), &at, &expect);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_promoted_replica_without_replicas_answers_reads_but_no_writes() {
    case(
        "acks = 1",
        "failover = 'manual', serve_unconfirmed = true",
        "{ time = '0 s', kill = ['S1', 'S3'] }, { time = '500 ms', promote = 'S2' }, \
         { time = '1 s', write = { file = 'a', text = 'two' } }, { time = '2 s', read = 'a' }",
        "{ file = 'a', acknowledged = 1 }, { file = 'a', read = 1 }",
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn no_replica_gets_a_write_that_the_primary_has_not_flushed() {
    for (time, copies) in [("300 ms", 0), ("600 ms", 3)] {
        case(
            "acks = 'none', ack_when = 'in memory'",
            "write_delay = '200 ms', send_after_sync = true",
            &format!("{WRITE}, {{ time = '{time}', crash_process = 'S1' }}"),
            &format!("{{ file = 'a', acknowledged = 2 }}, {{ file = 'a', copies = {copies} }}"),
        );
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_is_visible_while_it_waits_for_its_acks() {
    let at = format!("{{ time = '190 ms', pause = ['S2', 'S3'] }}, {WRITE}, {{ time = '300 ms', read = 'a' }}");
    for (is_visible, read) in [(true, 2), (false, 1)] {
        let expect = format!("{{ file = 'a', acknowledged = 1 }}, {{ file = 'a', read = {read} }}");
        case("acks = 1", &format!("visible_before_ack = {is_visible}"), &at, &expect);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_primary_steps_down_while_the_coordinator_is_away() {
    case(
        "",
        "step_down_after = '300 ms'",
        "{ time = '500 ms', crash = 'coordinator' }, { time = '1.5 s', restart = 'coordinator' }",
        "{ time = '600 ms', primaries = 1 }, { time = '1 s', primaries = 0 }, { primaries = 1 }",
    );
}

/// Kafka's `replica.lag.time.max.ms`.
#[wasm_bindgen_test(unsupported = test)]
fn a_replica_that_answers_but_stays_behind_can_be_dropped() {
    for drops in [true, false] {
        let session = played(&format!(
            "{FILE}until = '3 s'\nprotocol = {{ acks = 'none', window = 1, log_limit = 10000, drop_after = '1 s' }}\npolicy.drop_lagging = {drops}
            clients = [{{ workload = {{ rate = 200 }} }}]"
        ));
        let is_alone =
            |kind: &EventKind| matches!(kind, EventKind::InSyncChanged { servers, .. } if servers.len() == 1);
        assert_eq!(first(&session, is_alone).is_some(), drops);
    }
}
