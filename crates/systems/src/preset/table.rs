//! Writes a table of a scenario. Times are in microseconds.

use std::fmt::{self, Display};

use crate::configuration::toml_string;

pub(super) const MILLISECOND: u64 = 1_000;
pub(super) const SECOND: u64 = 1_000 * MILLISECOND;
pub(super) const HOUR: u64 = 3_600 * SECOND;
pub(super) const DAY: u64 = 24 * HOUR;

/// Keys with their values in TOML. A later value replaces an earlier one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Table {
    entries: Vec<Entry>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    key: &'static str,
    value: String,
}

impl Table {
    pub fn set(&mut self, key: &'static str, value: impl Display) -> &mut Self {
        self.entries.retain(|entry| entry.key != key);
        self.entries.push(Entry { key, value: value.to_string() });
        self
    }

    pub fn word(&mut self, key: &'static str, word: &str) -> &mut Self {
        self.set(key, toml_string(word))
    }

    /// A scenario's timers last at most a day, which no run reaches.
    pub fn time(&mut self, key: &'static str, micros: u64) -> &mut Self {
        self.set(key, time(micros.min(DAY)))
    }

    pub fn lifetime(&mut self, key: &'static str, micros: u64) -> &mut Self {
        self.set(key, time(micros.min(365 * DAY)))
    }

    pub fn timeout(&mut self, key: &'static str, micros: u64) -> &mut Self {
        self.rule(key, "time_out", micros)
    }

    pub fn rule(&mut self, key: &'static str, rule: &str, micros: u64) -> &mut Self {
        self.set(key, format!("{{ {rule} = {} }}", time(micros.min(DAY))))
    }
}

impl Display for Table {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.entries.iter().try_for_each(|Entry { key, value }| writeln!(formatter, "{key} = {value}"))
    }
}

fn time(micros: u64) -> String {
    let micros = micros.max(MILLISECOND);
    if micros.is_multiple_of(SECOND) {
        toml_string(&format!("{} s", micros / SECOND))
    } else {
        toml_string(&format!("{} ms", micros / MILLISECOND))
    }
}

pub(super) fn list(words: &[String]) -> String {
    let items: Vec<String> = words.iter().map(|word| toml_string(word)).collect();
    format!("[{}]", items.join(", "))
}
