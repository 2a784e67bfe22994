//! When a leader changes the voters, and when it hands over.

use replicarium_engine::replication::raft::{Message, Operation, Rpc, Settings};
use replicarium_engine::replication::{Answer, ConsensusRole, Epoch, OperatorRequest, Protocol as _};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{ack, first_entry, leader, new_leader, plain, server, voters};
use crate::lab::{S4, S5, write};
use crate::{S1, S2, S3};

#[wasm_bindgen_test(unsupported = test)]
fn learners_become_voters_once_they_have_caught_up_and_one_at_a_time() {
    let mut leader = leader(3, plain());
    leader.state.on_members(&[S1, S2, S3, S4, S5]);
    leader.ticks();
    leader.receive(S4, ack(0, 2));
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3]);
    for learner in [S4, S5] {
        leader.receive(learner, ack(1, 3));
    }
    leader.ticks();
    leader.receive(S5, ack(2, 4));
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3, S4]);
    for voter in [S2, S4] {
        leader.receive(voter, ack(2, 5));
    }
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3, S4, S5]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_learner_that_never_replied_has_not_caught_up_with_an_empty_log() {
    let mut leader = new_leader(3, Settings { no_op_on_election: false, ..plain() });
    leader.state.on_members(&[S1, S2, S3, S4]);
    leader.ticks();
    assert_eq!(leader.terms(), Vec::<u64>::new());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leader_commits_an_entry_of_its_term_before_it_changes_the_voters() {
    let mut leader = new_leader(3, Settings { no_op_on_election: false, ..plain() });
    leader.state.on_members(&[S1, S2]);
    leader.ticks();
    leader.ticks();
    assert_eq!((leader.terms(), leader.voters()), (vec![1], vec![S1, S2, S3]));
    leader.receive(S2, ack(1, 3));
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_voter_stays_while_the_others_would_have_no_active_majority() {
    let mut leader = leader(3, plain());
    for round in 2..10 {
        leader.ticks();
        leader.receive(S3, ack(1, round));
    }
    leader.state.on_members(&[S1, S2]);
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3]);
    leader.receive(S2, ack(1, 10));
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn only_a_reply_after_the_change_shows_that_a_voter_runs() {
    let mut leader = leader(3, plain());
    leader.receive(S3, ack(1, 1));
    leader.state.on_members(&[S1]);
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3]);
    leader.receive(S2, ack(1, 2));
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn only_a_reply_after_the_change_lets_a_learner_raise_the_majority() {
    let mut leader = leader(3, plain());
    leader.state.on_members(&[S1, S2, S3, S4]);
    leader.ticks();
    leader.receive(S4, ack(1, 2));
    leader.state.on_members(&[S1, S2, S4]);
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3]);
    leader.receive(S4, ack(1, 3));
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3, S4]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_disk_must_catch_up_by_itself_and_its_old_voter_is_removed_first() {
    let mut leader = leader(3, plain());
    leader.receive(S2, Message { disk: 2, ..ack(0, 1) });
    leader.receive(S2, ack(1, 1));
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3]);
    leader.receive(S2, Message { disk: 2, ..ack(1, 2) });
    leader.receive(S3, ack(1, 2));
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S3]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leaving_leader_hands_over_instead_of_removing_itself() {
    let mut leader = leader(3, plain());
    leader.state.on_members(&[S2, S3]);
    leader.ticks();
    for voter in [S2, S3] {
        leader.receive(voter, ack(1, 2));
    }
    leader.ticks();
    assert_eq!(leader.voters(), [S1, S2, S3]);
    assert!(leader.sent.iter().any(|(_, message)| message.rpc == Rpc::TimeoutNow));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_removed_leader_does_not_count_itself_and_steps_down_once_its_removal_is_committed() {
    let mut leader = server(3, plain());
    leader.receive(S2, first_entry(1, Operation::Configuration(voters(&[S2, S3]))));
    leader.wins_election();
    for (voter, role) in [(S2, ConsensusRole::Leader), (S3, ConsensusRole::Learner)] {
        leader.receive(voter, Message { term: Epoch(2), ..ack(2, 1) });
        assert_eq!(leader.raft().role, role);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_transfer_freezes_the_log_until_the_target_has_all_of_it() {
    let mut leader = leader(3, plain());
    leader.request(1, write(1));
    leader.operate(OperatorRequest::TransferTo(S2));
    leader.request(2, write(2));
    leader.state.on_members(&[S1, S2]);
    leader.ticks();
    assert_eq!((leader.answers(), leader.terms()), (vec![Answer::NotPrimary], vec![1, 1]));
    assert!(!leader.rpcs(S2).contains(&Rpc::TimeoutNow));
    leader.receive(S2, ack(2, 2));
    assert_eq!(leader.rpcs(S2), [Rpc::TimeoutNow]);
}

#[wasm_bindgen_test(unsupported = test)]
fn only_a_voter_can_take_over() {
    let mut leader = leader(3, plain());
    leader.operate(OperatorRequest::TransferTo(S4));
    leader.request(1, write(1));
    assert_eq!((leader.answers(), leader.terms()), (vec![], vec![1, 1]));
}
