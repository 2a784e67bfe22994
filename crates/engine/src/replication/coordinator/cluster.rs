//! What a manager may know of the cluster when it changes a group.

use super::configuration::Configuration;
use super::failure_detection::FailureDetection;
use super::placement::Placer;
use crate::replication::{Acks, ControlPolicy, Failover, GroupPlacement, GroupSpec, Incarnation};
use crate::sim::{GroupId, ServerId, Time};

/// The cluster at one moment, as the leading node knows it: its rules, who is heard, and who should be in which group.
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

    /// The rules by which failures are handled.
    pub fn policy(self) -> &'a ControlPolicy {
        &self.configuration.policy.control
    }

    /// Whether nobody but an operator names another primary.
    pub fn is_manual(self) -> bool {
        self.policy().failover == Failover::Manual
    }

    /// How many replicas acknowledge what is acknowledged in a group.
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

    /// The servers that should be members of a group.
    pub fn wanted(self, group: GroupId) -> Vec<ServerId> {
        self.placer.wanted(self.configuration, group)
    }

    /// The servers that the ring gives to a group, in the order in which the walk takes them.
    pub fn on_ring(self, group: GroupId) -> &'a [ServerId] {
        self.placer.on_ring(group)
    }

    /// All servers, heard or not.
    pub fn servers(self) -> impl Iterator<Item = ServerId> + 'a {
        self.detection.servers()
    }

    /// Whether the server is a part of the cluster.
    pub fn has(self, server: ServerId) -> bool {
        self.detection.knows(server)
    }

    /// Whether the server is to be taken out once no group needs it.
    pub fn is_draining(self, server: ServerId) -> bool {
        self.configuration.servers.get(&server).is_some_and(|place| place.draining)
    }

    /// Whether the server is a part of the cluster and not suspected.
    pub fn is_heard(self, server: ServerId) -> bool {
        self.detection.is_heard(server)
    }

    /// The disk and the start that the server was last heard with; none if it never was.
    pub fn heard_with(self, server: ServerId) -> Option<Incarnation> {
        self.detection.incarnation(server)
    }

    /// The disk and the start that the server has, as far as is known.
    pub fn incarnation(self, server: ServerId) -> Incarnation {
        self.heard_with(server).unwrap_or(Incarnation::FIRST)
    }
}
