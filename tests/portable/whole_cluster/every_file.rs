//! The rules for files and services under settings that the engine's short stories don't have.

use replicarium_engine::sim::{FileId, GroupId, ServerId};
use replicarium_engine::world::{BackupStatus, EventKind, OutcomeView};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{first, played};

fn reason(session: &Session, file: u32) -> String {
    session.world().ledger_row(FileId(file)).reason
}

fn last_read(session: &Session) -> Vec<u8> {
    match session.view().operations.pop().map(|last| last.outcome) {
        Some(OutcomeView::Ok { content: Some(content), .. }) => content.bytes().to_vec(),
        other => panic!("{other:?}"),
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_single_copy_is_not_placed_on_a_leaving_server() {
    let session = played(
        "until = '7 s'
        files = [{ name = 'notes', text = '0' }]
        at = [
          { time = '1 s', crash = 'S2' },
          { time = '2 s', remove_server = 'S1' },
          { time = '3 s', write = { file = 'draft', text = 'Hello', copies = 'one server S1' } },
          { time = '4 s', restart = 'S2' },
        ]",
    );
    assert!(session.view().ledger.rows.iter().all(|row| row.verdict.is_intact() && row.acknowledged.is_some()));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_forced_configuration_rescues_the_last_holder_while_it_is_leaving() {
    let session = played(
        "until = '12 s'
        protocol.name = 'raft'
        files = [{ name = 'notes', text = '0' }]
        at = [
          { time = '1 s', kill = 'S2' },
          { time = '2 s', remove_server = 'S1' },
          { time = '3 s', kill = 'S3' },
          { time = '5 s', force_configuration = 'S1' },
          { time = '9 s', read = 'notes' },
        ]",
    );
    assert_eq!(last_read(&session), b"0");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_does_not_depend_on_the_nearest_server() {
    let session = played(
        "until = '18 s'
        protocol.name = 'quorum'
        backups = [{ name = 'vault' }]
        clients = [{ zone = 'A' }]
        files = [{ name = 'notes', text = '0' }]
        at = [
          { time = '1 s', delete = 'notes' },
          { time = '2 s', kill = 'S1' },
          { time = '3 s', restore = { file = 'notes' } },
        ]",
    );
    assert!(session.recoveries()[0].finished.is_some());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_waiting_file_holds_up_no_other_in_a_restore() {
    let session = played(
        "until = '23 s'
        protocol.name = 'raft'
        backups = [{ name = 'vault' }]
        files = [{ name = 'draft', text = '0', copies = 'one server S1', adjustable = true },
          { name = 'notes', text = '0', copies = 'every server', adjustable = true }]
        at = [
          { time = '1 s', crash = 'S1' },
          { time = '2 s', delete = 'notes' },
          { time = '3 s', restore = {} },
          { time = '20 s', read = 'notes' },
        ]",
    );
    assert_eq!(last_read(&session), b"0");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_log_archive_resumes_once_a_lost_file_is_written_again() {
    let session = played(
        "until = '20 s'
        backups = [{ name = 'vault', log_archive = '200 ms' }]
        files = [{ name = 'draft', text = '0', copies = 'one server S1', adjustable = true },
          { name = 'notes', text = '0', copies = 'every server', adjustable = true }]
        at = [
          { time = '1 s', kill = 'S1' },
          { time = '2 s', write = { file = 'draft', text = 'new' } },
          { time = '4 s', write = { file = 'notes', text = 'new' } },
        ]",
    );
    assert_eq!(session.backups()[0].status, BackupStatus::Ready);
    assert!(session.backups()[0].files.iter().all(|(.., content)| content.bytes() == b"new"));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_counts_only_what_it_undoes_itself() {
    let session = played(
        "until = '7 s'
        backups = [{ name = 'vault' }]
        files = [{ name = 'notes', text = '0', copies = 'every server', adjustable = true }]
        at = [
          { time = '1 s', write = { file = 'notes', text = 'bad' } },
          { time = '2 s', restore = { file = 'notes', to = '0.5 s' } },
          { time = '3 s', delete = 'notes' },
          { time = '4 s', restore = { file = 'notes' } },
        ]",
    );
    assert_eq!((session.recoveries()[1].lost_writes, session.recoveries()[1].rolled_back), (0, 1));
    assert_eq!(session.world().lost_writes(FileId(0)), []);
}

#[wasm_bindgen_test(unsupported = test)]
fn the_advice_rescues_a_shared_log_from_an_empty_leader() {
    let session = played(
        "until = '24 s'
        protocol.name = 'raft'
        backups = [{ name = 'vault' }]
        files = [{ name = 'notes', text = '0' }]
        at = [
          { time = '1 s', partition = ['S1'] },
          { time = '2 s', kill = ['S2', 'S3'] },
          { time = '3 s', restart = 'S3' },
          { time = '5 s', restore = { file = 'notes' } },
          { time = '5.03 s', crash = 'S3' },
          { time = '20 s', heal_all = true },
        ]",
    );
    assert!(
        reason(&session, 0).ends_with("on S1 for this file alone, with the command take_over."),
        "{}",
        reason(&session, 0)
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_removal_does_not_wait_for_a_coordinator_that_manages_nothing() {
    let session = played(
        "until = '30 s'
        cluster.servers = 4
        protocol.name = 'quorum'
        cluster.coordinators = 1
        files = [{ name = 'a', text = '0' }]
        at = [
          { time = '1 s', remove_server = 'S2' },
        ]",
    );
    assert!(session.world().servers().all(|server| server != ServerId(2)));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_snapshot_does_not_omit_a_file_that_came_back() {
    let session = played(
        "until = '12 s'
        cluster.servers = 2
        backups = [{ name = 'vault' }]
        files = [{ name = 'notes', text = '0', copies = 'every server', adjustable = true }]
        at = [
          { time = '1 s', crash = 'S2' },
          { time = '2 s', delete = 'notes' },
          { time = '3 s', kill = 'S1' },
          { time = '4 s', restart = ['S1', 'S2'] },
          { time = '7 s', read = 'notes' },
          { time = '8 s', snapshot = 'vault' },
          { time = '9 s', restore = {} },
        ]",
    );
    assert_eq!(session.backups()[0].files.len(), 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failed_read_counts_the_shards_that_its_attempts_found() {
    let session = played(
        "until = '8 s'
        cluster.servers = 6
        protocol.name = 'erasure'
        files = [{ name = 'a', text = '0' }]
        at = [
          { time = '2 s', wipe = ['S1', 'S2', 'S3'] },
          { time = '5 s', read = 'a' },
        ]",
    );
    let read = session.view().operations.pop().unwrap().id;
    let cause = session.failure(read).unwrap().to_string();
    assert!(cause.contains("only 3"), "{cause}");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_backup_goes_on_and_keeps_its_last_copy_of_a_lost_file() {
    let session = played(
        "until = '6 s'
        backups = [{ name = 'vault', every = '500 ms', keep = 1 }]
        files = [{ name = 'draft', text = 'kept', copies = 'one server S1' }, { name = 'notes', text = 'old' }]
        at = [{ time = '1 s', kill = 'S1' }, { time = '3 s', write = { file = 'notes', text = 'new' } }]",
    );
    let backup = session.backups().remove(0);
    assert_eq!(backup.missing, [FileId(0)]);
    let contents: Vec<&[u8]> = backup.files.iter().map(|(.., content)| content.bytes()).collect();
    assert_eq!(contents, [&b"kept"[..], b"new"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_refused_restore_causes_no_warning() {
    let session = played(
        "until = '22 s'
        backups = [{ name = 'vault' }]
        files = [{ name = 'a', text = 'old', copies = 'one server S1' }]
        at = [
          { time = '1 s', write = { file = 'a', text = 'new' } },
          { time = '2 s', disk = { server = 'S1', full = true } },
          { time = '3 s', restore = { file = 'a' } },
          { time = '20 s', pause = ['S1', 'S3'] },
        ]",
    );
    assert!(session.recoveries()[0].failure.is_some());
    assert!(!reason(&session, 0).contains("unfinished restore"));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_restore_of_one_file_does_not_hide_the_backup_of_another() {
    let session = played("until = '3 s'
        backups = [{ name = 'vault' }]
        files = [{ name = 'a', text = '0', copies = 'one server S1' }, { name = 'b', text = '0', copies = 'one server S1' }]
        at = [{ time = '1 s', kill = 'S1' }, { time = '2 s', restore = { file = 'a' } }]");
    assert!(reason(&session, 0).contains("A restore is running"));
    assert!(reason(&session, 1).contains("would bring back v1 once"));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_last_instance_of_a_service_says_why_it_stays() {
    let session = played(
        "until = '4 s'
        services = [{ name = 'web', mode = 'active-standby', servers = ['S1', 'S2'] }]
        at = [{ time = '1 s', kill = 'S2' }, { time = '2 s', remove_server = 'S1' }]",
    );
    assert!(first(&session, |kind| matches!(kind, EventKind::RemovalWaitsForService { .. })).is_some());
    assert!(session.world().servers().any(|server| server == ServerId(1)));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_last_instance_of_a_service_hands_over_only_once_another_one_runs() {
    for mode in ["active-standby", "active-active"] {
        let session = played(&format!(
            "until = '7 s'
            services = [{{ name = 'web', mode = '{mode}', servers = ['S1', 'S2'] }}]
            at = [{{ time = '100 ms', crash = 'S1' }}, {{ time = '1 s', remove_server = 'S2' }}, {{ time = '5 s', restart = 'S1' }}]"
        ));
        let primaries = session.events().iter().filter_map(|event| match event.kind {
            EventKind::BecamePrimary { server, group, .. } if group != GroupId(0) => Some(server.0),
            _ => None,
        });
        assert_eq!(primaries.collect::<Vec<_>>(), [1, 2, 1], "{mode}");
        assert!(session.world().servers().all(|server| server != ServerId(2)), "{mode}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn single_cuts_do_not_extend_to_a_new_server() {
    let session = played("until = '2 s'
        protocol.name = 'multi-primary'
        cluster.servers = 2
        at = [{ time = '1 s', cut = ['S2', 'S1'] }, { time = '1 s', cut = ['S2', 'client 1'] }, { time = '2 s', add_server = {} }]");
    assert_eq!(session.world().servers().count(), 3);
    assert!(!session.world().is_cut(ServerId(2).into(), ServerId(3).into()));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_client_avoids_the_server_that_has_failed_it() {
    let session = played(
        "until = '12 s'
        protocol.name = 'quorum'
        clients = [{ zone = 'A' }]
        at = [
          { time = '1 s', kill = 'S1' },
          { time = '2 s', write = { file = 'a', text = '1' } },
          { time = '4 s', write = { file = 'a', text = '2' } },
          { time = '10 s', write = { file = 'a', text = '3' } },
        ]",
    );
    let succeeded = session.view().operations.into_iter().map(|one| matches!(one.outcome, OutcomeView::Ok { .. }));
    assert_eq!(succeeded.collect::<Vec<_>>(), [false, true, true]);
}

#[wasm_bindgen_test(unsupported = test)]
fn the_advice_for_a_file_costs_no_service_an_instance() {
    let session = played(
        "until = '3 s'
        services = [{ name = 'web', mode = 'active-standby', servers = ['S1', 'S2'] }]
        files = [{ name = 'a', text = '0', copies = 'one server S1' }]
        at = [{ time = '1 s', kill = ['S1', 'S2'] }]",
    );
    assert!(reason(&session, 1).ends_with("Restart S1."));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_last_copy_on_a_ring_says_what_its_repair_waits_for() {
    let session = played(
        "until = '3 s'
        protocol.name = 'multi-primary'
        files = [{ name = 'ring', text = '0', copies = 2 }]
        at = [{ time = '1 s', kill = 'S1' }]",
    );
    assert!(reason(&session, 0).ends_with("Remove S1."));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_counts_a_lost_file_that_its_backup_has_skipped() {
    let session = played(
        "until = '6 s'
        backups = [{ name = 'vault', every = '2 s' }]
        files = [{ name = 'a', text = '0' }]
        at = [
          { time = '200 ms', write = { file = 'new', text = '1', copies = 'one server S1' } },
          { time = '1 s', kill = 'S1' },
          { time = '5 s', restore = {} },
        ]",
    );
    assert_eq!(session.recoveries()[0].lost_writes, 1);
    assert!(session.recoveries()[0].sentence().ends_with("skipped the last changes to new."));
}

/// Only `vault` has the second version of a lost file, but `snap` has the newer snapshot.
fn after_restore(restore: &str) -> Session {
    played(&format!(
        "until = '7 s'
        backups = [{{ name = 'snap', every = '2 s' }}, {{ name = 'vault', log_archive = '200 ms' }}]
        files = [{{ name = 'a', text = '1', copies = 'one server S1' }}, {{ name = 'b', text = '1' }}]
        at = [
          {{ time = '500 ms', write = {{ file = 'a', text = '2' }} }},
          {{ time = '1 s', kill = 'S1' }},
          {{ time = '1500 ms', break_backup = 'vault' }},
          {{ time = '3 s', remove_server = 'S1' }},
          {{ time = '5 s', restore = {restore} }},
          {{ time = '6 s', read = 'a' }},
        ]"
    ))
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_prefers_a_complete_backup_to_a_newer_one_with_a_gap() {
    assert_eq!(last_read(&after_restore("{}")), b"2");
}

#[wasm_bindgen_test(unsupported = test)]
fn the_ledger_names_the_earlier_state_that_has_a_lost_write() {
    assert!(reason(&after_restore("'snap'"), 0).contains("would bring back v2, the lost write."));
}

#[wasm_bindgen_test(unsupported = test)]
fn an_idle_log_does_not_hide_failed_snapshots() {
    let session = played(
        "until = '5 s'
        backups = [{ name = 'vault', every = '2 s', log_archive = '200 ms' }]
        files = [{ name = 'a', text = '0' }]
        at = [{ time = '1 s', kill = ['S1', 'S2', 'S3'] }]",
    );
    assert_eq!(session.backups()[0].status, BackupStatus::Failing);
}
