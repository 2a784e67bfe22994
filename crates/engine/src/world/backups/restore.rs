//! Restores a backup. The first client writes each file back through its protocol, so no protocol knows of backups.
//!
//! A file with siblings takes one write for each. The first replaces all that the file has, and the others replace nothing.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::Backups;
use super::journal::Point;
use super::recovery::{Recovery, Restore, Restored};
use super::step::{FileRestore, RestoreAction, RestoreCondition, RestoreStep, Waited};
use crate::client::{ReadTarget, Target};
use crate::event::{EventKind, RestoreFailure};
use crate::replication::{Change, Instance};
use crate::sim::{ClientId, EventId, FileId, GroupId, NodeId, OperationId, Span, Time};
use crate::world::assessment::Assessor;
use crate::world::cluster::ClusterState;
use crate::world::command::error::CommandError;
use crate::world::membership::Planner;
use crate::world::requests::CLIENT;

/// The number of files that are written at once.
const WINDOW: usize = 4;
/// A restore fails after this many client timeouts and failovers without progress.
const ATTEMPTS: u64 = 5;

pub(crate) struct RestoreStart {
    pub started: EventKind,
    /// When the backup will have been read.
    pub read_at: Time,
}

pub(crate) enum RestoreProgress {
    Running,
    Finished,
    Failed(RestoreFailure),
}

/// What the running restore does next.
pub(crate) struct RestoreTask {
    pub file: FileId,
    pub group: GroupId,
    pub action: RestoreAction,
    pub is_for_one_file: bool,
}

impl Backups {
    /// Restores one file, or all.
    pub fn begin_restore(
        &mut self,
        assessor: Assessor<'_>,
        event: EventId,
        file: Option<FileId>,
        name: Option<&str>,
        to: Option<Span>,
    ) -> Result<RestoreStart, CommandError> {
        let Assessor { cluster, now, .. } = assessor;
        let start = self.start;
        let to = to.map(|to| start + to);
        if self.is_restoring() {
            return Err(CommandError::Restoring);
        }
        if to.is_some_and(|to| to > now) {
            return Err(CommandError::RestoreToFuture);
        }
        let named = name.map(|name| self.find_backup(name)).transpose()?;
        let (index, plan) =
            self.choose_restore(assessor, file, named, to.or_else(|| self.last_time_with(assessor, file?, named)))?;
        if let Some(file) = file
            && self.all[index].value(&self.journal, file, plan.point).is_none_or(|entry| entry.content.is_none())
        {
            return Err(CommandError::NotInBackup(cluster.file_name(file).to_owned()));
        }
        let source = &self.all[index];
        let read_at = now + source.read_time(&self.journal, plan, file);
        let backup = source.settings.name.clone();
        let point_of = |file| source.point_of(&self.journal, file, plan.point);
        let point = file.and_then(point_of).unwrap_or(plan.point).at.since(start);
        let points = self.journal.selected_files(file).map(|file| (file, point_of(file)));
        let last_copied = |file| source.last_copied(file, plan.point).unwrap_or(Point { at: start, length: 0 });
        let is_outdated =
            |file: &FileId| self.journal.count_changes(*file, last_copied(*file).length..plan.point.length) > 0;
        let outdated: Vec<FileId> =
            if file.is_none() { self.journal.file_ids().filter(is_outdated).collect() } else { Vec::new() };
        let unrecoverable = outdated.iter().filter(|file| point_of(**file).is_none() && assessor.is_data_lost(**file));
        let started = match file {
            Some(file) => EventKind::FileRestoreStarted { file, backup: backup.clone(), point },
            None => EventKind::RestoreStarted { backup: backup.clone(), point },
        };
        let restore = Restore {
            backup: index,
            file,
            point: plan.point,
            skipped: points.filter(|(_, point)| *point != Some(plan.point)).collect(),
            unrecoverable: unrecoverable.map(|file| (*file, last_copied(*file))).collect(),
            to,
            event,
            began_after: self.journal.len(),
            queue: None,
            in_flight: Vec::new(),
            siblings_written: BTreeMap::new(),
            progress_at: read_at,
            has_failed_write: false,
            intervened_at: BTreeMap::new(),
        };
        let file = file.map(|file| cluster.file_name(file).to_owned());
        let skipped = outdated.iter().map(|file| cluster.file_name(*file).to_owned()).collect();
        let mut recovery = Recovery { backup, file, started: now.since(start), point, skipped, ..Recovery::default() };
        recovery.count_losses(&self.journal, &restore);
        debug_assert!(self.restore.is_none(), "at most one restore runs");
        self.recoveries.push(recovery);
        self.restore = Some(restore);
        Ok(RestoreStart { started, read_at })
    }

    /// The event with which the running restore began.
    pub fn restore_event(&self) -> Option<EventId> {
        Some(self.restore.as_ref()?.event)
    }

    /// Whether a restore is reading a backup that is no longer there.
    pub fn has_lost_source(&self, cluster: &ClusterState) -> bool {
        let reading = self.restore.as_ref().filter(|restore| restore.queue.is_none());
        let source = reading.map(|restore| &self.all[restore.backup]);
        source.is_some_and(|backup| backup.segments.is_empty() || !backup.settings.place.is_readable(cluster))
    }

    pub fn advance_restore(&mut self, assessor: Assessor<'_>) -> RestoreProgress {
        let Assessor { cluster, requests, history, now } = assessor;
        if self.has_lost_source(cluster) {
            return RestoreProgress::Failed(RestoreFailure::BackupLost);
        }
        let Some(restore) = &mut self.restore else { return RestoreProgress::Finished };
        // Earlier writes have to end first, or they could overwrite what is restored.
        if restore.queue.is_none() && !requests.files_under_way().any(|file| restore.covers(file)) {
            restore.queue = Some(restore.written_files(history));
        }
        let is_idle = restore.in_flight.is_empty();
        if is_idle && restore.queue.as_ref().is_some_and(VecDeque::is_empty) {
            RestoreProgress::Finished
        } else if is_idle && now.since(restore.progress_at) > attempt_time(cluster).times(ATTEMPTS) {
            let covered = restore.written_files(history).len();
            if let Some(left) = restore.queue.as_ref().filter(|left| left.len() < covered)
                && let Some(recovery) = self.recoveries.last_mut()
            {
                recovery.unfinished = left.iter().map(|file| cluster.file_name(*file).to_owned()).collect();
            }
            RestoreProgress::Failed(RestoreFailure::NotAccepted)
        } else {
            RestoreProgress::Running
        }
    }

    /// None while the restore waits. A file that needs help comes last, so that it holds up no other.
    pub fn next_task(&self, planner: Planner<'_>) -> Option<RestoreTask> {
        let has_room = |restore: &&Restore| restore.in_flight.len() < if restore.has_failed_write { 1 } else { WINDOW };
        let restore = self.restore.as_ref().filter(has_room)?;
        let is_for_one_file = restore.file.is_some();
        let assessor = planner.assessor;
        let mut waiting_groups = BTreeSet::new();
        let mut doubtful = None;
        for file in restore.queue.as_ref()?.iter().copied() {
            let group = assessor.group_of(file);
            if waiting_groups.contains(&group) {
                continue;
            }
            let waited = restore.waited(group, assessor.now, attempt_time(assessor.cluster));
            let step = restore_step(planner, file, is_for_one_file, waited);
            let task = step.action.map(|action| RestoreTask { file, group, action, is_for_one_file });
            if task.is_some() && step.condition.is_none() {
                return task;
            }
            doubtful = doubtful.or(task);
            if step.condition != Some(RestoreCondition::CompleteSite) {
                waiting_groups.insert(group);
            }
        }
        doubtful
    }

    /// This operation writes the task's file. Returns its change.
    pub fn begin_write(&mut self, task: &RestoreTask, operation: OperationId) -> Option<Change> {
        let restore = self.restore.as_mut()?;
        let file = task.file;
        restore.dequeue(file);
        restore.in_flight.push(operation);
        restore.intervened_at.remove(&task.group);
        let value = self.journal.restored_values(file, restore.point_of(file).length).nth(restore.sibling(file));
        Some(value.and_then(|entry| entry.content.clone()).map_or(Change::Delete, Change::Put))
    }

    pub fn on_takeover(&mut self, group: GroupId, at: Time) {
        if let Some(restore) = &mut self.restore {
            restore.intervened_at.insert(group, at);
        }
    }

    pub fn is_restore_write(&self, operation: OperationId) -> bool {
        self.restore.as_ref().is_some_and(|restore| restore.in_flight.contains(&operation))
    }

    /// If an operation restores a further sibling, the unused client ID under which it writes. A version vector has one
    /// entry for each client, so two writes under one ID can't be concurrent.
    pub fn sibling_writer(&self, cluster: &ClusterState, operation: OperationId, file: FileId) -> Option<ClientId> {
        let sibling = self.restore.as_ref()?.sibling(file);
        let writer = ClientId(u16::try_from(cluster.settings.clients.len() + sibling).ok()?);
        (sibling > 0 && self.is_restore_write(operation)).then_some(writer)
    }

    /// An operation has ended. If it was a write of the restore that failed, the file is written again later.
    /// Returns the event of the restore, if that can continue at once.
    pub fn on_restore_write_ended(
        &mut self,
        now: Time,
        operation: OperationId,
        file: FileId,
        was_refused: bool,
    ) -> Option<EventId> {
        let restore = self.restore.as_mut().filter(|restore| restore.in_flight.contains(&operation))?;
        restore.in_flight.retain(|other| *other != operation);
        let journal = &self.journal;
        let write = restore.write_of(file);
        // After a failure the file starts again, which replaces a sibling whose outcome is unknown.
        let written = restore.siblings_written.remove(&file).unwrap_or(0) + 1;
        if journal.value(file, journal.len()).is_some_and(|entry| entry.operation == operation) {
            if written < journal.restored_values(file, restore.point_of(file).length).count() {
                restore.siblings_written.insert(file, written);
                restore.queue.get_or_insert_default().push_front(file);
            }
            restore.progress_at = now;
            Some(restore.event)
        } else {
            if !was_refused {
                self.unacknowledged_restores.get_or_insert_default(&file).insert(operation, write);
            }
            restore.has_failed_write = true;
            restore.queue.get_or_insert_default().push_back(file);
            None
        }
    }

    /// Whether an operation is the write of a restore that replaces all that the file has.
    pub fn is_fresh_start(&self, operation: OperationId, file: FileId) -> bool {
        self.is_restore_write(operation) && self.restore.as_ref().is_some_and(|restore| restore.sibling(file) == 0)
    }

    pub(super) fn restored_by_write(&self, file: FileId) -> Option<Restored> {
        let restore = self.restore.as_ref()?;
        let length = restore.point_of(file).length;
        let sibling = restore.sibling(file);
        Some(Restored {
            point: restore.point_of(file),
            operations: self.journal.restored_operations(file, length, sibling),
            discarded: restore.write_of(file).discarded(&self.journal),
            origin: self.journal.restored_values(file, length).nth(sibling).and_then(|entry| entry.origin),
        })
    }

    pub fn close_restore(&mut self, at: Time, failure: Option<RestoreFailure>) -> Option<EventKind> {
        let restore = self.restore.take()?;
        debug_assert!(restore.in_flight.is_empty(), "each write of a restore has ended, so that none is forgotten");
        let recovery = self.recoveries.last_mut()?;
        recovery.count_losses(&self.journal, &restore);
        recovery.failure = failure;
        recovery.finished = failure.is_none().then(|| at.since(self.start));
        let backup = recovery.backup.clone();
        Some(match failure {
            Some(reason) => EventKind::RestoreFailed { backup, reason },
            None => EventKind::RestoreFinished { backup, lost_writes: recovery.lost_writes },
        })
    }
}

/// The time that one write may take, including a failover.
fn attempt_time(cluster: &ClusterState) -> Span {
    cluster.settings.timing().client_timeout + cluster.settings.patience()
}

fn restore_step(planner: Planner<'_>, file: FileId, is_for_one_file: bool, waited: Waited) -> RestoreStep {
    let group = planner.assessor.group_of(file);
    let writability = planner.writability(file, group);
    let risks_others = is_for_one_file && writability.vacancy.is_some() && planner.takeover_risks_others(file, group);
    FileRestore { writability, target: restore_target(planner, file, group), risks_others, waited }.step()
}

/// What a restore of this file would do first, if it began now.
pub(crate) fn first_restore_step(planner: Planner<'_>, file: FileId) -> RestoreStep {
    restore_step(planner, file, true, Waited::Briefly)
}

/// Where the restore writes a file, or none if it has to wait. A site must have every update that is on any disk,
/// or the missing ones would later be merged into the restored value.
fn restore_target(planner: Planner<'_>, file: FileId, group: GroupId) -> Option<Target> {
    let cluster = planner.assessor.cluster;
    let usual = cluster.target(file, ReadTarget::Primary);
    if cluster.description(group).has_leader() {
        return Some(usual);
    }
    let needs_all = cluster.keeps_unseen_updates(file);
    let is_complete = |site: &Instance| {
        let mut stored = cluster.servers.instances_of(group).flat_map(|(_, other)| other.held_on_disk(file).all());
        stored.all(|copy| site.has_applied(copy.write.operation))
    };
    let mut usable = planner.write_coordinators(group);
    usable.retain(|id| cluster.can_communicate(NodeId::Client(CLIENT), (*id).into()));
    usable.retain(|id| !needs_all || cluster.servers.instance(*id, group).is_some_and(is_complete));
    if usable.len() == cluster.catalogue.members(group).len() {
        return Some(usual);
    }
    usable.into_iter().min().map(Target::Server).or((!needs_all).then_some(usual))
}
