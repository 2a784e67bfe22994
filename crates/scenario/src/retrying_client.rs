//! The client of a cluster that the user designs, in the lab or in a test. A database's preset has its own.

use replicarium_engine::replication::Description;

/// Its `[[clients]]` table. It outlasts a failover, as a database driver does.
#[must_use]
pub fn retrying_client(protocol: Description) -> String {
    // A write of shards takes three round trips, and an earlier retry would compete with it.
    let slow_retries = if protocol.splits_files() { "attempt_time_out = \"700 ms\"\n" } else { "" };
    format!("[[clients]]\ntime_out = \"5 s\"\nattempts = 40\n{slow_retries}")
}
