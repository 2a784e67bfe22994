//! The settings of each system.

pub(crate) mod cassandra;
pub(crate) mod etcd;
pub(crate) mod kafka;
pub(crate) mod mongodb;
pub(crate) mod mysql;
pub(crate) mod patroni;
pub(crate) mod postgresql;
pub(crate) mod redis;

use crate::setting::{Kind, Setting, Source};

/// The largest `int` of C and Java.
const INT: i64 = i32::MAX as i64;
const LONG: i64 = i64::MAX;

const BACKUPS: Setting = Source::Deployment
    .setting("backups", Kind::Choice, "none", &["none", "hourly", "nightly", "weekly"])
    .about("How often a full backup is taken and stored off-site.")
    .main();

const ZONES: Setting = Source::Deployment
    .setting("zones", number(1, 3), "3", &["1", "2", "3"])
    .about("The number of zones that the servers, and whatever elects their leader, are spread over.")
    .approximated("It only decides what the loss of a zone destroys.");

const MACHINES: Setting = Source::Deployment
    .setting("machines", Kind::Choice, "separate", &["separate", "one"])
    .about("Whether each server has a machine of its own, or all share one, as the containers of a Compose file do.")
    .approximated("It only decides what the loss of a machine destroys.");

/// Copies the settings without `about` and `reason`.
pub(crate) const fn undescribed<const COUNT: usize>(settings: &[Setting]) -> [Setting; COUNT] {
    let mut all = [ZONES; COUNT];
    let mut index = 0;
    while index < COUNT {
        all[index] = Setting { about: "", reason: "", ..settings[index] };
        index += 1;
    }
    all
}

const fn number(min: i64, max: i64) -> Kind {
    Kind::Number { min, max }
}

const fn millis(min: i64, max: i64) -> Kind {
    Kind::Duration { unit: 1_000, min, max }
}

const fn seconds(min: i64, max: i64) -> Kind {
    Kind::Duration { unit: 1_000_000, min, max }
}
