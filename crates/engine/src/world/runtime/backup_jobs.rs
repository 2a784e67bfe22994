//! Fills the backups: records acknowledged changes, takes snapshots and ships the log.
//!
//! A job fails if the running servers that it can reach lack acknowledged data that it has to copy. After the cluster
//! loses an acknowledged write, snapshots resume once that file is written again, and the log resumes with the next
//! snapshot or restore.

use crate::check::CopyHealth;
use crate::event::{BackupAction, BackupFailure, EventKind, RestoreFailure};
use crate::notation::PERIOD_MIN;
use crate::replication::{Revision, Version, WriteOrder};
use crate::sim::{FileId, NodeId, OperationId, ServerId};
use crate::world::command::error::CommandError;
use crate::world::engine::World;
use crate::world::state::backup::journal::{Entry, Point, Reading};
use crate::world::state::backup::settings::{BackupPlace, BackupSettings};
use crate::world::state::backup::store::{Backup, Job};
use crate::world::state::due::Due;
use crate::world::state::server::Server;

impl World {
    /// Gives a new world its backups, before any file is written. They are empty until [`Self::begin_backups`].
    #[must_use]
    pub fn with_backups(mut self, backups: Vec<BackupSettings>) -> Self {
        self.backups.all = backups.into_iter().map(Backup::new).collect();
        self
    }

    /// Takes each backup's first snapshot, and starts its schedule.
    pub fn begin_backups(&mut self) {
        self.backups.start = self.now;
        for backup in 0..self.backups.all.len() {
            self.log.set_cause(None);
            self.on_backup_job(backup, Job::Snapshot);
            self.schedule_job(backup, Job::ShipLog);
        }
    }

    fn schedule_job(&mut self, backup: usize, job: Job) {
        let settings = &self.backups.all[backup].settings;
        let interval = match job {
            Job::Snapshot => settings.every,
            Job::ShipLog => settings.log_archive.or(settings.delay.map(|_| self.cluster.settings.timing().round_trip)),
        };
        if let Some(interval) = interval {
            self.queue.push(self.now + interval.max(PERIOD_MIN), Due::BackupJob { backup, job });
        }
    }

    pub(crate) fn on_backup_job(&mut self, backup: usize, job: Job) {
        // A half-restored cluster is not worth keeping.
        if !self.is_restoring() {
            self.run_job(backup, job);
        }
        self.schedule_job(backup, job);
    }

    fn run_job(&mut self, index: usize, job: Job) {
        let backup = &self.backups.all[index];
        let result = match job {
            _ if backup.is_broken => Err(BackupFailure::Broken),
            _ if !self.is_place_up(backup.settings.place) => Err(BackupFailure::Unavailable),
            Job::Snapshot => self.take_snapshot(index),
            Job::ShipLog => {
                self.log_commits();
                self.ship_log(index)
            }
        };
        let backup = &mut self.backups.all[index];
        let had_failed = core::mem::replace(&mut backup.has_failed_job, result.is_err());
        if let Err(reason) = result
            && (job == Job::Snapshot || !had_failed)
        {
            let backup = backup.settings.name.clone();
            self.emit(EventKind::BackupFailed { backup, reason });
        }
    }

    fn present(&self) -> Point {
        Point { at: self.now, length: self.backups.journal.len() }
    }

    fn take_snapshot(&mut self, index: usize) -> Result<(), BackupFailure> {
        for file in self.requests.history().files().collect::<Vec<_>>() {
            self.record_commits(file, Reading::Whole);
        }
        let present = self.present();
        self.backups.journal.files(present.length).try_for_each(|entry| self.check_copy(index, entry.file))?;
        // A deletion has to reach the backup too, although the snapshot needs no data for it.
        if self.requests.history().files().any(|file| self.check_copy(index, file) == Err(BackupFailure::Unreachable)) {
            return Err(BackupFailure::Unreachable);
        }
        if self.backups.all[index].has_log() {
            // The snapshot is valid even if the log before it is incomplete.
            let _ = self.ship_log(index);
        }
        let files = self.backups.journal.files(present.length).count();
        let backup = &mut self.backups.all[index];
        backup.add_snapshot(present);
        let backup = backup.settings.name.clone();
        self.emit(EventKind::BackupTaken { backup, files });
        Ok(())
    }

    fn ship_log(&mut self, index: usize) -> Result<(), BackupFailure> {
        let present = self.present();
        let Some(last) = self.backups.all[index].segments.back() else { return Ok(()) };
        let range = last.end.length..present.length;
        for entry in self.backups.journal.entries(range.clone()) {
            if entry.follows_loss {
                return Err(BackupFailure::MissingData);
            }
            self.check_copy(index, entry.file)?;
        }
        let backup = &mut self.backups.all[index];
        if let Some(last) = backup.segments.back_mut() {
            last.end = present;
        }
        if !range.is_empty() {
            let backup = backup.settings.name.clone();
            self.emit(EventKind::LogArchived { backup, changes: range.len() });
        }
        Ok(())
    }

    /// After a restore, each log that can't continue starts again from a snapshot.
    pub(super) fn resume_logs(&mut self) {
        for index in 0..self.backups.all.len() {
            let backup = &self.backups.all[index];
            if backup.has_log() {
                self.run_job(index, Job::ShipLog);
                let backup = &self.backups.all[index];
                if backup.has_failed_job || backup.segments.is_empty() {
                    self.run_job(index, Job::Snapshot);
                }
            }
        }
    }

    /// Checks that a backup can copy a file now.
    fn check_copy(&self, index: usize, file: FileId) -> Result<(), BackupFailure> {
        let place = self.backups.all[index].settings.place;
        if self.can_back_up(file, &|server| self.reaches_place(server, place)) {
            Ok(())
        } else if self.can_back_up(file, &|_| true) {
            Err(BackupFailure::Unreachable)
        } else {
            Err(BackupFailure::MissingData)
        }
    }

    /// The servers whose links a backup shares. One without any is outside the cluster, like the clients.
    fn servers_at(&self, place: BackupPlace) -> Vec<ServerId> {
        match place {
            BackupPlace::OffSite => Vec::new(),
            BackupPlace::Zone(zone) => {
                self.cluster.servers.iter().filter(|(_, server)| server.zone() == zone).map(|(id, _)| id).collect()
            }
            BackupPlace::Server(host) => vec![host],
        }
    }

    pub(super) fn reaches_place(&self, server: ServerId, place: BackupPlace) -> bool {
        let reaches = |node: NodeId| self.cluster.can_communicate(server.into(), node);
        let hosts = self.servers_at(place);
        if hosts.is_empty() {
            self.cluster.has_client(server) || self.cluster.coordinators.ids().map(NodeId::Coordinator).any(reaches)
        } else {
            hosts.contains(&server) || hosts.into_iter().map(NodeId::Server).any(reaches)
        }
    }

    /// Whether a restore, which a client carries out, can read a backup.
    pub(crate) fn is_place_readable(&self, place: BackupPlace) -> bool {
        let hosts = self.servers_at(place);
        self.is_place_up(place) && (hosts.is_empty() || hosts.into_iter().any(|host| self.cluster.has_client(host)))
    }

    /// Whether those running servers that are in reach have what was acknowledged of a file.
    fn can_back_up(&self, file: FileId, is_in_reach: &dyn Fn(ServerId) -> bool) -> bool {
        let Some(group) = self.cluster.catalogue.group(file) else { return false };
        let running =
            || self.cluster.servers.ids().filter(|server| self.cluster.servers.is_up(*server) && is_in_reach(*server));
        let is_stored = |write: &Revision| {
            self.assessor().have_together(running(), group, file, *write)
                || self.requests.history().has_forgotten_deletion(file, *write)
        };
        let is_in_memory =
            |server| self.requests.health(file, self.cluster.copy_in_memory(server, group, file)) == CopyHealth::Fresh;
        self.destroyed_writes(file) == self.backups.journal.losses(file)
            && (self.requests.history().frontier(file).iter().all(is_stored)
                || (self.cluster.catalogue.has_single_log(group) && running().any(is_in_memory)))
    }

    /// The number of a file's writes that were lost to failures, and then replaced.
    fn destroyed_writes(&self, file: FileId) -> usize {
        self.requests
            .history()
            .losses(file)
            .iter()
            .filter(|lost| lost.outranked_by.is_none() && lost.overwritten_by.is_none() && !lost.by_restore)
            .count()
    }

    /// Adds an acknowledged change to the journal.
    pub(super) fn record_change(&mut self, operation: OperationId, file: FileId, version: Version) {
        if self.backups.all.is_empty() {
            return;
        }
        let journal = &self.backups.journal;
        let heads = self.heads_after_ack(file);
        let revision = heads.iter().copied().rfind(|write| write.write.operation == operation);
        let is_value = revision.is_some();
        // The history records no loss for a deleted file, but its versions start again.
        let has_restarted = is_value
            && self.cluster.write_order(file) == WriteOrder::OneLine
            && journal.unacknowledged_heads(file).next().is_none()
            && journal.value(file, journal.len()).is_some_and(|last| last.version >= version);
        let follows_loss = has_restarted || self.destroyed_writes(file) != journal.losses(file);
        let origin = match (self.is_restore_write(operation), is_value) {
            (true, true) => self.on_file_restored(file),
            (true, false) => None,
            (false, _) => Some(operation),
        };
        let content = self.requests.operations().get(operation).and_then(|found| found.content.clone());
        let acknowledged_at = Some(self.now);
        let entry =
            Entry { at: self.now, file, version, content, operation, origin, revision, follows_loss, acknowledged_at };
        let losses = self.destroyed_writes(file);
        let crdt_update = self.requests.take_crdt_update(operation);
        // A restore starts afresh, because the cluster may have lost some of the earlier updates.
        let reading = if entry.is_from_client() { Reading::Changes } else { Reading::Whole };
        self.backups.journal.merge(file, crdt_update.as_slice(), reading);
        self.backups.journal.push_acknowledged(entry, &heads, losses);
    }

    pub(super) fn find_backup(&self, name: &str) -> Result<usize, CommandError> {
        let found = self.backups.all.iter().position(|backup| backup.settings.name == name);
        found.ok_or_else(|| CommandError::NoSuchBackup(name.to_owned()))
    }

    pub(super) fn change_backup(&mut self, backup: String, action: BackupAction) -> Result<(), CommandError> {
        let index = self.find_backup(&backup)?;
        let state = &mut self.backups.all[index];
        match (action, state.is_broken) {
            (BackupAction::Snapshot, _) if self.backups.restore.is_some() => return Err(CommandError::Restoring),
            (BackupAction::Snapshot, _) => self.run_job(index, Job::Snapshot),
            (BackupAction::Destroy, _) if state.segments.is_empty() => return Err(CommandError::BackupEmpty(backup)),
            (BackupAction::Destroy, _) => self.destroy_backup(index),
            (BackupAction::Break, true) => return Err(CommandError::BackupAlreadyBroken(backup)),
            (BackupAction::Repair, false) => return Err(CommandError::BackupNotBroken(backup)),
            (BackupAction::Break, false) => {
                state.is_broken = true;
                self.emit(EventKind::BackupBroken { backup });
            }
            (BackupAction::Repair, true) => {
                state.is_broken = false;
                self.emit(EventKind::BackupRepaired { backup });
            }
        }
        Ok(())
    }

    fn destroy_backup(&mut self, index: usize) {
        let backup = &mut self.backups.all[index];
        if !core::mem::take(&mut backup.segments).is_empty() {
            let backup = backup.settings.name.clone();
            self.emit(EventKind::BackupDestroyed { backup });
            self.check_restore_source();
        }
    }

    /// Destroys the backups that were on a server's disk, or in a zone that has no servers left.
    pub(super) fn on_disk_lost(&mut self, server: ServerId) {
        for index in 0..self.backups.all.len() {
            let is_lost = match self.backups.all[index].settings.place {
                BackupPlace::OffSite => false,
                BackupPlace::Zone(zone) => self.cluster.is_zone_destroyed(zone),
                BackupPlace::Server(host) => host == server,
            };
            if is_lost {
                self.destroy_backup(index);
            }
        }
    }

    /// Stops a restore whose backup can no longer be read.
    pub(super) fn check_restore_source(&mut self) {
        let reading = self.backups.restore.as_ref().filter(|restore| restore.queue.is_none());
        let source = reading.map(|restore| &self.backups.all[restore.backup]);
        if source.is_some_and(|backup| backup.segments.is_empty() || !self.is_place_readable(backup.settings.place)) {
            self.end_restore(Some(RestoreFailure::BackupLost));
        }
    }

    fn is_place_up(&self, place: BackupPlace) -> bool {
        match place {
            BackupPlace::OffSite => true,
            BackupPlace::Zone(zone) => {
                !self.cluster.zones_without_power.contains(&zone) && !self.cluster.is_zone_destroyed(zone)
            }
            BackupPlace::Server(server) => self.cluster.servers.get(server).is_some_and(Server::receives),
        }
    }
}
