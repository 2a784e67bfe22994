//! The points of one try, as the page graded it.

use std::fmt;

use replicarium_engine::text::counted;
use serde::Deserialize;

use crate::grading::grade::Grade;

/// The maximum of a score of which only the share is known.
const SHARE_SCALE: u32 = 1_000_000;

/// Points out of a maximum. `grade` never trusts it, and grades the answer again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub struct Score {
    pub(super) points: u32,
    /// `None` for a workshop task in progress of version 1, until the task is opened.
    #[serde(rename = "of")]
    pub(super) maximum: Option<u32>,
}

impl Score {
    /// Full marks, out of a maximum that was not stored.
    pub(super) const FULL: Self = Self { points: SHARE_SCALE, maximum: Some(SHARE_SCALE) };

    pub(super) fn new(points: u32, maximum: u32) -> Self {
        Self { points, maximum: Some(maximum) }
    }

    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is clamped")]
    pub(super) fn from_share(share: f64) -> Self {
        Self::new((share.clamp(0.0, 1.0) * f64::from(SHARE_SCALE)).round() as u32, SHARE_SCALE)
    }

    /// The points of a grade.
    #[must_use]
    pub fn from_grade(grade: &Grade) -> Self {
        Self::new(grade.score, grade.maximum)
    }

    /// Whether it has all points.
    #[must_use]
    pub fn is_full(self) -> bool {
        self.maximum.is_some_and(|maximum| self.points >= maximum)
    }

    /// Whether it has no points, although there were some to earn.
    #[must_use]
    pub fn is_zero(self) -> bool {
        self.points == 0 && !self.is_full()
    }

    /// Its points, unless only its share is known.
    #[must_use]
    pub fn points(self) -> Option<u32> {
        (self.maximum != Some(SHARE_SCALE)).then_some(self.points)
    }

    /// The same share of another maximum.
    #[must_use]
    pub fn out_of(self, maximum: u64) -> u64 {
        match self.maximum {
            _ if self.is_full() => maximum,
            Some(own) => rescaled(self.points.into(), own.into(), maximum),
            None => 0,
        }
    }

    /// In millionths. Revisions of an exercise may have different maximums, so their points can't be compared.
    #[must_use]
    pub fn share(self) -> u64 {
        self.out_of(SHARE_SCALE.into())
    }
}

impl fmt::Display for Score {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.maximum {
            None => formatter.write_str(&counted(self.points.into(), "point")),
            Some(SHARE_SCALE) => write!(formatter, "{}%", self.out_of(100)),
            Some(maximum) => write!(formatter, "{} of {}", self.points, counted(maximum.into(), "point")),
        }
    }
}

/// The same share of another maximum, rounded. Rounding never turns partial work into full marks.
#[must_use]
pub fn rescaled(points: u64, from: u64, to: u64) -> u64 {
    let rounded = (points * to + from / 2) / from.max(1);
    rounded.min(to.saturating_sub((points < from).into()))
}
