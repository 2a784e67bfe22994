//! How a backup is set up.

use core::fmt;

use crate::sim::{ServerId, Span, ZoneId};

/// Where a backup is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum BackupPlace {
    /// No failure of the cluster destroys it.
    OffSite,
    /// It is unavailable while the zone has no power, and destroyed once all the zone's servers are killed.
    Zone(ZoneId),
    /// It is unavailable while the server is down, and destroyed with its disk.
    Server(ServerId),
}

impl fmt::Display for BackupPlace {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OffSite => formatter.write_str("off-site"),
            Self::Zone(zone) => write!(formatter, "in {zone}"),
            Self::Server(server) => write!(formatter, "on {server}"),
        }
    }
}

/// A backup's settings.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct BackupSettings {
    /// Its name in commands and reports.
    pub name: String,
    /// Where it is kept.
    pub place: BackupPlace,
    /// The interval between snapshots. The first is taken at the start, unless it starts empty.
    pub every: Option<Span>,
    /// How many snapshots it keeps.
    pub keep: usize,
    /// The interval at which the log is shipped to it.
    pub log_archive: Option<Span>,
    /// Makes it a delayed replica, which receives the log continuously and applies it this much later.
    pub delay: Option<Span>,
    /// How fast a restore reads it.
    pub bandwidth_bytes_per_second: u64,
    /// How long a restore takes to replay one change of the log.
    pub replay_time: Span,
    /// Whether it takes no snapshot at the start.
    pub starts_empty: bool,
}

impl BackupSettings {
    /// An off-site backup with one snapshot, taken at the start.
    #[must_use]
    pub fn new(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            place: BackupPlace::OffSite,
            every: None,
            keep: 7,
            log_archive: None,
            delay: None,
            bandwidth_bytes_per_second: 100_000_000,
            replay_time: Span::from_millis(1),
            starts_empty: false,
        }
    }
}
