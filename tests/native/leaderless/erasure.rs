//! Erasure coding.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::client::content_bytes;
use replicarium_engine::sim::{ClientId, Content, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, FileRequest, OutcomeView, Placement, ReadFrom};
use replicarium_session::Session;

use super::{FILE, played, row};

const ERASURE: &str = "name = \"erasure\"";

fn ask(session: &mut Session, server: u16, request: FileRequest) {
    session
        .apply(Command::ByClient { client: ClientId(1), via: Some(ServerId(server)), request })
        .expect("a client can ask");
}

fn write(session: &mut Session, bytes: &[u8]) {
    ask(
        session,
        1,
        FileRequest::Write { file: FILE.to_owned(), content: Content::new(bytes), placement: Placement::EveryServer },
    );
}

fn read(session: &mut Session, server: u16) -> Option<Vec<u8>> {
    ask(session, server, FileRequest::Read { file: FILE.to_owned(), from: ReadFrom::Primary });
    session.advance(session.now() + Span::from_millis(900));
    let OutcomeView::Ok { content, .. } = session.view().operations.pop()?.outcome else { return None };
    content.map(Vec::from)
}

#[test]
fn any_two_servers_can_fail_but_no_three() {
    let mut written = played(6, ERASURE, &[], 0);
    let photo = content_bytes(7, 100_001);
    write(&mut written, &photo);
    written.advance(written.now() + Span::from_millis(500));
    assert_eq!(written.metrics().stored_bytes, 6 * 25_002);
    for killed in (0_u8..64).filter(|killed| matches!(killed.count_ones(), 2 | 3)) {
        let mut session = written.clone();
        let (dead, alive): (Vec<u16>, Vec<u16>) = (1..=6).partition(|server| killed >> (server - 1) & 1 == 1);
        for server in &dead {
            session.apply(Command::Kill { server: ServerId(*server) }).expect("it is up");
        }
        let expected =
            if dead.len() == 2 { (Verdict::AtRisk, Some(photo.clone())) } else { (Verdict::LostAcknowledged, None) };
        assert!((row(&session).verdict, read(&mut session, alive[0])) == expected, "{dead:?}");
    }
}

/// All servers lose power at each moment of an overwrite in turn.
#[test]
fn an_interrupted_overwrite_leaves_the_old_or_the_new_file() {
    let before = played(6, ERASURE, &[], 0);
    let mut found = Vec::new();
    // The request has arrived by then.
    for milliseconds in (21..180).step_by(3) {
        let mut session = before.clone();
        write(&mut session, b"the later version");
        session.advance(session.now() + Span::from_millis(milliseconds));
        for server in (1..=6).map(ServerId) {
            session
                .apply(Command::Crash { server })
                .and_then(|_| session.apply(Command::Restart { server }))
                .expect("it is up");
        }
        session.advance(session.now() + Span::from_millis(1_000));
        found.push(read(&mut session, 6).map(String::from_utf8).expect("there is a file").expect("it is text"));
        assert_eq!(session.violations(), []);
    }
    found.dedup();
    assert_eq!(found, ["the first version", "the later version"]);
}

#[test]
fn a_spare_takes_over_from_a_killed_server_but_not_from_a_crashed_one() {
    for fault in ["kill", "crash"] {
        let holder = row(&played(7, ERASURE, &[], 0)).copies[0].0;
        let session = played(7, ERASURE, &[(0, &format!("{fault} = \"{holder}\""))], 2_000);
        let copies = row(&session).copies;
        assert_eq!(copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count(), 6);
        assert_eq!(copies.iter().any(|(server, _)| *server == holder), fault == "crash", "{copies:?}");
        assert_eq!(session.metrics().repairs.time.count, u64::from(fault == "kill"));
    }
}

#[test]
fn a_scrub_finds_a_corrupt_shard_that_is_never_read() {
    let plan = [(0, "rot = { server = \"S6\", file = \"notes.txt\" }"), (500, "policy = { scrub_every = \"100 ms\" }")];
    let health = |until| row(&played(6, ERASURE, &plan, until)).copies[5].1;
    assert_eq!([health(490), health(1_000)], [CopyHealth::Corrupt, CopyHealth::Fresh]);
}

#[test]
fn a_replaced_server_that_returns_is_a_spare_for_the_next_one() {
    let holders: Vec<ServerId> = row(&played(7, ERASURE, &[], 0)).copies.iter().map(|(server, _)| *server).collect();
    let commands =
        [("kill", 0), ("kill", 1), ("restart", 0)].map(|(verb, place)| format!("{verb} = \"{}\"", holders[place]));
    let plan: Vec<(u64, &str)> = [0, 2_000, 4_000].into_iter().zip(commands.iter().map(String::as_str)).collect();
    let fresh = |until| {
        row(&played(7, ERASURE, &plan, until)).copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count()
    };
    assert_eq!([fresh(3_900), fresh(5_500)], [5, 6]);
}
