//! How to change a setting in the real system, what that costs, and how to say that its value is assumed.

use crate::configuration::Configuration;
use crate::setting::{Setting, Source};
use crate::system::System;

pub(crate) const SERVER_COUNTS: [&str; 5] = ["standbys", "replicas", "members", "brokers", "nodes"];

/// What the safer value of a setting costs, in a few words.
pub(crate) fn cost(name: &str) -> &'static str {
    match name {
        _ if SERVER_COUNTS.contains(&name) || name == "machines" => "more machines",
        _ if name.ends_with("factor") => "more copies to store",
        "zones" => "slower writes across zones",
        "min.insync.replicas" | "synchronous_mode_strict" | "unclean.leader.election.enable" => "less availability",
        _ if name.starts_with("rpl_semi_sync") && !name.ends_with("enabled") => "less availability",
        "backups" | "archive_mode" | "archive_timeout" => "storage for the backups",
        "wal_level" | "max_wal_senders" | "use_pg_rewind" | "log_bin" => "more WAL traffic",
        "synchronous_standby_names" | "wait" | "write_consistency" | "w" => {
            "slower writes, which go unacknowledged while too few replicas answer"
        }
        "gc_grace_seconds" => {
            "tombstones that stay longer, and a node that is down for longer still brings deleted data back"
        }
        "readConcernLevel" => "reads that show a write only once a majority has it",
        _ => "slower writes",
    }
}

impl Configuration {
    /// The line that gives a setting its value, with whatever else the real system needs for that.
    #[must_use]
    pub fn instruction(&self, name: &str) -> String {
        let line = self.line(name);
        let value = self.text(name);
        match name {
            "archive_mode" if self.flag(name) => format!("{line}  # needs an archive_command"),
            "commitlog_sync" if value != "periodic" => format!("{line}  # remove commitlog_sync_period"),
            "default.replication.factor" => format!("{line} (and reassign existing topics)"),
            // A restart with the new line alone starts from an empty append-only file.
            "appendonly" if self.flag(name) => {
                "CONFIG SET appendonly yes (on each running server; editing only the file loses the data)".to_owned()
            }
            "use_pg_rewind" if self.flag(name) => format!("{line}  # needs wal_log_hints or data checksums"),
            "log.flush.interval.messages" => format!("flush.messages={value}"),
            "w" | "j" => {
                format!("writeConcern: {{ {name}: {} }}", if value == "majority" { "\"majority\"" } else { value })
            }
            "readConcernLevel" => format!("readConcern: {{ level: \"{value}\" }}"),
            "zones" | "machines" => format!("{value} {name}"),
            "acks" => format!("{line} (in the producer)"),
            "wait" => format!("WAIT {value} 1000 (after each write, and check its result)"),
            "write_consistency" => format!("CONSISTENCY {value} (for writes)"),
            "read_consistency" => format!("CONSISTENCY {value} (for reads)"),
            "backups" => format!("{value} backups"),
            name if SERVER_COUNTS.contains(&name) => format!("{value} {name}"),
            _ => line,
        }
    }

    /// Where a change to a setting takes effect, as words that complete "Change it …". Empty if that goes without saying.
    /// `manager` is what writes the servers' files, if anything does.
    #[must_use]
    pub fn place(&self, name: &str, manager: Option<&str>) -> String {
        let is_written_by_it = |setting: &Setting| match setting.source {
            Source::Deployment | Source::Producer | Source::ReplicaSet => false,
            // It needs a plugin first.
            _ if setting.name == "rpl_semi_sync_source_enabled" => false,
            // Only an operator's resource changes these in a running cluster.
            _ if matches!(self.system(), System::Kafka | System::Patroni) => {
                manager.is_some_and(|manager| manager.contains("resource"))
            }
            _ => true,
        };
        match manager.filter(|_| self.system().find(name).is_some_and(is_written_by_it)) {
            Some(manager) => format!("in {manager}"),
            None => self.own_place(name).to_owned(),
        }
    }

    pub(crate) fn own_place(&self, name: &str) -> &'static str {
        let Some(setting) = self.system().find(name) else { return "" };
        match (setting.source, setting.name) {
            (Source::PostgreSql | Source::Patroni, _) if self.system() == System::Patroni => {
                "with `patronictl edit-config`, since Patroni reads bootstrap.dcs only when it creates a cluster"
            }
            (Source::PostgreSql, "wal_level" | "max_wal_senders" | "archive_mode") => {
                "in postgresql.conf on every server, followed by a restart"
            }
            (Source::PostgreSql, _) => "with ALTER SYSTEM on every server, followed by a reload",
            (Source::Broker, "default.replication.factor") => {
                "with `kafka-reassign-partitions.sh` for each existing topic"
            }
            (
                Source::Broker,
                "replica.lag.time.max.ms" | "broker.session.timeout.ms" | "broker.heartbeat.interval.ms",
            ) => "in the properties of every broker and controller, followed by a restart",
            (Source::Broker, _) => {
                "with `kafka-configs.sh --alter --entity-type topics` for each topic, since server.properties doesn't override a topic or a running cluster"
            }
            (Source::Producer, _) => "in every producer",
            // Its instruction says so.
            (_, "appendonly") => "",
            (Source::Redis, _) => "with CONFIG SET and CONFIG REWRITE on every server",
            (Source::Sentinel, _) => "with SENTINEL SET on every Sentinel",
            (Source::Etcd | Source::Cassandra | Source::MongoDb, _) => {
                "in the file of every server, followed by a restart"
            }
            (Source::MySql, "log_bin") => "in my.cnf on every server, followed by a restart",
            (Source::MySql, "rpl_semi_sync_source_enabled") => {
                "with SET PERSIST on whichever server leads, after INSTALL PLUGIN of rpl_semi_sync_source there, and of rpl_semi_sync_replica, enabled, on the replicas"
            }
            (Source::MySql, name) if name.ends_with("enabled") => {
                "with SET GLOBAL and in my.cnf on whichever server leads, once the replicas have enabled it and restarted their IO threads"
            }
            (Source::MySql, _) => "with SET GLOBAL and in my.cnf on every server",
            (Source::ReplicaSet, _) => "with `rs.reconfig()`",
            (_, "w" | "j" | "readConcernLevel") => "in every client's connection string, or with `setDefaultRWConcern`",
            (_, "wait" | "write_consistency" | "read_consistency") => "in the application",
            (_, "replication_factor") => "with ALTER KEYSPACE, followed by `nodetool repair --full`",
            _ => "",
        }
    }

    /// What a setting's present value costs in latency or availability, as a sentence. Empty if it costs neither.
    #[must_use]
    pub fn price(&self, name: &str) -> &'static str {
        const ROUND_TRIP: &str = "Each write also waits for a round trip to a replica.";
        const FLUSH: &str = "Each write waits for a flush to disk.";
        match (name, self.text(name)) {
            ("wait", _) => {
                "Each write also waits for a round trip to a replica, and none is confirmed while too few replicas answer."
            }
            ("synchronous_standby_names" | "write_consistency", _) => {
                "Each write also waits for a round trip to a replica, and none succeeds while too few replicas answer."
            }
            ("w", _) if self.count_of_servers() == 1 => FLUSH,
            ("w", _) => {
                "Each write also waits for a round trip to a secondary, and none succeeds while too few members with data answer."
            }
            ("synchronous_mode" | "acks", _) => ROUND_TRIP,
            ("synchronous_commit", _) if self.standby_names().is_some() || self.flag("synchronous_mode") => ROUND_TRIP,
            (_, "ON") if name.ends_with("enabled") => ROUND_TRIP,
            (
                "synchronous_commit"
                | "fsync"
                | "sync_binlog"
                | "innodb_flush_log_at_trx_commit"
                | "commitlog_sync"
                | "j"
                | "unsafe-no-fsync"
                | "writeConcernMajorityJournalDefault",
                _,
            )
            | ("appendfsync", "always")
            | ("log.flush.interval.messages", "1") => FLUSH,
            ("min.insync.replicas" | "min-replicas-to-write" | "synchronous_mode_strict", _) => {
                "No write succeeds while too few replicas are in sync."
            }
            (_, "4294967295") => "Commits hang while no replica answers.",
            ("unclean.leader.election.enable", _) => {
                "A partition has no leader while none of its in-sync replicas runs."
            }
            ("machines", _) => "Replication takes a round trip between machines.",
            ("zones", _) => "Replication takes a round trip between zones.",
            _ => "",
        }
    }

    /// The version that the answer is for.
    #[must_use]
    pub fn version(&self) -> &str {
        self.changed()
            .into_iter()
            .find(|(name, _)| *name == "version")
            .map_or(self.system().version(), |(_, version)| version)
    }

    fn count_of_servers(&self) -> i64 {
        let replicas = self.number("standbys") + self.number("replicas");
        (1 + replicas)
            .max(self.number("members"))
            .max(self.number("replication_factor") + self.number("default.replication.factor"))
    }

    /// A setting's value as words that complete "This assumes …". None if no answer rests on it more than on the others.
    #[must_use]
    pub fn assumption(&self, name: &str) -> Option<String> {
        let value = self.text(name);
        Some(match (name, value) {
            ("standbys" | "replicas", "0") | ("members", "1") => "one server".to_owned(),
            ("standbys" | "replicas", "1") => format!("one {}", &name[..name.len() - 1]),
            ("sentinels" | "machines", _) if self.count_of_servers() == 1 => return None,
            ("machines", "one") => "one machine for all servers".to_owned(),
            ("machines", _) => "separate machines".to_owned(),
            ("quorum", _) if self.flag("sentinels") => format!("a quorum of {value}"),
            ("unsafe-no-fsync", "false") => "that etcd uses fsync".to_owned(),
            ("sentinels", "0") => "no Sentinel".to_owned(),
            ("sentinels", "1") => "one Sentinel".to_owned(),
            ("sentinels", _) => format!("{value} Sentinels"),
            ("standbys" | "replicas" | "members", _) => format!("{value} {name}"),
            ("arbiters", "0") if self.count_of_servers() > 1 => "no arbiter".to_owned(),
            ("arbiters", "1") => "one arbiter".to_owned(),
            ("arbiters", "2") => "2 arbiters".to_owned(),
            ("backups", "none") => "no backups".to_owned(),
            ("backups", _) => format!("{value} backups"),
            ("acks", _) => format!("acks={value} in the producer"),
            ("replication_factor" | "default.replication.factor", _) => format!("a replication factor of {value}"),
            ("write_consistency", _) => format!("writes at {value}"),
            ("w", "default") => format!("the default write concern (w: {})", self.write_concern()),
            _ => return None,
        })
    }
}
