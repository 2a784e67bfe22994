//! The rules of each system.

use super::{assert_error, assert_gap, assert_note, assert_value, read};

#[test]
fn postgresql_values_are_read_like_the_server_does() {
    for (text, expected) in
        [("010", "8ms"), ("0x1d", "29ms"), ("2.5", "2ms"), ("'1.51min'", "91s"), ("' 5 s ' # c", "5s"), ("400us", "0")]
    {
        assert_value(&[("", &format!("WAL_sender_timeout {text}"))], "wal_sender_timeout", expected);
    }
    for text in ["08", "1.5s", "1S", "1m", "25d", "-1", "+.5", "5 s", "\"5s\"", "'5s", ""] {
        assert_error(&[("", &format!("\nwal_sender_timeout = {text}"))], "pasted text, line 2: ");
    }
    assert_value(&[("", "fsync = bad\nfsync = 'o\\146'")], "fsync", "off");
    assert_error(&[("", "synchronous_commit = of")], "must be off, local, remote_write, on or remote_apply");
    assert_error(&[("", "\nwal_level = minimal")], "line 2: `wal_level` must be");
    assert_error(&[("", "\u{feff}fsync = off")], "byte order mark");
}

#[test]
fn standby_names_follow_postgresqls_grammar() {
    let line = |text| format!("synchronous_standby_names = '{text}'");
    for (text, expected) in
        [("a,b", "FIRST 1 (a, b)"), ("2", "FIRST 1 (2)"), ("any 2(\"pg-2\",\"any\",*)", "ANY 2 (\"pg-2\", \"any\", *)")]
    {
        assert_value(&[("", &line(text))], "synchronous_standby_names", expected);
    }
    for text in ["pg-2", "a,", "a b", "ANY (a)", "ANY 0 (a)", "first", " "] {
        assert_error(&[("", &line(text))], "line 1: `synchronous_standby_names` must be");
    }
    assert_value(&[("", &line("3 (a, b, c, d)"))], "standbys", "4");
}

#[test]
fn includes_apply_in_place_and_alter_system_last() {
    let main = ("postgresql.conf", "fsync = off\ninclude_dir 'conf.d'\nwal_writer_delay = 1s");
    let first = ("conf.d/1.conf", "fsync = off");
    let second = ("2.conf", "fsync = on\nwal_writer_delay = 2s");
    assert_eq!(read(&[second, main, first]).configuration.changed(), [("standbys", "0"), ("wal_writer_delay", "1s")]);
    assert_value(&[("postgresql.auto.conf", "wal_writer_delay = '3s'"), main], "wal_writer_delay", "3s");
    assert_note(&[main], "line 2: `include_dir` names files that were not given");
    assert_error(&[first, second], "2.conf, line 1: `fsync` has another value in conf.d/1.conf, line 1");
    assert_note(&[first, ("b.conf", "fsync = no")], "were merged");
}

#[test]
fn an_archive_needs_a_command_that_stores_wal() {
    for (command, expected) in [
        ("", "off"),
        ("/bin/true", "off"),
        ("cd .", "off"),
        ("cd /a && push %p", "on"),
        ("test ! -f /a/%f && cp %p /a/%f", "off"),
        ("rsync %p b:/a/%f", "on"),
    ] {
        assert_value(&[("", &format!("archive_mode = on\narchive_command = '{command}'"))], "archive_mode", expected);
    }
}

#[test]
fn patroni_takes_each_key_only_from_its_place() {
    let local = (
        "patroni.yml",
        "bootstrap:\n  dcs:\n    synchronous_mode: true\npostgresql:\n  parameters:\n    synchronous_commit: local",
    );
    let dynamic = ("shown", "ttl: 40\npostgresql:\n  parameters:\n    synchronous_commit: 'on'");
    assert_value(&[local], "synchronous_mode", "on");
    assert_eq!(
        read(&[local, dynamic]).configuration.changed(),
        [("ttl", "40"), ("synchronous_commit", "local"), ("standbys", "1")]
    );
    assert_value(&[local, ("postgresql.conf", "synchronous_commit = on")], "synchronous_commit", "local");
    assert_value(&[("postgresql.auto.conf", "synchronous_commit = off"), local], "synchronous_commit", "off");
    for text in [
        "scope: a\nsynchronous_mode: true",
        "bootstrap:\n  synchronous_mode: true",
        "postgresql:\n  synchronous_mode: true",
    ] {
        assert_value(&[("", text)], "synchronous_mode", "off");
        assert_note(&[("", text)], "line 2: `synchronous_mode` has no effect");
    }
    assert_eq!(
        read(&[("", "{\"ttl\": 5}")]).configuration.changed(),
        [("ttl", "20"), ("loop_wait", "1"), ("retry_timeout", "9"), ("standbys", "1")]
    );
    assert_note(&[("", "tags:\n  nosync: true")], "`nosync` is not simulated");
    assert_error(&[("", "ttl: 30\nstandby_cluster:\n  host: a")], "line 3: a standby cluster");
}

#[test]
fn yaml_merges_and_replaces_keys() {
    assert_value(&[("", "\u{feff}a: &a {ttl: 40}\nbootstrap:\n  dcs:\n    <<: *a")], "ttl", "40");
    assert_value(&[("", "a: &a {ttl: 40}\nbootstrap:\n  dcs:\n    ttl: 50\n    <<: *a")], "ttl", "50");
    assert_value(&[("", "bootstrap: {dcs: {ttl: 40}}\nbootstrap: {}")], "ttl", "30");
    assert_error(&[("", "ttl: 40\n---\nttl: 50")], "one YAML document");
    assert_error(&[("", "apiVersion: v1\nspec:\n  postgresql: {}")], "Kubernetes");
}

#[test]
fn kafka_takes_each_key_only_from_its_program() {
    let broker = ("server.properties", "! c\\\nmin.insync.\\\n  replicas : \\u0032 \nreplication.factor=3\nacks=0");
    assert_eq!(read(&[broker]).configuration.changed(), [("min.insync.replicas", "2")]);
    assert_note(&[broker], "line 4: `replication.factor` has no effect");
    assert_value(&[("topic.properties", "min.insync.replicas=1"), broker], "min.insync.replicas", "1");
    assert_value(&[("producer.properties", "min.insync.replicas=2")], "min.insync.replicas", "1");
    assert_value(&[("application.properties", "spring.kafka.producer.acks=1")], "acks", "1");
    assert_value(&[("", "\u{feff}min.insync.replicas=2")], "min.insync.replicas", "1");
    assert_error(&[("", "acks=1 # fast")], "`acks` must be 0, 1 or all");
    assert_error(&[("", "acks=1\nenable.idempotence=true")], "line 2: `enable.idempotence` needs acks=all");
}

#[test]
fn redis_checks_every_line_and_adds_up_save_points() {
    assert_value(&[("", "save 1 2\nsave \"\"\nsave 3 4\nSAVE 5 6")], "save", "3 4 5 6");
    assert_value(&[("", "include a\nsave 1 2\nsave 3 4")], "save", "3 4");
    assert_value(&[("", "min-slaves-to-write \"\\x31\"")], "min-replicas-to-write", "1");
    for text in [
        "appendonly on\nappendonly yes",
        "appendonly yes # c",
        "appendonly=yes",
        "save 0 1",
        "min-replicas-to-write 01",
    ] {
        assert_error(&[("redis.conf", text)], "redis.conf, line 1: ");
    }
}

#[test]
fn sentinel_is_read_for_its_first_master() {
    let text = "sentinel monitor a h 1 2\nsentinel monitor b h 2 1\nsentinel down-after-milliseconds a 5000\n\
                sentinel down-after-milliseconds b 9\nsentinel known-replica a h 3\nappendonly yes";
    assert_eq!(
        read(&[("sentinel.conf", text)]).configuration.changed(),
        [("replicas", "1"), ("down-after-milliseconds", "5000")]
    );
    assert_error(&[("", "sentinel monitor a h 1 2\nsentinel failover-timeout b 9")], "line 2: no `sentinel monitor`");
}

#[test]
fn etcd_counts_members_and_checks_its_timers() {
    assert_value(&[("", "initial-cluster: a=http://x,a=http://y,b=http://z")], "members", "2");
    assert_error(&[("", "\nheartbeat-interval: 300")], "line 2: `election-timeout` must be at least 5 ×");
    assert_error(&[("", "pre-vote: 'true'")], "without quotes");
}

#[test]
fn cassandra_takes_old_names_and_checks_the_sync_mode() {
    assert_value(&[("", "commitlog_sync_period_in_ms: 2000")], "commitlog_sync_period", "2s");
    assert_error(&[("", "commitlog_sync_period: 2000")], "followed by ms");
    assert_error(
        &[("", "max_hint_window: 1h\nmax_hint_window_in_ms: 5")],
        "line 2: `max_hint_window` is set under both",
    );
    assert_error(&[("", "commitlog_sync: batch\ncommitlog_sync_period: 10s")], "line 2: remove");
}

#[test]
fn a_described_topic_overrides_the_broker() {
    let broker = ("server.properties", "default.replication.factor=3\nmin.insync.replicas=2");
    let topic = "Topic: a\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: cleanup.policy=compact,delete,min.insync.replicas=1\n\
                 \tTopic: a\tPartition: 0\tLeader: 1\n";
    assert_value(&[broker, ("out.txt", topic)], "min.insync.replicas", "1");
    assert_value(&[broker, ("out.txt", topic)], "default.replication.factor", "2");
    assert_value(&[("", topic)], "default.replication.factor", "2");
    assert_value(
        &[("", &(topic.to_owned() + &topic.replace("Factor: 2", "Factor: 1")))],
        "default.replication.factor",
        "1",
    );
}

#[test]
fn etcd_is_alone_without_an_initial_cluster() {
    assert_value(&[("etcd.yml", "pre-vote: true")], "members", "1");
    assert_value(&[("etcd.conf", "ETCD_NAME=a\nETCD_INITIAL_CLUSTER=\"a=http://x,b=http://y\"")], "members", "2");
    assert_gap(&[("etcd.yml", "discovery-srv: example.org")], "line 1: Discovery decides");
    let list =
        "8e9e, started, a, http://a:2380, http://a:2379, false\n91bc, started, b, http://b:2380, http://b:2379, true";
    assert_value(&[("etcd.yml", "initial-cluster: a=http://x,b=http://y,c=http://z"), ("out", list)], "members", "1");
}

#[test]
fn a_file_without_a_sign_of_replication_is_one_server() {
    for (name, text, assumptions) in [
        ("postgresql.conf", "wal_level = replica\nmax_wal_senders = 10", "PostgreSQL 18; one server; no backups"),
        (
            "postgresql.conf",
            "primary_conninfo = 'host=a'",
            "PostgreSQL 18; one standby; no backups; separate machines; manual failover",
        ),
        ("redis.conf", "appendonly yes", "Redis 8; one server; no backups"),
        ("redis.conf", "replicaof a 1", "Redis 8; one replica; no backups; no Sentinel; separate machines"),
        ("my.cnf", "[mysqld]\nserver-id=1\nlog-bin=binlog", "MySQL 9; one server; no backups"),
        (
            "mongod.conf",
            "storage:\n  dbPath: /a",
            "MongoDB 8; the default write concern (w: 1); one server; no backups",
        ),
        (
            "cassandra.yaml",
            "commitlog_sync: batch",
            "Cassandra 5; a replication factor of 1; writes at ONE; no backups",
        ),
    ] {
        assert_eq!(read(&[(name, text)]).assumptions().join("; "), assumptions);
    }
}

#[test]
fn what_was_not_read_is_a_gap_until_its_setting_is_given() {
    assert_gap(&[("postgresql.conf", "# nothing\n")], "It is empty");
    assert_gap(&[("postgresql.conf", "include_dir 'conf.d'")], "line 1: `include_dir`");
    assert_gap(&[("postgresql.conf", "wal_keep_segments = 8")], "line 1: `wal_keep_segments` stops PostgreSQL 18");
    assert_gap(&[("mongod.conf", "replication:\n  replSetName: a")], "line 2: An arbiter");
    assert_eq!(read(&[("postgresql.conf", "shared_buffers = 1GB")]).gaps, []);
    let mut reading = read(&[(
        "",
        "spring.kafka.producer.retries=3\nspring.cloud.stream.kafka.binder.requiredAcks=1\napp.callbacks=2",
    )]);
    assert!(matches!(&reading.gaps[..], [gap] if gap.note.contains("line 2: This looks like `acks`")), "{reading:?}");
    reading.set("acks", "1").unwrap();
    assert!(reading.gaps.is_empty() && !reading.assumed.contains(&"acks"));
}

#[test]
fn kafka_knows_which_file_and_which_prefix_decides() {
    let broker = ("server.properties", "process.roles=broker\ndefault.replication.factor=3");
    let controller = ("controller.properties", "process.roles=controller\ndefault.replication.factor=2");
    assert_gap(&[broker], "the controllers' file decides `default.replication.factor`");
    assert_value(&[broker, controller], "default.replication.factor", "2");
    assert_value(&[("", "spring.kafka.producer.acks=1\nspring.kafka.properties.acks=all")], "acks", "1");
    assert_value(&[("", "producer.override.acks=1\nproducer.acks=all")], "acks", "1");
    assert_value(
        &[broker, ("a", "application.id=a\nbootstrap.servers=b\nreplication.factor=1")],
        "default.replication.factor",
        "1",
    );
    let topic = "Topic: a\tReplicationFactor: 3\tConfigs:\n\tTopic: a\tPartition: 0\tReplicas: 1,2,3\n\tTopic: a\tPartition: 1\tReplicas: 2\tIsr: 2";
    assert_value(&[("", topic)], "default.replication.factor", "1");
    assert_value(&[("", "zookeeper.connect=a")], "version", "3");
    assert_gap(
        &[("", "process.roles=broker,controller\ncontroller.quorum.voters=1@a:1\ndefault.replication.factor=3")],
        "line 2: With fewer than three",
    );
    assert_error(&[("", "acks=all\nmax.in.flight.requests.per.connection=6")], "line 2: `max.in.flight");
}

#[test]
fn files_that_fit_mysql_and_mariadb_need_their_system_if_the_answers_differ() {
    let logging = "[mysqld]\nlog_bin = log\n";
    assert_gap(&[("my.cnf", logging)], "they fit MariaDB too");
    let map = "apiVersion: v1\nkind: ConfigMap\ndata:\n  my.cnf: |\n    [mysqld]\n    log_bin = log\n";
    assert_gap(&[("map.yaml", map)], "they fit MariaDB too");
    assert_eq!(crate::read_files(&[("my.cnf", logging)], Some(crate::System::MySql)).unwrap().gaps, []);
    for more in ["sync_binlog = 1", "gtid_mode = ON", "rpl_semi_sync_source_timeout = 5"] {
        assert_eq!(read(&[("my.cnf", &format!("{logging}{more}"))]).gaps, [], "{more}");
    }
    let mut single = read(&[("my.cnf", "[mysqld]\ninnodb_flush_log_at_trx_commit = 1")]);
    assert_eq!(single.gaps, []);
    for (name, value, is_unclear) in
        [("replicas", "2", true), ("sync_binlog", "1", false), ("rpl_semi_sync_source_enabled", "ON", false)]
    {
        single.set(name, value).unwrap();
        assert_eq!(single.may_hide_a_loss(), is_unclear, "{name}");
    }
}

#[test]
fn a_feature_that_can_lose_more_is_a_gap() {
    assert_gap(&[("my.cnf", "[mysqld]\nsync_binlog = 1\nbinlog_do_db = shop")], "line 3: Filters");
    assert_gap(&[("cassandra.yaml", "commitlog_disk_access_mode: direct")], "line 1: Direct I/O");
}

#[test]
fn mysql_reads_only_the_servers_groups_and_refuses_other_ways_to_replicate() {
    let text = "[client]\nsync_binlog=5\n[mysqld]\nloose-rpl-semi-sync-master-enabled # on\ninnodb_flush_log_at_trx_commit = '2'";
    let changed = [("rpl_semi_sync_source_enabled", "ON"), ("innodb_flush_log_at_trx_commit", "2"), ("replicas", "1")];
    assert_eq!(read(&[("", text)]).configuration.changed(), changed);
    assert_note(&[("", text)], "line 2: `sync_binlog` has no effect");
    assert_value(&[("", "[mysqld]\nskip-log-bin")], "log_bin", "OFF");
    assert_value(&[("", "[mariadb]\nlog_bin=a")], "sync_binlog", "0");
    let main = ("my.cnf", "[mysqld]\nsync_binlog=1\n!includedir /etc/mysql/conf.d");
    assert_gap(&[main], "line 3: This includes");
    assert_value(&[("fast.cnf", "[mysqld]\nsync_binlog=0"), main], "sync_binlog", "0");
    assert_error(&[("my.cnf", "[galera]\nwsrep_on=ON")], "line 2: this is Galera");
    assert_error(&[("my.cnf", "loose-group_replication_group_name=a")], "line 1: this is Group Replication");
}
