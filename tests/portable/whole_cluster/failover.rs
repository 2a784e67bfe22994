//! Which servers a failover waits for, and what counts as a repair.

use replicarium_engine::sim::Span;
use replicarium_engine::world::EventKind;
use replicarium_session::analysis::{Audit, AuditSettings};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILE, assert_between, first, is_promotion, opened, played};

/// S1 acknowledges a write from memory, crashes, and is back before S2 can answer the coordinator.
fn restart_of_primary(settings: &str, fault: &str) {
    played(&format!(
        "{FILE}{settings}
         until = '20 s'
         cluster.zones = ['A', 'B']
         protocol.ack_when = 'in memory'
         at = [
           {fault}
           {{ time = '100 ms', write = {{ file = 'a', text = 'two' }} }},
           {{ time = '170 ms', crash = 'S1' }},
           {{ time = '250 ms', restart = 'S1' }},
         ]
         expect = [{{ file = 'a', acknowledged = 2 }}, {{ primary = 'S2' }}, {{ file = 'a', verdict = 'safe' }}]"
    ));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failover_waits_for_a_slow_replica_that_may_have_the_only_copy_of_a_write() {
    restart_of_primary("disk.sync_time = '120 ms'", "");
    restart_of_primary(
        "",
        "{ time = '0 s', disk = { server = 'S1', slow_factor = 100 } }, { time = '0 s', disk = { server = 'S2', slow_factor = 1000 } },",
    );
}

const DEAF_REPLICA: &str = "until = '12 s'
protocol.acks = 'none'
at = [{ time = '0 s', cut_one_way = { from = 'coordinator', to = 'S3' } }, { time = '0 s', crash = 'S1' }]";

#[wasm_bindgen_test(unsupported = test)]
fn a_failover_eventually_stops_waiting_for_an_unreachable_replica() {
    assert_between(first(&played(&format!("{FILE}{DEAF_REPLICA}")), is_promotion), 10_000, 10_300);
    let synchronous = DEAF_REPLICA.replace("none", "all");
    assert_between(first(&played(&format!("{FILE}{synchronous}")), is_promotion), 200, 400);
}

#[wasm_bindgen_test(unsupported = test)]
fn an_audit_outlasts_that_wait() {
    let mut session = opened(&format!("{FILE}{DEAF_REPLICA}"));
    session.advance(session.start() + Span::from_millis(1));
    let mut audit = Audit::new(&session, AuditSettings::default());
    audit.step();
    assert_eq!(audit.finish().already, []);
}

/// The number of repairs that start when the command `stop` hits a ring's server, which restarts after `back_ms`.
fn repairs(stop: &str, server: &str, back_ms: u64) -> u64 {
    let session = played(&format!(
        "cluster.servers = 3
         files = [{{ name = 'a', text = 'one', copies = 2 }}]
         at = [{{ time = '100 ms', {stop} = '{server}' }}, {{ time = '{} ms', restart = '{server}' }}]
         expect = [{{ file = 'a', copies = 2 }}]",
        100 + back_ms
    ));
    session.metrics().repairs.started
}

#[wasm_bindgen_test(unsupported = test)]
fn only_a_server_that_lost_its_copy_is_repaired() {
    for back_ms in [20, 500] {
        let total = |stop| ["S1", "S2", "S3"].into_iter().map(|server| repairs(stop, server, back_ms)).sum::<u64>();
        assert_eq!((total("crash"), total("kill")), (0, 2), "back after {back_ms} ms");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn adjustable_files_are_repaired_a_few_at_a_time_if_that_is_set() {
    let files = ["a", "b", "c", "d", "e", "f", "g", "h"]
        .map(|name| format!("{{ name = '{name}', text = 'x', copies = 3, adjustable = true }}"));
    for protocol in ["name = 'primary-replica'", "acks = 1", "name = 'chain'"] {
        for (setting, limit) in [("repairs_at_once = 1,", 1), ("repairs_at_once = 2,", 2), ("", 8)] {
            let session = played(&format!(
                "until = '10 s'\nprotocol = {{ {protocol} }}\npolicy = {{ {setting} repair_after = '1 s' }}
                at = [{{ time = '0 s', add_server = 'A' }}, {{ time = '1 s', kill = 'S2' }}]\nfiles = [{}]",
                files.join(", ")
            ));
            let starts: Vec<_> =
                session.events().iter().filter(|event| matches!(event.kind, EventKind::RepairStarted { .. })).collect();
            assert_eq!(starts.iter().filter(|start| start.at == starts[0].at).count(), limit, "{protocol}");
            assert_eq!(session.metrics().repairs.time.count, 8, "{protocol}");
        }
    }
}
