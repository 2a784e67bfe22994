//! What the backups hold, and what a restore would bring back.

use super::Backups;
use super::settings::BackupSettings;
use super::store::Backup;
use crate::replication::Version;
use crate::sim::{Content, FileId, Span};
use crate::world::assessment::Assessor;

/// The state of a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackupStatus {
    /// It can be restored, and its last job succeeded.
    Ready,
    /// It can be restored, but its jobs store nothing new, or skip some files.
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
    /// The files that its last job could not copy. It keeps any earlier copy of them.
    pub missing: Vec<FileId>,
}

impl Backups {
    pub fn views(&self, assessor: Assessor<'_>) -> Vec<BackupView> {
        self.all.iter().enumerate().map(|(index, backup)| self.backup_view(assessor, index, backup)).collect()
    }

    fn backup_view(&self, assessor: Assessor<'_>, index: usize, backup: &Backup) -> BackupView {
        let Assessor { cluster, now, .. } = assessor;
        let journal = &self.journal;
        let start = self.start;
        let restore = self.restore.as_ref().filter(|restore| restore.backup == index);
        let planned = backup.plan(journal, now, None);
        let point = planned.map(|plan| restore.map_or(plan.point, |restore| restore.point));
        let status = match point {
            None => BackupStatus::Empty,
            _ if !backup.settings.place.is_readable(cluster) => BackupStatus::Unavailable,
            _ if restore.is_some() => BackupStatus::Restoring,
            _ if backup.is_broken || backup.has_failed_job || !backup.missing.is_empty() => BackupStatus::Failing,
            _ => BackupStatus::Ready,
        };
        let ranges = backup.segments.iter().map(|segment| (backup.base(*segment, journal, now), segment.end));
        let files = point.into_iter().flat_map(|point| backup.files(journal, point));
        BackupView {
            settings: backup.settings.clone(),
            status,
            missing: backup.missing.clone(),
            ranges: ranges.map(|(from, to)| (from.at.since(start), to.at.since(start))).collect(),
            point: point.map(|point| point.at.since(start)),
            files: files.filter_map(|entry| Some((entry.file, entry.version, entry.content.clone()?))).collect(),
            stored_bytes: backup.stored_bytes(journal, now),
        }
    }
}
