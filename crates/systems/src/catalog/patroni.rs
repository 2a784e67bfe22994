//! The settings of Patroni 4, followed by those of PostgreSQL.

use super::{INT, LONG, number, postgresql, seconds};
use crate::setting::Source::Patroni;
use crate::setting::{Kind, Setting};

const OWN: &[Setting] = &[
    Patroni
        .setting("synchronous_mode", Kind::Choice, "off", &["off", "on", "quorum"])
        .about("Whether commits wait for standbys, so that only those are promoted.")
        .approximated("The mode quorum is simulated as on, with the same number of synchronous standbys.")
        .main(),
    Patroni
        .flag("synchronous_mode_strict", false)
        .about("Whether commits block when no synchronous standby is left.")
        .approximated("Commits are refused, whereas real ones wait.")
        .main(),
    Patroni
        .setting("synchronous_node_count", number(1, INT), "1", &["1", "2"])
        .about("The number of synchronous standbys."),
    Patroni
        .setting("ttl", seconds(20, INT), "30", &["20", "30", "60"])
        .about("The lifetime of the leader lock, in seconds."),
    Patroni
        .setting("loop_wait", seconds(1, INT), "10", &["2", "5", "10"])
        .about("The interval between renewals of the leader lock, in seconds."),
    Patroni
        .setting("retry_timeout", seconds(3, INT), "10", &["3", "5", "10"])
        .about("How many seconds the primary tries to reach the DCS before it demotes itself."),
    Patroni
        .setting("maximum_lag_on_failover", number(-1, LONG), "1048576", &["0", "1048576"])
        .about("How many bytes a standby may lag and still be promoted.")
        .ignored("The simulated writes are small, so any standby may be promoted."),
    Patroni
        .flag("failsafe_mode", false)
        .about("Whether the primary continues without the DCS while it reaches all members.")
        .ignored("The primary always demotes itself when it loses the DCS."),
    Patroni
        .setting("primary_start_timeout", seconds(0, INT), "300", &["0", "300"])
        .aliases(&["master_start_timeout"])
        .about("How many seconds a crashed primary may take to recover before a failover.")
        .approximated("Above 0, a primary resumes if it restarts before its leader lock expires."),
    Patroni.flag("use_pg_rewind", false).about("Whether a diverged server discards its own commits and rejoins."),
];

const COUNT: usize = OWN.len() + postgresql::SETTINGS.len();

pub(crate) const SETTINGS: [Setting; COUNT] = {
    let mut all = [OWN[0]; COUNT];
    let mut index = 0;
    while index < COUNT {
        all[index] = if index < OWN.len() { OWN[index] } else { postgresql::SETTINGS[index - OWN.len()] };
        if matches!(all[index].kind, Kind::StandbyNames) {
            all[index].is_main = false;
            all[index].about = "The standbys that a commit waits for while synchronous_mode is off.";
        }
        index += 1;
    }
    all
};
