//! The RPCs of figures 2 and 13, and those that the thesis adds.

use super::log::{Entry, Operation, Snapshot};
use crate::replication::{Cargo, Copy, Epoch, MessageKind, Payload, Position};
use crate::sim::{FileId, Time};

/// Why a server asks for votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Campaign {
    /// To learn whether it could win. Nobody's term or vote changes.
    PreVote,
    /// Its election timer expired.
    Election,
    /// The leader told it to take over.
    Transfer,
}

/// A round of heartbeats. A reply repeats it, which proves that the follower accepted the leader after the round began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Round {
    /// Its number within the term, from 1.
    pub number: u64,
    /// When it began, by the leader's clock.
    pub began: Time,
}

/// A follower's answer to entries or a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppendResult {
    /// Its log matches the leader's up to this index, on disk.
    Matched {
        /// The index.
        index: u64,
        /// Whether the request was a heartbeat.
        is_heartbeat: bool,
    },
    /// Its log lacks the entry before the new ones.
    Mismatch {
        /// The index of that entry.
        previous_index: u64,
        /// The follower's last entry that may match.
        hint: Position,
    },
}

/// A message with the sender's term.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// The sender's term. A pre-vote request, and a granted pre-vote, carry the term that the candidate would start.
    pub term: Epoch,
    /// The number of the sender's disk.
    pub disk: u32,
    /// The request or reply.
    pub rpc: Rpc,
}

/// A request or a reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rpc {
    /// A candidate asks for a vote.
    RequestVote {
        /// The kind of election.
        campaign: Campaign,
        /// The candidate's last entry.
        last: Position,
        /// The disk that the receiver has in the candidate's configuration.
        voter_disk: u32,
    },
    /// The reply to `RequestVote`.
    Vote {
        /// Whether it answers a pre-vote.
        is_pre_vote: bool,
        /// Whether the candidate gets the vote.
        is_granted: bool,
    },
    /// The leader replicates entries. Without entries it is a heartbeat.
    AppendEntries {
        /// The entry before the new ones.
        previous: Position,
        /// The new entries.
        entries: Vec<Entry>,
        /// The leader's commit index.
        commit_index: u64,
        /// The leader's latest round.
        round: Round,
    },
    /// The leader sends its snapshot, because it has discarded entries that the follower needs.
    InstallSnapshot {
        /// The snapshot.
        snapshot: Box<Snapshot>,
        /// The leader's latest round.
        round: Round,
    },
    /// The reply to `AppendEntries` and `InstallSnapshot`.
    AppendReply {
        /// Whether the logs match.
        result: AppendResult,
        /// The round of the request.
        round: Round,
    },
    /// The reply to a leader of an earlier term.
    StaleTerm,
    /// The leader tells a follower to start an election at once.
    TimeoutNow,
    /// The sender's copy of this file is corrupt.
    FetchCopy(FileId),
    /// The reply to `FetchCopy`.
    GoodCopy(FileId, Copy),
    /// Any of the others, within a cluster that began with a forced configuration.
    InCluster {
        /// The cluster.
        cluster_id: u32,
        /// The request or reply.
        rpc: Box<Self>,
    },
}

impl Rpc {
    pub(super) fn in_cluster(self, cluster_id: u32) -> Self {
        if cluster_id == 0 { self } else { Self::InCluster { cluster_id, rpc: Box::new(self) } }
    }

    /// The request or reply, whichever cluster it is from.
    pub(super) fn inner(&self) -> &Self {
        if let Self::InCluster { rpc, .. } = self { rpc } else { self }
    }
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self.rpc.inner() {
            Rpc::AppendEntries { entries, .. } => entries.iter().map(Entry::size_bytes).sum(),
            Rpc::InstallSnapshot { snapshot, .. } => snapshot.state.size_bytes(),
            Rpc::GoodCopy(_, copy) => copy.size_bytes(),
            _ => 0,
        }
    }

    fn cargo(&self) -> Cargo {
        let counting = |kind, count| Cargo { count, ..Cargo::in_epoch(kind, self.term) };
        match self.rpc.inner() {
            Rpc::RequestVote { campaign, .. } => {
                counting(MessageKind::VoteRequest, u64::from(*campaign == Campaign::PreVote))
            }
            Rpc::Vote { is_pre_vote, is_granted } => {
                let kind = if *is_granted { MessageKind::VoteGranted } else { MessageKind::VoteRefused };
                counting(kind, u64::from(*is_pre_vote))
            }
            Rpc::AppendEntries { entries, .. } if entries.is_empty() => counting(MessageKind::Heartbeat, 0),
            Rpc::AppendEntries { entries, .. } => {
                let update = entries.iter().rev().find_map(Entry::update);
                let (file, version) = update.map(|update| (update.file, update.version)).unzip();
                Cargo { file, version, ..counting(MessageKind::Update, entries.len() as u64) }
            }
            Rpc::InstallSnapshot { snapshot, .. } => counting(MessageKind::FullCopy, snapshot.state.files.len() as u64),
            Rpc::AppendReply { result, .. } => match *result {
                AppendResult::Matched { is_heartbeat: true, .. } => counting(MessageKind::Heartbeat, 0),
                AppendResult::Matched { index, .. } => counting(MessageKind::Ack, index),
                AppendResult::Mismatch { .. } => counting(MessageKind::Control, 0),
            },
            Rpc::StaleTerm | Rpc::InCluster { .. } => counting(MessageKind::Control, 0),
            Rpc::TimeoutNow => counting(MessageKind::Election, 0),
            Rpc::FetchCopy(file) => Cargo { file: Some(*file), ..Cargo::plain(MessageKind::Control) },
            Rpc::GoodCopy(file, copy) => {
                Cargo { file: Some(*file), version: Some(copy.version), ..counting(MessageKind::FullCopy, 1) }
            }
        }
    }

    fn brings_data(&self) -> bool {
        match self.rpc.inner() {
            Rpc::AppendEntries { entries, .. } => entries.iter().any(|entry| entry.update().is_some()),
            Rpc::InstallSnapshot { .. } => true,
            _ => false,
        }
    }

    fn label(&self) -> Option<&'static str> {
        match self.rpc.inner() {
            Rpc::RequestVote { campaign: Campaign::PreVote, .. } => Some("pre-vote?"),
            Rpc::RequestVote { .. } => Some("vote?"),
            Rpc::Vote { is_granted, .. } => Some(if *is_granted { "yes" } else { "no" }),
            Rpc::AppendEntries { entries, .. } if !self.brings_data() => {
                entries.last().map(|entry| if entry.operation == Operation::NoOp { "no-op" } else { "config" })
            }
            Rpc::InstallSnapshot { .. } => Some("snapshot"),
            Rpc::AppendReply { result: AppendResult::Mismatch { .. }, .. } => Some("mismatch"),
            Rpc::StaleTerm => Some("old term"),
            Rpc::TimeoutNow => Some("take over"),
            _ => None,
        }
    }
}
