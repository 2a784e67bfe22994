//! A server's log of updates, and the disk that stores it.

use std::sync::Arc;

use super::Write;
use crate::replication::{Copy, Epoch, FileMap, Position, Stored, Update, WriteId};
use crate::sim::{Durable, FileId};

/// A sequence of updates, numbered from 1, and the files that result from them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log {
    updates: Vec<Arc<Update>>,
    files: FileMap,
}

impl Log {
    /// The number of the last update; 0 if there is none.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.last().index
    }

    /// Turns a write into the next update, without adding it to the log.
    #[must_use]
    pub fn next(&self, epoch: Epoch, write: Write) -> Arc<Update> {
        let Write { file, change, id } = write;
        let position = Position { epoch, index: self.end() + 1 };
        Arc::new(Update::new(self.files.get(&file), position, file, change, id))
    }

    /// Puts an update at its position, discarding any updates at or after that position.
    pub fn put(&mut self, update: &Arc<Update>) {
        self.cut_from(update.position.index);
        self.files.insert(update.file, update.copy());
        self.updates.push(Arc::clone(update));
    }

    /// The current copy of a file, or `None` if the file never existed.
    #[must_use]
    pub fn file(&self, file: FileId) -> Option<Copy> {
        self.files.get(&file).cloned()
    }

    /// The number of a file's last update; 0 if it has none.
    #[must_use]
    pub fn last_update_of(&self, file: FileId) -> u64 {
        let last = self.updates.iter().rev().find(|update| update.file == file);
        last.map_or(0, |update| update.position.index)
    }

    /// The update with this number.
    pub(super) fn update(&self, number: u64) -> Option<&Arc<Update>> {
        let place = self.updates.binary_search_by_key(&number, |update| update.position.index).ok()?;
        self.updates.get(place)
    }

    pub(super) fn updates(&self) -> &[Arc<Update>] {
        &self.updates
    }

    pub(super) fn files(&self) -> &FileMap {
        &self.files
    }

    /// The position of the last update.
    pub(super) fn last(&self) -> Position {
        self.updates.last().map_or_else(Position::default, |update| update.position)
    }

    /// The length of the two logs' common prefix.
    pub(super) fn shared_with(&self, other: &Self) -> usize {
        let pairs = self.updates.iter().zip(&other.updates);
        pairs.take_while(|(own, other)| own.position == other.position).count()
    }

    /// Whether one of the updates was made by this write.
    pub(super) fn has(&self, write: WriteId) -> bool {
        self.updates.iter().rev().any(|update| update.write == write)
    }

    pub(super) fn size_bytes(&self) -> u64 {
        self.files.size_bytes()
    }

    /// Discards the updates from this number on.
    pub(super) fn cut_from(&mut self, number: u64) {
        let kept = self.updates.partition_point(|update| update.position.index < number);
        if kept < self.updates.len() {
            self.updates.truncate(kept);
            self.files = self.updates.iter().map(|update| (update.file, update.copy())).collect();
        }
    }
}

/// The state that survives a crash.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    /// The newest epoch that the server has promised to follow.
    pub epoch: Epoch,
    /// The epoch of the last primary whose log it has followed.
    pub followed: Epoch,
    /// Its updates.
    pub log: Log,
}

/// A change to the disk.
#[derive(Clone, Debug)]
pub enum Record {
    /// The server promised to follow a new epoch.
    Epoch(Epoch),
    /// From now on, the log follows the primary of this epoch.
    Followed(Epoch),
    /// Puts an update at its position in the log.
    Put(Arc<Update>),
    /// Discards the updates from this number on.
    CutFrom(u64),
}

impl Record {
    /// The record's size, including a header of about 100 bytes.
    pub(super) fn size_bytes(&self) -> u64 {
        if let Self::Put(update) = self { update.size_bytes() } else { 100 }
    }
}

impl Stored for Disk {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.log.files)
    }

    fn log_end(&self) -> Option<Position> {
        Some(self.log.last())
    }

    fn epoch(&self) -> Epoch {
        self.epoch
    }
}

impl Durable for Disk {
    type Record = Record;

    fn apply(&mut self, record: Record) {
        match record {
            Record::Epoch(epoch) => self.epoch = epoch,
            Record::Followed(epoch) => self.followed = epoch,
            Record::Put(update) => self.log.put(&update),
            Record::CutFrom(number) => self.log.cut_from(number),
        }
    }

    fn size_bytes(&self) -> u64 {
        self.log.size_bytes()
    }
}
