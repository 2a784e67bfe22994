//! Replication lag: how far each replica is behind its primary, in updates and in time.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::times::{TimeRecorder, Times};
use crate::check::Oracle;
use crate::replication::Epoch;
use crate::sim::{GroupId, ServerId, Time};

/// How many of a group's latest updates keep their logging time.
const REMEMBERED: usize = 1_024;

/// How far a replica was behind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ReplicaLag {
    /// The replica.
    pub server: ServerId,
    /// The group.
    pub group: GroupId,
    /// How many updates the group's last primary has logged that are not on this disk now.
    pub updates_behind: u64,
    /// The largest lag in updates, measured whenever an update reached this disk.
    pub most_updates_behind: u64,
    /// The time from when the primary logged an update until it was on this disk.
    pub time: Times,
}

#[derive(Clone, Debug, Default)]
struct LaggingReplica {
    most_updates_behind: u64,
    time: TimeRecorder,
}

/// Records the replication lag in one group.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupLag {
    logged: BTreeMap<u64, (Epoch, Time)>,
    last_logged: u64,
    primary: Option<ServerId>,
    replicas: BTreeMap<ServerId, LaggingReplica>,
}

impl GroupLag {
    pub fn on_logged(&mut self, now: Time, server: ServerId, epoch: Epoch, index: u64) {
        self.primary = Some(server);
        self.last_logged = index;
        self.logged.insert(index, (epoch, now));
        if self.logged.len() > REMEMBERED {
            self.logged.pop_first();
        }
    }

    pub fn on_disk(&mut self, now: Time, server: ServerId, epoch: Epoch, index: u64) {
        if self.primary == Some(server) {
            return;
        }
        let replica = self.replicas.entry(server).or_default();
        replica.most_updates_behind = replica.most_updates_behind.max(self.last_logged.saturating_sub(index));
        if let Some((_, logged)) = self.logged.get(&index).filter(|(logged_in, _)| *logged_in == epoch) {
            replica.time.add(now.since(*logged));
        }
    }

    /// The lag of each current member except the primary.
    pub fn lags(&self, world: &impl Oracle, group: GroupId) -> Vec<ReplicaLag> {
        let Some(status) = world.group_status(group) else { return Vec::new() };
        let primary = status.leader.or(self.primary);
        let servers: BTreeSet<ServerId> = status.servers().collect();
        let members = servers.iter().filter(|server| Some(**server) != primary);
        let lag = |server: &ServerId| {
            let replica = self.replicas.get(server);
            ReplicaLag {
                server: *server,
                group,
                updates_behind: self.last_logged.saturating_sub(world.last_on_disk(*server, group)),
                most_updates_behind: replica.map_or(0, |replica| replica.most_updates_behind),
                time: replica.map_or_else(Times::default, |replica| replica.time.times()),
            }
        };
        members.map(lag).collect()
    }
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
        for index in 1..=REMEMBERED as u64 + 1 {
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
