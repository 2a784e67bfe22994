//! Keys that bear on replication, but whose values are neither checked nor kept.

use crate::system::System;

/// Keys separated by spaces, and the reason for ignoring them.
type Table = &'static [(&'static str, &'static str)];

const TOPOLOGY: &str = "Every replica is assumed to connect directly to the primary.";
const SPEED: &str = "It affects speed, which is not simulated in this detail.";
const READS: &str = "Clients read from the primary.";
const RETENTION: &str = "A replica can always catch up, and disks never fill.";
const FLUSH: &str = "A flush is assumed to reach the disk.";
const PLACEMENT: &str = "Each replica is assumed to be in a zone of its own, in one datacenter.";

pub(super) const BEFORE_POSTGRESQL_18: &str =
    "wal_keep_segments standby_mode trigger_file promote_trigger_file vacuum_defer_cleanup_age";

pub(super) const BEFORE_KAFKA_4: &str =
    "zookeeper.connect zookeeper.session.timeout.ms inter.broker.protocol.version log.message.format.version";

const POSTGRESQL: Table = &[
    ("primary_conninfo", TOPOLOGY),
    ("archive_command archive_library", "Archiving is assumed to work if this is set."),
    (
        "restore_command archive_cleanup_command recovery_end_command recovery_target recovery_target_time \
      recovery_target_timeline recovery_target_action recovery_target_lsn recovery_target_name recovery_target_xid \
      recovery_target_inclusive",
        "A restore is assumed to work.",
    ),
    (
        "primary_slot_name max_replication_slots wal_keep_size max_slot_wal_keep_size idle_replication_slot_timeout \
      wal_receiver_create_temp_slot",
        RETENTION,
    ),
    (BEFORE_POSTGRESQL_18, "It belongs to an older version. PostgreSQL 18 rejects it."),
    ("hot_standby_feedback max_standby_archive_delay max_standby_streaming_delay", READS),
    (
        "commit_delay commit_siblings wal_writer_flush_after wal_compression wal_buffers checkpoint_timeout max_wal_size \
      wal_receiver_status_interval wal_retrieve_retry_interval",
        SPEED,
    ),
    ("wal_sync_method data_sync_retry", FLUSH),
    ("wal_log_hints", "The prerequisites of pg_rewind are not checked."),
    ("restart_after_crash", "The scenario decides when a server restarts."),
    (
        "synchronized_standby_slots sync_replication_slots max_logical_replication_workers track_commit_timestamp \
      max_sync_workers_per_subscription max_parallel_apply_workers_per_subscription max_active_replication_origins",
        "Logical replication is not simulated.",
    ),
];

const PATRONI: Table = &[
    (
        "nofailover nosync failover_priority sync_priority maximum_lag_on_syncnode check_timeline",
        "Every standby is assumed to be eligible, with the same priority.",
    ),
    ("replicatefrom nostream clonefrom", TOPOLOGY),
    ("noloadbalance", READS),
    ("use_slots slots member_slots_ttl", RETENTION),
    (
        "watchdog primary_stop_timeout master_stop_timeout pre_promote",
        "Patroni is assumed to demote the primary in time.",
    ),
    (
        "remove_data_directory_on_rewind_failure remove_data_directory_on_diverged_timelines",
        "Only use_pg_rewind decides whether a diverged server rejoins.",
    ),
    ("pause", "Automatic failover is assumed to be on."),
    ("citus", "Citus is not simulated."),
];

const KAFKA: Table = &[
    (
        "offsets.topic.replication.factor transaction.state.log.replication.factor transaction.state.log.min.isr \
      share.coordinator.state.topic.replication.factor share.coordinator.state.topic.min.isr transactional.id",
        "Consumer offsets and transactions are not simulated.",
    ),
    (
        "log.retention.hours log.retention.minutes log.retention.ms log.retention.bytes retention.ms retention.bytes \
      log.cleanup.policy cleanup.policy",
        "Records are never deleted by retention or compaction.",
    ),
    (
        "controller.quorum.voters controller.quorum.bootstrap.servers process.roles",
        "The controllers are assumed to run on machines of their own.",
    ),
    (BEFORE_KAFKA_4, "It belongs to a version before 4."),
    ("broker.rack replica.selector.class", PLACEMENT),
    ("num.partitions", "One partition is simulated."),
    ("auto.leader.rebalance.enable controlled.shutdown.enable", "A leader changes only after a failure."),
    (
        "num.replica.fetchers replica.fetch.wait.max.ms replica.fetch.max.bytes replica.socket.timeout.ms linger.ms \
      batch.size retry.backoff.ms max.in.flight.requests.per.connection log.flush.scheduler.interval.ms",
        SPEED,
    ),
];

const REDIS: Table = &[
    ("replicaof slaveof", TOPOLOGY),
    (
        "replica-serve-stale-data slave-serve-stale-data replica-read-only slave-read-only",
        "Clients use only the master.",
    ),
    ("repl-backlog-size repl-backlog-ttl stop-writes-on-bgsave-error", RETENTION),
    (
        "repl-diskless-sync repl-diskless-sync-delay repl-diskless-sync-max-replicas repl-diskless-load \
      repl-disable-tcp-nodelay repl-ping-replica-period repl-ping-slave-period parallel-syncs aof-use-rdb-preamble",
        SPEED,
    ),
    ("aof-load-truncated", "A partly written append-only file is assumed to load."),
    ("maxmemory-policy", "Eviction is not simulated. Any policy but noeviction can delete acknowledged writes."),
    ("master-reboot-down-after-period", "Sentinel is assumed not to notice a quick restart."),
    (
        "cluster-enabled cluster-node-timeout cluster-replica-validity-factor cluster-replica-no-failover \
      cluster-require-full-coverage",
        "Redis Cluster is not simulated.",
    ),
];

const ETCD: Table = &[
    ("snapshot-count quota-backend-bytes max-wals max-snapshots", RETENTION),
    ("force-new-cluster", "A restart keeps the membership. With true, a real member drops all others at each start."),
    ("strict-reconfig-check initial-cluster-state", "The membership is fixed."),
    ("discovery discovery-srv", "Discovery doesn't tell the number of members."),
    ("initial-election-tick-advance", SPEED),
];

const CASSANDRA: Table = &[
    (
        "commitlog_sync_group_window commitlog_sync_batch_window periodic_commitlog_sync_lag_block trickle_fsync \
      hinted_handoff_throttle hinted_handoff_throttle_in_kb max_hints_delivery_threads",
        SPEED,
    ),
    ("commitlog_compression commitlog_disk_access_mode", "Unsynced writes are assumed to be lost with the process."),
    ("hints_flush_period", "Hints are stored like other writes."),
    ("endpoint_snitch num_tokens hinted_handoff_disabled_datacenters", PLACEMENT),
    (
        "default_keyspace_rf allocate_tokens_for_local_replication_factor",
        "Set replication_factor to that of your keyspace.",
    ),
    ("disk_failure_policy commit_failure_policy phi_convict_threshold", "Failure detection is simplified."),
    ("incremental_backups auto_snapshot snapshot_before_compaction", "Local snapshots don't count as backups."),
];

const MYSQL: Table = &[
    (
        "relay_log log_replica_updates log_slave_updates report_host read_only super_read_only server_id gtid_mode \
      rpl_semi_sync_replica_enabled rpl_semi_sync_slave_enabled",
        "Every replica is assumed to be set up, and to connect directly to the primary.",
    ),
    (
        "binlog_do_db binlog_ignore_db replicate_do_db replicate_ignore_db replicate_do_table replicate_ignore_table \
      replicate_wild_do_table replicate_wild_ignore_table replica_skip_errors slave_skip_errors",
        "Every commit is assumed to be replicated and applied.",
    ),
    ("plugin_load plugin_load_add", "It only shows whether the plugins for semi-synchronous replication are loaded."),
    ("sync_relay_log relay_log_recovery", "A replica is assumed to keep what it has received, unless it loses power."),
    ("binlog_expire_logs_seconds expire_logs_days", RETENTION),
    ("innodb_flush_method innodb_doublewrite", FLUSH),
    ("innodb_flush_log_at_timeout", "The log is assumed to be flushed every second."),
    ("default_storage_engine", "All tables are assumed to use InnoDB."),
    ("wsrep_on wsrep_provider group_replication_group_name", "Galera and Group Replication are not simulated."),
];

/// Finds a key among keys that are separated by spaces.
pub(super) fn among(keys: &'static str, key: &str) -> Option<&'static str> {
    keys.split(' ').find(|known| *known == key)
}

/// The key, and the reason for ignoring it.
pub(super) fn find(system: System, key: &str) -> Option<(&'static str, &'static str)> {
    let tables: &[Table] = match system {
        System::PostgreSql => &[POSTGRESQL],
        System::Patroni => &[PATRONI, POSTGRESQL],
        System::Kafka => &[KAFKA],
        System::Redis => &[REDIS],
        System::Etcd => &[ETCD],
        System::Cassandra => &[CASSANDRA],
        System::MySql | System::MariaDb => &[MYSQL],
        System::MongoDb => &[],
    };
    tables.iter().copied().flatten().find_map(|(keys, reason)| Some((among(keys, key)?, *reason)))
}
