//! The replicated log of updates, and the files that result from it.

use std::collections::VecDeque;
use std::sync::Arc;

use super::mutation::{Mutation, broken};
use super::{Copy, Epoch, FileMap, Position, Update, Version, WriteId};
use crate::sim::FileId;

/// All files at one position in the log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// The position of its last update.
    pub position: Position,
    /// The files.
    pub files: FileMap,
    /// Its last 64 writes (`WRITES_REMEMBERED`) with their versions, oldest first. They are used to recognize retries.
    pub writes: Arc<VecDeque<(WriteId, Version)>>,
}

impl Snapshot {
    /// Its copy of a file, as shard 0.
    pub(crate) fn copy_of(&self, file: FileId) -> Vec<(u8, Copy)> {
        Vec::from_iter(self.files.get(&file).map(|copy| (0, copy.clone())))
    }

    /// The bytes that the files take.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.files.size_bytes()
    }
}

/// How many writes are remembered after they have left the log.
pub const WRITES_REMEMBERED: usize = 64;

fn remember(writes: &mut VecDeque<(WriteId, Version)>, update: &Update) {
    if writes.len() >= WRITES_REMEMBERED {
        writes.pop_front();
    }
    writes.push_back((update.write, update.version));
}

/// A log with the files before it and the files after it.
///
/// The log keeps a limited number of updates; older ones are folded into the base.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Store {
    base: Snapshot,
    log: VecDeque<Arc<Update>>,
    files: FileMap,
    /// An upper bound on the write ids in the log. Most requests are new, and this shows it without a search.
    newest: Option<WriteId>,
}

impl Store {
    /// The position of the last update.
    #[must_use]
    pub fn last(&self) -> Position {
        self.log.back().map_or(self.base.position, |update| update.position)
    }

    /// The index before the first update that the log still has.
    #[must_use]
    pub fn base_index(&self) -> u64 {
        self.base.position.index
    }

    /// The files after the last update.
    #[must_use]
    pub fn files(&self) -> &FileMap {
        &self.files
    }

    /// All files at the end of the log.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        let mut writes = (*self.base.writes).clone();
        for update in &self.log {
            remember(&mut writes, update);
        }
        Snapshot { position: self.last(), files: self.files.clone(), writes: Arc::new(writes) }
    }

    /// All files as they were after the update at `index`, if the log reaches back so far.
    #[must_use]
    pub fn snapshot_at(&self, index: u64) -> Option<Snapshot> {
        if index == self.last().index {
            return Some(self.snapshot());
        }
        let position = self.position(index)?;
        let mut files = self.base.files.clone();
        let mut writes = (*self.base.writes).clone();
        for update in self.log.iter().take_while(|update| update.position.index <= index) {
            apply(&mut files, update);
            remember(&mut writes, update);
        }
        keep_damage(&mut files, &self.files);
        Some(Snapshot { position, files, writes: Arc::new(writes) })
    }

    /// The copy of a file as it was after the update at `index`, corrupt if the one here is.
    #[must_use]
    pub fn copy_at(&self, file: FileId, index: u64) -> Option<Copy> {
        let updates = self.log.iter().rev().skip_while(|update| update.position.index > index);
        let last = { updates }.find(|update| update.file == file).map(|update| update.copy());
        let copy = last.or_else(|| self.base.files.get(&file).cloned())?;
        let own = self.files.get(&file).filter(|own| own.write == copy.write).cloned();
        Some(own.unwrap_or(copy))
    }

    /// The update at `index`, if the log has it.
    #[must_use]
    pub fn update(&self, index: u64) -> Option<&Arc<Update>> {
        let offset = index.checked_sub(self.base_index() + 1)?;
        self.log.get(usize::try_from(offset).ok()?)
    }

    /// The file and version that the update at `index` wrote, if that update is in the log or is the last one in the
    /// base.
    #[must_use]
    pub fn written_at(&self, index: u64) -> Option<(FileId, Version)> {
        if index != self.base_index() {
            return self.update(index).map(|update| (update.file, update.version));
        }
        let last = *self.base.writes.back()?;
        let (file, copy) = self.base.files.iter().find(|(_, copy)| (copy.write, copy.version) == last)?;
        Some((*file, copy.version))
    }

    /// The position at `index`, if it is the base or in the log.
    #[must_use]
    pub fn position(&self, index: u64) -> Option<Position> {
        if index == self.base_index() {
            return Some(self.base.position);
        }
        self.update(index).map(|update| update.position)
    }

    /// The last index whose update was logged in `epoch` or before, not beyond `limit`: the last place at
    /// which this log and one that ends in `epoch` at `limit` can agree (Raft dissertation, §3.5).
    #[must_use]
    pub fn last_index_agreeing(&self, epoch: Epoch, limit: u64) -> Option<u64> {
        let mut index = limit.min(self.last().index);
        loop {
            if self.position(index)?.epoch <= epoch {
                return Some(index);
            }
            index = index.checked_sub(1)?;
        }
    }

    /// The update of a write, if the log still has it.
    #[must_use]
    pub fn find(&self, write: WriteId) -> Option<&Arc<Update>> {
        let may_have = self.newest >= Some(write);
        may_have.then(|| self.log.iter().rev().find(|update| update.write == write)).flatten()
    }

    /// The version that a write produced, if it is among the last to have left the log.
    #[must_use]
    pub fn remembered(&self, write: WriteId) -> Option<Version> {
        self.base.writes.iter().rev().find(|(known, _)| *known == write).map(|(_, version)| *version)
    }

    /// One bit of this server's copy of a file flips. Returns whether there was a bit to flip.
    pub fn rot(&mut self, file: FileId, bit: u64) -> bool {
        rot(self.files.get_mut(&file), bit)
    }

    /// Like `rot`, and also corrupts the copy that reads return, unless that is from an earlier write.
    pub(super) fn rot_shown(&mut self, shown: &mut FileMap, file: FileId, bit: u64) {
        let is_shown = shown.get(&file).map(|copy| copy.write) == self.files.get(&file).map(|copy| copy.write);
        self.rot(file, bit);
        if is_shown {
            rot(shown.get_mut(&file), bit);
        }
    }

    /// Replaces a corrupt copy with a good one of the same write. Returns whether it did.
    pub fn repair(&mut self, file: FileId, copy: &Copy) -> bool {
        repair(&mut self.files, file, copy)
    }

    /// The bytes that the files take.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.files.size_bytes()
    }

    /// The size that the files would have after these updates. Updates already in the log are skipped, and conflicting
    /// log entries count as truncated.
    #[must_use]
    pub fn size_bytes_with(&self, updates: &[Arc<Update>]) -> u64 {
        let is_known = |update: &Arc<Update>| {
            let index = update.position.index;
            index <= self.base_index() || self.position(index) == Some(update.position)
        };
        let known = updates.iter().take_while(|update| is_known(update)).count();
        let Some(first) = updates.get(known) else { return self.size_bytes() };
        let is_cut = first.position.index <= self.last().index;
        let mut files = if is_cut { &self.base.files } else { &self.files }.clone();
        let kept = self.log.iter().filter(|update| is_cut && update.position.index < first.position.index);
        for update in kept.chain(&updates[known..]) {
            apply(&mut files, update);
        }
        files.size_bytes()
    }

    /// The size after the updates that follow `previous`, or `None` if the logs don't match there and nothing would be
    /// appended.
    #[must_use]
    pub fn size_bytes_after(&self, previous: Position, updates: &[Arc<Update>]) -> Option<u64> {
        (self.position(previous.index) == Some(previous)).then(|| self.size_bytes_with(updates))
    }

    /// Appends an update, and folds the oldest into the base when there are more than `log_limit`.
    pub fn append(&mut self, update: Arc<Update>, log_limit: usize) {
        debug_assert_eq!(update.position.index, self.last().index + 1, "a log has no holes");
        debug_assert!(update.position.epoch >= self.last().epoch, "epochs in a log never decrease");
        apply(&mut self.files, &update);
        self.newest = self.newest.max(Some(update.write));
        self.log.push_back(update);
        while self.log.len() > log_limit {
            if let Some(oldest) = self.log.pop_front() {
                apply(&mut self.base.files, &oldest);
                remember(Arc::make_mut(&mut self.base.writes), &oldest);
                self.base.position = oldest.position;
            }
        }
    }

    /// Truncates all updates from `from_index` on, except those in the base. Returns how many were removed.
    pub fn truncate(&mut self, from_index: u64) -> u64 {
        let before = self.log.len();
        while self.log.back().is_some_and(|update| update.position.index >= from_index) {
            self.log.pop_back();
        }
        let count = before - self.log.len();
        if count > 0 {
            let before = core::mem::replace(&mut self.files, self.base.files.clone());
            for update in &self.log {
                apply(&mut self.files, update);
            }
            keep_damage(&mut self.files, &before);
        }
        count as u64
    }

    /// Replaces everything with a full copy.
    pub fn install(&mut self, snapshot: Snapshot) {
        self.base = snapshot;
        self.files = self.base.files.clone();
        self.log.clear();
        self.newest = None;
    }
}

fn apply(files: &mut FileMap, update: &Update) {
    files.insert(update.file, update.copy());
}

/// Carries corruption over from `before` to the copies of the same writes in `files`.
pub(super) fn keep_damage(files: &mut FileMap, before: &FileMap) {
    for (file, copy) in before.iter().filter(|(_, copy)| !copy.is_sound()) {
        repair(files, *file, copy);
    }
}

/// One bit of a copy flips. Returns whether there was a bit to flip.
pub(super) fn rot(copy: Option<&mut Copy>, bit: u64) -> bool {
    let content = copy.and_then(|copy| copy.content.as_mut());
    let Some(content) = content.filter(|content| content.size_bytes() > 0) else { return false };
    *content = content.with_flipped_bit(bit);
    true
}

/// Replaces a corrupt copy with a good one of the same write, in the store and in the files that reads return. Returns
/// whether it did.
pub(super) fn repair_copy(store: &mut Store, shown: &mut FileMap, file: FileId, good: &Copy) -> bool {
    let is_repaired = good.is_sound() && !broken(Mutation::SkipRepair) && store.repair(file, good);
    if is_repaired {
        repair(shown, file, good);
    }
    is_repaired
}

/// Overwrites the bytes of the copy of the same write. Returns whether there was one.
pub(super) fn repair(files: &mut FileMap, file: FileId, copy: &Copy) -> bool {
    let Some(own) = files.get_mut(&file).filter(|own| own.write == copy.write) else { return false };
    own.content.clone_from(&copy.content);
    true
}

#[cfg(test)]
mod tests;
