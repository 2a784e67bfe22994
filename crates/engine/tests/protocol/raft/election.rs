//! Who gets a vote, which votes count, and when a server campaigns.

use replicarium_engine::replication::ConsensusRole::{Candidate, Follower, Leader, Learner, PreCandidate};
use replicarium_engine::replication::Epoch;
use replicarium_engine::replication::raft::Campaign::{Election, PreVote, Transfer};
use replicarium_engine::replication::raft::{Message, Operation, ReadMode, Rpc, Settings, Timer};
use replicarium_engine::sim::ServerId;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{Server, append, first_entry, follower, leader, message, plain, request_vote, server, vote, voters};
use crate::lab::{S4, at, place};
use crate::{S1, S2, S3};

fn grants(voter: &mut Server, candidate: ServerId, request: Message) -> bool {
    voter.sent.clear();
    voter.receive(candidate, request);
    match voter.rpcs(candidate)[..] {
        [Rpc::Vote { is_granted, .. }] => is_granted,
        ref other => panic!("the reply is {other:?}"),
    }
}

fn with_pre_vote() -> Settings {
    Settings { pre_vote: true, ..plain() }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_votes_once_in_a_term_even_across_a_restart() {
    let mut voter = server(3, plain());
    assert!(grants(&mut voter, S2, request_vote(1, Election, place(0, 0))));
    voter.restart();
    assert!(!grants(&mut voter, S3, request_vote(1, Election, place(0, 0))));
    assert!(grants(&mut voter, S3, request_vote(2, Election, place(0, 0))));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_candidate_of_an_earlier_term_gets_no_vote() {
    assert!(!grants(&mut follower(&[2], plain()), S3, request_vote(1, Election, place(2, 1))));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_shorter_log_of_the_same_term_gets_no_vote() {
    let mut voter = follower(&[1, 1], plain());
    assert!(!grants(&mut voter, S3, request_vote(2, Election, place(1, 1))));
    assert!(grants(&mut voter, S3, request_vote(2, Election, place(1, 2))));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_request_for_another_disk_gets_no_vote() {
    let request = message(1, Rpc::RequestVote { campaign: Election, last: place(0, 0), voter_disk: 2 });
    assert!(!grants(&mut server(3, plain()), S2, request));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_pre_vote_is_refused_while_there_is_a_leader_and_changes_nothing_afterwards() {
    let request = || request_vote(2, PreVote, place(1, 1));
    assert!(!grants(&mut leader(3, plain()), S3, request()));
    let mut voter = follower(&[1], plain());
    voter.now = at(149);
    assert!(!grants(&mut voter, S3, request()));
    voter.now = at(150);
    assert!(grants(&mut voter, S3, request()));
    assert_eq!((voter.raft().term, voter.raft().voted_for), (Epoch(1), None));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_clock_that_was_set_back_does_not_block_elections() {
    let mut voter = server(3, plain());
    voter.now = at(5_000);
    voter.receive(S2, append(1, place(0, 0), &[], 0));
    voter.now = at(1_000);
    assert!(grants(&mut voter, S3, request_vote(2, PreVote, place(0, 0))));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_lease_is_protected_across_a_restart_but_not_from_a_transfer() {
    let mut voter = follower(&[1], Settings { read_mode: ReadMode::Lease, ..plain() });
    voter.restart();
    assert!(!grants(&mut voter, S3, request_vote(2, Election, place(1, 1))));
    assert_eq!(voter.raft().term, Epoch(1));
    assert!(grants(&mut voter, S3, request_vote(2, Transfer, place(1, 1))));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_candidate_asks_for_votes_once_its_own_vote_of_that_term_is_on_disk() {
    let mut candidate = server(3, plain());
    candidate.has_slow_disk = true;
    candidate.times_out();
    candidate.times_out();
    candidate.sync_one();
    assert_eq!(candidate.take(S2), []);
    candidate.sync_one();
    assert_eq!(candidate.take(S2), [request_vote(2, Election, place(0, 0))]);
    assert_eq!((candidate.disk.term, candidate.disk.voted_for), (Epoch(2), Some(S1)));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_candidate_that_hears_the_leader_of_its_term_gives_up_but_keeps_its_vote() {
    let mut candidate = server(3, plain());
    candidate.has_slow_disk = true;
    candidate.times_out();
    candidate.receive(S2, append(1, place(0, 0), &[], 0));
    candidate.sync();
    assert_eq!(candidate.take(S3), []);
    for voter in [S2, S3] {
        candidate.receive(voter, vote(1, false));
    }
    assert_eq!((candidate.raft().role, candidate.raft().voted_for), (Follower, Some(S1)));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_candidate_needs_real_votes_from_more_than_half_of_the_voters() {
    let mut candidate = server(4, plain());
    candidate.times_out();
    candidate.receive(S2, vote(1, false));
    candidate.receive(S2, vote(1, false));
    assert_eq!(candidate.raft().votes, [S1, S2]);
    candidate.receive(S3, vote(1, true));
    candidate.receive(S4, Message { disk: 2, ..vote(1, false) });
    assert_eq!(candidate.raft().role, Candidate);
    candidate.receive(S3, vote(1, false));
    assert_eq!(candidate.raft().role, Leader);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_pre_candidate_counts_only_pre_votes_for_the_next_term() {
    let mut candidate = follower(&[1], with_pre_vote());
    candidate.times_out();
    candidate.receive(S2, vote(1, true));
    candidate.receive(S2, vote(1, false));
    assert_eq!((candidate.raft().role, candidate.raft().term), (PreCandidate, Epoch(1)));
    candidate.receive(S2, vote(2, true));
    assert_eq!((candidate.raft().role, candidate.raft().term), (Candidate, Epoch(2)));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_pre_candidate_that_votes_for_another_gives_up() {
    let mut candidate = follower(&[1], with_pre_vote());
    candidate.times_out();
    assert!(grants(&mut candidate, S3, request_vote(1, Election, place(1, 1))));
    candidate.receive(S2, vote(2, true));
    assert_eq!(candidate.raft().role, Follower);
}

#[wasm_bindgen_test(unsupported = test)]
fn only_the_latest_election_timer_counts() {
    let mut follower = follower(&[1], plain());
    follower.expire(|timer| *timer == Timer::Election(1));
    assert_eq!(follower.raft().role, Follower);
    follower.expire(|timer| matches!(timer, Timer::Election(_)));
    assert_eq!(follower.raft().role, Candidate);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leader_does_not_time_out() {
    let mut leader = leader(3, plain());
    let before = leader.raft();
    leader.times_out();
    assert_eq!(leader.raft(), before);
}

#[wasm_bindgen_test(unsupported = test)]
fn only_the_leader_of_the_current_term_can_order_an_election() {
    let mut follower = follower(&[2], plain());
    follower.receive(S3, message(1, Rpc::TimeoutNow));
    assert_eq!(follower.raft().role, Follower);
    follower.receive(S2, message(2, Rpc::TimeoutNow));
    assert_eq!(follower.raft().role, Candidate);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_removed_server_campaigns_only_until_its_removal_is_committed() {
    for (commit_index, role) in [(0, Candidate), (1, Learner)] {
        let mut removed = server(3, plain());
        removed.receive(S2, first_entry(1, Operation::Configuration(voters(&[S2, S3]))));
        removed.receive(S2, append(1, place(1, 1), &[], commit_index));
        removed.receive(S2, message(1, Rpc::TimeoutNow));
        removed.times_out();
        assert_eq!(removed.raft().role, role);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_first_server_does_not_campaign_at_once_after_a_restart() {
    let mut first = server(3, Settings { quick_start: true, ..plain() });
    assert_eq!(first.raft().role, Candidate);
    first.restart();
    assert_eq!((first.raft().role, first.raft().term), (Follower, Epoch(1)));
}
