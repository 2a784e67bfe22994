//! Metrics: how well a cluster served its clients, and what that cost. All times are virtual, in whole microseconds.
//!
//! `docs/reference/metrics.md` defines each metric that the lab and the reports show.

mod copies;
mod failover;
mod lag;
mod meter;
mod operations;
mod outage;
mod repair;
mod rows;
mod services;
mod stale_reads;
mod times;

pub use copies::{COPIES_FILES_LIMIT, COPIES_POINTS_LIMIT, CopiesAt, CopiesOverTime};
pub use failover::{FAILOVERS_LIMIT, FailoverTimes};
pub use lag::ReplicaLag;
pub use meter::Meter;
pub use operations::Operations;
pub use outage::Outage;
pub use repair::Repairs;
pub use rows::Row;
pub use services::ServiceMetrics;
pub use times::Times;

use serde::Serialize;

use crate::sim::Time;

/// The metrics from when the learner entered until now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Metrics {
    /// The start of the measurement, in microseconds since the world began.
    pub from: Time,
    /// The end of the measurement, which is the current time.
    pub until: Time,
    /// Writes and deletions.
    pub writes: Operations,
    /// Reads.
    pub reads: Operations,
    /// Service calls.
    pub calls: Operations,
    /// Reads that found a version older than the last one acknowledged when they began.
    pub stale_reads: u64,
    /// Reads that got bytes with a wrong checksum.
    pub corrupt_reads: u64,
    /// The current and past replication lag of each replica, in the groups that were written to.
    pub lags: Vec<ReplicaLag>,
    /// The last failovers of data and services and the longest one, at most [`FAILOVERS_LIMIT`], oldest first.
    pub failovers: Vec<FailoverTimes>,
    /// How many failovers there were.
    pub failover_count: u64,
    /// How many intact copies of its last acknowledged version each of the first files had, over time.
    pub copies: CopiesOverTime,
    /// Copies that were recreated on another server.
    pub repairs: Repairs,
    /// Corrupt copies that were replaced by good ones.
    pub rot_repairs: Repairs,
    /// Messages sent, not counting duplicates made by a bad link.
    pub messages_sent: u64,
    /// Messages that were lost, whatever the reason.
    pub messages_lost: u64,
    /// Bytes sent over all links, including about 100 bytes of header per message.
    pub sent_bytes: u64,
    /// Bytes written to all disks, synced or not, including about 100 bytes of header per record.
    pub written_bytes: u64,
    /// Bytes of files on all disks now, including those of servers that are down.
    pub stored_bytes: u64,
    /// Bytes of contents that primaries logged for clients.
    pub logged_bytes: u64,
    /// Bytes written to disks per byte logged, in hundredths: 330 means 3.3. `None` without writes.
    pub write_amplification_hundredths: Option<u64>,
}
