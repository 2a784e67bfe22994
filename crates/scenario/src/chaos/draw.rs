//! Draws the faults, for each kind and each target in turn.

use std::collections::BTreeMap;

use replicarium_engine::sim::{
    ClientId, CoordinatorId, DiskCondition, Latency, LinkQuality, NodeId, Purpose, ServerId, Span, Stream, Streams,
    Time, ZoneId,
};
use replicarium_engine::world::{Command, Direction, WorldSettings};

use super::{CHAOS_COMMANDS_LIMIT, Chaos, FaultRate};
use crate::TimedCommand;

/// The shortest fault that has an end.
const SHORTEST: Span = Span::from_millis(1);

/// The kind of a fault. Its number is part of the key of its random streams, and must never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FaultKind {
    Crash = 1,
    Kill = 2,
    Pause = 3,
    Wipe = 4,
    Rot = 5,
    SlowDisk = 6,
    FullDisk = 7,
    BadLink = 8,
    OneWayCut = 9,
    Partition = 10,
    ZoneOutage = 11,
    ClockSkew = 12,
    CoordinatorCrash = 13,
    Cut = 14,
    Loss = 15,
    SlowLink = 16,
    Removal = 17,
}

/// The command that starts a fault, and the one that ends it, if any.
pub(super) type Fault = (TimedCommand, Option<TimedCommand>);

/// A kind of fault, with its rate and its possible targets.
#[derive(Clone, Debug)]
pub(super) struct FaultSpec {
    what: FaultKind,
    pub(super) fault: FaultRate,
    pub(super) owners: Vec<u64>,
}

/// The nodes, files and zones that faults can hit.
struct Targets<'a> {
    nodes: Vec<NodeId>,
    files: &'a [String],
    zones: &'a [ZoneId],
}

/// All kinds, in the order of their numbers.
pub(super) fn kinds(chaos: &Chaos, settings: &WorldSettings) -> Vec<FaultSpec> {
    let servers: Vec<u64> = (1..).zip(&settings.servers).map(|(number, _)| number).collect();
    let mut zones: Vec<u64> = settings.servers.iter().map(|zone| u64::from(zone.0)).collect();
    zones.sort_unstable();
    zones.dedup();
    let coordinators = (1..=u64::from(settings.coordinators)).collect();
    let of_servers = |what, fault| FaultSpec { what, fault, owners: servers.clone() };
    vec![
        of_servers(FaultKind::Crash, chaos.crash),
        of_servers(FaultKind::Kill, chaos.kill),
        of_servers(FaultKind::Pause, chaos.pause),
        of_servers(FaultKind::Wipe, chaos.wipe),
        of_servers(FaultKind::Rot, chaos.rot),
        of_servers(FaultKind::SlowDisk, chaos.slow_disk),
        of_servers(FaultKind::FullDisk, chaos.full_disk),
        of_servers(FaultKind::BadLink, chaos.bad_link),
        of_servers(FaultKind::OneWayCut, chaos.one_way_cut),
        FaultSpec { what: FaultKind::Partition, fault: chaos.partition, owners: vec![0] },
        FaultSpec { what: FaultKind::ZoneOutage, fault: chaos.zone_outage, owners: zones },
        of_servers(FaultKind::ClockSkew, chaos.clock_skew),
        FaultSpec { what: FaultKind::CoordinatorCrash, fault: chaos.coordinator_crash, owners: coordinators },
        of_servers(FaultKind::Cut, chaos.cut),
        of_servers(FaultKind::Loss, chaos.loss),
        of_servers(FaultKind::SlowLink, chaos.slow_link),
        of_servers(FaultKind::Removal, chaos.removal),
    ]
}

/// The commands of all faults, ordered by kind and then by target.
pub(super) fn draw(chaos: &Chaos, settings: &WorldSettings, files: &[String], seed: u64) -> Vec<Fault> {
    let streams = Streams::new(seed);
    let servers = (1..).map(ServerId).zip(&settings.servers).map(|(id, _)| NodeId::Server(id));
    let coordinators = (1..=settings.coordinators).map(|number| NodeId::Coordinator(CoordinatorId(number)));
    let clients = (1..).map(ClientId).zip(&settings.clients).map(|(id, _)| NodeId::Client(id));
    let targets =
        Targets { nodes: servers.chain(coordinators).chain(clients).collect(), files, zones: &settings.servers };
    let mut faults: Vec<Fault> = Vec::new();
    for kind in kinds(chaos, settings) {
        for owner in &kind.owners {
            let stream = streams.stream(Purpose::Chaos, (kind.what as u64, *owner));
            draw_for_owner(chaos, &kind, *owner, stream, &targets, &mut faults);
        }
    }
    wait_for_power(&mut faults, &settings.servers);
    faults
}

/// A server that is due to start during an outage of its zone starts right after it.
fn wait_for_power(faults: &mut [Fault], zones: &[ZoneId]) {
    let outage = |(begin, end): &Fault| match begin.command {
        Command::ZoneOutage { zone } => Some(((zone, begin.at), end.as_ref()?.at)),
        _ => None,
    };
    let outages: BTreeMap<(ZoneId, Time), Time> = faults.iter().filter_map(outage).collect();
    for (begin, end) in faults {
        let (Command::Crash { server } | Command::Kill { server } | Command::RemoveServer { server }) = begin.command
        else {
            continue;
        };
        let zone = usize::from(server.0).checked_sub(1).and_then(|index| zones.get(index));
        let (Some(&zone), Some(end)) = (zone, end) else { continue };
        if let Some((_, &returns)) = outages.range((zone, Time::ZERO)..=(zone, end.at)).next_back() {
            end.at = end.at.max(returns + Span::from_micros(1));
        }
    }
}

fn draw_for_owner(
    chaos: &Chaos,
    kind: &FaultSpec,
    owner: u64,
    mut stream: Stream,
    targets: &Targets<'_>,
    faults: &mut Vec<Fault>,
) {
    let Some(mean_interval) = kind.fault.mean_interval() else { return };
    let between = Latency::Exponential { least: Span::ZERO, mean_above: mean_interval };
    let lasting = Latency::Exponential { least: Span::ZERO, mean_above: kind.fault.lasts };
    let until = Time::ZERO + chaos.until;
    let mut at = Time::ZERO + chaos.from;
    for _ in 0..CHAOS_COMMANDS_LIMIT {
        at = at + between.draw(&mut stream).max(Span::from_micros(1));
        let ends = at + lasting.draw(&mut stream).max(SHORTEST);
        if at >= until || 2 * faults.len() as u64 >= CHAOS_COMMANDS_LIMIT {
            return;
        }
        let (begin, end) = targets.fault(kind.what, owner, &mut stream);
        // Skip a fault that has no valid target, such as a partition with an empty side.
        let Some(begin) = begin else { continue };
        let begin = TimedCommand { at, command: begin };
        let end = end.map(|command| TimedCommand { at: ends, command });
        at = end.as_ref().map_or(at, |end| end.at);
        faults.push((begin, end));
    }
}

impl Targets<'_> {
    /// The command that starts the fault, and the one that ends it.
    fn fault(&self, what: FaultKind, owner: u64, stream: &mut Stream) -> (Option<Command>, Option<Command>) {
        let server = ServerId(u16::try_from(owner).unwrap_or(u16::MAX));
        let both = |begin, end| (Some(begin), Some(end));
        match what {
            FaultKind::Crash => both(Command::Crash { server }, Command::Restart { server }),
            FaultKind::Kill => both(Command::Kill { server }, Command::Restart { server }),
            FaultKind::Pause => both(Command::Pause { server }, Command::Resume { server }),
            FaultKind::Wipe => (Some(Command::Wipe { server }), None),
            FaultKind::Rot => (self.rot(server, stream), None),
            FaultKind::SlowDisk => {
                let condition = DiskCondition { slow_factor: up_to(stream, 2, 50), ..DiskCondition::default() };
                both(Command::SetDisk { server, condition }, healthy_disk(server))
            }
            FaultKind::FullDisk => {
                let condition = DiskCondition { full: true, ..DiskCondition::default() };
                both(Command::SetDisk { server, condition }, healthy_disk(server))
            }
            FaultKind::BadLink => self.bad_link(server, stream, |stream| LinkQuality {
                loss_per_mille: up_to(stream, 0, 300),
                duplicate_per_mille: up_to(stream, 0, 200),
                reorder_per_mille: up_to(stream, 0, 300),
                slow_factor: up_to(stream, 1, 10),
            }),
            FaultKind::Loss => self.bad_link(server, stream, |stream| LinkQuality {
                loss_per_mille: up_to(stream, 10, 500),
                ..LinkQuality::default()
            }),
            FaultKind::SlowLink => self.bad_link(server, stream, |stream| LinkQuality {
                slow_factor: up_to(stream, 2, 20),
                ..LinkQuality::default()
            }),
            FaultKind::Cut => match self.peer(server, stream) {
                Some(second) => {
                    let first = NodeId::Server(server);
                    both(Command::CutLink { first, second }, Command::HealLink { first, second })
                }
                None => (None, None),
            },
            FaultKind::Removal => {
                let zone = owner.checked_sub(1).and_then(|index| self.zones.get(usize::try_from(index).ok()?)).copied();
                both(Command::RemoveServer { server }, Command::AddServer { zone })
            }
            FaultKind::OneWayCut => match self.peer(server, stream) {
                Some(to) => {
                    let from = NodeId::Server(server);
                    both(Command::CutOneWay { from, to }, Command::HealLink { first: from, second: to })
                }
                None => (None, None),
            },
            FaultKind::Partition => (self.partition(stream), Some(Command::HealAll)),
            FaultKind::ZoneOutage => {
                let zone = ZoneId(u8::try_from(owner).unwrap_or(u8::MAX));
                both(Command::ZoneOutage { zone }, Command::ZoneReturn { zone })
            }
            FaultKind::ClockSkew => {
                let offset_us = i64::from(up_to(stream, 0, 2_000)) * 1_000 - 1_000_000;
                let drift_ppm = i32::from(up_to(stream, 0, 40_000)) - 20_000;
                let reset = Command::SkewClock { server, offset_us: 0, drift_ppm: 0 };
                both(Command::SkewClock { server, offset_us, drift_ppm }, reset)
            }
            FaultKind::CoordinatorCrash => {
                let node = CoordinatorId(u8::try_from(owner).unwrap_or(u8::MAX));
                both(Command::CrashCoordinator { node }, Command::RestartCoordinator { node })
            }
        }
    }

    fn rot(&self, server: ServerId, stream: &mut Stream) -> Option<Command> {
        let index = usize::try_from(stream.below(self.files.len() as u64)).ok()?;
        let bit = stream.next_u64();
        let file = self.files.get(index)?.clone();
        Some(Command::Rot { server, file, bit })
    }

    /// A random node other than the server.
    fn peer(&self, server: ServerId, stream: &mut Stream) -> Option<NodeId> {
        let others: Vec<NodeId> = self.nodes.iter().copied().filter(|node| *node != NodeId::Server(server)).collect();
        let index = usize::try_from(stream.below(others.len() as u64)).ok()?;
        others.get(index).copied()
    }

    fn bad_link(
        &self,
        server: ServerId,
        stream: &mut Stream,
        quality: impl FnOnce(&mut Stream) -> LinkQuality,
    ) -> (Option<Command>, Option<Command>) {
        let Some(to) = self.peer(server, stream) else { return (None, None) };
        let from = NodeId::Server(server);
        let quality = quality(stream);
        let both_ways = stream.below(2) == 0;
        let set = |quality| Command::SetLink { from, to, both_ways, quality };
        (Some(set(quality)), Some(set(LinkQuality::default())))
    }

    /// Puts each node on a random side. `None` if one side is empty.
    fn partition(&self, stream: &mut Stream) -> Option<Command> {
        let side: Vec<NodeId> = self.nodes.iter().copied().filter(|_| stream.below(2) == 0).collect();
        let direction = match stream.below(6) {
            0 => Direction::Into,
            1 => Direction::OutOf,
            _ => Direction::Both,
        };
        let splits = !side.is_empty() && side.len() < self.nodes.len();
        splits.then_some(Command::Partition { side, direction })
    }
}

fn healthy_disk(server: ServerId) -> Command {
    Command::SetDisk { server, condition: DiskCondition::default() }
}

/// A whole number from `least` to `most`.
fn up_to(stream: &mut Stream, least: u16, most: u16) -> u16 {
    least + u16::try_from(stream.below(u64::from(most - least) + 1)).unwrap_or(0)
}
