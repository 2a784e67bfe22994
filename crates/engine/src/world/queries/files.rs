//! Questions about files, operations and backups.

use crate::check::Acknowledged;
use crate::replication::Edit;
use crate::sim::{Content, FileId, OperationId};
use crate::world::engine::World;

impl World {
    /// What an operation wrote or read, and its edit. Both are known only for a file that is edited or merged.
    #[must_use]
    pub fn recorded_value(&self, operation: OperationId) -> (Option<&Content>, Option<&Edit>) {
        self.requests
            .values()
            .get(operation)
            .map_or((None, None), |recorded| (recorded.content.as_ref(), recorded.edit.as_ref()))
    }

    /// The last acknowledged write of a file, if any.
    #[must_use]
    pub fn acknowledged(&self, file: FileId) -> Option<Acknowledged> {
        self.requests.acknowledged(file)
    }

    /// What a write stores, if it is pending or among the last 200 operations.
    #[must_use]
    pub fn written_by(&self, operation: OperationId) -> Option<&crate::sim::Content> {
        self.requests.written_by(operation)
    }

    /// Whether a file is edited or merged, so that it is judged by its values.
    #[must_use]
    pub fn records_values(&self, file: FileId) -> bool {
        self.requests.records_values(file)
    }
}
