//! Invariants: what must hold after every step of a run, under any faults.
//!
//! A [`Checker`] reads a world's events after each step, and inspects only the state that an event affects. It checks
//! only what the policy guarantees: see [`crate::replication::Contract`].

mod answers;
mod causes;
mod checker;
mod converged;
mod durability;
mod group;
mod log_safety;
mod logs;
mod reads;
#[cfg(test)]
mod tests;

use core::fmt;

pub use checker::{Checker, VIOLATIONS_LIMIT};
pub use converged::check_converged;

use crate::replication::{Contract, Keeps, ReadsAnywhere, ReadsForward, WriteOrder};
use crate::sim::{EventId, Time};

/// A property that must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Invariant {
    /// A group has one primary in each epoch.
    OnePrimaryPerEpoch,
    /// A log on a disk has no holes.
    NoUpdateWithoutPredecessor,
    /// When a write is acknowledged, it has been replicated as far as the policy requires.
    AckMeansWhatItSays,
    /// An acknowledged write is not lost, within the policy's guarantee.
    AcknowledgedIsKept,
    /// A corrupt copy is not served while checksums are on.
    // The alias is its former name.
    #[serde(alias = "damage-is-not-served")]
    CorruptIsNotServed,
    /// Reads are monotonic, from the primary or from any server, where that is guaranteed.
    ReadsNeverGoBack,
    /// With read leases, a replaced primary serves no reads.
    LeasesHold,
    /// A write that is reported as refused has no effect, now or later.
    RefusedMeansNotDone,
    /// A primary is replaced only for a reason, and with manual failover only by an operator.
    PromotedForACause,
    /// All copies are the same once faults have stopped.
    ReplicasConverge,
    /// A file that the ledger marks as safe can be read once faults have stopped.
    SafeCanBeRead,
    /// An elected leader only appends to its log.
    LeaderAppendOnly,
    /// Logs that share an entry agree up to it.
    LogMatching,
    /// An elected leader has every committed entry.
    LeaderCompleteness,
    /// All servers commit the same entry at an index.
    StateMachineSafety,
    /// The user's own code has no error.
    HandlersSucceed,
}

impl Invariant {
    /// All invariants.
    pub const ALL: &[Self] = &[
        Self::OnePrimaryPerEpoch,
        Self::NoUpdateWithoutPredecessor,
        Self::AckMeansWhatItSays,
        Self::AcknowledgedIsKept,
        Self::CorruptIsNotServed,
        Self::ReadsNeverGoBack,
        Self::LeasesHold,
        Self::RefusedMeansNotDone,
        Self::PromotedForACause,
        Self::ReplicasConverge,
        Self::SafeCanBeRead,
        Self::LeaderAppendOnly,
        Self::LogMatching,
        Self::LeaderCompleteness,
        Self::StateMachineSafety,
        Self::HandlersSucceed,
    ];

    /// Those that apply only to a group that elects its own leader.
    pub const OF_CONSENSUS: &[Self] =
        &[Self::LeaderAppendOnly, Self::LogMatching, Self::LeaderCompleteness, Self::StateMachineSafety];

    /// Its name, in kebab-case.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::OnePrimaryPerEpoch => "one-primary-per-epoch",
            Self::NoUpdateWithoutPredecessor => "no-update-without-predecessor",
            Self::AckMeansWhatItSays => "ack-means-what-it-says",
            Self::AcknowledgedIsKept => "acknowledged-is-kept",
            Self::CorruptIsNotServed => "corrupt-is-not-served",
            Self::ReadsNeverGoBack => "reads-never-go-back",
            Self::LeasesHold => "leases-hold",
            Self::RefusedMeansNotDone => "refused-means-not-done",
            Self::PromotedForACause => "promoted-for-a-cause",
            Self::ReplicasConverge => "replicas-converge",
            Self::SafeCanBeRead => "safe-can-be-read",
            Self::LeaderAppendOnly => "leader-append-only",
            Self::LogMatching => "log-matching",
            Self::LeaderCompleteness => "leader-completeness",
            Self::StateMachineSafety => "state-machine-safety",
            Self::HandlersSucceed => "handlers-succeed",
        }
    }

    /// The invariant with this name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|invariant| invariant.name() == name)
    }

    /// Whether it is checked after every step. The others can be checked only once faults have stopped.
    #[must_use]
    pub const fn holds_at_each_step(self) -> bool {
        match self {
            Self::OnePrimaryPerEpoch
            | Self::NoUpdateWithoutPredecessor
            | Self::AckMeansWhatItSays
            | Self::AcknowledgedIsKept
            | Self::CorruptIsNotServed
            | Self::ReadsNeverGoBack
            | Self::LeasesHold
            | Self::RefusedMeansNotDone
            | Self::PromotedForACause
            | Self::LeaderAppendOnly
            | Self::LogMatching
            | Self::LeaderCompleteness
            | Self::StateMachineSafety
            | Self::HandlersSucceed => true,
            Self::ReplicasConverge | Self::SafeCanBeRead => false,
        }
    }

    /// Whether a contract guarantees this invariant. If not, it is never reported as violated, and is shown as not
    /// promised.
    #[must_use]
    pub fn is_promised(self, contract: &Contract) -> bool {
        let promises = &contract.promises;
        match self {
            Self::HandlersSucceed => contract.writes == WriteOrder::Unknown,
            _ if contract.writes == WriteOrder::Unknown => false,
            Self::AcknowledgedIsKept => promises.keeps != Keeps::Nothing,
            Self::CorruptIsNotServed => promises.corrupt_unserved,
            Self::ReadsNeverGoBack => !matches!(promises.reads, ReadsForward::Never | ReadsForward::AfterRepair),
            // Without a leader there is no failover.
            Self::OnePrimaryPerEpoch => contract.roles().is_some(),
            Self::LeasesHold => contract.roles().is_some() && promises.reads == ReadsForward::UnderLease,
            // The coordinator's failover policy doesn't apply to a group that elects its own leader.
            Self::PromotedForACause => contract.roles().is_some_and(|roles| roles.is_appointed),
            // These stay checked when a safety rule is switched off, to show what the rule is for.
            Self::LeaderAppendOnly | Self::LogMatching | Self::LeaderCompleteness | Self::StateMachineSafety => {
                contract.roles().is_some_and(|roles| !roles.is_appointed)
            }
            // Without fencing, two primaries may write to one log, with unpredictable results.
            Self::ReplicasConverge => {
                promises.acks.is_fenced
                    && !matches!(promises.reads_anywhere, ReadsAnywhere::MayStayStale | ReadsAnywhere::MayDiverge)
            }
            Self::NoUpdateWithoutPredecessor
            | Self::AckMeansWhatItSays
            | Self::RefusedMeansNotDone
            | Self::SafeCanBeRead => true,
        }
    }

    /// What it says, in one sentence.
    #[must_use]
    pub const fn sentence(self) -> &'static str {
        match self {
            Self::OnePrimaryPerEpoch => "A group never has two primaries in one epoch.",
            Self::NoUpdateWithoutPredecessor => "No log on disk has a gap between two updates.",
            Self::AckMeansWhatItSays => {
                "A write is acknowledged only after it has reached the stage and the number of servers that the \
                 policy requires."
            }
            Self::AcknowledgedIsKept => {
                "Within the policy's guarantee, an acknowledged write stays on at least one disk, every new \
                 primary has it, and no server is removed while the write depends on it."
            }
            Self::CorruptIsNotServed => "With checksums on, no client ever reads a corrupt copy.",
            Self::ReadsNeverGoBack => {
                "Where the policy guarantees monotonic reads, a read never returns an older version than an \
                 earlier read did."
            }
            Self::LeasesHold => {
                "With read leases, a replaced primary serves no reads once another server has become primary."
            }
            Self::RefusedMeansNotDone => {
                "A write that is reported as refused has not been logged by any server, and never will be."
            }
            Self::PromotedForACause => {
                "A primary is replaced only after something has happened to it. With manual failover, only an \
                 operator can replace it."
            }
            Self::LeaderAppendOnly => "An elected leader never overwrites or deletes entries in its own log.",
            Self::LogMatching => "If two logs have an entry with the same index and term, they are identical up to it.",
            Self::LeaderCompleteness => "A committed entry is in the log of every leader of a later term.",
            Self::StateMachineSafety => "No two servers apply different entries at the same log index.",
            Self::HandlersSucceed => "Every handler ends without an error, and within its limits.",
            Self::ReplicasConverge => "Once the faults stop, all replicas converge on the same data.",
            Self::SafeCanBeRead => {
                "Once the faults stop, clients can read every file that the ledger marks as safe, and no \
                 acknowledged file is reported as missing."
            }
        }
    }
}

impl fmt::Display for Invariant {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}

/// A violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Violation {
    /// The invariant.
    pub invariant: Invariant,
    /// When it was detected.
    pub at: Time,
    /// The event at which it was detected. `None` for an explicit check, such as [`check_converged`].
    pub event: Option<EventId>,
    /// What is wrong, in one sentence.
    pub sentence: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {} ({})", self.at, self.sentence, self.invariant)
    }
}
