//! The persistent state of figure 2: the current term, the vote and the log.

use std::sync::Arc;

use super::log::{Entry, Log, Snapshot};
use crate::replication::{ConsensusLog, Copy, Epoch, FileMap, Position, Stored, Voter};
use crate::sim::{Durable, FileId, ServerId};

/// What survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Disk {
    /// The latest term that the server has seen.
    pub term: Epoch,
    /// The candidate that received its vote in that term.
    pub voted_for: Option<ServerId>,
    /// The log.
    pub log: Log,
}

/// A change on the disk.
#[derive(Clone, Debug)]
pub enum Record {
    /// The term and the vote.
    Term(Epoch, Option<ServerId>),
    /// The configuration before the first entry.
    Bootstrap(Arc<[Voter]>),
    /// A new last entry.
    Append(Entry),
    /// The entries from this index on are deleted.
    Truncate(u64),
    /// The entries up to this index move into the snapshot.
    Compact(u64),
    /// The leader's snapshot replaces the log.
    Install(Snapshot),
    /// An intact copy replaces a corrupt one.
    Repair(FileId, Copy),
    /// The log belongs to the cluster with this ID from now on, and its snapshot has this one voter.
    NewCluster(u32, Voter),
}

impl Record {
    pub(super) fn size_bytes(&self) -> u64 {
        match self {
            Self::Term(..) | Self::Bootstrap(_) | Self::Truncate(_) | Self::Compact(_) | Self::NewCluster(..) => 100,
            Self::Append(entry) => entry.size_bytes(),
            Self::Install(snapshot) => 100 + snapshot.state.size_bytes(),
            Self::Repair(_, copy) => 100 + copy.size_bytes(),
        }
    }

    /// Makes the same change in memory as on disk.
    pub(super) fn apply_to(self, log: &mut Log) {
        match self {
            Self::Term(..) => {}
            Self::Bootstrap(voters) => log.bootstrap(voters),
            Self::Append(entry) => log.append(entry),
            Self::Truncate(from_index) => log.truncate(from_index),
            Self::Compact(through_index) => log.compact(through_index),
            Self::Install(snapshot) => log.install(snapshot),
            Self::NewCluster(cluster_id, voter) => log.enter_cluster(cluster_id, voter),
            Self::Repair(file, copy) => {
                log.repair(file, &copy);
            }
        }
    }
}

impl Durable for Disk {
    type Record = Record;

    fn apply(&mut self, record: Record) {
        if let Record::Term(term, voted_for) = record {
            self.term = term;
            self.voted_for = voted_for;
        }
        record.apply_to(&mut self.log);
    }

    fn size_bytes(&self) -> u64 {
        self.log.size_bytes()
    }
}

impl Stored for Disk {
    fn files(&self) -> Option<&FileMap> {
        Some(self.log.files())
    }

    fn logged_copy(&self, file: FileId) -> Option<Copy> {
        self.log.logged_copy(file)
    }

    fn rot(&mut self, file: FileId, bit: u64) -> bool {
        self.log.rot(file, bit)
    }

    fn log_end(&self) -> Option<Position> {
        Some(self.log.last())
    }

    fn epoch(&self) -> Epoch {
        self.term
    }

    fn voted_for(&self) -> Option<ServerId> {
        self.voted_for
    }

    fn consensus_log(&self) -> Option<&dyn ConsensusLog> {
        Some(&self.log)
    }
}
