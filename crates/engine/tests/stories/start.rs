//! The cluster and the files with which a story starts, written like `raft AABB one+all quiet 7`.

use std::fmt;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Placement;

const WEBSITE: &str = "+website";

/// The number of data shards, if the protocol is erasure coding. There are always two parity shards, and only 3+2
/// promises linearizable reads.
pub fn data_shards(protocol: &str) -> Option<u8> {
    match protocol {
        "erasure" => Some(2),
        "erasure-3+2" => Some(3),
        _ => None,
    }
}

/// The files or services that one enumeration and one series of walks cover.
#[derive(Clone, Copy)]
pub struct Family {
    pub protocol: &'static str,
    pub kind: &'static str,
}

impl Family {
    /// Those whose names contain `REPLICARIUM_FAMILY`.
    pub fn chosen() -> Vec<Self> {
        let with_leader = ["primary-replica", "chain", "raft"];
        let mut all = with_leader.map(|protocol| Self { protocol, kind: "adjustable" }).to_vec();
        for protocol in with_leader.into_iter().chain(["quorum", "multi-primary", "erasure", "erasure-3+2"]) {
            all.extend(["shared", "single", "ring"].map(|kind| Self { protocol, kind }));
        }
        all.extend(["standby", "active"].map(|kind| Self { protocol: "primary-replica", kind }));
        all.extend(["primary-replica", "raft", "quorum"].map(|protocol| Self { protocol, kind: "shared+website" }));
        all.push(Self { protocol: "primary-replica", kind: "two+website" });
        let filter = std::env::var("REPLICARIUM_FAMILY").unwrap_or_default();
        all.retain(|family| family.to_string().contains(&filter));
        assert!(!all.is_empty(), "no family's name contains {filter}");
        all
    }

    pub fn is_adjustable(self) -> bool {
        self.kind == "adjustable"
    }

    pub fn clusters(self) -> [&'static str; 2] {
        match data_shards(self.protocol) {
            None => ["ABC", "AABB"],
            Some(2) => ["ABCD", "AABBC"],
            Some(_) => ["ABCDE", "AABBCC"],
        }
    }

    pub fn single_files(self) -> Vec<&'static str> {
        if self.is_adjustable() { vec!["one", "all"] } else { vec![self.kind] }
    }

    pub fn pairs_of_files(self) -> &'static [&'static str] {
        match self.kind {
            "adjustable" => &["one+all", "one+two", "two+all"],
            "shared" => &["shared+shared"],
            "single" => &["single+single", "single+shared"],
            "ring" => &["ring+ring", "ring+shared"],
            "standby" => &["standby", "standby+shared"],
            "shared+website" => &["shared+website", "ring+shared+website"],
            "two+website" => &["two+website", "one+all+website"],
            _ => &["active", "active+shared"],
        }
    }
}

impl fmt::Display for Family {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.protocol, self.kind)
    }
}

#[derive(Clone, Copy)]
pub enum Subject {
    File(Placement),
    /// A service in this mode, on S1 and S2.
    Service(&'static str),
}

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

    /// Whether a service reads the first file.
    pub fn has_website(self) -> bool {
        self.copies.ends_with(WEBSITE)
    }

    pub fn subjects(self) -> impl Iterator<Item = Subject> {
        let single = Placement::OneServer(ServerId(1));
        let ring = Placement::Ring { factor: data_shards(self.protocol).map_or(2, |data| data + 2) };
        self.copies.trim_end_matches(WEBSITE).split('+').map(move |copies| match copies {
            "one" => Subject::File(single.adjustable()),
            "two" => Subject::File(ring.adjustable()),
            "all" => Subject::File(Placement::EveryServer.adjustable()),
            "single" => Subject::File(single),
            "ring" => Subject::File(ring),
            "shared" => Subject::File(Placement::EveryServer),
            "standby" => Subject::Service("active-standby"),
            "active" => Subject::Service("active-active"),
            _ => panic!("there is no kind of file named {copies}"),
        })
    }
}

impl fmt::Display for Start {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = if self.is_quiet { "quiet" } else { "awake" };
        write!(formatter, "{} {} {} {groups} {}", self.protocol, self.zones, self.copies, self.seed)
    }
}
