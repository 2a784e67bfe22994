//! The shards of all files of a group.

use std::sync::Arc;

use super::shards::Shards;
use crate::replication::{FileMap, Held, Stored};
use crate::sim::{Durable, FileId, SharedMap};

/// A file's new shards and promise.
#[derive(Clone, Debug)]
pub struct Record {
    pub(super) file: FileId,
    pub(super) shards: Arc<Shards>,
    /// The bytes that are new on the disk.
    pub(super) size_bytes: u64,
}

/// The shards of all files of a group, on a disk or in memory.
#[derive(Clone, Debug, Default)]
pub struct ShardStore {
    pub(super) all: SharedMap<FileId, Arc<Shards>>,
    /// For observers, the committed shard of each file.
    pub(super) committed: FileMap,
}

impl ShardStore {
    pub(super) fn get(&self, file: FileId) -> Arc<Shards> {
        self.all.get(&file).cloned().unwrap_or_default()
    }

    pub(super) fn set(&mut self, file: FileId, shards: Arc<Shards>) {
        if let Some((copy, _)) = shards.committed() {
            self.committed.insert(file, copy.clone());
        }
        self.all.insert(file, shards);
    }
}

impl Durable for ShardStore {
    type Record = Record;

    fn apply(&mut self, record: Record) {
        self.set(record.file, record.shards);
    }

    fn size_bytes(&self) -> u64 {
        self.all.values().map(|shards| shards.size_bytes()).sum()
    }
}

impl Stored for ShardStore {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.committed)
    }

    fn held(&self, file: FileId) -> Held<'_> {
        self.all.get(&file).map_or(Held::Copy(None), |shards| shards.held())
    }

    fn rot(&mut self, file: FileId, bit: u64) -> bool {
        let mut shards = self.get(file);
        let happened = Arc::make_mut(&mut shards).rot(bit);
        if happened {
            self.set(file, shards);
        }
        happened
    }
}
