//! Points with two decimals, as the platforms show them.

use std::fmt;
use std::iter::Sum;
use std::str::FromStr;

use replicarium_course::progress::rescaled;
use replicarium_engine::text::quoted;
use serde::{Serialize, Serializer};

use crate::text::is_number;

/// A number of points, in hundredths.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Points(u64);

impl Points {
    pub fn whole(points: u32) -> Self {
        Self(u64::from(points) * 100)
    }

    /// The same share of another maximum. Rounding never turns partial work into full marks.
    pub fn rescaled(self, from: Self, to: Self) -> Self {
        Self(rescaled(self.0, from.0, to.0))
    }

    pub fn rounded_down(self) -> u32 {
        u32::try_from(self.0 / 100).unwrap_or(u32::MAX)
    }

    #[expect(clippy::cast_precision_loss, reason = "no course has 2^52 hundredths")]
    pub fn as_f64(self) -> f64 {
        self.0 as f64 / 100.0
    }
}

impl Sum for Points {
    fn sum<I: Iterator<Item = Self>>(parts: I) -> Self {
        Self(parts.map(|part| part.0).sum())
    }
}

impl Serialize for Points {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let whole = self.rounded_down();
        if *self == Self::whole(whole) {
            serializer.serialize_u32(whole)
        } else {
            serializer.serialize_f64(self.as_f64())
        }
    }
}

impl FromStr for Points {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, "0"));
        let is_valid = is_number(whole) && is_number(fraction) && fraction.len() <= 2;
        let hundredths = format!("{whole}{fraction:0<2}").parse().ok();
        hundredths
            .filter(|hundredths| is_valid && (1..=1_000_000).contains(hundredths))
            .map(Self)
            .ok_or_else(|| format!("{} is not a number of points from 0.01 to 10000, such as 10 or 2.5", quoted(text)))
    }
}

impl fmt::Display for Points {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{}.{:02}", self.0 / 100, self.0 % 100);
        formatter.write_str(text.trim_end_matches('0').trim_end_matches('.'))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounding_gives_no_full_marks() {
        let of_one = |score| Points::whole(score).rescaled(Points::whole(1_000), Points::whole(1)).to_string();
        assert_eq!([0, 666, 999, 1_000].map(of_one), ["0", "0.67", "0.99", "1"]);
    }

    #[test]
    fn points_have_two_decimals_after_a_point_or_a_comma() {
        for (text, shown) in [("100.00", "100"), ("2,5", "2.5"), ("0.05", "0.05"), ("10", "10")] {
            assert_eq!(text.parse::<Points>().unwrap().to_string(), shown);
        }
        for text in ["", "0", "-1", "1,000", "1e3", "10001", "(read only)"] {
            assert!(text.parse::<Points>().is_err(), "{text}");
        }
    }
}
