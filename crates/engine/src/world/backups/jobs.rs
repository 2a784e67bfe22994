//! Fills the backups: takes snapshots and ships the log.
//!
//! A job skips a file if the running servers that it can reach lack acknowledged data of it. The backup keeps its last
//! good copy of that file, until a job can copy the file again. A job fails if it can copy none of its files.

use std::collections::BTreeSet;

use super::Backups;
use super::journal::{Point, Reading};
use super::settings::BackupPlace;
use crate::check::CopyHealth;
use crate::event::{BackupAction, BackupFailure, EventKind};
use crate::notation::PERIOD_MIN;
use crate::replication::Revision;
use crate::sim::{FileId, ServerId, Span};
use crate::world::assessment::Assessor;
use crate::world::cluster::ClusterState;
use crate::world::command::error::CommandError;
use crate::world::state::due::Job;

impl Backups {
    pub fn run_job(&mut self, assessor: Assessor<'_>, index: usize, job: Job) -> Vec<EventKind> {
        // A half-restored cluster is not worth keeping.
        if self.is_restoring() {
            return Vec::new();
        }
        let mut events = Vec::new();
        let backup = &self.all[index];
        let skipped: Vec<FileId> = backup.skipped_files().collect();
        let end_before = backup.end();
        let result = match job {
            _ if backup.is_broken => Err(BackupFailure::Broken),
            _ if !backup.settings.place.is_up(assessor.cluster) => Err(BackupFailure::Unavailable),
            Job::Snapshot => self.take_snapshot(assessor, index, &mut events),
            Job::ShipLog => {
                self.log_commits(assessor);
                self.ship_log(assessor, index, &mut events)
            }
        };
        let backup = &mut self.all[index];
        backup.assert_invariants(&self.journal, end_before);
        let had_failed = core::mem::replace(&mut backup.has_failed_job, result.is_err());
        if let Err(reason) = result
            && (job == Job::Snapshot || !had_failed)
        {
            let backup = backup.settings.name.clone();
            events.push(EventKind::BackupFailed { backup, reason });
        }
        if result.is_ok()
            && !backup.missing.is_empty()
            && (job == Job::Snapshot || had_failed || backup.missing != skipped)
        {
            events.push(EventKind::BackupIncomplete {
                backup: backup.settings.name.clone(),
                files: backup.missing.clone(),
            });
        }
        events
    }

    fn take_snapshot(
        &mut self,
        assessor: Assessor<'_>,
        index: usize,
        events: &mut Vec<EventKind>,
    ) -> Result<(), BackupFailure> {
        let Assessor { history, now, .. } = assessor;
        for file in history.files().collect::<Vec<_>>() {
            self.record_commits(assessor, file, Reading::Whole);
        }
        let present = Point { at: now, length: self.journal.len() };
        let missing = self.missing_files(assessor, index, &history.files().collect())?;
        if self.all[index].has_log() {
            // The snapshot is valid even if the log before it is incomplete.
            let _ = self.ship_log(assessor, index, events);
        }
        self.skip(index, missing, present);
        let backup = &mut self.all[index];
        backup.add_snapshot(present);
        let files = backup
            .files(&self.journal, present)
            .filter(|entry| backup.missing.binary_search(&entry.file).is_err())
            .count();
        events.push(EventKind::BackupTaken { backup: backup.settings.name.clone(), files });
        Ok(())
    }

    fn ship_log(
        &mut self,
        assessor: Assessor<'_>,
        index: usize,
        events: &mut Vec<EventKind>,
    ) -> Result<(), BackupFailure> {
        let present = Point { at: assessor.now, length: self.journal.len() };
        let Some(last) = self.all[index].segments.back() else { return Ok(()) };
        let range = last.end.length..present.length;
        let skipped: Vec<FileId> = self.all[index].skipped_files().collect();
        let changed = self.journal.entries(range.clone()).map(|entry| entry.file);
        // An idle log must not hide that the last snapshot has failed.
        let doubtful = skipped.iter().chain(&self.all[index].missing).copied();
        let files = changed.chain(doubtful).collect();
        let missing = match self.missing_files(assessor, index, &files) {
            Err(_) if self.all[index].missing == skipped => skipped,
            result => result?,
        };
        // No log leads across a loss, so such a file is copied whole.
        for entry in self.journal.entries(range.clone()).filter(|entry| entry.follows_loss) {
            self.all[index].open_gap(entry.file);
        }
        let changes = self.journal.entries(range).filter(|entry| missing.binary_search(&entry.file).is_err()).count();
        self.skip(index, missing, present);
        let backup = &mut self.all[index];
        if let Some(last) = backup.segments.back_mut() {
            last.end = present;
        }
        if changes > 0 {
            events.push(EventKind::LogArchived { backup: backup.settings.name.clone(), changes });
        }
        Ok(())
    }

    /// After a restore, each log that can't continue starts again from a snapshot.
    pub fn resume_logs(&mut self, assessor: Assessor<'_>) -> Vec<EventKind> {
        let mut events = Vec::new();
        for index in 0..self.all.len() {
            if self.all[index].has_log() {
                events.extend(self.run_job(assessor, index, Job::ShipLog));
                let backup = &self.all[index];
                if backup.has_failed_job || backup.segments.is_empty() {
                    events.extend(self.run_job(assessor, index, Job::Snapshot));
                }
            }
        }
        events
    }

    /// Checks that a backup can copy a file now.
    fn check_copy(&self, assessor: Assessor<'_>, index: usize, file: FileId) -> Result<(), BackupFailure> {
        let place = self.all[index].settings.place;
        if self.can_back_up(assessor, file, &|server| place.is_reached_by(assessor.cluster, server)) {
            Ok(())
        } else if self.can_back_up(assessor, file, &|_| true) {
            Err(BackupFailure::Unreachable)
        } else {
            Err(BackupFailure::MissingData)
        }
    }

    /// Whether those running servers that are in reach have what was acknowledged of a file.
    fn can_back_up(&self, assessor: Assessor<'_>, file: FileId, is_in_reach: &dyn Fn(ServerId) -> bool) -> bool {
        let Assessor { cluster, requests, history, .. } = assessor;
        let Some(group) = cluster.catalogue.group(file) else { return false };
        let running = || cluster.servers.ids().filter(|server| cluster.servers.is_up(*server) && is_in_reach(*server));
        let is_stored = |write: &Revision| {
            assessor.have_together(running(), group, file, *write)
                || (history.has_forgotten_deletion(file, *write) && !assessor.is_data_lost(file))
        };
        let is_in_memory =
            |server| requests.health(file, cluster.copy_in_memory(server, group, file)) == CopyHealth::Fresh;
        requests.destroyed_writes(file) == self.journal.losses(file)
            && (history.frontier(file).iter().all(is_stored)
                || (cluster.catalogue.has_single_log(group) && running().any(is_in_memory)))
    }

    pub fn interval(&self, cluster: &ClusterState, backup: usize, job: Job) -> Option<Span> {
        let settings = &self.all[backup].settings;
        let interval = match job {
            Job::Snapshot => settings.every,
            Job::ShipLog => settings.log_archive.or(settings.delay.map(|_| cluster.settings.timing().round_trip)),
        };
        Some(interval?.max(PERIOD_MIN))
    }

    /// Carries out an operator's command.
    pub fn act(
        &mut self,
        assessor: Assessor<'_>,
        backup: String,
        action: BackupAction,
    ) -> Result<Vec<EventKind>, CommandError> {
        let index = self.find_backup(&backup)?;
        let state = &mut self.all[index];
        match (action, state.is_broken) {
            (BackupAction::Snapshot, _) if self.restore.is_some() => Err(CommandError::Restoring),
            (BackupAction::Snapshot, _) => Ok(self.run_job(assessor, index, Job::Snapshot)),
            (BackupAction::Destroy, _) => Ok(vec![self.destroy(index).ok_or(CommandError::BackupEmpty(backup))?]),
            (BackupAction::Break, true) => Err(CommandError::BackupAlreadyBroken(backup)),
            (BackupAction::Repair, false) => Err(CommandError::BackupNotBroken(backup)),
            (BackupAction::Break, false) => {
                state.is_broken = true;
                Ok(vec![EventKind::BackupBroken { backup }])
            }
            (BackupAction::Repair, true) => {
                state.is_broken = false;
                Ok(vec![EventKind::BackupRepaired { backup }])
            }
        }
    }

    /// Returns no event if the backup was empty.
    pub fn destroy(&mut self, index: usize) -> Option<EventKind> {
        let backup = &mut self.all[index];
        backup.clear().then(|| EventKind::BackupDestroyed { backup: backup.settings.name.clone() })
    }

    /// The backups that were on a server's disk, or in a zone that has no servers left.
    pub fn lost_with(&self, cluster: &ClusterState, server: ServerId) -> Vec<usize> {
        let is_lost = |index: &usize| match self.all[*index].settings.place {
            BackupPlace::OffSite => false,
            BackupPlace::Zone(zone) => cluster.is_zone_destroyed(zone),
            BackupPlace::Server(host) => host == server,
        };
        (0..self.all.len()).filter(is_lost).collect()
    }

    /// Those of a job's files that it can't copy now, in the order of their IDs. It fails if that is all of them.
    fn missing_files(
        &mut self,
        assessor: Assessor<'_>,
        index: usize,
        files: &BTreeSet<FileId>,
    ) -> Result<Vec<FileId>, BackupFailure> {
        let mut missing = Vec::new();
        let mut failure = None;
        let mut copies_any = false;
        for file in files.iter().copied() {
            match self.check_copy(assessor, index, file) {
                Ok(()) => copies_any |= self.journal.value(file, self.journal.len()).is_some(),
                Err(BackupFailure::MissingData) if self.stays_deleted(assessor, file) => {}
                Err(reason) => {
                    missing.push(file);
                    failure.get_or_insert(reason);
                }
            }
        }
        self.all[index].missing.clone_from(&missing);
        failure.filter(|_| !copies_any).map_or(Ok(missing), Err)
    }

    /// A backup needs no data for a deleted file, unless that has come back.
    fn stays_deleted(&self, assessor: Assessor<'_>, file: FileId) -> bool {
        self.journal.value(file, self.journal.len()).is_none_or(|entry| entry.content.is_none())
            && !assessor.is_data_lost(file)
    }

    /// A job stores everything up to `present`, except the missing files.
    pub(super) fn skip(&mut self, index: usize, missing: Vec<FileId>, present: Point) {
        debug_assert!(!self.is_restoring(), "no job runs during a restore");
        let backup = &mut self.all[index];
        for file in backup.skipped_files().filter(|file| missing.binary_search(file).is_err()).collect::<Vec<_>>() {
            backup.close_gap(file, present);
        }
        for file in &missing {
            backup.open_gap(*file);
        }
        backup.missing = missing;
    }
}
