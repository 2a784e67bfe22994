//! The durable state of a protocol that keeps one log, and the records that change it.

use std::sync::Arc;

use super::{Copy, Epoch, FileMap, Position, Snapshot, Store, Stored, Update};
use crate::sim::{Durable, FileId};

/// What a server has on disk: the epoch that it promised, its log and its files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogDisk {
    /// The highest epoch that it promised or followed.
    pub epoch: Epoch,
    /// Log and files.
    pub store: Store,
}

/// A change on the disk.
#[derive(Clone, Debug)]
pub enum LogRecord {
    /// A new epoch.
    Epoch(Epoch),
    /// An update to append, and the limit on the log's length.
    Append(Arc<Update>, usize),
    /// Truncates all updates from this index on.
    Truncate(u64),
    /// A full copy replaces everything.
    Install(Snapshot),
    /// A good copy replaces a corrupt one of the same write.
    Repair(FileId, Copy),
}

impl LogRecord {
    /// Its size on disk, including a header of about 100 bytes.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        match self {
            Self::Epoch(_) | Self::Truncate(_) => 100,
            Self::Append(update, _) => update.size_bytes(),
            Self::Install(snapshot) => 100 + snapshot.size_bytes(),
            Self::Repair(_, copy) => 100 + copy.size_bytes(),
        }
    }
}

impl Stored for LogDisk {
    fn files(&self) -> Option<&FileMap> {
        Some(self.store.files())
    }

    fn rot(&mut self, file: FileId, bit: u64) -> bool {
        self.store.rot(file, bit)
    }

    fn logged_copy(&self, file: FileId) -> Option<Copy> {
        self.store.find(self.store.files().get(&file)?.write).map(|update| update.copy())
    }

    fn log_end(&self) -> Option<Position> {
        Some(self.store.last())
    }

    fn epoch(&self) -> Epoch {
        self.epoch
    }
}

impl Durable for LogDisk {
    type Record = LogRecord;

    fn apply(&mut self, record: LogRecord) {
        match record {
            LogRecord::Epoch(epoch) => self.epoch = epoch,
            LogRecord::Append(update, log_limit) => self.store.append(update, log_limit),
            LogRecord::Truncate(from_index) => {
                self.store.truncate(from_index);
            }
            LogRecord::Install(snapshot) => self.store.install(snapshot),
            LogRecord::Repair(file, copy) => {
                self.store.repair(file, &copy);
            }
        }
    }

    fn size_bytes(&self) -> u64 {
        self.store.size_bytes()
    }
}
