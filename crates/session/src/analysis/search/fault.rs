//! The faults of a schedule, and the commands that inject and end them.

use replicarium_engine::sim::{CoordinatorId, DiskCondition, LinkQuality, NodeId, ServerId, Span, ZoneId};
use replicarium_engine::world::{Command, Direction, World};

use super::role::{Role, Roles};
use super::settings::SearchFault;

const SLOW_DISK_FACTOR: u16 = 100;
/// How far a wrong clock jumps.
const CLOCK_JUMP: Span = Span::from_millis(2_000);
/// The bit that rot flips.
const ROTTED_BIT: u64 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum InjectedFault {
    Kill(Role),
    Wipe(Role),
    Crash(Role),
    /// A crash, and a restart at once.
    Reboot(Role),
    RebootAll,
    CrashCoordinator(u8),
    /// In the zone of a server.
    PowerCut(Role),
    PowerCutEverywhere,
    Pause(Role),
    /// Cuts off a server, together with the other members whose bits are set in `peers`.
    Partition {
        server: Role,
        peers: u32,
        client: ClientSide,
    },
    Cut(Role, Peer, Direction),
    /// Slows the link from a server to one of the other members.
    SlowLink {
        from: Role,
        to: usize,
        factor: u16,
        duplicates: bool,
    },
    /// Hits one of the next messages between servers, counted from 0 and without heartbeats.
    Message(usize, Fate),
    SlowDisk(Role),
    Stall(Role),
    StallAll,
    Timeout(Role),
    Remove(Role),
    Add,
    Clock {
        server: Role,
        is_ahead: bool,
    },
    Rot(Role),
}

/// What happens to one message. The numbers are factors on its latency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    Lost,
    /// Later messages overtake it.
    Late(u16),
    Repeated(u16),
}

impl Fate {
    /// The quality of its link while it is sent.
    pub(super) fn quality(self) -> LinkQuality {
        let normal = LinkQuality::default();
        match self {
            Self::Lost => LinkQuality { loss_per_mille: 1_000, ..normal },
            Self::Late(slow_factor) => LinkQuality { reorder_per_mille: 1_000, slow_factor, ..normal },
            Self::Repeated(slow_factor) => LinkQuality { duplicate_per_mille: 1_000, slow_factor, ..normal },
        }
    }
}

/// Where a partition leaves the clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClientSide {
    Outside,
    /// Only the first client.
    Inside,
    /// The first client reaches both sides.
    Both,
}

/// The other end of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Peer {
    /// One of the other members.
    Member(usize),
    /// All its nodes.
    Coordinator,
    /// The first one.
    Client,
}

/// What the commands of a fault depend on.
pub(super) struct Cluster<'a> {
    pub world: &'a World,
    pub roles: &'a Roles,
    pub zones: &'a [(ServerId, ZoneId)],
    pub file: &'a str,
}

impl InjectedFault {
    pub(super) fn kind(self) -> SearchFault {
        match self {
            Self::Kill(_) | Self::Wipe(_) => SearchFault::DiskLoss,
            Self::Crash(_) | Self::Reboot(_) | Self::RebootAll | Self::CrashCoordinator(_) => SearchFault::Crash,
            Self::PowerCut(_) | Self::PowerCutEverywhere => SearchFault::PowerCut,
            Self::Pause(_) => SearchFault::Pause,
            Self::Partition { .. } | Self::Cut(..) | Self::Message(_, Fate::Lost) => SearchFault::Partition,
            Self::SlowLink { .. } | Self::SlowDisk(_) | Self::Message(..) => SearchFault::Delay,
            Self::Stall(_) | Self::StallAll => SearchFault::Stall,
            Self::Timeout(_) => SearchFault::Timeout,
            Self::Remove(_) | Self::Add => SearchFault::Membership,
            Self::Clock { .. } => SearchFault::Clock,
            Self::Rot(_) => SearchFault::Rot,
        }
    }

    /// The role of the server that it hits.
    pub(super) fn role(self) -> Option<Role> {
        match self {
            Self::Kill(role)
            | Self::Wipe(role)
            | Self::Crash(role)
            | Self::Reboot(role)
            | Self::PowerCut(role)
            | Self::Pause(role)
            | Self::Partition { server: role, .. }
            | Self::Cut(role, ..)
            | Self::SlowLink { from: role, .. }
            | Self::SlowDisk(role)
            | Self::Stall(role)
            | Self::Timeout(role)
            | Self::Remove(role)
            | Self::Clock { server: role, .. }
            | Self::Rot(role) => Some(role),
            Self::CrashCoordinator(_)
            | Self::PowerCutEverywhere
            | Self::RebootAll
            | Self::StallAll
            | Self::Message(..)
            | Self::Add => None,
        }
    }

    /// Its commands; none if a role is vacant, or if it has to wait for a message.
    pub(super) fn commands(self, cluster: &Cluster<'_>) -> Option<Vec<Command>> {
        let server = cluster.roles.server(self.role().unwrap_or(Role::Leader))?;
        let other = |number| cluster.roles.other_than(server, number).map(NodeId::Server);
        let members = || cluster.roles.members.iter().copied();
        let stall = |server| Command::SetDisk { server, condition: DiskCondition::STALLED };
        Some(match self {
            Self::Kill(_) => vec![Command::Kill { server }],
            Self::Wipe(_) => vec![Command::Wipe { server }],
            Self::Crash(_) => vec![Command::Crash { server }],
            Self::Reboot(_) => vec![Command::Crash { server }, Command::Restart { server }],
            Self::RebootAll => {
                let crashes = members().map(|server| Command::Crash { server });
                crashes.chain(members().map(|server| Command::Restart { server })).collect()
            }
            Self::Stall(_) => vec![stall(server)],
            Self::StallAll => members().map(stall).collect(),
            Self::Message(..) => return None,
            Self::CrashCoordinator(number) => vec![Command::CrashCoordinator { node: CoordinatorId(number) }],
            Self::PowerCut(_) => vec![Command::ZoneOutage { zone: cluster.zone_of(server)? }],
            Self::PowerCutEverywhere => cluster.all_zones().map(|zone| Command::ZoneOutage { zone }).collect(),
            Self::Pause(_) => vec![Command::Pause { server }],
            Self::Partition { peers, client, .. } => {
                let others = cluster.roles.members.iter().filter(|member| **member != server).zip(0..u32::BITS);
                let peers = others.filter(|(_, bit)| peers >> bit & 1 == 1).map(|(member, _)| NodeId::Server(*member));
                partition(core::iter::once(server.into()).chain(peers).collect(), client, cluster.world.client())
            }
            Self::Cut(_, peer, direction) => {
                let ends: Vec<NodeId> = match peer {
                    Peer::Member(number) => vec![other(number)?],
                    Peer::Coordinator => cluster.coordinators().collect(),
                    Peer::Client => vec![cluster.world.client()],
                };
                ends.into_iter().map(|end| cut(server.into(), end, direction)).collect()
            }
            Self::SlowLink { to, factor, duplicates, .. } => {
                let duplicate_per_mille = if duplicates { 1_000 } else { 0 };
                let quality = LinkQuality { slow_factor: factor, duplicate_per_mille, ..LinkQuality::default() };
                vec![Command::SetLink { from: server.into(), to: other(to)?, both_ways: false, quality }]
            }
            Self::SlowDisk(_) => {
                vec![Command::SetDisk {
                    server,
                    condition: DiskCondition { full: false, slow_factor: SLOW_DISK_FACTOR },
                }]
            }
            Self::Timeout(_) => vec![Command::ForceTimeout { server }],
            Self::Remove(_) => vec![Command::RemoveServer { server }],
            Self::Add => {
                let tiers = &cluster.world.settings().tiers;
                let tier = tiers.server_tier(server).map(|tier| tiers.name(tier).to_owned());
                vec![
                    tier.map_or(Command::AddServer { zone: None }, |tier| Command::AddServerToTier {
                        tier,
                        zone: None,
                    }),
                ]
            }
            Self::Clock { is_ahead, .. } => {
                let jump = CLOCK_JUMP.as_micros().cast_signed();
                vec![Command::SkewClock { server, offset_us: if is_ahead { jump } else { -jump }, drift_ppm: 0 }]
            }
            Self::Rot(_) => vec![Command::Rot { server, file: cluster.file.to_owned(), bit: ROTTED_BIT }],
        })
    }
}

impl Cluster<'_> {
    fn zone_of(&self, server: ServerId) -> Option<ZoneId> {
        self.zones.iter().find(|(of, _)| *of == server).map(|(_, zone)| *zone)
    }

    /// The zones that have a member.
    fn all_zones(&self) -> impl Iterator<Item = ZoneId> {
        let mut zones = Vec::new();
        for zone in self.roles.members.iter().filter_map(|member| self.zone_of(*member)) {
            if !zones.contains(&zone) {
                zones.push(zone);
            }
        }
        zones.into_iter()
    }

    fn coordinators(&self) -> impl Iterator<Item = NodeId> {
        (1..=self.world.settings().coordinators).map(|number| NodeId::Coordinator(CoordinatorId(number)))
    }
}

pub(super) fn partition(mut side: Vec<NodeId>, client_side: ClientSide, client: NodeId) -> Vec<Command> {
    let mut links = Vec::new();
    match client_side {
        ClientSide::Outside => {}
        ClientSide::Inside => side.push(client),
        ClientSide::Both => {
            links.extend(side.iter().map(|server| Command::HealLink { first: client, second: *server }));
        }
    }
    core::iter::once(Command::Partition { side, direction: Direction::Both }).chain(links).collect()
}

fn cut(node: NodeId, peer: NodeId, direction: Direction) -> Command {
    match direction {
        Direction::Both => Command::CutLink { first: node, second: peer },
        Direction::OutOf => Command::CutOneWay { from: node, to: peer },
        Direction::Into => Command::CutOneWay { from: peer, to: node },
    }
}

/// Whether a command counts against the limit on faults.
pub(super) fn is_counted(command: &Command) -> bool {
    match command {
        Command::SkewClock { offset_us: 0, drift_ppm: 0, .. } => false,
        Command::AddServer { .. } | Command::AddServerToTier { .. } | Command::RemoveServer { .. } => true,
        command => command.is_fault(),
    }
}

pub(super) fn destroys_data(command: &Command) -> bool {
    matches!(command, Command::Kill { .. } | Command::Wipe { .. } | Command::Rot { .. })
}
