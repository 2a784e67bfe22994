//! The evidence from which a file is judged: what was acknowledged, and what is left of it.

use std::collections::BTreeSet;

use crate::check::{CopyHealth, Obstacle};
use crate::replication::Version;
use crate::sim::ServerId;

/// The part of a file's acknowledged data that one server has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Share {
    /// None of it.
    Nothing,
    /// All of it.
    All,
    /// Some of several concurrent acknowledged writes, by their indexes.
    Siblings(Vec<usize>),
    /// One shard.
    Shard {
        /// The shard's index.
        index: u8,
        /// How many distinct shards rebuild the file.
        needed: u8,
    },
}

/// What one server has of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holding {
    /// The server.
    pub server: ServerId,
    /// Whether the server is running.
    pub is_up: bool,
    /// How its copy on disk compares with the acknowledged data.
    pub health: CopyHealth,
    /// Its share on disk, or in memory if no running server has the data on disk.
    pub share: Share,
}

impl Holding {
    /// A whole copy with this health.
    #[must_use]
    pub fn copy(server: ServerId, is_up: bool, health: CopyHealth) -> Self {
        let share = if health == CopyHealth::Fresh { Share::All } else { Share::Nothing };
        Self { server, is_up, health, share }
    }
}

/// Whether these servers together have all of the `writes` acknowledged writes.
pub(crate) fn is_whole<'a>(holdings: impl Iterator<Item = &'a Holding>, writes: usize) -> bool {
    let mut siblings = BTreeSet::new();
    let mut shards = BTreeSet::new();
    for holding in holdings {
        match &holding.share {
            Share::Nothing => {}
            Share::All => return true,
            Share::Siblings(places) => siblings.extend(places.iter().copied()),
            Share::Shard { index, needed } => {
                shards.insert(*index);
                if shards.len() >= usize::from(*needed) {
                    return true;
                }
            }
        }
    }
    writes > 0 && (0..writes).all(|place| siblings.contains(&place))
}

/// Which servers serve a file to clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServedBy {
    /// The current primary, if one runs, and the health of its copy.
    Primary(Option<(ServerId, CopyHealth)>),
    /// The only server of a file that is configured with one copy.
    OnlyServer,
    /// Any member, as long as enough are running.
    Members {
        /// How many must be running.
        needed: usize,
    },
}

/// The state of a file's deletion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deletion {
    /// The last acknowledged change was a deletion.
    Acknowledged,
    /// The primary has deleted the file since the last acknowledged change, but the deletion was not acknowledged.
    Untold,
    /// The last acknowledged change was a deletion, but an earlier version has reappeared.
    Undone {
        /// The primary, or without one a server that has the earlier version.
        server: ServerId,
        /// The earlier version.
        version: Version,
    },
    /// The primary has a new version since the acknowledged deletion, and that write is not acknowledged.
    Rewritten,
}

/// The evidence from which the ledger judges one file.
#[derive(Clone, Debug)]
pub struct FileEvidence {
    /// The last acknowledged version, if any.
    pub acknowledged: Option<Version>,
    /// The number of acknowledged writes that no other one has replaced. More than one if they are concurrent.
    pub writes: usize,
    /// Whether it was deleted.
    pub deletion: Option<Deletion>,
    /// Whether a change to it is still in progress.
    pub under_way: bool,
    /// What each server has.
    pub holdings: Vec<Holding>,
    /// The servers that are paused rather than down.
    pub paused: Vec<ServerId>,
    /// Which servers serve the file.
    pub served_by: ServedBy,
    /// While no primary serves reads, the servers that return the acknowledged data to reads from any replica.
    pub readers: Vec<ServerId>,
    /// The server that answers readers, if its copy is corrupt.
    pub corrupt_reader: Option<ServerId>,
    /// Servers with an unacknowledged version that is later than the primary's, while no change is in progress.
    pub ahead: Vec<(ServerId, Version)>,
    /// Acknowledged versions that were lost and replaced by others since.
    pub lost_before: Vec<Version>,
}

/// Whether any client can read a file now. One client is enough.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// A client can read it from the server that is meant to answer.
    Served,
    /// Only a server that the coordinator no longer lists as primary answers, and it has the acknowledged version.
    FormerPrimary(ServerId),
    /// Like [`Self::FormerPrimary`], for a server that the coordinator no longer lists as the tail of a chain.
    FormerTail(ServerId),
    /// The tail of a chain answers, but no head is running.
    TailAlone(ServerId),
    /// No client gets an answer from the server that is meant to give it.
    Blocked(Obstacle),
}
