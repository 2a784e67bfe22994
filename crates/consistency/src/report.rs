//! What the judge found. Operations are named by their indices in the history.

use crate::history::HistoryTime;
use crate::wording::{count, shown};

/// A consistency guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Level {
    /// Every operation appears to take effect at one instant between its invocation and its response.
    Linearizable,
    /// No client reads a value that is older than its own acknowledged write.
    ReadYourWrites,
    /// No client reads a value that is older than one that it has already read.
    MonotonicReads,
}

impl Level {
    /// Every level.
    pub const ALL: &'static [Self] = &[Self::Linearizable, Self::ReadYourWrites, Self::MonotonicReads];

    /// Its name in files and reports.
    #[must_use]
    pub fn keyword(self) -> &'static str {
        match self {
            Self::Linearizable => "linearizable",
            Self::ReadYourWrites => "read your writes",
            Self::MonotonicReads => "monotonic reads",
        }
    }

    /// The level with that name.
    #[must_use]
    pub fn from_keyword(keyword: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|level| level.keyword() == keyword)
    }
}

/// Whether a guarantee holds. The answer for several keys is the greatest of theirs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    /// It holds.
    Yes,
    /// The judge could not decide.
    Unknown,
    /// It is violated.
    No,
}

impl Answer {
    /// `yes`, `no` or `unknown`.
    #[must_use]
    pub fn keyword(self) -> &'static str {
        match self {
            Self::Yes => "yes",
            Self::Unknown => "unknown",
            Self::No => "no",
        }
    }
}

/// The part of the budget that ran out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Limit {
    /// The steps.
    Steps,
    /// The memory.
    Memory,
}

/// Whether one key is linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It is, in this order. Failed operations are left out, and so are unknown ones that the order doesn't need.
    Yes(Vec<LinearizationPoint>),
    /// It is not.
    No(Blame),
    /// The budget ran out.
    Unknown(Limit),
}

/// When an operation takes effect in a valid order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LinearizationPoint {
    /// The operation.
    pub operation: usize,
    /// A time halfway between `earliest` and `latest`. It never decreases along the order.
    pub time: u64,
    /// The earliest moment that the order allows.
    pub earliest: HistoryTime,
    /// The latest moment that the order allows.
    pub latest: HistoryTime,
}

/// Why a key is not linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Blame {
    /// The pattern.
    pub kind: BlameKind,
    /// Operations that have no valid order, whichever of the other writes took effect. Sorted by invocation.
    pub core: Vec<usize>,
    /// The core and the writes of the values that it observed. Sorted by invocation.
    pub operations: Vec<usize>,
    /// Whether every operation of the core is necessary. False only if the budget ran out first.
    pub minimal: bool,
    /// One plain sentence.
    pub sentence: String,
}

/// The pattern of a violation of linearizability.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BlameKind {
    /// An operation observed a value that nobody wrote, or whose write failed.
    UnwrittenValue,
    /// An operation observed a value before any write of it began.
    FutureValue,
    /// A read contradicts a write that had been acknowledged.
    StaleRead,
    /// A read contradicts an earlier read.
    ReadInversion,
    /// Any other pattern.
    NoValidOrder,
    /// The last read of a counter or a set lacks an operation.
    Lost,
    /// A read of a counter or a set shows an operation more than once.
    Doubled,
}

impl BlameKind {
    /// Its name in JSON.
    #[must_use]
    pub fn keyword(self) -> &'static str {
        match self {
            Self::UnwrittenValue => "unwritten value",
            Self::FutureValue => "future value",
            Self::StaleRead => "stale read",
            Self::ReadInversion => "read inversion",
            Self::NoValidOrder => "no valid order",
            Self::Lost => "lost",
            Self::Doubled => "doubled",
        }
    }
}

/// A read that shows a named problem.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Anomaly {
    /// The problem.
    pub kind: AnomalyKind,
    /// The read.
    pub read: usize,
    /// The read, then the operations that show the problem.
    pub operations: Vec<usize>,
    /// One plain sentence.
    pub sentence: String,
}

/// The problem with a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum AnomalyKind {
    /// A newer write had been acknowledged before the read began.
    #[non_exhaustive]
    StaleRead {
        /// The number of such writes.
        versions_behind: usize,
        /// The time from the first of those acknowledgements to the read's invocation, if the history has a clock.
        microseconds_behind: Option<u64>,
    },
    /// It violates [`Level::ReadYourWrites`].
    ReadYourWrites,
    /// It violates [`Level::MonotonicReads`].
    MonotonicReads,
    /// It returned a write that failed or was later rolled back.
    RolledBackRead,
    /// It returned a value that nobody had written.
    UnwrittenValue,
    /// It is the last read of a counter or a set, and lacks an operation.
    Lost,
    /// It shows an operation of a counter or a set more than once.
    Doubled,
}

impl AnomalyKind {
    /// Its name in JSON.
    #[must_use]
    pub fn keyword(self) -> &'static str {
        match self {
            Self::StaleRead { .. } => "stale read",
            Self::ReadYourWrites => Level::ReadYourWrites.keyword(),
            Self::MonotonicReads => Level::MonotonicReads.keyword(),
            Self::RolledBackRead => "rolled-back read",
            Self::Lost => "lost",
            Self::Doubled => "doubled",
            Self::UnwrittenValue => "unwritten value",
        }
    }
}

/// What the judge found for one key.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyReport {
    /// The key.
    pub key: String,
    /// All its operations, by invocation.
    pub operations: Vec<usize>,
    /// Whether it is linearizable.
    pub verdict: Verdict,
    /// Its anomalies, by the invocation of the read. Of a counter or a set, the stale reads come last. They are not
    /// looked for in a text, or in a key that is both written and edited.
    pub anomalies: Vec<Anomaly>,
    pub(crate) read_your_writes: Answer,
    pub(crate) monotonic_reads: Answer,
    /// Whether it is a counter or a set in which lost and doubled operations were looked for.
    pub(crate) is_bounded: bool,
}

impl KeyReport {
    /// Whether a guarantee holds for this key.
    #[must_use]
    pub fn holds(&self, level: Level) -> Answer {
        match (level, &self.verdict) {
            (Level::Linearizable, Verdict::Yes(_)) => Answer::Yes,
            (Level::Linearizable, Verdict::No(_)) => Answer::No,
            (Level::Linearizable, Verdict::Unknown(_)) => Answer::Unknown,
            (Level::ReadYourWrites, _) => self.read_your_writes,
            (Level::MonotonicReads, _) => self.monotonic_reads,
        }
    }

    /// The verdict in one sentence.
    #[must_use]
    pub fn sentence(&self) -> String {
        let key = shown(&self.key);
        match &self.verdict {
            Verdict::Yes(_) => format!("The operations on {key} have a valid order."),
            Verdict::No(blame) => blame.sentence.clone(),
            Verdict::Unknown(Limit::Steps) => format!("The search for an order of {key} reached its step limit."),
            Verdict::Unknown(Limit::Memory) => format!("The search for an order of {key} reached its memory limit."),
        }
    }
}

/// What the judge found for a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    /// The keys, sorted by name.
    pub keys: Vec<KeyReport>,
    /// The work that it took, which is the same on every target.
    pub steps: u64,
}

impl Report {
    /// Whether a guarantee holds for every key.
    #[must_use]
    pub fn holds(&self, level: Level) -> Answer {
        self.keys.iter().map(|key| key.holds(level)).max().unwrap_or(Answer::Yes)
    }

    /// The key to show first: one that is not linearizable, else an undecided one, else the first.
    #[must_use]
    pub fn worst_key(&self) -> Option<&KeyReport> {
        self.keys.iter().rev().max_by_key(|key| key.holds(Level::Linearizable))
    }

    /// The anomalies of all keys.
    pub fn anomalies(&self) -> impl Iterator<Item = &Anomaly> {
        self.keys.iter().flat_map(|key| &key.anomalies)
    }

    /// The verdict on linearizability in one sentence.
    #[must_use]
    pub fn sentence(&self) -> String {
        match self.worst_key() {
            None => "The history has no operations.".to_owned(),
            Some(key) if self.keys.len() == 1 || !matches!(key.verdict, Verdict::Yes(_)) => key.sentence(),
            Some(_) => format!("The operations on each of the {} have a valid order.", count(self.keys.len(), "key")),
        }
    }
}
