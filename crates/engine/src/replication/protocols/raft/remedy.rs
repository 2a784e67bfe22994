//! The settings that *why* tries as remedies.

use super::settings::{ReadMode, Settings};
use crate::replication::{Price, SaferSetting};

/// A rule to turn back on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is named after its setting")]
pub enum SettingRemedy {
    ElectionRestriction,
    CompareLastTerm,
    CommitOwnTermOnly,
    CheckHeartbeats,
    TruncateConflictsOnly,
    IgnoreStaleReplies,
    PersistVotes,
    NewDiskNewMember,
    DeduplicateRequests,
    ResetTimerOnGrantOnly,
    ReadIndex,
}

/// The rules of the paper that can be switched off.
pub(super) const SAFETY_RULES: [SettingRemedy; 10] = [
    SettingRemedy::ElectionRestriction,
    SettingRemedy::CompareLastTerm,
    SettingRemedy::CommitOwnTermOnly,
    SettingRemedy::CheckHeartbeats,
    SettingRemedy::TruncateConflictsOnly,
    SettingRemedy::IgnoreStaleReplies,
    SettingRemedy::PersistVotes,
    SettingRemedy::NewDiskNewMember,
    SettingRemedy::DeduplicateRequests,
    SettingRemedy::ResetTimerOnGrantOnly,
];

impl SettingRemedy {
    /// Whether the settings already include it.
    pub(super) fn holds(self, settings: &Settings) -> bool {
        let mut safer = *settings;
        self.apply(&mut safer);
        safer == *settings
    }

    /// Whether committed entries can be lost without it.
    pub(super) const fn protects_log(self) -> bool {
        !matches!(self, Self::DeduplicateRequests | Self::ResetTimerOnGrantOnly | Self::ReadIndex)
    }

    pub(super) const fn label(self) -> &'static str {
        match self {
            Self::ElectionRestriction => "Election restriction",
            Self::CompareLastTerm => "Compare last terms",
            Self::CommitOwnTermOnly => "Commit own term only",
            Self::CheckHeartbeats => "Check heartbeats",
            Self::TruncateConflictsOnly => "Truncate conflicts only",
            Self::IgnoreStaleReplies => "Ignore stale replies",
            Self::PersistVotes => "Persist votes",
            Self::NewDiskNewMember => "New disk, new member",
            Self::DeduplicateRequests => "Deduplicate requests",
            Self::ResetTimerOnGrantOnly => "Reset timer on grant only",
            Self::ReadIndex => "Reads",
        }
    }
}

impl SaferSetting<Settings> for SettingRemedy {
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::ElectionRestriction => settings.election_restriction = true,
            Self::CompareLastTerm => settings.compare_last_term = true,
            Self::CommitOwnTermOnly => settings.commit_own_term_only = true,
            Self::CheckHeartbeats => settings.check_heartbeats = true,
            Self::TruncateConflictsOnly => settings.truncate_conflicts_only = true,
            Self::IgnoreStaleReplies => settings.ignore_stale_replies = true,
            Self::PersistVotes => settings.persist_votes = true,
            Self::NewDiskNewMember => settings.new_disk_new_member = true,
            Self::DeduplicateRequests => settings.deduplicate_requests = true,
            Self::ResetTimerOnGrantOnly => settings.reset_timer_on_grant_only = true,
            Self::ReadIndex => settings.read_mode = ReadMode::ReadIndex,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::ElectionRestriction => "election_restriction",
            Self::CompareLastTerm => "compare_last_term",
            Self::CommitOwnTermOnly => "commit_own_term_only",
            Self::CheckHeartbeats => "check_heartbeats",
            Self::TruncateConflictsOnly => "truncate_conflicts_only",
            Self::IgnoreStaleReplies => "ignore_stale_replies",
            Self::PersistVotes => "persist_votes",
            Self::NewDiskNewMember => "new_disk_new_member",
            Self::DeduplicateRequests => "deduplicate_requests",
            Self::ResetTimerOnGrantOnly => "reset_timer_on_grant_only",
            Self::ReadIndex => "read_mode",
        }
    }

    fn price(self) -> Price {
        match self {
            Self::ReadIndex => Price::Waiting,
            Self::NewDiskNewMember => Price::Refusals,
            _ => Price::NextToNothing,
        }
    }

    fn cost(self) -> &'static str {
        match self {
            Self::ReadIndex => "a round trip to a majority for each read",
            Self::NewDiskNewMember => "an outage if a majority of the disks is lost",
            Self::PersistVotes => "a disk write for each vote",
            Self::CommitOwnTermOnly => "one more round trip after an election",
            _ => "one more check for each message",
        }
    }

    fn describe(self) -> String {
        let text = match self {
            Self::ElectionRestriction => "vote only for candidates whose logs are up to date",
            Self::CompareLastTerm => "compare logs by their last term before their length",
            Self::CommitOwnTermOnly => "count replicas only for entries of the leader's own term",
            Self::CheckHeartbeats => "run the consistency check on heartbeats too",
            Self::TruncateConflictsOnly => "delete entries only if they conflict with the leader's",
            Self::IgnoreStaleReplies => "ignore replies from earlier terms",
            Self::PersistVotes => "write each vote to disk before sending it",
            Self::NewDiskNewMember => "have a server that lost its disk rejoin as a learner",
            Self::DeduplicateRequests => "apply a repeated request only once",
            Self::ResetTimerOnGrantOnly => "reset the election timer only when a vote is granted",
            Self::ReadIndex => "have the leader confirm each read with a majority",
        };
        text.to_owned()
    }
}
