//! Which groups get ticks, and since when they have been idle.

use std::collections::{BTreeMap, BTreeSet};

use crate::sim::{GroupId, Time};

#[derive(Clone, Debug, Default)]
pub(crate) struct Activity {
    /// When each of the other groups last did more than exchange heartbeats.
    awake: BTreeMap<GroupId, Time>,
    quiet: BTreeSet<GroupId>,
    /// Replaces the usual threshold.
    pub always_awake_files: Option<usize>,
}

impl Activity {
    /// Returns whether the group was quiet.
    pub fn record(&mut self, group: GroupId, now: Time) -> bool {
        self.awake.insert(group, now);
        self.quiet.remove(&group)
    }

    pub fn set_quiet(&mut self, group: GroupId) {
        self.awake.remove(&group);
        self.quiet.insert(group);
    }

    pub fn awake(&self) -> Vec<GroupId> {
        self.awake.keys().copied().collect()
    }

    pub fn idle_since(&self, group: GroupId) -> Option<Time> {
        self.awake.get(&group).copied()
    }
}
