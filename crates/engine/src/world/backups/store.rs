//! What one backup holds, and what can be restored from it.

use std::collections::{BTreeMap, VecDeque};

use super::journal::{Entry, Journal, Point};
use super::settings::BackupSettings;
use crate::sim::{FileId, Span, Time};

/// A snapshot, and the log that continues it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Segment {
    pub snapshot: Point,
    pub end: Point,
}

/// A restore starts from the state at `base`, and replays the log up to `point`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RestorePlan {
    pub base: Point,
    pub point: Point,
}

/// A time during which a backup could not copy a file.
#[derive(Clone, Copy, Debug)]
struct Gap {
    /// The last state that it has copied. None if the backup was empty.
    kept: Option<Point>,
    /// When it copied the file again.
    end: Option<Point>,
}

#[derive(Clone, Debug)]
pub(crate) struct Backup {
    pub settings: BackupSettings,
    /// Oldest first.
    pub segments: VecDeque<Segment>,
    pub is_broken: bool,
    pub has_failed_job: bool,
    /// The files that its last job could not copy, whether or not it stored others.
    pub missing: Vec<FileId>,
    gaps: BTreeMap<FileId, Vec<Gap>>,
}

impl Backup {
    pub fn new(settings: BackupSettings) -> Self {
        Self {
            settings,
            segments: VecDeque::new(),
            is_broken: false,
            has_failed_job: false,
            missing: Vec::new(),
            gaps: BTreeMap::new(),
        }
    }

    pub fn has_log(&self) -> bool {
        self.settings.log_archive.or(self.settings.delay).is_some()
    }

    pub fn add_snapshot(&mut self, snapshot: Point) {
        if self.settings.delay.is_some() || self.segments.len() >= self.settings.keep {
            self.segments.pop_front();
        }
        self.segments.push_back(Segment { snapshot, end: snapshot });
    }

    /// The latest state that it has.
    pub fn end(&self) -> Option<Point> {
        self.segments.back().map(|last| last.end)
    }

    /// Checks the result of a job, before which the backup ended at `before`.
    pub fn assert_invariants(&self, journal: &Journal, before: Option<Point>) {
        let Some(&Segment { snapshot, end }) = self.segments.back() else { return };
        debug_assert!(
            snapshot.length <= end.length && end.length <= journal.len() && before <= Some(end),
            "a backup is a prefix of the journal, and a job never shortens it"
        );
        let is_kept = |file: &FileId| self.last_copied(*file, end) == before.and_then(|at| self.last_copied(*file, at));
        debug_assert!(self.missing.iter().all(is_kept), "a backup keeps its last copy of a file that it can't copy");
    }

    /// The earliest state of a segment. A delayed replica can't undo what it has applied.
    pub fn base(&self, segment: Segment, journal: &Journal, now: Time) -> Point {
        let applied = |delay| journal.point_at(now - delay).clamp(segment.snapshot, segment.end);
        self.settings.delay.map_or(segment.snapshot, applied)
    }

    /// The way to its latest state that is no later than `to`. By default a delayed replica is used as it is.
    pub fn plan(&self, journal: &Journal, now: Time, to: Option<Time>) -> Option<RestorePlan> {
        self.segments.iter().rev().find_map(|segment| {
            let base = self.base(*segment, journal, now);
            let point = match to {
                Some(to) if to < base.at => return None,
                Some(to) => journal.point_at(to).min(segment.end),
                None if self.settings.delay.is_some() => base,
                None => segment.end,
            };
            Some(RestorePlan { base, point })
        })
    }

    /// How long it takes to read the snapshot and the log, and to replay the log. A delayed replica only replays.
    pub fn read_time(&self, journal: &Journal, RestorePlan { base, point }: RestorePlan, only: Option<FileId>) -> Span {
        let is_needed = |entry: &&Entry| only.is_none_or(|file| file == entry.file);
        let needed = self.stored(journal, RestorePlan { base, point }, only);
        let bytes: u64 = if self.settings.delay.is_some() { 0 } else { needed.map(Entry::size_bytes).sum() };
        let transfer = bytes.saturating_mul(1_000_000).div_ceil(self.settings.bandwidth_bytes_per_second.max(1));
        let changes = journal.entries(base.length..point.length).filter(is_needed).count();
        Span::from_micros(transfer) + self.settings.replay_time.times(changes as u64)
    }

    pub fn stored_bytes(&self, journal: &Journal, now: Time) -> u64 {
        let whole = |segment: &Segment| RestorePlan { base: self.base(*segment, journal, now), point: segment.end };
        self.segments.iter().flat_map(|segment| self.stored(journal, whole(segment), None)).map(Entry::size_bytes).sum()
    }

    /// Returns whether it held anything.
    pub fn clear(&mut self) -> bool {
        self.gaps.clear();
        self.missing.clear();
        !core::mem::take(&mut self.segments).is_empty()
    }

    /// The files of which it holds only an earlier state.
    pub fn skipped_files(&self) -> impl Iterator<Item = FileId> {
        self.gaps.iter().filter(|(_, gaps)| gaps.last().is_some_and(|gap| gap.end.is_none())).map(|(file, _)| *file)
    }

    /// The next job leaves a file out, and the backup keeps the state that it has now.
    pub fn open_gap(&mut self, file: FileId) {
        let gaps = self.gaps.entry(file).or_default();
        if gaps.last().is_none_or(|gap| gap.end.is_some()) {
            gaps.push(Gap { kept: self.segments.back().map(|last| last.end), end: None });
        }
    }

    pub fn close_gap(&mut self, file: FileId, end: Point) {
        if let Some(gap) = self.gaps.get_mut(&file).and_then(|gaps| gaps.last_mut()) {
            gap.end.get_or_insert(end);
        }
    }

    /// The state of a file that a restore to this point brings back. None if the backup skipped it, and has no earlier copy.
    pub fn point_of(&self, journal: &Journal, file: FileId, point: Point) -> Option<Point> {
        let exists = |kept: &Point| journal.value(file, kept.length).is_some_and(|entry| entry.content.is_some());
        self.last_copied(file, point).filter(|kept| *kept == point || exists(kept))
    }

    pub fn value<'a>(&self, journal: &'a Journal, file: FileId, point: Point) -> Option<&'a Entry> {
        journal.value(file, self.point_of(journal, file, point)?.length)
    }

    /// The files that a restore to this point brings back.
    pub fn files<'a>(&self, journal: &'a Journal, point: Point) -> impl Iterator<Item = &'a Entry> {
        journal
            .file_ids()
            .filter_map(move |file| self.value(journal, file, point))
            .filter(|entry| entry.content.is_some())
    }

    /// The files at the plan's base, and the changes from there to its point, of one file or of all.
    fn stored<'a>(
        &self,
        journal: &'a Journal,
        RestorePlan { base, point: end }: RestorePlan,
        only: Option<FileId>,
    ) -> impl Iterator<Item = &'a Entry> {
        let length = move |file, point| self.point_of(journal, file, point).map_or(0, |point| point.length);
        let values =
            journal.selected_files(only).flat_map(move |file| journal.restored_values(file, length(file, base)));
        let log = (base.length..).zip(journal.entries(base.length..end.length));
        let log = log.filter(move |(_, entry)| only.is_none_or(|file| file == entry.file));
        values.chain(log.filter(move |(index, entry)| *index < length(entry.file, end)).map(|(_, entry)| entry))
    }

    /// How many of the journal's changes a restore to this point keeps.
    pub fn changes_kept(&self, journal: &Journal, point: Point) -> usize {
        let skipped = |file: &FileId| {
            let copied = self.last_copied(*file, point).map_or(0, |kept| kept.length);
            journal.count_changes(*file, copied..point.length)
        };
        point.length - self.gaps.keys().map(skipped).sum::<usize>()
    }

    /// The latest state of a file that it has, up to this point.
    pub fn last_copied(&self, file: FileId, point: Point) -> Option<Point> {
        let covers = |gap: &&Gap| gap.kept < Some(point) && gap.end.is_none_or(|end| point < end);
        self.gaps.get(&file).into_iter().flatten().find(covers).map_or(Some(point), |gap| gap.kept)
    }
}
