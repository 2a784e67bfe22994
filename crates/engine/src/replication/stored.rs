//! The contents of a disk that observers can see. Servers and clients have no access to this view.

use super::{ConsensusLog, Epoch, FileMap, Held, Position, Version, VersionVector};
use crate::sim::{Durable, FileId, ServerId};

/// What a protocol has on a disk.
pub trait Stored: Durable {
    /// The files, if it keeps any.
    fn files(&self) -> Option<&FileMap> {
        None
    }

    /// What there is of a file, if that is not one whole copy.
    fn held(&self, file: FileId) -> Held<'_> {
        Held::Copy(self.files().and_then(|files| files.get(&file)))
    }

    /// What the writer of a stored version had seen, if the protocol keeps that.
    fn vector(&self, _file: FileId, _version: Version) -> Option<&VersionVector> {
        None
    }

    /// The copy that the server rebuilds from its own log when a read finds the stored one corrupt, if it does that.
    fn logged_copy(&self, _file: FileId) -> Option<super::Copy> {
        None
    }

    /// A hash of the set of updates of a file that it has applied. Without it, no divergence is ever proved.
    fn applied_updates(&self, _file: FileId) -> Option<u64> {
        None
    }

    /// Whether an update has changed a file more than once, if the protocol has sites.
    fn has_counted_twice(&self, file: FileId) -> bool {
        self.counted_twice(file).is_some()
    }

    /// The first operation that has.
    fn counted_twice(&self, _file: FileId) -> Option<crate::sim::OperationId> {
        None
    }

    /// Whether it has applied a write of a file and no longer keeps it, if the protocol has sites.
    fn has_replaced(&self, _file: FileId, _write: super::Revision) -> bool {
        false
    }

    /// One bit of a copy flips. Returns whether there was one.
    fn rot(&mut self, _file: FileId, _bit: u64) -> bool {
        false
    }

    /// The end of the log, if the protocol has one.
    fn log_end(&self) -> Option<Position> {
        None
    }

    /// The highest epoch that the disk knows of.
    fn epoch(&self) -> Epoch {
        Epoch::default()
    }

    /// The server's vote in that epoch, if the members elect their own leader.
    fn voted_for(&self) -> Option<ServerId> {
        None
    }

    /// The log, if the members agree on one by majority.
    fn consensus_log(&self) -> Option<&dyn ConsensusLog> {
        None
    }
}
