//! The audit's second trial of each case, with writes in flight.

use std::sync::Arc;

use replicarium_engine::sim::{CoordinatorId, DiskCondition, NodeId, Span, ZoneId};
use replicarium_engine::world::Command;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditFindings, AuditSettings, Fault, Finding, Harm};

use super::{S1, S2, S3, crash, kill, opened, run, sentences, singles};

pub(super) const SINGLES: AuditSettings =
    AuditSettings { pairs: false, singles_limit: 5_000, pairs_limit: 0, files_limit: 100, second_after: Span::ZERO };
/// The primary keeps taking writes while the coordinator replaces it.
const CUT_OFF: Fault = Fault::LinkCut { first: NodeId::Server(S1), second: NodeId::Coordinator(CoordinatorId(1)) };
const ONE_FILE: &str = "files = [{ name = \"notes.txt\", text = \"one\" }]";

pub(super) fn cluster(text: &str) -> Session {
    let scenario = Scenario::parse("audit.toml", &format!("version = 2\nuntil = \"60 s\"\n{text}"));
    Session::new(&Arc::new(scenario.unwrap_or_else(|error| panic!("{error}"))), 61)
}

fn finished(mut audit: Audit) -> Audit {
    while audit.step().is_some() {}
    audit
}

fn in_flight(report: &AuditFindings) -> Vec<&Finding> {
    report.findings.iter().filter(|finding| finding.needs_writes_in_flight()).collect()
}

/// Audits the session, replays each finding with writes in flight as the lab does, and returns their faults.
pub(super) fn replayed(session: &Session, settings: AuditSettings) -> Vec<Vec<Fault>> {
    let audit = finished(Audit::new(session, settings));
    let report = audit.finish();
    for finding in &report.findings {
        let replay = audit.writes_in_flight(finding);
        assert_eq!(replay.is_some(), finding.needs_writes_in_flight(), "{}", finding.sentence);
        let Some(replay) = replay else { continue };
        let mut copy = session.clone();
        for write in replay.writes() {
            copy.apply(write.clone()).expect("the audit has applied it");
        }
        copy.advance(replay.fault_time(session));
        for command in finding.faults.iter().flat_map(|fault| fault.commands_in(session)) {
            copy.apply(command).expect("the audit has applied it");
        }
        let struck = copy.now();
        for (after, repair) in replay.repairs() {
            copy.advance(struck + *after);
            copy.apply(repair.clone()).expect("the audit has applied it");
        }
        let length = copy.now().since(session.now()).as_micros() / 1_000;
        copy.seek(session.now());
        run(&mut copy, length + 3_000);
        let rows = copy.ledger().rows;
        let done = &finding.harms[0];
        let verdict = if done.harm == Harm::LosesData { Verdict::LostAcknowledged } else { Verdict::Unavailable };
        let is_harmed = |file: &String| rows.iter().any(|row| row.name == *file && row.verdict == verdict);
        assert!(done.files.iter().all(is_harmed), "{}: {rows:#?}", finding.sentence);
    }
    in_flight(&report).into_iter().map(|finding| finding.faults.clone()).collect()
}

#[test]
fn asynchronous_replication_does_not_survive_the_death_of_its_primary() {
    let session = cluster(&format!("{ONE_FILE}\nprotocol = {{ acks = \"none\" }}"));
    let report = singles(&session);
    let found: Vec<&str> = in_flight(&report).iter().map(|finding| finding.sentence.as_str()).collect();
    let reason =
        "an acknowledged write to notes.txt because the client got its ack before enough servers had the write on disk";
    assert_eq!(
        found[..2],
        ["killing", "crashing"].map(|fault| format!("With writes in flight, {fault} S1 loses {reason}."))
    );
    assert!(
        matches!(found[2..], [cut] if cut.contains("because clients keep writing while the fault lasts")),
        "{found:?}"
    );
    for fault in [kill(S1), crash(S1), Fault::Wipe { server: S1 }, Fault::Pause { server: S1 }] {
        assert!(!report.survived.contains(&fault), "{fault:?}");
    }
    assert!(report.survived.contains(&kill(S2)));
    assert_eq!(
        replayed(&session, AuditSettings::default()),
        [[kill(S1)], [crash(S1)], [CUT_OFF]],
        "no pair repeats it"
    );
}

#[test]
fn an_idle_only_audit_has_the_other_findings() {
    let session = opened("ack-none");
    let idle = finished(Audit::idle_only(&session, SINGLES)).finish();
    let mut full = singles(&session);
    assert!(idle.survived.contains(&kill(S1)) && !in_flight(&full).is_empty(), "{:#?}", sentences(&full));
    full.findings.retain(|finding| !finding.needs_writes_in_flight());
    assert_eq!(idle.findings, full.findings);
}

#[test]
fn a_power_cut_loses_a_write_that_was_acknowledged_from_memory() {
    let rest = "cluster = { zones = [\"A\", \"A\", \"A\"] }\ndisk = { sync_time = \"20 ms\" }";
    let session = cluster(&format!("{ONE_FILE}\n{rest}\nprotocol = {{ ack_when = \"in memory\" }}"));
    assert_eq!(replayed(&session, SINGLES), [[Fault::ZoneOutage { zone: ZoneId(0) }]]);
}

#[test]
fn a_write_quorum_of_one_loses_a_write_with_the_server_that_took_it() {
    let protocol = "protocol = { name = \"quorum\", replication_factor = 2, write_quorum = 1 }";
    let session = cluster(&format!("{ONE_FILE}\ncluster = {{ servers = 2 }}\n{protocol}"));
    let faults = replayed(&session, AuditSettings::default());
    assert!(
        faults.starts_with(&[vec![kill(S1)], vec![kill(S2)]]) && faults.iter().all(|set| set.len() == 1),
        "{faults:?}"
    );
}

#[test]
fn a_replica_that_lags_loses_a_write_although_updates_are_sent_at_once() {
    let session = cluster(&format!("{ONE_FILE}\nprotocol = {{ acks = \"none\", window = 100 }}"));
    assert_eq!(replayed(&session, SINGLES), [[kill(S1)], [crash(S1)], [CUT_OFF]]);
    let zones = "cluster = { zones = [\"A\", \"A\", \"B\"] }";
    let session = cluster(&format!("{ONE_FILE}\n{zones}\nprotocol = {{ acks = 1, window = 100 }}"));
    assert!(replayed(&session, SINGLES).contains(&vec![Fault::ZoneLoss { zone: ZoneId(0) }]));
}

#[test]
fn no_fault_is_survived_that_harms_another_client_an_unsynced_write_or_one_in_memory() {
    for (design, fault) in [
        ("clients = [{}, { acks = 'none' }]", kill(S1)),
        ("system = { name = 'redis', wait = 1 }", Fault::Reboot { server: S1 }),
        ("system = { name = 'kafka', replication.factor = 3, acks = 0 }", Fault::Pause { server: S1 }),
    ] {
        let report = singles(&cluster(&format!("{ONE_FILE}\n{design}")));
        assert!(!report.survived.contains(&fault) && !in_flight(&report).is_empty(), "{design}: {report:#?}");
    }
}

#[test]
fn a_master_that_restarts_empty_is_the_reason_for_a_loss() {
    let report = singles(&cluster(&format!("{ONE_FILE}\nsystem = {{ name = 'redis', save = '', sentinels = 0 }}")));
    let cause = "loses notes.txt because the master then lacks v1, and every server that follows it discards";
    assert!(report.findings.iter().any(|finding| finding.sentence.contains(cause)), "{:#?}", sentences(&report));
}

#[test]
fn a_primary_that_stepped_down_is_the_reason_for_an_outage() {
    let report = singles(&cluster(&format!("{ONE_FILE}\nsystem.name = 'patroni'")));
    let sentence = "Crashing the coordinator blocks reads of notes.txt because pg1 can't serve clients after it lost \
                    the coordinator and stepped down. It also blocks writes to notes.txt because the primary pg1 has \
                    stepped down, and the coordinator is down and can't choose a new primary.";
    assert!(report.findings.iter().any(|finding| finding.sentence == sentence), "{:#?}", sentences(&report));
}

#[test]
fn a_loss_says_what_a_restore_does_about_it() {
    let file = "files = [{ name = 'a', text = 'one', copies = 1 }]\ncluster.servers = 1";
    for (place, is_written, outcome) in [
        ("", false, "(a restore from vault brings it back)."),
        ("", true, "(a restore from vault does not bring back every write)."),
        (", server = 'S1'", false, "(no backup can be restored)."),
    ] {
        let mut session = cluster(&format!("{file}\nbackups = [{{ name = 'vault'{place} }}]"));
        if is_written {
            super::write(&mut session, "a", "two");
            run(&mut session, 500);
        }
        let report = singles(&session);
        let found = report.findings.iter().find(|finding| finding.faults == [kill(S1)]).expect("it is the only copy");
        assert!(found.sentence.contains(outcome), "{}", found.sentence);
    }
}

#[test]
fn a_loss_is_replayed_beside_a_workload_on_a_ring_and_without_any_file() {
    let workload = format!("{ONE_FILE}\nclients = [{{}}, {{ workload = {{ rate = 20 }} }}]");
    let ring = "cluster = { servers = 5 }\nfiles = [{ name = \"a\", text = \"a\", copies = 3 }, \
                { name = \"b\", text = \"b\", copies = 3 }, { name = \"c\", text = \"c\", copies = 1 }]";
    for text in [workload.as_str(), ring, ""] {
        let mut session = cluster(&format!("{text}\nprotocol = {{ acks = \"none\" }}"));
        run(&mut session, 300);
        assert!(!replayed(&session, SINGLES).is_empty(), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_design_loses_no_write_within_its_contract() {
    // Each protocol, the number of servers, and how many lost disks it survives.
    let designs = [
        ("acks = \"all\"", 3, 2),
        ("acks = 1", 3, 1),
        ("name = \"chain\"", 3, 2),
        ("name = \"raft\"", 3, 1),
        ("name = \"raft\"", 5, 2),
        ("name = \"quorum\"", 3, 1),
        ("name = \"erasure\"", 6, 1),
    ];
    for (protocol, servers, lost_disks) in designs {
        let mut session =
            cluster(&format!("{ONE_FILE}\ncluster = {{ servers = {servers} }}\nprotocol = {{ {protocol} }}"));
        // With a slow disk, a write is acknowledged before it is everywhere.
        let condition = DiskCondition { slow_factor: 30, ..DiskCondition::default() };
        session.apply(Command::SetDisk { server: S3, condition }).expect("the server is there");
        for faults in replayed(&session, AuditSettings { pairs_limit: 300, ..AuditSettings::default() }) {
            let destroyed = faults.iter().filter(|fault| matches!(fault, Fault::Kill { .. } | Fault::Wipe { .. }));
            assert!(destroyed.count() > lost_disks, "{protocol} on {servers} servers: {faults:?}");
        }
    }
}

#[test]
fn an_audit_with_writes_in_flight_has_the_same_result_in_the_smallest_slices() {
    let session = opened("ack-none");
    let mut audit = Audit::new(&session, SINGLES);
    while audit.go_on(|| false).is_some() {}
    assert_eq!(audit.finish(), singles(&session));
}
