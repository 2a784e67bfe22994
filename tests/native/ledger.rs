//! The ledger's verdicts in whole clusters, compared with what clients can read.

use std::sync::Arc;

use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, OutcomeView, ReadFrom};
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{Audit, AuditSettings, Fault, Harm};
use replicarium_session::{Fulfilment, Session};

const HEAD: &str = "version = 2\ntitle = \"t\"\nteaches = \"t\"\nstory = \"s\"\ninvitation = \"i\"\nuntil = \"4 s\"\n";
const PROTOCOLS: [&str; 2] = ["", "protocol = { name = \"chain\" }"];
const ASYNCHRONOUS: &str = "protocol = { acks = \"none\" }";

/// A cluster of three servers with the file `a`, these settings, and commands at times in milliseconds.
fn start(settings: &str, plan: &[(u64, &str)]) -> Session {
    let plan: Vec<String> = plan.iter().map(|(at, command)| format!("{{ time = \"{at} ms\", {command} }}")).collect();
    let text = format!("{HEAD}files = [{{ name = \"a\", text = \"one\" }}]\nat = [{}]\n{settings}", plan.join(", "));
    let scenario = Scenario::parse("ledger.toml", &text).unwrap_or_else(|error| panic!("{error}"));
    Session::new(&Arc::new(scenario), 1)
}

fn run_until(mut session: Session, milliseconds: u64) -> Session {
    session.advance(session.start() + Span::from_millis(milliseconds));
    assert_eq!((session.violations(), session.refused()), (&[][..], 0));
    session
}

fn run(settings: &str, plan: &[(u64, &str)]) -> Session {
    run_until(start(settings, plan), 4_000)
}

fn row(session: &Session) -> LedgerRow {
    session.ledger().rows.remove(0)
}

/// The verdict, whether the file is intact, and whether it is reachable.
fn state(session: &Session) -> (Verdict, bool, bool) {
    let row = row(session);
    (row.verdict, row.verdict.is_intact(), row.is_reachable)
}

/// What the first client reads: a version, or `None` if there is no such file.
fn read(session: &mut Session) -> Result<Option<u64>, OutcomeView> {
    let id = session.apply(Command::Read { file: "a".to_owned(), from: ReadFrom::Primary }).expect("the file exists");
    session.advance(session.now() + Span::from_millis(1_000));
    match session
        .view()
        .operations
        .into_iter()
        .find(|operation| Some(operation.id) == id)
        .expect("the read is listed")
        .outcome
    {
        OutcomeView::Ok { version, .. } => Ok(version.map(|version| version.0)),
        other => Err(other),
    }
}

/// The primary acknowledges a deletion that no replica gets.
const LONE_DELETION: [(u64, &str); 3] =
    [(100, r#"cut = ["S1", "S2"]"#), (100, r#"cut = ["S1", "S3"]"#), (150, r#"delete = "a""#)];

#[test]
fn a_deletion_that_a_failover_undoes_is_a_loss() {
    let counted = "expect = [{ count = \"files lost after they were acknowledged\", at_least = 1 }]";
    for fault in [r#"kill = "S1""#, r#"crash = "S1""#] {
        let plan = [&LONE_DELETION[..], &[(250, fault)]].concat();
        let session = run_until(start(&format!("{ASYNCHRONOUS}\n{counted}"), &plan), 240);
        assert_eq!(state(&session), (Verdict::Deleted, true, true));
        let mut session = run_until(session, 4_000);
        assert_eq!(state(&session), (Verdict::LostAcknowledged, false, true), "{fault}");
        assert_eq!(row(&session).reason, "Its deletion was acknowledged and then undone. S2 has v1.");
        let (_, headline, detail) = session.ledger().headline();
        assert_eq!([headline, detail], ["Acknowledged data was lost.", "Lost: the deletion of a."]);
        assert_eq!(session.check_expectations()[0].fulfilment, Fulfilment::Met);
        assert_eq!(read(&mut session), Ok(Some(1)));
    }
}

#[test]
fn a_chain_undoes_a_deletion_when_an_operator_promotes_a_server_that_missed_it() {
    let plan = [
        (100, r#"crash = "S3""#),
        (1_000, r#"delete = "a""#),
        (1_500, r#"kill = "S1""#),
        (1_500, r#"kill = "S2""#),
        (1_600, r#"restart = "S3""#),
        (2_500, r#"promote = "S3""#),
    ];
    let session = run_until(start(PROTOCOLS[1], &plan), 1_550);
    assert_eq!(state(&session), (Verdict::LostAcknowledged, false, false), "no disk has the deletion any more");
    let mut session = run_until(session, 4_000);
    assert_eq!(state(&session), (Verdict::LostAcknowledged, false, true));
    assert_eq!(read(&mut session), Ok(Some(1)));
}

#[test]
fn a_deletion_is_no_loss_while_no_earlier_version_can_come_back() {
    for protocol in PROTOCOLS {
        let mut session = run(protocol, &[(100, r#"delete = "a""#), (500, r#"kill = "S1""#)]);
        assert_eq!((state(&session), read(&mut session)), ((Verdict::Deleted, true, true), Ok(None)), "{protocol}");
        for server in [2, 3] {
            session.apply(Command::Kill { server: ServerId(server) }).unwrap();
        }
        assert_eq!(state(&session), (Verdict::Deleted, true, false), "{protocol}");
    }
}

#[test]
fn the_audit_finds_the_fault_that_would_undo_a_deletion() {
    let session = run_until(start(ASYNCHRONOUS, &LONE_DELETION), 240);
    let mut audit = Audit::new(&session, AuditSettings { pairs: false, ..AuditSettings::default() });
    while audit.step().is_some() {}
    let findings = audit.finish().findings;
    let of_crash = findings.iter().find(|finding| finding.faults == [Fault::Crash { server: ServerId(1) }]).unwrap();
    let loss = of_crash.harms.iter().find(|done| done.harm == Harm::LosesData).expect("the deletion is lost");
    assert_eq!(loss.files, ["a"]);
    assert!(loss.reason.starts_with("its deletion was acknowledged and then undone"), "{}", loss.reason);
}

#[test]
fn a_file_that_no_client_can_reach_is_intact_and_unavailable() {
    let cuts = [
        r#"partition = { side = ["client 1"] }"#,
        r#"partition = { side = ["client 1"], direction = "into" }"#,
        r#"partition = { side = ["client 1"], direction = "out of" }"#,
    ];
    for protocol in PROTOCOLS {
        for cut in cuts {
            let mut session = run(protocol, &[(100, cut)]);
            assert_eq!(state(&session), (Verdict::Unavailable, true, false), "{protocol} {cut}");
            let reason = row(&session).reason;
            assert!(reason.starts_with("v1 is intact on S1, S2 and S3, but no client can reach S"), "{reason}");
            assert_eq!(session.ledger().headline().2, "Intact, but unavailable: a.");
            let summary = session.why("a").unwrap().summary;
            assert!(summary.contains("but no client can reach S"), "{summary}");
            assert!(read(&mut session).is_err());
            session.apply(Command::HealAll).unwrap();
            assert_eq!((state(&session), read(&mut session)), ((Verdict::Safe, true, true), Ok(Some(1))));
        }
    }
}

#[test]
fn a_primary_that_receives_no_requests_makes_the_file_unavailable() {
    let faults = [
        r#"partition = { side = ["S1"], direction = "into" }"#,
        r#"link = { from = "client 1", to = "S1", loss_percent = 100 }"#,
    ];
    for fault in faults {
        let mut session = run("", &[(100, fault)]);
        assert_eq!(state(&session), (Verdict::Unavailable, true, false), "{fault}");
        assert!(
            row(&session).reason.contains("but no client can reach S1. Writes to a wait"),
            "{}",
            row(&session).reason
        );
        assert!(read(&mut session).is_err());
    }
}

#[test]
fn one_client_that_is_served_is_enough() {
    for protocol in PROTOCOLS {
        let session =
            run(&format!("{protocol}\nclients = [{{}}, {{}}]"), &[(100, r#"partition = { side = ["client 1"] }"#)]);
        assert_eq!(state(&session), (Verdict::Safe, true, true), "{protocol}");
    }
}

#[test]
fn a_client_has_to_learn_of_the_new_primary() {
    let mut session = run("", &[(100, r#"cut = ["client 1", "coordinator"]"#), (200, r#"kill = "S1""#)]);
    assert_eq!(state(&session), (Verdict::Unavailable, true, false));
    assert!(row(&session).reason.ends_with("no client that can reach S2 knows it is the primary."));
    assert!(read(&mut session).is_err());
}

#[test]
fn without_the_coordinator_a_primary_serves_until_its_read_lease_expires() {
    let plan = [(100, r#"crash_coordinator = "coordinator""#)];
    let mut session = run("", &plan);
    assert_eq!((state(&session), read(&mut session)), ((Verdict::Safe, true, true), Ok(Some(1))));
    let mut session = run("policy = { read_lease = \"200 ms\" }", &plan);
    assert_eq!(state(&session), (Verdict::Unavailable, true, false));
    assert!(read(&mut session).is_err());
}

#[test]
fn a_primary_that_the_coordinator_suspects_may_still_serve() {
    let mut session = run("", &[(100, r#"partition = { side = ["coordinator"] }"#)]);
    assert_eq!((state(&session), read(&mut session)), ((Verdict::AtRisk, true, true), Ok(Some(1))));
}

#[test]
fn a_corrupt_copy_that_cannot_be_repaired_makes_the_file_unavailable() {
    let rot = (200, r#"rot = { server = "S1", file = "a", bit = 3 }"#);
    let mut session = run("protocol = { acks = 1 }", &[rot]);
    assert_eq!((state(&session), read(&mut session)), ((Verdict::AtRisk, true, true), Ok(Some(1))));
    let mut session = run("protocol = { acks = 1 }", &[LONE_DELETION[0], LONE_DELETION[1], rot]);
    assert_eq!(state(&session), (Verdict::Unavailable, true, false));
    assert!(read(&mut session).is_err());
}

#[test]
fn a_write_that_is_only_in_memory_is_at_risk_and_not_yet_lost() {
    let slow = ["S1", "S2", "S3"].map(|server| format!("disk = {{ server = \"{server}\", slow_factor = 1000 }}"));
    let mut plan: Vec<(u64, &str)> = slow.iter().map(|command| (100, command.as_str())).collect();
    plan.push((200, r#"write = { file = "a", text = "two" }"#));
    let mut session = run_until(start("protocol = { ack_when = \"in memory\" }", &plan), 400);
    assert_eq!(state(&session), (Verdict::AtRisk, true, true));
    assert_eq!(row(&session).reason, "v2 is only in memory on S1, S2 and S3.");
    for server in 1..=3 {
        session.apply(Command::Crash { server: ServerId(server) }).unwrap();
    }
    assert_eq!(state(&session), (Verdict::LostAcknowledged, false, false));
}

#[test]
fn a_loss_that_breaks_no_invariant_is_reported_as_not_guaranteed() {
    let session = run_until(start(ASYNCHRONOUS, &[&LONE_DELETION[..], &[(250, r#"kill = "S1""#)]].concat()), 240);
    assert_eq!(session.ledger().unpromised_loss(), None);
    let clause = run_until(session, 4_000).ledger().unpromised_loss();
    assert_eq!(clause.unwrap(), "this policy does not guarantee that the deletion of a survives");
}

#[test]
fn copies_that_differ_at_rest_are_noticed() {
    let changes = [r#"write = { file = "a", text = "two" }"#, r#"delete = "a""#];
    for change in changes {
        let mut session = run("protocol = { acks = 1 }", &[(100, r#"cut = ["S1", "S3"]"#), (200, change)]);
        let view = session.view();
        assert_eq!((view.coordinator.in_sync.len(), view.has_diverged_copies()), (3, true), "{change}");
        session.apply(Command::HealAll).unwrap();
        assert!(!run_until(session, 5_000).view().has_diverged_copies(), "{change}");
    }
}

/// The run of the lesson on split brain, without fencing.
#[test]
fn copies_differ_after_a_split_brain_although_the_coordinator_counts_all_as_in_sync() {
    let plan = [
        (200, r#"cut = ["S1", "coordinator"]"#),
        (200, r#"cut = ["S1", "S2"]"#),
        (200, r#"cut = ["client 1", "coordinator"]"#),
        (1_000, r#"write = { file = "a", text = "two" }"#),
        (2_500, "heal_all = true"),
    ];
    for (fencing, differs) in [(false, true), (true, false)] {
        let view = run(&format!("protocol = {{ acks = 1, fencing = {fencing} }}"), &plan).view();
        assert_eq!((view.coordinator.in_sync.len(), view.has_diverged_copies()), (3, differs), "{fencing}");
    }
}

#[test]
fn an_update_in_flight_is_no_divergence() {
    for settings in [PROTOCOLS[0], PROTOCOLS[1], ASYNCHRONOUS] {
        let mut session = start(settings, &[(100, r#"write = { file = "a", text = "two" }"#)]);
        for milliseconds in 100..300 {
            session = run_until(session, milliseconds);
            assert!(!session.view().has_diverged_copies(), "{settings} at {milliseconds} ms");
        }
        assert_eq!(read(&mut session), Ok(Some(2)));
    }
}
