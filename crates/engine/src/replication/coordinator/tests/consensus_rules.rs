//! Each safety rule of the coordinator's consensus, on one node that gets exactly the messages for which the rule
//! exists.

use std::sync::Arc;

use crate::replication::ConsensusMessage::{Accepted, Decide, Outdated, RequestVote, Vote};
use crate::replication::coordinator::consensus::Consensus;
use crate::replication::coordinator::{CoordinatorEffect, CoordinatorOut};
use crate::replication::{ConsensusMessage, ControlMessage, Decisions};
use crate::sim::{CoordinatorId, Span, Time};

/// Longer than any election timeout.
const SILENCE: Span = Span::from_millis(500);

struct Node {
    consensus: Consensus,
    now: Time,
}

impl Node {
    /// Node 1 leads term 1, and the others follow it.
    fn started(id: u8, node_count: u8) -> Self {
        let mut node = Self { consensus: Consensus::new(CoordinatorId(id), node_count), now: Time::ZERO };
        node.restart();
        node
    }

    /// Node 2, which asks for votes in term 2.
    fn candidate(node_count: u8) -> Self {
        let mut node = Self::started(2, node_count);
        node.campaign();
        node
    }

    fn restart(&mut self) {
        self.consensus.on_start(self.now, &mut CoordinatorOut::default());
    }

    fn wait(&mut self) {
        self.now = self.now + SILENCE;
    }

    fn campaign(&mut self) {
        self.wait();
        self.consensus.on_timer(self.now, &mut CoordinatorOut::default());
    }

    fn propose(&mut self, number: u64) {
        self.consensus.propose(decisions(number), &mut CoordinatorOut::default());
    }

    /// Returns its replies.
    fn receive(&mut self, from: u8, message: ConsensusMessage) -> Vec<ConsensusMessage> {
        let mut out = CoordinatorOut::default();
        self.consensus.on_message(self.now, CoordinatorId(from), message, &mut out);
        let reply = |effect| match effect {
            CoordinatorEffect::Send { message: ControlMessage::Consensus(message), .. } => Some(message),
            _ => None,
        };
        out.effects.into_iter().filter_map(reply).collect()
    }

    /// The numbers of the last accepted and the last committed decision.
    fn numbers(&self) -> (u64, u64) {
        (self.consensus.accepted().number, self.consensus.decided().number)
    }
}

fn decisions(number: u64) -> Arc<Decisions> {
    Arc::new(Decisions { number, ..Decisions::default() })
}

fn decide(term: u64, number: u64, decided: u64) -> ConsensusMessage {
    Decide { term, decisions: decisions(number), decided }
}

/// The leader may have committed the later one because this node accepted it.
#[test]
fn an_older_decision_that_arrives_late_does_not_replace_a_later_one() {
    let mut node = Node::started(2, 3);
    node.receive(1, decide(1, 2, 0));
    assert_eq!(node.receive(1, decide(1, 1, 0)), [Accepted { term: 1, number: 2 }]);
    assert_eq!(node.numbers(), (2, 0));
}

#[test]
fn a_new_leader_replaces_what_the_old_one_never_committed() {
    let mut node = Node::started(2, 3);
    node.receive(1, decide(1, 5, 0));
    assert_eq!(node.receive(3, decide(2, 3, 0)), [Accepted { term: 2, number: 3 }]);
    assert_eq!(node.numbers(), (3, 0));
}

#[test]
fn a_follower_commits_a_decision_only_when_the_leader_has() {
    let mut node = Node::started(2, 3);
    node.receive(1, decide(1, 2, 1));
    assert_eq!(node.numbers(), (2, 0));
    node.receive(1, decide(1, 2, 2));
    assert_eq!(node.numbers(), (2, 2));
}

#[test]
fn a_decision_of_an_earlier_term_is_refused() {
    let mut node = Node::started(2, 3);
    node.receive(3, decide(2, 1, 0));
    assert_eq!(node.receive(1, decide(1, 7, 7)), [Outdated { term: 2 }]);
    assert_eq!(node.numbers(), (1, 0));
}

#[test]
fn a_leader_steps_down_when_it_hears_of_a_later_term() {
    let mut node = Node::started(1, 3);
    node.receive(2, Outdated { term: 2 });
    assert_eq!((node.consensus.leads(), node.consensus.term()), (false, 2));
}

#[test]
fn a_node_votes_for_one_candidate_in_a_term_even_across_a_restart() {
    let request = |term| RequestVote { term, accepted: (0, 0) };
    let mut node = Node::started(2, 3);
    assert_eq!(node.receive(3, request(2)), [Vote { term: 2 }]);
    assert_eq!(node.receive(1, request(2)), []);
    node.restart();
    node.wait();
    assert_eq!(node.receive(1, request(2)), []);
    assert_eq!(node.receive(3, request(2)), [Vote { term: 2 }], "the first vote may have been lost");
    node.wait();
    assert_eq!(node.receive(1, request(3)), [Vote { term: 3 }]);
}

#[test]
fn a_candidate_has_voted_for_itself() {
    let mut node = Node::candidate(3);
    assert_eq!(node.receive(3, RequestVote { term: 2, accepted: (0, 0) }), []);
}

/// The term of the last accepted decision counts first, then its number.
#[test]
fn a_node_votes_only_for_a_candidate_that_is_at_least_as_up_to_date() {
    for (accepted, gets_vote) in [((1, 9), false), ((2, 4), false), ((2, 5), true), ((3, 1), true)] {
        let mut node = Node::started(2, 3);
        node.receive(1, decide(2, 5, 0));
        node.wait();
        let replies = node.receive(3, RequestVote { term: 4, accepted });
        assert_eq!(replies.contains(&Vote { term: 4 }), gets_vote, "{accepted:?}");
    }
}

/// The leader grants read leases for as long as it can count on the nodes that confirmed it.
#[test]
fn a_restarted_node_waits_for_its_leader_before_it_votes() {
    let request = || RequestVote { term: 2, accepted: (1, 0) };
    let mut node = Node::started(2, 3);
    node.receive(1, decide(1, 0, 0));
    node.restart();
    assert_eq!(node.receive(3, request()), []);
    node.wait();
    assert_eq!(node.receive(3, request()), [Vote { term: 2 }]);
}

#[test]
fn a_candidate_needs_the_votes_of_a_majority_in_its_own_term() {
    let mut node = Node::candidate(5);
    for (from, term) in [(3, 2), (3, 2), (4, 1)] {
        node.receive(from, Vote { term });
        assert!(!node.consensus.leads(), "after the vote of node {from} in term {term}");
    }
    node.receive(4, Vote { term: 2 });
    assert!(node.consensus.leads());
}

#[test]
fn a_candidate_follows_the_leader_of_its_term() {
    let mut node = Node::candidate(3);
    node.receive(3, decide(2, 1, 0));
    node.receive(1, Vote { term: 2 });
    assert!(!node.consensus.leads());
}

#[test]
fn a_decision_is_committed_once_a_majority_has_accepted_it() {
    let mut node = Node::started(1, 5);
    node.propose(1);
    node.propose(2);
    // The last reply of node 2 arrives out of order, and must not undo its earlier ones.
    for (from, number) in [(2, 2), (2, 2), (3, 1), (2, 1)] {
        node.receive(from, Accepted { term: 1, number });
        assert_eq!(node.numbers(), (2, 0), "after node {from} accepted decision {number}");
    }
    node.receive(3, Accepted { term: 1, number: 2 });
    assert_eq!(node.numbers(), (2, 2));
}

/// Raft, §3.6.2.
#[test]
fn a_leader_commits_an_inherited_decision_only_after_proposing_it_in_its_own_term() {
    let mut node = Node::started(2, 3);
    node.receive(1, decide(1, 1, 0));
    node.campaign();
    node.receive(3, Vote { term: 2 });
    node.receive(3, Accepted { term: 2, number: 1 });
    assert_eq!((node.consensus.leads(), node.numbers()), (true, (1, 0)));
    node.consensus.propose_again(&mut CoordinatorOut::default());
    assert_eq!(node.numbers(), (1, 1));
}
