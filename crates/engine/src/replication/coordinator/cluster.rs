//! The manager's read-only view of the cluster.

use std::collections::BTreeSet;

use super::configuration::Configuration;
use super::failure_detection::FailureDetection;
use super::placement::Placer;
use crate::replication::{
    Acks, AfterRestart, ControlPolicy, Failover, GroupPlacement, GroupSpec, Incarnation, Membership, Successor,
};
use crate::sim::{GroupId, ServerId, Time};

/// The leader's current view of the cluster: its configuration, the reachable servers and the desired placement.
#[derive(Clone, Copy, Debug)]
pub(super) struct Cluster<'a> {
    pub now: Time,
    pub configuration: &'a Configuration,
    detection: &'a FailureDetection,
    placer: &'a Placer,
}

impl<'a> Cluster<'a> {
    pub fn new(
        now: Time,
        configuration: &'a Configuration,
        detection: &'a FailureDetection,
        placer: &'a Placer,
    ) -> Self {
        Self { now, configuration, detection, placer }
    }

    /// The policy for handling failures.
    pub fn policy(self) -> &'a ControlPolicy {
        &self.configuration.policy.control
    }

    /// Whether only an operator may promote another primary.
    pub fn is_manual(self) -> bool {
        self.policy().failover == Failover::Manual
    }

    /// The policy, if its rules from real databases apply to this group.
    fn failover_rules(self, group: GroupId) -> Option<&'a ControlPolicy> {
        self.configuration.groups.get(&group)?.protocol.has_failover_rules().then(|| self.policy())
    }

    pub fn successor(self, group: GroupId) -> Successor {
        self.failover_rules(group).map_or_default(|rules| rules.successor)
    }

    pub fn after_restart(self, group: GroupId) -> AfterRestart {
        self.failover_rules(group).map_or_default(|rules| rules.after_restart)
    }

    /// Whether a restarted primary resumes although failover is automatic.
    pub fn resumes_automatically(self, group: GroupId) -> bool {
        !self.is_manual() && self.after_restart(group) != AfterRestart::Elect
    }

    /// The maximum size of the group's in-sync set.
    pub fn in_sync_limit(self, group: GroupId) -> usize {
        self.failover_rules(group).map_or(usize::MAX, |rules| rules.sync_replicas.saturating_add(1))
    }

    /// Whether a silent server may leave an in-sync set of this size.
    pub fn may_shrink(self, group: GroupId, in_sync: usize) -> bool {
        let is_needed =
            |spec: &GroupSpec| in_sync <= spec.protocol.promises(&self.configuration.policy).acks.in_sync_min;
        let stays = self.failover_rules(group).is_some_and(|rules| rules.keep_min_in_sync)
            && self.configuration.groups.get(&group).is_some_and(is_needed);
        self.acks(group).let_silent_servers_leave() && !stays
    }

    /// How many replica acks a write to the group needs.
    pub fn acks(self, group: GroupId) -> Acks {
        self.configuration.acks(group)
    }

    /// Whether the members of a group keep files.
    pub fn keeps_files(self, group: GroupId) -> bool {
        self.configuration.groups.get(&group).is_some_and(GroupSpec::keeps_files)
    }

    /// Whether the ring places a group.
    pub fn is_on_ring(self, group: GroupId) -> bool {
        self.configuration.groups.get(&group).is_some_and(|spec| matches!(spec.placement, GroupPlacement::Ring { .. }))
    }

    /// Whether the group has a single file, whose number of copies can change.
    pub fn is_adjustable(self, group: GroupId) -> bool {
        self.configuration
            .groups
            .get(&group)
            .is_some_and(|spec| matches!(spec.placement, GroupPlacement::Adjustable(_)))
    }

    /// Whether writes depend on members that an operator wants to remove, because too few of the others are usable.
    pub fn needs_surplus(self, group: GroupId, membership: &Membership) -> bool {
        let Some(spec) = self.configuration.groups.get(&group) else { return false };
        if !self.is_adjustable(group) && !membership.in_sync.iter().any(|server| self.is_draining(*server)) {
            return false;
        }
        let most = if let GroupPlacement::Ring { factor, .. } = spec.placement { factor } else { usize::MAX };
        let needed = spec.fewest_members(&self.configuration.policy).min(most);
        let wanted = self.wanted(group);
        let has_full_disk = wanted.iter().any(|server| self.avoids(group, *server));
        let usable = wanted.into_iter().filter(|server| self.is_heard(*server) && !self.avoids(group, *server));
        (needed > 1 || has_full_disk) && usable.count() < needed
    }

    /// Whether an adjustable group must not come to depend on this server, because its disk is full.
    pub fn avoids(self, group: GroupId, server: ServerId) -> bool {
        self.configuration.servers.get(&server).is_some_and(|place| place.has_full_disk) && self.is_adjustable(group)
    }

    /// Whether a chain would stop by taking this server in. One that lacks no update catches up despite a full disk.
    pub fn would_block_chain(self, group: GroupId, server: ServerId) -> bool {
        self.avoids(group, server) && self.configuration.reads_at_tail(group)
    }

    /// The servers that should become the primary rather than any other.
    pub fn preferred_leaders(self, group: GroupId, candidates: impl Iterator<Item = ServerId>) -> BTreeSet<ServerId> {
        let mut usable: BTreeSet<ServerId> = candidates.filter(|server| !self.avoids(group, *server)).collect();
        let wanted: BTreeSet<ServerId> = self.wanted(group).into_iter().collect();
        if !usable.is_disjoint(&wanted) {
            usable.retain(|server| wanted.contains(server));
        } else if !self.keeps_files(group) {
            usable.retain(|server| !self.is_draining(*server));
        }
        usable
    }

    /// The servers that should be members of a group.
    pub fn wanted(self, group: GroupId) -> Vec<ServerId> {
        self.placer.wanted(self.configuration, group)
    }

    /// The servers that run a service, including those that are leaving.
    pub fn instances(self, group: GroupId) -> &'a [ServerId] {
        match self.configuration.groups.get(&group).map(|spec| &spec.placement) {
            Some(GroupPlacement::Fixed(servers)) => servers,
            _ => &[],
        }
    }

    pub fn is_removed_service(self, group: GroupId) -> bool {
        self.configuration.health_checked.contains(&group) && self.instances(group).is_empty()
    }

    /// The servers that the ring assigns to a group, in ring order.
    pub fn on_ring(self, group: GroupId) -> &'a [ServerId] {
        self.placer.on_ring(group)
    }

    /// All servers, including suspected ones.
    pub fn servers(self) -> impl Iterator<Item = ServerId> + 'a {
        self.detection.servers()
    }

    /// Whether the server belongs to the cluster.
    pub fn has(self, server: ServerId) -> bool {
        self.detection.knows(server)
    }

    /// Whether the server will be removed once no group needs it.
    pub fn is_draining(self, server: ServerId) -> bool {
        self.configuration.servers.get(&server).is_some_and(|place| place.draining)
    }

    /// Whether the server belongs to the cluster and is not suspected.
    pub fn is_heard(self, server: ServerId) -> bool {
        self.detection.is_heard(server)
    }

    /// The server's last reported incarnation, or `None` if it has never been heard from.
    pub fn reported_incarnation(self, server: ServerId) -> Option<Incarnation> {
        self.detection.incarnation(server)
    }

    /// The server's last reported incarnation, or the first one by default.
    pub fn incarnation(self, server: ServerId) -> Incarnation {
        self.reported_incarnation(server).unwrap_or(Incarnation::FIRST)
    }
}
