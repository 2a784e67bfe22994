//! How a world is set up: servers, network, disks, policy, coordinator, clients, services.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::command::Placement;
use super::tiers::Tiers;
use crate::client::ClientSettings;
use crate::replication::{
    ControlPolicy, Detector, GroupPlacement, GroupSpec, Policy, PolicyChange, ProtocolKind, RingSettings, Timing,
    interpreter,
};
use crate::sim::{CoordinatorId, Latency, NetworkSettings, ServerId, Span, ZoneId};

/// A disk's settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskSettings {
    /// How long a sync takes, in addition to transferring the bytes.
    pub sync_time: Latency,
    /// How many bytes it writes in a second. At least 1.
    pub bandwidth_bytes_per_second: u64,
    /// How many bytes of files it holds; by default it never fills up by itself.
    pub capacity_bytes: Option<u64>,
}

impl Default for DiskSettings {
    /// Syncs of 2 ms with an exponential millisecond on top, 500 MB/s, without a limit.
    fn default() -> Self {
        Self {
            sync_time: Latency::Exponential { least: Span::from_millis(2), mean_above: Span::from_millis(1) },
            bandwidth_bytes_per_second: 500_000_000,
            capacity_bytes: None,
        }
    }
}

/// A redundant service: it keeps no data, and one instance can stand in for another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceSettings {
    /// Its name, by which clients call it.
    pub name: String,
    /// The protocol that its instances run, which says which of them serve.
    pub protocol: ProtocolKind,
    /// The servers that run an instance.
    pub servers: Vec<ServerId>,
}

/// A world's settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorldSettings {
    /// The zone of each initial server. Servers are numbered from 1.
    pub servers: Vec<ZoneId>,
    /// The number of coordinator nodes: 1 to 7, or 0 if no group is managed.
    pub coordinators: u8,
    /// The policy of all replica groups.
    pub policy: Policy,
    /// The protocol of each file that doesn't use the policy's, by file name.
    pub protocols: BTreeMap<String, ProtocolKind>,
    /// The network.
    pub network: NetworkSettings,
    /// The disks.
    pub disk: DiskSettings,
    /// How long a server takes for each request, update or full copy that it handles, one after the other.
    pub service_time: Span,
    /// The ring, for files that don't live on every server.
    pub ring: RingSettings,
    /// The clients. The first one also sends the requests of commands.
    pub clients: Vec<ClientSettings>,
    /// The services.
    pub services: Vec<ServiceSettings>,
    /// The tiers, and the files that are kept to them.
    pub tiers: Tiers,
    /// The servers on which a file starts, by file name. Its protocol must be one whose copies can change.
    pub first_servers: BTreeMap<String, Vec<ServerId>>,
    /// The server of each of the coordinator's first nodes, none twice. Any further nodes are outside all zones.
    pub coordinator_servers: Vec<ServerId>,
}

impl WorldSettings {
    /// The placement that a new file gets if it asks for this one. A replicated file that has a tier or named servers is
    /// adjustable if its protocol allows that.
    #[must_use]
    pub fn granted_placement(&self, name: &str, asked: Placement) -> Placement {
        let is_restricted = self.tiers.file_tier(name).is_some() || self.first_servers.contains_key(name);
        let is_replicated = !matches!(asked, Placement::OneServer(_));
        if is_restricted && is_replicated && self.can_adjust_copies(name) { asked.adjustable() } else { asked }
    }

    /// The group of a file with this name and placement.
    #[must_use]
    pub fn group_of_file(&self, name: &str, placement: Placement) -> GroupSpec {
        let protocol = self.protocols.get(name).copied().unwrap_or(self.policy.files);
        let placement = match self.granted_placement(name, placement) {
            // The world chooses the servers.
            Placement::Adjustable(_) if self.can_adjust_copies(name) => GroupPlacement::Adjustable(Vec::new()),
            Placement::Adjustable(_) => return self.group_of_file(name, placement.fixed()),
            Placement::EveryServer => match protocol.description(&self.policy).servers() {
                Some(factor) => GroupPlacement::Ring { shard: self.ring.shard_of(name), factor },
                None => GroupPlacement::Everyone,
            },
            Placement::OneServer(server) => GroupPlacement::Fixed(vec![server]),
            Placement::Ring { factor } => {
                GroupPlacement::Ring { shard: self.ring.shard_of(name), factor: usize::from(factor) }
            }
        };
        GroupSpec { protocol: protocol.placed(&placement), placement, tier: self.tiers.file_tier(name) }
    }

    /// Whether the protocol of a file with this name can change its members, as [`Placement::Adjustable`] needs.
    #[must_use]
    pub fn can_adjust_copies(&self, name: &str) -> bool {
        let protocol = self.protocols.get(name).copied().unwrap_or(self.policy.files);
        protocol.is_managed() || protocol.elects_leader()
    }

    /// The first of these changes that belongs to a protocol which no file or service uses.
    #[must_use]
    pub fn idle_rule(&self, rules: &[PolicyChange]) -> Option<PolicyChange> {
        rules.iter().copied().find(|rule| !self.protocols_in_use().any(|protocol| rule.is_of(protocol)))
    }

    fn protocols_in_use(&self) -> impl Iterator<Item = ProtocolKind> + '_ {
        let services = self.services.iter().map(|service| service.protocol);
        [self.policy.files].into_iter().chain(self.protocols.values().copied()).chain(services)
    }

    /// A protocol in use that can't work under this policy with `servers` servers, with the setting's name and the
    /// reason.
    #[must_use]
    pub fn conflict(&self, policy: &Policy, servers: usize) -> Option<(ProtocolKind, &'static str, String)> {
        self.protocols_in_use()
            .find_map(|protocol| protocol.conflict(policy, None, servers).map(|(name, why)| (protocol, name, why)))
    }

    /// Whether any protocol in use runs in an [`Interpreter`](crate::replication::Interpreter).
    #[must_use]
    pub fn needs_interpreter(&self) -> bool {
        self.protocols_in_use().any(ProtocolKind::needs_interpreter)
    }

    /// Whether a page is still downloading something that a world with these settings needs.
    #[must_use]
    pub fn awaits_download(&self) -> bool {
        (self.needs_interpreter() && interpreter::is_being_downloaded()) || self.missing_protocol().is_some()
    }

    /// A protocol in use that a split program has not loaded yet.
    #[must_use]
    pub fn missing_protocol(&self) -> Option<ProtocolKind> {
        self.protocols_in_use().find(|protocol| !protocol.is_loaded())
    }

    /// The server on which a node of the coordinator runs, unless it is outside all zones.
    #[must_use]
    pub fn coordinator_host(&self, node: CoordinatorId) -> Option<ServerId> {
        self.coordinator_servers.get(usize::from(node.0).checked_sub(1)?).copied()
    }

    /// The node of the coordinator that runs on a server.
    #[must_use]
    pub fn hosted_coordinator(&self, server: ServerId) -> Option<CoordinatorId> {
        (1..=self.coordinators).map(CoordinatorId).find(|node| self.coordinator_host(*node) == Some(server))
    }

    /// Whether a node of the coordinator is outside all zones, where no fault of a server or a zone reaches it.
    #[must_use]
    pub fn has_external_coordinator(&self) -> bool {
        usize::from(self.coordinators) > self.coordinator_servers.len()
    }

    /// Whether any protocol in use depends on the coordinator.
    #[must_use]
    pub fn needs_coordinator(&self) -> bool {
        self.protocols_in_use().any(ProtocolKind::is_managed)
    }

    /// How many replicas the protocols in use need under a policy so that a write can ever be acknowledged.
    #[must_use]
    pub fn replicas_needed(&self, policy: &Policy) -> usize {
        self.protocols_in_use().map(|protocol| protocol.replicas_needed(policy)).max().unwrap_or(0)
    }

    /// How long the protocols in use take to finish reacting to an unresponsive server.
    #[must_use]
    pub fn patience(&self) -> Span {
        let timing = self.timing();
        self.protocols_in_use().map(|protocol| protocol.patience_at(&self.policy, timing)).max().unwrap_or(Span::ZERO)
    }

    /// How long the coordinator may take to suspect a server that has stopped.
    pub(crate) fn detection_time(&self) -> Span {
        let ControlPolicy { heartbeat_every, detector, .. } = self.policy.control;
        let suspicion = match detector {
            Detector::TimeOut { after } => after,
            Detector::PhiAccrual { deviation_min, pause_accepted, .. } => {
                pause_accepted + deviation_min.max(heartbeat_every).times(10)
            }
        };
        suspicion + heartbeat_every.times(2)
    }

    /// The timeouts that may expire before a failed leader is replaced.
    #[must_use]
    pub fn failover_time(&self) -> Span {
        self.detection_time() + self.policy.control.read_lease.unwrap_or(Span::ZERO) + self.patience()
    }

    /// The unit of the timers that have no setting of their own.
    #[must_use]
    pub fn timing(&self) -> Timing {
        let NetworkSettings { within_zone, between_zones, outside_zones, .. } = &self.network;
        let slowest = within_zone.typical().max(between_zones.typical()).max(outside_zones.typical());
        let mut timing = Timing::from_heartbeats(self.policy.control.heartbeat_every);
        timing.round_trip = slowest.times(2) + self.disk.sync_time.typical() + self.service_time;
        let among_nodes = if self.coordinator_servers.is_empty() { outside_zones.typical() } else { slowest };
        timing.coordinator_round_trip = among_nodes.times(2);
        timing.client_timeout = self.clients.iter().map(|client| client.time_out).max().unwrap_or(Span::ZERO);
        timing
    }

    /// A world of `count` servers, each in its own zone (up to 26), with one client and defaults for the rest.
    #[must_use]
    pub fn with_servers(count: u16) -> Self {
        Self {
            servers: (0..count).map(|index| ZoneId(u8::try_from(index % 26).unwrap_or(0))).collect(),
            ..Self::default()
        }
    }
}

impl Default for WorldSettings {
    /// Three servers in three zones, one coordinator, one client.
    fn default() -> Self {
        Self {
            servers: vec![ZoneId(0), ZoneId(1), ZoneId(2)],
            coordinators: 1,
            policy: Policy::default(),
            protocols: BTreeMap::new(),
            network: NetworkSettings::default(),
            disk: DiskSettings::default(),
            service_time: Span::ZERO,
            ring: RingSettings::default(),
            clients: vec![ClientSettings::default()],
            services: Vec::new(),
            tiers: Tiers::default(),
            first_servers: BTreeMap::new(),
            coordinator_servers: Vec::new(),
        }
    }
}
