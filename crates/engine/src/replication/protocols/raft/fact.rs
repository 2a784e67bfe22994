//! Events specific to Raft, and their descriptions.

use serde::{Deserialize, Serialize};

use crate::replication::{Describe, Epoch, FileNames, Importance, MAIN_GROUP, Position, Topic};
use crate::sim::{FileId, GroupId, ServerId};

/// Why a server refuses its vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VoteRefusal {
    /// It is already in this later term.
    LaterTerm(Epoch),
    /// It has voted for this server in the term.
    AlreadyVoted(ServerId),
    /// Its log is more up to date than the candidate's.
    NewerLog,
    /// Its log is longer, and terms are not compared.
    LongerLog,
    /// It is the leader, or has just heard from one.
    HasLeader,
    /// The vote belongs to a disk that it has lost.
    NewDisk,
}

/// An event at a Raft server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the sentence of each fact says what its fields mean")]
pub enum Fact {
    PreVoteStarted { term: Epoch },
    VoteGranted { candidate: ServerId, term: Epoch, is_pre_vote: bool },
    VoteRefused { candidate: ServerId, term: Epoch, is_pre_vote: bool, reason: VoteRefusal },
    VoteCounted { voter: ServerId, is_pre_vote: bool, votes: usize, needed: usize },
    ElectionTimedOut { term: Epoch, votes: usize, needed: usize },
    QuorumLost,
    LogMismatch { leader: ServerId, previous: Position },
    ReadWaits { file: FileId },
    SnapshotTaken { index: u64 },
    VoterAdded { server: ServerId },
    VoterRemoved { server: ServerId, lost_disk: bool },
    ConfigurationCommitted { voters: Vec<ServerId> },
    TransferStarted { to: ServerId },
    TransferAbandoned { to: ServerId },
    DiskTimedOut,
    OtherClusterIgnored { sender: ServerId, is_newer: bool },
    ClusterJoined { leader: ServerId },
}

impl VoteRefusal {
    fn clause(self, voter: ServerId, term: Epoch) -> String {
        match self {
            Self::LaterTerm(later) => format!("it is already in term {later}"),
            Self::AlreadyVoted(other) if other == voter => format!("it voted for itself in term {term}"),
            Self::AlreadyVoted(other) => format!("it already voted for {other} in term {term}"),
            Self::NewerLog => "its own log is newer".to_owned(),
            Self::LongerLog => "its own log is longer".to_owned(),
            Self::HasLeader => "it believes that the leader is still alive".to_owned(),
            Self::NewDisk => "it lost its disk and must rejoin as a new member".to_owned(),
        }
    }
}

impl Describe for Fact {
    fn sentence(&self, server: ServerId, group: GroupId, names: FileNames<'_, '_>) -> String {
        let text = match self {
            Self::PreVoteStarted { term } => format!("timed out and asks whether it could win term {term}"),
            Self::VoteGranted { candidate, term, is_pre_vote } => {
                format!("{} for {candidate} in term {term}", if *is_pre_vote { "would vote" } else { "votes" })
            }
            Self::VoteRefused { candidate, term, is_pre_vote, reason } => {
                let verb = if *is_pre_vote { "would not" } else { "refuses to" };
                format!("{verb} vote for {candidate}: {}", reason.clause(server, *term))
            }
            Self::VoteCounted { voter, is_pre_vote, votes, needed } => {
                let vote = if *is_pre_vote { "pre-vote" } else { "vote" };
                format!("receives a {vote} from {voter} and has {votes} of the {needed} it needs")
            }
            Self::ElectionTimedOut { term, votes, needed } if votes >= needed => {
                format!("did not win term {term}: its own vote was not on disk in time")
            }
            Self::ElectionTimedOut { term, votes, needed } => {
                format!("did not win term {term}: it got {votes} of the {needed} votes it needed")
            }
            Self::QuorumLost => "has not heard from a majority for a whole election timeout".to_owned(),
            Self::LogMismatch { leader, previous: Position { epoch, index } } => {
                format!("rejects an append from {leader}: its log has no entry {index} from term {epoch}")
            }
            Self::ReadWaits { file } => {
                format!("asks a majority to confirm that it is still the leader before it reads {}", names(*file))
            }
            Self::SnapshotTaken { index } => format!("replaces its log up to entry {index} with a snapshot"),
            Self::VoterAdded { server: learner } => {
                format!("proposes to make {learner} a voter, now that it has caught up")
            }
            Self::VoterRemoved { server: voter, lost_disk: false } => {
                format!("proposes to remove {voter} from the voters")
            }
            Self::VoterRemoved { server: voter, lost_disk: true } => {
                format!("proposes to remove {voter} from the voters, so that it can rejoin with its new disk")
            }
            Self::ConfigurationCommitted { voters } => {
                let voters: Vec<String> = voters.iter().map(ToString::to_string).collect();
                format!("commits the new set of voters: {}", voters.join(", "))
            }
            Self::TransferStarted { to } => format!("stops accepting writes and transfers its leadership to {to}"),
            Self::TransferAbandoned { to } => format!("accepts writes again, because {to} did not take over in time"),
            Self::DiskTimedOut => {
                "gives up its leadership, because its disk has not finished a write in time".to_owned()
            }
            Self::OtherClusterIgnored { sender, is_newer: true } => {
                format!("ignores {sender}, which is in a newer cluster since a configuration was forced")
            }
            Self::OtherClusterIgnored { sender, is_newer: false } => {
                format!("ignores {sender}, which is still in a cluster from before the forced configuration")
            }
            Self::ClusterJoined { leader } => format!("joins the new cluster of {leader} as a learner"),
        };
        if group == MAIN_GROUP { format!("{server} {text}.") } else { format!("In {group}, {server} {text}.") }
    }

    fn label(&self) -> String {
        match self {
            Self::PreVoteStarted { term } => format!("pre-vote for term {term}"),
            Self::VoteGranted { candidate, is_pre_vote: true, .. } => format!("would vote for {candidate}"),
            Self::VoteGranted { candidate, .. } => format!("votes for {candidate}"),
            Self::VoteRefused { candidate, .. } => format!("refuses {candidate}"),
            Self::VoteCounted { votes, needed, .. } => format!("{votes} of {needed} votes"),
            Self::ElectionTimedOut { term, .. } => format!("did not win term {term}"),
            Self::QuorumLost => "no majority".to_owned(),
            Self::LogMismatch { previous, .. } => format!("mismatch at {}", previous.index),
            Self::ReadWaits { .. } => "confirms leadership".to_owned(),
            Self::SnapshotTaken { index } => format!("snapshot at {index}"),
            Self::VoterAdded { server } => format!("adds {server}"),
            Self::VoterRemoved { server, .. } => format!("removes {server}"),
            Self::ConfigurationCommitted { .. } => "new voters".to_owned(),
            Self::TransferStarted { to } => format!("transfers to {to}"),
            Self::TransferAbandoned { .. } => "abandons transfer".to_owned(),
            Self::DiskTimedOut => "disk timeout".to_owned(),
            Self::OtherClusterIgnored { sender, .. } => format!("ignores {sender}"),
            Self::ClusterJoined { .. } => "joins new cluster".to_owned(),
        }
    }

    fn annotation(&self) -> Option<String> {
        Some(match self {
            Self::QuorumLost => "stepped down: no majority answered".to_owned(),
            Self::VoteRefused { candidate, reason: VoteRefusal::NewerLog, .. } => {
                format!("refused {candidate}, whose log is older")
            }
            Self::ReadWaits { .. } => "made a read wait for a majority".to_owned(),
            Self::TransferStarted { to } => format!("asked {to} to take over"),
            Self::VoterAdded { server } => format!("added {server} as a voter"),
            Self::VoterRemoved { server, .. } => format!("removed {server} as a voter"),
            _ => return None,
        })
    }

    fn importance(&self) -> Importance {
        match self {
            Self::ReadWaits { .. } | Self::SnapshotTaken { .. } => Importance::Routine,
            Self::ElectionTimedOut { .. } | Self::TransferAbandoned { .. } => Importance::Waiting,
            Self::QuorumLost | Self::DiskTimedOut | Self::TransferStarted { .. } => Importance::Failover,
            Self::OtherClusterIgnored { .. } => Importance::Fault,
            Self::ConfigurationCommitted { .. } => Importance::Good,
            _ => Importance::Notable,
        }
    }

    fn topic(&self) -> Topic {
        match self {
            Self::ReadWaits { .. } | Self::SnapshotTaken { .. } => Topic::Traffic,
            Self::LogMismatch { .. } => Topic::Copying,
            _ => Topic::Members,
        }
    }

    fn file(&self) -> Option<FileId> {
        if let Self::ReadWaits { file } = self { Some(*file) } else { None }
    }

    fn file_mut(&mut self) -> Option<&mut FileId> {
        if let Self::ReadWaits { file } = self { Some(file) } else { None }
    }
}
