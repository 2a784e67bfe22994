//! How the nodes of a coordinator decide together.
//!
//! A register that is written by majority: each decision carries the memberships of all groups, so that the
//! last one is all there is to know. Terms, votes and the rule that only a decision of the leader's own term
//! counts are those of Raft (Ongaro 2014, §3.4–3.6), with a log of length one.
//!
//! **Promises**: at most one leader per term; a decision that is made for good is known to every later
//! leader. **Does not promise** progress without a majority of the nodes. What a node has accepted is on its
//! disk at once: it is small, and it is not what this simulation is about.

use crate::replication::mutation::{Mutation, broken};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::CoordinatorOut;
use crate::replication::timing::DEFAULT_UNIT;
use crate::replication::{ConsensusMessage, ControlMessage, Decisions};
use crate::sim::{CoordinatorId, NodeId, Span, Time, mixed};

/// A node that hears no leader for so many units wants to lead, up to twice as long: how much longer is another draw for each
/// node and term, so that they don't split the votes for ever (Raft, §3.4).
const LEADER_SILENT_UNITS: u64 = 4;

/// A leader that a majority has confirmed within so many units is still the only one: the others hear it, and
/// don't vote for anyone else before [`LEADER_SILENT_UNITS`].
const CONFIRMED_UNITS: u64 = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
enum NodeRole {
    Follower,
    Candidate {
        votes: BTreeSet<CoordinatorId>,
    },
    /// For each other node the last decision that it accepted, and when this leader heard so.
    Leader {
        accepted_by: BTreeMap<CoordinatorId, (u64, Time)>,
    },
}

/// One node's part in deciding.
#[derive(Clone, Debug)]
pub(super) struct Consensus {
    id: CoordinatorId,
    node_count: u8,
    /// The unit of its timers.
    pub(super) unit: Span,
    /// Durable: the highest term, whom it voted for in it, the last accepted decision and the term of it.
    term: u64,
    voted_for: Option<CoordinatorId>,
    accepted_term: u64,
    accepted: Arc<Decisions>,
    decided: Arc<Decisions>,
    /// Volatile.
    role: NodeRole,
    heard_leader: Time,
    /// Whether it has heard a leader of its term: only then silence tells something.
    knows_leader: bool,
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
        }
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

    /// The last decision that this node knows a majority to have.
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

    /// The node starts; returns whether it leads from now on. At the very first start the first node does.
    pub(super) fn on_start(&mut self, now: Time, out: &mut CoordinatorOut) -> bool {
        self.role = NodeRole::Follower;
        self.heard_leader = now;
        let first_ever = self.term == 0;
        // Before it stopped it may have told a leader that it follows, and the leader may count on that.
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

    /// Time passed; returns whether it leads from now on.
    pub(super) fn on_timer(&mut self, now: Time, out: &mut CoordinatorOut) -> bool {
        if self.leads() {
            if self.node_count > 1 {
                self.propose_again(out);
            }
            return false;
        }
        now.since(self.heard_leader) > self.election_time_out() && self.campaign(now, out)
    }

    /// A message of another node arrived; returns whether it leads from now on.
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
        // A node that has cut itself off must not depose a leader that all others hear (Raft, §4.2.3).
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
                // An older decision of the same leader comes late: it has no news.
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
                    self.count();
                }
                false
            }
            ConsensusMessage::Outdated { .. } => false,
        }
    }

    /// How long the node waits for a leader in this term.
    fn election_time_out(&self) -> Span {
        let draw = mixed((self.term << 8) | u64::from(self.id.0));
        let least = self.unit.times(LEADER_SILENT_UNITS).as_micros().max(1);
        Span::from_micros(least + draw % least)
    }

    /// Whether this node leads, has no decision under way, and can't have been replaced: it knows all that is decided.
    pub(super) fn knows_all(&self, now: Time) -> bool {
        self.is_confirmed(now) && self.accepted.number == self.decided.number
    }

    /// The leader decides something new.
    pub(super) fn propose(&mut self, decisions: Arc<Decisions>, out: &mut CoordinatorOut) {
        debug_assert!(self.leads(), "only a leader decides");
        debug_assert!(decisions.number > self.accepted.number, "each decision comes after the last one");
        self.accepted = decisions;
        self.accepted_term = self.term;
        self.count();
        self.propose_again(out);
    }

    /// The leader sends its last decision to the others, again or for the first time.
    pub(super) fn propose_again(&mut self, out: &mut CoordinatorOut) {
        if !self.leads() {
            return;
        }
        self.accepted_term = self.term;
        self.count();
        let (term, decided) = (self.term, self.decided.number);
        for node in (1..=self.node_count).map(CoordinatorId).filter(|node| *node != self.id) {
            let decisions = Arc::clone(&self.accepted);
            send(node, ConsensusMessage::Decide { term, decisions, decided }, out);
        }
    }

    /// Wants to lead; returns whether its own vote is enough.
    fn campaign(&mut self, now: Time, out: &mut CoordinatorOut) -> bool {
        self.term += 1;
        self.voted_for = Some(self.id);
        self.heard_leader = now;
        if self.node_count == 1 {
            self.become_leader();
            return true;
        }
        self.role = NodeRole::Candidate { votes: BTreeSet::from([self.id]) };
        let (term, accepted) = (self.term, (self.accepted_term, self.accepted.number));
        for node in (1..=self.node_count).map(CoordinatorId).filter(|node| *node != self.id) {
            send(node, ConsensusMessage::RequestVote { term, accepted }, out);
        }
        false
    }

    fn become_leader(&mut self) {
        self.role = NodeRole::Leader { accepted_by: BTreeMap::new() };
        self.knows_leader = true;
        self.count();
    }

    /// Counts who has accepted the leader's last decision. Only one of its own term counts (Raft, §3.6.2).
    fn count(&mut self) {
        let NodeRole::Leader { accepted_by } = &self.role else { return };
        if self.accepted_term != self.term && self.node_count > 1 {
            return;
        }
        let number = self.accepted.number;
        let accepted = 1 + accepted_by.values().filter(|(last, _)| *last >= number).count();
        if accepted > usize::from(self.node_count) / 2 || broken(Mutation::DecideAlone) {
            debug_assert!(number >= self.decided.number, "what is decided for good is not taken back");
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
    fn a_leader_with_a_decision_under_way_does_not_know_all() {
        let mut out = CoordinatorOut::default();
        let mut consensus = Consensus::new(CoordinatorId(1), 3);
        assert!(consensus.on_start(Time::ZERO, &mut out), "the first node leads at first");
        let hears = |consensus: &mut Consensus, now: Time, number: u64| {
            let message = ConsensusMessage::Accepted { term: 1, number };
            consensus.on_message(now, CoordinatorId(2), message, &mut CoordinatorOut::default());
        };
        let now = Time::from_millis(10);
        hears(&mut consensus, now, 0);
        assert!(consensus.knows_all(now));
        consensus.propose(Arc::new(Decisions { number: 1, ..Decisions::default() }), &mut out);
        assert!(consensus.is_confirmed(now) && !consensus.knows_all(now), "decision 1 is on no other disk yet");
        hears(&mut consensus, now, 1);
        assert!(consensus.knows_all(now));
        let later = now + DEFAULT_UNIT.times(CONFIRMED_UNITS) + Span::from_millis(1);
        assert!(!consensus.knows_all(later), "another node may lead by now");
    }
}
