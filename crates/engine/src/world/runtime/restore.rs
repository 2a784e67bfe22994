//! Restores a backup. The first client writes each file back through its protocol, so no protocol knows of backups.
//!
//! A file with siblings takes one write for each. The first replaces all that the file has, and the others replace nothing.

use core::cmp::Reverse;
use std::collections::BTreeMap;

use crate::client::{ReadTarget, Target};
use crate::event::{EventKind, RestoreFailure};
use crate::replication::{Change, Instance};
use crate::sim::{ClientId, EventId, FileId, GroupId, NodeId, OperationId, ServerId, Span, Time};
use crate::world::command::error::CommandError;
use crate::world::engine::World;
use crate::world::requests::CLIENT;
use crate::world::state::backup::recovery::{Recovery, Restore};
use crate::world::state::backup::step::{FileRestore, RestoreAction, RestoreCondition, RestoreStep, Waited};
use crate::world::state::backup::store::RestorePlan;
use crate::world::state::due::Due;

/// The number of files that are written at once.
const WINDOW: usize = 4;
/// A restore fails after this many client timeouts and failovers without progress.
const ATTEMPTS: u64 = 5;

impl World {
    /// Whether a restore is running. Clients' writes to its files are refused meanwhile.
    #[must_use]
    pub fn is_restoring(&self) -> bool {
        self.backups.restore.is_some()
    }

    pub(super) fn is_being_restored(&self, file: FileId) -> bool {
        self.backups.restore.as_ref().is_some_and(|restore| restore.covers(file))
    }

    /// Every restore so far, oldest first.
    #[must_use]
    pub fn recoveries(&self) -> &[Recovery] {
        &self.backups.recoveries
    }

    pub(super) fn is_restore_write(&self, operation: OperationId) -> bool {
        self.backups.restore.as_ref().is_some_and(|restore| restore.in_flight.contains(&operation))
    }

    /// If an operation restores a further sibling, the unused client ID under which it writes. A version vector has one
    /// entry for each client, so two writes under one ID can't be concurrent.
    pub(super) fn sibling_writer(&self, operation: OperationId, file: FileId) -> Option<ClientId> {
        let sibling = self.backups.restore.as_ref()?.sibling(file);
        let writer = ClientId(u16::try_from(self.cluster.settings.clients.len() + sibling).ok()?);
        (sibling > 0 && self.is_restore_write(operation)).then_some(writer)
    }

    pub(crate) fn plan_restore(&self, index: usize, to: Option<Time>) -> Result<RestorePlan, CommandError> {
        let backup = &self.backups.all[index];
        let journal = &self.backups.journal;
        let name = || backup.settings.name.clone();
        let oldest = *backup.segments.front().ok_or_else(|| CommandError::BackupEmpty(name()))?;
        if !self.is_place_readable(backup.settings.place) {
            return Err(CommandError::BackupUnavailable(name()));
        }
        backup.plan(journal, self.now, to).ok_or_else(|| {
            let oldest = backup.base(oldest, journal, self.now).at.since(self.backups.start);
            CommandError::BackupTooRecent { backup: name(), oldest }
        })
    }

    /// The first of the backups that get closest to `to`.
    pub(crate) fn best_restore(&self, to: Option<Time>) -> Result<(usize, RestorePlan), CommandError> {
        let plans = (0..self.backups.all.len()).map(|index| Ok((index, self.plan_restore(index, to)?)));
        let best = plans.min_by_key(|plan: &Result<(usize, RestorePlan), _>| {
            Reverse(plan.as_ref().ok().map(|(_, plan)| plan.point))
        });
        best.unwrap_or(Err(CommandError::NoBackups))
    }

    fn choose_restore(&self, named: Option<usize>, to: Option<Time>) -> Result<(usize, RestorePlan), CommandError> {
        match named {
            Some(index) => Ok((index, self.plan_restore(index, to)?)),
            None => self.best_restore(to),
        }
    }

    /// The latest time whose restore brings back a file, from this backup or from any.
    pub(crate) fn last_time_with(&self, file: FileId, named: Option<usize>) -> Option<Time> {
        let mut to = self.now;
        loop {
            let (_, plan) = self.choose_restore(named, Some(to)).ok()?;
            let entry = self.backups.journal.value(file, plan.point.length)?;
            if entry.content.is_some() {
                return Some(to);
            }
            // The last whole millisecond before the deletion, so that the time can be typed.
            let before_us = entry.at.max(self.backups.start).since(self.backups.start).as_micros().checked_sub(1)?;
            to = self.backups.start + Span::from_millis(before_us / 1_000);
        }
    }

    /// Restores one file, or all.
    pub(super) fn start_restore(
        &mut self,
        file: Option<FileId>,
        name: Option<&str>,
        to: Option<Span>,
    ) -> Result<(), CommandError> {
        let start = self.backups.start;
        let to = to.map(|to| start + to);
        if self.is_restoring() {
            return Err(CommandError::Restoring);
        }
        if to.is_some_and(|to| to > self.now) {
            return Err(CommandError::RestoreToFuture);
        }
        let named = name.map(|name| self.find_backup(name)).transpose()?;
        let (index, plan) = self.choose_restore(named, to.or_else(|| self.last_time_with(file?, named)))?;
        if let Some(file) = file
            && self.backups.journal.value(file, plan.point.length).is_none_or(|entry| entry.content.is_none())
        {
            return Err(CommandError::NotInBackup(self.cluster.file_name(file).to_owned()));
        }
        let source = &self.backups.all[index];
        let read_at = self.now + source.read_time(&self.backups.journal, plan, file);
        let backup = source.settings.name.clone();
        let point = plan.point.at.since(start);
        let event = self.emit_as_cause(match file {
            Some(file) => EventKind::FileRestoreStarted { file, backup: backup.clone(), point },
            None => EventKind::RestoreStarted { backup: backup.clone(), point },
        });
        let restore = Restore {
            backup: index,
            file,
            point: plan.point,
            to,
            event,
            queue: None,
            in_flight: Vec::new(),
            siblings_written: BTreeMap::new(),
            progress_at: read_at,
            has_failed_write: false,
            intervened_at: None,
        };
        let file = file.map(|file| self.cluster.file_name(file).to_owned());
        let mut recovery = Recovery { backup, file, started: self.now.since(start), point, ..Recovery::default() };
        recovery.count_losses(&self.backups.journal, &restore);
        self.backups.recoveries.push(recovery);
        self.backups.restore = Some(restore);
        self.queue.push(read_at, Due::Restore { event, repeats: true });
        Ok(())
    }

    /// Continues the restore that began with this event.
    pub(crate) fn on_restore_due(&mut self, event: EventId, repeats: bool) {
        // A link to the backup may have been cut while it was read.
        if self.backups.restore.as_ref().is_some_and(|restore| restore.event == event) {
            self.log.set_cause(Some(event));
            self.check_restore_source();
        }
        // Earlier writes have to end first, or they could overwrite what is restored.
        let has_writes = self.requests.files_under_way().any(|file| self.is_being_restored(file));
        let Some(restore) = self.backups.restore.as_mut().filter(|restore| restore.event == event) else { return };
        if restore.queue.is_none() && !has_writes {
            restore.queue = Some(self.requests.history().files().filter(|file| restore.covers(*file)).collect());
        }
        let timing = self.cluster.settings.timing();
        let attempt = timing.client_timeout + self.cluster.settings.patience();
        if restore.in_flight.is_empty() {
            if restore.queue.as_ref().is_some_and(std::collections::VecDeque::is_empty) {
                self.end_restore(None);
                // A stalled server may have kept its place only because it had the last remains of a file.
                return self.reassign_copies(None);
            }
            if self.now.since(restore.progress_at) > attempt.times(ATTEMPTS) {
                return self.end_restore(Some(RestoreFailure::NotAccepted));
            }
        }
        self.write_next_files(attempt);
        if repeats {
            self.queue.push(self.now + timing.units(1), Due::Restore { event, repeats });
        }
    }

    fn write_next_files(&mut self, attempt: Span) {
        while let Some(restore) = &self.backups.restore
            && restore.in_flight.len() < if restore.has_failed_write { 1 } else { WINDOW }
            && let Some(file) = restore.queue.as_ref().and_then(|queue| queue.front().copied())
            && let Some(group) = self.cluster.catalogue.group(file)
        {
            self.log.set_cause(Some(restore.event));
            let is_for_one_file = restore.file.is_some();
            let waited = restore.waited(self.now, attempt);
            let target = match self.restore_step(file, group, is_for_one_file, waited).action {
                Some(RestoreAction::Write(target)) => target,
                Some(action) => return self.appoint_leader(file, group, action, is_for_one_file),
                None => return,
            };
            let sibling = restore.sibling(file);
            let value = self.backups.journal.restored_values(file, restore.point.length).nth(sibling);
            let content = value.and_then(|entry| entry.content.clone());
            if let Some(Restore { queue: Some(queue), in_flight, intervened_at, .. }) = &mut self.backups.restore {
                queue.pop_front();
                in_flight.push(self.requests.operations().peek_id());
                *intervened_at = None;
            }
            if sibling == 0 {
                self.requests.learn_all(file);
            }
            self.start_change(CLIENT.into(), file, content.map_or(Change::Delete, Change::Put), target, true);
        }
    }

    /// Where the restore writes a file, or none if it has to wait. A site must have every update that is on any disk,
    /// or the missing ones would later be merged into the restored value.
    fn restore_target(&self, file: FileId, group: GroupId) -> Option<Target> {
        if !self.cluster.keeps_unseen_updates(file) {
            return Some(self.cluster.target(file, ReadTarget::Primary));
        }
        let sites = || self.cluster.servers.instances_of(group);
        let is_complete = |site: &Instance| {
            let mut stored = sites().flat_map(|(_, other)| other.held_on_disk(file).all());
            stored.all(|copy| site.has_applied(copy.write.operation))
        };
        let is_reachable = |id: ServerId| {
            self.cluster.servers.is_up(id) && self.cluster.can_communicate(NodeId::Client(CLIENT), id.into())
        };
        let usable = sites().filter(|(id, site)| is_reachable(*id) && is_complete(site));
        let usable: Vec<ServerId> = usable.map(|(id, _)| id).collect();
        if usable.len() == sites().count() {
            return Some(self.cluster.target(file, ReadTarget::Primary));
        }
        usable.first().copied().map(Target::Server)
    }

    /// What a restore of this file would wait for, if it began now.
    pub(crate) fn restore_condition(&self, file: FileId) -> Option<RestoreCondition> {
        self.restore_step(file, self.cluster.catalogue.group(file)?, true, Waited::Briefly).condition
    }

    /// An operation has ended. If it was a write of the restore that failed, the file is written again later.
    pub(super) fn on_restore_write_ended(&mut self, operation: OperationId, file: FileId) {
        let own = self.backups.restore.as_mut().filter(|restore| restore.in_flight.contains(&operation));
        let Some(restore) = own else { return };
        restore.in_flight.retain(|other| *other != operation);
        let journal = &self.backups.journal;
        let write = restore.write_of(file);
        // After a failure the file starts again, which replaces a sibling whose outcome is unknown.
        let written = restore.siblings_written.remove(&file).unwrap_or(0) + 1;
        if journal.value(file, journal.len()).is_some_and(|entry| entry.operation == operation) {
            if written < journal.restored_values(file, restore.point.length).count() {
                restore.siblings_written.insert(file, written);
                restore.queue.get_or_insert_default().push_front(file);
            }
            restore.progress_at = self.now;
            self.queue.push(self.now, Due::Restore { event: restore.event, repeats: false });
        } else {
            self.backups.unacknowledged_restores.get_or_insert_default(&file).insert(operation, write);
            restore.has_failed_write = true;
            restore.queue.get_or_insert_default().push_back(file);
        }
    }

    /// Tells the history which writes are back and which are discarded. Returns the origin of the restored content.
    pub(super) fn on_file_restored(&mut self, file: FileId) -> Option<OperationId> {
        let restore = self.backups.restore.as_ref()?;
        let journal = &self.backups.journal;
        let point = restore.point;
        let sibling = restore.sibling(file);
        let restored = journal.restored_values(file, point.length).nth(sibling);
        self.requests.on_restored(
            file,
            &journal.restored_operations(file, point.length, sibling),
            restore.write_of(file).discarded(journal),
        );
        restored?.origin
    }

    pub(super) fn end_restore(&mut self, failure: Option<RestoreFailure>) {
        let Some((restore, recovery)) = self.backups.restore.take().zip(self.backups.recoveries.last_mut()) else {
            return;
        };
        recovery.count_losses(&self.backups.journal, &restore);
        recovery.failure = failure;
        let backup = recovery.backup.clone();
        let lost_writes = recovery.lost_writes;
        if let Some(reason) = failure {
            self.emit(EventKind::RestoreFailed { backup, reason });
        } else {
            recovery.finished = Some(self.now.since(self.backups.start));
            self.emit_as_cause(EventKind::RestoreFinished { backup, lost_writes });
            self.resume_logs();
        }
    }

    fn restore_step(&self, file: FileId, group: GroupId, is_for_one_file: bool, waited: Waited) -> RestoreStep {
        let writability = self.planner().writability(file, group);
        let risks_others =
            is_for_one_file && writability.vacancy.is_some() && self.planner().takeover_risks_others(file, group);
        FileRestore { writability, target: self.restore_target(file, group), risks_others, waited }.step()
    }

    fn appoint_leader(&mut self, file: FileId, group: GroupId, action: RestoreAction, is_for_one_file: bool) {
        let Some(server) = self.prepare_takeover(file, group) else { return };
        if let Some(restore) = &mut self.backups.restore {
            restore.intervened_at = Some(self.now);
        }
        if action == RestoreAction::Recreate {
            self.recreate(file, group, server);
        } else {
            self.take_over(group, server, is_for_one_file);
        }
    }

    /// Whether an operation is the write of a restore that replaces all that the file has.
    pub(super) fn is_fresh_start(&self, operation: OperationId, file: FileId) -> bool {
        self.is_restore_write(operation) && self.sibling_writer(operation, file).is_none()
    }

    pub(crate) fn has_unfinished_restore(&self) -> bool {
        self.backups.recoveries.iter().any(|restore| restore.finished.is_none())
    }
}
