//! Where the members of a replica group come from.

use core::fmt;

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
    /// These servers for now. The group has a single file, whose number of copies can change.
    Adjustable(Vec<ServerId>),
}

/// How many copies a file should have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CopyCount {
    /// One on every server, also on those that are added later.
    EveryServer,
    /// This many, as far as there are servers for them.
    Exactly(u8),
}

impl fmt::Display for CopyCount {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::EveryServer => formatter.write_str("a copy on every server"),
            Self::Exactly(1) => formatter.write_str("1 copy"),
            Self::Exactly(count) => write!(formatter, "{count} copies"),
        }
    }
}

/// With more adjustable files than this, idle groups go quiet. Until then heartbeats are cheap, and a learner can watch them.
pub(crate) const ALWAYS_AWAKE_FILES: usize = 20;
