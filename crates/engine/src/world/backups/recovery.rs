//! A restore in progress, and its result.
//!
//! A restore gives up if no write succeeds for five times the sum of the client's timeout and the time of a failover.

use core::ops::Range;
use std::collections::{BTreeMap, VecDeque};

use super::journal::{Journal, Point};
use super::step::Waited;
use crate::check::{LostWrite, WriteHistory};
use crate::event::RestoreFailure;
use crate::notation::shown;
use crate::replication::counted;
use crate::sim::{EventId, FileId, GroupId, OperationId, Span, Time};

#[derive(Clone, Debug)]
pub(crate) struct Restore {
    pub backup: usize,
    /// None for every file.
    pub file: Option<FileId>,
    pub point: Point,
    /// The files of which the backup has only an earlier state. Those of which it has none are left alone.
    pub skipped: BTreeMap<FileId, Option<Point>>,
    /// The files that it leaves alone although they are lost, each with the last moment before the backup skipped it.
    pub unrecoverable: BTreeMap<FileId, Point>,
    /// The time that the operator asked for.
    pub to: Option<Time>,
    pub event: EventId,
    /// The length of the journal when it began.
    pub began_after: usize,
    /// The files that are still to be written. None while the backup is being read.
    pub queue: Option<VecDeque<FileId>>,
    pub in_flight: Vec<OperationId>,
    /// How many siblings are back, of each file that has more to come.
    pub siblings_written: BTreeMap<FileId, usize>,
    pub progress_at: Time,
    pub has_failed_write: bool,
    /// When it last promoted a server or forced a configuration, in each group that it has not written to since.
    pub intervened_at: BTreeMap<GroupId, Time>,
}

impl Restore {
    pub fn covers(&self, file: FileId) -> bool {
        self.file.is_none_or(|only| only == file) && self.skipped.get(&file) != Some(&None)
    }

    /// The files that it covers, of those that clients have written.
    pub fn written_files(&self, history: &WriteHistory) -> VecDeque<FileId> {
        let mut files: VecDeque<FileId> = match self.file {
            Some(only) => history.has_file(only).then_some(only).into_iter().collect(),
            None => history.files().collect(),
        };
        files.retain(|file| self.covers(*file));
        files
    }

    /// Whether an operation may change a file. Earlier writes end before the restore begins to write.
    pub fn allows(&self, file: FileId, operation: OperationId) -> bool {
        !self.covers(file) || self.queue.is_none() || self.in_flight.contains(&operation)
    }

    /// The index of the sibling that is being written, or is next.
    pub fn sibling(&self, file: FileId) -> usize {
        self.siblings_written.get(&file).copied().unwrap_or(0)
    }

    pub fn write_of(&self, file: FileId) -> RestoreWrite {
        RestoreWrite {
            file,
            point: self.point_of(file),
            to: self.to,
            sibling: self.sibling(file),
            began_after: self.began_after,
        }
    }

    pub fn waited(&self, group: GroupId, now: Time, attempt: Span) -> Waited {
        if self.intervened_at.get(&group).is_some_and(|at| now.since(*at) <= attempt) {
            Waited::SinceTakeover
        } else if now.since(self.progress_at) > attempt {
            Waited::TooLong
        } else {
            Waited::Briefly
        }
    }

    pub fn point_of(&self, file: FileId) -> Point {
        self.skipped.get(&file).copied().flatten().unwrap_or(self.point)
    }

    /// The files before it have to wait, so they go to the end of the queue.
    pub fn dequeue(&mut self, file: FileId) {
        if let Some(queue) = &mut self.queue
            && let Some(place) = queue.iter().position(|queued| *queued == file)
        {
            queue.rotate_left(place);
            queue.pop_front();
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
    began_after: usize,
}

impl RestoreWrite {
    /// The acknowledged writes that are lost once this one is committed.
    pub fn discarded(self, journal: &Journal) -> Vec<LostWrite> {
        // The last write stands for those that it has replaced.
        let last = journal.later_writes(self.file, self.undone(), self.to).max_by_key(|entry| entry.revision.is_some());
        // The other siblings are gone until they are written too, and the restore may fail before that.
        let siblings = journal.restored_values(self.file, self.point.length).skip(self.sibling + 1);
        last.into_iter().chain(siblings).map(|entry| LostWrite::discarded(entry.version, entry.operation)).collect()
    }

    fn undone(self) -> Range<usize> {
        self.point.length..self.began_after
    }
}

/// A restore, with the data that it lost and the time that it took. Times are measured from the start of the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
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
    /// The names of the files whose last changes the backup has skipped.
    pub(crate) skipped: Vec<String>,
    /// The names of the files that were left when it failed, if it had written others.
    pub(crate) unfinished: Vec<String>,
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
        let of = self.file.as_ref().map_or_default(|file| format!(" of {file}"));
        let restore = format!("The restore{of} from {}, using its data from {},", self.backup, Time::ZERO + self.point);
        let took = match (self.time_to_recover(), self.failure) {
            (Some(took), _) => shown(took),
            (None, Some(failure)) => {
                let done =
                    some_files(&self.unfinished).map(|files| format!(" It has written every file except {files}."));
                return format!("{restore} failed because {failure}.{}", done.unwrap_or_default());
            }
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
        let skipped =
            some_files(&self.skipped).map(|files| format!(" The backup had skipped the last changes to {files}."));
        format!("{restore} took {took} and lost {lost}.{rolled_back}{}", skipped.unwrap_or_default())
    }

    pub(crate) fn count_losses(&mut self, journal: &Journal, restore: &Restore) {
        self.lost_writes = 0;
        self.rolled_back = 0;
        for file in journal.selected_files(restore.file).filter(|file| restore.covers(*file)) {
            let write = restore.write_of(file);
            self.count_lost_writes(journal, restore, file, write.point);
            let later = journal
                .later_changes(file, write.undone())
                .into_iter()
                .filter(|entry| entry.is_from_client() && entry.acknowledged_at.is_some());
            self.rolled_back += later
                .filter(|entry| entry.content.is_none() || restore.to.is_some_and(|to| entry.at > to))
                .count() as u64;
        }
        for (file, point) in &restore.unrecoverable {
            self.count_lost_writes(journal, restore, *file, *point);
        }
    }

    fn count_lost_writes(&mut self, journal: &Journal, restore: &Restore, file: FileId, point: Point) {
        for lost in journal.later_writes(file, point.length..restore.began_after, restore.to) {
            self.lost_writes += 1;
            self.lost_span = self.lost_span.max(lost.acknowledged_at.unwrap_or(lost.at).max(point.at).since(point.at));
        }
    }
}

fn some_files(names: &[String]) -> Option<String> {
    Some(match names.split_first()? {
        (only, []) => only.clone(),
        (first, others) => format!("{first} and {}", counted(others.len() as u64, "other file")),
    })
}

/// What an acknowledged write of a restore has done.
pub(crate) struct Restored {
    /// The operations whose content is back.
    pub operations: Vec<OperationId>,
    pub discarded: Vec<LostWrite>,
    pub origin: Option<OperationId>,
    pub point: Point,
}
