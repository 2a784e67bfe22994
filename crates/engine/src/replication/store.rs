//! The replicated log of updates, and the files that it makes.

use core::fmt;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::FileMap;
use super::mutation::{Mutation, broken};
use crate::sim::{Content, FileId, OperationId};

/// The time in which one server is the primary; the coordinator raises it with each promotion. Raft calls it a term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Epoch(pub u64);

impl Epoch {
    /// The epoch after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

impl fmt::Display for Epoch {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

/// The version of a file: 1 when it is first written, one more with each update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Version(pub u64);

impl fmt::Display for Version {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "v{}", self.0)
    }
}

/// A place in the log. A later epoch is more up to date than any index of an earlier one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Position {
    /// The epoch in which the update was logged.
    pub epoch: Epoch,
    /// Its number in the log, from 1.
    pub index: u64,
}

/// The name of one write: the operation that asked for it, and which attempt of it.
///
/// A client that retries with an idempotency key sends the same name again, so that the write is done once;
/// one that retries without it sends a new attempt, which counts as another write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct WriteId {
    /// The operation.
    pub operation: OperationId,
    /// The attempt, from 0.
    pub attempt: u8,
}

/// What an update does to its file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// The file now has this content.
    Put(Content),
    /// The file is gone.
    Delete,
}

/// One update in the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Update {
    /// Its place in the log.
    pub position: Position,
    /// The file that it changes.
    pub file: FileId,
    /// The version that it makes.
    pub version: Version,
    /// What it does.
    pub change: Change,
    /// The write that asked for it.
    pub write: WriteId,
    /// What it replaces: several revisions, where these knew nothing of each other.
    pub replaces: Revisions,
}

impl Update {
    /// The update by which a write changes a file of which there is this copy so far.
    #[must_use]
    pub fn of(before: Option<&Copy>, position: Position, file: FileId, change: Change, write: WriteId) -> Self {
        let version = Version(before.map_or(0, |copy| copy.version.0) + 1);
        Self { position, file, version, change, write, replaces: before.map(Copy::revision).into() }
    }

    /// What it makes of the file.
    #[must_use]
    pub fn revision(&self) -> Revision {
        Revision { version: self.version, epoch: self.position.epoch, write: self.write }
    }

    /// The copy that a server has of the file after this update.
    #[must_use]
    pub fn copy(&self) -> Copy {
        let content = match &self.change {
            Change::Put(content) => Some(content.clone()),
            Change::Delete => None,
        };
        Copy { version: self.version, epoch: self.position.epoch, write: self.write, content }
    }

    /// The bytes that the update takes on a link, with some 100 bytes of header.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        match &self.change {
            Change::Put(content) => 100 + content.size_bytes(),
            Change::Delete => 100,
        }
    }
}

/// A state of a file in its history.
///
/// A write can be done twice, by two primaries that don't know of each other, or by one that has forgotten it: each
/// time it makes another revision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Revision {
    /// The version; what it replaced has an earlier one.
    pub version: Version,
    /// The epoch of the primary that logged it.
    pub epoch: Epoch,
    /// The write.
    pub write: WriteId,
}

/// Some revisions of a file. Mostly there is none or one, which take no memory of their own.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Revisions {
    /// None.
    #[default]
    None,
    /// One.
    One(Revision),
    /// Several, of which none comes after another.
    Several(Arc<[Revision]>),
}

impl Revisions {
    /// All of them.
    #[must_use]
    pub fn as_slice(&self) -> &[Revision] {
        match self {
            Self::None => &[],
            Self::One(one) => core::slice::from_ref(one),
            Self::Several(several) => several,
        }
    }
}

impl From<Option<Revision>> for Revisions {
    fn from(revision: Option<Revision>) -> Self {
        revision.map_or(Self::None, Self::One)
    }
}

impl FromIterator<Revision> for Revisions {
    fn from_iter<I: IntoIterator<Item = Revision>>(revisions: I) -> Self {
        let all: Vec<Revision> = revisions.into_iter().collect();
        match all.as_slice() {
            [] => Self::None,
            [one] => Self::One(*one),
            _ => Self::Several(Arc::from(all)),
        }
    }
}

/// The state of one file on one server. A deleted file leaves its last version behind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Copy {
    /// The version.
    pub version: Version,
    /// The epoch of the primary that logged it.
    pub epoch: Epoch,
    /// The write that made it.
    pub write: WriteId,
    /// Its bytes; none once the file is deleted.
    pub content: Option<Content>,
}

impl Copy {
    /// The state of the file that it is a copy of.
    #[must_use]
    pub fn revision(&self) -> Revision {
        Revision { version: self.version, epoch: self.epoch, write: self.write }
    }

    /// The bytes that it takes.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.content.as_ref().map_or(0, Content::size_bytes)
    }

    /// Whether [`Self::is_sound`] would fail, without the time that it takes to compute a checksum.
    #[must_use]
    pub fn is_corrupt(&self) -> bool {
        self.content.as_ref().is_some_and(Content::is_corrupt)
    }

    /// The update that made it, in a protocol without a log.
    #[must_use]
    pub fn update(&self, file: FileId) -> Update {
        let (position, change) = (Position { epoch: self.epoch, index: 0 }, self.content.clone());
        let change = change.map_or(Change::Delete, Change::Put);
        Update { position, file, version: self.version, change, write: self.write, replaces: Revisions::None }
    }

    /// Whether its bytes still have their checksum; a deleted file has none to lose.
    #[must_use]
    pub fn is_sound(&self) -> bool {
        self.content.as_ref().is_none_or(Content::is_sound)
    }
}

/// The files on one server.
pub type Files = BTreeMap<FileId, Copy>;

/// All files at one place in the log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// The place of the last update in it.
    pub position: Position,
    /// The files.
    pub files: Arc<Files>,
    /// The last writes in it, oldest first, and the versions that they made: by them a request that comes again
    /// is known. Some 64 of them (`WRITES_REMEMBERED`).
    pub writes: Arc<VecDeque<(WriteId, Version)>>,
}

impl Snapshot {
    /// The bytes that the files take.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.files.values().map(Copy::size_bytes).sum()
    }
}

/// A [`Snapshot`] that a server keeps and changes: what its log no longer has.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Base {
    pub position: Position,
    pub files: FileMap,
    pub writes: Arc<VecDeque<(WriteId, Version)>>,
}

impl From<Snapshot> for Base {
    fn from(Snapshot { position, files, writes }: Snapshot) -> Self {
        Self { position, files: FileMap::from(&*files), writes }
    }
}

/// How many writes are remembered that the log has no more.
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
    base: Base,
    log: VecDeque<Arc<Update>>,
    files: FileMap,
    /// The log has no write after this one: most requests are new, and are known for it without a search.
    newest: Option<WriteId>,
}

impl Store {
    /// The place of the last update.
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
    pub fn file_map(&self) -> &FileMap {
        &self.files
    }

    /// The same as a plain map. The first call after a change copies all files.
    #[must_use]
    pub fn files(&self) -> &Files {
        self.files.as_files()
    }

    /// All files at the end of the log.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        let mut writes = (*self.base.writes).clone();
        for update in &self.log {
            remember(&mut writes, update);
        }
        Snapshot { position: self.last(), files: Arc::new(self.files.to_files()), writes: Arc::new(writes) }
    }

    /// All files as they were after the update at `index`, if the log reaches back so far.
    #[must_use]
    pub fn snapshot_at(&self, index: u64) -> Option<Snapshot> {
        if index == self.last().index {
            return Some(self.snapshot());
        }
        let position = self.position(index)?;
        let (mut files, mut writes) = (self.base.files.clone(), (*self.base.writes).clone());
        for update in self.log.iter().take_while(|update| update.position.index <= index) {
            apply(&mut files, update);
            remember(&mut writes, update);
        }
        keep_damage(&mut files, &self.files);
        Some(Snapshot { position, files: Arc::new(files.to_files()), writes: Arc::new(writes) })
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

    /// The file and version that the update at `index` wrote, if that update is in the log or is the last one in the base.
    #[must_use]
    pub fn written_at(&self, index: u64) -> Option<(FileId, Version)> {
        if index != self.base_index() {
            return self.update(index).map(|update| (update.file, update.version));
        }
        let last = *self.base.writes.back()?;
        let (file, copy) = self.base.files.iter().find(|(_, copy)| (copy.write, copy.version) == last)?;
        Some((*file, copy.version))
    }

    /// The place at `index`, if it is the base or in the log.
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

    /// The version that a write made which the log has no more, if it is one of the last.
    #[must_use]
    pub fn remembered(&self, write: WriteId) -> Option<Version> {
        self.base.writes.iter().rev().find(|(known, _)| *known == write).map(|(_, version)| *version)
    }

    /// One bit of this server's copy of a file flips. Returns whether there was a bit to flip.
    pub fn rot(&mut self, file: FileId, bit: u64) -> bool {
        rot(self.files.get_mut(&file), bit)
    }

    /// The same, where readers are shown a copy in memory: what flipped in it is wrong as well, unless it is of an earlier write.
    pub(super) fn rot_shown(&mut self, shown: &mut FileMap, file: FileId, bit: u64) {
        let is_shown = shown.get(&file).map(|copy| copy.write) == self.files.get(&file).map(|copy| copy.write);
        self.rot(file, bit);
        if is_shown {
            rot(shown.get_mut(&file), bit);
        }
    }

    /// Puts a good copy in the place of a corrupt one of the same write. Returns whether it did.
    pub fn repair(&mut self, file: FileId, copy: &Copy) -> bool {
        repair(&mut self.files, file, copy)
    }

    /// The bytes that the files take.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.files.size_bytes()
    }

    /// The bytes that the files would take after these updates. Those that the log has are left out, and where they
    /// disagree with it, it is taken to be cut off first.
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

    /// The same of updates that come after this place; none where the logs don't meet there, so that nothing is appended.
    #[must_use]
    pub fn size_bytes_after(&self, previous: Position, updates: &[Arc<Update>]) -> Option<u64> {
        (self.position(previous.index) == Some(previous)).then(|| self.size_bytes_with(updates))
    }

    /// Appends an update, and folds the oldest into the base when there are more than `log_limit`.
    pub fn append(&mut self, update: Arc<Update>, log_limit: usize) {
        debug_assert_eq!(update.position.index, self.last().index + 1, "a log has no holes");
        debug_assert!(update.position.epoch >= self.last().epoch, "nobody logs for a primary after its successor");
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

    /// Cuts off all updates from `from_index` on; what is in the base stays. Returns how many went.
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

    /// Replaces everything by a full copy.
    pub fn install(&mut self, snapshot: Snapshot) {
        self.base = snapshot.into();
        self.files = self.base.files.clone();
        self.log.clear();
        self.newest = None;
    }
}

fn apply(files: &mut FileMap, update: &Update) {
    files.insert(update.file, update.copy());
}

/// What rotted stays corrupt, where the files still have copies of the same writes.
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

/// Puts a good copy in the place of the corrupt one of the same write, in the log's files and in those that readers see.
/// Returns whether it did.
pub(super) fn mend(store: &mut Store, shown: &mut FileMap, file: FileId, good: &Copy) -> bool {
    let is_mended = good.is_sound() && !broken(Mutation::SkipRepair) && store.repair(file, good);
    if is_mended {
        repair(shown, file, good);
    }
    is_mended
}

/// Puts the bytes of a copy in the place of those of one of the same write. Returns whether it did.
pub(super) fn repair(files: &mut FileMap, file: FileId, copy: &Copy) -> bool {
    let Some(own) = files.get_mut(&file).filter(|own| own.write == copy.write) else { return false };
    own.content.clone_from(&copy.content);
    true
}

#[cfg(test)]
mod tests;
