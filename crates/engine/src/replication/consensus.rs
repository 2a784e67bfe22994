//! What the engine knows of a group whose members elect their own leader, whatever its protocol is.

use serde::{Deserialize, Serialize};

use super::{Epoch, Position, Version, WriteId};
use crate::sim::{FileId, ServerId, Stream, Time};

/// A server with one particular disk. A new disk has forgotten the votes and entries of the old one, so it is another
/// voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Voter {
    /// The server.
    pub server: ServerId,
    /// The number of its disk.
    pub disk: u32,
}

impl Voter {
    /// The disk number of a voter that keeps its vote when it loses its disk, which is unsafe.
    pub const ANY_DISK: u32 = 0;
}

/// What a protocol receives right after each start.
#[derive(Clone, Debug)]
pub struct Startup {
    /// Random numbers for this server, group and start alone.
    pub random: Stream,
    /// The members when the group was created. Empty unless the protocol decides on its own membership.
    pub founders: Vec<Voter>,
}

/// What an operator asks of a member of a group that elects its own leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperatorRequest {
    /// Act as if the election timer had expired.
    TimeOut,
    /// If you are the leader, hand over to this server.
    TransferTo(ServerId),
    /// Become the only voter of a new cluster, with whatever your log has.
    ForceConfiguration {
        /// The ID of the new cluster, which is higher than all earlier ones.
        cluster_id: u32,
        /// A term after which its own terms begin.
        term: Epoch,
    },
    /// Verify the checksum of every copy, and repair those that fail.
    VerifyCopies,
}

/// A server's role in a group that elects its own leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConsensusRole {
    /// It accepts writes and replicates them.
    Leader,
    /// It accepts the leader's entries, and votes.
    Follower,
    /// It asks for votes.
    Candidate,
    /// It asks whether it could win, before it starts a new term.
    PreCandidate,
    /// It accepts the leader's entries, but has no vote.
    Learner,
}

impl ConsensusRole {
    /// The word for it.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
            Self::Candidate => "candidate",
            Self::PreCandidate => "pre-candidate",
            Self::Learner => "learner",
        }
    }
}

/// A running election timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ElectionTimer {
    /// When it was last reset.
    pub set: Time,
    /// When it expires.
    pub expires: Time,
}

/// The volatile state of a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsensusState {
    /// Its role.
    pub role: ConsensusRole,
    /// Its current term.
    pub term: Epoch,
    /// Its vote in that term.
    pub voted_for: Option<ServerId>,
    /// The votes or pre-votes that it has received, including its own. A leader keeps those that elected it.
    pub votes: Vec<ServerId>,
    /// The leader of the term, if it knows one.
    pub leader: Option<ServerId>,
    /// Its election timer, by its own clock.
    pub timer: Option<ElectionTimer>,
    /// The highest index that it knows to be committed.
    pub commit_index: u64,
}

/// What a log entry does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryKind {
    /// Nothing. A new leader commits one to learn which earlier entries are committed.
    NoOp,
    /// It changes the voters.
    Configuration {
        /// How many there are from here on.
        voters: usize,
    },
    /// It changes a file.
    Update {
        /// The file.
        file: FileId,
        /// Its new version.
        version: Version,
        /// The write that asked for it.
        write: WriteId,
    },
}

/// A log entry without its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogEntry {
    /// Its term and index.
    pub position: Position,
    /// What it does.
    pub kind: EntryKind,
}

/// A log that a majority agrees on, as views and checks read it.
pub trait ConsensusLog {
    /// The last entry that the snapshot replaces; index 0 without a snapshot.
    fn snapshot_end(&self) -> Position;

    /// The last entry.
    fn last(&self) -> Position;

    /// The entry at an index after the snapshot.
    fn entry(&self, index: u64) -> Option<LogEntry>;

    /// The voters of the newest configuration, committed or not.
    fn voters(&self) -> &[Voter];

    /// The cluster that the log belongs to: 0 until an operator forces a new configuration. Logs of different clusters
    /// have nothing to do with each other, even where their terms and indices are the same.
    fn cluster_id(&self) -> u32 {
        0
    }

    /// The term at an index, from the end of the snapshot on.
    fn term_at(&self, index: u64) -> Option<Epoch> {
        let end = self.snapshot_end();
        if index == end.index { Some(end.epoch) } else { self.entry(index).map(|entry| entry.position.epoch) }
    }
}

/// The smallest majority of `voters` voters.
#[must_use]
pub const fn majority(voters: usize) -> usize {
    voters / 2 + 1
}
