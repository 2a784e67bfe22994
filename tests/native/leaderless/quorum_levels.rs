//! R and W of single clients and operations.

use replicarium_engine::world::EventKind;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::{played, row, text};

const QUORUM: &str = "name = 'quorum'";

/// The sizes of the quorums that were reached after the start.
fn quorums(session: &Session) -> Vec<usize> {
    let events = session.events().iter().filter(|event| event.at > session.start());
    events
        .filter_map(
            |event| if let EventKind::QuorumReached { servers, .. } = event.kind { Some(servers.len()) } else { None },
        )
        .collect()
}

#[test]
fn an_operation_overrides_its_client_which_overrides_the_protocol() {
    let protocol = "name = 'quorum'\nreplication_factor = 5\n[[clients]]\nwrite_quorum = 'all'\nread_quorum = 1";
    let plan = [
        (100, "write = { file = 'notes.txt', text = 'a' }"),
        (400, "read = { file = 'notes.txt' }"),
        (700, "read = { file = 'notes.txt', read_quorum = 4 }"),
        (1_000, "delete = { file = 'notes.txt', write_quorum = 'majority' }"),
        (1_300, "write = { file = 'notes.txt', text = 'b', client = 'C2' }"),
        (1_600, "write = { file = 'wide.txt', text = 'c', copies = 6 }"),
        (1_900, "read = { file = 'wide.txt', read_quorum = 6 }"),
    ];
    assert_eq!(quorums(&played(6, protocol, &plan, 2_500)), [5, 1, 4, 3, 2, 6, 6]);
}

#[test]
fn a_write_to_one_replica_is_lost_with_it_and_breaks_no_promise() {
    let plan = [
        (0, "crash = 'S2'"),
        (0, "crash = 'S3'"),
        (100, "write = { file = 'notes.txt', text = 'a', via = 'S1', write_quorum = 1 }"),
        (400, "kill = 'S1'"),
    ];
    assert_eq!(row(&played(3, QUORUM, &plan, 1_500)).verdict, Verdict::LostAcknowledged);
}

#[test]
fn the_ledger_uses_the_smallest_read_quorum_of_any_client() {
    let plan = [(0, "crash = 'S2'"), (0, "crash = 'S3'")];
    assert_eq!(row(&played(3, QUORUM, &plan, 500)).verdict, Verdict::Unavailable);
    assert_eq!(row(&played(3, "name = 'quorum'\n[[clients]]\nread_quorum = 1", &plan, 500)).verdict, Verdict::AtRisk);
}

#[test]
fn impossible_levels_are_refused_with_their_place() {
    for (command, expected) in [
        ("read = { file = 'notes.txt', read_quorum = 4 }", "at[1].read.read_quorum: R = 4 is not between 1 and N = 3"),
        ("write = { file = 'b', text = '', copies = 2, write_quorum = 3 }", "W = 3 is not between 1 and N = 2"),
        ("delete = { file = 'notes.txt', acks = 1 }", "at[1].delete.acks: leaderless quorums have no acks"),
    ] {
        let error = Scenario::parse("test.toml", &text(5, QUORUM, &[(0, command)])).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}
