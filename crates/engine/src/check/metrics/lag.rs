//! Replication lag: how far each replica is behind its primary, in updates and in time.
//!
//! An update is not timed if it never arrives, arrives in a full copy, or arrives more than 1,024 updates late.

use std::collections::BTreeMap;

use serde::Serialize;

use super::times::{TimeRecorder, Times};
use crate::check::Oracle;
use crate::replication::{Epoch, GroupPlacement};
use crate::sim::{GroupId, ServerId, Time};

/// How many of a group's latest updates keep their logging time.
const UPDATES_LIMIT: usize = 1_024;

/// How far a replica was behind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ReplicaLag {
    /// The replica.
    pub server: ServerId,
    /// The group.
    pub group: GroupId,
    /// By how many entries the log on this disk is shorter than the log of the group's latest primary.
    pub updates_behind: u64,
    /// The largest lag in updates so far.
    pub most_updates_behind: u64,
    /// The time from when the primary logged an update until it was on this disk.
    pub time: Times,
}

#[derive(Clone, Debug, Default)]
struct LaggingReplica {
    most_updates_behind: u64,
    time: TimeRecorder,
}

#[derive(Clone, Copy, Debug)]
struct Logged {
    by: ServerId,
    at: Time,
}

/// Records the replication lag in one group.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupLag {
    /// By epoch and index.
    logged: BTreeMap<(Epoch, u64), Logged>,
    /// The primary of the newest epoch. An old primary that still takes writes doesn't count.
    primary: Option<ServerId>,
    epoch: Epoch,
    last_logged: u64,
    replicas: BTreeMap<ServerId, LaggingReplica>,
}

impl GroupLag {
    pub fn on_logged(&mut self, now: Time, server: ServerId, epoch: Epoch, index: u64) {
        self.on_log_end(server, epoch, index);
        self.logged.insert((epoch, index), Logged { by: server, at: now });
        if self.logged.len() > UPDATES_LIMIT {
            self.logged.pop_first();
        }
    }

    /// A primary's log ends at `index`, which after a failover may be earlier than before.
    pub fn on_log_end(&mut self, primary: ServerId, epoch: Epoch, index: u64) {
        if epoch >= self.epoch {
            self.primary = Some(primary);
            self.epoch = epoch;
            self.last_logged = index;
        }
    }

    pub fn on_disk(&mut self, now: Time, server: ServerId, epoch: Epoch, index: u64) {
        let logged = self.logged.get(&(epoch, index));
        if logged.map(|logged| logged.by).or(self.primary) == Some(server) {
            return;
        }
        let replica = self.replicas.entry(server).or_default();
        replica.most_updates_behind = replica.most_updates_behind.max(self.last_logged.saturating_sub(index));
        if let Some(logged) = logged {
            replica.time.add(now.since(logged.at));
        }
    }

    /// Call it when the primary's log has grown, because that is when a lag peaks.
    pub fn record_peaks(&mut self, world: &impl Oracle, group: GroupId) {
        if self.last_logged == 0 {
            return;
        }
        for (server, behind) in self.updates_behind(world, group) {
            let replica = self.replicas.entry(server).or_default();
            replica.most_updates_behind = replica.most_updates_behind.max(behind);
        }
    }

    /// The lag of each replica, up or down. Empty until an update has been logged or has reached a replica.
    pub fn lags(&self, world: &impl Oracle, group: GroupId) -> Vec<ReplicaLag> {
        if self.logged.is_empty() && self.replicas.is_empty() {
            return Vec::new();
        }
        let lag = |(server, updates_behind)| {
            let replica = self.replicas.get(&server);
            ReplicaLag {
                server,
                group,
                updates_behind,
                most_updates_behind: replica.map_or(0, |replica| replica.most_updates_behind).max(updates_behind),
                time: replica.map_or_else(Times::default, |replica| replica.time.times()),
            }
        };
        self.updates_behind(world, group).into_iter().map(lag).collect()
    }

    fn updates_behind(&self, world: &impl Oracle, group: GroupId) -> BTreeMap<ServerId, u64> {
        let Some(status) = world.group_status(group) else { return BTreeMap::new() };
        let Some(primary) = self.primary else { return BTreeMap::new() };
        // Entries that change no file show only on the disk.
        let log_end = self.last_logged.max(world.last_on_disk(primary, group));
        let replicas = status.servers().chain(silent_replicas(world, group)).filter(|server| *server != primary);
        replicas.map(|server| (server, log_end.saturating_sub(world.last_on_disk(server, group)))).collect()
    }
}

/// The servers that dropped out of the group because they were silent, and that no other server has replaced.
fn silent_replicas(world: &impl Oracle, group: GroupId) -> Vec<ServerId> {
    let Some(membership) = world.membership(group) else { return Vec::new() };
    let Some(spec) = world.group_spec(group) else { return Vec::new() };
    let is_wanted = |server: &ServerId| match &spec.placement {
        GroupPlacement::Everyone => true,
        GroupPlacement::Ring { factor, .. } => membership.in_sync.len() + membership.joining.len() < *factor,
        GroupPlacement::Fixed(servers) | GroupPlacement::Adjustable(servers) => servers.contains(server),
    };
    membership.absent.keys().copied().filter(is_wanted).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Span;

    #[test]
    fn a_lag_is_counted_in_updates_and_in_the_time_since_the_same_update_was_logged() {
        let primary = ServerId(1);
        let replica = ServerId(2);
        let at = Time::from_millis;
        let mut lag = GroupLag::default();
        for index in 1..=UPDATES_LIMIT as u64 + 1 {
            lag.on_logged(at(index), primary, Epoch(1), index);
        }
        let last = lag.last_logged;
        lag.on_disk(at(5_000), primary, Epoch(1), last);
        assert!(lag.replicas.is_empty(), "a primary is never behind itself");
        // The first update's logging time has been dropped, and the second is the oldest that is known.
        lag.on_disk(at(2_000), replica, Epoch(1), 1);
        assert_eq!(lag.replicas[&replica].time.times().count, 0);
        lag.on_disk(at(2_000), replica, Epoch(1), 2);
        // The same index in another epoch is a different update.
        lag.on_disk(at(3_000), replica, Epoch(2), 3);
        let found = &lag.replicas[&replica];
        assert_eq!((found.most_updates_behind, found.time.times().count), (last - 1, 1));
        assert_eq!(found.time.times().most, Span::from_millis(1_998));
    }
}
