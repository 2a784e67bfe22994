//! The journal of committed changes, the backups' jobs, and the restore.
//!
//! - What a backup can restore of a file is a prefix of the journal, so it only records which prefixes it has.
//! - A backup never drops its last good copy of a file that it can't copy.
//! - At most one restore runs. Meanwhile no job runs, and only the restore changes its files.
//! - A restore's write without an ack is remembered, since the servers may still commit it.

mod commits;
mod jobs;
mod journal;
mod places;
pub(crate) mod recovery;
pub(crate) mod restore;
pub(crate) mod settings;
mod sources;
pub(crate) mod step;
mod store;
mod unacknowledged;
pub(crate) mod view;

use core::ops::Range;
use std::collections::BTreeSet;

use super::command::error::CommandError;
use crate::sim::{Content, FileId, OperationId, SharedMap, Time};
use journal::Journal;
use recovery::{Recovery, Restore, RestoreWrite};
use settings::BackupSettings;
use store::Backup;

#[derive(Clone, Debug, Default)]
pub(crate) struct Backups {
    all: Vec<Backup>,
    /// Empty in a world without backups.
    journal: Journal,
    /// The files with a change that a server has logged, and that is not acknowledged.
    in_doubt: BTreeSet<FileId>,
    /// The content of each write of a split file whose client got no ack.
    failed_writes: SharedMap<OperationId, Content>,
    /// The writes of restores that got no ack. The servers may commit them all the same.
    unacknowledged_restores: SharedMap<FileId, SharedMap<OperationId, RestoreWrite>>,
    /// When the schedules began. Commands and reports measure their times from here.
    start: Time,
    restore: Option<Restore>,
    /// The last one belongs to `restore`, while that runs.
    recoveries: Vec<Recovery>,
}

impl Backups {
    pub fn new(backups: Vec<BackupSettings>) -> Self {
        Self { all: backups.into_iter().map(Backup::new).collect(), ..Self::default() }
    }

    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Returns the index of each backup.
    pub fn begin(&mut self, now: Time) -> Range<usize> {
        self.start = now;
        0..self.all.len()
    }

    pub fn starts_empty(&self, backup: usize) -> bool {
        self.all[backup].settings.starts_empty
    }

    /// Drops the running restore without a result.
    pub fn abandon_restore(&mut self) {
        self.restore = None;
    }

    pub fn is_restoring(&self) -> bool {
        self.restore.is_some()
    }

    pub fn is_being_restored(&self, file: FileId) -> bool {
        self.restore.as_ref().is_some_and(|restore| restore.covers(file))
    }

    pub fn recoveries(&self) -> &[Recovery] {
        &self.recoveries
    }

    pub fn has_unfinished_restore(&self) -> bool {
        self.recoveries.iter().any(|restore| restore.finished.is_none())
    }

    fn find_backup(&self, name: &str) -> Result<usize, CommandError> {
        let found = self.all.iter().position(|backup| backup.settings.name == name);
        found.ok_or_else(|| CommandError::NoSuchBackup(name.to_owned()))
    }
}
