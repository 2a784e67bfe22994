//! The settings of MySQL 9, which are also those of 8.0 and 8.4, and of MariaDB 11.

use super::{BACKUPS, MACHINES, ZONES, millis, number};
use crate::setting::Source::{Deployment, MySql};
use crate::setting::{Kind, Setting};

const UNSIGNED: i64 = u32::MAX as i64;

const REPLICAS: Setting =
    Deployment.setting("replicas", number(0, 8), "2", &["0", "1", "2", "3"]).about("The number of replicas.").main();

const fn enabled(name: &'static str, aliases: &'static [&'static str]) -> Setting {
    MySql.flag(name, false).aliases(aliases).about("Whether a commit waits until a replica has received it.").main()
        .approximated("Semi-synchronous replication is assumed to be enabled on the replicas too. Otherwise every wait times out.")
}

const fn timeout(name: &'static str, aliases: &'static [&'static str]) -> Setting {
    MySql
        .setting(name, millis(0, UNSIGNED), "10000", &["1000", "10000", "4294967295"])
        .aliases(aliases)
        .about("How many milliseconds a commit waits before replication silently becomes asynchronous.")
        .main()
}

const fn wait_point(name: &'static str, aliases: &'static [&'static str], default: &'static str) -> Setting {
    MySql
        .setting(name, Kind::Choice, default, &["AFTER_SYNC", "AFTER_COMMIT"])
        .aliases(aliases)
        .about("With AFTER_COMMIT, other sessions see a commit before any replica has it.")
}

const fn wait_without_replicas(name: &'static str, aliases: &'static [&'static str]) -> Setting {
    MySql
        .flag(name, true)
        .aliases(aliases)
        .about("Whether commits wait for the timeout when too few replicas are connected.")
        .approximated("With OFF, a commit waits for at most a minute, which is when a silent replica is disconnected.")
}

const fn sync_binlog(default: &'static str) -> Setting {
    MySql
        .setting("sync_binlog", number(0, UNSIGNED), default, &["0", "1", "1000"])
        .about("After how many commits the binary log is flushed to disk, or 0 to leave that to the operating system.")
        .approximated(
            "With any value but 1, a power cut counts as losing the commits that the binary log lacks, up to 35 s.",
        )
        .main()
}

const fn flush_log(max: i64) -> Setting {
    MySql
        .setting("innodb_flush_log_at_trx_commit", number(0, max), "1", &["0", "1", "2"])
        .about("With 1, each commit is flushed to disk. 2 leaves it to the operating system for a second, and 0 to the process.")
        .main()
}

const fn log_bin(default: bool) -> Setting {
    MySql
        .flag("log_bin", default)
        .about("Whether the binary log is written, which replicas need.")
        .approximated("Restores from archived binary logs are not simulated.")
}

pub(crate) const MYSQL: [Setting; 12] = [
    enabled("rpl_semi_sync_source_enabled", &["rpl_semi_sync_master_enabled"]),
    timeout("rpl_semi_sync_source_timeout", &["rpl_semi_sync_master_timeout"]),
    flush_log(2),
    sync_binlog("1"),
    REPLICAS,
    BACKUPS,
    wait_point("rpl_semi_sync_source_wait_point", &["rpl_semi_sync_master_wait_point"], "AFTER_SYNC"),
    MySql
        .setting("rpl_semi_sync_source_wait_for_replica_count", number(1, 65_535), "1", &["1", "2"])
        .aliases(&["rpl_semi_sync_master_wait_for_slave_count"])
        .about("How many replicas a commit waits for."),
    wait_without_replicas("rpl_semi_sync_source_wait_no_replica", &["rpl_semi_sync_master_wait_no_slave"]),
    log_bin(true),
    MACHINES,
    ZONES,
];

pub(crate) const MARIADB: [Setting; 11] = [
    enabled("rpl_semi_sync_master_enabled", &[]),
    timeout("rpl_semi_sync_master_timeout", &[]),
    flush_log(3),
    sync_binlog("0"),
    REPLICAS,
    BACKUPS,
    wait_point("rpl_semi_sync_master_wait_point", &[], "AFTER_COMMIT"),
    wait_without_replicas("rpl_semi_sync_master_wait_no_slave", &[]),
    log_bin(false),
    MACHINES,
    ZONES,
];
