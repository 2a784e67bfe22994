//! Copies over time: how many intact copies of its last acknowledged version each file has.

use std::sync::Arc;

use serde::Serialize;

use crate::sim::{FileId, Span, Time};

/// Copies are counted only for the first files that were written, up to this many.
pub const COPIES_FILES_LIMIT: usize = 16;
/// The maximum length of the series. Beyond it, every second point is dropped and the interval doubles.
pub const COPIES_POINTS_LIMIT: usize = 256;
/// The initial sampling interval.
const INTERVAL: Span = Span::from_millis(50);

/// How many copies the files had at one time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CopiesAt {
    /// The time of the sample.
    pub at: Time,
    /// For each file in [`CopiesOverTime::files`] that existed by then, the number of servers, up or down, with an
    /// intact copy of its last acknowledged version on disk.
    pub counts: Vec<u16>,
}

/// The numbers of copies, sampled at equal intervals. Changes between samples are not recorded.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct CopiesOverTime {
    /// The files, at most [`COPIES_FILES_LIMIT`].
    pub files: Vec<FileId>,
    /// The sampling interval.
    pub interval: Span,
    /// The points, oldest first.
    pub points: Vec<CopiesAt>,
}

/// Samples the numbers of copies. Clones share the series until it changes.
#[derive(Clone, Debug)]
pub(super) struct Sampler {
    series: Arc<CopiesOverTime>,
    next: Time,
}

impl Sampler {
    pub fn new(from: Time) -> Self {
        let series = CopiesOverTime { interval: INTERVAL, ..CopiesOverTime::default() };
        Self { series: Arc::new(series), next: from }
    }

    /// When the next sample is due.
    pub fn next(&self) -> Time {
        self.next
    }

    pub fn add(&mut self, files: &[FileId], counts: Vec<u16>) {
        let series = Arc::make_mut(&mut self.series);
        if series.files.len() < files.len() {
            series.files = files.to_vec();
        }
        series.points.push(CopiesAt { at: self.next, counts });
        if series.points.len() > COPIES_POINTS_LIMIT {
            let mut keep = false;
            series.points.retain(|_| {
                keep = !keep;
                keep
            });
            series.interval = series.interval + series.interval;
        }
        let last = series.points.last().map_or(self.next, |point| point.at);
        self.next = last + series.interval;
    }

    pub fn series(&self) -> CopiesOverTime {
        (*self.series).clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_run_has_few_points_at_equal_intervals() {
        let mut sampler = Sampler::new(Time::ZERO);
        for _ in 0..3_000 {
            sampler.add(&[FileId(1)], vec![3]);
        }
        let series = sampler.series();
        assert!(series.points.len() <= COPIES_POINTS_LIMIT && series.points.len() > COPIES_POINTS_LIMIT / 2 - 1);
        for pair in series.points.windows(2) {
            assert_eq!(pair[1].at.since(pair[0].at), series.interval);
        }
    }
    #[test]
    fn every_second_point_is_dropped_when_there_are_too_many() {
        let mut sampler = Sampler::new(Time::from_millis(7));
        let times = |sampler: &Sampler| sampler.series().points.iter().map(|point| point.at).collect::<Vec<_>>();
        let expected = |count: u64, apart_ms: u64| -> Vec<Time> {
            (0..count).map(|number| Time::from_millis(7 + number * apart_ms)).collect()
        };
        for _ in 0..COPIES_POINTS_LIMIT {
            sampler.add(&[FileId(1)], vec![3]);
        }
        assert_eq!(times(&sampler), expected(256, 50));
        sampler.add(&[FileId(1), FileId(2)], vec![3, 2]);
        assert_eq!(times(&sampler), expected(129, 100));
        assert_eq!(sampler.next(), Time::from_millis(7 + 12_900));
        sampler.add(&[FileId(1)], vec![3]);
        assert_eq!(sampler.series().files, [FileId(1), FileId(2)], "a file that was there stays in the list");
    }
}
