//! Where the ring puts the copies of each group.
//!
//! Computed once per ring, because walking a large ring is slow and every plan looks up many groups.

use std::collections::{BTreeMap, BTreeSet};

use crate::replication::coordinator::configuration::Configuration;
use crate::replication::{GroupPlacement, GroupSpec, Ring};
use crate::sim::{GroupId, ServerId};

/// The servers that one ring assigns to its groups.
#[derive(Clone, Debug)]
pub(super) struct Assignments {
    ring: Ring,
    of_groups: BTreeMap<GroupId, Vec<ServerId>>,
    /// The reverse index of `of_groups`.
    of_servers: BTreeMap<ServerId, BTreeSet<GroupId>>,
    /// The few groups that the ring does not place.
    elsewhere: BTreeSet<GroupId>,
}

impl Assignments {
    /// The assignments of all groups of the configuration.
    pub fn new(ring: Ring, configuration: &Configuration) -> Self {
        let of_groups = BTreeMap::new();
        let of_servers = BTreeMap::new();
        let mut assignments = Self { ring, of_groups, of_servers, elsewhere: BTreeSet::new() };
        for (group, spec) in &configuration.groups {
            assignments.add(*group, spec);
        }
        assignments
    }

    /// Assigns servers to a new group, if the ring places it.
    pub fn add(&mut self, group: GroupId, spec: &GroupSpec) {
        let GroupPlacement::Ring { shard, factor } = spec.placement else {
            self.elsewhere.insert(group);
            return;
        };
        let servers = self.ring.members(shard, factor);
        for server in &servers {
            self.of_servers.entry(*server).or_default().insert(group);
        }
        self.of_groups.insert(group, servers);
    }

    pub fn ring(&self) -> &Ring {
        &self.ring
    }

    pub fn has_ring_groups(&self) -> bool {
        !self.of_groups.is_empty()
    }

    /// The groups that are not placed by the ring, in the order of their ids.
    pub fn elsewhere(&self) -> impl Iterator<Item = GroupId> + '_ {
        self.elsewhere.iter().copied()
    }

    /// Whether the group has been added.
    pub fn knows(&self, group: GroupId) -> bool {
        self.of_groups.contains_key(&group) || self.elsewhere.contains(&group)
    }

    /// The servers that the ring assigns to the group, in ring order.
    pub fn group_servers(&self, group: GroupId) -> &[ServerId] {
        self.of_groups.get(&group).map_or(&[], Vec::as_slice)
    }

    /// The groups that the ring assigns to the server, ordered by id.
    pub fn server_groups(&self, server: ServerId) -> impl Iterator<Item = GroupId> + '_ {
        self.of_servers.get(&server).into_iter().flatten().copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::replication::coordinator::configuration::ServerConfig;
    use crate::replication::{Policy, ProtocolKind, RingSettings};
    use crate::sim::ZoneId;

    #[test]
    fn both_indices_cover_initial_and_added_groups() {
        let settings = RingSettings::default();
        let places = (1..=9).map(|number| (ServerId(number), ZoneId(u8::try_from(number % 3).unwrap_or(0))));
        let ring = Ring::new(settings, places.clone());
        let protocol = ProtocolKind::default();
        let spec = |shard| GroupSpec { placement: GroupPlacement::Ring { shard, factor: 3 }, protocol, tier: None };
        let servers = places.map(|(server, zone)| (server, ServerConfig::new(zone))).collect();
        let groups = (1..=20).map(|number| (GroupId(number), spec(number))).collect();
        let policy = Policy::default();
        let timing = crate::replication::Timing::from_heartbeats(policy.control.heartbeat_every);
        let mut configuration =
            Configuration { policy, timing, ring: settings, servers, groups, health_checked: BTreeSet::new() };
        let mut assignments = Assignments::new(ring.clone(), &configuration);
        assert!(!assignments.knows(GroupId(21)));
        configuration.groups.insert(GroupId(21), spec(21));
        assignments.add(GroupId(21), &spec(21));
        let everyone = GroupSpec { placement: GroupPlacement::Everyone, protocol, tier: None };
        assignments.add(GroupId(0), &everyone);
        assert_eq!(assignments.elsewhere().collect::<Vec<_>>(), [GroupId(0)], "the ring does not place it");
        assert!(assignments.knows(GroupId(0)));
        for number in 1..=21 {
            let group = GroupId(number);
            assert_eq!(assignments.group_servers(group), ring.members(number, 3), "{group}");
            for server in configuration.servers.keys() {
                let is_assigned = assignments.server_groups(*server).any(|found| found == group);
                assert_eq!(is_assigned, ring.members(number, 3).contains(server), "{group} and {server}");
            }
        }
    }
}
