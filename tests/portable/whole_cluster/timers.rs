//! Every timer follows the settings.

use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::EventKind;
use replicarium_engine::world::ledger::Verdict;
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditFindings, AuditSettings, Fault, Remedies};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILE, assert_between, first, is_promotion, opened, played};

const PROTOCOLS: [&str; 2] = ["primary-replica", "chain"];
const FAST_HARDWARE: &str = "network = { within_zone = '100 us', between_zones = '100 us', outside_zones = '100 us' }
disk.sync_time = '50 us'\n";

#[wasm_bindgen_test(unsupported = test)]
fn one_or_three_coordinators_replace_a_primary_soon_after_the_timeout() {
    for (heartbeat, timeout) in [(1, 5), (2_000, 9_000), (60_000, 200_000)] {
        for (protocol, coordinators) in PROTOCOLS.into_iter().flat_map(|protocol| [(protocol, 1), (protocol, 3)]) {
            let session = played(&format!(
                "{FILE}{FAST_HARDWARE}until = '{} ms'
                 cluster.coordinators = {coordinators}
                 protocol.name = '{protocol}'
                 policy = {{ heartbeat_every = '{heartbeat} ms', detector.time_out = '{timeout} ms' }}
                 at = [{{ time = '0 s', crash = 'S1' }}]
                 expect = [{{ primary = 'S2' }}, {{ in_sync = ['S2', 'S3'] }}]",
                30 * heartbeat
            ));
            assert_between(first(&session, is_promotion), timeout - heartbeat, timeout + 2 * heartbeat);
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn three_coordinators_replace_their_leader_within_a_few_heartbeats_or_round_trips() {
    let slow_links =
        "network.outside_zones = '1 s'\npolicy.detector.time_out = '10 s'\nclients = [{ time_out = '20 s' }]";
    let fast = format!("{FAST_HARDWARE}policy.heartbeat_every = '1 ms'");
    for (settings, unit) in [(fast.as_str(), 1), ("policy.heartbeat_every = '1 min'", 60_000), (slow_links, 2_000)] {
        let session = played(&format!(
            "{FILE}{settings}
             until = '{} ms'
             cluster.coordinators = 3
             at = [{{ time = '0 s', crash_coordinator = 'coordinator' }}]",
            40 * unit
        ));
        assert_between(
            first(&session, |kind| matches!(kind, EventKind::CoordinatorElected { .. })),
            3 * unit,
            20 * unit,
        );
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn slow_heartbeats_alone_leave_a_healthy_cluster_undisturbed() {
    for (protocol, heartbeat) in PROTOCOLS.into_iter().flat_map(|protocol| [(protocol, "2 s"), (protocol, "1 min")]) {
        let session = played(&format!(
            "{FILE}until = '10 min'
             cluster.coordinators = 3
             protocol.name = '{protocol}'
             policy = {{ heartbeat_every = '{heartbeat}', read_lease = '3 min' }}
             at = [{{ time = '0 s', read = {{ file = 'a' }} }}]
             expect = [{{ count = 'suspicions', at_most = 0 }}, {{ file = 'a', read = 1 }}]"
        ));
        let is_change =
            |kind: &EventKind| matches!(kind, EventKind::InSyncChanged { .. } | EventKind::CoordinatorElected { .. });
        assert_eq!(first(&session, is_change), None, "{protocol}, {heartbeat}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_primary_keeps_its_own_timeouts_between_slow_heartbeats() {
    let session = played(&format!(
        "{FILE}policy.heartbeat_every = '1 min'
         protocol.when_short = {{ time_out = '200 ms' }}
         at = [{{ time = '0 s', pause = 'S3' }}, {{ time = '0 s', write = {{ file = 'a', text = 'two' }} }}]"
    ));
    assert_between(first(&session, |kind| matches!(kind, EventKind::UpdateNotConfirmed { .. })), 200, 300);
    assert_between(first(&session, |kind| matches!(kind, EventKind::InSyncChanged { .. })), 400, 550);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_client_keeps_a_timeout_of_a_few_milliseconds() {
    let session = played(&format!(
        "{FILE}{FAST_HARDWARE}clients = [{{ time_out = '4 ms' }}]
         at = [{{ time = '0 s', pause = 'S1' }}, {{ time = '0 s', read = {{ file = 'a' }} }}]"
    ));
    assert_between(first(&session, |kind| matches!(kind, EventKind::OperationRefused { .. })), 4, 6);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leaving_primary_finishes_its_updates_on_slow_disks() {
    let session = played(&format!(
        "{FILE}until = '1 min'
         disk.sync_time = '3 s'
         protocol = {{ resend_after = '10 s', drop_after = '20 s' }}
         clients = [{{ time_out = '30 s' }}]
         at = [{{ time = '0 s', write = {{ file = 'a', text = 'two' }} }}, {{ time = '50 ms', remove_server = 'S1' }}]
         expect = [{{ file = 'a', acknowledged = 2 }}, {{ in_sync = ['S2', 'S3'] }}]"
    ));
    assert_eq!(first(&session, |kind| matches!(kind, EventKind::NoCandidate { .. })), None);
}

#[wasm_bindgen_test(unsupported = test)]
fn the_initial_files_are_written_over_links_that_take_minutes() {
    let session = opened(&format!(
        "{FILE}network.outside_zones = '1 min'
         policy.heartbeat_every = '1 min'
         clients = [{{ time_out = '20 min', attempt_time_out = '5 min' }}]"
    ));
    assert!(session.ledger().rows[0].acknowledged.is_some());
}

fn audited(session: &Session) -> AuditFindings {
    let mut audit = Audit::new(session, AuditSettings { pairs: false, ..AuditSettings::default() });
    while audit.step().is_some() {}
    audit.finish()
}

#[wasm_bindgen_test(unsupported = test)]
fn an_audit_finds_the_same_with_slow_heartbeats() {
    for protocol in PROTOCOLS {
        let survived = |heartbeat: &str| {
            let report = audited(&opened(&format!(
                "{FILE}cluster.coordinators = 3\nprotocol.name = '{protocol}'\npolicy.heartbeat_every = '{heartbeat}'"
            )));
            assert_eq!(report.notes.len(), 1, "{:?}", report.notes);
            report.survived
        };
        let usual = survived("50 ms");
        assert!(usual.contains(&Fault::Kill { server: ServerId(1) }));
        assert_eq!([survived("2 s"), survived("1 min")], [usual.clone(), usual], "{protocol}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn why_finds_the_same_remedy_for_a_lost_write_with_slow_heartbeats() {
    let remedy = |heartbeat: u64| {
        let session = played(&format!(
            "{FILE}until = '{} ms'
             protocol.acks = 'none'
             policy.heartbeat_every = '{heartbeat} ms'
             at = [
               {{ time = '0 s', cut = ['S1', 'S2'] }},
               {{ time = '0 s', cut = ['S1', 'S3'] }},
               {{ time = '0 s', write = {{ file = 'a', text = 'two' }} }},
               {{ time = '100 ms', kill = 'S1' }},
             ]
             expect = [{{ count = 'files lost after they were acknowledged', at_least = 1 }}]",
            20 * heartbeat
        ));
        let mut remedies = Remedies::new(&session, "a").expect("the file is lost");
        while remedies.step().is_some() {}
        remedies.finish().remedy.expect("there is a remedy").fix.changes().to_vec()
    };
    assert_eq!([remedy(2_000), remedy(60_000)], [remedy(50), remedy(50)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn the_lease_that_why_suggests_outlasts_slow_heartbeats() {
    use replicarium_engine::replication::{ControlRemedy, PolicyRemedy};

    let mut policy = opened("policy.heartbeat_every = '2 s'").scenario().settings.policy;
    PolicyRemedy::Control(ControlRemedy::ReadLease).apply(&mut policy);
    assert_eq!(policy.control.read_lease, Some(Span::from_millis(8_000)));
}

#[wasm_bindgen_test(unsupported = test)]
fn reading_from_the_primary_is_no_remedy_where_every_read_goes_there() {
    let mut session = opened(&format!("policy = {{ heartbeat_every = '2 s', read_lease = '150 ms' }}\n{FILE}"));
    session.advance(session.start() + Span::from_millis(3_000));
    assert_eq!(session.ledger().rows[0].verdict, Verdict::Unavailable);
    let mut search = Remedies::new(&session, "a").expect("something is wrong");
    while search.step().is_some() {}
    let found = search.finish();
    assert!(!format!("{found:?}").contains("ReadFromPrimary"), "{found:?}");
}
