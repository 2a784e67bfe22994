//! When a leader may answer a read, and what it does with a repeated write.

use replicarium_engine::replication::raft::{AppendResult, ReadMode, Round, Settings, Snapshot};
use replicarium_engine::replication::{Answer, Observed as _, OperatorRequest, Version, WriteId};
use replicarium_engine::sim::OperationId;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{ack, follower, install, leader, new_leader, plain, reply, snapshot};
use crate::lab::{at, place, write};
use crate::{S2, S3};

fn with_lease() -> Settings {
    Settings { read_mode: ReadMode::Lease, ..plain() }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_waits_for_a_majority_in_a_round_that_began_after_it() {
    let mut leader = leader(5, plain());
    leader.request_read();
    for (follower, round) in [(S2, 2), (S2, 1), (S3, 1)] {
        leader.receive(follower, ack(1, round));
    }
    assert_eq!(leader.answers(), []);
    leader.receive(S3, ack(1, 2));
    assert_eq!(leader.answers(), [Answer::Found(None)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_waits_until_the_leader_has_committed_in_its_term() {
    for read_mode in [ReadMode::ReadIndex, ReadMode::Lease, ReadMode::Local] {
        let mut leader = new_leader(3, Settings { read_mode, ..plain() });
        leader.request_read();
        leader.receive(S2, ack(0, 2));
        assert_eq!(leader.answers(), [], "{read_mode:?}");
        leader.receive(S2, ack(1, 2));
        assert_eq!(leader.answers(), [Answer::Found(None)], "{read_mode:?}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_lease_begins_with_a_confirmed_round_and_ends_before_the_election_timeout() {
    let mut leader = new_leader(3, with_lease());
    leader.receive(S2, ack(1, 0));
    assert!(!leader.state.answers_reads(at(0)));
    leader.now = at(1_000);
    leader.ticks();
    let matched = AppendResult::Matched { index: 1, is_heartbeat: true };
    leader.receive(S2, reply(matched, Round { number: 2, began: at(1_000) }));
    assert_eq!([999, 1_000, 1_119, 1_120].map(|now| leader.state.answers_reads(at(now))), [false, true, true, false]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_transfer_ends_the_lease() {
    let mut leader = leader(3, with_lease());
    assert!(leader.state.answers_reads(at(0)));
    leader.operate(OperatorRequest::TransferTo(S2));
    assert!(!leader.state.answers_reads(at(0)));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_repeated_write_is_answered_only_once_it_is_committed() {
    let mut leader = leader(3, plain());
    leader.request(1, write(1));
    leader.request(1, write(1));
    assert_eq!(leader.answers(), []);
    leader.receive(S2, ack(2, 1));
    assert_eq!(leader.answers(), [Answer::Done { version: Version(1) }]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_in_the_snapshot_is_not_applied_again() {
    let mut leader = leader(3, Settings { snapshot_after: 1, ..plain() });
    leader.request(1, write(1));
    leader.receive(S2, ack(2, 1));
    leader.request(1, write(1));
    assert_eq!((leader.answers(), leader.terms()), (vec![Answer::Done { version: Version(1) }; 2], vec![]));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_that_the_snapshot_may_have_forgotten_is_not_applied_again() {
    let mut leader = follower(&[], plain());
    let forgotten = Some(WriteId { operation: OperationId(5), attempt: 0 });
    leader.receive(S2, install(1, Snapshot { forgotten, ..snapshot(place(1, 3)) }));
    leader.wins_election();
    leader.request(4, write(4));
    assert_eq!((leader.answers(), leader.terms()), (vec![Answer::NotConfirmed], vec![2]));
}
