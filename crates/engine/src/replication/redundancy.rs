//! How a protocol spreads a file over servers.

/// How a protocol spreads a file over servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Redundancy {
    /// Full copies that follow a leader. The file's placement says how many.
    Replicas,
    /// Full copies without a leader.
    Quorums {
        /// How many copies there are (N).
        replicas: usize,
        /// How many of them a read waits for (R).
        read: usize,
        /// How many of them a write waits for (W).
        write: usize,
    },
    /// Shards without a leader, one on each server.
    Shards {
        /// How many shards hold the file's bytes, and so how many of any kind rebuild it (k).
        data: usize,
        /// How many more there are (m).
        parity: usize,
    },
}

impl Redundancy {
    /// Whether this build has protocols without a leader. Every build has them.
    pub const HAS_LEADERLESS: bool = true;

    /// On how many servers of the ring a file lives, if the protocol decides that.
    #[must_use]
    pub const fn servers(self) -> Option<usize> {
        match self {
            Self::Replicas => None,
            Self::Quorums { replicas, .. } => Some(replicas),
            Self::Shards { data, parity } => Some(data + parity),
        }
    }

    /// Whether no server leads.
    #[must_use]
    pub const fn is_leaderless(self) -> bool {
        !matches!(self, Self::Replicas)
    }
}
