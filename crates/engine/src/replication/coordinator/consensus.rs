//! Consensus among the nodes of the coordinator.
//!
//! A register written by majority. Each decision carries the memberships of all groups, so the latest one is the whole
//! state. Terms, votes and the rule that a leader commits only decisions of its own term come from Raft (Ongaro 2014,
//! §3.4–3.6), with a log of length one.
//!
//! **Promises**: at most one leader per term, and every later leader knows each committed decision. **Does not
//! promise** progress without a majority of the nodes. An accepted decision is durable at once: it is small, and the
//! coordinator's disk is not the subject of this simulation.

use litemap::LiteMap;

use crate::replication::mutation::{Mutation, broken};
use std::collections::BTreeSet;
use std::sync::Arc;

use super::CoordinatorOut;
use crate::replication::timing::DEFAULT_UNIT;
use crate::replication::{ConsensusMessage, ControlMessage, Decisions};
use crate::sim::{CoordinatorId, NodeId, Span, Time, mixed};

/// The minimum election timeout, in units. Each node draws a timeout of up to twice this for each term, so that split
/// votes don't repeat forever (Raft, §3.4).
const LEADER_SILENT_UNITS: u64 = 4;

/// A leader that a majority has confirmed within this many units is still the only leader, since those nodes don't vote
/// for another before [`LEADER_SILENT_UNITS`].
const CONFIRMED_UNITS: u64 = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
enum NodeRole {
    Follower,
    Candidate {
        votes: BTreeSet<CoordinatorId>,
    },
    /// For each other node, the last decision it accepted and when its reply arrived.
    Leader {
        accepted_by: LiteMap<CoordinatorId, (u64, Time)>,
    },
}

/// One node's consensus state.
#[derive(Clone, Debug)]
pub(super) struct Consensus {
    id: CoordinatorId,
    node_count: u8,
    /// The unit of its timers.
    pub(super) unit: Span,
    /// Durable: the highest term, the vote in that term, and the last accepted decision with its term.
    term: u64,
    voted_for: Option<CoordinatorId>,
    accepted_term: u64,
    accepted: Arc<Decisions>,
    decided: Arc<Decisions>,
    /// Volatile.
    role: NodeRole,
    heard_leader: Time,
    /// Whether it has heard from a leader in its term. Only then does it ignore vote requests.
    knows_leader: bool,
    /// After a leader has resigned in favour of another node, this one starts no election before this time.
    campaigns_from: Time,
}

impl Consensus {
    pub(super) fn new(id: CoordinatorId, node_count: u8) -> Self {
        let nothing = Arc::new(Decisions::default());
        Self {
            id,
            node_count: node_count.max(1),
            unit: DEFAULT_UNIT,
            term: 0,
            voted_for: None,
            accepted_term: 0,
            accepted: Arc::clone(&nothing),
            decided: nothing,
            role: NodeRole::Follower,
            heard_leader: Time::ZERO,
            knows_leader: false,
            campaigns_from: Time::ZERO,
        }
    }

    pub(super) fn node_count(&self) -> usize {
        self.node_count.into()
    }

    pub(super) fn term(&self) -> u64 {
        self.term
    }

    pub(super) fn leads(&self) -> bool {
        matches!(self.role, NodeRole::Leader { .. })
    }

    /// The last decision that this node has accepted, whether a majority has it or not.
    pub(super) fn accepted(&self) -> &Arc<Decisions> {
        &self.accepted
    }

    /// The last decision that this node knows to be committed.
    pub(super) fn decided(&self) -> &Arc<Decisions> {
        &self.decided
    }

    /// Whether no other node can lead at this moment.
    pub(super) fn is_confirmed(&self, now: Time) -> bool {
        let NodeRole::Leader { accepted_by } = &self.role else { return false };
        let fresh =
            accepted_by.values().filter(|(_, heard)| now.since(*heard) <= self.unit.times(CONFIRMED_UNITS)).count();
        1 + fresh > usize::from(self.node_count) / 2
    }

    /// Starts the node and returns whether it became leader. On the very first start, node 1 does.
    pub(super) fn on_start(&mut self, now: Time, out: &mut CoordinatorOut) -> bool {
        self.role = NodeRole::Follower;
        self.heard_leader = now;
        let first_ever = self.term == 0;
        // Before it stopped it may have confirmed a leader, which may still rely on that.
        self.knows_leader = !first_ever;
        if first_ever {
            self.term = 1;
            self.voted_for = Some(CoordinatorId(1));
            if self.id == CoordinatorId(1) {
                self.become_leader();
                return true;
            }
            return false;
        }
        self.node_count == 1 && self.campaign(now, out)
    }

    /// Handles a tick. Returns whether this node became leader.
    pub(super) fn on_timer(&mut self, now: Time, out: &mut CoordinatorOut) -> bool {
        if self.leads() {
            if self.node_count > 1 {
                self.propose_again(out);
            }
            return false;
        }
        if now < self.campaigns_from || now.since(self.heard_leader) <= self.election_timeout() {
            return false;
        }
        self.campaign(now, out)
    }

    /// Stops leading, and asks the other nodes to leave the next election to `successor`.
    pub(super) fn resign(&mut self, now: Time, successor: CoordinatorId, out: &mut CoordinatorOut) {
        self.role = NodeRole::Follower;
        self.knows_leader = false;
        self.postpone_campaign(now);
        for node in (1..=self.node_count).map(CoordinatorId).filter(|node| ![self.id, successor].contains(node)) {
            out.send(NodeId::Coordinator(node), None, ControlMessage::Resigned);
        }
    }

    /// Starts no election until any other node's election timeout has expired.
    pub(super) fn postpone_campaign(&mut self, now: Time) {
        self.campaigns_from = now + self.unit.times(3 * LEADER_SILENT_UNITS);
    }

    /// Handles a message from another node. Returns whether this node became leader.
    pub(super) fn on_message(
        &mut self,
        now: Time,
        from: CoordinatorId,
        message: ConsensusMessage,
        out: &mut CoordinatorOut,
    ) -> bool {
        let (ConsensusMessage::RequestVote { term, .. }
        | ConsensusMessage::Vote { term }
        | ConsensusMessage::Decide { term, .. }
        | ConsensusMessage::Accepted { term, .. }
        | ConsensusMessage::Outdated { term }) = message;
        // A node that was partitioned must not depose a leader that the others still hear (Raft, §4.2.3).
        let hears_leader = now.since(self.heard_leader) < self.unit.times(LEADER_SILENT_UNITS) || self.leads();
        if matches!(message, ConsensusMessage::RequestVote { .. }) && self.knows_leader && hears_leader {
            return false;
        }
        if term > self.term {
            self.knows_leader = false;
            self.term = term;
            self.voted_for = None;
            self.role = NodeRole::Follower;
        } else if term < self.term {
            send(from, ConsensusMessage::Outdated { term: self.term }, out);
            return false;
        }
        match message {
            ConsensusMessage::RequestVote { term, accepted } => {
                let free = self.voted_for.is_none_or(|voted| voted == from);
                if free && accepted >= (self.accepted_term, self.accepted.number) {
                    self.voted_for = Some(from);
                    self.heard_leader = now;
                    send(from, ConsensusMessage::Vote { term }, out);
                }
                false
            }
            ConsensusMessage::Vote { .. } => {
                let NodeRole::Candidate { votes } = &mut self.role else { return false };
                votes.insert(from);
                let elected = votes.len() > usize::from(self.node_count) / 2;
                if elected {
                    self.become_leader();
                }
                elected
            }
            ConsensusMessage::Decide { term, decisions, decided } => {
                self.role = NodeRole::Follower;
                self.heard_leader = now;
                self.knows_leader = true;
                // Ignore an older decision of the same leader that arrives late.
                if self.accepted_term < term || self.accepted.number <= decisions.number {
                    self.accepted_term = term;
                    self.accepted = decisions;
                }
                let number = self.accepted.number;
                if decided == number {
                    self.decided = Arc::clone(&self.accepted);
                }
                send(from, ConsensusMessage::Accepted { term, number }, out);
                false
            }
            ConsensusMessage::Accepted { number, .. } => {
                if let NodeRole::Leader { accepted_by } = &mut self.role {
                    let last = accepted_by.entry(from).or_insert((0, now));
                    *last = (number.max(last.0), now);
                    self.try_commit();
                }
                false
            }
            ConsensusMessage::Outdated { .. } => false,
        }
    }

    /// How long the node waits for a leader in this term.
    fn election_timeout(&self) -> Span {
        let draw = mixed((self.term << 8) | u64::from(self.id.0));
        let least = self.unit.times(LEADER_SILENT_UNITS).as_micros().max(1);
        Span::from_micros(least + draw % least)
    }

    /// Whether this node is the confirmed leader and has no uncommitted decision, so that its state is up to date.
    pub(super) fn is_up_to_date_leader(&self, now: Time) -> bool {
        self.is_confirmed(now) && self.accepted.number == self.decided.number
    }

    /// Proposes a new decision as the leader.
    pub(super) fn propose(&mut self, decisions: Arc<Decisions>, out: &mut CoordinatorOut) {
        debug_assert!(self.leads(), "only a leader decides");
        debug_assert!(decisions.number > self.accepted.number, "each decision comes after the last one");
        self.accepted = decisions;
        self.accepted_term = self.term;
        self.try_commit();
        self.propose_again(out);
    }

    /// The leader sends its last decision to the others, again or for the first time.
    pub(super) fn propose_again(&mut self, out: &mut CoordinatorOut) {
        if !self.leads() {
            return;
        }
        self.accepted_term = self.term;
        self.try_commit();
        let term = self.term;
        let decided = self.decided.number;
        for node in (1..=self.node_count).map(CoordinatorId).filter(|node| *node != self.id) {
            let decisions = Arc::clone(&self.accepted);
            send(node, ConsensusMessage::Decide { term, decisions, decided }, out);
        }
    }

    /// Starts an election. Returns whether its own vote is enough to win.
    fn campaign(&mut self, now: Time, out: &mut CoordinatorOut) -> bool {
        self.term += 1;
        self.voted_for = Some(self.id);
        self.heard_leader = now;
        if self.node_count == 1 {
            self.become_leader();
            return true;
        }
        self.role = NodeRole::Candidate { votes: BTreeSet::from([self.id]) };
        let term = self.term;
        let accepted = (self.accepted_term, self.accepted.number);
        for node in (1..=self.node_count).map(CoordinatorId).filter(|node| *node != self.id) {
            send(node, ConsensusMessage::RequestVote { term, accepted }, out);
        }
        false
    }

    fn become_leader(&mut self) {
        self.role = NodeRole::Leader { accepted_by: LiteMap::new() };
        self.knows_leader = true;
        self.try_commit();
    }

    /// Commits the last decision if a majority has accepted it and it is from the leader's own term (Raft, §3.6.2).
    fn try_commit(&mut self) {
        let NodeRole::Leader { accepted_by } = &self.role else { return };
        if self.accepted_term != self.term && self.node_count > 1 {
            return;
        }
        let number = self.accepted.number;
        let accepted = 1 + accepted_by.values().filter(|(last, _)| *last >= number).count();
        if accepted > usize::from(self.node_count) / 2 || broken(Mutation::DecideAlone) {
            debug_assert!(number >= self.decided.number, "a committed decision is never undone");
            self.decided = Arc::clone(&self.accepted);
        }
    }
}

fn send(to: CoordinatorId, message: ConsensusMessage, out: &mut CoordinatorOut) {
    out.send(NodeId::Coordinator(to), None, ControlMessage::Consensus(message));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_with_an_uncommitted_decision_is_not_up_to_date() {
        let mut out = CoordinatorOut::default();
        let mut consensus = Consensus::new(CoordinatorId(1), 3);
        assert!(consensus.on_start(Time::ZERO, &mut out), "the first node leads at first");
        let hears = |consensus: &mut Consensus, now: Time, number: u64| {
            let message = ConsensusMessage::Accepted { term: 1, number };
            consensus.on_message(now, CoordinatorId(2), message, &mut CoordinatorOut::default());
        };
        let now = Time::from_millis(10);
        hears(&mut consensus, now, 0);
        assert!(consensus.is_up_to_date_leader(now));
        consensus.propose(Arc::new(Decisions { number: 1, ..Decisions::default() }), &mut out);
        assert!(
            consensus.is_confirmed(now) && !consensus.is_up_to_date_leader(now),
            "decision 1 is on no other disk yet"
        );
        hears(&mut consensus, now, 1);
        assert!(consensus.is_up_to_date_leader(now));
        let later = now + DEFAULT_UNIT.times(CONFIRMED_UNITS) + Span::from_millis(1);
        assert!(!consensus.is_up_to_date_leader(later), "another node may lead by now");
    }
}
