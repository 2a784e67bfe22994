//! What a replica keeps: the siblings of each file, and for whom it keeps them.

use std::sync::Arc;

use super::siblings::Siblings;
use crate::replication::{FileMap, Held, Stored, Version, VersionVector};
use crate::sim::{Durable, FileId, ServerId, SharedMap, Time};

/// What a server has of one file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Entry {
    pub siblings: Arc<Siblings>,
    /// The replicas to which this server must still hand it off.
    pub hints: Vec<ServerId>,
    /// Set if those hints expire. Hints that move a file after a change of the ring never do.
    pub expiry: Option<HintExpiry>,
}

/// When the hints of an entry expire, and what goes with them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct HintExpiry {
    /// The timestamp of the latest hinted write.
    pub since: Time,
    /// Whether the server has the values only for others, and so drops them too.
    pub drops_values: bool,
}

/// A file's new entry. Without siblings, the file is forgotten.
#[derive(Clone, Debug)]
pub struct Record {
    pub(super) file: FileId,
    pub(super) entry: Entry,
    /// The bytes that are new on the disk.
    pub(super) size_bytes: u64,
}

/// The entries of all files of a group, on a disk or in memory.
#[derive(Clone, Debug, Default)]
pub struct Entries {
    pub(super) all: SharedMap<FileId, Entry>,
    /// For observers, the copy that stands for each file.
    pub(super) newest: FileMap,
}

impl Entries {
    pub(super) fn get(&self, file: FileId) -> Entry {
        self.all.get(&file).cloned().unwrap_or_default()
    }

    pub(super) fn set(&mut self, file: FileId, entry: Entry) {
        if let Some(newest) = entry.siblings.newest() {
            self.newest.insert(file, newest.clone());
            self.all.insert(file, entry);
        } else {
            self.newest.remove(&file);
            self.all.remove(&file);
        }
    }
}

impl Durable for Entries {
    type Record = Record;

    fn apply(&mut self, record: Record) {
        self.set(record.file, record.entry);
    }

    fn size_bytes(&self) -> u64 {
        self.all.values().map(|entry| entry.siblings.size_bytes()).sum()
    }
}

impl Stored for Entries {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.newest)
    }

    fn held(&self, file: FileId) -> Held<'_> {
        Held::Siblings(self.all.get(&file).map_or(&[], |entry| entry.siblings.copies()))
    }

    fn vector(&self, file: FileId, version: Version) -> Option<&VersionVector> {
        let (_, clock) = self.all.get(&file)?.siblings.iter().find(|(copy, _)| copy.version == version)?;
        Some(&clock.vector)
    }

    fn rot(&mut self, file: FileId, bit: u64) -> bool {
        let mut entry = self.get(file);
        let happened = Arc::make_mut(&mut entry.siblings).rot(bit);
        self.set(file, entry);
        happened
    }
}
