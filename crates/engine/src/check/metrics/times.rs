//! Statistics of durations: exact minimum, mean and maximum, and percentiles within 1 %.

use std::sync::Arc;

use hdrhistogram::Histogram;
use serde::Serialize;

use crate::sim::Span;

/// Two significant digits keep percentiles within 1 %.
const SIGNIFICANT_DIGITS: u8 = 2;

/// Statistics of a set of durations. All zero if the set is empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Times {
    /// The number of samples.
    pub count: u64,
    /// The shortest time, exactly.
    pub least: Span,
    /// The mean time, rounded down to a microsecond.
    pub mean: Span,
    /// The median, within 1 %.
    pub median: Span,
    /// The 90th percentile, within 1 %.
    pub p90: Span,
    /// The 99th percentile, within 1 %.
    pub p99: Span,
    /// The 99.9th percentile, within 1 %.
    pub p999: Span,
    /// The longest time, exactly.
    pub most: Span,
}

/// Records durations. Clones share the histogram until it changes.
#[derive(Clone, Debug, Default)]
pub(super) struct TimeRecorder {
    /// None while all durations are equal. A run can have thousands of recorders with one duration each.
    histogram: Option<Arc<Histogram<u32>>>,
    count: u64,
    total_us: u64,
    least_us: u64,
    most_us: u64,
}

impl TimeRecorder {
    pub fn add(&mut self, span: Span) {
        let micros = span.as_micros();
        if self.histogram.is_none() && self.count > 0 && micros != self.least_us {
            self.histogram = self.histogram_of_equal_times().map(Arc::new);
        }
        self.least_us = if self.count == 0 { micros } else { self.least_us.min(micros) };
        self.most_us = self.most_us.max(micros);
        self.count += 1;
        self.total_us = self.total_us.saturating_add(micros);
        if let Some(histogram) = &mut self.histogram {
            // The histogram resizes itself, so no value is out of range.
            let recorded = Arc::make_mut(histogram).record(micros);
            debug_assert!(recorded.is_ok(), "a histogram that resizes takes every time");
        }
    }

    fn histogram_of_equal_times(&self) -> Option<Histogram<u32>> {
        let mut histogram = Histogram::new(SIGNIFICANT_DIGITS).ok()?;
        histogram.record_n(self.least_us, u32::try_from(self.count).unwrap_or(u32::MAX)).ok()?;
        Some(histogram)
    }

    pub fn longest(&self) -> Span {
        Span::from_micros(self.most_us)
    }

    pub fn times(&self) -> Times {
        let percentile = |quantile: f64| {
            let found = self.histogram.as_ref().map_or(0, |histogram| histogram.value_at_quantile(quantile));
            Span::from_micros(found.clamp(self.least_us, self.most_us))
        };
        Times {
            count: self.count,
            least: Span::from_micros(self.least_us),
            mean: Span::from_micros(self.total_us.checked_div(self.count).unwrap_or(0)),
            median: percentile(0.5),
            p90: percentile(0.9),
            p99: percentile(0.99),
            p999: percentile(0.999),
            most: Span::from_micros(self.most_us),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_within_one_percent_and_the_ends_exact() {
        let mut recorder = TimeRecorder::default();
        for micros in 1..=100_000 {
            recorder.add(Span::from_micros(micros));
        }
        let times = recorder.times();
        assert_eq!((times.least.as_micros(), times.most.as_micros(), times.count), (1, 100_000, 100_000));
        assert_eq!(times.mean.as_micros(), 50_000);
        for (found, expected) in
            [(times.median, 50_000), (times.p90, 90_000), (times.p99, 99_000), (times.p999, 99_900)]
        {
            assert!(found.as_micros().abs_diff(expected) * 100 <= expected, "{found:?} instead of {expected}");
        }
    }

    #[test]
    fn equal_times_count_before_and_after_a_different_one() {
        let mut recorder = TimeRecorder::default();
        let [short, long] = [100, 200].map(Span::from_micros);
        for _ in 0..9 {
            recorder.add(long);
        }
        assert_eq!([recorder.times().median, recorder.times().p999], [long; 2]);
        for _ in 0..8 {
            recorder.add(short);
        }
        assert_eq!(recorder.times().median, long);
        for _ in 0..2 {
            recorder.add(short);
        }
        assert_eq!(recorder.times().median, short);
    }

    #[test]
    fn an_empty_recorder_is_all_zero() {
        assert_eq!(TimeRecorder::default().times(), Times::default());
    }
}
