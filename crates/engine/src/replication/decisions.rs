//! What the coordinator decides, and how its nodes tell one another.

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

/// What the nodes of a coordinator tell one another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsensusMessage {
    /// I want to lead this term; this is the last decision that I have accepted.
    RequestVote {
        /// The term.
        term: u64,
        /// The term and the number of the last accepted decision.
        accepted: (u64, u64),
    },
    /// You have my vote.
    Vote {
        /// The term.
        term: u64,
    },
    /// The leader's decision, and its sign of life.
    Decide {
        /// The leader's term.
        term: u64,
        /// All decisions up to this one.
        decisions: Arc<Decisions>,
        /// The number of the last decision that a majority has.
        decided: u64,
    },
    /// The decision is on my disk.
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
