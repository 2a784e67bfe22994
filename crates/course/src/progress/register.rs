//! A text with the time at which it was set, so that copies agree on which value wins.

use super::Timestamp;

/// The order is that of the times, and of the texts between equal times.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Register {
    pub(super) time: Timestamp,
    /// Empty if it has no value.
    pub(super) text: String,
}

impl Register {
    pub(super) fn new(text: Option<String>, time: Timestamp) -> Self {
        text.map_or_default(|text| Self { time, text })
    }

    pub(super) fn value(&self) -> Option<&str> {
        Some(self.text.as_str()).filter(|text| !text.is_empty())
    }

    /// The new value wins over the old one even if the clock went back.
    pub(super) fn set(&mut self, text: &str, now: Timestamp) {
        if self.text != text {
            *self = Self { time: now.max(self.time.saturating_add(1)), text: text.to_owned() };
        }
    }

    pub(super) fn keep_latest(&mut self, other: Self) {
        if other > *self {
            *self = other;
        }
    }

    pub(super) fn keep_earliest(&mut self, other: Self) {
        if other.value().is_some() && (self.value().is_none() || other < *self) {
            *self = other;
        }
    }
}
