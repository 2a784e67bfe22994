//! States that the recordings of real servers in `tests/databases/asked/` lack.

use super::{assert_error, assert_gap, assert_value, read};
use crate::files::{FaultKind, Origin};

fn postgresql(names: &str, rows: &[&str]) -> String {
    let head = "name|setting|source\nserver_version|16.2 (Debian)|\nfsync|on|\nfull_page_writes|on|\nsynchronous_commit|on|\nin recovery|false|";
    format!("{head}\nsynchronous_standby_names|{names}|\n{}\n({} rows)", rows.join("\n"), 6 + rows.len())
}

const STANDBY: &str = "standby|streaming quorum 0 10.0.0.2|a";

#[test]
fn postgresql_counts_only_what_can_take_over_and_the_weakest_commit() {
    let status = postgresql(
        "ANY 1 (*)",
        &[STANDBY, "receiver|streaming async 0 10.0.0.3|b", "override|synchronous_commit=local|"],
    );
    let mut reading = read(&[("", &status)]);
    assert_eq!(
        reading.configuration.changed(),
        [("synchronous_commit", "local"), ("synchronous_standby_names", "ANY 1 (*)"), ("standbys", "1")]
    );
    assert_eq!(
        (reading.observed_version.as_deref(), reading.differences.len(), reading.gaps.len()),
        (Some("16.2"), 1, 0)
    );
    reading.set("backups", "nightly").unwrap();
    assert_eq!(
        ["standbys", "backups", "machines"].map(|name| reading.origin(name)),
        [Origin::Observed, Origin::Given, Origin::Assumed]
    );
    assert_eq!(reading.assumptions(), ["separate machines", "manual failover"]);
    for (archiver, mode) in [("true|wal-g", "on"), ("false|wal-g", "off"), ("true|", "off")] {
        assert_value(
            &[("", &postgresql("", &["archive_mode|on|", &format!("archiver|{archiver}")]))],
            "archive_mode",
            mode,
        );
    }
}

#[test]
fn no_check_passes_on_a_status_that_is_stalled_hidden_or_cut_short() {
    for (names, rows, expected) in [
        ("ANY 2 (*)", &[STANDBY][..], "present state"),
        ("", &["standby|streaming async 40 10.0.0.2|a"], "present state"),
        ("", &["hanging commits|1|"], "present state"),
        ("", &["unlogged tables|1|"], "a crash empties"),
        ("", &["receiver||a"], "pg_monitor"),
        ("*", &[STANDBY, "receiver|streaming sync 0 10.0.0.3|b"], "no standby that could be promoted"),
        ("", &[STANDBY, STANDBY], "the same address"),
    ] {
        assert_gap(&[("", &postgresql(names, rows))], expected);
    }
    let whole = postgresql("", &[STANDBY]);
    assert_gap(&[("", whole.rsplit_once('\n').unwrap().0)], "incomplete");
    assert_error(&[("", &whole.replace("recovery|false", "recovery|true"))], "run the command on the primary");
    assert_error(&[("a", &whole), ("b", &whole)], "a second server's status");
}

#[test]
fn a_status_settles_the_settings_of_a_compose_file_but_not_its_storage() {
    let compose = ("compose.yml", "services:\n  db: {image: postgres, command: /start.sh}");
    let reading = read(&[compose, ("status", &postgresql("", &[STANDBY]))]);
    assert_eq!(reading.configuration.changed(), [("standbys", "1"), ("machines", "one")]);
    assert!(matches!(&reading.gaps[..], [gap] if gap.note.contains("No lasting volume")), "{:?}", reading.gaps);
}

#[test]
fn kafka_is_judged_by_the_replicas_that_are_in_sync() {
    let status = |in_sync: &str, level: u8| {
        format!(
            "Topic: a\tTopicId: x\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2\n\
             \tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: {in_sync}\tElr: \tLastKnownElr: \n\
             Feature: eligible.leader.replicas.version\tSupportedMinVersion: 0\tSupportedMaxVersion: 1\tFinalizedVersionLevel: {level}\tEpoch: 9\n\
             Feature: metadata.version\tSupportedMinVersion: 3.3-IV3\tSupportedMaxVersion: 4.1-IV1\tFinalizedVersionLevel: 4.1-IV1\tEpoch: 9\n"
        )
    };
    let reading = read(&[("", &status("1,2", 0))]);
    assert_eq!(
        reading.configuration.changed(),
        [("default.replication.factor", "2"), ("min.insync.replicas", "2"), ("version", "3")]
    );
    assert_eq!(
        (reading.observed_version.as_deref(), reading.differences.len(), reading.gaps.len()),
        (Some("4.1"), 1, 0)
    );
    assert_value(&[("", &status("1,2,3", 1))], "version", "4.1");
    assert_gap(&[("", &status("1", 1))], "present state");
}

#[test]
fn cassandra_is_judged_by_its_weakest_keyspace() {
    let status = "Datacenter: dc1\n--  Address   Load  Tokens\nUN  10.0.0.1  1 MiB  16\nUN  10.0.0.2  1 MiB  16\n\n name                  | value\n---+---\n \
        commitlog_sync | periodic\n commitlog_sync_period |  10000ms\n\n(2 rows)\n\n keyspace_name | durable_writes | replication\n---+---+---\n \
        system_auth | True | {'class': 'SimpleStrategy', 'replication_factor': '1'}\n shop | True | {'class': 'NetworkTopologyStrategy', 'dc1': '2'}\n\n \
        release_version\n-----\n 5.0.2\n";
    let reading = read(&[("", status)]);
    assert_eq!(reading.configuration.changed(), [("replication_factor", "2"), ("nodes", "2")]);
    assert_eq!((reading.observed_version.as_deref(), reading.gaps.len()), (Some("5.0.2"), 0));
    assert_gap(&[("", &status.replace("UN  10.0.0.2", "DN  10.0.0.2"))], "present state");
    assert_gap(&[("", &status.replace("shop | True", "shop | False"))], "no durable writes");
    let without_quorum = read(&[("", &status.replace("'dc1': '2'", "'dc1': '5'"))]);
    assert_eq!(without_quorum.fault_kind(), Some(FaultKind::RefusedWrites));
}

#[test]
fn redis_passes_only_if_it_takes_writes_and_keeps_its_settings_after_a_restart() {
    let status = |more: &str| {
        format!(
            "appendonly\nyes\nappendfsync\nalways\nno-appendfsync-on-rewrite\nno\nsave\n\nmin-replicas-to-write\n0\n\
             redis_version:8.0.1\nredis_mode:standalone\nrole:master\n{more}cluster_enabled:0\n"
        )
    };
    assert_eq!(read(&[("", &status("")), ("redis.conf", "appendonly yes\nappendfsync always")]).gaps, []);
    assert_gap(&[("", &status("")), ("redis.conf", "appendfsync always")], "`appendonly` is weaker");
    assert_gap(&[("", &status("used_memory:9\nmaxmemory:8\nmaxmemory_policy:noeviction\n"))], "present state");
    assert_gap(&[("", &status("aof_rewrite_in_progress:1\naof_last_rewrite_time_sec:-1\n"))], "may not be complete");
    assert_error(&[("", "\n")], "check that the command can connect");
}

#[test]
fn a_standby_counts_only_if_it_has_reached_the_earlier_position_and_replies() {
    let status =
        |names, rows: &[&str]| format!("name|bytes|pg_sleep\nwal position|900|\n(1 row)\n{}", postgresql(names, rows));
    let current = "standby|streaming async 0 10.0.0.2 900 8|a";
    let reading = read(&[("", &status("", &[current]))]);
    assert!(reading.gaps.is_empty() && reading.unknown_lag.is_none(), "{reading:?}");
    for stale in ["standby|streaming async 0 10.0.0.3 899 0|b", "standby|streaming async  10.0.0.3 900 45|b"] {
        assert_gap(&[("", &status("", &[stale]))], "present state");
        assert_value(&[("", &status("", &[current, stale]))], "standbys", "1");
    }
    let awaited = "standby|streaming quorum 0 10.0.0.2 900 0|a";
    let slow = "standby|streaming quorum 0 10.0.0.3 899 0|b";
    let frozen = "standby|streaming quorum 0 10.0.0.3 899 9|b";
    assert_eq!(read(&[("", &status("ANY 2 (*)", &[awaited, slow]))]).gaps, []);
    assert_gap(&[("", &status("ANY 2 (*)", &[awaited, frozen]))], "present state");
}

#[test]
fn a_secondary_counts_only_if_it_has_reached_the_earlier_position_and_replies() {
    let status = |behind: i32, silent: i32| {
        format!(
            r#"{{"mongodVersion":"8.3.7","engine":"wiredTiger","primary":"a","up":["a","b","c"],
            "lag":[{{"host":"b","behindMs":{behind},"silentMs":9}},{{"host":"c","behindMs":0,"silentMs":{silent}}}],
            "config":{{"members":[{{"host":"a"}},{{"host":"b"}},{{"host":"c"}}]}}}}"#
        )
    };
    let reading = read(&[("", &status(-900, 1_900))]);
    assert!(reading.differences.is_empty() && reading.unknown_lag.is_none(), "{reading:?}");
    assert_value(&[("", &status(35_000, 9))], "members", "2");
    assert_gap(&[("", &status(35_000, 8_000))], "present state");
}

#[test]
fn a_replica_of_redis_that_replies_can_still_lag() {
    let info = |replica: u32, master: u32| {
        format!("role:master\nslave0:ip=10.0.0.2,state=online,offset={replica},lag=0\nmaster_repl_offset:{master}\n")
    };
    let status = |earlier: &str, later: &str| {
        read(&[("", &format!("{earlier}redis_version:8.8.0\nredis_mode:standalone\n{later}"))])
    };
    let busy = status(&info(400, 500), &info(600, 700));
    assert!(busy.differences.is_empty() && busy.unknown_lag.is_none(), "{busy:?}");
    assert_eq!(busy.configuration.text("replicas"), "1");
    assert!(status(&info(100, 500), &info(200, 700)).differences[0].contains("Every replica lags"));
    let also_failing = status(&info(100, 500), &(info(200, 700) + "aof_last_write_status:err\n"));
    assert_eq!(also_failing.fault_kind(), Some(FaultKind::DiskError));
    assert!(status("", &info(600, 700)).unknown_lag.is_some());
    let mut measured = status("", &info(700, 700));
    assert!(measured.unknown_lag.is_none());
    measured.set("replicas", "3").unwrap();
    assert!(measured.unknown_lag.is_some(), "the added replicas were not measured");
}
