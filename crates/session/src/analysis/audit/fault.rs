//! The single faults that an audit tries, and which of them subsume others.

use replicarium_engine::sim::{ClientId, CoordinatorId, LinkQuality, NodeId, ServerId, ZoneId};
use replicarium_engine::world::{Command, View, World};
use serde::Serialize;

use crate::session::Session;

/// One fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Fault {
    /// A server stops permanently and loses its disk.
    Kill {
        /// The server.
        server: ServerId,
    },
    /// A server stops permanently but keeps its disk.
    Crash {
        /// The server.
        server: ServerId,
    },
    /// All servers of a zone stop permanently and lose their disks.
    ZoneLoss {
        /// The zone.
        zone: ZoneId,
    },
    /// All servers of a zone stop permanently but keep their disks.
    ZoneOutage {
        /// The zone.
        zone: ZoneId,
    },
    /// A coordinator node stops permanently.
    CoordinatorCrash {
        /// The node.
        node: CoordinatorId,
    },
    /// A link is cut permanently in both directions.
    LinkCut {
        /// One end.
        first: NodeId,
        /// The other end.
        second: NodeId,
    },
    /// A server's disk is erased, and the server restarts immediately.
    Wipe {
        /// The server.
        server: ServerId,
    },
    /// A server freezes but keeps its memory.
    Pause {
        /// The server.
        server: ServerId,
    },
    /// A server loses power and restarts immediately. It is tried only where writes count before they are synced.
    Reboot {
        /// The server.
        server: ServerId,
    },
    /// A client's request is held up, so that its retry overtakes it. It is tried only for a client that retries
    /// without an idempotency key.
    DelayedRequest {
        /// The client.
        client: ClientId,
    },
}

/// How much [`Fault::DelayedRequest`] slows a link.
pub(super) const DELAY_FACTOR: u16 = 10;

/// A link that holds up each message, and lets later ones overtake it.
pub(super) fn delaying(slow_factor: u16) -> LinkQuality {
    LinkQuality { slow_factor, reorder_per_mille: 1_000, ..LinkQuality::default() }
}

/// The nodes that faults can target: the servers with their zones, the coordinator nodes and the clients.
#[derive(Clone, Debug, Default)]
pub(super) struct Topology {
    pub(super) servers: Vec<(ServerId, ZoneId)>,
    pub(super) coordinators: Vec<CoordinatorId>,
    pub(super) clients: Vec<ClientId>,
    /// The cuts between a server and the coordinator's node on it, where there is no link.
    pub(super) local_cuts: Vec<Fault>,
}

impl Topology {
    pub(super) fn new(view: &View, world: &World) -> Self {
        let local_cut = |server: ServerId| {
            let node = world.settings().hosted_coordinator(server)?;
            Some(Fault::LinkCut { first: server.into(), second: NodeId::Coordinator(node) })
        };
        Self {
            local_cuts: view.servers.iter().filter_map(|server| local_cut(server.id)).collect(),
            servers: view.servers.iter().map(|server| (server.id, server.zone)).collect(),
            coordinators: (1..=world.settings().coordinators).map(CoordinatorId).collect(),
            clients: world.clients().collect(),
        }
    }

    /// The commands that give this quality to the links from a client to every server.
    pub(super) fn set_links_from(&self, client: ClientId, quality: LinkQuality) -> Vec<Command> {
        let set_link = |server: ServerId| Command::SetLink {
            from: NodeId::Client(client),
            to: server.into(),
            both_ways: false,
            quality,
        };
        self.servers.iter().map(|(server, _)| set_link(*server)).collect()
    }

    pub(super) fn in_zone(&self, zone: ZoneId) -> Vec<ServerId> {
        self.servers.iter().filter(|(_, of)| *of == zone).map(|(server, _)| *server).collect()
    }

    /// The zones with more than one server. For any other zone, a zone fault equals a fault of its only server.
    pub(super) fn shared_zones(&self) -> Vec<ZoneId> {
        let mut zones: Vec<ZoneId> = self.servers.iter().map(|(_, zone)| *zone).collect();
        zones.sort_unstable();
        zones.dedup();
        zones.retain(|zone| self.in_zone(*zone).len() > 1);
        zones
    }
}

impl Fault {
    /// The commands that inject the fault into this session now.
    #[must_use]
    pub fn commands_in(self, session: &Session) -> Vec<Command> {
        self.commands(&Topology::new(&session.world.view(), &session.world))
    }

    pub(super) fn commands(self, topology: &Topology) -> Vec<Command> {
        match self {
            Self::Kill { server } => vec![Command::Kill { server }],
            Self::Crash { server } => vec![Command::Crash { server }],
            Self::ZoneLoss { zone } => {
                topology.in_zone(zone).into_iter().map(|server| Command::Kill { server }).collect()
            }
            Self::ZoneOutage { zone } => vec![Command::ZoneOutage { zone }],
            Self::CoordinatorCrash { node } => vec![Command::CrashCoordinator { node }],
            Self::LinkCut { first, second } => vec![Command::CutLink { first, second }],
            Self::Wipe { server } => vec![Command::Wipe { server }],
            Self::Pause { server } => vec![Command::Pause { server }],
            Self::Reboot { server } => vec![Command::Crash { server }, Command::Restart { server }],
            Self::DelayedRequest { client } => topology.set_links_from(client, delaying(DELAY_FACTOR)),
        }
    }

    /// The servers that the fault stops or wipes.
    pub(super) fn servers(self, topology: &Topology) -> Vec<ServerId> {
        match self {
            Self::Kill { server }
            | Self::Crash { server }
            | Self::Wipe { server }
            | Self::Pause { server }
            | Self::Reboot { server } => {
                vec![server]
            }
            Self::ZoneLoss { zone } | Self::ZoneOutage { zone } => topology.in_zone(zone),
            Self::CoordinatorCrash { .. } | Self::LinkCut { .. } | Self::DelayedRequest { .. } => Vec::new(),
        }
    }

    /// Whether it stops or wipes a server, or cuts one off from another server or the coordinator.
    pub(super) fn affects_a_server(self) -> bool {
        match self {
            Self::CoordinatorCrash { .. } | Self::DelayedRequest { .. } => false,
            Self::LinkCut { first, second } => {
                self.clients().is_empty() && [first, second].iter().any(|node| matches!(node, NodeId::Server(_)))
            }
            _ => true,
        }
    }

    pub(super) const fn destroys_a_disk(self) -> bool {
        matches!(self, Self::Kill { .. } | Self::ZoneLoss { .. } | Self::Wipe { .. })
    }

    /// The clients whose link the fault cuts.
    pub(super) fn clients(self) -> Vec<ClientId> {
        let Self::LinkCut { first, second } = self else { return Vec::new() };
        let client = |node| if let NodeId::Client(client) = node { Some(client) } else { None };
        [first, second].into_iter().filter_map(client).collect()
    }

    /// The faults that cover this one: a harm that they cause is not reported again for it. For example, a crash covers
    /// a pause, and a kill covers a wipe.
    pub(super) fn covering_faults(self, topology: &Topology) -> Vec<Self> {
        match self {
            Self::Kill { server } | Self::Pause { server } | Self::Reboot { server } => vec![Self::Crash { server }],
            Self::Wipe { server } => vec![Self::Kill { server }, Self::Crash { server }],
            Self::ZoneOutage { zone } => {
                topology.in_zone(zone).into_iter().map(|server| Self::Crash { server }).collect()
            }
            Self::ZoneLoss { zone } => {
                let servers = topology.in_zone(zone);
                let kills = servers.iter().map(|server| Self::Kill { server: *server });
                let crashes = servers.iter().map(|server| Self::Crash { server: *server });
                kills.chain(crashes).chain([Self::ZoneOutage { zone }]).collect()
            }
            Self::Crash { .. } | Self::CoordinatorCrash { .. } | Self::LinkCut { .. } | Self::DelayedRequest { .. } => {
                Vec::new()
            }
        }
    }

    /// Whether the pair is equivalent to a single fault.
    pub(super) fn overlaps(self, other: Self, topology: &Topology) -> bool {
        let loses_one_disk = |fault| matches!(fault, Self::Kill { .. } | Self::Wipe { .. });
        let is_outage = |fault| matches!(fault, Self::ZoneOutage { .. });
        if (loses_one_disk(self) && is_outage(other)) || (loses_one_disk(other) && is_outage(self)) {
            // No single fault both loses one disk and cuts the power to the rest of its zone.
            return false;
        }
        let own = self.servers(topology);
        other.servers(topology).iter().any(|server| own.contains(server))
    }

    /// The fault as the subject of a sentence, starting in lower case.
    #[must_use]
    pub fn describe(self) -> String {
        match self {
            Self::Kill { server } => format!("killing {server}"),
            Self::Crash { server } => format!("crashing {server}"),
            Self::ZoneLoss { zone } => format!("losing {zone} with all its disks"),
            Self::ZoneOutage { zone } => format!("a power outage in {zone}"),
            Self::CoordinatorCrash { node } => format!("crashing {node}"),
            Self::LinkCut { first, second } => format!("cutting the link between {first} and {second}"),
            Self::Wipe { server } => format!("wiping the disk of {server}"),
            Self::Pause { server } => format!("pausing {server}"),
            Self::Reboot { server } => format!("crashing {server} and restarting it at once"),
            Self::DelayedRequest { client } => format!("delaying a request of {client}"),
        }
    }
}
