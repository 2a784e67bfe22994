//! Which backup a restore reads, and how far back it goes.

use core::cmp::Reverse;

use super::Backups;
use super::journal::Entry;
use super::settings::BackupSettings;
use super::store::RestorePlan;
use crate::check::Claim;
use crate::sim::{FileId, OperationId, Span, Time};
use crate::world::assessment::Assessor;
use crate::world::command::Command;
use crate::world::command::error::CommandError;

impl Backups {
    fn plan_restore(
        &self,
        assessor: Assessor<'_>,
        index: usize,
        to: Option<Time>,
    ) -> Result<RestorePlan, CommandError> {
        let Assessor { cluster, now, .. } = assessor;
        let backup = &self.all[index];
        let journal = &self.journal;
        let name = || backup.settings.name.clone();
        let oldest = *backup.segments.front().ok_or_else(|| CommandError::BackupEmpty(name()))?;
        if !backup.settings.place.is_readable(cluster) {
            return Err(CommandError::BackupUnavailable(name()));
        }
        backup.plan(journal, now, to).ok_or_else(|| {
            let oldest = backup.base(oldest, journal, now).at.since(self.start);
            CommandError::BackupTooRecent { backup: name(), oldest }
        })
    }

    /// The named backup, or else the first of those that get closest to `to`, for this file or for all.
    pub(super) fn choose_restore(
        &self,
        assessor: Assessor<'_>,
        file: Option<FileId>,
        named: Option<usize>,
        to: Option<Time>,
    ) -> Result<(usize, RestorePlan), CommandError> {
        let indexes = named.map_or(0..self.all.len(), |index| index..index + 1);
        let plans = indexes.map(|index| Ok((index, self.plan_restore(assessor, index, to)?)));
        let rank = |(index, plan): &(usize, RestorePlan)| {
            let backup = &self.all[*index];
            match file {
                Some(file) => backup.point_of(&self.journal, file, plan.point).map(|point| (point.length, point.at)),
                None => Some((backup.changes_kept(&self.journal, plan.point), plan.point.at)),
            }
        };
        plans.min_by_key(|plan| Reverse(plan.as_ref().ok().map(rank))).unwrap_or(Err(CommandError::NoBackups))
    }

    /// The latest time whose restore brings back a file, from this backup or from any.
    pub(super) fn last_time_with(&self, assessor: Assessor<'_>, file: FileId, named: Option<usize>) -> Option<Time> {
        let mut to = assessor.now;
        loop {
            let (index, plan) = self.choose_restore(assessor, Some(file), named, Some(to)).ok()?;
            let entry = self.journal.value(file, self.all[index].last_copied(file, plan.point)?.length)?;
            if entry.content.is_some() {
                return Some(to);
            }
            to = self.just_before(entry.at)?;
        }
    }

    /// The last whole millisecond before a time, so that it can be typed.
    fn just_before(&self, at: Time) -> Option<Time> {
        let before_us = at.max(self.start).since(self.start).as_micros().checked_sub(1)?;
        Some(self.start + Span::from_millis(before_us / 1_000))
    }

    /// The restore that brings back this write, if only an earlier state of a backup has it.
    pub fn earlier_restorable(&self, assessor: Assessor<'_>, file: FileId, operation: OperationId) -> Option<Claim> {
        let to = self.just_before(self.journal.replaced_at(file, operation)?)?;
        let (index, entry) = self.restored_value(assessor, file, to)?;
        let is_newest = self.restorable_entry(assessor, file)?.origin == entry.origin;
        let backup = self.all[index].settings.name.clone();
        (entry.operation == operation && !is_newest).then(|| Claim::Restorable {
            backup,
            to: Some(to.since(self.start)),
            version: entry.version,
        })
    }

    pub fn restorable(&self, assessor: Assessor<'_>, file: FileId) -> Option<Claim> {
        let journal = &self.journal;
        let to = self.last_time_with(assessor, file, None)?;
        let (index, entry) = self.restored_value(assessor, file, to)?;
        let by_default = self
            .plan_restore(assessor, index, None)
            .ok()
            .and_then(|plan| self.all[index].value(journal, file, plan.point));
        let needs_time = by_default.is_none_or(|other| other.operation != entry.operation);
        let to = needs_time.then(|| to.since(self.start));
        let backup = self.all[index].settings.name.clone();
        Some(Claim::Restorable { backup, to, version: entry.version })
    }

    pub fn restorable_entry(&self, assessor: Assessor<'_>, file: FileId) -> Option<&Entry> {
        Some(self.restored_value(assessor, file, self.last_time_with(assessor, file, None)?)?.1)
    }

    /// The backup that gets closest to a time, and what it has of a file.
    fn restored_value(&self, assessor: Assessor<'_>, file: FileId, to: Time) -> Option<(usize, &Entry)> {
        let (index, plan) = self.choose_restore(assessor, Some(file), None, Some(to)).ok()?;
        Some((index, self.all[index].value(&self.journal, file, plan.point)?))
    }

    pub fn origin(&self, file: FileId, operation: OperationId) -> Option<OperationId> {
        self.journal.origin(file, operation)
    }

    pub fn suggested_restore(&self, assessor: Assessor<'_>) -> Option<Command> {
        let Assessor { history, now, .. } = assessor;
        if self.is_restoring() {
            return None;
        }
        let (index, _) = self.choose_restore(assessor, None, None, Some(now)).ok()?;
        let journal = &self.journal;
        let values = history.files().filter_map(|file| journal.value(file, journal.len()));
        let deleted =
            values.filter(|entry| entry.content.is_none() && entry.is_from_client()).max_by_key(|entry| entry.at);
        if let Some(Claim::Restorable { backup, to, .. }) =
            deleted.and_then(|entry| self.restorable(assessor, entry.file))
        {
            return Some(Command::Restore { backup: Some(backup), to });
        }
        let BackupSettings { name, delay, .. } = &self.all[index].settings;
        Some(Command::Restore { backup: Some(name.clone()), to: delay.map(|_| now.since(self.start)) })
    }
}
