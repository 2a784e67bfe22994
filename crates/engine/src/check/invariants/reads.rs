//! Monotonic reads: a read that starts after another has ended returns the same version or a later one.

use std::collections::BTreeMap;

use crate::replication::Version;
use crate::sim::{FileId, OperationId, SharedMap};

/// The latest version of each file that a group's reads have returned.
#[derive(Clone, Debug, Default)]
pub(super) struct ReadTracker {
    versions: SharedMap<FileId, Version>,
    /// The reads in progress, each with the latest version returned before it started.
    under_way: BTreeMap<OperationId, Version>,
}

impl ReadTracker {
    pub fn on_started(&mut self, operation: OperationId, file: FileId) {
        let shown = self.versions.get(&file).copied().unwrap_or(Version(0));
        self.under_way.insert(operation, shown);
    }

    /// Ends a read. If it found an older version than one returned before it started, returns that newer version.
    pub fn on_ended(&mut self, operation: OperationId, file: FileId, found: Option<Version>) -> Option<Version> {
        let shown = self.under_way.remove(&operation)?;
        let found = found?;
        if self.versions.get(&file) < Some(&found) {
            self.versions.insert(file, found);
        }
        (found < shown).then_some(shown)
    }

    /// Keeps checking only these of the reads in progress.
    pub fn retain(&mut self, is_promised: impl Fn(OperationId) -> bool) {
        self.under_way.retain(|operation, _| is_promised(*operation));
    }

    /// Forgets all earlier reads, including those in progress.
    pub fn reset(&mut self) {
        self.versions = SharedMap::default();
        self.under_way.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: FileId = FileId(1);

    #[test]
    fn only_a_read_that_began_after_the_end_of_another_is_compared_with_it() {
        let mut shown = ReadTracker::default();
        shown.on_started(OperationId(1), FILE);
        shown.on_started(OperationId(2), FILE);
        assert_eq!(shown.on_ended(OperationId(1), FILE, Some(Version(2))), None);
        assert_eq!(shown.on_ended(OperationId(2), FILE, Some(Version(1))), None);
        shown.on_started(OperationId(3), FILE);
        assert_eq!(shown.on_ended(OperationId(3), FILE, Some(Version(1))), Some(Version(2)));
        shown.reset();
        shown.on_started(OperationId(4), FILE);
        assert_eq!(shown.on_ended(OperationId(4), FILE, Some(Version(1))), None);
    }
}
