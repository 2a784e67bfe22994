//! Every acknowledged change, in the order of the acknowledgements, with the
//! [value](crate::replication::value) of its file after it.

use core::cmp::Reverse;
use core::ops::Range;
use std::sync::Arc;

use rpds::VectorSync;

use crate::replication::value::{CrdtState, CrdtUpdate};
use crate::replication::{Copy, Revision, Version};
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
    /// None for a late ack of a change that another acknowledged change has replaced.
    pub revision: Option<Revision>,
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

    fn copy(&self) -> Option<Copy> {
        let Revision { version, epoch, write } = self.revision?;
        Some(Copy { version, epoch, write, content: self.content.clone() })
    }
}

/// A file after one entry.
#[derive(Clone, Debug)]
struct FileValue {
    /// The newest head. For a CRDT, its content is the merged value.
    newest: Entry,
    other_heads: Vec<Entry>,
    is_merged: bool,
}

impl FileValue {
    fn heads(&self) -> impl Iterator<Item = &Entry> {
        self.other_heads.iter().chain([&self.newest])
    }

    /// The values that `newest` leaves out. Only a deleted file has tombstones among its heads.
    fn siblings(&self) -> &[Entry] {
        if self.is_merged || self.newest.content.is_none() { &[] } else { &self.other_heads }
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
    /// By file and by the index of the entry, newest first.
    values: SharedMap<(FileId, Reverse<usize>), FileValue>,
    /// For each CRDT, the merge of its acknowledged updates.
    crdts: SharedMap<FileId, Arc<dyn CrdtState>>,
    /// For each file, the number of its lost writes at its last entry.
    losses: SharedMap<FileId, usize>,
}

impl Journal {
    /// `frontier` has the file's acknowledged changes that no other one replaces, after this entry.
    pub fn push(&mut self, entry: Entry, frontier: &[Revision], crdt_update: Option<&dyn CrdtUpdate>, losses: usize) {
        let file = entry.file;
        if let Some(update) = crdt_update {
            // A restore starts afresh, because the cluster may have lost some of the earlier updates.
            let earlier = if entry.is_from_client() { self.crdts.get(&file).map(Arc::as_ref) } else { None };
            self.crdts.insert(file, update.merged_into(earlier));
        }
        let earlier = self.file_value(file, self.len()).into_iter().flat_map(FileValue::heads);
        let is_head = |head: &&Entry| head.revision.is_some_and(|revision| frontier.contains(&revision));
        let mut heads: Vec<Entry> = earlier.chain([&entry]).filter(is_head).cloned().collect();
        heads.sort_by_key(|head| head.copy().map(|copy| copy.precedence()));
        if let Some(mut newest) = heads.pop() {
            let crdt = self.crdts.get(&file);
            if let Some(crdt) = crdt
                && newest.content.is_some()
            {
                newest.content = Some(crdt.value());
            }
            let value = FileValue { newest, other_heads: heads, is_merged: crdt.is_some() };
            self.values.insert((file, Reverse(self.len())), value);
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

    /// The indexes of a file's entries among the first `length`, newest first, each with the value after it.
    fn history(&self, file: FileId, length: usize) -> impl Iterator<Item = (usize, &FileValue)> {
        let values = self.values.range((file, Reverse(length))..=(file, Reverse(0)));
        values.map(|((_, Reverse(index)), value)| (*index, value)).filter(move |(index, _)| *index < length)
    }

    fn file_value(&self, file: FileId, length: usize) -> Option<&FileValue> {
        self.history(file, length).next().map(|(_, value)| value)
    }

    /// A file's newest value after the first `length` entries.
    pub fn value(&self, file: FileId, length: usize) -> Option<&Entry> {
        self.file_value(file, length).map(|value| &value.newest)
    }

    /// The values that a restore of the first `length` entries writes to a file, one for each sibling, oldest first.
    pub fn restored_values(&self, file: FileId, length: usize) -> impl Iterator<Item = &Entry> {
        self.file_value(file, length).into_iter().flat_map(|value| value.siblings().iter().chain([&value.newest]))
    }

    /// The operations whose content comes back with one of the [`Self::restored_values`].
    pub fn restored_operations(&self, file: FileId, length: usize, sibling: usize) -> Vec<OperationId> {
        let origins: Vec<Option<OperationId>> = match self.file_value(file, length) {
            Some(value) if value.is_merged => value.heads().map(|head| head.origin).collect(),
            _ => vec![self.restored_values(file, length).nth(sibling).and_then(|entry| entry.origin)],
        };
        let entries = self.history(file, self.len()).map(|(index, _)| &self.entries[index]);
        entries.filter(|entry| origins.contains(&entry.origin)).map(|entry| entry.operation).collect()
    }

    /// The clients' writes of a file after a point and up to `to`, oldest first. A restore of that point loses them.
    pub fn later_writes(&self, file: FileId, point: Point, to: Option<Time>) -> impl Iterator<Item = &Entry> {
        let length = to.map_or(self.len(), |to| self.point_at(to).length);
        let indexes = self.history(file, length).map(|(index, _)| index);
        let later: Vec<usize> = indexes.take_while(|index| *index >= point.length).collect();
        let entries = later.into_iter().rev().map(|index| &self.entries[index]);
        // A write that the restored state has already replaced is no loss, however late its ack came.
        entries
            .skip_while(|entry| entry.revision.is_none())
            .filter(|entry| entry.is_from_client() && entry.content.is_some())
    }

    /// Every file that has an entry.
    pub fn file_ids(&self) -> impl Iterator<Item = FileId> {
        self.losses.iter().map(|(file, _)| *file)
    }

    /// The files that exist after the first `length` entries.
    pub fn files(&self, length: usize) -> impl Iterator<Item = &Entry> {
        self.file_ids().filter_map(move |file| self.value(file, length)).filter(|entry| entry.content.is_some())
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
