//! Every acknowledged change, in the order of the acknowledgements.

use core::cmp::Reverse;
use core::ops::Range;

use rpds::VectorSync;

use crate::replication::Version;
use crate::sim::{Content, FileId, OperationId, SharedMap, Time};

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub at: Time,
    pub file: FileId,
    pub version: Version,
    /// None for a deletion.
    pub content: Option<Content>,
    pub operation: OperationId,
    /// The client's operation that first wrote this content. It differs from `operation` if a restore wrote it back.
    pub origin: Option<OperationId>,
    /// The number of acknowledged writes that are concurrent with it.
    pub siblings: u64,
    /// Whether the cluster lost a write of the file before this one, so that no log leads here.
    pub follows_loss: bool,
}

impl Entry {
    pub fn size_bytes(&self) -> u64 {
        self.content.as_ref().map_or(0, Content::size_bytes)
    }

    pub fn is_from_client(&self) -> bool {
        self.origin == Some(self.operation)
    }
}

/// A moment, and the number of entries up to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Point {
    pub at: Time,
    pub length: usize,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Journal {
    entries: VectorSync<Entry>,
    /// The entries that became their file's value, newest first. A late ack of an overwritten write is not among them.
    values: SharedMap<(FileId, Reverse<usize>), ()>,
    /// For each file, the number of its lost writes at its last entry.
    losses: SharedMap<FileId, usize>,
}

impl Journal {
    pub fn push(&mut self, entry: Entry, is_value: bool, losses: usize) {
        if is_value {
            self.values.insert((entry.file, Reverse(self.len())), ());
        }
        self.losses.insert(entry.file, losses);
        self.entries.push_back_mut(entry);
    }

    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn losses(&self, file: FileId) -> usize {
        self.losses.get(&file).copied().unwrap_or(0)
    }

    pub fn entries(&self, range: Range<usize>) -> impl Iterator<Item = &Entry> {
        range.filter_map(|index| self.entries.get(index))
    }

    /// The values of a file among the first `length` entries, newest first.
    pub fn values(&self, file: FileId, length: usize) -> impl Iterator<Item = &Entry> {
        let indexes = self.values.range((file, Reverse(length))..=(file, Reverse(0))).map(|((_, index), ())| index.0);
        indexes.filter(move |index| *index < length).filter_map(|index| self.entries.get(index))
    }

    pub fn value(&self, file: FileId, length: usize) -> Option<&Entry> {
        self.values(file, length).next()
    }

    /// The files that exist after the first `length` entries.
    pub fn files(&self, length: usize) -> impl Iterator<Item = &Entry> {
        self.losses
            .iter()
            .filter_map(move |(file, _)| self.value(*file, length))
            .filter(|entry| entry.content.is_some())
    }

    pub fn point_at(&self, at: Time) -> Point {
        let mut low = 0;
        let mut high = self.len();
        while low < high {
            let middle = usize::midpoint(low, high);
            if self.entries[middle].at <= at { low = middle + 1 } else { high = middle }
        }
        Point { at, length: low }
    }
}
