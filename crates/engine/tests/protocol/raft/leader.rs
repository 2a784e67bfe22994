//! Which acks a leader counts, and when it commits.

use replicarium_engine::replication::raft::{AppendResult, Message, Rpc, Settings};
use replicarium_engine::replication::{Answer, ConsensusRole, Version};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{ack, leader, message, plain, reply, round};
use crate::lab::{place, write};
use crate::{S2, S3};

/// A follower with an empty log refuses what follows an index.
fn mismatch(previous_index: u64, round_number: u64) -> Message {
    reply(AppendResult::Mismatch { previous_index, hint: place(0, 0) }, round(round_number))
}

#[wasm_bindgen_test(unsupported = test)]
fn half_of_the_voters_commit_nothing() {
    let mut leader = leader(4, plain());
    leader.request(1, write(1));
    leader.receive(S2, ack(2, 1));
    assert_eq!(leader.raft().commit_index, 1);
    leader.receive(S3, ack(2, 1));
    assert_eq!(leader.raft().commit_index, 2);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leader_commits_and_answers_only_what_its_own_disk_has() {
    let mut leader = leader(3, plain());
    leader.has_slow_disk = true;
    leader.request(1, write(1));
    leader.request(2, write(2));
    leader.receive(S2, ack(3, 1));
    leader.receive(S3, ack(3, 1));
    leader.sync_one();
    assert_eq!((leader.raft().commit_index, leader.answers()), (2, vec![Answer::Done { version: Version(1) }]));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_late_ack_takes_nothing_back() {
    let mut leader = leader(5, plain());
    leader.request(1, write(1));
    for (follower, index) in [(S2, 2), (S2, 1), (S3, 2)] {
        leader.receive(follower, ack(index, 1));
    }
    assert_eq!(leader.raft().commit_index, 2);
}

#[wasm_bindgen_test(unsupported = test)]
fn an_ack_of_a_new_disk_does_not_count_for_the_old_one() {
    let mut leader = leader(3, plain());
    leader.request(1, write(1));
    leader.receive(S2, Message { disk: 2, ..ack(2, 1) });
    assert_eq!(leader.raft().commit_index, 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_mismatch_takes_back_earlier_acks() {
    let mut leader = leader(5, plain());
    leader.request(1, write(1));
    leader.receive(S2, ack(2, 1));
    leader.receive(S2, mismatch(2, 1));
    leader.receive(S3, ack(2, 1));
    assert_eq!(leader.raft().commit_index, 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_late_or_repeated_mismatch_is_ignored() {
    let mut leader = leader(3, plain());
    leader.receive(S2, ack(1, 2));
    for (round_number, messages) in [(1, 0), (2, 1), (2, 0)] {
        leader.receive(S2, mismatch(1, round_number));
        assert_eq!(leader.take(S2).len(), messages);
    }
}

/// Such an ack comes from an earlier term, so it needs that rule to be off.
#[wasm_bindgen_test(unsupported = test)]
fn an_ack_beyond_the_log_does_not_count_for_later_entries() {
    let mut leader = leader(3, Settings { ignore_stale_replies: false, ..plain() });
    leader.receive(S2, ack(5, 1));
    leader.request(1, write(1));
    assert_eq!(leader.raft().commit_index, 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leader_that_hears_of_a_later_term_steps_down_and_refuses_its_reads() {
    let mut leader = leader(3, plain());
    leader.request_read();
    leader.receive(S2, message(2, Rpc::StaleTerm));
    assert_eq!((leader.raft().role, leader.answers()), (ConsensusRole::Follower, vec![Answer::NotPrimary]));
}
