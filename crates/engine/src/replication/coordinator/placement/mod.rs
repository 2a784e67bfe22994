//! The desired members of each group: the servers of its placement that are not being removed.

use std::collections::BTreeSet;
use std::sync::Arc;

mod assignments;

use self::assignments::Assignments;
use super::configuration::{Configuration, staying};
use crate::replication::{GroupPlacement, GroupSpec, Ring};
use crate::sim::{GroupId, ServerId};

/// Finds the servers for each group. Its state is lost with the leader.
#[derive(Clone, Debug)]
pub(super) struct Placer {
    assignments: Arc<Assignments>,
    /// The servers that have been silent for so long that their copies are recreated elsewhere.
    given_up: BTreeSet<ServerId>,
}

impl Placer {
    pub fn new(configuration: &Configuration) -> Self {
        let ring = Ring::new(configuration.ring, staying(configuration, &BTreeSet::new()));
        Self { assignments: Arc::new(Assignments::new(ring, configuration)), given_up: BTreeSet::new() }
    }

    /// Rebuilds the ring from the remaining servers and recomputes the assignments.
    pub fn renew(&mut self, configuration: &Configuration) {
        let ring = self.assignments.ring().with_servers(staying(configuration, &self.given_up));
        self.assignments = Arc::new(Assignments::new(ring, configuration));
    }

    /// Adds a group. A known group keeps its assignment.
    pub fn add(&mut self, group: GroupId, spec: &GroupSpec) {
        if !self.assignments.knows(group) {
            Arc::make_mut(&mut self.assignments).add(group, spec);
        }
    }

    /// Excludes a server from the next `renew` on. Returns whether it was included until now.
    pub fn give_up(&mut self, server: ServerId) -> bool {
        self.given_up.insert(server)
    }

    /// Includes a server again from the next `renew` on. Returns whether it had been given up.
    pub fn reinstate(&mut self, server: ServerId) -> bool {
        self.given_up.remove(&server)
    }

    pub fn has_ring_groups(&self) -> bool {
        self.assignments.has_ring_groups()
    }

    /// The servers that the ring assigns to the group, in ring order.
    pub fn on_ring(&self, group: GroupId) -> &[ServerId] {
        self.assignments.group_servers(group)
    }

    /// The servers that should be members of the group.
    pub fn wanted(&self, configuration: &Configuration, group: GroupId) -> Vec<ServerId> {
        let stays = |server: &ServerId| configuration.servers.get(server).is_some_and(|place| !place.draining);
        match configuration.groups.get(&group).map(|spec| &spec.placement) {
            None => Vec::new(),
            Some(GroupPlacement::Everyone) => configuration.servers.keys().copied().filter(stays).collect(),
            Some(GroupPlacement::Ring { .. }) => self.on_ring(group).to_vec(),
            Some(GroupPlacement::Fixed(servers) | GroupPlacement::Adjustable(servers)) => {
                servers.iter().copied().filter(stays).collect()
            }
        }
    }

    /// The groups of which the server should be a member.
    pub fn wanted_of(&self, configuration: &Configuration, server: ServerId) -> BTreeSet<GroupId> {
        let stays = configuration.servers.get(&server).is_some_and(|place| !place.draining);
        let is_placed = |group: &GroupId| match configuration.groups.get(group).map(|spec| &spec.placement) {
            Some(GroupPlacement::Everyone) => stays,
            Some(GroupPlacement::Fixed(servers) | GroupPlacement::Adjustable(servers)) => {
                stays && servers.contains(&server)
            }
            Some(GroupPlacement::Ring { .. }) | None => false,
        };
        self.assignments.elsewhere().filter(is_placed).chain(self.assignments.server_groups(server)).collect()
    }
}
