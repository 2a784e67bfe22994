//! The explanation of each metric.

pub(super) const AVAILABILITY: &str = "The percentage of operations that succeeded before the client gave up, among those that have ended or hang. An operation hangs once it has waited for over a second, and longer than the slowest success.";
pub(super) const OK: &str =
    "Operations that succeeded, meaning that a write was acknowledged or a read returned a result.";
pub(super) const REFUSED: &str = "Operations that failed and certainly had no effect, including reads that timed out.";
pub(super) const UNKNOWN: &str = "Writes that ended without an acknowledgement, and may or may not have taken effect.";
pub(super) const WAITING: &str = "Operations that have started and have no answer yet.";
pub(super) const THROUGHPUT: &str = "Successful operations per second of simulated time since the start of the run.";
pub(super) const LATENCY_P50: &str = "The median latency of successful operations, from the client's request to the response, including waits and retries.";
pub(super) const LATENCY_P90: &str = "The 90th percentile. Nine in ten successful operations were at least this fast.";
pub(super) const LATENCY_P99: &str = "The 99th percentile, or tail latency. 99 in 100 successful operations were at least this fast. With few operations, this is the slowest one.";
pub(super) const LATENCY_LONGEST: &str = "The exact latency of the slowest successful operation.";
pub(super) const GAP: &str =
    "The longest time that one client went without a success after asking, until its next success or its last failure.";
pub(super) const STALE: &str =
    "Reads that returned an older version than the latest one acknowledged before the read started.";
pub(super) const CORRUPT: &str = "Reads that returned data with a bad checksum, meaning that bit rot reached a client.";

pub(super) const LAG_NOW: &str =
    "By how many updates the log on this replica's disk is shorter than the primary's log.";
pub(super) const LAG_P50: &str =
    "The median time, in ms, from the primary logging an update to that update reaching this replica's disk.";
pub(super) const LAG_P99: &str =
    "The 99th percentile of the lag. 99 in 100 updates reached this replica's disk within this time.";
pub(super) const LAG_LONGEST: &str =
    "The longest time, in ms, that an update took from the primary's log to this replica's disk.";

pub(super) const UNTIL_PRIMARY: &str =
    "The time from when the old primary stopped working or was cut off until the new primary took over.";

pub(super) const REBUILDS: &str = "The times that a server was sent data to replace or add a copy.";
pub(super) const ROT_REPAIRS: &str =
    "The corrupt copies that were replaced by good ones, out of those that a read or a scrub found.";

pub(super) const MESSAGES_SENT: &str = "Messages sent over all links, by clients as well as servers.";
pub(super) const MESSAGES_LOST: &str =
    "Messages that were lost, for example on a cut link or because the receiver was down.";
pub(super) const BYTES_SENT: &str = "Bytes sent over all links, including a header of about 100 bytes per message.";
pub(super) const BYTES_WRITTEN: &str =
    "Bytes written to all disks, synced or not, including a header of about 100 bytes per record.";
pub(super) const BYTES_STORED: &str =
    "Bytes of file data on all disks, including servers that are down. This is the storage cost of redundancy.";

pub(super) const COPIES: &str =
    "The number of servers, up or down, that have the file's latest acknowledged version intact on disk.";
pub(super) const SHARDS: &str =
    "The number of servers, up or down, that have an intact shard of the file's latest acknowledged version on disk.";
