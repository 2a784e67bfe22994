//! Repairs: how many started, and how long they took.

use std::collections::BTreeMap;

use serde::Serialize;

use super::times::{TimeRecorder, Times};
use crate::sim::Time;

/// Repairs of one kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Repairs {
    /// How many started.
    pub started: u64,
    /// The durations of the finished repairs.
    pub time: Times,
}

/// Records the repairs of one kind, each identified by a key.
#[derive(Clone, Debug)]
pub(super) struct RepairRecorder<K> {
    under_way: BTreeMap<K, Time>,
    started: u64,
    time: TimeRecorder,
}

impl<K: Ord> RepairRecorder<K> {
    pub fn on_started(&mut self, now: Time, key: K) {
        self.under_way.entry(key).or_insert_with(|| {
            self.started += 1;
            now
        });
    }

    pub fn on_ended(&mut self, now: Time, key: &K) {
        if let Some(began) = self.under_way.remove(key) {
            self.time.add(now.since(began));
        }
    }

    pub fn abandon(&mut self, key: &K) {
        self.under_way.remove(key);
    }

    pub fn repairs(&self) -> Repairs {
        Repairs { started: self.started, time: self.time.times() }
    }
}

impl<K> Default for RepairRecorder<K> {
    fn default() -> Self {
        Self { under_way: BTreeMap::new(), started: 0, time: TimeRecorder::default() }
    }
}
