//! The explanation of each metric.

pub(super) const AVAILABILITY: &str = "The percentage of completed operations that succeeded before the client gave up. Refused and timed-out operations count as failures.";
pub(super) const OK: &str =
    "Operations that succeeded, meaning that a write was acknowledged or a read returned a result.";
pub(super) const REFUSED: &str =
    "Operations that were refused or never sent. The client knows that they had no effect.";
pub(super) const UNKNOWN: &str = "Operations that timed out. The client can't know whether they took effect.";
pub(super) const THROUGHPUT: &str = "Successful operations per second of simulated time since the start of the run.";
pub(super) const LATENCY_P50: &str = "The median latency of successful operations, from the client's request to the response, including waits and retries.";
pub(super) const LATENCY_P90: &str = "The 90th percentile. Nine in ten successful operations were at least this fast.";
pub(super) const LATENCY_P99: &str = "The 99th percentile, or tail latency. 99 in 100 successful operations were at least this fast. With few operations, this is the slowest one.";
pub(super) const LATENCY_LIMIT: &str = "The exact latency of the slowest successful operation.";
pub(super) const GAP: &str = "The longest time that a waiting client went without a successful response. This is the downtime that the client saw.";
pub(super) const STALE: &str =
    "Reads that returned an older version than the latest one acknowledged before the read started.";
pub(super) const CORRUPT: &str = "Reads that returned data with a bad checksum, meaning that bit rot reached a client.";

pub(super) const LAG_NOW: &str =
    "The number of updates that the primary has logged but that are not yet on this replica's disk.";
pub(super) const LAG_MOST: &str =
    "The furthest this replica has fallen behind, in updates, measured each time an update reached its disk.";
pub(super) const LAG_P50: &str =
    "The median time, in ms, from the primary logging an update to that update reaching this replica's disk.";
pub(super) const LAG_P99: &str =
    "The 99th percentile of the lag. 99 in 100 updates reached this replica's disk within this time.";
pub(super) const LAG_LIMIT: &str =
    "The longest time, in ms, that an update took from the primary's log to this replica's disk.";

pub(super) const UNTIL_PRIMARY: &str = "The failover time, from the fault until the new primary took over.";
pub(super) const FROM_SUSPICION: &str = "The part of the failover time after the coordinator suspected the old primary. The rest was spent detecting the failure.";
pub(super) const UNTIL_ACKNOWLEDGED: &str =
    "The time from the fault to the next acknowledged write. This is the failover as a client sees it.";

pub(super) const COPIES_ANEW: &str = "Re-replication. The cluster recreated these copies on another server because a copy was lost or its server was declared dead.";
pub(super) const COPIES_CORRUPT: &str =
    "Corrupt copies found by a read or a scrub. They are replaced from good copies.";

pub(super) const MESSAGES_SENT: &str = "Messages sent over all links, by clients as well as servers.";
pub(super) const MESSAGES_LOST: &str =
    "Messages that never arrived because of packet loss, a cut link or a server that was down.";
pub(super) const BYTES_SENT: &str = "Bytes sent over all links, including a header of about 100 bytes per message.";
pub(super) const BYTES_WRITTEN: &str =
    "Bytes written to all disks, synced or not, including a header of about 100 bytes per record.";
pub(super) const BYTES_STORED: &str =
    "Bytes of file data on all disks, including servers that are down. This is the storage cost of redundancy.";
pub(super) const AMPLIFICATION: &str = "Bytes written to disk for each byte that a client wrote. Redundancy sets the minimum, and log records, headers and repairs add more.";

pub(super) const COPIES: &str = "The number of servers, up or down, that have the file's latest acknowledged version intact on disk. At 0, the file is lost.";
pub(super) const SHARDS: &str = "The number of servers, up or down, that have an intact shard of the file's latest acknowledged version on disk. With fewer than its data shards, the file is lost.";
