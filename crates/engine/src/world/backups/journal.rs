//! Every committed change, with the [value](crate::replication::value) of its file after it. A change is listed when it
//! is first seen on the servers, or when it is acknowledged.

use core::cmp::Reverse;
use core::ops::{Bound, Range};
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
    /// None for a late ack of a change that another change has replaced.
    pub revision: Option<Revision>,
    /// Whether the cluster lost a write of the file before this one, so that no log leads here.
    pub follows_loss: bool,
    /// For the write of a restore, the number of entries in the state that it went back to.
    pub restores: Option<usize>,
    /// When its client got the ack. Only such a change counts among the losses of a restore.
    pub acknowledged_at: Option<Time>,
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
    /// The acknowledged operations that the heads stand for.
    acknowledged: Vec<OperationId>,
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

/// How much of a file is read from its servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reading {
    Whole,
    Changes,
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
    /// For each CRDT, the merge of its committed updates.
    crdts: SharedMap<FileId, Arc<dyn CrdtState>>,
    /// For each file, the number of its lost writes at its last entry.
    losses: SharedMap<FileId, usize>,
    /// The index of each entry that has no ack yet.
    unacknowledged: SharedMap<(OperationId, Version), usize>,
}

impl Journal {
    /// Adds the updates of a CRDT that these logs have.
    pub fn merge(&mut self, file: FileId, logs: &[Arc<dyn CrdtUpdate>], reading: Reading) {
        let earlier = self.crdts.get(&file).filter(|_| reading == Reading::Changes).cloned();
        if let Some(merged) = logs.iter().fold(earlier, |state, log| Some(log.merged_into(state.as_deref()))) {
            self.crdts.insert(file, merged);
        }
    }

    /// `heads` has the file's changes that no other one replaces, after this entry.
    pub fn push_acknowledged(&mut self, entry: Entry, heads: &[Revision], losses: usize) {
        let file = entry.file;
        self.losses.insert(file, losses);
        let key = (entry.operation, entry.version);
        let listed = self.unacknowledged.get(&key).copied();
        self.unacknowledged.remove(&key);
        let is_known = !entry.follows_loss && entry.revision.is_none_or(|own| self.heads(file).any(|head| head == own));
        if let Some(listed) = listed.filter(|_| is_known).and_then(|index| self.entries.get_mut(index)) {
            listed.acknowledged_at = entry.acknowledged_at;
        } else {
            self.push(entry, heads, &[]);
        }
    }

    /// Makes the servers' copies the value of a file, unless they are that already. They have the `acknowledged` writes.
    pub fn push_committed(&mut self, at: Time, file: FileId, copies: &[Copy], acknowledged: &[Revision]) {
        let exists = copies.iter().any(|copy| copy.content.is_some());
        let copies = copies.iter().filter(|copy| copy.content.is_some() == exists);
        let heads: Vec<Revision> = copies.clone().map(Copy::revision).collect();
        let mut new: Vec<&Copy> =
            copies.clone().filter(|copy| self.heads(file).all(|head| head != copy.revision())).collect();
        let content = self.value(file, self.len()).and_then(|entry| entry.content.as_ref());
        let is_merged_anew = exists && self.crdts.get(&file).is_some_and(|crdt| Some(&crdt.value()) != content);
        if new.is_empty() && (is_merged_anew || self.heads(file).count() != heads.len()) {
            new.extend(Copy::newest(copies));
        }
        for copy in new {
            let operation = copy.write.operation;
            let mut origin = Some(operation);
            if acknowledged.contains(&copy.revision()) {
                origin = self.origin(file, operation);
            } else {
                self.unacknowledged.insert((operation, copy.version), self.len());
            }
            let entry = Entry {
                at,
                file,
                version: copy.version,
                content: copy.content.clone(),
                operation,
                origin,
                revision: Some(copy.revision()),
                follows_loss: false,
                restores: None,
                acknowledged_at: None,
            };
            self.losses.insert(file, self.losses(file));
            self.push(entry, &heads, acknowledged);
        }
    }

    fn push(&mut self, entry: Entry, heads: &[Revision], acknowledged: &[Revision]) {
        debug_assert!(self.entries.last().is_none_or(|last| last.at <= entry.at), "the journal is ordered by time");
        let file = entry.file;
        let earlier = self.file_value(file, self.len()).into_iter().flat_map(FileValue::heads);
        let earlier = earlier.filter(|head| head.revision != entry.revision);
        let is_head = |head: &&Entry| head.revision.is_some_and(|revision| heads.contains(&revision));
        let mut heads: Vec<Entry> = earlier.chain([&entry]).filter(is_head).cloned().collect();
        heads.sort_by_key(|head| head.copy().map(|copy| copy.precedence()));
        if let Some(mut newest) = heads.pop() {
            heads.retain(|head| head.content.is_some() == newest.content.is_some());
            let crdt = self.crdts.get(&file);
            if let Some(crdt) = crdt
                && newest.content.is_some()
            {
                newest.content = Some(crdt.value());
            }
            let acknowledged = acknowledged.iter().map(|write| write.write.operation).collect();
            let value = FileValue { newest, other_heads: heads, is_merged: crdt.is_some(), acknowledged };
            self.values.insert((file, Reverse(self.len())), value);
        }
        self.entries.push_back_mut(entry);
    }

    /// The client's operation that first wrote the content of this one.
    pub fn origin(&self, file: FileId, operation: OperationId) -> Option<OperationId> {
        let mut entries = self.history(file, self.len()).map(|(index, _)| &self.entries[index]);
        entries.find(|entry| entry.operation == operation).map_or(Some(operation), |entry| entry.origin)
    }

    /// The changes of a file that no other one replaces.
    pub fn heads(&self, file: FileId) -> impl Iterator<Item = Revision> {
        self.file_value(file, self.len()).into_iter().flat_map(FileValue::heads).filter_map(|head| head.revision)
    }

    pub fn unacknowledged_heads(&self, file: FileId) -> impl Iterator<Item = Revision> {
        self.heads(file).filter(|head| self.unacknowledged.get(&(head.write.operation, head.version)).is_some())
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

    pub fn count_changes(&self, file: FileId, range: Range<usize>) -> usize {
        self.history(file, range.end).take_while(|(index, _)| *index >= range.start).count()
    }

    /// When the file first changed after this operation.
    pub fn replaced_at(&self, file: FileId, operation: OperationId) -> Option<Time> {
        let entries = self.history(file, self.len()).map(|(index, _)| &self.entries[index]);
        Some(entries.take_while(|entry| entry.operation != operation).last()?.at)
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
        let same = entries.filter(|entry| origins.contains(&entry.origin)).map(|entry| entry.operation);
        let replaced = self.file_value(file, length).into_iter().flat_map(|value| &value.acknowledged);
        same.chain(replaced.copied()).collect()
    }

    /// The clients' acknowledged writes among the [`Self::later_changes`], up to `to`. The restore loses them.
    pub fn later_writes(&self, file: FileId, undone: Range<usize>, to: Option<Time>) -> impl Iterator<Item = &Entry> {
        let length = undone.start;
        let entries =
            self.later_changes(file, undone).into_iter().filter(move |entry| to.is_none_or(|to| entry.at <= to));
        // A write that the restored state has already replaced is no loss, however late its ack came.
        let restored = move || self.restored_values(file, length);
        entries
            .skip_while(|entry| entry.revision.is_none())
            .filter(move |entry| {
                entry.acknowledged_at.is_some() && restored().all(|one| one.operation != entry.operation)
            })
            .filter(|entry| entry.is_from_client() && entry.content.is_some())
    }

    /// Every file that has an entry.
    pub fn file_ids(&self) -> impl Iterator<Item = FileId> {
        self.losses.iter().map(|(file, _)| *file)
    }

    /// Like [`Self::file_ids`]. With `only`, it leaves out all other files without looking at them.
    pub fn selected_files(&self, only: Option<FileId>) -> impl Iterator<Item = FileId> {
        let bound = only.map_or(Bound::Unbounded, Bound::Included);
        self.losses.range((bound, bound)).map(|(file, _)| *file)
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

    /// The changes of a file that a restore undoes, oldest first. `undone` reaches from its point to its start.
    /// The changes that an earlier restore has undone don't count again.
    pub fn later_changes(&self, file: FileId, undone: Range<usize>) -> Vec<&Entry> {
        let mut changes = Vec::new();
        let mut in_effect = self.len();
        for (index, _) in self.history(file, self.len()).take_while(|(index, _)| *index >= undone.start) {
            if index < in_effect {
                let entry = &self.entries[index];
                changes.push(entry);
                in_effect = entry.restores.filter(|_| index < undone.end).unwrap_or(index);
            }
        }
        changes.reverse();
        changes
    }
}
