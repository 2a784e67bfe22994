//! Leaderless quorums.

use std::sync::Arc;

use replicarium_consistency::{Answer, Level};
use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, EventKind};
use replicarium_scenario::{Scenario, command_from_text, command_text};
use replicarium_session::Session;

use super::{FILE, played, row};

const QUORUM: &str = "name = \"quorum\"";
const READ: &str = "read = { file = \"notes.txt\", via = \"S1\" }";

fn last_siblings(session: &Session) -> Vec<String> {
    let read = session.view().operations.pop().expect("there was a read").id;
    let text = |copy: replicarium_engine::replication::Copy| String::from_utf8(copy.content?.into()).ok();
    session.siblings(read).into_iter().filter_map(text).collect()
}

#[test]
fn a_blind_write_creates_a_sibling_and_a_write_after_a_read_replaces_both() {
    let plan = [
        (0, "write = { file = \"notes.txt\", text = \"mine\" }"),
        (200, "write = { file = \"notes.txt\", text = \"yours\", client = \"client 2\" }"),
        (400, READ),
        (600, "merge = \"notes.txt\""),
        (800, READ),
    ];
    let session = played(3, QUORUM, &plan, 550);
    assert_eq!(last_siblings(&session), ["mine", "yours"]);
    assert_eq!(
        row(&session).reason,
        "2 concurrent writes are kept as siblings on S1, S2 and S3. Reads survive the failure of any one server."
    );
    let session = played(3, QUORUM, &plan, 1_000);
    assert_eq!(last_siblings(&session), [""; 0]);
    assert_eq!(session.view().servers[2].copies[0].content.bytes(), b"mine\nyours");
}

/// The write has reached one replica. One read sees it, and a later one doesn't.
#[test]
fn overlapping_quorums_are_not_linearizable_and_the_contract_says_so() {
    let plan = [
        (0, "partition = [\"S1\"]"),
        (1, "heal = [\"S1\", \"client 1\"]"),
        (10, "write = { file = \"notes.txt\", text = \"two\", via = \"S1\" }"),
        (100, "heal = [\"S1\", \"S2\"]"),
        (110, READ),
        (200, "cut = [\"S1\", \"S2\"]"),
        (210, "read = { file = \"notes.txt\", via = \"S3\" }"),
    ];
    let session = played(3, "name = \"quorum\"\nread_repair = false\nanti_entropy_every = \"5 s\"", &plan, 400);
    assert_eq!(session.consistency().report.keys[0].holds(Level::Linearizable), Answer::No);
    assert!(!session.consistency_promise(FILE).is_linearizable);
    let sentences = session.view().contracts[0].sentences();
    assert!(
        sentences.iter().any(|sentence| sentence.contains("R + W > N does not make them linearizable")),
        "{sentences:?}"
    );
}

#[test]
fn a_new_server_takes_over_files_and_the_server_that_it_replaces_drops_them() {
    let mut session = played(3, QUORUM, &[], 0);
    let holders = |session: &Session| row(session).copies;
    let before = holders(&session);
    for _ in 0..3 {
        session.apply(Command::AddServer { zone: None }).expect("there is room");
    }
    session.apply(Command::RemoveServer { server: ServerId(1) }).expect("two others have the file");
    session.advance(session.now() + Span::from_millis(1_000));
    let after = holders(&session);
    assert!(
        after != before && after.len() == 3 && after.iter().all(|(_, health)| *health == CopyHealth::Fresh),
        "{after:?}"
    );
    assert_eq!(session.violations(), []);
}

#[test]
fn a_server_with_the_only_copy_of_a_write_is_not_removed() {
    let plan = [
        (0, "partition = [\"S1\"]"),
        (1, "heal = [\"S1\", \"client 1\"]"),
        (10, "write = { file = \"notes.txt\", text = \"two\", via = \"S1\" }"),
    ];
    let mut session = played(3, "name = \"quorum\"\nwrite_quorum = 1", &plan, 100);
    let refusal = |session: &mut Session| {
        session.apply(Command::RemoveServer { server: ServerId(1) }).expect_err("it is needed").to_string()
    };
    assert!(refusal(&mut session).contains("don't fit on 2 servers"));
    session.apply(Command::AddServer { zone: None }).expect("there is room");
    assert!(refusal(&mut session).starts_with("notes.txt would be lost without S1"));
    assert_eq!(row(&session).verdict, Verdict::Unavailable, "{}", row(&session).reason);
}

#[test]
fn anti_entropy_sends_only_the_file_that_differs() {
    let names: Vec<String> =
        (0..40).map(|number| format!("write = {{ file = \"{number}.txt\", size = \"1 kB\" }}")).collect();
    let mut plan: Vec<(u64, &str)> = names.iter().map(|write| (0, write.as_str())).collect();
    plan.extend([
        (500, "crash = \"S3\""),
        (510, "write = { file = \"7.txt\", text = \"new\", via = \"S1\" }"),
        (700, "restart = \"S3\""),
    ]);
    let session = played(3, "name = \"quorum\"\nhandoff_every = \"never\"\n[cluster.ring]\nshards = 1", &plan, 3_000);
    let repaired = |event: replicarium_engine::world::Event| match event.kind {
        EventKind::MessageSent { cargo, .. } if event.at > session.start() + Span::from_millis(700) => cargo.file,
        _ => None,
    };
    let mut files: Vec<&str> =
        session.events().iter().filter_map(repaired).map(|file| session.file_name(file)).collect();
    files.dedup();
    assert_eq!(files, ["7.txt"]);
    assert_eq!(session.check_settled(), []);
}

#[test]
fn commands_of_other_clients_round_trip_through_text_and_links() {
    let mut session = played(3, QUORUM, &[], 0);
    for text in [
        "write = { file = \"notes.txt\", text = \"a\", client = \"client 2\", via = \"S2\" }",
        "read = { file = \"notes.txt\", from = \"any\", client = \"client 2\" }",
        "merge = { file = \"notes.txt\", add = \"b\", client = \"client 1\" }",
        "delete = { file = \"notes.txt\", client = \"client 1\", via = \"S3\" }",
    ] {
        let command = command_from_text(text, 1).expect("it is a command");
        assert_eq!(command_text(&command).as_deref(), Some(text));
        session.apply(command).expect("the client exists");
        session.advance(session.now() + Span::from_millis(100));
    }
    let opened = Session::from_link(&session.to_link()).expect("it is a link");
    assert_eq!((opened.commands(), opened.ledger()), (session.commands(), session.ledger()));
}

const EXPIRING: &str = "name = \"quorum\"\ntombstone_lifetime = \"2 s\"";
const LOSE_ANSWERS: &str = "partition = { side = [\"client 1\"], direction = \"into\" }";
const DELETE: &str = "delete = { file = \"notes.txt\", via = \"S1\" }";

#[test]
fn an_unacknowledged_deletion_stays_a_deletion_when_its_tombstones_expire() {
    let plan = [(100, LOSE_ANSWERS), (200, DELETE), (600, "heal_all = true")];
    for until_ms in [1_500, 4_000] {
        let session = played(3, EXPIRING, &plan, until_ms);
        assert_eq!(row(&session).reason, "It was deleted, but the deletion was not acknowledged.");
        assert_eq!(session.check_settled(), []);
    }
}

#[test]
fn a_value_that_outlives_the_tombstones_of_an_unacknowledged_deletion_is_safe_again() {
    let plan = [
        (100, "crash = \"S3\""),
        (100, LOSE_ANSWERS),
        (200, DELETE),
        (600, "heal_all = true"),
        (3_000, "restart = \"S3\""),
    ];
    let session = played(3, EXPIRING, &plan, 6_000);
    assert_eq!((row(&session).verdict, session.check_settled()), (Verdict::Safe, vec![]));
}

#[test]
fn a_sibling_that_was_deleted_without_an_ack_is_not_lost_when_its_tombstone_expires() {
    let settings = format!("{EXPIRING}\nwrite_quorum = 1\nhandoff_every = \"never\"\nanti_entropy_every = \"never\"");
    let plan = [
        (0, "cut = [\"S1\", \"S3\"]"),
        (0, "cut = [\"S2\", \"S3\"]"),
        (10, "write = { file = \"notes.txt\", text = \"mine\", via = \"S1\" }"),
        (20, "write = { file = \"notes.txt\", text = \"yours\", client = \"client 2\", via = \"S3\" }"),
        (100, LOSE_ANSWERS),
        (200, DELETE),
        (600, "heal_all = true"),
    ];
    let row = row(&played(3, &settings, &plan, 4_000));
    assert_eq!(row.verdict, Verdict::AtRisk, "{}", row.reason);
}

/// S2, the only replica with the write, loses its disk. The fallback servers S1 and S3 still have the write.
#[test]
fn a_sloppy_quorum_promises_eventual_consistency_only_with_handoffs() {
    for (handoff_every, converges) in [("200 ms", true), ("never", false)] {
        let scenario = Scenario::by_slug("quorum-sloppy").expect("it is built in");
        let scenario = scenario.set("protocol.anti_entropy_every", "300 ms").expect("it is sound");
        let scenario = scenario.set("protocol.handoff_every", handoff_every).expect("it is sound");
        let mut session = Session::new(&Arc::new(scenario), 61);
        session.advance(session.start() + Span::from_millis(1_000));
        session.apply(Command::Wipe { server: ServerId(2) }).expect("it runs");
        session.advance(session.start() + Span::from_millis(10_000));
        let is_fresh = row(&session).copies.contains(&(ServerId(4), CopyHealth::Fresh));
        let promise = session.view().contracts[0].sentences().join(" ");
        assert_eq!((is_fresh, promise.contains("eventually consistent")), (converges, converges), "{promise}");
    }
}

#[test]
fn a_blocking_read_repair_keeps_the_next_read_from_going_back() {
    let plan = [
        (0, "partition = [\"S1\"]"),
        (1, "heal = [\"S1\", \"client 1\"]"),
        (10, "write = { file = \"notes.txt\", text = \"two\", via = \"S1\" }"),
        (100, "heal = [\"S1\", \"S2\"]"),
        (110, READ),
        (300, "cut = [\"S1\", \"S2\"]"),
        (310, "read = { file = \"notes.txt\", via = \"S3\" }"),
    ];
    for (is_blocking, expected) in [(false, Answer::No), (true, Answer::Yes)] {
        let protocol = format!(
            "{QUORUM}\nread_repair = false\nanti_entropy_every = \"5 s\"\n[policy]\nblocking_read_repair = {is_blocking}"
        );
        let session = played(3, &protocol, &plan, 480);
        assert_eq!(session.consistency().report.keys[0].holds(Level::Linearizable), expected);
        let sentences = session.view().contracts[0].sentences();
        assert_eq!(sentences.iter().any(|sentence| sentence.contains("majority are monotonic")), is_blocking);
    }
}

#[test]
fn a_replica_that_is_away_for_longer_than_the_hint_lifetime_stays_stale() {
    let write = "write = { file = \"notes.txt\", text = \"two\", via = \"S1\" }";
    let plan = [(0, "crash = \"S3\""), (10, write), (2_000, "restart = \"S3\"")];
    for (lifetime, expected) in [("1 s", CopyHealth::Stale), ("3 h", CopyHealth::Fresh)] {
        let protocol = format!(
            "{QUORUM}\nanti_entropy_every = \"never\"\ntombstone_lifetime = \"10 d\"\n[policy]\nhint_lifetime = \"{lifetime}\""
        );
        assert_eq!(row(&played(3, &protocol, &plan, 3_000)).copies[2], (ServerId(3), expected));
    }
}
