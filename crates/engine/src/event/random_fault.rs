//! The kinds of random faults.

use serde::{Deserialize, Serialize};

/// A kind of random fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RandomFaultKind {
    /// A server crashes and later starts again from its disk.
    Crash,
    /// A server is lost with its disk, and later starts again with an empty one.
    Kill,
    /// A server does nothing for a while.
    Pause,
    /// A server's disk is slow for a while.
    SlowDisk,
    /// One bit of one copy flips.
    Rot,
    /// A link is cut for a while.
    Cut,
    /// One direction of a link is cut for a while.
    OneWayCut,
    /// A link loses messages for a while.
    Loss,
    /// A link is slow for a while.
    SlowLink,
    /// A set of nodes is cut off from all others for a while.
    Partition,
    /// A zone has no power for a while.
    ZoneOutage,
    /// A server's clock is wrong for a while.
    ClockSkew,
    /// A node of the coordinator is down for a while.
    CoordinatorCrash,
}

impl RandomFaultKind {
    /// Every kind.
    pub const ALL: [Self; 13] = [
        Self::Crash,
        Self::Kill,
        Self::Pause,
        Self::Cut,
        Self::OneWayCut,
        Self::Loss,
        Self::SlowLink,
        Self::Partition,
        Self::SlowDisk,
        Self::Rot,
        Self::ClockSkew,
        Self::ZoneOutage,
        Self::CoordinatorCrash,
    ];

    /// Its name in the singular and the plural.
    #[must_use]
    pub const fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Crash => ("crash", "crashes"),
            Self::Kill => ("lost disk", "lost disks"),
            Self::Pause => ("pause", "pauses"),
            Self::SlowDisk => ("slow disk", "slow disks"),
            Self::Rot => ("flipped bit", "flipped bits"),
            Self::Cut => ("cut", "cuts"),
            Self::OneWayCut => ("one-way cut", "one-way cuts"),
            Self::Loss => ("lossy link", "lossy links"),
            Self::SlowLink => ("slow link", "slow links"),
            Self::Partition => ("partition", "partitions"),
            Self::ZoneOutage => ("zone outage", "zone outages"),
            Self::ClockSkew => ("skewed clock", "skewed clocks"),
            Self::CoordinatorCrash => ("coordinator crash", "coordinator crashes"),
        }
    }
}
