//! The ledger and *why* say only what the run has established.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, EventKind};
use replicarium_session::Session;
use replicarium_session::analysis::{Causality, RemedyChange};

use super::incidents::played;
use super::texts::remedy_with_caveat;
use super::{S1, S2, S3, changes};

fn row(session: &Session) -> LedgerRow {
    session.ledger().rows.remove(0)
}

#[test]
fn a_reason_names_the_unacknowledged_version_that_replaced_the_acknowledged_one() {
    let cuts = ["S1", "S2", "S3"].map(|server| format!("1 s: cut_one_way = ['{server}', 'C1']")).join("; ");
    for protocol in ["primary-replica", "chain", "raft", "quorum"] {
        let session =
            played(&format!("protocol.name = '{protocol}'"), &format!("{cuts}; 1 s: WRITE; 3 s: heal_all = true; 4 s"));
        let reason = row(&session).reason;
        assert!(reason.starts_with("v1 or newer is on S1, S2 and S3."), "{protocol}: {reason}");
        assert!(reason.ends_with("S1, S2 and S3 have v2, which was not acknowledged."), "{protocol}: {reason}");
    }
}

#[test]
fn a_file_is_at_risk_if_one_failure_gives_it_a_primary_that_lacks_it() {
    let lagging = "1 s: cut = ['S1', 'S2']; 1 s: WRITE";
    for (design, before, fault, is_lost) in [
        ("system.name = 'redis'", "1 s: read = 'a'", "wipe = 'redis1'", true),
        ("policy.after_restart = 'resume'", "1 s: read = 'a'", "wipe = 'S1'", false),
        ("protocol.acks = 1\npolicy.successor = 'first in sync'", lagging, "kill = 'S1'", true),
        ("protocol.acks = 1", lagging, "kill = 'S1'", false),
    ] {
        let predicted = row(&played(design, &format!("{before}; 1.1 s"))).verdict;
        let after = row(&played(design, &format!("{before}; 1.1 s: {fault}; 5 s"))).verdict;
        assert_eq!(predicted, if is_lost { Verdict::AtRisk } else { Verdict::Safe }, "{design}");
        assert_eq!(after == Verdict::LostAcknowledged, is_lost, "{design}");
    }
}

#[test]
fn a_chain_whose_copies_all_rot_at_the_ack_has_no_intact_one() {
    let mut session = played("protocol.name = 'chain'", "1 s: WRITE; 1 s");
    while row(&session).acknowledged != Some(Version(2)) {
        session.advance(session.now() + Span::from_micros(200));
    }
    for server in [S1, S2, S3] {
        session.apply(Command::Rot { server, file: "a".to_owned(), bit: 0 }).expect("it has a copy");
    }
    session.advance(session.now() + Span::from_millis(500));
    assert_eq!(row(&session).reason, "v2 was acknowledged, but only corrupt copies are left on S1, S2 and S3.");
}

#[test]
fn both_quorums_grow_if_a_larger_read_quorum_alone_would_refuse_an_edit() {
    let plan = "0.1 s: write = { file = 'a', text = '0' }; 0.5 s: crash = 'S3'; \
                1 s: edit = { file = 'a', increment = 1, via = 'S1' }; 2 s: restart = 'S3'; \
                2 s: edit = { file = 'a', increment = 10, via = 'S3' }; 4 s";
    let session = played("protocol = { name = 'quorum', read_quorum = 1, write_quorum = 1 }", plan);
    let remedy = remedy_with_caveat(&session, "a", " Two edits at the same time can still lose an update.");
    assert!(
        remedy.sentence.starts_with("Write to 2 replicas (W = 2) and read from 2 replicas (R = 2). "),
        "{remedy:?}"
    );
    assert!(!remedy.withholds);
}

#[test]
fn a_crash_is_the_reason_for_a_failure_only_if_it_made_a_difference() {
    let crash = "1 s: write = { file = 'a', text = 'two', via = 'S1' }; 1.012 s: crash = 'S1'; 3 s: restart = 'S1'";
    let summary = |plan: &str| played("protocol.name = 'quorum'", plan).why("a").expect("the write failed").summary;
    assert!(summary(&format!("{crash}; 4 s")).ends_with("S1 got the request, but stopped before answering."));
    let late = crash.replace("1.012", "1.05");
    let without_quorum = format!("0.5 s: crash = 'S2'; 0.5 s: crash = 'S3'; {late}; 3 s: restart = 'S2'; 4 s");
    assert_eq!(summary(&without_quorum), "The write of a was not acknowledged.");
}

#[test]
fn every_application_of_a_retried_edit_is_listed() {
    let design = "clients = [{ attempts = 5, idempotency_key = false, attempt_time_out = '200 ms', time_out = '2 s' }]";
    let plan = "0.1 s: write = { file = 'a', text = '0' }; 1 s: cut_one_way = ['S1', 'C1']; \
                1 s: edit = { file = 'a', increment = 1 }; 3 s: heal_all = true; 4 s";
    let session = played(design, plan);
    let steps = session.why("a").expect("the edit counts five times").steps;
    let events = steps.iter().filter_map(|step| session.events().find(step.event));
    assert_eq!(events.filter(|event| matches!(event.kind, EventKind::UpdateLogged { .. })).count(), 5);
}

const KEYLESS: &str = "clients = [{ attempts = 5, idempotency_key = false, time_out = '2 s' }, {}]";

#[test]
fn a_key_cures_a_double_count_even_if_the_file_stays_unavailable() {
    let plan = "0.1 s: write = { file = 'a', text = '0' }; 1 s: cut_one_way = ['S1', 'C1']; \
                1 s: cut_one_way = ['S1', 'C2']; 1 s: edit = { file = 'a', increment = 1 }; 4 s";
    let session = played(KEYLESS, plan);
    assert_eq!(row(&session).verdict, Verdict::Unavailable);
    assert_eq!(changes(&session, "a"), [RemedyChange::IdempotencyKey]);
}

#[test]
fn a_read_of_a_repeated_write_is_blamed_on_the_delayed_request() {
    let plan = "0.9 s: link = { from = 'C1', to = 'S1', slow_factor = 150, reorder_percent = 100 }; 1 s: WRITE; \
                1.05 s: heal_all = true; 1.4 s: write = { file = 'a', text = 'later' }; 14 s: read = 'a'; 15 s";
    let session = played(KEYLESS, plan);
    assert_eq!(
        session.why("a").expect("the read is stale").summary,
        "The read of a missed v3 because a delayed request had repeated an earlier write, which replaced it."
    );
    assert_eq!(changes(&session, "a"), [RemedyChange::IdempotencyKey]);
}

#[test]
fn a_retry_that_is_acknowledged_after_another_write_is_the_acknowledged_version() {
    let plan = "1 s: WRITE; 1.02 s: cut_one_way = ['S1', 'C1']; \
                1.06 s: write = { file = 'a', text = 'between', client = 'C2' }; 1.14 s: heal_all = true; 3 s";
    assert_eq!(row(&played(KEYLESS, plan)).reason, "v4 is on S1, S2 and S3.");
}

#[test]
fn the_diagram_calls_no_quorum_write_unreplicated_and_no_read_of_a_deleted_file_stale() {
    let session = played("protocol.name = 'quorum'", "1 s: WRITE; 2 s: delete = 'a'; 3 s: read = 'a'; 4 s");
    let mut causality = Causality::default();
    causality.refresh(&session);
    let answers = session
        .events()
        .iter()
        .filter(|event| matches!(event.kind, EventKind::OperationDone { .. } | EventKind::OperationFound { .. }));
    let details: Vec<_> = answers.map(|answer| causality.finding(&session, answer.id).details).collect();
    assert_eq!(details, [[""; 0]; 4]);
}
