//! Where the members of a replica group come from.

use serde::{Deserialize, Serialize};

use crate::sim::ServerId;

/// Where a group's members come from.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum GroupPlacement {
    /// Every server is a member.
    Everyone,
    /// The first servers after a shard's place on the consistent-hash ring.
    Ring {
        /// The shard.
        shard: u16,
        /// How many servers.
        factor: usize,
    },
    /// These servers.
    Fixed(Vec<ServerId>),
}
