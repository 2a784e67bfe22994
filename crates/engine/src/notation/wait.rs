//! The delays and periods that settings may specify.

use serde::Deserialize;
use serde::de::{Deserializer, Error};

use super::quantity::{Duration, DurationOrNever};
use crate::sim::Span;

/// The longest time that a setting may specify: a day of virtual time.
pub const WAIT_LIMIT: Span = Span::from_millis(86_400_000);
/// The longest lifetime that a setting may specify: a year.
const LIFETIME_LIMIT: Span = Span::from_millis(365 * 86_400_000);
/// The shortest period that a setting may specify. A timer that repeats without a delay would stop time from advancing.
pub const PERIOD_MIN: Span = Span::from_millis(1);

/// A time from zero to a day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delay(#[doc = "The time."] pub Span);

/// A time from a millisecond to a day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period(#[doc = "The time."] pub Span);

/// A time from a millisecond to a day, or `never`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeriodOrNever(#[doc = "The time, if there is one."] pub Option<Span>);

/// A time from a millisecond to a year, or `never`. No timer waits that long: it is only compared with an age.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Lifetime(Option<Span>);

fn period<E: Error>(span: Span) -> Result<Span, E> {
    let is_possible = (PERIOD_MIN..=WAIT_LIMIT).contains(&span);
    is_possible.then_some(span).ok_or_else(|| E::custom("expected a time from 1 ms to a day"))
}

impl<'de> Deserialize<'de> for Delay {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Duration(span) = Duration::deserialize(deserializer)?;
        (span <= WAIT_LIMIT).then_some(Self(span)).ok_or_else(|| D::Error::custom("expected at most a day"))
    }
}

impl<'de> Deserialize<'de> for Period {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Duration(span) = Duration::deserialize(deserializer)?;
        period(span).map(Self)
    }
}

impl<'de> Deserialize<'de> for PeriodOrNever {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let DurationOrNever(span) = DurationOrNever::deserialize(deserializer)?;
        span.map(period).transpose().map(Self)
    }
}

impl<'de> Deserialize<'de> for Lifetime {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let DurationOrNever(span) = DurationOrNever::deserialize(deserializer)?;
        let is_possible = span.is_none_or(|span| (PERIOD_MIN..=LIFETIME_LIMIT).contains(&span));
        is_possible
            .then_some(Self(span))
            .ok_or_else(|| D::Error::custom("expected a time from 1 ms to 365 d, or \"never\""))
    }
}

impl From<Lifetime> for Option<Span> {
    fn from(Lifetime(span): Lifetime) -> Self {
        span
    }
}

impl From<Delay> for Span {
    fn from(Delay(span): Delay) -> Self {
        span
    }
}

impl From<Period> for Span {
    fn from(Period(span): Period) -> Self {
        span
    }
}

impl From<PeriodOrNever> for Option<Span> {
    fn from(PeriodOrNever(span): PeriodOrNever) -> Self {
        span
    }
}

/// Gives each type the schema of the type that it is parsed as.
macro_rules! as_written {
    ($($name:ident as $written:ident),+) => {
        $(
            #[cfg(feature = "schema")]
            impl schemars::JsonSchema for $name {
                fn schema_name() -> std::borrow::Cow<'static, str> {
                    $written::schema_name()
                }

                fn schema_id() -> std::borrow::Cow<'static, str> {
                    $written::schema_id()
                }

                fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                    $written::json_schema(generator)
                }
            }
        )+
    };
}

as_written!(Delay as Duration, Period as Duration, PeriodOrNever as DurationOrNever, Lifetime as DurationOrNever);
