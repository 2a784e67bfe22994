//! What the experiment adds to each tool: lag, every order of recovery, and each client's ack level.

use std::sync::Arc;

use replicarium_engine::sim::{Span, ZoneId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{
    Audit, AuditSettings, BackupChange, DatabaseFailure, DatabaseSearch, Fault, Harm, Remedies, Remedy, RemedyChange,
    Search, SearchFault, SearchGoal, SearchSettings,
};
use replicarium_systems::{Configuration, System};

fn opened(design: &str, plan: &str) -> Session {
    let text = format!("version = 2\nuntil = '3 s'\n{plan}\n{design}\n");
    let scenario = Arc::new(Scenario::parse("t.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}")));
    Session::new(&scenario, scenario.seed)
}

const FILE: &str = "files = [{ name = 'a', text = 'one' }]";

/// Real Patroni and Redis each lost 5 of 6 writes in this way.
#[test]
fn a_power_cut_loses_writes_if_the_replicas_come_back_first() {
    for (system, settings) in
        [(System::Patroni, &[][..]), (System::Redis, &[("appendonly", "yes"), ("appendfsync", "always")])]
    {
        let mut configuration = Configuration::new(system);
        for (name, value) in settings {
            configuration.set(name, value).expect("it is valid");
        }
        let mut search = DatabaseSearch::new(&configuration).expect("it is valid").with_remedies(false);
        let row = loop {
            search.go_on(|| false).expect("it runs");
            if let Some(row) = search.answer().rows.iter().find(|row| row.failure == DatabaseFailure::PowerCut) {
                break row;
            }
        };
        let story = row.scenario.to_toml();
        assert!(row.has_loss() && story.contains(" come back.") && story.contains("The database has lost"), "{story}");
    }
}

#[test]
fn the_audit_names_the_order_of_recovery_that_loses_a_write_and_can_replay_it() {
    let outage = Fault::ZoneOutage { zone: ZoneId(0) };
    // Only the primary's disk has the write when it is acknowledged.
    let timing = "network.within_zone = '20 ms'\ndisk.sync_time = '30 ms'";
    let mut session =
        opened(&format!("cluster.zones = ['A', 'A', 'A']\nprotocol.ack_when = 'in memory'\n{timing}"), FILE);
    let mut audit = Audit::new(&session, AuditSettings { pairs: false, ..AuditSettings::default() });
    while audit.step().is_some() {}
    let report = audit.finish();
    let finding = report.single_points(Harm::LosesData).find(|finding| finding.faults == [outage]).expect("it loses");
    let replay = audit.writes_in_flight(finding).expect("it needs writes");
    assert!(finding.sentence.contains(" back before S1)"), "{}", finding.sentence);
    let at = replay.fault_time(&session);
    let faults = outage.commands_in(&session);
    for command in replay.writes() {
        session.apply(command.clone()).expect("it is possible");
    }
    for (after, command) in faults.into_iter().map(|fault| (Span::ZERO, fault)).chain(replay.repairs().to_vec()) {
        session.advance(at + after);
        session.apply(command).expect("it is possible");
    }
    session.advance(session.now() + Span::from_millis(2_000));
    assert_eq!(session.ledger().rows[0].verdict, Verdict::LostAcknowledged);
}

#[test]
fn a_conflict_between_the_writes_under_test_hides_no_loss() {
    let session = opened("system.name = 'cassandra'", FILE);
    let mut audit = Audit::new(&session, AuditSettings { pairs: false, ..AuditSettings::default() });
    while audit.step().is_some() {}
    assert_eq!(audit.finish().single_points(Harm::LosesData).count().min(3), 3);
}

#[test]
fn a_search_ends_with_the_experiments_unless_they_are_switched_off() {
    let session = opened("clients = [{}, { acks = 'none' }]", FILE);
    let search = |runs_experiments| {
        let mut settings = SearchSettings::default();
        (settings.goals, settings.kinds) =
            (vec![SearchGoal::LostWrite], Some(vec![SearchFault::DiskLoss, SearchFault::Delay]));
        (settings.schedules, settings.runs_experiments) = (5, runs_experiments);
        let mut search = Search::new(&session, settings).expect("the settings fit");
        (search.finish().expect("it runs"), search)
    };
    assert_eq!(search(false).0.counterexample, None);
    let (result, search) = search(true);
    assert_eq!(
        (result.counterexample.expect("the second client loses a write").schedule, result.coverage.schedules),
        (5, 5)
    );
    let mut remedies = search.remedies().expect("it has found a failure");
    remedies.go_on(|| true);
    let settings = &remedies.remedy().expect("there is one").settings;
    assert_eq!(settings.iter().map(ToString::to_string).collect::<Vec<_>>(), ["clients[2].acks=all"]);
}

fn remedy(design: &str, plan: &str) -> Remedy {
    let mut session = opened(design, plan);
    session.advance(session.start() + session.scenario().until);
    let mut remedies = Remedies::new(&session, "a").expect("it is lost");
    while remedies.step().is_some() {}
    remedies.finish().remedy.expect("there is one")
}

#[test]
fn a_remedy_says_if_the_same_faults_can_still_lose_a_write() {
    let plan = "files = [{ name = 'a', text = 'one', copies = 'one server S1' }]\nat = [{ time = '1 s', kill = 'S1' }]";
    let warns =
        |acks| remedy(&format!("protocol.acks = '{acks}'"), plan).confirmation.contains("can still lose a write");
    assert_eq!([warns("all"), warns("none")], [false, true]);
}

#[test]
fn a_backup_that_died_with_its_server_is_moved_off_site() {
    let plan =
        "at = [{ time = '1 s', kill = 'S1' }, { time = '1.1 s', restart = 'S1' }, { time = '2 s', restore = {} }]";
    let design = format!("{FILE}\ncluster.servers = 1\nbackups = [{{ name = 'dump', server = 'S1', every = '5 s' }}]");
    let Remedy { fix, settings, .. } = remedy(&design, plan);
    assert_eq!(fix.changes(), [RemedyChange::Backup(BackupChange::OffSite)]);
    assert_eq!(settings[0].to_string(), r#"backups[1]={ name = "dump", every = "5 s" }"#);
}
