//! Fills the backups: takes snapshots and ships the log.
//!
//! A job fails if the running servers that it can reach lack acknowledged data that it has to copy. After the cluster
//! loses an acknowledged write, snapshots resume once that file is written again, and the log resumes with the next
//! snapshot or restore.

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
        let had_failed = core::mem::replace(&mut backup.has_failed_job, result.is_err());
        if let Err(reason) = result
            && (job == Job::Snapshot || !had_failed)
        {
            let backup = backup.settings.name.clone();
            events.push(EventKind::BackupFailed { backup, reason });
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
        self.journal.files(present.length).try_for_each(|entry| self.check_copy(assessor, index, entry.file))?;
        // A deletion has to reach the backup too, although the snapshot needs no data for it.
        if history.files().any(|file| self.check_copy(assessor, index, file) == Err(BackupFailure::Unreachable)) {
            return Err(BackupFailure::Unreachable);
        }
        if self.all[index].has_log() {
            // The snapshot is valid even if the log before it is incomplete.
            let _ = self.ship_log(assessor, index, events);
        }
        let files = self.journal.files(present.length).count();
        let backup = &mut self.all[index];
        backup.add_snapshot(present);
        let backup = backup.settings.name.clone();
        events.push(EventKind::BackupTaken { backup, files });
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
        for entry in self.journal.entries(range.clone()) {
            if entry.follows_loss {
                return Err(BackupFailure::MissingData);
            }
            self.check_copy(assessor, index, entry.file)?;
        }
        let backup = &mut self.all[index];
        if let Some(last) = backup.segments.back_mut() {
            last.end = present;
        }
        if !range.is_empty() {
            let backup = backup.settings.name.clone();
            events.push(EventKind::LogArchived { backup, changes: range.len() });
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
            assessor.have_together(running(), group, file, *write) || history.has_forgotten_deletion(file, *write)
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
        let was_empty = core::mem::take(&mut backup.segments).is_empty();
        (!was_empty).then(|| EventKind::BackupDestroyed { backup: backup.settings.name.clone() })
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
}
