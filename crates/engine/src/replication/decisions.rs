//! The coordinator's decisions, and the consensus messages between its nodes.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Membership;
use crate::sim::GroupId;

/// All that the coordinator has decided.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Decisions {
    /// How many decisions were made.
    pub number: u64,
    /// The membership of each group.
    pub memberships: BTreeMap<GroupId, Arc<Membership>>,
}

/// A message between the nodes of a coordinator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsensusMessage {
    /// A candidate asks for a vote in this term.
    RequestVote {
        /// The term.
        term: u64,
        /// The term and the number of the last accepted decision.
        accepted: (u64, u64),
    },
    /// The sender grants its vote.
    Vote {
        /// The term.
        term: u64,
    },
    /// The leader's latest decision, which also serves as its heartbeat.
    Decide {
        /// The leader's term.
        term: u64,
        /// All decisions up to this one.
        decisions: Arc<Decisions>,
        /// The number of the last decision that a majority has.
        decided: u64,
    },
    /// The decision is on the sender's disk.
    Accepted {
        /// The leader's term.
        term: u64,
        /// The number of the decision.
        number: u64,
    },
    /// There is a newer term.
    Outdated {
        /// The newer term.
        term: u64,
    },
}
