//! What the events of one block are about, all together: who looks for something reads only the blocks that can have it.
//! Databases call that a block range index.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, OperationId};
use replicarium_engine::world::Event;

use super::subject::{Subject, is_failure, is_lost_message, is_ok};
use super::traits::Traits;

/// The first and the last of some values; not all between them need be there. None if there is none.
type Range<T> = Option<(T, T)>;

/// What a block says of a file that it names.
#[derive(Clone, Debug, PartialEq, Eq)]
struct OfFile {
    file: FileId,
    versions: Range<Version>,
    /// How often a client was told ok for a write or a deletion of it.
    acknowledged: usize,
}

/// What the events of a full block are about.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Summary {
    operations: Range<OperationId>,
    /// In the order of their ids.
    files: Box<[OfFile]>,
    has_failure: bool,
    has_lost_message: bool,
}

impl Summary {
    pub fn of(events: &[Event]) -> Self {
        let mut summary = Self::default();
        let mut files: Vec<OfFile> = Vec::new();
        for event in events {
            let Traits { operation, file, version, .. } = Traits::of(&event.kind);
            if let Some(operation) = operation {
                summary.operations = Some(widened(summary.operations, operation));
            }
            summary.has_failure |= is_failure(&event.kind);
            summary.has_lost_message |= is_lost_message(&event.kind);
            let Some(file) = file else { continue };
            let place = files.binary_search_by_key(&file, |known| known.file).unwrap_or_else(|place| {
                files.insert(place, OfFile { file, versions: None, acknowledged: 0 });
                place
            });
            let known = &mut files[place];
            known.acknowledged += usize::from(is_ok(&event.kind));
            if let Some(version) = version {
                known.versions = Some(widened(known.versions, version));
            }
        }
        summary.files = files.into();
        summary
    }

    /// Whether the block can have an event about this; if not, it has none.
    pub fn can_have(&self, subject: Subject) -> bool {
        match subject {
            Subject::Operation(operation) => is_within(self.operations, operation),
            Subject::File(file) => self.file(file).is_some(),
            Subject::Version(file, version) => self.file(file).is_some_and(|known| is_within(known.versions, version)),
            Subject::Acknowledged(file) => self.acknowledged(file) > 0,
            Subject::Failure => self.has_failure,
            Subject::LostMessage => self.has_lost_message,
        }
    }

    /// How often a client was told ok for a write or a deletion of this file.
    pub fn acknowledged(&self, file: FileId) -> usize {
        self.file(file).map_or(0, |known| known.acknowledged)
    }

    fn file(&self, file: FileId) -> Option<&OfFile> {
        self.files.binary_search_by_key(&file, |known| known.file).ok().map(|place| &self.files[place])
    }
}

/// The range with one more value in it.
fn widened<T: Copy + Ord>(range: Range<T>, value: T) -> (T, T) {
    range.map_or((value, value), |(first, last)| (first.min(value), last.max(value)))
}

fn is_within<T: Copy + Ord>(range: Range<T>, value: T) -> bool {
    range.is_some_and(|(first, last)| first <= value && value <= last)
}
