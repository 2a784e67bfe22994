//! Outcome measurements, and how to compare two of them.

use core::cmp::Ordering;

use replicarium_engine::sim::Span;

/// Percentiles are accurate to 1 %, so two that differ by less than 2 % may be equal.
const PERCENTILE_NOISE_PER_MILLE: u64 = 20;
/// Byte counts that differ by less than 1 % count as equal.
const BYTES_NOISE_PER_MILLE: u64 = 10;
/// The resolution of the visible clock.
const SPAN_NOISE_US: u64 = 1_000;

/// One measurement of a run's outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    /// A count.
    Count(u64),
    /// A part and its total.
    Of(u64, u64),
    /// A duration.
    Span(Span),
    /// A percentile of durations, accurate to 1 %.
    Percentile(Span),
    /// A number of bytes.
    Bytes(u64),
    /// It never happened, though it should have.
    Never,
    /// There is nothing to measure.
    Missing,
}

/// Whether more or less is better.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Favours {
    /// More is better.
    More,
    /// Less is better.
    Less,
    /// Neither is.
    Neither,
}

/// How B compares with A.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Judgement {
    /// B is better.
    Better,
    /// B is worse.
    Worse,
    /// They are equal within the measurement's noise, or neither direction is better.
    Same,
    /// They can't be compared: one of them has nothing to measure.
    Neither,
}

impl Judgement {
    /// How A compares with B.
    #[must_use]
    pub fn mirrored(self) -> Self {
        match self {
            Self::Better => Self::Worse,
            Self::Worse => Self::Better,
            Self::Same | Self::Neither => self,
        }
    }
}

impl Measure {
    /// The numeric value, if there is one.
    fn size(self) -> Option<u64> {
        match self {
            Self::Count(count) | Self::Of(count, _) | Self::Bytes(count) => Some(count),
            Self::Span(span) | Self::Percentile(span) => Some(span.as_micros()),
            Self::Never | Self::Missing => None,
        }
    }

    /// Differences smaller than this are ignored.
    fn noise(self, other: u64) -> u64 {
        match self {
            Self::Count(_) | Self::Of(..) | Self::Never | Self::Missing => 0,
            Self::Span(_) => SPAN_NOISE_US,
            Self::Percentile(span) => span.as_micros().max(other) * PERCENTILE_NOISE_PER_MILLE / 1_000,
            Self::Bytes(bytes) => bytes.max(other) * BYTES_NOISE_PER_MILLE / 1_000,
        }
    }

    /// `other` minus `self`, in microseconds for durations; none if either has no value.
    #[must_use]
    pub fn delta(self, other: Self) -> Option<i64> {
        let one = self.size()?;
        let two = other.size()?;
        let difference = i128::from(two) - i128::from(one);
        i64::try_from(difference).ok()
    }

    /// How `other` compares with this one.
    #[must_use]
    pub fn judge(self, other: Self, favours: Favours) -> Judgement {
        let order = match (self, other) {
            (Self::Never, Self::Never) | (Self::Missing, Self::Missing) | (Self::Of(_, 0), Self::Of(_, 0)) => {
                Ordering::Equal
            }
            // With nothing to measure, there is no better or worse.
            (Self::Missing | Self::Of(_, 0), _) | (_, Self::Missing | Self::Of(_, 0)) => return Judgement::Neither,
            (Self::Never, _) => Ordering::Less,
            (_, Self::Never) => Ordering::Greater,
            (one, two) => one.order(two),
        };
        match (order, favours) {
            (Ordering::Equal, _) | (_, Favours::Neither) => Judgement::Same,
            (Ordering::Greater, Favours::More) | (Ordering::Less, Favours::Less) => Judgement::Better,
            (Ordering::Less, Favours::More) | (Ordering::Greater, Favours::Less) => Judgement::Worse,
        }
    }

    /// How `other` is ordered relative to `self`, ignoring noise.
    fn order(self, other: Self) -> Ordering {
        if let (Self::Of(part, whole), Self::Of(other_part, other_whole)) = (self, other)
            && whole != other_whole
        {
            // If the totals differ, compare the ratios.
            let one = u128::from(part) * u128::from(other_whole);
            let two = u128::from(other_part) * u128::from(whole);
            return two.cmp(&one);
        }
        let (Some(one), Some(two)) = (self.size(), other.size()) else { return Ordering::Equal };
        let noise = self.noise(two);
        if one.abs_diff(two) == 0 || one.abs_diff(two) < noise { Ordering::Equal } else { two.cmp(&one) }
    }
}

/// Milliseconds with one decimal below a second, else seconds with three.
pub(super) fn shown_span(span: Span) -> String {
    let micros = span.as_micros();
    if micros >= 1_000_000 {
        let milliseconds = micros / 1_000;
        return format!("{}.{:03} s", milliseconds / 1_000, milliseconds % 1_000);
    }
    let tenths = (micros + 50) / 100;
    format!("{}.{} ms", tenths / 10, tenths % 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ms(milliseconds: u64) -> Span {
        Span::from_millis(milliseconds)
    }

    #[test]
    fn the_judgement_follows_the_favoured_direction() {
        let judge = |one, two, favours| Measure::Count(one).judge(Measure::Count(two), favours);
        assert_eq!(judge(1, 0, Favours::Less), Judgement::Better);
        assert_eq!(judge(0, 1, Favours::Less), Judgement::Worse);
        assert_eq!(judge(0, 1, Favours::More), Judgement::Better);
        assert_eq!(judge(2, 2, Favours::Less), Judgement::Same);
        assert_eq!(judge(0, 1, Favours::Neither), Judgement::Same);
    }

    #[test]
    fn differences_within_the_noise_are_ignored() {
        let percentile = |one, two| Measure::Percentile(ms(one)).judge(Measure::Percentile(ms(two)), Favours::Less);
        assert_eq!(percentile(1_000, 1_019), Judgement::Same);
        assert_eq!(percentile(1_000, 1_021), Judgement::Worse);
        let bytes = |one, two| Measure::Bytes(one).judge(Measure::Bytes(two), Favours::Less);
        assert_eq!(bytes(108_700, 108_500), Judgement::Same);
        assert_eq!(bytes(108_700, 100_000), Judgement::Better);
    }

    #[test]
    fn never_is_worse_than_any_time_and_missing_values_are_not_comparable() {
        let late = Measure::Span(ms(900_000));
        assert_eq!(late.judge(Measure::Never, Favours::Less), Judgement::Worse);
        assert_eq!(Measure::Never.judge(late, Favours::Less), Judgement::Better);
        assert_eq!(Measure::Missing.judge(late, Favours::Less), Judgement::Neither);
        assert_eq!(Measure::Missing.judge(Measure::Missing, Favours::Less), Judgement::Same);
        assert_eq!(Measure::Never.delta(late), None);
    }

    #[test]
    fn parts_of_different_totals_are_compared_as_ratios() {
        assert_eq!(Measure::Of(18, 20).judge(Measure::Of(36, 40), Favours::More), Judgement::Same);
        assert_eq!(Measure::Of(18, 20).judge(Measure::Of(30, 40), Favours::More), Judgement::Worse);
        assert_eq!(Measure::Of(18, 20).judge(Measure::Of(16, 20), Favours::More), Judgement::Worse);
        assert_eq!(Measure::Of(0, 0).judge(Measure::Of(0, 4), Favours::More), Judgement::Neither);
        assert_eq!(Measure::Of(0, 0).judge(Measure::Of(0, 0), Favours::More), Judgement::Same);
    }
}
