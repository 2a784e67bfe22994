//! A restore in progress, and its result.
//!
//! A restore gives up if no write succeeds for five times the sum of the client's timeout and the time of a failover.

use std::collections::{BTreeMap, VecDeque};

use super::journal::{Journal, Point};
use super::step::Waited;
use crate::check::LostWrite;
use crate::event::RestoreFailure;
use crate::notation::shown;
use crate::replication::counted;
use crate::sim::{EventId, FileId, OperationId, Span, Time};

#[derive(Clone, Debug)]
pub(crate) struct Restore {
    pub backup: usize,
    /// None for every file.
    pub file: Option<FileId>,
    pub point: Point,
    /// The time that the operator asked for.
    pub to: Option<Time>,
    pub event: EventId,
    /// The files that are still to be written. None while the backup is being read.
    pub queue: Option<VecDeque<FileId>>,
    pub in_flight: Vec<OperationId>,
    /// How many siblings are back, of each file that has more to come.
    pub siblings_written: BTreeMap<FileId, usize>,
    pub progress_at: Time,
    pub has_failed_write: bool,
    /// When it last promoted a server or forced a configuration.
    pub intervened_at: Option<Time>,
}

impl Restore {
    pub fn covers(&self, file: FileId) -> bool {
        self.file.is_none_or(|only| only == file)
    }

    /// The index of the sibling that is being written, or is next.
    pub fn sibling(&self, file: FileId) -> usize {
        self.siblings_written.get(&file).copied().unwrap_or(0)
    }

    pub fn write_of(&self, file: FileId) -> RestoreWrite {
        RestoreWrite { file, point: self.point, to: self.to, sibling: self.sibling(file) }
    }

    pub fn waited(&self, now: Time, attempt: Span) -> Waited {
        if self.intervened_at.is_some_and(|at| now.since(at) <= attempt) {
            Waited::SinceTakeover
        } else if now.since(self.progress_at) > attempt {
            Waited::TooLong
        } else {
            Waited::Briefly
        }
    }
}

/// What one write of a restore brings back.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RestoreWrite {
    file: FileId,
    point: Point,
    to: Option<Time>,
    sibling: usize,
}

impl RestoreWrite {
    /// The acknowledged writes that are lost once this one is committed.
    pub fn discarded(self, journal: &Journal) -> Vec<LostWrite> {
        // The last write stands for those that it has replaced.
        let last = journal.later_writes(self.file, self.point, self.to).max_by_key(|entry| entry.revision.is_some());
        // The other siblings are gone until they are written too, and the restore may fail before that.
        let siblings = journal.restored_values(self.file, self.point.length).skip(self.sibling + 1);
        last.into_iter().chain(siblings).map(|entry| LostWrite::discarded(entry.version, entry.operation)).collect()
    }
}

/// A restore, with the data that it lost and the time that it took. Times are measured from the start of the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recovery {
    /// The name of the backup.
    pub backup: String,
    /// The name of the only file that it restores, or none if it restores all.
    pub file: Option<String>,
    /// When the restore began.
    pub started: Span,
    /// The moment whose state it restores.
    pub point: Span,
    /// When its last write was acknowledged.
    pub finished: Option<Span>,
    /// Why it stopped, if it failed.
    pub failure: Option<RestoreFailure>,
    /// The acknowledged writes that the restored state lacks, up to the time that the operator asked for.
    pub lost_writes: u64,
    /// The time from the restore point to the last lost write.
    pub lost_span: Span,
    /// The other acknowledged changes that it undoes: deletions, and everything after the time that was asked for.
    pub rolled_back: u64,
}

impl Recovery {
    /// The time from the command until every file was back, if the restore has finished.
    #[must_use]
    pub fn time_to_recover(&self) -> Option<Span> {
        self.finished.map(|finished| (Time::ZERO + finished).since(Time::ZERO + self.started))
    }

    /// The result, in a few sentences.
    #[must_use]
    pub fn sentence(&self) -> String {
        let of = self.file.as_ref().map(|file| format!(" of {file}")).unwrap_or_default();
        let restore = format!("The restore{of} from {}, using its data from {},", self.backup, Time::ZERO + self.point);
        let took = match (self.time_to_recover(), self.failure) {
            (Some(took), _) => shown(took),
            (None, Some(failure)) => return format!("{restore} failed because {failure}."),
            (None, None) => return format!("{restore} has not finished."),
        };
        let lost = match self.lost_writes {
            0 => "no acknowledged writes".to_owned(),
            count if self.lost_span == Span::ZERO => counted(count, "acknowledged write"),
            count => format!("{} ({} of data)", counted(count, "acknowledged write"), shown(self.lost_span)),
        };
        let rolled_back = match self.rolled_back {
            0 => String::new(),
            count => format!(" It rolled back {}.", counted(count, "later change")),
        };
        format!("{restore} took {took} and lost {lost}.{rolled_back}")
    }

    pub(crate) fn count_losses(&mut self, journal: &Journal, restore: &Restore) {
        let Restore { point, to, .. } = *restore;
        self.lost_writes = 0;
        for file in journal.file_ids().filter(|file| restore.covers(*file)) {
            for lost in journal.later_writes(file, point, to) {
                self.lost_writes += 1;
                self.lost_span =
                    self.lost_span.max(lost.acknowledged_at.unwrap_or(lost.at).max(point.at).since(point.at));
            }
        }
        let later = journal.entries(point.length..journal.len()).filter(|entry| entry.is_from_client());
        let later = later.filter(|entry| entry.acknowledged_at.is_some() && restore.covers(entry.file));
        let rolled_back = later.filter(|entry| entry.content.is_none() || to.is_some_and(|to| entry.at > to));
        self.rolled_back = rolled_back.count() as u64;
    }
}

/// What an acknowledged write of a restore has done.
pub(crate) struct Restored {
    /// The operations whose content is back.
    pub operations: Vec<OperationId>,
    pub discarded: Vec<LostWrite>,
    pub origin: Option<OperationId>,
}
