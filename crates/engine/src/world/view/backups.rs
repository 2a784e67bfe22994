//! What the backups hold, and what a restore would bring back.

use crate::check::{Claim, Statement};
use crate::replication::Version;
use crate::say;
use crate::sim::{Content, FileId, Span, Time};
use crate::world::assessment::verdict::Verdict;
use crate::world::command::Command;
use crate::world::engine::World;
use crate::world::state::backup::journal::Entry;
use crate::world::state::backup::settings::BackupSettings;
use crate::world::state::backup::store::Backup;

/// The state of a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackupStatus {
    /// It can be restored, and its last job succeeded.
    Ready,
    /// It can be restored, but its jobs store nothing new.
    Failing,
    /// Its server or its zone is down, or cut off from the clients.
    Unavailable,
    /// It holds nothing.
    Empty,
    /// A restore from it is running.
    Restoring,
}

impl BackupStatus {
    /// Its word in reports.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ready => "ready",
            Self::Failing => "failing",
            Self::Unavailable => "unavailable",
            Self::Empty => "empty",
            Self::Restoring => "restoring",
        }
    }
}

/// A backup at one moment. Times are measured from the start of the run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BackupView {
    /// Its settings.
    pub settings: BackupSettings,
    /// Its state.
    pub status: BackupStatus,
    /// The times that it can restore: from each snapshot to the end of its log, oldest first.
    pub ranges: Vec<(Span, Span)>,
    /// The moment that a restore without a time goes back to, or that the running restore does.
    pub point: Option<Span>,
    /// The files as of that moment.
    pub files: Vec<(FileId, Version, Content)>,
    /// The size of its snapshots and its log.
    pub stored_bytes: u64,
}

impl World {
    /// Its backups.
    #[must_use]
    pub fn backups(&self) -> Vec<BackupView> {
        self.backups.all.iter().enumerate().map(|(index, backup)| self.backup_view(index, backup)).collect()
    }

    fn backup_view(&self, index: usize, backup: &Backup) -> BackupView {
        let journal = &self.backups.journal;
        let start = self.backups.start;
        let restore = self.backups.restore.as_ref().filter(|restore| restore.backup == index);
        let planned = backup.plan(journal, self.now, None);
        let point = planned.map(|plan| restore.map_or(plan.point, |restore| restore.point));
        let status = match point {
            None => BackupStatus::Empty,
            _ if !self.is_place_readable(backup.settings.place) => BackupStatus::Unavailable,
            _ if restore.is_some() => BackupStatus::Restoring,
            _ if backup.is_broken || backup.has_failed_job => BackupStatus::Failing,
            _ => BackupStatus::Ready,
        };
        let ranges = backup.segments.iter().map(|segment| (backup.base(*segment, journal, self.now), segment.end));
        let files = journal.files(point.map_or(0, |point| point.length));
        BackupView {
            settings: backup.settings.clone(),
            status,
            ranges: ranges.map(|(from, to)| (from.at.since(start), to.at.since(start))).collect(),
            point: point.map(|point| point.at.since(start)),
            files: files.filter_map(|entry| Some((entry.file, entry.version, entry.content.clone()?))).collect(),
            stored_bytes: backup.stored_bytes(journal, self.now),
        }
    }

    /// The newest version of a file that an available backup holds, as a [`Claim::Restorable`].
    #[must_use]
    pub fn restorable(&self, file: FileId) -> Option<Claim> {
        let journal = &self.backups.journal;
        let to = self.last_time_with(file, None)?;
        let (index, entry) = self.restored_value(file, to)?;
        let by_default = self.plan_restore(index, None).ok().and_then(|plan| journal.value(file, plan.point.length));
        let needs_time = by_default.is_none_or(|other| other.operation != entry.operation);
        let to = needs_time.then(|| to.since(self.backups.start));
        let backup = self.backups.all[index].settings.name.clone();
        Some(Claim::Restorable { backup, to, version: entry.version })
    }

    /// The backup that gets closest to a time, and what it has of a file.
    fn restored_value(&self, file: FileId, to: Time) -> Option<(usize, &Entry)> {
        let (index, plan) = self.best_restore(Some(to)).ok()?;
        Some((index, self.backups.journal.value(file, plan.point.length)?))
    }

    /// Version numbers start again after a loss, so the backup's write may share one with the write that a reason names.
    fn namesake_in_backup(&self, file: FileId, verdict: Verdict) -> Option<&'static str> {
        let (_, entry) = self.restored_value(file, self.last_time_with(file, None)?)?;
        let (version, operation) = if verdict == Verdict::LostAcknowledged {
            self.lost_write(file).map(|lost| (lost.version, lost.operation))?
        } else {
            self.requests
                .history()
                .last_acknowledged(file)
                .map(|last| (last.revision.version, last.revision.write.operation))?
        };
        if version != entry.version || self.backups.journal.origin(file, operation) == entry.origin {
            return None;
        }
        Some(if entry.operation > operation {
            " (a later write with the same number)"
        } else {
            " (an earlier write with the same number)"
        })
    }

    /// The restore that brings back the most recently deleted file, or else the newest state. None if no restore can start.
    #[must_use]
    pub fn suggested_restore(&self) -> Option<Command> {
        if self.is_restoring() {
            return None;
        }
        let (index, _) = self.best_restore(Some(self.now)).ok()?;
        let journal = &self.backups.journal;
        let values = self.requests.history().files().filter_map(|file| journal.value(file, journal.len()));
        let deleted =
            values.filter(|entry| entry.content.is_none() && entry.is_from_client()).max_by_key(|entry| entry.at);
        if let Some(Claim::Restorable { backup, to, .. }) = deleted.and_then(|entry| self.restorable(entry.file)) {
            return Some(Command::Restore { backup: Some(backup), to });
        }
        let BackupSettings { name, delay, .. } = &self.backups.all[index].settings;
        Some(Command::Restore { backup: Some(name.clone()), to: delay.map(|_| self.now.since(self.backups.start)) })
    }

    /// A ledger's reason, followed by what a restore would bring back.
    #[doc(hidden)]
    #[must_use]
    pub fn with_restorable(&self, file: FileId, verdict: Verdict, reason: Statement) -> Statement {
        // If a deletion was undone, the trouble is that the content is back.
        if self.backups.all.is_empty() || (verdict == Verdict::LostAcknowledged && self.is_about_deletion(file)) {
            reason
        } else if self.is_restoring() {
            say![reason, " A restore is running."]
        } else if let Some(restorable) = self.restorable(file) {
            let condition = self.restore_condition(file).map(|condition| say![" once ", condition.clause()]);
            say![reason, " ", restorable, self.namesake_in_backup(file, verdict), condition, "."]
        } else {
            say![reason, Claim::NotRestorable, " No available backup has it."]
        }
    }
}
