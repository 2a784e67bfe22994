//! The cluster and the files with which a story starts, written like `raft AABB one+all quiet 7`.

use std::fmt;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Placement;

pub const PROTOCOLS: [&str; 3] = ["primary-replica", "chain", "raft"];
pub const CLUSTERS: [&str; 2] = ["ABC", "AABB"];

#[derive(Clone, Copy)]
pub struct Start {
    pub protocol: &'static str,
    /// The zone of each server.
    pub zones: &'static str,
    /// The first copies of each file.
    pub copies: &'static str,
    /// Whether every idle group may go quiet.
    pub is_quiet: bool,
    pub seed: u64,
    /// Whether the events are printed.
    pub is_traced: bool,
}

impl Start {
    pub fn parse(text: &'static str) -> Option<Self> {
        let [protocol, zones, copies, groups, seed] = text.split(' ').collect::<Vec<_>>()[..] else { return None };
        let is_quiet = match groups {
            "quiet" => true,
            "awake" => false,
            _ => return None,
        };
        Some(Self { protocol, zones, copies, is_quiet, seed: seed.parse().ok()?, is_traced: false })
    }

    pub fn placements(self) -> impl Iterator<Item = Placement> {
        self.copies.split('+').map(|copies| match copies {
            "one" => Placement::OneServer(ServerId(1)),
            "two" => Placement::Ring { factor: 2 },
            "all" => Placement::EveryServer,
            _ => panic!("expected one, two or all, not {copies}"),
        })
    }
}

impl fmt::Display for Start {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = if self.is_quiet { "quiet" } else { "awake" };
        write!(formatter, "{} {} {} {groups} {}", self.protocol, self.zones, self.copies, self.seed)
    }
}
