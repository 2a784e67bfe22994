//! Keys that bear on replication, but whose values are neither checked nor kept.

use super::names::Names;
use crate::system::System;

/// Keys that are ignored for the same reason.
struct Group {
    keys: Names<'static>,
    reason: &'static str,
}

pub(super) struct IgnoredKey {
    pub name: &'static str,
    pub reason: &'static str,
}

const TOPOLOGY: &str = "Every replica is assumed to connect directly to the primary.";
const SPEED: &str = "It affects speed, which is not simulated in this detail.";
const READS: &str = "Clients read from the primary.";
const RETENTION: &str = "A replica can always catch up, and disks never fill.";
const FLUSH: &str = "A flush is assumed to reach the disk.";
const PLACEMENT: &str = "Each replica is assumed to be in a zone of its own, in one datacenter.";

pub(super) const BEFORE_POSTGRESQL_18: Names =
    Names("wal_keep_segments standby_mode trigger_file promote_trigger_file vacuum_defer_cleanup_age");

pub(super) const BEFORE_KAFKA_4: Names = Names(
    "zookeeper.connect zookeeper.session.timeout.ms inter.broker.protocol.version log.message.format.version \
     message.format.version log.message.downconversion.enable message.downconversion.enable \
     log.message.timestamp.difference.max.ms message.timestamp.difference.max.ms",
);

const POSTGRESQL: &[Group] = &[
    Group { keys: Names("primary_conninfo"), reason: TOPOLOGY },
    Group { keys: Names("archive_command archive_library"), reason: "Archiving is assumed to work if this is set." },
    Group {
        keys: Names(
            "restore_command archive_cleanup_command recovery_end_command recovery_target recovery_target_time \
             recovery_target_timeline recovery_target_action recovery_target_lsn recovery_target_name recovery_target_xid \
             recovery_target_inclusive",
        ),
        reason: "A restore is assumed to work.",
    },
    Group {
        keys: Names(
            "primary_slot_name max_replication_slots wal_keep_size max_slot_wal_keep_size idle_replication_slot_timeout \
             wal_receiver_create_temp_slot",
        ),
        reason: RETENTION,
    },
    Group { keys: BEFORE_POSTGRESQL_18, reason: "It belongs to an older version. PostgreSQL 18 rejects it." },
    Group { keys: Names("hot_standby_feedback max_standby_archive_delay max_standby_streaming_delay"), reason: READS },
    Group {
        keys: Names(
            "commit_delay commit_siblings wal_writer_flush_after wal_compression wal_buffers checkpoint_timeout max_wal_size \
             wal_receiver_status_interval wal_retrieve_retry_interval",
        ),
        reason: SPEED,
    },
    Group { keys: Names("wal_sync_method data_sync_retry"), reason: FLUSH },
    Group { keys: Names("wal_log_hints"), reason: "The prerequisites of pg_rewind are not checked." },
    Group { keys: Names("restart_after_crash"), reason: "The scenario decides when a server restarts." },
    Group {
        keys: Names(
            "synchronized_standby_slots sync_replication_slots max_logical_replication_workers track_commit_timestamp \
             max_sync_workers_per_subscription max_parallel_apply_workers_per_subscription max_active_replication_origins",
        ),
        reason: "Logical replication is not simulated.",
    },
];

const PATRONI: &[Group] = &[
    Group {
        keys: Names("nofailover nosync failover_priority sync_priority maximum_lag_on_syncnode check_timeline"),
        reason: "Every standby is assumed to be eligible, with the same priority.",
    },
    Group { keys: Names("replicatefrom nostream clonefrom"), reason: TOPOLOGY },
    Group { keys: Names("noloadbalance"), reason: READS },
    Group { keys: Names("use_slots slots member_slots_ttl"), reason: RETENTION },
    Group {
        keys: Names("watchdog primary_stop_timeout master_stop_timeout pre_promote"),
        reason: "Patroni is assumed to demote the primary in time.",
    },
    Group {
        keys: Names("remove_data_directory_on_rewind_failure remove_data_directory_on_diverged_timelines"),
        reason: "Only use_pg_rewind decides whether a diverged server rejoins.",
    },
    Group { keys: Names("pause"), reason: "Automatic failover is assumed to be on." },
    Group { keys: Names("citus"), reason: "Citus is not simulated." },
];

const KAFKA: &[Group] = &[
    Group {
        keys: Names(
            "offsets.topic.replication.factor transaction.state.log.replication.factor transaction.state.log.min.isr \
             share.coordinator.state.topic.replication.factor share.coordinator.state.topic.min.isr transactional.id",
        ),
        reason: "Consumer offsets and transactions are not simulated.",
    },
    Group {
        keys: Names(
            "log.retention.hours log.retention.minutes log.retention.ms log.retention.bytes retention.ms retention.bytes \
             log.cleanup.policy cleanup.policy",
        ),
        reason: "Records are never deleted by retention or compaction.",
    },
    Group {
        keys: Names("controller.quorum.voters controller.quorum.bootstrap.servers process.roles"),
        reason: "The controllers are assumed to run on machines of their own.",
    },
    Group { keys: BEFORE_KAFKA_4, reason: "It belongs to a version before 4." },
    Group { keys: Names("broker.rack replica.selector.class"), reason: PLACEMENT },
    Group { keys: Names("num.partitions"), reason: "One partition is simulated." },
    Group {
        keys: Names("auto.leader.rebalance.enable controlled.shutdown.enable"),
        reason: "A leader changes only after a failure.",
    },
    Group {
        keys: Names(
            "num.replica.fetchers replica.fetch.wait.max.ms replica.fetch.max.bytes replica.socket.timeout.ms linger.ms \
             batch.size retry.backoff.ms max.in.flight.requests.per.connection log.flush.scheduler.interval.ms",
        ),
        reason: SPEED,
    },
];

const REDIS: &[Group] = &[
    Group { keys: Names("replicaof slaveof"), reason: TOPOLOGY },
    Group {
        keys: Names("replica-serve-stale-data slave-serve-stale-data replica-read-only slave-read-only"),
        reason: "Clients use only the master.",
    },
    Group { keys: Names("repl-backlog-size repl-backlog-ttl stop-writes-on-bgsave-error"), reason: RETENTION },
    Group {
        keys: Names(
            "repl-diskless-sync repl-diskless-sync-delay repl-diskless-sync-max-replicas repl-diskless-load \
             repl-disable-tcp-nodelay repl-ping-replica-period repl-ping-slave-period parallel-syncs aof-use-rdb-preamble",
        ),
        reason: SPEED,
    },
    Group { keys: Names("aof-load-truncated"), reason: "A partly written append-only file is assumed to load." },
    Group {
        keys: Names("maxmemory-policy"),
        reason: "Eviction is not simulated. Any policy but noeviction can delete acknowledged writes.",
    },
    Group {
        keys: Names("master-reboot-down-after-period"),
        reason: "Sentinel is assumed not to notice a quick restart.",
    },
    Group {
        keys: Names(
            "cluster-enabled cluster-node-timeout cluster-replica-validity-factor cluster-replica-no-failover \
             cluster-require-full-coverage",
        ),
        reason: "Redis Cluster is not simulated.",
    },
];

const ETCD: &[Group] = &[
    Group { keys: Names("snapshot-count quota-backend-bytes max-wals max-snapshots"), reason: RETENTION },
    Group {
        keys: Names("force-new-cluster"),
        reason: "A restart keeps the membership. With true, a real member drops all others at each start.",
    },
    Group { keys: Names("strict-reconfig-check initial-cluster-state"), reason: "The membership is fixed." },
    Group { keys: Names("discovery discovery-srv"), reason: "Discovery doesn't tell the number of members." },
    Group { keys: Names("initial-election-tick-advance"), reason: SPEED },
];

const CASSANDRA: &[Group] = &[
    Group {
        keys: Names(
            "commitlog_sync_group_window commitlog_sync_batch_window periodic_commitlog_sync_lag_block trickle_fsync \
             hinted_handoff_throttle hinted_handoff_throttle_in_kb max_hints_delivery_threads",
        ),
        reason: SPEED,
    },
    Group {
        keys: Names("commitlog_compression commitlog_disk_access_mode"),
        reason: "Unsynced writes are assumed to be lost with the process.",
    },
    Group { keys: Names("hints_flush_period"), reason: "Hints are stored like other writes." },
    Group { keys: Names("endpoint_snitch num_tokens hinted_handoff_disabled_datacenters"), reason: PLACEMENT },
    Group {
        keys: Names("default_keyspace_rf allocate_tokens_for_local_replication_factor"),
        reason: "Set replication_factor to that of your keyspace.",
    },
    Group {
        keys: Names("disk_failure_policy commit_failure_policy phi_convict_threshold"),
        reason: "Failure detection is simplified.",
    },
    Group {
        keys: Names("incremental_backups auto_snapshot snapshot_before_compaction"),
        reason: "Local snapshots don't count as backups.",
    },
];

const MYSQL: &[Group] = &[
    Group {
        keys: Names(
            "relay_log log_replica_updates log_slave_updates report_host read_only super_read_only server_id gtid_mode \
             rpl_semi_sync_replica_enabled rpl_semi_sync_slave_enabled",
        ),
        reason: "Every replica is assumed to be set up, and to connect directly to the primary.",
    },
    Group {
        keys: Names(
            "binlog_do_db binlog_ignore_db replicate_do_db replicate_ignore_db replicate_do_table replicate_ignore_table \
             replicate_wild_do_table replicate_wild_ignore_table replica_skip_errors slave_skip_errors",
        ),
        reason: "Every commit is assumed to be replicated and applied.",
    },
    Group {
        keys: Names("plugin_load plugin_load_add"),
        reason: "It only shows whether the plugins for semi-synchronous replication are loaded.",
    },
    Group {
        keys: Names("sync_relay_log relay_log_recovery"),
        reason: "A replica is assumed to keep what it has received, unless it loses power.",
    },
    Group { keys: Names("binlog_expire_logs_seconds expire_logs_days"), reason: RETENTION },
    Group { keys: Names("innodb_flush_method innodb_doublewrite"), reason: FLUSH },
    Group { keys: Names("innodb_flush_log_at_timeout"), reason: "The log is assumed to be flushed every second." },
    Group { keys: Names("default_storage_engine"), reason: "All tables are assumed to use InnoDB." },
    Group {
        keys: Names("wsrep_on wsrep_provider group_replication_group_name"),
        reason: "Galera and Group Replication are not simulated.",
    },
];

pub(super) fn find(system: System, key: &str) -> Option<IgnoredKey> {
    let tables: &[&[Group]] = match system {
        System::PostgreSql => &[POSTGRESQL],
        System::Patroni => &[PATRONI, POSTGRESQL],
        System::Kafka => &[KAFKA],
        System::Redis => &[REDIS],
        System::Etcd => &[ETCD],
        System::Cassandra => &[CASSANDRA],
        System::MySql | System::MariaDb => &[MYSQL],
        System::MongoDb => &[],
    };
    tables
        .iter()
        .copied()
        .flatten()
        .find_map(|group| Some(IgnoredKey { name: group.keys.find(key)?, reason: group.reason }))
}
