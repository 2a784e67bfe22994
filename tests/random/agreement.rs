//! What one tool loses under a failure, no other calls survived.

use std::sync::Arc;

use replicarium_engine::sim::{Purpose, Stream, Streams};
use replicarium_engine::world::{Command, Role};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{
    Audit, AuditFindings, AuditSettings, DatabaseFailure, DatabaseRow, DatabaseSearch, Fault, Harm, SearchFault,
    SearchGoal, SearchSettings,
};
use replicarium_systems::{Configuration, System};

use crate::depth;
use crate::options::pick;

fn stream(seed: u64) -> Stream {
    Streams::new(seed).stream(Purpose::Exercise, (0, 0))
}

fn opened(design: &str) -> Session {
    let text = format!("version = 2\n{design}\n[[files]]\nname = 'a'\ntext = 'one'\n");
    let scenario = Arc::new(Scenario::parse("drawn.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}")));
    Session::new(&scenario, scenario.seed)
}

fn audited(session: &Session) -> AuditFindings {
    let mut audit = Audit::new(session, AuditSettings { pairs: false, ..AuditSettings::default() });
    while audit.step().is_some() {}
    audit.finish()
}

/// The defaults, or other usual values of the main settings. Backups stay off, since only `database` counts a restore.
fn configuration(seed: u64) -> Configuration {
    let systems = System::LIST.len() as u64;
    let system = System::LIST[usize::try_from(seed % systems).expect("it is small")];
    let stream = &mut stream(seed);
    loop {
        let mut configuration = Configuration::new(system);
        for setting in system.settings().iter().filter(|setting| setting.is_main && setting.name != "backups") {
            if seed >= systems && stream.below(2) == 0 {
                configuration.set(setting.name, pick(stream, setting.choices)).expect("it is a usual value");
            }
        }
        if DatabaseSearch::new(&configuration).is_ok() {
            return configuration;
        }
    }
}

fn row(configuration: &Configuration, failure: DatabaseFailure) -> Option<DatabaseRow> {
    let mut search = DatabaseSearch::new(configuration).expect("it was checked").with_remedies(false);
    let row = |search: &DatabaseSearch| search.answer().rows.iter().find(|row| row.failure == failure).cloned();
    while row(&search).is_none() && !search.go_on(|| false).expect("it runs") {}
    row(&search)
}

/// Whether a search loses a write to such a fault and some lag, even if it has no schedule of its own with a fault.
/// None if it loses one without any fault, as under last writer wins.
fn searched(session: &Session, kind: SearchFault) -> Option<bool> {
    let mut settings = SearchSettings::default();
    settings.goals = vec![SearchGoal::LostWrite];
    settings.kinds = Some(vec![kind, SearchFault::Delay]);
    settings.faults = SearchSettings::FAULTS_LIMIT;
    settings.schedules = 1;
    let found = session.search(settings).expect("the settings fit").counterexample;
    found.map_or(Some(false), |found| (found.faults > 0).then_some(true))
}

#[test]
#[ignore = "slow"]
fn the_search_and_the_database_answer_agree_on_a_power_cut() {
    crate::parallel::for_each((0..depth::count(12, 120)).map(configuration), |configuration| {
        let Some(row) = row(&configuration, DatabaseFailure::PowerCut) else { return };
        let is_lost = searched(&opened(&configuration.to_toml()), SearchFault::PowerCut);
        assert_ne!(is_lost, Some(!row.has_loss()), "{}", configuration.to_toml());
    });
}

#[test]
#[ignore = "slow"]
fn the_audit_the_search_and_the_database_answer_agree_on_a_destroyed_machine() {
    let mut losses = 0;
    let seeds = depth::count(12, 120);
    for configuration in (0..seeds).map(configuration) {
        let Some(row) = row(&configuration, DatabaseFailure::PrimaryDestroyed) else { continue };
        let session = opened(&configuration.to_toml());
        let servers = session.view().servers;
        let server = servers.iter().find(|server| server.role == Role::Primary).unwrap_or(&servers[0]).id;
        let report = audited(&session);
        // What a crash loses is not reported again for a kill.
        let faults = [Fault::Kill { server }, Fault::Crash { server }];
        let is_lost = report.single_points(Harm::LosesData).any(|found| faults.contains(&found.faults[0]));
        assert!(!is_lost || !report.survived.contains(&faults[0]));
        assert_eq!(is_lost, row.has_loss(), "{}\n{report:#?}", configuration.to_toml());
        losses += u64::from(is_lost);
        assert_ne!(Some(!is_lost), searched(&session, SearchFault::DiskLoss), "{}", configuration.to_toml());
    }
    assert!((1..seeds).contains(&losses), "{losses}");
}

fn design(seed: u64) -> String {
    let stream = &mut stream(seed);
    let when = pick(stream, &["on disk", "in memory"]);
    let protocol = match seed % 5 {
        0 => format!("acks = '{}', ack_when = '{when}'", pick(stream, &["none", "none", "all"])),
        1 => format!("name = 'quorum', write_quorum = {}", pick(stream, &[1, 1, 2])),
        2 => format!("acks = 1, ack_when = '{when}'"),
        3 => format!("name = '{}'", pick(stream, &["raft", "chain"])),
        _ => "name = 'erasure', data_shards = 2, parity_shards = 1".to_owned(),
    };
    let zones = pick(stream, &["['A', 'B', 'C']", "['A', 'A', 'B']", "['A', 'A', 'A']"]);
    format!("cluster.zones = {zones}\nprotocol = {{ {protocol} }}")
}

#[test]
fn the_audit_calls_no_fault_survived_with_which_the_search_loses_a_write() {
    let mut finds = 0;
    for design in (0..depth::count(10, 100)).map(design) {
        let session = opened(&design);
        let survived = audited(&session).survived;
        for kind in [SearchFault::DiskLoss, SearchFault::PowerCut] {
            let mut settings = SearchSettings::default();
            settings.goals = vec![SearchGoal::LostWrite];
            settings.kinds = Some(vec![kind]);
            settings.faults = 1;
            settings.schedules = 100;
            let Some(found) = session.search(settings).expect("the settings fit").counterexample else { continue };
            let commands: Vec<Command> = found.scenario.plan.iter().map(|timed| timed.command.clone()).collect();
            let is_used = |fault: &&Fault| fault.commands_in(&session).iter().all(|command| commands.contains(command));
            assert_eq!(survived.iter().find(is_used), None, "{design}\n{}", found.scenario.source);
            finds += 1;
        }
    }
    assert!(finds > 0);
}
