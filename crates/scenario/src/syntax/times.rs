//! Range checks for the times in a scenario's fields.

use replicarium_engine::notation::{Duration, PERIOD_MIN, WAIT_LIMIT};
use replicarium_engine::sim::Span;

use crate::error::Problem;

/// Overwrites a default with the value, if one was given.
pub(crate) fn set<T>(target: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *target = value;
    }
}

/// A time that may be zero.
pub(crate) fn setting(field: &str, time: Option<Duration>) -> Result<Option<Span>, Problem> {
    match time {
        Some(Duration(span)) if span > WAIT_LIMIT => Err(Problem::new(field, "expected at most a day")),
        time => Ok(time.map(|time| time.0)),
    }
}

/// A period, which must be from 1 ms to a day.
pub(crate) fn period(field: &str, time: Option<Duration>) -> Result<Option<Span>, Problem> {
    match time {
        Some(Duration(span)) if !(PERIOD_MIN..=WAIT_LIMIT).contains(&span) => {
            Err(Problem::new(field, "expected a time from 1 ms to a day"))
        }
        time => Ok(time.map(|time| time.0)),
    }
}
