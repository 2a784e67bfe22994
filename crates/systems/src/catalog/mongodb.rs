//! The settings of MongoDB 8.

use super::{BACKUPS, INT, MACHINES, ZONES, millis, number};
use crate::setting::Source::{Deployment, MongoDb, ReplicaSet};
use crate::setting::{Kind, Setting};

pub(crate) const SETTINGS: &[Setting] = &[
    Deployment
        .setting("w", Kind::Choice, "default", &["default", "0", "1", "2", "3", "majority"])
        .about("How many members must have a write. The default is majority, but 1 if an arbiter is needed for a majority after a failure.")
        .main(),
    Deployment
        .setting("members", number(1, 7), "3", &["1", "2", "3", "5"])
        .about("The number of voting members that hold data.")
        .main(),
    Deployment
        .setting("arbiters", number(0, 2), "0", &["0", "1"])
        .about("The number of members that vote and hold no data.")
        .main(),
    Deployment
        .setting("j", Kind::Choice, "default", &["default", "false", "true"])
        .about("Whether a write waits for the journal on disk. By default, only one with w: majority does.")
        .main(),
    Deployment
        .setting("readConcernLevel", Kind::Choice, "local", &["local", "majority"])
        .about("With local, a read can return a write that is later rolled back. With majority, it returns only what a majority has. That is simulated only with w: majority."),
    BACKUPS,
    ReplicaSet
        .flag("writeConcernMajorityJournalDefault", true)
        .about("Whether w: majority waits for the journal unless j says otherwise."),
    ReplicaSet
        .setting("electionTimeoutMillis", millis(1, INT), "10000", &["2000", "10000"])
        .about("How long the primary must be silent before an election, and how long it leads without a majority."),
    MongoDb
        .setting("commitIntervalMs", millis(1, 500), "100", &["10", "100", "500"])
        .about("The longest time between two flushes of the journal, in milliseconds."),
    Deployment
        .setting("version", Kind::Choice, "5", &["4", "5"])
        .about("The version: 4 stands for any before 5.0, where the default is always w: 1, and 5 for any later one."),
    MACHINES,
    ZONES,
];
