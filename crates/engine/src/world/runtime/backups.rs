//! Schedules the backups' jobs, and performs the steps of a restore.

use crate::event::{BackupAction, RestoreFailure};
use crate::replication::Version;
use crate::sim::{EventId, FileId, OperationId, ServerId, Span};
use crate::world::assessment::Assessor;
use crate::world::backups::Backups;
use crate::world::backups::restore::{RestoreProgress, RestoreTask};
use crate::world::backups::settings::BackupSettings;
use crate::world::backups::step::RestoreAction;
use crate::world::command::error::CommandError;
use crate::world::engine::World;
use crate::world::requests::CLIENT;
use crate::world::state::due::{Due, Job};

impl World {
    /// Gives a new world its backups, before any file is written. They are empty until [`Self::begin_backups`].
    #[must_use]
    pub fn with_backups(mut self, backups: Vec<BackupSettings>) -> Self {
        self.backups = Backups::new(backups);
        self
    }

    /// Takes each backup's first snapshot, and starts its schedule.
    pub fn begin_backups(&mut self) {
        for backup in self.backups.begin(self.now) {
            self.log.set_cause(None);
            if self.backups.starts_empty(backup) {
                self.schedule_job(backup, Job::Snapshot);
            } else {
                self.on_backup_job(backup, Job::Snapshot);
            }
            self.schedule_job(backup, Job::ShipLog);
        }
    }

    fn schedule_job(&mut self, backup: usize, job: Job) {
        if let Some(interval) = self.backups.interval(&self.cluster, backup, job) {
            self.queue.push(self.now + interval, Due::BackupJob { backup, job });
        }
    }

    pub(crate) fn on_backup_job(&mut self, backup: usize, job: Job) {
        let events = self.backups.run_job(Assessor::new(self.now, &self.cluster, &self.requests), backup, job);
        self.emit_all(events);
        self.schedule_job(backup, job);
    }

    pub(super) fn change_backup(&mut self, backup: String, action: BackupAction) -> Result<(), CommandError> {
        let events = self.backups.act(Assessor::new(self.now, &self.cluster, &self.requests), backup, action)?;
        self.emit_all(events);
        self.check_restore_source();
        Ok(())
    }

    pub(super) fn on_disk_lost(&mut self, server: ServerId) {
        for backup in self.backups.lost_with(&self.cluster, server) {
            if let Some(event) = self.backups.destroy(backup) {
                self.emit(event);
                self.check_restore_source();
            }
        }
    }

    /// Adds an acknowledged change to the journal.
    pub(super) fn record_change(&mut self, operation: OperationId, file: FileId, version: Version) {
        if self.backups.is_empty() {
            return;
        }
        let mut change = self.backups.acknowledged_change(self.assessor(), operation, file, version);
        if let Some(restored) = change.restored.take() {
            self.requests.on_restored(file, &restored.operations, restored.discarded);
        }
        let crdt_update = self.requests.take_crdt_update(operation);
        self.backups.append(change, crdt_update.as_slice(), self.requests.destroyed_writes(file));
    }

    /// Records what a restore's writes without an ack have discarded, before a new write or a fault hides that.
    pub(super) fn record_discarded(&mut self, file: FileId) {
        if let Some(losses) = self.backups.losses_after_restores(self.assessor(), file) {
            self.requests.set_losses(file, losses);
        }
    }

    pub(super) fn record_all_discarded(&mut self) {
        for file in self.backups.files_with_unacknowledged_restore() {
            self.record_discarded(file);
        }
    }

    pub(super) fn start_restore(
        &mut self,
        file: Option<FileId>,
        name: Option<&str>,
        to: Option<Span>,
    ) -> Result<(), CommandError> {
        let event = self.log.next_id();
        let start = self.backups.begin_restore(
            Assessor::new(self.now, &self.cluster, &self.requests),
            event,
            file,
            name,
            to,
        )?;
        self.emit_as_cause(start.started);
        self.queue.push(start.read_at, Due::Restore { event, repeats: true });
        Ok(())
    }

    /// Continues the restore that began with this event.
    pub(crate) fn on_restore_due(&mut self, event: EventId, repeats: bool) {
        if self.backups.restore_event() != Some(event) {
            return;
        }
        self.log.set_cause(Some(event));
        match self.backups.advance_restore(Assessor::new(self.now, &self.cluster, &self.requests)) {
            RestoreProgress::Failed(reason) => self.fail_restore(reason),
            RestoreProgress::Finished => self.finish_restore(),
            RestoreProgress::Running => {
                self.perform_restore_tasks();
                if repeats {
                    self.queue
                        .push(self.now + self.cluster.settings.timing().units(1), Due::Restore { event, repeats });
                }
            }
        }
    }

    fn perform_restore_tasks(&mut self) {
        while let Some(task) = self.backups.next_task(self.planner()) {
            self.log.set_cause(self.backups.restore_event());
            let RestoreAction::Write(target) = task.action else { return self.appoint_leader(&task) };
            let operation = self.requests.operations().peek_id();
            let Some(change) = self.backups.begin_write(&task, operation) else { return };
            if self.backups.is_fresh_start(operation, task.file) {
                self.requests.learn_all(task.file);
            }
            self.start_change(CLIENT.into(), task.file, change, target, true);
        }
    }

    fn appoint_leader(&mut self, task: &RestoreTask) {
        let Some(server) = self.prepare_takeover(task.file, task.group) else { return };
        self.backups.on_takeover(task.group, self.now);
        if task.action == RestoreAction::Recreate {
            self.recreate(task.file, task.group, server);
        } else {
            self.take_over(task.group, server, task.is_for_one_file);
        }
    }

    pub(super) fn check_restore_source(&mut self) {
        if self.backups.has_lost_source(&self.cluster) {
            self.fail_restore(RestoreFailure::BackupLost);
        }
    }

    fn fail_restore(&mut self, reason: RestoreFailure) {
        if let Some(event) = self.backups.close_restore(self.now, Some(reason)) {
            self.emit(event);
        }
    }

    fn finish_restore(&mut self) {
        let Some(event) = self.backups.close_restore(self.now, None) else { return };
        self.emit_as_cause(event);
        let events = self.backups.resume_logs(Assessor::new(self.now, &self.cluster, &self.requests));
        self.emit_all(events);
        // A stalled server may have kept its place only because it had the last remains of a file.
        self.reassign_copies(None);
    }
}
