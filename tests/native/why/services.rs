//! Stories with a service or a backup, whose explanation or report once left out what mattered.

use replicarium_consistency::AnomalyKind;
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::Trouble;

use super::texts::run_scenario;
use super::{causes, explained, kinds};

fn run_story(text: &str) -> Session {
    run_scenario(Scenario::parse("story.toml", &format!("version = 2\n{text}")).expect("the scenario is sound"))
}

#[test]
fn a_broken_backup_is_a_cause_of_the_loss_after_a_restore() {
    let session = run_story(
        "until = '9 s'
        cluster.servers = 1
        files = [{ name = 'books', text = 'March' }]
        backups = [{ name = 'cloud', every = '1 s' }]
        at = [
          { time = '0.5 s', break_backup = 'cloud' },
          { time = '1.5 s', write = { file = 'books', text = 'June' } },
          { time = '5.5 s', kill = 'S1' },
          { time = '6.5 s', restart = 'S1' },
          { time = '7.5 s', restore = {} },
        ]",
    );
    let found = explained(&session, "books");
    let causes = causes(&session, &found);
    assert!(causes.len() == 2 && causes[0].contains("cloud") && causes[1].starts_with("S1 was killed"), "{causes:?}");
    assert_eq!(
        found.headline,
        "books v2 was lost: only S1 had it on disk when it was acknowledged, and then the disk of S1 was lost, and S1 \
         became primary without it."
    );
}

#[test]
fn the_deletion_of_its_file_is_a_cause_of_an_outage() {
    let session = run_story(
        "until = '7 s'
        cluster.servers = 1
        files = [{ name = 'world', text = 'castle' }, { name = 'players', text = '180' }]
        backups = [{ name = 'archive', every = '24 h', keep = 1 }]
        services = [{ name = 'game', reads = 'world', traffic = 5 }]
        at = [
          { time = '1 s', delete = 'players' },
          { time = '2 s', delete = 'world' },
          { time = '3 s', snapshot = 'archive' },
          { time = '4 s', restore = { file = 'world' } },
        ]",
    );
    let found = explained(&session, "game");
    let actions = &found.causes.as_ref().expect("the search has ended").actions;
    let steps = found.steps.iter().filter(|step| actions.contains(&step.event));
    let seconds: Vec<u64> = steps.map(|step| step.at.since(session.start()).as_micros() / 1_000_000).collect();
    assert_eq!(seconds, [2, 3], "{found:#?}");
}

#[test]
fn a_stale_answer_from_the_own_copy_of_an_instance_names_the_missed_write() {
    let session = run_story(
        "until = '4 s'
        protocol = { acks = 'none', apply_time = '1 s' }
        files = [{ name = 'order', text = 'open' }]
        services = [{ name = 'shop', instances = 2, mode = 'active-active', reads = 'order', read_from = 'nearest' }]
        at = [
          { time = '2 s', write = { file = 'order', text = 'paid' } },
          { time = '2.2 s', call = 'shop' },
          { time = '2.4 s', call = 'shop' },
        ]",
    );
    let found = explained(&session, "shop");
    assert_eq!(found.trouble, Trouble::Stale);
    assert!(found.summary.starts_with("The read of order missed v2 because the answer came from S2"), "{found:#?}");
    assert!(kinds(&session, &found).contains(&"OperationDone".to_owned()), "{found:#?}");
}

#[test]
fn an_instance_that_only_the_coordinator_has_lost_keeps_serving() {
    let designs = [
        "cluster.servers = 1
        services = [{ name = 'web', traffic = 20 }]
        at = [{ time = '2 s', cut = ['S1', 'coordinator'] }]",
        "cluster.coordinators = 3
        services = [{ name = 'web', capacity = 10, traffic = 7 }]
        at = [{ time = '0.02 s', cut_one_way = ['S1', 'coordinator'] }]",
    ];
    for design in designs {
        let session = run_story(&format!("until = '12 s'\n{design}"));
        assert_eq!(session.service_rows()[0].verdict, ServiceVerdict::AtRisk, "{design}");
        assert_eq!(session.metrics().calls.refused, 0, "{design}");
    }
}

#[test]
fn writes_are_not_said_to_wait_while_a_client_gets_its_acks() {
    let session = run_story(
        "until = '5 s'
        cluster.servers = 1
        files = [{ name = 'db', text = '1' }]
        at = [{ time = '2 s', cut = ['S1', 'coordinator'] }, { time = '4 s', write = { file = 'db', text = '2' } }]",
    );
    assert_eq!(session.metrics().writes.ok, 1);
    let advice = session.advice(session.ledger().rows[0].file).expect("the coordinator names no primary");
    assert_eq!(advice.reason(), "Unless their client already uses S1, writes to db wait for a server that is cut off.");
}

#[test]
fn only_the_writes_that_a_restore_lacks_are_rolled_back() {
    for (backup, rolled_back) in [("log_archive = '200 ms'", 0), ("keep = 1", 2)] {
        let session = run_story(&format!(
            "until = '8 s'
            cluster.servers = 1
            files = [{{ name = 'db', text = '1' }}]
            backups = [{{ name = 'b', every = '24 h', {backup} }}]
            at = [
              {{ time = '1 s', write = {{ file = 'db', text = '2' }} }},
              {{ time = '1.5 s', read = 'db' }},
              {{ time = '2 s', write = {{ file = 'db', text = '3' }} }},
              {{ time = '2.5 s', read = 'db' }},
              {{ time = '3 s', wipe = 'S1' }},
              {{ time = '4 s', restore = 'b' }},
            ]"
        ));
        let report = session.consistency().report;
        let found = report.anomalies().filter(|anomaly| anomaly.kind == AnomalyKind::RolledBackRead).count();
        assert_eq!(found, rolled_back, "{backup}");
    }
}
