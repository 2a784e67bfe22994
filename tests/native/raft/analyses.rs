//! The audit, *why*, compare and the metrics work without a coordinator.

use replicarium_engine::sim::Span;
use replicarium_engine::world::OperationKind;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{
    Audit, AuditSettings, Comparison, Contender, Fault, Finding, Harm, Remedies, Side, Trouble,
};

use super::{SCRIPTED, cluster, play, played, scenario};

#[test]
fn the_audit_finds_no_server_that_is_a_single_point_of_failure() {
    let mut audit = Audit::new(&cluster(""), AuditSettings::default());
    while audit.step().is_some() {}
    let report = audit.finish();
    assert!(report.is_complete && report.already.is_empty());
    for harm in [Harm::LosesData, Harm::StopsReads, Harm::StopsWrites] {
        let of_servers = report
            .single_points(harm)
            .filter(|finding| matches!(finding.faults[0], Fault::Crash { .. } | Fault::Kill { .. }));
        assert_eq!(of_servers.collect::<Vec<_>>(), Vec::<&Finding>::new());
    }
    let reasons: Vec<&str> =
        report.findings.iter().flat_map(|finding| &finding.harms).map(|harm| harm.reason.as_str()).collect();
    assert!(reasons.contains(&"a majority needs 2 running voters and has 1"), "{reasons:?}");
    assert!(!reasons.iter().any(|reason| reason.contains("coordinator")), "{reasons:?}");
}

#[test]
fn why_blames_the_missing_majority() {
    let session = played("", "crash S2; crash S3; 1000");
    let summary = session.why("notes.txt").expect("the file is unavailable").summary;
    assert!(summary.contains("a majority needs 2 running voters and has 1"), "{summary}");
}

#[test]
fn why_names_the_stale_leader_and_the_rule_that_would_have_stopped_it() {
    let script = "partition S3; write notes.txt two; 100; crash S1; heal all; timeout S3; 200; restart S1; 300";
    let session = played(&format!("{SCRIPTED}election_restriction = false"), script);
    let summary = session.why("notes.txt").expect("the file is lost").summary;
    assert!(summary.contains("S3 became leader without it"), "{summary}");
    let mut remedies = Remedies::new(&session, "notes.txt").expect("the file is lost");
    while remedies.step().is_some() {}
    let remedy = remedies.finish().remedy.expect("there is a remedy");
    assert_eq!(
        remedy.settings.iter().map(|one| one.key.as_str()).collect::<Vec<_>>(),
        ["protocol.election_restriction"]
    );
}

#[test]
fn why_explains_a_write_to_a_leader_that_is_cut_off() {
    let session = played("", "partition S2 S3; write notes.txt two; 1000");
    let operation = session.view().operations.pop().expect("there was a write").id;
    let found = session.why_operation(operation).expect("it has failed");
    assert!(found.summary.ends_with("S1 needed 1 ack and got none, waiting for S2 and S3."), "{found:#?}");
    assert!(found.steps[0].sentence.contains("partitioned"), "{found:#?}");
}

#[test]
fn compare_contrasts_raft_with_primary_replica() {
    let raft = scenario("[[at]]\ntime = \"500 ms\"\ncrash = \"S1\"");
    let other = raft.set("protocol.name", "primary-replica").expect("the protocol exists").into();
    let [a, b] = [raft, other].map(|scenario| Contender::new("run", Session::new(&scenario, 61)));
    let mut comparison = Comparison::new(a, b, Span::from_millis(2_000));
    while comparison.step().is_some() {}
    for side in [Side::A, Side::B] {
        assert_eq!(comparison.epochs(side).len(), 2, "each has one failover");
    }
    assert!(comparison.first_difference().is_some());
}

#[test]
fn a_failover_and_the_lag_are_measured() {
    let mut session = played(SCRIPTED, "crash S1; 100; timeout S2; 100");
    let failovers = session.metrics().failovers;
    // 100 ms until the timeout, two disk syncs and a round trip.
    assert_eq!(failovers.iter().map(|one| one.until_primary().as_micros() / 1_000).collect::<Vec<_>>(), [122]);
    play(&mut session, "read notes.txt; 400; write notes.txt two; 100");
    let behind: Vec<_> = session.metrics().lags.iter().map(|lag| (lag.server.0, lag.updates_behind)).collect();
    assert_eq!(behind, [(1, 2), (3, 0)]);
}

#[test]
fn why_explains_an_election_without_a_winner() {
    let session = played(SCRIPTED, "crash S1; timeout S2; timeout S3; 100");
    let found = session.why("notes.txt").expect("the file is unavailable");
    assert!(found.summary.ends_with("because no candidate has won the votes of a majority."), "{found:#?}");
    assert!(found.steps.iter().any(|step| step.sentence.starts_with("S1 crashed.")), "{found:#?}");
}

#[test]
fn why_explains_a_stale_read_from_a_replaced_leader() {
    let scenario = Scenario::by_slug("raft-stale-read").expect("it is built in");
    let mut session = Session::new(scenario, scenario.seed);
    play(&mut session, "2700");
    let mut reads =
        session.view().operations.into_iter().filter(|one| one.kind == OperationKind::Read && one.ended.is_some());
    let explanation = session.why_operation(reads.next_back().expect("there was a read").id).expect("it was stale");
    assert_eq!(explanation.trouble, Trouble::Stale);
    assert!(
        explanation.summary.contains("S1") && !explanation.summary.contains("coordinator"),
        "{}",
        explanation.summary
    );
}
