//! Raft's settings.

use serde::{Deserialize, Serialize};

use crate::notation::{AtLeastOne, Period, Value, table, words};
use crate::replication::settings::Rule;
use crate::sim::Span;

/// How the leader makes sure that a read is not stale.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadMode {
    /// It confirms its leadership with a round of heartbeats.
    ReadIndex,
    /// It relies on the last round for part of an election timeout, and so on the clocks.
    Lease,
    /// It doesn't.
    Local,
}

words!(
    /// How the leader serves reads.
    ReadModeWord(ReadMode):
    "read index" => ReadMode::ReadIndex,
    "lease" => ReadMode::Lease,
    "local" => ReadMode::Local,
);

impl From<ReadMode> for Value {
    fn from(mode: ReadMode) -> Self {
        Self::Word(ReadModeWord::word_of(mode))
    }
}

/// The settings of all Raft groups of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "each rule is a switch of its own")]
#[allow(missing_docs, reason = "the table below documents each field, for the schema too")]
pub struct Settings {
    pub election_timeout_min: Span,
    pub election_timeout_max: Span,
    pub quick_start: bool,
    pub pre_vote: bool,
    pub check_quorum: bool,
    pub no_op_on_election: bool,
    pub read_mode: ReadMode,
    pub entries_per_append: usize,
    pub snapshot_after: usize,
    pub election_restriction: bool,
    pub compare_last_term: bool,
    pub commit_own_term_only: bool,
    pub check_heartbeats: bool,
    pub truncate_conflicts_only: bool,
    pub ignore_stale_replies: bool,
    pub persist_votes: bool,
    pub new_disk_new_member: bool,
    pub deduplicate_requests: bool,
    pub reset_timer_on_grant_only: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            election_timeout_min: Span::from_millis(150),
            election_timeout_max: Span::from_millis(300),
            quick_start: true,
            pre_vote: true,
            check_quorum: true,
            no_op_on_election: true,
            read_mode: ReadMode::ReadIndex,
            entries_per_append: 64,
            snapshot_after: 128,
            election_restriction: true,
            compare_last_term: true,
            commit_own_term_only: true,
            check_heartbeats: true,
            truncate_conflicts_only: true,
            ignore_stale_replies: true,
            persist_votes: true,
            new_disk_new_member: true,
            deduplicate_requests: true,
            reset_timer_on_grant_only: true,
        }
    }
}

table!(Settings {
    /// The shortest election timeout. Defaults to "150 ms".
    election_timeout_min: Period,
    /// The longest election timeout. Defaults to "300 ms". If it is not above the shortest, timeouts are not random.
    election_timeout_max: Period,
    /// Whether the first server of a new group starts an election at once. Defaults to true.
    quick_start: bool,
    /// Whether a server asks if it could win before it starts a new term. Defaults to true.
    pre_vote: bool,
    /// Whether a leader steps down after an election timeout without replies from a majority. Defaults to true.
    check_quorum: bool,
    /// Whether a new leader appends an empty entry. Without it, reads wait for the next write. Defaults to true.
    no_op_on_election: bool,
    /// How the leader serves reads: "read index" (the default), "lease", or "local", which can return stale data.
    read_mode: ReadModeWord,
    /// The most entries in one message. Defaults to 64.
    entries_per_append: AtLeastOne,
    /// When a log has this many committed entries, a snapshot replaces the older half. Defaults to 128.
    snapshot_after: AtLeastOne,
    /// Safety rule: a server votes only for a candidate whose log is at least as up to date. Defaults to true.
    election_restriction: bool,
    /// Safety rule: logs are compared by their last term first, and only then by length. Defaults to true.
    compare_last_term: bool,
    /// Safety rule: a leader counts replicas only for entries of its own term. Defaults to true.
    commit_own_term_only: bool,
    /// Safety rule: a heartbeat goes through the same consistency check as entries. Defaults to true.
    check_heartbeats: bool,
    /// Safety rule: a follower deletes entries only if they conflict with the leader's. Defaults to true.
    truncate_conflicts_only: bool,
    /// Safety rule: votes and acks from earlier terms are ignored. Defaults to true.
    ignore_stale_replies: bool,
    /// Safety rule: a vote is written to disk before it is sent. Defaults to true.
    persist_votes: bool,
    /// Safety rule: a server that lost its disk rejoins as a learner. Defaults to true.
    new_disk_new_member: bool,
    /// Safety rule: a repeated request is applied only once. Defaults to true.
    deduplicate_requests: bool,
    /// Liveness rule: a vote request resets the election timer only if the vote is granted. Defaults to true.
    reset_timer_on_grant_only: bool,
});

impl Settings {
    pub(super) fn longest_timeout(&self) -> Span {
        self.election_timeout_max.max(self.election_timeout_min)
    }
}

/// A setting that can change during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SettingChange {
    /// Pre-vote.
    PreVote(bool),
    /// Check-quorum.
    CheckQuorum(bool),
}

impl Rule<Settings> for SettingChange {
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::PreVote(is_on) => settings.pre_vote = is_on,
            Self::CheckQuorum(is_on) => settings.check_quorum = is_on,
        }
    }

    fn holds(self, settings: &Settings) -> bool {
        self == Self::PreVote(settings.pre_vote) || self == Self::CheckQuorum(settings.check_quorum)
    }

    fn is_possible(self) -> bool {
        true
    }

    fn changes_promises(self) -> bool {
        false
    }

    fn name(self) -> &'static str {
        match self {
            Self::PreVote(_) => "pre_vote",
            Self::CheckQuorum(_) => "check_quorum",
        }
    }

    fn describe(self) -> String {
        let (label, is_on) = match self {
            Self::PreVote(is_on) => ("pre-vote", is_on),
            Self::CheckQuorum(is_on) => ("check-quorum", is_on),
        };
        format!("{label} to {}", if is_on { "on" } else { "off" })
    }
}
