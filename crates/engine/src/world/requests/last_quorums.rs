//! The last write quorum and read quorum of each file that has no leader.

use crate::replication::Version;
use crate::sim::{FileId, OperationId, ServerId, SharedMap, Time};

/// The servers that answered for one operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QuorumView {
    /// The operation.
    pub operation: OperationId,
    /// The server that coordinated it.
    pub coordinator: ServerId,
    /// The version that was written or read.
    pub version: Option<Version>,
    /// The servers, in the order of their ids.
    pub servers: Vec<ServerId>,
    /// When the last of them answered.
    pub at: Time,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Last {
    pub write: Option<QuorumView>,
    pub read: Option<QuorumView>,
    pub size_bytes: u64,
}

/// The last quorums of each file. Clones share them until they change.
#[derive(Clone, Debug, Default)]
pub(crate) struct LastQuorums(SharedMap<FileId, Last>);

impl LastQuorums {
    pub fn get(&self, file: FileId) -> Last {
        self.0.get(&file).cloned().unwrap_or_default()
    }

    pub fn record(&mut self, file: FileId, is_write: bool, quorum: QuorumView) {
        let last = self.0.get_or_insert_default(&file);
        *(if is_write { &mut last.write } else { &mut last.read }) = Some(quorum);
    }

    pub fn record_size(&mut self, file: FileId, size_bytes: u64) {
        self.0.get_or_insert_default(&file).size_bytes = size_bytes;
    }
}
