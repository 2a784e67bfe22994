//! Random clusters and random commands.

use std::fmt::Write as _;
use std::sync::Arc;

use rand_core::{Rng as _, SeedableRng as _};
use replicarium_engine::sim::{ClientId, Content, CoordinatorId, DiskCondition, NodeId, ServerId};
use replicarium_engine::world::{Command, Direction, FileRequest, Placement, ReadFrom, ServerStatus, View};
use replicarium_scenario::Scenario;

/// The settings that a run was given, which some claims repeat.
#[derive(Clone, Copy, Debug)]
pub(super) struct Design {
    pub(super) servers: u16,
    pub(super) members: usize,
    pub(super) read: usize,
    pub(super) write: usize,
    pub(super) is_fenced: bool,
    pub(super) min_in_sync: usize,
}

pub(in crate::tests) struct Random(rand_pcg::Pcg32);

impl Random {
    pub(in crate::tests) fn new(seed: u64) -> Self {
        Self(rand_pcg::Pcg32::seed_from_u64(seed))
    }

    fn below(&mut self, limit: usize) -> usize {
        self.0.next_u32() as usize % limit
    }

    pub(in crate::tests) fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }

    /// A cluster of one of the five protocols, with the file `a.txt`. Quorums come twice, once for each conflict rule.
    pub(super) fn cluster(&mut self, family: u64) -> (Arc<Scenario>, Design) {
        let mut design = Design {
            servers: self.pick(&[3, 3, 4, 5]),
            members: 3,
            read: 0,
            write: 0,
            is_fenced: true,
            min_in_sync: 1,
        };
        let mut text = String::new();
        let protocol = match family % 6 {
            0 => {
                design.is_fenced = self.pick(&[true, false]);
                let acks = self.pick(&["'none'", "1", "'all'"]);
                let when = self.pick(&["on disk", "on disk", "in memory"]);
                format!("name = 'primary-replica'\nacks = {acks}\nack_when = '{when}'\nfencing = {}", design.is_fenced)
            }
            1 => "name = 'chain'".to_owned(),
            2 => format!(
                "name = 'raft'\npre_vote = {}\ncheck_quorum = {}",
                self.pick(&[true, false]),
                self.pick(&[true, false])
            ),
            3 | 4 => {
                (design.read, design.write) = (self.pick(&[1, 2, 2]), self.pick(&[1, 2, 2, 3]));
                let conflicts = if family % 6 == 3 { "version vectors" } else { "last writer wins" };
                let lifetime = self.pick(&["never", "300 ms"]);
                let sloppy = self.pick(&[false, false, true]);
                format!(
                    "name = 'quorum'\nread_quorum = {}\nwrite_quorum = {}\nconflicts = '{conflicts}'\n\
                     tombstone_lifetime = '{lifetime}'\nsloppy = {sloppy}\nanti_entropy_every = '250 ms'",
                    design.read, design.write
                )
            }
            _ => {
                design.servers = self.pick(&[4, 5]);
                design.members = 4;
                design.read = 2;
                "name = 'erasure'\ndata_shards = 2\nparity_shards = 2".to_owned()
            }
        };
        let failover = if family % 6 < 2 { self.pick(&["", "", "", "failover = 'manual'"]) } else { "" };
        let servers = design.servers;
        let checksums = self.pick(&[true, true, false]);
        let _ = write!(
            text,
            "version = 2\ntitle = 'Random'\nteaches = 'Nothing.'\nstory = 'A random run.'\ninvitation = 'Watch.'\n\
             until = '5 s'\n[cluster]\nservers = {servers}\n[protocol]\n{protocol}\n\
             [policy]\nchecksums = {checksums}\nrepair_after = '600 ms'\n{failover}\n\
             [[clients]]\nattempts = 2\n[[clients]]\nattempts = 1\ntime_out = '200 ms'\n\
             [[files]]\nname = 'a.txt'\ntext = 'The first version.'\n"
        );
        (Arc::new(Scenario::parse("random.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}"))), design)
    }

    /// The first commands of some runs: a server misses a deletion, which chance alone seldom brings about.
    pub(super) fn prelude(&mut self) -> Vec<Command> {
        let server = ServerId(self.pick(&[1, 2, 3]));
        let file = "a.txt".to_owned();
        let commands = vec![Command::Crash { server }, Command::Delete { file }, Command::Restart { server }];
        if self.below(6) == 0 { commands } else { Vec::new() }
    }

    /// A command, which the cluster may refuse.
    pub(in crate::tests) fn command(&mut self, view: &View) -> Command {
        let chosen = &view.servers[self.below(view.servers.len())];
        let server = chosen.id;
        let other = view.servers[self.below(view.servers.len())].id;
        let leader = view.coordinator.primary.unwrap_or(server);
        let stopped = view.servers.iter().find(|one| one.status != ServerStatus::Up);
        let victim = self.pick(&[server, leader]);
        let client = ClientId(self.pick(&[1, 2]));
        let (file, placement) = match self.below(8) {
            0 => ("b.txt".to_owned(), Placement::OneServer(server)),
            1 => ("c.txt".to_owned(), Placement::EveryServer),
            _ => ("a.txt".to_owned(), Placement::EveryServer),
        };
        let via = self.pick(&[None, None, None, Some(server)]);
        let by_client = |request| Command::ByClient { client, via, request };
        match self.below(40) {
            0..=9 => {
                let content = Content::new(format!("Written at {}.", view.now).as_bytes());
                by_client(FileRequest::Write { file, content, placement })
            }
            10..=16 => by_client(FileRequest::Read { file, from: self.pick(&[ReadFrom::Primary, ReadFrom::Any]) }),
            17 | 18 => by_client(FileRequest::Delete { file }),
            19 | 20 => Command::Crash { server: victim },
            21 | 22 => Command::Kill { server: victim },
            23 => Command::Pause { server: victim },
            24 => Command::Wipe { server },
            25..=28 => match stopped {
                Some(one) if one.status == ServerStatus::Paused => Command::Resume { server: one.id },
                one => Command::Restart { server: one.map_or(server, |one| one.id) },
            },
            29 => Command::Rot { server, file, bit: 3 },
            30 => Command::CutLink { first: victim.into(), second: self.pick(&[other.into(), NodeId::Client(client)]) },
            31 => Command::CutLink {
                first: self.pick(&[leader.into(), leader.into(), NodeId::Client(client)]),
                second: NodeId::Coordinator(CoordinatorId(1)),
            },
            32 => {
                let side = vec![victim.into(), NodeId::Client(client)];
                Command::Partition { side, direction: self.pick(&[Direction::Both, Direction::Into]) }
            }
            33 | 34 => Command::HealAll,
            35 => Command::Promote { server },
            36 => Command::ForceTimeout { server },
            37 if view.coordinator.nodes.iter().all(|node| node.is_up) => {
                Command::CrashCoordinator { node: CoordinatorId(1) }
            }
            37 => Command::RestartCoordinator { node: CoordinatorId(1) },
            38 => Command::SetDisk { server, condition: DiskCondition { full: !chosen.disk.full, slow_factor: 1 } },
            _ => self.membership(server, view),
        }
    }

    fn membership(&mut self, server: ServerId, view: &View) -> Command {
        match self.below(3) {
            0 if view.servers.len() > 3 => Command::RemoveServer { server },
            1 => Command::AddServer { zone: None },
            _ => Command::SkewClock { server, offset_us: 400_000, drift_ppm: 0 },
        }
    }
}
