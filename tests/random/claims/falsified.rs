//! Shows that the checks can fail: each kind of claim is rejected when it is applied to another moment or run.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::{Claim, Obstacle};
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{CauseSearch, Fault, Finding};

use super::truth::Truth;
use super::{ALL, analyses, diagnoses, experiments, from_the_start, ledger_statements, moments, why};
use crate::pace::Pace;

fn kind(claim: &Claim) -> String {
    format!("{claim:?}").split(|letter: char| !letter.is_alphabetic()).next().unwrap_or_default().to_owned()
}

/// Snapshots from a few runs of each protocol.
fn snapshots() -> Vec<Session> {
    let of_run = |played: Session| {
        let session = from_the_start(&played);
        moments(&session).skip(1).step_by(2).map(move |at| {
            let mut snapshot = session.clone();
            snapshot.seek(at);
            snapshot
        })
    };
    let scripts = ALL.into_iter().flat_map(|family| (0..8).map(move |seed| family.0.script(seed, Pace::DEFAULT)));
    scripts.map(|script| script.played().session).flat_map(of_run).collect()
}

fn explained(session: &Session) -> impl Iterator<Item = (Truth<'_>, Vec<Claim>)> {
    session.ledger().rows.into_iter().filter_map(|row| {
        let search = CauseSearch::new(session, &row.name).ok()?;
        Some((why::moment_of(session, &row, &search), search.claims().to_vec()))
    })
}

#[test]
#[ignore = "slow"]
fn every_kind_of_claim_is_rejected_somewhere() {
    let snapshots = snapshots();
    let mut places = Vec::new();
    let mut claims = BTreeMap::<String, Vec<Claim>>::new();
    for (place, session) in snapshots.iter().enumerate() {
        let failures = if place % 8 == 7 { diagnoses(session) } else { Vec::new() };
        let said = ledger_statements(session)
            .into_iter()
            .chain(failures)
            .map(|(moment, said)| (moment, said.claims().cloned().collect()));
        for (moment, made) in said.chain(explained(session)) {
            places.push(moment);
            for claim in made {
                claims.entry(kind(&claim)).or_default().push(claim);
            }
        }
    }
    assert!(claims.len() >= 30, "only {:?} were made", claims.keys());
    let is_refused =
        |made: &[Claim]| made.iter().take(3).any(|claim| places.iter().any(|place| !place.confirms(claim)));
    let unrefuted: Vec<&String> = claims.iter().filter(|(_, made)| !is_refused(made)).map(|(kind, _)| kind).collect();
    assert_eq!(unrefuted, [""; 0]);
}

fn killed(slug: &str, servers: &[u16]) -> Session {
    let scenario = Scenario::by_slug(slug).expect("it is built in");
    let mut session = Session::new(scenario, scenario.seed);
    for server in servers {
        session.advance(session.now() + Span::from_millis(100));
        session.apply(Command::Kill { server: replicarium_engine::sim::ServerId(*server) }).expect("it runs");
    }
    session.advance(session.now() + Span::from_millis(1_000));
    session
}

#[test]
fn too_few_and_too_many_causes_are_rejected() {
    let session = killed("three-copies", &[2, 1]);
    let row = session.ledger().rows.into_iter().find(|row| row.name == "draft.txt").expect("it is there");
    let search = CauseSearch::new(&session, "draft.txt").expect("it is lost");
    let is_kill = |event: &&replicarium_engine::world::Event| {
        matches!(event.kind, replicarium_engine::world::EventKind::ServerKilled { .. })
    };
    let kills: Vec<_> = session.events().incidents().iter().filter(is_kill).map(|event| event.id).collect();
    let check =
        |faults: &[_]| why::check_minimal(&session, &row, &search, &faults.iter().copied().collect::<BTreeSet<_>>());
    assert_eq!([check(&kills[1..]).is_ok(), check(&kills[..1]).is_ok(), check(&kills).is_ok()], [true, false, false]);
}

#[test]
fn a_missing_audit_finding_and_a_wrong_leaderless_time_are_rejected() {
    let session = killed("three-copies", &[]);
    let mut report = analyses::audit(&session).finish();
    assert_eq!(analyses::check_findings(&session, &report), Ok(()));
    assert_eq!(analyses::check_conclusions(&session, &report), Ok(()));
    report.survived.push(Fault::Kill { server: ServerId(1) });
    assert!(analyses::check_conclusions(&session, &report).is_err());
    report.findings.clear();
    assert!(analyses::check_findings(&session, &report).is_err());

    let session = killed("three-copies", &[1]);
    assert_eq!(analyses::check_compare(&session), Ok(()));
    assert!(analyses::check_vacancy(&session, Span::ZERO).is_err());
    assert!(analyses::check_summary(&session, &analyses::compared_with_itself(&killed("three-copies", &[]))).is_err());
}

#[test]
fn a_loss_in_flight_that_is_blamed_on_another_server_is_rejected() {
    let session = killed("ack-none", &[]);
    let audit = analyses::audit(&session);
    let found = audit.finish().findings.into_iter().find(Finding::needs_writes_in_flight);
    let mut finding = found.expect("asynchronous replication loses a write");
    let replay = audit.writes_in_flight(&finding);
    assert_eq!(analyses::check_in_flight(&session, &finding, replay.clone()), Ok(()));
    finding.faults = vec![Fault::Crash { server: ServerId(3) }];
    assert!(analyses::check_in_flight(&session, &finding, replay).is_err());
}

#[test]
fn a_file_that_can_be_read_is_not_confirmed_as_unreadable() {
    let session = killed("three-copies", &[]);
    let world = session.copy_of_world();
    let moment = Truth::new(&session, world.clone(), world.files().next().expect("there is a file"));
    assert!(!experiments::times_out(&moment));
    let obstacles = [Obstacle::NotReady(ServerId(1)), Obstacle::NoServer].map(Claim::Obstacle);
    for forged in obstacles.into_iter().chain([Claim::Unreadable]) {
        assert!(!moment.confirms(&forged), "{forged:?}");
    }
}

#[test]
fn a_corrupt_copy_at_a_site_counts_only_if_its_log_has_the_update() {
    let played = |plan: &str| {
        let text = format!(
            "version = 2\nuntil = '1 s'\nprotocol = {{ name = 'multi-primary' }}\nfiles = [{{ name = 'a', text = 'one' }}]\n\
             at = [{plan}{{ time = '100 ms', write = {{ file = 'a', text = 'two', via = 'S1' }} }}]"
        );
        let mut session = Session::new(&Scenario::parse("t.toml", &text).expect("it is sound").into(), 1);
        session.advance(session.start() + Span::from_millis(1_000));
        session
    };
    let logged = played("");
    let never_logged = played("{ time = '50 ms', crash = 'S2' }, ");
    let mut world = logged.copy_of_world();
    let server = ServerId(2);
    world.apply(Command::Rot { server, file: "a".to_owned(), bit: 0 }).expect("it has a copy");
    let file = world.files().next().expect("there is a file");
    let holds = |session| Truth::new(session, world.clone(), file).confirms(&Claim::Holders(vec![server]));
    assert_eq!([holds(&logged), holds(&never_logged)], [true, false]);
}
