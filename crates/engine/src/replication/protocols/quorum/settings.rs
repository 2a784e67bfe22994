//! The settings of leaderless quorums.

use serde::{Deserialize, Serialize};

use crate::notation::{Lifetime, Period, PeriodOrNever, Value, Whole, table, words};
use crate::replication::settings::Rule;
use crate::sim::Span;

/// What becomes of concurrent writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Conflicts {
    /// All of them are kept as siblings, until a client that has read them writes again.
    VersionVectors,
    /// The one with the latest timestamp is kept.
    LastWriterWins,
}

words!(
    /// What becomes of concurrent writes.
    ConflictsWord(Conflicts):
    "version vectors" => Conflicts::VersionVectors,
    "last writer wins" | "last-writer-wins" => Conflicts::LastWriterWins,
);

impl From<Conflicts> for Value {
    fn from(conflicts: Conflicts) -> Self {
        Self::Word(ConflictsWord::word_of(conflicts))
    }
}

/// A number of replicas.
type Replicas = Whole<u32, 1, 255>;

/// The settings of all quorum groups of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the table below documents each field, for the schema too")]
pub struct Settings {
    pub replication_factor: usize,
    pub write_quorum: usize,
    pub read_quorum: usize,
    pub conflicts: Conflicts,
    pub read_repair: bool,
    pub sloppy: bool,
    pub fallback_after: Span,
    pub handoff_every: Option<Span>,
    pub anti_entropy_every: Option<Span>,
    pub tombstone_lifetime: Option<Span>,
    pub quorum_timeout: Span,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            replication_factor: 3,
            write_quorum: 2,
            read_quorum: 2,
            conflicts: Conflicts::VersionVectors,
            read_repair: true,
            sloppy: false,
            fallback_after: Span::from_millis(60),
            handoff_every: Some(Span::from_millis(200)),
            anti_entropy_every: Some(Span::from_millis(1_000)),
            tombstone_lifetime: None,
            quorum_timeout: Span::from_millis(500),
        }
    }
}

table!(Settings {
    /// N: how many servers of the ring keep a file, unless the file sets `copies`. Defaults to 3.
    replication_factor: Replicas,
    /// W: how many of them must have a write on disk before it is acknowledged. Defaults to 2.
    write_quorum: Replicas,
    /// R: how many of them must reply before a read is answered. Defaults to 2.
    read_quorum: Replicas,
    /// What becomes of concurrent writes: "version vectors" (the default) keeps them all as siblings, and "last writer
    /// wins" keeps the one with the latest timestamp.
    conflicts: ConflictsWord,
    /// Whether a read updates the stale replicas that it meets. Defaults to true.
    read_repair: bool,
    /// Whether the next servers on the ring stand in for replicas that don't answer. Defaults to false.
    sloppy: bool,
    /// How long a sloppy quorum waits for a replica before it asks a fallback server. Defaults to "60 ms".
    fallback_after: Period,
    /// How often a server tries to deliver the writes that it keeps for another, or "never". Defaults to "200 ms".
    handoff_every: PeriodOrNever,
    /// How often a replica compares its Merkle tree with another's, or "never". Defaults to "1 s".
    anti_entropy_every: PeriodOrNever,
    /// How long a server remembers a deletion, as in "10 d". Defaults to "never", which keeps tombstones for ever.
    tombstone_lifetime: Lifetime,
    /// How long a server waits for a quorum. Defaults to "500 ms".
    quorum_timeout: Period,
});

/// A setting that can change during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SettingChange {
    /// W.
    WriteQuorum(usize),
    /// R.
    ReadQuorum(usize),
    /// Read repair.
    ReadRepair(bool),
}

impl Rule<Settings> for SettingChange {
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::WriteQuorum(count) => settings.write_quorum = count,
            Self::ReadQuorum(count) => settings.read_quorum = count,
            Self::ReadRepair(is_on) => settings.read_repair = is_on,
        }
    }

    fn holds(self, settings: &Settings) -> bool {
        let mut changed = *settings;
        self.apply(&mut changed);
        changed == *settings
    }

    fn is_possible(self) -> bool {
        !matches!(self, Self::WriteQuorum(0 | 256..) | Self::ReadQuorum(0 | 256..))
    }

    fn changes_promises(self) -> bool {
        matches!(self, Self::WriteQuorum(_))
    }

    fn name(self) -> &'static str {
        match self {
            Self::WriteQuorum(_) => "write_quorum",
            Self::ReadQuorum(_) => "read_quorum",
            Self::ReadRepair(_) => "read_repair",
        }
    }

    fn describe(self) -> String {
        match self {
            Self::WriteQuorum(count) => format!("the write quorum W to {count}"),
            Self::ReadQuorum(count) => format!("the read quorum R to {count}"),
            Self::ReadRepair(is_on) => format!("read repair to {}", if is_on { "on" } else { "off" }),
        }
    }
}
