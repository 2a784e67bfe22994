//! The settings of Cassandra 5.

use super::{BACKUPS, INT, LONG, MACHINES, ZONES, millis, number, seconds};
use crate::setting::Source::{Cassandra, Deployment};
use crate::setting::{Kind, Setting};

pub(crate) const SETTINGS: &[Setting] = &[
    Deployment
        .setting("replication_factor", number(1, 9), "3", &["1", "2", "3", "5"])
        .about("The number of replicas of each row in the keyspace.")
        .main(),
    Deployment
        .setting("write_consistency", Kind::Choice, "ONE", &["ANY", "ONE", "TWO", "THREE", "QUORUM", "ALL"])
        .about("How many replicas must acknowledge a write.")
        .approximated("ANY counts as ONE, although a real write may then exist only as a hint.")
        .main(),
    Deployment
        .setting("read_consistency", Kind::Choice, "ONE", &["ONE", "TWO", "THREE", "QUORUM", "ALL"])
        .about("How many replicas must answer a read.")
        .main(),
    Cassandra
        .setting("commitlog_sync", Kind::Choice, "periodic", &["periodic", "group", "batch"])
        .about("Whether the commit log is flushed at intervals or before each acknowledgement.")
        .main(),
    BACKUPS,
    Deployment
        .setting("nodes", number(1, 9), "3", &["1", "3", "5", "6"])
        .about("The number of nodes.")
        .approximated("It only limits the replication factor, since one token range is simulated."),
    Cassandra
        .setting("commitlog_sync_period", millis(1, INT - 1), "10s", &["1s", "10s"])
        .about("The interval between periodic flushes of the commit log."),
    Cassandra
        .flag("hinted_handoff_enabled", true)
        .about("Whether a coordinator stores writes for replicas that are down."),
    Cassandra
        .setting("max_hint_window", millis(0, INT - 1), "3h", &["10m", "3h", "1d"])
        .about("How long hints are stored for a node that is down.")
        .approximated("Hints expire at this age, whereas Cassandra stops storing new ones."),
    Cassandra
        .setting("write_request_timeout", millis(0, LONG - 1), "2s", &["2s", "10s"])
        .about("How long a coordinator waits for the replicas of a write."),
    Cassandra
        .setting("read_request_timeout", millis(0, LONG - 1), "5s", &["5s", "10s"])
        .about("How long a coordinator waits for the replicas of a read.")
        .ignored("Reads have the same timeout as writes."),
    Deployment
        .setting("read_repair", Kind::Choice, "BLOCKING", &["BLOCKING", "NONE"])
        .about("Whether a read of the table repairs stale replicas before it answers."),
    Deployment
        .setting("gc_grace_seconds", seconds(0, INT), "864000", &["0", "3600", "864000"])
        .about("How long the table keeps tombstones.")
        .approximated("A tombstone is removed at this age, without waiting for a compaction."),
    MACHINES,
    ZONES,
];
