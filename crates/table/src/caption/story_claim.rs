//! What a story's caption says about the run, as data that a test can check.

use replicarium_engine::check;
use replicarium_engine::replication::{Epoch, Version};
use replicarium_engine::sim::{FileId, GroupId, OperationId, ServerId};
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_stage::words::list;
use std::fmt;

/// One fact that a caption states. It prints the servers, the version or the count that the caption names.
///
/// A copy or a shard is up to date if it is on disk, intact, and of the acknowledged version or a later one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StoryClaim {
    /// Exactly these running servers have an up-to-date copy.
    RunningCopies { file: FileId, servers: Vec<ServerId> },
    /// Exactly so many running servers have an up-to-date copy or shard, or at least so many.
    RunningCount { file: FileId, count: usize, is_exact: bool },
    /// Only one disk has anything of the file.
    OnlyCopy(FileId),
    /// No disk has anything of the file.
    NoCopyLeft(FileId),
    /// No disk has an intact copy of what was acknowledged last.
    NoIntactCopy(FileId),
    /// This server had the file, and no other server ever did.
    HadOnlyCopy { file: FileId, server: ServerId },
    /// `count` disks have only corrupt shards of the file.
    CorruptShards { file: FileId, count: usize },
    /// The servers still have what was acknowledged.
    NotLost(FileId),
    /// No client can read what was acknowledged now.
    Unavailable(FileId),
    /// This version was acknowledged and is lost; without one, some acknowledged write or deletion is.
    Lost { file: FileId, version: Option<Version> },
    /// The file's deletion was acknowledged, but a server has the file again.
    Undeleted(FileId),
    /// A write or a deletion of the file has begun and not ended.
    UnderWay(FileId),
    /// A write of the file was not acknowledged.
    Unacknowledged(FileId),
    /// All running sites have the same contents of the file on disk.
    SitesAgree(FileId),
    /// A claim of the ledger about the file.
    Ledger(FileId, check::Claim),

    /// The protocol keeps a file on so many servers.
    Members(usize),
    /// A write waits for so many servers, or a read does.
    QuorumSize { is_write: bool, count: usize },
    /// Whether replicas reject the messages of a leader that has been replaced.
    Fencing(bool),

    /// This server logged this version.
    Logged { server: ServerId, file: FileId, version: Version },
    /// This server sent this version to these servers.
    Sent { server: ServerId, file: FileId, version: Version, to: Vec<ServerId> },
    /// At least `count` other servers had sent acks to this server when it confirmed this version.
    Acks { server: ServerId, file: FileId, version: Version, count: usize },
    /// A majority of the voters has stored this version.
    OnMajority { file: FileId, version: Version },
    /// These servers stored this version, and acknowledged it before its write was confirmed.
    WriteQuorum { file: FileId, version: Option<Version>, servers: Vec<ServerId> },
    /// These servers supplied the answer to this read.
    ReadQuorum { read: OperationId, servers: Vec<ServerId> },
    /// Exactly these servers are in both the write quorum and the read quorum of the caption.
    Overlap(Vec<ServerId>),
    /// This read returned this version, or no file.
    Found { read: OperationId, version: Option<Version> },
    /// This read returned so many siblings.
    Siblings { read: OperationId, count: usize },
    /// This version had been acknowledged when this read began, and the read returned something older.
    Missed { read: OperationId, version: Version },
    /// This version had not been acknowledged when this read began.
    Concurrent { read: OperationId, version: Version },
    /// A claim of the engine about why this operation failed.
    Failure(OperationId, check::Claim),

    /// Whether this server is running.
    Running { server: ServerId, is_up: bool },
    /// This server became the leader of this group in this epoch.
    TookOver { server: ServerId, group: GroupId, epoch: Epoch },
    /// This running server considers itself the leader of this group.
    ClaimsToLead { server: ServerId, group: GroupId },
    /// The server is the leader in this term, and no leader has been elected for a later one.
    Leads { server: ServerId, group: GroupId, term: Epoch },
    /// This server asks for votes in this term because its election timer expired.
    TimedOut { server: ServerId, term: Epoch },
    /// This server asks for votes because the leader has handed over to it.
    Transferred { from: ServerId, to: ServerId },
    /// This candidate has so many votes in this term, and needs more.
    Votes { server: ServerId, term: Epoch, count: usize, needed: usize },
    /// These servers voted for this server in this term.
    VotedFor { server: ServerId, term: Epoch, voters: Vec<ServerId> },
    /// Only `running` voters are up, and a majority takes `needed`.
    NoMajority { group: GroupId, running: usize, needed: usize },

    /// This write or deletion was acknowledged with this version.
    Done { operation: OperationId, version: Version },
    /// This operation has begun and not ended.
    Pending(OperationId),
    /// This server has asked for votes, and doesn't lead this group.
    NotElected { server: ServerId, group: GroupId },
    /// This server has refused this candidate its vote.
    RefusedVote { voter: ServerId, candidate: ServerId },

    /// This service is down or overloaded. Without a trouble, it is neither.
    OfService { name: String, trouble: Option<ServiceVerdict> },
}

impl fmt::Display for StoryClaim {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::RunningCopies { servers, .. } | Self::Overlap(servers) => list(servers, 3, "servers").fmt(formatter),
            Self::WriteQuorum { servers, .. } | Self::ReadQuorum { servers, .. } => {
                list(servers, 4, "servers").fmt(formatter)
            }
            Self::Sent { to, .. } => list(to, 3, "replicas").fmt(formatter),
            Self::VotedFor { voters, .. } => list(voters, 3, "others").fmt(formatter),
            Self::RunningCount { count, is_exact: false, .. } => write!(formatter, "at least {count}"),
            Self::RunningCount { count, .. }
            | Self::CorruptShards { count, .. }
            | Self::Members(count)
            | Self::QuorumSize { count, .. }
            | Self::Acks { count, .. }
            | Self::Siblings { count, .. } => count.fmt(formatter),
            Self::HadOnlyCopy { server, .. }
            | Self::Running { server, .. }
            | Self::TookOver { server, .. }
            | Self::ClaimsToLead { server, .. }
            | Self::TimedOut { server, .. } => server.fmt(formatter),
            Self::Lost { version: Some(version), .. }
            | Self::Logged { version, .. }
            | Self::OnMajority { version, .. }
            | Self::Found { version: Some(version), .. }
            | Self::Missed { version, .. } => version.fmt(formatter),
            Self::Found { version: None, .. } => formatter.write_str("nothing"),
            Self::Ledger(_, claim) | Self::Failure(_, claim) => claim.fmt(formatter),
            Self::Leads { server, term, .. } => write!(formatter, "{server} leads term {term}"),
            Self::Transferred { from, to } => write!(formatter, "{from} transfers its leadership to {to}"),
            Self::Votes { server, count, needed, .. } => {
                write!(formatter, "{server} has {count} of the {needed} votes it needs")
            }
            Self::NoMajority { running, needed, .. } => {
                let voters = if *running == 1 { "voter is" } else { "voters are" };
                write!(formatter, "{running} {voters} running, and it takes {needed}")
            }
            _ => Ok(()),
        }
    }
}
