//! What the stage needs to know to follow single writes.

use replicarium_engine::replication::{Edit, VersionedCopy};
use replicarium_engine::sim::{FileId, MessageId, OperationId, ServerId};

use super::Session;

#[doc(hidden)]
impl Session {
    /// Whether a server's copy of a file is the intact result of this write.
    #[must_use]
    pub fn holds_write(&self, server: ServerId, file: FileId, write: OperationId) -> bool {
        self.world.holds_write(server, file, write)
    }

    /// Whether any server's copy is.
    #[must_use]
    pub fn is_write_held(&self, file: FileId, write: OperationId) -> bool {
        self.world.servers().any(|server| self.holds_write(server, file, write))
    }

    /// Whether a message in flight carries several updates, of any files.
    #[must_use]
    pub fn is_batch(&self, message: MessageId) -> bool {
        self.world.is_batch(message)
    }

    /// The operation that a message asks for, or the writes that it carries to another server.
    #[must_use]
    pub fn operations_in(&self, message: MessageId) -> Vec<OperationId> {
        self.world.operations_in(message)
    }

    /// What a write adds to a counter that is a CRDT, also if it gives a whole value.
    #[must_use]
    pub fn increment_of(&self, file: FileId, write: OperationId) -> Option<i64> {
        self.world.increment_of(file, write)
    }

    /// A running server's values of a file, if version vectors decide which of them to keep.
    #[must_use]
    pub fn version_vectors(&self, server: ServerId, file: FileId) -> Vec<VersionedCopy> {
        self.world.version_vectors(server, file)
    }

    /// The edit that an operation asks for, if it is one.
    #[must_use]
    pub fn edit_of(&self, operation: OperationId) -> Option<&Edit> {
        self.world.recorded_value(operation).1
    }

    /// Whether a file's value includes some edit twice.
    #[must_use]
    pub fn has_counted_twice(&self, file: FileId) -> bool {
        self.world.applied_twice(file).is_some()
    }

    /// Whether a file has been edited, or is a CRDT.
    #[must_use]
    pub fn is_edited(&self, file: FileId) -> bool {
        self.world.records_values(file)
    }
}
