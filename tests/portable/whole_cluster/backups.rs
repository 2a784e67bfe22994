//! Backups, their failures, and restores.

use replicarium_engine::sim::{ClientId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{BackupStatus, OutcomeView, RestoreFailure};
use replicarium_scenario::{Scenario, command_from_line, command_from_text, command_text};
use replicarium_session::{Fulfilment, Session};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILE, assert_between, opened, played};

pub(super) const PROTOCOLS: [&str; 9] = [
    "",
    "policy.failover = 'manual'",
    "protocol.name = 'chain'",
    "protocol.name = 'raft'",
    "protocol = { name = 'quorum', conflicts = 'version vectors' }",
    "protocol = { name = 'quorum', conflicts = 'last writer wins' }",
    "protocol = { name = 'erasure', data_shards = 2, parity_shards = 1 }",
    "protocol = { name = 'multi-primary', resolution = 'siblings' }",
    "protocol = { name = 'multi-primary', resolution = 'text' }",
];
const DISASTER: &str = "kill S1; kill S2; kill S3; 100; restart S1; restart S2; restart S3";

/// Runs typed commands and waits in milliseconds, separated by semicolons. Returns the first refusal.
pub(super) fn try_script(session: &mut Session, script: &str) -> Result<(), String> {
    for line in script.split("; ") {
        match line.parse() {
            Ok(ms) => session.advance(session.now() + Span::from_millis(ms)),
            Err(_) => drop(session.apply(command_from_line(line, 1, ClientId(1))?).map_err(|error| error.to_string())?),
        }
    }
    assert_eq!(session.violations(), []);
    Ok(())
}

fn run(settings: &str, backup: &str, script: &str) -> Session {
    let mut session = opened(&format!("{FILE}{settings}\n[[backups]]\nname = 'b'\n{}", backup.replace(", ", "\n")));
    assert_eq!(try_script(&mut session, script), Ok(()), "{settings}");
    session
}

fn read(session: &mut Session, file: &str) -> Option<String> {
    assert_eq!(try_script(session, &format!("read {file}; 800")), Ok(()));
    let read = session.view().operations.pop().expect("a read");
    assert!(read.siblings.len() < 2);
    let OutcomeView::Ok { content, .. } = read.outcome else { panic!("{read:?}") };
    content.map(|content| String::from_utf8_lossy(content.bytes()).into_owned())
}

pub(super) fn assert_ledger(session: &Session, verdict: Verdict, words: &str) {
    let row = &session.ledger().rows[0];
    assert!(row.verdict == verdict && row.reason.contains(words), "{row:?}\n{}", session.scenario().source);
}

fn losses(session: &Session) -> (u64, u64) {
    let last = session.recoveries().last().expect("a restore");
    assert!(last.finished.is_some(), "{last:?}\n{}", session.scenario().source);
    (last.lost_writes, last.rolled_back)
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_to_a_time_undoes_a_mistake_under_every_protocol() {
    for protocol in PROTOCOLS {
        for mistake in ["delete a", "write = { file = 'a', text = 'junk', client = 'client 2' }"] {
            let script = format!(
                "write a two; 500; read = {{ file = 'a', client = 'client 2' }}; 300; {mistake}; write new x; 500; restore to 700 ms; 1000"
            );
            let mut session = run(&format!("clients = [{{}}, {{}}]\n{protocol}"), "log_archive = '100 ms'", &script);
            assert_eq!(losses(&session), (0, 2), "{protocol}");
            assert_eq!((read(&mut session, "a").as_deref(), read(&mut session, "new")), (Some("two"), None));
            assert_ledger(&session, Verdict::Safe, "");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_refills_a_cluster_that_lost_every_disk() {
    for protocol in PROTOCOLS {
        for (backup, text, lost) in
            [("", "one", 2), ("every = '400 ms'", "two", 1), ("log_archive = '50 ms'", "three", 0)]
        {
            let mut session = run(protocol, backup, &format!("write a two; 450; write a three; 300; {DISASTER}; 500"));
            assert_ledger(&session, Verdict::LostAcknowledged, &format!("from b would bring back v{}.", 3 - lost));
            assert_eq!(try_script(&mut session, "restore; 2000"), Ok(()));
            assert_eq!((losses(&session), read(&mut session, "a").as_deref()), ((lost, 0), Some(text)), "{protocol}");
            assert_ledger(&session, if lost == 0 { Verdict::Safe } else { Verdict::LostAcknowledged }, "");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_log_archive_continues_after_a_disaster_and_a_restore() {
    let script = format!("{DISASTER}; restore; 2000; write a two; 300; {DISASTER}; restore; 2000");
    let mut session = run("", "log_archive = '50 ms'", &script);
    assert_eq!((losses(&session), read(&mut session, "a").as_deref()), ((0, 0), Some("two")));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_archive_never_receives_a_write_that_was_lost_before_it_was_shipped() {
    for protocol in ["", PROTOCOLS[4], PROTOCOLS[5]] {
        let script = format!("write a two; 300; {DISASTER}; 1000; write a new; 1000; restore to 300 ms; 1000");
        assert_eq!(read(&mut run(protocol, "log_archive = '2 s'", &script), "a").as_deref(), Some("one"));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_ledger_reports_a_write_that_a_restore_discards() {
    let session = run("", "", "500; write a two; 500; restore; 500");
    assert_ledger(&session, Verdict::LostAcknowledged, "v2 was acknowledged, but a restore went back");
    assert_between(Some(session.recoveries()[0].lost_span), 500, 600);
}

#[wasm_bindgen_test(unsupported = test)]
fn retention_drops_the_last_snapshot_that_had_a_deleted_file() {
    let mut session = run("", "every = '1 s', keep = 2", "500; delete a; 1000");
    assert_ledger(&session, Verdict::Deleted, " ms would bring back v1.");
    let refusal = try_script(&mut session, "600; restore b to 400 ms");
    assert_eq!(refusal, Err("the backup b only goes back to 1 s".to_owned()));
    assert_ledger(&session, Verdict::Deleted, "No available backup has it.");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_delayed_replica_helps_until_it_applies_the_mistake() {
    for (restore, text) in [("restore", Some("one")), ("restore to 300 ms", Some("two")), ("1000; restore", None)] {
        let mut session = run("", "delay = '1 s'", &format!("write a two; 400; delete a; 400; {restore}; 500"));
        assert_eq!(read(&mut session, "a").as_deref(), text, "{restore}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_backup_fails_with_its_place() {
    for (place, script, status) in [
        ("server = 'S1'", "crash S1", BackupStatus::Unavailable),
        ("server = 'S1'", "crash S1; restart S1", BackupStatus::Ready),
        ("server = 'S1'", "wipe S1", BackupStatus::Empty),
        ("server = 'S3'", "remove S3; 1000", BackupStatus::Empty),
        ("zone = 'A'", "power cut A", BackupStatus::Unavailable),
        ("zone = 'A'", "kill S1", BackupStatus::Ready),
        ("zone = 'A'", "kill S1; kill S2; restart S1", BackupStatus::Empty),
        ("", "destroy backup b", BackupStatus::Empty),
        ("", "destroy backup b; snapshot b", BackupStatus::Ready),
    ] {
        let mut session = run("cluster.zones = ['A', 'A', 'B']", place, script);
        assert_eq!(session.backups()[0].status, status, "{script}");
        assert_eq!(try_script(&mut session, "restore").is_ok(), status == BackupStatus::Ready, "{script}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_broken_job_keeps_its_old_snapshots_and_adds_none() {
    let mut session = run("", "every = '100 ms', keep = 1", "break backup b; write a two; 1000");
    assert_ledger(&session, Verdict::Safe, "bring back v1");
    assert_eq!(try_script(&mut session, "repair backup b; 100"), Ok(()));
    assert_ledger(&session, Verdict::Safe, "bring back v2");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_takes_time_to_read_and_replay_and_refuses_writes_meanwhile() {
    played(
        "files = [{ name = 'a', size = '100 kB' }]
        backups = [{ name = 'b', log_archive = '1 s', bandwidth_per_second = '100 kB', replay_time = '300 ms' }]
        at = [
          { time = '0.1 s', write = { file = 'a', size = '50 kB' } },
          { time = '1.2 s', write = { file = 'a', text = 'lost' } },
          { time = '1.5 s', restore = {} },
          { time = '2 s', write = { file = 'a', text = 'refused' } },
        ]
        expect = [
          { time = '1.4 s', count = 'bytes in backups', at_least = 150000, at_most = 150000 },
          { time = '1.4 s', file = 'a', restorable = 2 },
          { recovery = 'time', least = '1.8 s', most = '1.9 s' },
          { recovery = 'data lost', least = '200 ms', most = '300 ms' },
          { count = 'writes lost by the restore', at_least = 1, at_most = 1 },
          { count = 'operations refused', at_least = 1, at_most = 1 },
        ]",
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restore_that_fails_or_never_starts_meets_no_bound() {
    let bounds =
        "expect = [{ recovery = 'time', most = '1 h' }, { count = 'writes lost by the restore', at_most = 9 }]";
    for (script, failure) in [
        ("5000", None),
        ("restore; power cut A; 5000", Some(RestoreFailure::BackupLost)),
        ("crash S1; crash S2; crash S3; restore; 20000", Some(RestoreFailure::NotAccepted)),
    ] {
        let session = run(bounds, "zone = 'A'", script);
        assert_eq!(session.recoveries().last().and_then(|last| last.failure), failure);
        assert!(session.check_expectations().iter().all(|result| result.fulfilment == Fulfilment::Failed));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn commands_survive_a_link_and_a_scenario_file() {
    let script = "snapshot b; break backup b; repair backup b; restore; 300; restore from b; 300; restore to 1 ms; 300; \
                  restore b to 1500 us; 300; destroy backup b";
    let session = run("", "", script);
    assert_eq!(Session::from_link(&session.to_link()).expect("it opens").trace_hash(), session.trace_hash());
    for timed in session.commands() {
        let text = command_text(&timed.command).expect("it has a text");
        assert_eq!(command_from_text(&text, 1).as_ref(), Ok(&timed.command));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn mistakes_are_refused_with_their_field() {
    for (text, message) in [
        ("backups = [{ name = 'a b' }]", "backups[1].name: expected up to 24 letters"),
        ("backups = [{ name = 'b' }, { name = 'b' }]", "backups[2].name: expected a unique"),
        ("backups = [{ name = 'b', server = 'S9' }]", "backups[1].server: there is no server S9"),
        ("backups = [{ name = 'b', server = 'S1', zone = 'A' }]", "either zone or server"),
        ("backups = [{ name = 'b', every = '0 s' }]", "backups[1].every: expected a time from 1 ms"),
        ("backups = [{ name = 'b', every = '1 s', delay = '1 s' }]", "backups[1].delay: a delayed replica has no"),
        ("at = [{ time = '1 s', restore = {} }]", "at[1].restore: the cluster has no backups"),
        ("backups = [{ name = 'b' }]\nat = [{ time = '1 s', snapshot = 'c' }]", "no backup named \"c\", only b"),
        ("backups = [{ name = 'b' }]\nat = [{ time = '1 s', restore.to = '2 s' }]", "at[1].restore.to: expected"),
        ("expect = [{ recovery = 'time' }]", "expect[1].recovery: expected least or most"),
    ] {
        let error = Scenario::parse("x.toml", &format!("version = 2\n{text}")).expect_err(text).to_string();
        assert!(error.contains(message), "{error}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_suggested_restore_brings_back_the_newest_version() {
    for backup in ["log_archive = '50 ms'", "delay = '1 h'"] {
        for trouble in ["delete a", DISASTER] {
            let mut session = run("", backup, &format!("write a two; 300; {trouble}; 300"));
            session.apply(session.suggested_restore().expect("a restore")).expect("it starts");
            assert_eq!(try_script(&mut session, "2000"), Ok(()));
            assert_eq!(read(&mut session, "a").as_deref(), Some("two"), "{backup}: {trouble}");
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_example_in_the_manual_meets_its_expectations() {
    let manual = include_str!("../../../docs/protocols/backups.md");
    let example = manual.split("version = 2").nth(1).and_then(|rest| rest.split("$ replicarium").next());
    assert_eq!(losses(&played(example.expect("an example"))), (0, 1));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_backup_gets_nothing_from_servers_that_are_cut_off_from_it() {
    let newest = |session: &Session| session.backups()[0].files[0].1.0;
    let archive = "log_archive = '100 ms'";
    for (place, cut) in
        [(", server = 'S3'", "partition S3"), (", zone = 'C'", "partition S3"), ("", "partition S1, S2, S3")]
    {
        let zones = "cluster.zones = ['A', 'B', 'C']";
        let before = if place.is_empty() { format!("write a two; 85; {cut}") } else { format!("{cut}; write a two") };
        let mut session = run(zones, &format!("{archive}{place}"), &format!("{before}; 1000"));
        assert_eq!(
            (session.ledger().rows[0].acknowledged.map(|version| version.0), newest(&session)),
            (Some(2), 1),
            "{place}"
        );
        let mut sentences = session.events().iter().map(|event| session.sentence(&event));
        assert!(sentences.any(|sentence| sentence.contains("cut off from the servers with the data")), "{place}");
        assert_eq!(try_script(&mut session.clone(), "restore").is_ok(), place.is_empty(), "{place}");
        assert_eq!(try_script(&mut session, "heal all; 2000"), Ok(()));
        assert_eq!((newest(&session), session.backups()[0].status), (2, BackupStatus::Ready), "{place}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_deletion_does_not_reach_a_backup_that_is_cut_off() {
    let session = run("", "every = '1 s', keep = 1, server = 'S3'", "partition S3; 1500; delete a; 3000");
    assert_eq!(session.backups()[0].files.len(), 1);
}
