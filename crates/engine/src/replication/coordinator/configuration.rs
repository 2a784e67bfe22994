//! The cluster's configuration as operators have set it: servers, groups and policy.

use std::collections::{BTreeMap, BTreeSet};

use crate::replication::{AckWhen, Acks, GroupSpec, Policy, ReadsForward, RingSettings, Timing};
use crate::sim::{GroupId, ServerId, ZoneId};

/// The configuration of one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ServerConfig {
    pub(super) zone: ZoneId,
    /// Whether it will be removed once no group needs it.
    pub(super) draining: bool,
    pub(super) has_full_disk: bool,
}

impl ServerConfig {
    pub(super) fn new(zone: ZoneId) -> Self {
        Self { zone, draining: false, has_full_disk: false }
    }
}

/// The configuration that operators have set. Every node knows it.
#[derive(Clone, Debug)]
pub(super) struct Configuration {
    pub(super) policy: Policy,
    pub(super) timing: Timing,
    pub(super) ring: RingSettings,
    pub(super) servers: BTreeMap<ServerId, ServerConfig>,
    pub(super) groups: BTreeMap<GroupId, GroupSpec>,
    /// The services whose router gets only the instances that are not suspected.
    pub(super) health_checked: BTreeSet<GroupId>,
}

impl Configuration {
    /// How many replica acks a write to the group needs, which determines the servers that may hold it.
    pub(super) fn acks(&self, group: GroupId) -> Acks {
        self.groups.get(&group).map_or(Acks::All, |spec| spec.protocol.promises(&self.policy).acks.by)
    }

    /// Whether an in-sync replica may have an acknowledged update that the promises of the others don't reveal.
    pub(super) fn acknowledges_early(&self, group: GroupId) -> bool {
        self.groups.get(&group).filter(|spec| spec.keeps_files()).is_some_and(|spec| {
            let terms = spec.protocol.promises(&self.policy).acks;
            terms.by == Acks::None || terms.when < AckWhen::OnDisk || terms.may_go_async
        })
    }

    /// Whether clients read from the tail of a group, and not from its primary.
    pub(super) fn reads_at_tail(&self, group: GroupId) -> bool {
        let reads = |spec: &GroupSpec| spec.protocol.promises(&self.policy).reads;
        self.groups.get(&group).map(reads) == Some(ReadsForward::FromTail)
    }
}

/// The servers that are neither draining nor given up.
pub(super) fn staying<'a>(
    configuration: &'a Configuration,
    given_up: &'a BTreeSet<ServerId>,
) -> impl Iterator<Item = (ServerId, ZoneId)> + 'a {
    let stays = |(server, place): &(&ServerId, &ServerConfig)| !place.draining && !given_up.contains(*server);
    configuration.servers.iter().filter(stays).map(|(server, place)| (*server, place.zone))
}
