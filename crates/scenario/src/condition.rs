//! What can be expected of a run.

use replicarium_consistency::Level;
use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{ServerId, Span, ZoneId};
use replicarium_engine::world::ledger::{ServiceVerdict, Verdict};
use replicarium_engine::world::{OperationKind, ServerStatus};

/// What can be counted, from the beginning of the world.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Counted {
    /// Operations that succeeded.
    Done,
    /// Operations that were refused.
    Refused,
    /// Operations with an unknown outcome.
    Unknown,
    /// Retries of changes.
    Retried,
    /// Reads that returned corrupt bytes.
    CorruptReads,
    /// Reads that returned an older version than one that was acknowledged before they began.
    StaleReads,
    /// Files of which an acknowledged version is lost.
    LostFiles,
    /// Updates that a primary, or the server of a single copy, put into its log.
    Logged,
    /// Updates that a replica discarded because its primary didn't have them.
    CutOff,
    /// Duplicate requests that were not applied again.
    Repeated,
    /// Promotions by the coordinator.
    Promotions,
    /// Servers that became suspected.
    Suspicions,
    /// Messages of an earlier epoch that were refused.
    Fenced,
    /// Messages that were lost.
    LostMessages,
    /// Full copies that a primary sent.
    FullCopies,
    /// Servers that were chosen to get a copy that is missing.
    Repairs,
    /// Copies that were no longer needed.
    Trimmed,
    /// Copies that were found to be corrupt.
    RotFound,
    /// Corrupt copies that were replaced by good ones.
    RotRepaired,
    /// Fallbacks to asynchronous replication.
    WentAsync,
    /// Planned commands that were refused.
    RefusedCommands,
    /// Invariant violations.
    BrokenInvariants,
    /// Bytes sent over all links since the learner entered.
    SentBytes,
    /// Bytes that are on all disks.
    StoredBytes,
    /// Full nines of durability that the model gives the scenario's design.
    Nines,
    /// Full nines of durability without correlated failures.
    IndependentNines,
    /// The model's yearly price of a TB of files, rounded up.
    DollarsPerTerabyte,
    /// Bytes that are in all backups.
    BackupBytes,
    /// Acknowledged writes that the last restore lost. A condition on them fails unless that restore has finished.
    LostByRestore,
    /// Files of which two running sites have different contents.
    DifferingFiles,
    /// Servers in the cluster, whether they are up or not.
    Servers,
}

/// A time that describes a restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum RecoveryMeasure {
    /// From the command until every file was back.
    Time,
    /// From the restore point to the last lost write.
    DataLost,
}

impl RecoveryMeasure {
    /// Its name in a sentence.
    #[must_use]
    pub const fn noun(self) -> &'static str {
        match self {
            Self::Time => "time to recover",
            Self::DataLost => "span of lost data",
        }
    }
}

/// Something that should hold at a time or at the end of a scenario.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Expectation {
    /// When it is checked, measured from the start of the scenario.
    pub at: Span,
    /// Why it should hold, for the reader. May be empty.
    pub because: String,
    /// The condition to check.
    pub condition: Condition,
}

/// A condition on the state or the history of a run.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Condition {
    /// A file, or every file, has this verdict.
    Verdict {
        /// The name of the file. `None` means every file.
        file: Option<String>,
        /// The verdict.
        verdict: Verdict,
    },
    /// The last acknowledged version of a file.
    Acknowledged {
        /// The name of the file.
        file: String,
        /// The version; 0 for none.
        version: u64,
    },
    /// The version that the last finished read of a file returned.
    Read {
        /// The name of the file.
        file: String,
        /// The version; 0 for no such file.
        version: u64,
    },
    /// The number of servers that have the last acknowledged version on disk, intact.
    Copies {
        /// The name of the file.
        file: String,
        /// The number of copies.
        count: u64,
    },
    /// How the copy of a file on a server compares with what was acknowledged.
    Health {
        /// The name of the file.
        file: String,
        /// The server.
        server: ServerId,
        /// The health.
        health: CopyHealth,
    },
    /// A file's contents on a server.
    Text {
        /// The name of the file.
        file: String,
        /// The server.
        server: ServerId,
        /// The text.
        text: String,
    },
    /// The primary that the coordinator has named.
    Primary(Option<ServerId>),
    /// How many servers believe that they are the primary.
    Primaries(u64),
    /// The epoch of the coordinator's last decision.
    Epoch(u64),
    /// The servers in sync, in the order of their ids.
    InSync(Vec<ServerId>),
    /// A server's status.
    Status {
        /// The server.
        server: ServerId,
        /// The status.
        status: ServerStatus,
    },
    /// The minimum share of finished operations that succeeded.
    Availability {
        /// The share, in hundredths of a percent.
        least_hundredths: u32,
    },
    /// Bounds on a latency percentile of the successful operations.
    Latency {
        /// The kind of operation.
        kind: OperationKind,
        /// The percentile, from 0 to 100.
        percentile: u8,
        /// The lower bound.
        least: Option<Span>,
        /// The upper bound.
        most: Option<Span>,
    },
    /// Bounds on a counter.
    Count {
        /// The counter.
        counted: Counted,
        /// The minimum count.
        least: Option<u64>,
        /// The maximum count.
        most: Option<u64>,
    },
    /// The clients' history meets a guarantee, or violates it. If the checker can't decide, the condition fails either
    /// way.
    Consistency {
        /// The name of the file. `None` means every file.
        file: Option<String>,
        /// The guarantee.
        level: Level,
        /// Whether it must be met.
        holds: bool,
    },
    /// The version of a file on a server.
    Version {
        /// The name of the file.
        file: String,
        /// The server.
        server: ServerId,
        /// The version; 0 for no copy.
        version: u64,
    },
    /// The entries of a server's log after its snapshot, where the servers elect their leader.
    Log {
        /// The server.
        server: ServerId,
        /// The term of each entry.
        terms: Vec<u64>,
    },
    /// A server's commit index, where the servers elect their leader.
    Committed {
        /// The server.
        server: ServerId,
        /// The index.
        index: u64,
    },
    /// The epoch or term that a server is in.
    ServerEpoch {
        /// The server.
        server: ServerId,
        /// The epoch.
        epoch: u64,
    },
    /// Bounds on the last restore, which must have finished.
    Recovery {
        /// What is bounded.
        measure: RecoveryMeasure,
        /// The lower bound.
        least: Option<Span>,
        /// The upper bound.
        most: Option<Span>,
    },
    /// The newest version of a file that a restore could bring back.
    Restorable {
        /// The name of the file.
        file: String,
        /// The version; 0 for none.
        version: u64,
    },
    /// A service has this verdict.
    ServiceVerdict {
        /// The name of the service.
        service: String,
        /// The verdict.
        verdict: ServiceVerdict,
    },
    /// A service works, and exactly these zones are ones whose loss would stop or overload it.
    CriticalZones {
        /// The name of the service.
        service: String,
        /// The zones, in the order of their ids.
        zones: Vec<ZoneId>,
    },
}
