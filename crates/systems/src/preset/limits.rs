//! What each preset leaves out, and how it was checked.

use super::Preset;
use crate::configuration::Configuration;
use crate::setting::Support;
use crate::system::System;

const AGAINST_SERVERS: &str = "Compared with real servers. Backups, and what a power cut does to unsynced data, were checked against documentation only.";
const AGAINST_DOCUMENTATION: &str = "Checked against documentation only.";

/// A limit of the model, and whether it applies to the configuration.
#[derive(Clone, Copy)]
struct Limit {
    applies: bool,
    sentence: &'static str,
}

impl Limit {
    fn always(sentence: &'static str) -> Self {
        Self { applies: true, sentence }
    }

    fn when(applies: bool, sentence: &'static str) -> Self {
        Self { applies, sentence }
    }
}

pub(super) fn described(configuration: &Configuration, mut preset: Preset) -> Preset {
    let system = configuration.system();
    let mut limits = match system {
        System::PostgreSql => postgresql(configuration, &mut preset),
        System::Patroni => [postgresql(configuration, &mut preset), patroni(configuration, &mut preset)].concat(),
        System::Kafka => kafka(configuration),
        System::Redis => redis(configuration, &mut preset),
        System::Etcd => etcd(configuration),
        System::Cassandra => cassandra(configuration),
        System::MySql | System::MariaDb => mysql(configuration, &mut preset),
        System::MongoDb => mongodb(configuration),
    };
    limits.extend([
        Limit::when(
            preset.is_failover_manual && preset.servers.len() > 1,
            "A replaced primary that restarts takes no writes. A real one does, until it is reconfigured.",
        ),
        Limit::when(
            !preset.backups.is_empty(),
            "Backups keep receiving data during a network partition, so real ones may have less.",
        ),
    ]);
    let changed = configuration.changed().into_iter().filter_map(|(name, _)| system.setting(name));
    limits.extend(changed.map(|setting| Limit::when(setting.support == Support::Ignored, setting.reason)));
    preset.left_out = limits.into_iter().filter(|limit| limit.applies).map(|limit| limit.sentence).collect();
    let was_run = !matches!(system, System::Kafka | System::Cassandra);
    preset.checked = if was_run { AGAINST_SERVERS } else { AGAINST_DOCUMENTATION };
    preset
}

fn postgresql(configuration: &Configuration, preset: &mut Preset) -> Vec<Limit> {
    if configuration.flag("synchronous_mode") || configuration.standby_names().is_some() {
        preset.failover_caveat =
            "A real commit whose wait for a standby is cancelled reports success, and can be lost here.";
    }
    vec![
        Limit::always("A commit whose wait for a standby is cancelled reports success, and a failover can lose it."),
        Limit::always("Crash recovery takes no time, and a standby with an empty disk is rebuilt without an operator."),
        Limit::when(
            configuration.flag("standbys"),
            "A frozen standby later receives all that was sent to it. A real one keeps only about 4 MB in its socket's buffers, and loses the rest with the primary.",
        ),
        Limit::when(
            configuration.flag("standbys"),
            "A standby that falls behind the WAL that the primary keeps gets a full copy by itself. A real one never follows again, unless it has a replication slot or a WAL archive.",
        ),
    ]
}

fn patroni(configuration: &Configuration, preset: &mut Preset) -> Vec<Limit> {
    if !configuration.flag("synchronous_mode") && configuration.number("maximum_lag_on_failover") > 0 {
        preset.lag_caveat = "Real Patroni promotes no standby that lags by more than maximum_lag_on_failover. Writes then stop until the primary returns or you intervene.";
    }
    vec![
        Limit::when(
            configuration.flag("synchronous_mode_strict") && !configuration.flag("use_pg_rewind"),
            "Without use_pg_rewind, nobody rebuilds a server that has diverged in a failover. If all have, commits block.",
        ),
        Limit::always(
            "A primary always stops before its leader lock expires. Without a watchdog, a frozen or killed Patroni can leave two primaries.",
        ),
        Limit::always("The DCS is one node, and the tags of members have no effect."),
    ]
}

fn kafka(configuration: &Configuration) -> Vec<Limit> {
    vec![
        Limit::when(
            configuration.text("acks") == "0",
            "With acks=0 the simulated producer still sees which records fail. A real one loses them without an error.",
        ),
        Limit::always(
            "Only the replicas of one partition are simulated, without consumers, transactions or retention.",
        ),
        Limit::when(
            configuration.caps_min_in_sync()
                && configuration.count("min.insync.replicas") > configuration.count("default.replication.factor"),
            "Before 3.7, Kafka refuses every write with acks=all, because min.insync.replicas is above the replication factor.",
        ),
        Limit::always("The controller quorum is one node, on a machine of its own."),
        Limit::when(
            configuration.has_eligible_leaders(),
            "Eligible leader replicas are on, as in new clusters since Kafka 4.1.",
        ),
    ]
}

fn redis(configuration: &Configuration, preset: &mut Preset) -> Vec<Limit> {
    let is_watched = !preset.is_failover_manual;
    let sentinels = configuration.count("sentinels");
    if is_watched && configuration.sentinels_needed(sentinels) == sentinels {
        preset.outage_caveat = "A failover needs every Sentinel. If one runs on the master's machine, no replica is promoted, and writes stop until that Sentinel is back.";
    }
    let has_choice = is_watched && configuration.count("replicas") > 1;
    if has_choice {
        preset.failover_caveat =
            "If the replicas differ in replica-priority, Sentinel can promote one that lacks a write.";
    }
    vec![
        Limit::when(
            configuration.flag("wait"),
            "A write counts as acknowledged only if WAIT returns enough replicas within a second.",
        ),
        Limit::when(
            !is_watched && configuration.flag("sentinels"),
            "There are fewer Sentinels than their quorum, so they never start a failover.",
        ),
        Limit::when(
            has_choice && configuration.number("replica-priority") == 100,
            "All replicas have the same replica-priority. Different ones can promote a stale replica.",
        ),
        Limit::when(
            is_watched,
            "The Sentinels run on machines of their own, and demote an old master as soon as they reach it. Real ones take seconds longer.",
        ),
        Limit::always("Eviction, expiry, rewrites of the append-only file and Redis Cluster are not simulated."),
    ]
}

fn etcd(configuration: &Configuration) -> Vec<Limit> {
    vec![
        Limit::when(
            configuration.flag("unsafe-no-fsync"),
            "Without fsync, a power cut can also corrupt a member's whole database.",
        ),
        Limit::when(
            configuration.count("members") == 1,
            "This holds from 3.4.21 and 3.5.5 on. Before, a single member could acknowledge a write before saving it.",
        ),
        Limit::when(!configuration.flag("pre-vote"), "From 3.5 on, pre-vote is on by default."),
        Limit::always(
            "A member with an empty disk rejoins by itself. In etcd, an operator must remove it and add it again.",
        ),
        Limit::always(
            "Leases, watches and the storage quota are not simulated, and a retried write is applied only once.",
        ),
    ]
}

fn cassandra(configuration: &Configuration) -> Vec<Limit> {
    vec![
        Limit::when(
            configuration.text("commitlog_sync") == "periodic",
            "A crash of the process loses all unsynced writes. With a memory-mapped commit log, a real one loses only the latest.",
        ),
        Limit::always(
            "Only the replicas of one token range in one datacenter are simulated, and one of them coordinates each request.",
        ),
        Limit::always("Nobody runs nodetool repair, and a node with an empty disk returns without streaming its data."),
        Limit::always("The keyspace has durable_writes on. Without it, a crash loses whole memtables."),
        Limit::always(
            "The coordinator sets a write's timestamp. Most drivers set it themselves, so a late request can't win.",
        ),
        Limit::always("Clients don't learn that a node is down, so a request to it waits for a timeout."),
    ]
}

fn mysql(configuration: &Configuration, preset: &mut Preset) -> Vec<Limit> {
    if configuration.flag("rpl_semi_sync_master_enabled") {
        preset.failover_caveat = if configuration.system() == System::MariaDb {
            "This holds only if the promoted replica first applies all of its relay log, which it discards when it restarts. A commit whose wait is killed reports success, and can be lost."
        } else {
            "This holds only if the promoted replica first applies all of its relay log."
        };
    }
    vec![
        Limit::always(
            "All tables use InnoDB. Crash recovery takes no time, and a replica with an empty disk is rebuilt without an operator.",
        ),
        Limit::always(
            "Group Replication, Galera and tools for automatic failover, such as Orchestrator, are not simulated.",
        ),
    ]
}

fn mongodb(configuration: &Configuration) -> Vec<Limit> {
    let is_alone = configuration.count("members") + configuration.count("arbiters") == 1;
    vec![
        Limit::when(
            is_alone,
            "One member counts as a server without a replica set, whose default is w: 1. A replica set of one has w: majority.",
        ),
        Limit::when(
            !is_alone,
            "A write that is rolled back counts as lost, although MongoDB saves its documents in a rollback file.",
        ),
        Limit::when(
            !is_alone,
            "All members have the same priority, and none is hidden or delayed. A primary steps down only when it is cut off.",
        ),
        Limit::when(
            !is_alone
                && configuration.text("readConcernLevel") == "majority"
                && configuration.write_concern() != "majority",
            "Read concern majority is simulated only for writes that wait for a majority. Reads see other writes at once, as with local.",
        ),
        Limit::always(
            "A default from setDefaultRWConcern, or a driver's own, replaces the implicit one. Sharding is not simulated.",
        ),
    ]
}
