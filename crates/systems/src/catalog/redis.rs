//! The settings of Redis 8 and Sentinel.

use super::{BACKUPS, INT, MACHINES, ZONES, millis, number, seconds};
use crate::setting::Source::{Deployment, Redis, Sentinel};
use crate::setting::{Kind, Setting};

pub(crate) const SETTINGS: &[Setting] = &[
    Redis.flag("appendonly", false).about("Whether writes are logged to the append-only file.").main(),
    Redis
        .setting("appendfsync", Kind::Choice, "everysec", &["always", "everysec", "no"])
        .about("When the append-only file is flushed to disk.").approximated("With no, the operating system flushes after 35 s. With everysec, a slow real disk can lose more than a second.")
        .main(),
    Redis
        .setting("min-replicas-to-write", number(0, INT), "0", &["0", "1", "2"])
        .aliases(&["min-slaves-to-write"])
        .about("The fewest connected replicas with which the master accepts writes.")
        .main(),
    Deployment.setting("replicas", number(0, 8), "2", &["0", "1", "2", "3"]).about("The number of replicas.").main(),
    BACKUPS,
    Deployment
        .setting("sentinels", number(0, 7), "3", &["0", "1", "3", "5"])
        .about("The number of Sentinels, or 0 for manual failover."),
    Deployment
        .setting("wait", number(0, 8), "0", &["0", "1", "2"])
        .about("The number of replicas that the application awaits with WAIT after each write.").approximated("A write that WAIT does not confirm within a second counts as not acknowledged."),
    Redis
        .setting("save", Kind::SavePoints, "3600 1 300 100 60 10000", &["", "3600 1 300 100 60 10000", "60 1"])
        .about("When a snapshot is written, as pairs of seconds and changes.")
        .approximated("Only a save point that one change triggers limits the loss, since the others depend on the load."),
    Redis
        .setting("min-replicas-max-lag", seconds(0, INT), "10", &["2", "10"])
        .aliases(&["min-slaves-max-lag"])
        .about("How many seconds a silent replica still counts for min-replicas-to-write."),
    Sentinel
        .setting("quorum", number(1, INT), "2", &["1", "2", "3"])
        .about("How many Sentinels must agree that the master is down."),
    Sentinel
        .setting("down-after-milliseconds", millis(1, INT), "30000", &["5000", "30000"])
        .about("How long the master must be silent before a Sentinel considers it down."),
    Sentinel
        .setting("failover-timeout", millis(1, INT), "180000", &["10000", "180000"])
        .about("How long a failover may take before it is abandoned.")
        .ignored("A failed failover is retried at once."),
    Redis
        .setting("replica-priority", number(0, INT), "100", &["0", "10", "100"])
        .aliases(&["slave-priority"])
        .about("Sentinel promotes the replica with the lowest priority above 0.")
        .ignored("All replicas have the same priority. A real priority can promote a stale replica."),
    Redis
        .flag("no-appendfsync-on-rewrite", false)
        .about("Whether flushing pauses during a snapshot or rewrite.")
        .approximated("With yes, a rewrite is assumed to be running all the time."),
    Redis
        .setting("repl-timeout", seconds(1, INT), "60", &["10", "60"])
        .about("How many seconds a silent replication link stays open.")
        .ignored("Replicas reconnect as soon as the network allows."),
    MACHINES,
    ZONES,
];
