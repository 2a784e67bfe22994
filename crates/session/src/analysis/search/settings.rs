//! What a search looks for, and which faults it may use.

use core::fmt;

use replicarium_engine::sim::Span;
use replicarium_engine::text::quoted;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::analysis::why::troubles::{Sought, anomaly, divergence, failure, invariant, loss, service};

/// A failure to search for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum SearchGoal {
    /// An acknowledged write is lost.
    LostWrite,
    /// An invariant is violated.
    Invariant,
    /// The clients' history is not linearizable.
    Linearizability,
    /// Requests still fail after all faults have ended and the cluster has had time to recover.
    Outage,
    /// Two sites still differ after all faults have ended and they have had time to catch up.
    Divergence,
    /// A service can't serve its traffic while the faults last.
    Overload,
}

impl SearchGoal {
    /// All goals. If a schedule reaches several, the first one is reported.
    pub const ALL: &[Self] =
        &[Self::LostWrite, Self::Invariant, Self::Outage, Self::Divergence, Self::Linearizability, Self::Overload];

    /// Its name on the command line and in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.sought().name
    }

    /// The goal with this name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|goal| goal.name() == name)
    }

    /// What a sentence calls the failure, without an article.
    #[must_use]
    pub const fn noun(self) -> &'static str {
        self.sought().noun
    }

    /// Whether it is about what the clients or the sites agree on.
    pub(super) const fn is_inconsistency(self) -> bool {
        matches!(self, Self::Linearizability | Self::Divergence)
    }

    pub(super) const fn sought(self) -> &'static Sought {
        match self {
            Self::LostWrite => &loss::SOUGHT,
            Self::Invariant => &invariant::SOUGHT,
            Self::Linearizability => &anomaly::SOUGHT,
            Self::Outage => &failure::SOUGHT,
            Self::Divergence => &divergence::SOUGHT,
            Self::Overload => &service::SOUGHT,
        }
    }
}

/// A kind of fault that a search may inject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum SearchFault {
    /// A server is killed, or its disk is wiped.
    DiskLoss,
    /// A server or a node of the coordinator crashes, and keeps what is on its disk.
    Crash,
    /// One zone, or every zone, loses its power.
    PowerCut,
    /// A server freezes.
    Pause,
    /// A partition, a cut link, or one lost message.
    Partition,
    /// A slow disk, or messages between servers that come late or twice.
    Delay,
    /// An election timer expires early.
    Timeout,
    /// A server is added or removed.
    Membership,
    /// A clock jumps or drifts.
    Clock,
    /// A copy is silently corrupted.
    Rot,
    /// A disk syncs nothing for a while.
    Stall,
}

impl SearchFault {
    /// All kinds.
    pub const ALL: &[Self] = &[
        Self::DiskLoss,
        Self::Crash,
        Self::PowerCut,
        Self::Pause,
        Self::Partition,
        Self::Delay,
        Self::Timeout,
        Self::Membership,
        Self::Clock,
        Self::Rot,
        Self::Stall,
    ];

    /// Its name on the command line and in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.words().0
    }

    /// What a sentence calls faults of this kind.
    #[must_use]
    pub const fn plural(self) -> &'static str {
        self.words().1
    }

    /// The kind with this name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| kind.name() == name)
    }

    const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::DiskLoss => ("disk-loss", "lost disks"),
            Self::Crash => ("crash", "crashes"),
            Self::PowerCut => ("power-cut", "power cuts"),
            Self::Pause => ("pause", "pauses"),
            Self::Partition => ("partition", "partitions"),
            Self::Delay => ("delay", "delays"),
            Self::Timeout => ("timeout", "early election timeouts"),
            Self::Membership => ("membership", "membership changes"),
            Self::Clock => ("clock", "wrong clocks"),
            Self::Rot => ("rot", "corrupt copies"),
            Self::Stall => ("stall", "stalled disks"),
        }
    }
}

impl fmt::Display for SearchGoal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}

impl fmt::Display for SearchFault {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}

/// The scope of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SearchSettings {
    /// The failures to look for. By default, all.
    pub goals: Vec<SearchGoal>,
    /// The kinds of fault. By default, those of [`Session::usual_faults`](crate::Session::usual_faults).
    pub kinds: Option<Vec<SearchFault>>,
    /// The most faults in one schedule. By default, 10.
    pub faults: usize,
    /// How many of those faults may destroy a disk or corrupt a copy. By default, 1.
    pub lost_disks: usize,
    /// How many schedules to try. By default, 5,000.
    pub schedules: u64,
    /// The seed of the random schedules. The run keeps its own seed.
    pub seed: u64,
    /// The file or service that clients use. By default, one of each group, up to three.
    pub file: Option<String>,
    /// Whether a search for a lost write tries the fewest disks that the contract allows, and ends with the audit's
    /// experiments. By default it does. An exercise of version 1 leaves it off, so that its submissions keep their
    /// grades.
    pub runs_experiments: bool,
    /// Whether the last tenth of the schedules are loads, which have overlapping requests and faults on single messages.
    /// By default they are, except in such an exercise. A protocol in JavaScript always gets only loads.
    pub runs_loads: bool,
    /// Whether single faults get at most half of the schedules, so that a short search combines faults too. By default
    /// they are all tried first.
    pub limits_singles: bool,
    /// If set, faults come one at a time, and each at least this long after the last has ended.
    pub apart: Option<Span>,
}

impl SearchSettings {
    /// The highest value of [`Self::faults`].
    pub const FAULTS_LIMIT: usize = 30;
    /// The highest value of [`Self::schedules`].
    pub const SCHEDULES_LIMIT: u64 = 4_000_000_000;

    pub(super) fn validate(&self) -> Result<(), SearchError> {
        if self.goals.is_empty() {
            Err(SearchError::NoGoal)
        } else if self.faults > Self::FAULTS_LIMIT {
            Err(SearchError::TooManyFaults(self.faults))
        } else if !(1..=Self::SCHEDULES_LIMIT).contains(&self.schedules) {
            Err(SearchError::Schedules(self.schedules))
        } else {
            Ok(())
        }
    }
}

impl Default for SearchSettings {
    fn default() -> Self {
        let goals = SearchGoal::ALL.to_vec();
        Self {
            goals,
            kinds: None,
            faults: 10,
            lost_disks: 1,
            schedules: 5_000,
            seed: 1,
            file: None,
            runs_experiments: true,
            runs_loads: true,
            limits_singles: false,
            apart: None,
        }
    }
}

/// Why a search can't be made.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum SearchError {
    /// The settings have no goal.
    #[error("there is nothing to search for; choose at least one goal")]
    NoGoal,
    /// The only goal is divergence, but no file has sites.
    #[error("only the sites of multi-primary replication can diverge; choose another goal")]
    NoSites,
    /// The settings allow too many faults.
    #[error("a schedule can have at most {limit} faults, not {0}", limit = SearchSettings::FAULTS_LIMIT)]
    TooManyFaults(usize),
    /// The number of schedules is out of range.
    #[error("a search can try 1 to {limit} schedules, not {0}", limit = SearchSettings::SCHEDULES_LIMIT)]
    Schedules(u64),
    /// The settings name a file that the run doesn't have. The second field is one that it has.
    #[error("there is no file or service named {}; leave the name out{}", quoted(.0), .1.as_ref().map_or_default(|known| format!(", or use one such as {}", quoted(known))))]
    NoSuchFile(String, Option<String>),
    /// None of the chosen kinds of fault is possible.
    #[error(
        "none of the chosen faults can happen here; early timeouts need elections, and lost disks and rot need a limit of at least 1 lost disk"
    )]
    NoFault,
    /// The settings name a file that has failed before the search begins.
    #[error("{} is already lost or inconsistent; search from an earlier moment, or name another file", quoted(.0))]
    AlreadyFailed(String),
    /// No file can be written, for the given reason.
    #[error("the search needs a file to write, but {0}")]
    NoFile(String),
    /// The run can't be written as a scenario, for the given reason.
    #[error("the search can't start, because this run can't be written as a scenario: {0}")]
    NotAScenario(String),
    /// The only goal is an overload, but no service has both traffic and a capacity.
    #[error("only a service with traffic and a capacity can be overloaded; set both, or choose another goal")]
    NoCapacity,
}
