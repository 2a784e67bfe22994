//! What a client knew when it wrote, for protocols in which writes can be concurrent.

use std::sync::Arc;

use super::{Change, Copy, Epoch, Position, Revisions, Update, Version, WriteId};
use crate::sim::{ClientId, FileId, NodeId, OperationId};

/// For each client, the newest of its writes of one file that is known.
///
/// Dynamo has an entry for each coordinating server. With one for each client, as in early Riak, a write that is
/// retried through another server keeps its vector, and no server has to keep a counter on disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VersionVector(Arc<[(ClientId, Version)]>);

impl VersionVector {
    /// The vector of a client's write that knows of no other client's.
    #[must_use]
    pub fn new(client: ClientId, version: Version) -> Self {
        Self(Arc::from([(client, version)]))
    }

    /// The entries, in the order of their clients.
    #[must_use]
    pub fn entries(&self) -> &[(ClientId, Version)] {
        &self.0
    }

    /// Whether the write with this vector knows of the write with the other one, whose own entry is its highest.
    #[must_use]
    pub fn has_seen(&self, other: &Self) -> bool {
        let own_entry = other.0.iter().max_by_key(|(_, version)| *version);
        own_entry
            .is_none_or(|(writer, version)| self.0.iter().any(|(client, seen)| client == writer && seen >= version))
    }

    /// The higher entry for each client.
    #[must_use]
    pub fn merged(&self, other: &Self) -> Self {
        let mut entries: Vec<_> = self.0.iter().chain(other.0.iter()).copied().collect();
        entries.sort_by_key(|(client, version)| (*client, core::cmp::Reverse(*version)));
        entries.dedup_by_key(|(client, _)| *client);
        Self(entries.into())
    }
}

/// What a client sends with a write, so that servers can tell which earlier writes it replaces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WriteContext {
    /// The write's number among all writes of its file. It is a label: no server chooses a winner by it.
    pub version: Version,
    /// The write itself, and all that its client has read or written.
    pub vector: VersionVector,
}

impl WriteContext {
    /// Whether a client passes on the value of another writer, which had seen none of the file's other values.
    pub(crate) fn is_relayed_by(&self, client: NodeId) -> bool {
        matches!(self.vector.entries(), [(writer, _)] if NodeId::Client(*writer) != client)
    }

    /// The write as an update. Every attempt of an operation makes the same revision.
    #[must_use]
    pub fn update(&self, file: FileId, change: Change, operation: OperationId, replaces: Revisions) -> Update {
        let position = Position { epoch: Epoch(1), index: 0 };
        let write = WriteId { operation, attempt: 0 };
        Update { position, file, version: self.version, change, write, replaces }
    }
}

/// One of the values that a read returns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sibling {
    /// The value, or a tombstone.
    pub copy: Copy,
    /// What its writer knew.
    pub vector: VersionVector,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_that_share_only_a_past_have_not_seen_each_other() {
        let write = |client, version| VersionVector::new(ClientId(client), Version(version));
        let first = write(1, 1);
        let left = first.merged(&write(1, 2));
        let right = first.merged(&write(2, 3));
        assert!(left.has_seen(&first) && right.has_seen(&first) && !first.has_seen(&left));
        assert!(!left.has_seen(&right) && !right.has_seen(&left));
        let merge = left.merged(&right).merged(&write(2, 4));
        assert_eq!(merge.entries(), [(ClientId(1), Version(2)), (ClientId(2), Version(4))]);
        assert!(merge.has_seen(&left) && merge.has_seen(&right));
    }
}
