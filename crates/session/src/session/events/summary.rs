//! A summary of each block, so that a search reads only the blocks that can match. Databases call this a block range
//! index.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, OperationId};
use replicarium_engine::world::Event;

use super::subject::{Subject, is_acknowledgement, is_failure, is_lost_message};
use super::traits::Traits;

/// The minimum and maximum of a set of values; none if the set is empty.
type Range<T> = Option<(T, T)>;

#[derive(Clone, Debug, PartialEq, Eq)]
struct FileSummary {
    file: FileId,
    versions: Range<Version>,
    /// The number of acknowledged writes and deletions.
    acknowledged: usize,
}

/// What the events of a full block are about.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Summary {
    operations: Range<OperationId>,
    /// Sorted by file ID.
    files: Box<[FileSummary]>,
    has_failure: bool,
    has_lost_message: bool,
}

impl Summary {
    pub fn from_events(events: &[Event]) -> Self {
        let mut summary = Self::default();
        let mut files: Vec<FileSummary> = Vec::new();
        for event in events {
            let Traits { operation, file, version, .. } = Traits::from_kind(&event.kind);
            if let Some(operation) = operation {
                summary.operations = Some(widened(summary.operations, operation));
            }
            summary.has_failure |= is_failure(&event.kind);
            summary.has_lost_message |= is_lost_message(&event.kind);
            let Some(file) = file else { continue };
            let index = files.binary_search_by_key(&file, |known| known.file).unwrap_or_else(|index| {
                files.insert(index, FileSummary { file, versions: None, acknowledged: 0 });
                index
            });
            let known = &mut files[index];
            known.acknowledged += usize::from(is_acknowledgement(&event.kind));
            if let Some(version) = version {
                known.versions = Some(widened(known.versions, version));
            }
        }
        summary.files = files.into();
        summary
    }

    /// May give false positives, but no false negatives.
    pub fn may_contain(&self, subject: Subject) -> bool {
        match subject {
            Subject::Operation(operation) => is_within(self.operations, operation),
            Subject::File(file) => self.file(file).is_some(),
            Subject::Version(file, version) => self.file(file).is_some_and(|known| is_within(known.versions, version)),
            Subject::Acknowledged(file) => self.acknowledged(file) > 0,
            Subject::Failure => self.has_failure,
            Subject::LostMessage => self.has_lost_message,
        }
    }

    /// The number of acknowledged writes and deletions of this file.
    pub fn acknowledged(&self, file: FileId) -> usize {
        self.file(file).map_or(0, |known| known.acknowledged)
    }

    fn file(&self, file: FileId) -> Option<&FileSummary> {
        self.files.binary_search_by_key(&file, |known| known.file).ok().map(|index| &self.files[index])
    }
}

/// Extends the range to include the value.
fn widened<T: Copy + Ord>(range: Range<T>, value: T) -> (T, T) {
    range.map_or((value, value), |(first, last)| (first.min(value), last.max(value)))
}

fn is_within<T: Copy + Ord>(range: Range<T>, value: T) -> bool {
    range.is_some_and(|(first, last)| first <= value && value <= last)
}
