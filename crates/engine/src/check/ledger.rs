//! The survival ledger: for each file, what was acknowledged and which copies of it are left.

use std::collections::BTreeSet;

use super::reach::Obstacle;
use crate::replication::Version;
use crate::sim::{FileId, ServerId};

/// How one copy compares with the last acknowledged version of its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CopyHealth {
    /// It has the last acknowledged write.
    Fresh,
    /// It lacks the last acknowledged write.
    Stale,
    /// Its bytes are corrupt.
    Corrupt,
    /// This server has no copy, or its disk was lost.
    Missing,
}

/// The state of a file's acknowledged data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// A client can read it, and at least two running servers have what was acknowledged.
    Safe,
    /// A client can read it, but one more failure can lose it or make it unreachable.
    AtRisk,
    /// It is intact, but no client can read it now.
    Unavailable,
    /// An acknowledged write is gone, or an acknowledged deletion was undone.
    LostAcknowledged,
    /// The write was never acknowledged, and no copy is left.
    LostUnacknowledged,
    /// A write is under way and nothing was acknowledged yet.
    Pending,
    /// A client deleted it.
    Deleted,
}

impl Verdict {
    /// Whether nothing is lost.
    #[must_use]
    pub const fn is_intact(self) -> bool {
        !matches!(self, Self::LostAcknowledged | Self::LostUnacknowledged)
    }
}

/// One file's line in the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LedgerRow {
    /// The file.
    pub file: FileId,
    /// Its name.
    pub name: String,
    /// The last acknowledged version.
    pub acknowledged: Option<Version>,
    /// The health of the copy on each server that has or should have one, ordered by ID.
    pub copies: Vec<(ServerId, CopyHealth)>,
    /// The verdict.
    pub verdict: Verdict,
    /// The verdict's reason in one sentence.
    pub reason: String,
    /// Whether some client's read gets an answer. A lost file can be reachable, and an intact one unreachable.
    pub is_reachable: bool,
    /// Why it is not reachable although the primary, or its only server, is running.
    pub obstacle: Option<Obstacle>,
    /// Whether the change that the verdict is about deleted the file: the lost one, or else the last acknowledged one.
    pub is_deletion: bool,
}

impl LedgerRow {
    /// The subject for a sentence about the verdict: the file's name, or "the deletion of" it.
    #[must_use]
    pub fn subject(&self) -> String {
        if self.is_deletion { format!("the deletion of {}", self.name) } else { self.name.clone() }
    }
}

/// The survival ledger of a world.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    /// A row for each file, in the order in which they were first written.
    pub rows: Vec<LedgerRow>,
}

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
pub(super) fn is_whole<'a>(holdings: impl Iterator<Item = &'a Holding>, writes: usize) -> bool {
    let (mut siblings, mut shards) = (BTreeSet::new(), BTreeSet::new());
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

#[cfg(test)]
mod tests;
