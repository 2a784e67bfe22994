//! The audit's answer, and when no fault counts as survived.

use replicarium_engine::sim::ClientId;
use replicarium_engine::world::Command;
use replicarium_session::analysis::{Audit, Fault, Harm};

use super::in_flight::{SINGLES, cluster};
use super::{S1, opened, run, singles};

const FILE: &str = "files = [{ name = 'a', text = 'one' }]";

#[test]
fn a_delayed_request_is_a_finding_only_without_an_idempotency_key() {
    let delay = [Fault::DelayedRequest { client: ClientId(1) }];
    for protocol in
        ["name = 'primary-replica'", "name = 'raft'", "name = 'erasure', data_shards = 2, parity_shards = 1"]
    {
        for has_key in [false, true] {
            let client = format!("clients = [{{ attempts = 3, idempotency_key = {has_key} }}]");
            let report = singles(&cluster(&format!("{FILE}\nprotocol = {{ {protocol} }}\n{client}")));
            let is_found = report.single_points(Harm::LosesData).any(|finding| finding.faults == delay);
            assert_eq!(is_found, !has_key, "{protocol}");
            assert_eq!(report.survived.is_empty(), is_found, "{protocol}");
        }
    }
}

#[test]
fn no_fault_is_survived_once_a_file_is_lost() {
    let mut session = opened("three-copies");
    session.apply(Command::Kill { server: S1 }).expect("S1 is running");
    run(&mut session, 1_000);
    let report = singles(&session);
    assert!(report.summary().starts_with("Acknowledged data is lost even without"), "{report:?}");
    assert_eq!(report.survived, []);
}

#[test]
fn only_a_finished_audit_finds_no_single_point_of_failure() {
    let session = cluster(&format!("{FILE}\nprotocol.name = 'quorum'"));
    assert_eq!(Audit::new(&session, SINGLES).finish().summary(), "The audit stopped before it had an answer.");
    assert_eq!(
        singles(&session).summary(),
        "The audit found no single point of failure, but stalled disks, corrupt copies and wrong clocks were not tested."
    );
}
