//! The state of a world's backups.
//!
//! The journal lists every change that the servers have committed. A backup never has a gap, so whatever it can restore is a prefix of the
//! journal, and it only has to record which prefixes it has.

pub(crate) mod journal;
pub(crate) mod recovery;
pub(crate) mod settings;
pub(crate) mod step;
pub(crate) mod store;

use std::collections::BTreeSet;

use crate::sim::{Content, FileId, OperationId, SharedMap, Time};
use journal::Journal;
use recovery::{Recovery, Restore, RestoreWrite};
use store::Backup;

#[derive(Clone, Debug, Default)]
pub(crate) struct Backups {
    pub all: Vec<Backup>,
    /// Empty in a world without backups.
    pub journal: Journal,
    /// The files with a change that a server has logged, and that is not acknowledged.
    pub in_doubt: BTreeSet<FileId>,
    /// The content of each write of a split file whose client got no ack.
    pub failed_writes: SharedMap<OperationId, Content>,
    /// The writes of restores that got no ack. The servers may commit them all the same.
    pub unacknowledged_restores: SharedMap<FileId, SharedMap<OperationId, RestoreWrite>>,
    /// When the schedules began. Commands and reports measure their times from here.
    pub start: Time,
    pub restore: Option<Restore>,
    /// The last one belongs to `restore`, while that runs.
    pub recoveries: Vec<Recovery>,
}
