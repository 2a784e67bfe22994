//! An explanation agrees with its causes, and has the facts that a reader needs besides them.

use super::texts::run_text;
use super::{causes, explained};

#[test]
fn a_coordinator_is_not_blamed_for_a_failover_that_is_manual() {
    let session = run_text(
        "until = '4 s'
        files = [{ name = 'menu', text = 'tea' }]
        policy.failover = 'manual'
        at = [{ time = '1 s', crash = 'coordinator' }, { time = '1.5 s', kill = 'S1' }]",
    );
    let found = explained(&session, "menu");
    assert_eq!(causes(&session, &found).len(), 1);
    assert!(found.headline.ends_with("failover is manual and no operator has promoted a server."), "{found:#?}");
}

#[test]
fn the_backup_of_a_deleted_file_is_named() {
    let session = run_text(
        "until = '5 s'
        files = [{ name = 'doc', text = 'tea' }]
        services = [{ name = 'shop', instances = 2, reads = 'doc', traffic = 20 }]
        backups = [{ name = 'vault', every = '1 s' }]
        at = [{ time = '1.5 s', delete = 'doc' }]",
    );
    for answer in [explained(&session, "shop").summary, session.health_summary("doc")] {
        assert!(answer.contains(" A restore from vault to "), "{answer}");
    }
}

#[test]
fn every_server_that_loses_unsynced_writes_is_shown_to_crash() {
    let session = run_text(
        "until = '5 s'
        protocol.name = 'raft'
        policy.sync = '1 s'
        files = [{ name = 'log', text = 'a' }]
        at = [
          { time = '1.2 s', write = { file = 'log', text = 'b' } },
          { time = '1.4 s', crash = ['S1', 'S2', 'S3'] },
          { time = '2 s', restart = ['S1', 'S2', 'S3'] },
        ]",
    );
    let steps = session.why("log").expect("the write is lost").steps;
    let says = |text: String| steps.iter().any(|step| step.sentence.contains(&text));
    for server in ["S1", "S2", "S3"] {
        assert!(says(format!("{server} lost everything")), "{steps:#?}");
        assert!(says(format!("{server} crashed")) || says(format!("{server} had crashed")), "{steps:#?}");
    }
}
