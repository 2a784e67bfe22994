//! The settings of etcd 3.4.

use super::{BACKUPS, MACHINES, ZONES, millis, number};
use crate::setting::Source::{Deployment, Etcd};
use crate::setting::{Kind, Setting};

pub(crate) const SETTINGS: &[Setting] = &[
    Deployment
        .setting("members", number(1, 9), "3", &["1", "2", "3", "5", "7"])
        .about("The number of voting members.")
        .main(),
    Etcd.setting("election-timeout", millis(1, 50_000), "1000", &["500", "1000", "5000"])
        .about("How many milliseconds a follower waits for the leader before it starts an election.")
        .main(),
    Etcd.flag("unsafe-no-fsync", false)
        .about("Whether the log is acknowledged without a flush to disk.")
        .approximated("The operating system flushes after 35 s. A real power cut can also corrupt the database.")
        .main(),
    BACKUPS,
    Etcd.setting("heartbeat-interval", millis(1, 10_000), "100", &["50", "100", "200"])
        .about("The interval between the leader's heartbeats, in milliseconds."),
    Etcd.flag("pre-vote", false).about("Whether a member checks that it could win before it starts an election."),
    Deployment
        .setting("consistency", Kind::Choice, "linearizable", &["linearizable", "serializable"])
        .about("Whether a read is confirmed by a majority or answered by one member."),
    MACHINES,
    ZONES,
];
