//! What prevents clients from reading a file.

use std::fmt;

use crate::sim::ServerId;

/// Why no client can read a file from the server that is meant to answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// No such server is running.
    NoServer,
    /// Every client has a cut link to or from this server.
    Cut(ServerId),
    /// Every client has a cut link to or from each running member.
    MembersCut,
    /// The clients that could reach this primary don't know about it.
    Unknown(ServerId),
    /// The clients that could reach this tail don't know about it.
    UnknownTail(ServerId),
    /// This server is running, but refuses reads or lacks the file for now.
    NotReady(ServerId),
    /// The server that answers reads for the primary is down or paused.
    ReaderDown(ServerId),
    /// The primary can't forward reads to the server that answers them.
    ReaderCut {
        /// The primary.
        primary: ServerId,
        /// The server that answers reads.
        reader: ServerId,
    },
    /// The copy on this server is corrupt, and it can't fetch a good one.
    Corrupt(ServerId),
    /// This leader can't reach a majority to confirm a read.
    NoQuorum(ServerId),
}

impl fmt::Display for Obstacle {
    /// A clause, without a capital letter or a full stop.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoServer => write!(formatter, "no server is serving reads"),
            Self::Cut(server) => write!(formatter, "no client can reach {server}"),
            Self::NoQuorum(leader) => write!(formatter, "the leader {leader} can't reach a majority"),
            Self::MembersCut => write!(formatter, "no client can reach a server"),
            Self::Unknown(primary) => write!(formatter, "no client that can reach {primary} knows it is the primary"),
            Self::UnknownTail(tail) => write!(formatter, "no client that can reach {tail} knows it is the tail"),
            Self::NotReady(server) => write!(formatter, "{server} can't serve reads at the moment"),
            Self::ReaderDown(reader) => write!(formatter, "{reader}, which serves reads, is not running"),
            Self::ReaderCut { primary, reader } => {
                write!(formatter, "{primary} can't reach {reader}, which serves reads")
            }
            Self::Corrupt(server) => write!(formatter, "{server} has a corrupt copy and can't fetch a good one"),
        }
    }
}
