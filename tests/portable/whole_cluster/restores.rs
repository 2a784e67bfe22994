//! A backup holds what the servers have committed, and a restore can bring back a single file.

use replicarium_engine::sim::{ClientId, FileId, Span};
use replicarium_engine::world::{CommandError, OutcomeView};
use replicarium_report::BackupReport;
use replicarium_scenario::command_from_line;
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{opened, played};

const PROTOCOLS: [&str; 9] = [
    "name = 'primary-replica'",
    "name = 'chain'",
    "name = 'raft'",
    "name = 'quorum', conflicts = 'version vectors'",
    "name = 'quorum', conflicts = 'last writer wins'",
    "name = 'erasure', data_shards = 2, parity_shards = 1",
    "name = 'multi-primary', resolution = 'last writer wins'",
    "name = 'multi-primary', resolution = 'siblings'",
    "name = 'multi-primary', resolution = 'counter'",
];
const FILES: &str = "files = [{ name = 'a', text = '1' }, { name = 'b', text = '1' }]";
const ON_S1: &str = "files = [{ name = 'a', text = '1', copies = 'one server S1', adjustable = true }]
    backups = [{ name = 'vault' }]";

fn try_to_give(session: &mut Session, line: &str) -> Result<(), CommandError> {
    let command = command_from_line(line, 1, ClientId(1)).unwrap_or_else(|error| panic!("{error}"));
    session.apply(command).map(drop)
}

/// Gives the commands 2 s apart.
fn give(session: &mut Session, lines: &[&str]) {
    for line in lines {
        try_to_give(session, line).expect("it is possible");
        session.advance(session.now() + Span::from_millis(2_000));
    }
}

fn read(session: &mut Session, file: &str) -> String {
    give(session, &[&format!("read {file}")]);
    let outcome = session.view().operations.pop().expect("a read").outcome;
    let OutcomeView::Ok { content: Some(content), .. } = outcome else { panic!("{outcome:?}") };
    String::from_utf8_lossy(content.bytes()).into_owned()
}

#[wasm_bindgen_test(unsupported = test)]
fn every_kind_of_backup_has_a_committed_write_whose_ack_was_lost() {
    let kinds = ["every = '3 s'", "log_archive = '5 s'", "delay = '1 min'"];
    for (protocol, kind) in PROTOCOLS.iter().flat_map(|protocol| kinds.map(|kind| (protocol, kind))) {
        let mut session =
            opened(&format!("{FILES}\nprotocol = {{ {protocol} }}\nbackups = [{{ name = 'vault', {kind} }}]"));
        for server in ["S1", "S2", "S3"] {
            try_to_give(&mut session, &format!("cut_one_way = ['{server}', 'client 1']")).expect("it is possible");
        }
        give(&mut session, &["write a 2"]);
        assert_eq!(session.view().operations.pop().expect("a write").outcome, OutcomeView::Unknown);
        give(&mut session, &["heal_all = true", "delete a", "restore vault to 3.5 s"]);
        assert_eq!(read(&mut session, "a"), "2", "{protocol}, {kind}");
        assert_eq!(session.recoveries()[0].lost_writes, 0, "{protocol}, {kind}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_snapshot_has_the_write_that_a_failover_kept_and_its_restore_ends_the_loss() {
    let mut session = played(
        "until = '3 s'
        files = [{ name = 'a', text = 'old', adjustable = true }]
        backups = [{ name = 'vault' }]
        at = [{ time = '1 s', write = { file = 'a', text = 'new' } }, { time = '1.012 s', kill = 'S1' }]",
    );
    give(&mut session, &["snapshot vault", "kill S2", "kill S3", "restart S1", "restore file a"]);
    assert_eq!(read(&mut session, "a"), "new");
    assert_eq!(session.lost_writes(FileId(0)), []);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_snapshot_lacks_a_write_that_is_not_committed() {
    let session = played(&format!(
        "{FILES}\nuntil = '2 s'\nprotocol.acks = 1\nbackups = [{{ name = 'vault' }}]
        at = [
            {{ time = '1 s', pause = ['S2', 'S3'] }},
            {{ time = '1 s', write = {{ file = 'a', text = '2' }} }},
            {{ time = '1.1 s', snapshot = 'vault' }},
        ]
        expect = [{{ server = 'S1', file = 'a', text = '2' }}, {{ file = 'a', restorable = 1 }}]"
    ));
    assert_eq!(session.backups()[0].point, Some(Span::from_millis(1_100)));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_restore_of_one_file_leaves_the_others_alone_and_writable() {
    for protocol in PROTOCOLS {
        let backups = "backups = [{ name = 'vault', log_archive = '1 s' }]";
        let mut session = opened(&format!("{FILES}\nprotocol = {{ {protocol} }}\n{backups}"));
        give(&mut session, &["write a 2", "delete a", "write c 3"]);
        try_to_give(&mut session, "restore = { file = 'a' }").expect("it is possible");
        give(&mut session, &["write b 4"]);
        assert_eq!(["a", "b", "c"].map(|file| read(&mut session, file)), ["2", "4", "3"], "{protocol}");
        let recovery = &session.recoveries()[0];
        assert_eq!((recovery.file.as_deref(), recovery.lost_writes, recovery.rolled_back), (Some("a"), 0, 1));
        let too_early = try_to_give(&mut session, "restore file c from vault to 1 s");
        assert_eq!(too_early, Err(CommandError::NotInBackup("c".to_owned())));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_ledger_says_what_a_restore_has_to_wait_for() {
    let mut session = opened(&format!("{ON_S1}\nprotocol.name = 'raft'"));
    give(&mut session, &["crash S1"]);
    let reason = session.ledger().rows.remove(0).reason;
    assert!(reason.contains("v1 once its servers can take a write.") && reason.ends_with("Restart S1."), "{reason}");
}

#[wasm_bindgen_test(unsupported = test)]
fn the_ledger_tells_apart_two_writes_with_one_number() {
    let mut session = opened(ON_S1);
    give(&mut session, &["kill S1", "write a 2"]);
    assert!(session.ledger().rows[0].reason.ends_with("would bring back v1."));
    give(&mut session, &["snapshot vault"]);
    assert!(session.ledger().rows[0].reason.ends_with("v1 (a later write with the same number)."));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_restore_of_one_file_waits_rather_than_lose_a_write_of_another() {
    let mut session = opened(&format!("{FILES}\nbackups = [{{ name = 'vault' }}]"));
    give(&mut session, &["crash S3", "write a 2", "crash S2", "crash S1", "restart S3"]);
    assert!(session.ledger().rows[1].reason.ends_with("Restart S1."));
    give(&mut session, &["restore file b", "read a", "restart S1"]);
    assert_eq!(read(&mut session, "a"), "2");
    assert!(session.recoveries()[0].finished.is_some());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failing_backup_says_why() {
    let mut session = opened(&ON_S1.replace("'vault'", "'vault', every = '1 s'"));
    assert_eq!(BackupReport::all(&session)[0].failure, None);
    give(&mut session, &["crash S1"]);
    let failure = BackupReport::all(&session).remove(0).failure.expect("it fails");
    assert!(failure.ends_with("Restart S1."), "{failure}");
}

/// Gives one command for each server, with its name in place of `SERVER`.
fn give_to_all(session: &mut Session, line: &str) {
    for server in ["S1", "S2", "S3"] {
        try_to_give(session, &line.replace("SERVER", server)).expect("it is possible");
    }
    session.advance(session.now() + Span::from_millis(10));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failed_restore_whose_write_is_committed_has_discarded_the_newer_one() {
    let stall = ["disk = { server = 'SERVER', stalled = true }", "disk = { server = 'SERVER' }"];
    let lose_acks = ["cut_one_way = ['SERVER', 'client 1']", "heal = ['SERVER', 'client 1']"];
    let is_discarded = |session: &Session| session.world().lost_writes(FileId(0)).iter().any(|lost| lost.by_restore);
    let mut discards = 0;
    for (protocol, [fault, repair]) in PROTOCOLS.iter().flat_map(|one| [(one, stall), (one, lose_acks)]) {
        let mut session = opened(&format!("{FILES}\nprotocol = {{ {protocol} }}\nbackups = [{{ name = 'vault' }}]"));
        give(&mut session, &["write a 2"]);
        give_to_all(&mut session, fault);
        give(&mut session, &["restore file a"]);
        session.advance(session.now() + Span::from_millis(20_000));
        assert!(session.recoveries()[0].failure.is_some(), "{protocol}, {fault}");
        let reason = session.ledger().rows.remove(0).reason;
        give_to_all(&mut session, repair);
        session.advance(session.now() + Span::from_millis(3_000));
        let is_old = read(&mut session, "a") == "1";
        assert_eq!(is_discarded(&session), is_old, "{protocol}, {fault}");
        let has_warned = reason.contains("unfinished restore") || reason.contains("a restore went back");
        assert!(has_warned || !is_old, "{protocol}, {fault}: {reason}");
        give(&mut session, &["snapshot vault", "restore file a", "write a 3"]);
        assert_eq!(is_discarded(&session), is_old, "{protocol}, {fault}");
        discards += usize::from(is_old);
    }
    assert!(discards >= PROTOCOLS.len(), "{discards}");
}
