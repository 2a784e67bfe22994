//! A remedy is offered only if the trouble is gone afterwards: the file is there, and the visitors get pages.

use replicarium_session::analysis::{BackupChange, RemedyChange};

use super::texts::{lines, run_text};
use super::{changes, explained, kinds, remedy};

#[test]
fn a_broken_backup_calls_for_a_second_one() {
    let session = run_text(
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
    let found = remedy(&session, "books").remedy.expect("a second backup has the write");
    assert_eq!(found.fix.changes(), [RemedyChange::Backup(BackupChange::Second)]);
    assert_eq!(lines(&found), [r#"backups[2]={ name = "cloud-2", every = "1 s" }"#]);
}

#[test]
fn a_snapshot_that_replaced_the_last_good_one_calls_for_keeping_two() {
    let session = run_text(
        "until = '7 s'
        cluster.servers = 1
        files = [{ name = 'world', text = 'castle' }]
        backups = [{ name = 'archive', every = '24 h', keep = 1 }]
        services = [{ name = 'game', reads = 'world', traffic = 5 }]
        at = [
          { time = '2 s', delete = 'world' },
          { time = '3 s', snapshot = 'archive' },
          { time = '4 s', restore = { file = 'world' } },
        ]",
    );
    assert_eq!(lines(&remedy(&session, "game").remedy.expect("two snapshots do")), ["backups[1].keep=2"]);
}

#[test]
fn a_log_that_repeats_the_deletion_is_no_remedy() {
    let session = run_text(
        "until = '9 s'
        files = [{ name = 'db', text = '1' }]
        backups = [{ name = 'vault', every = '24 h' }]
        at = [
          { time = '1.5 s', write = { file = 'db', text = '2' } },
          { time = '3.5 s', delete = 'db' },
          { time = '6 s', restore = {} },
        ]",
    );
    assert_eq!(changes(&session, "db"), []);
}

#[test]
fn a_service_is_judged_once_its_instances_have_moved() {
    let session = run_text(
        "until = '2100 ms'
        protocol.name = 'quorum'
        files = [{ name = 'page', text = 'x' }]
        services = [{ name = 'web', instances = 2, mode = 'active-active', reads = 'page', traffic = 13 }]
        at = [{ time = '500 ms', pause = 'S2' }, { time = '800 ms', kill = 'S1' }]",
    );
    let evidence = remedy(&session, "web").remedy.expect("a smaller quorum serves").evidence.sentence;
    assert!(!evidence.contains("web is down"), "{evidence}");
}

#[test]
fn a_second_copy_leaves_the_first_in_place_under_every_protocol() {
    for protocol in ["primary-replica", "chain", "raft", "quorum", "multi-primary"] {
        for server in ["S1", "S2", "S3", "S4"] {
            let placed = format!("text = 'x', copies = 'one server {server}'");
            let (files, write) = match server {
                "S4" => (String::new(), format!("{{ time = '0 s', write = {{ file = 'a', {placed} }} }},")),
                _ => (format!("{{ name = 'a', {placed} }}"), String::new()),
            };
            let session = run_text(&format!(
                "until = '2 s'
                cluster.servers = 4
                protocol.name = '{protocol}'
                files = [{files}]
                at = [{write} {{ time = '1 s', kill = '{server}' }}]"
            ));
            let fix = remedy(&session, "a").remedy.unwrap_or_else(|| panic!("{protocol}, {server}")).fix;
            let mut fixed =
                replicarium_session::Session::new(&fix.applied_to(session.scenario()).unwrap(), session.seed());
            super::run(&mut fixed, 900);
            let copies = fixed.ledger().rows.remove(0).copies;
            assert!(copies.iter().any(|(holder, _)| holder.to_string() == server), "{protocol}, {server}: {copies:?}");
        }
    }
}

#[test]
fn a_setting_that_moves_the_write_away_from_the_faults_is_no_remedy() {
    let session = run_text(
        "until = '4 s'
        protocol.name = 'multi-primary'
        files = [{ name = 'doc', text = 'tea' }]
        at = [
          { time = '0.5 s', cut = ['S1', 'S2'] },
          { time = '1 s', write = { file = 'doc', text = 'x', via = 'S2' } },
          { time = '1.002 s', cut = ['S2', 'S3'] },
          { time = '1.5 s', kill = 'S2' },
          { time = '2 s', heal_all = true },
        ]",
    );
    assert_eq!(changes(&session, "doc"), []);
}

#[test]
fn a_remedy_for_one_file_does_not_repeat_the_deletion_of_another() {
    let session = run_text(
        "until = '5 s'
        files = [{ name = 'grades', text = '1' }, { name = 'roster', text = '1' }]
        backups = [{ name = 'nightly', every = '24 h' }]
        at = [
          { time = '1 s', write = { file = 'grades', text = '2' } },
          { time = '1.5 s', write = { file = 'roster', text = '2' } },
          { time = '2 s', delete = 'grades' },
          { time = '3 s', restore = 'nightly' },
        ]",
    );
    assert_eq!(changes(&session, "roster"), []);
    let found = explained(&session, "grades");
    assert_eq!(kinds(&session, &found), ["UpdateAnswered", "OperationDone", "OperationStarted", "RestoreStarted"]);
    assert_eq!(found.steps[2].sentence, "C1 asks to delete grades.");
}

#[test]
fn a_write_that_is_restored_under_another_number_is_reported_as_saved() {
    let session = run_text(
        "until = '6 s'
        files = [{ name = 'grades', text = '1' }]
        backups = [{ name = 'local', every = '500 ms', server = 'S1' }]
        at = [
          { time = '1 s', write = { file = 'grades', text = '2' } },
          { time = '2 s', kill = ['S1', 'S2', 'S3'] },
          { time = '2.5 s', restart = ['S1', 'S2', 'S3'] },
          { time = '3 s', restore = 'local' },
        ]",
    );
    let evidence = remedy(&session, "grades").remedy.expect("an off-site backup has the write").evidence.sentence;
    assert!(evidence.contains("The write that was v2 is not lost"), "{evidence}");
}
