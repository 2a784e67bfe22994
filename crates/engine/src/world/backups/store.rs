//! What one backup holds, and what can be restored from it.

use std::collections::VecDeque;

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

#[derive(Clone, Debug)]
pub(crate) struct Backup {
    pub settings: BackupSettings,
    /// Oldest first.
    pub segments: VecDeque<Segment>,
    pub is_broken: bool,
    pub has_failed_job: bool,
}

impl Backup {
    pub fn new(settings: BackupSettings) -> Self {
        Self { settings, segments: VecDeque::new(), is_broken: false, has_failed_job: false }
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
        let needed = stored(journal, base, point).filter(is_needed);
        let bytes: u64 = if self.settings.delay.is_some() { 0 } else { needed.map(Entry::size_bytes).sum() };
        let transfer = bytes.saturating_mul(1_000_000).div_ceil(self.settings.bandwidth_bytes_per_second.max(1));
        let changes = journal.entries(base.length..point.length).filter(is_needed).count();
        Span::from_micros(transfer) + self.settings.replay_time.times(changes as u64)
    }

    pub fn stored_bytes(&self, journal: &Journal, now: Time) -> u64 {
        let entries = |segment: &Segment| stored(journal, self.base(*segment, journal, now), segment.end);
        self.segments.iter().flat_map(entries).map(Entry::size_bytes).sum()
    }
}

/// The files at `base`, and the changes from there to `end`.
fn stored(journal: &Journal, base: Point, end: Point) -> impl Iterator<Item = &Entry> {
    let values = journal.file_ids().flat_map(move |file| journal.restored_values(file, base.length));
    values.chain(journal.entries(base.length..end.length))
}
