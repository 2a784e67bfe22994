//! How to change a setting in the real system, and how to say that its value is assumed.

use crate::configuration::Configuration;
use crate::manager::Manager;
use crate::setting::{Setting, Source};
use crate::system::System;

pub(crate) const SERVER_COUNTS: [&str; 5] = ["standbys", "replicas", "members", "brokers", "nodes"];
pub(crate) const REPLICATION_FACTORS: [&str; 2] = ["default.replication.factor", "replication_factor"];

/// Whether the setting turns on the semi-synchronous replication of MySQL or MariaDB.
pub(crate) fn enables_semi_sync(name: &str) -> bool {
    matches!(name, "rpl_semi_sync_source_enabled" | "rpl_semi_sync_master_enabled")
}

/// How to give a setting its value.
pub(crate) struct Instruction {
    pub line: String,
    pub remark: Option<Remark>,
}

/// What else the real system needs.
pub(crate) enum Remark {
    /// It can be pasted into the file together with the line.
    Comment(&'static str),
    /// It follows in parentheses.
    Aside(&'static str),
}

impl Configuration {
    /// The line that gives a setting its value, with whatever else the real system needs for that.
    #[must_use]
    pub fn instruction(&self, name: &str) -> String {
        let Instruction { line, remark } = self.instruction_parts(name);
        match remark {
            Some(Remark::Comment(text)) => format!("{line}  # {text}"),
            Some(Remark::Aside(text)) => format!("{line} ({text})"),
            None => line,
        }
    }

    /// The [instruction](Self::instruction) without any prose, so that it can be shown as code.
    #[doc(hidden)]
    #[must_use]
    pub fn instruction_code(&self, name: &str) -> String {
        match self.instruction_parts(name) {
            Instruction { line, remark: Some(Remark::Aside(_)) } => line,
            _ => self.instruction(name),
        }
    }

    pub(crate) fn instruction_parts(&self, name: &str) -> Instruction {
        let value = self.text(name);
        let line = match name {
            // A restart with the new line alone starts from an empty append-only file.
            "appendonly" if self.flag(name) => "CONFIG SET appendonly yes".to_owned(),
            "log.flush.interval.messages" => format!("flush.messages={value}"),
            "w" if value == "majority" => "writeConcern: { w: \"majority\" }".to_owned(),
            "w" | "j" => format!("writeConcern: {{ {name}: {value} }}"),
            "readConcernLevel" => format!("readConcern: {{ level: \"{value}\" }}"),
            "wait" => format!("WAIT {value} 1000"),
            "write_consistency" | "read_consistency" => format!("CONSISTENCY {value}"),
            "zones" | "machines" | "backups" => format!("{value} {name}"),
            _ if SERVER_COUNTS.contains(&name) => format!("{value} {name}"),
            _ => self.line(name),
        };
        Instruction { line, remark: self.remark(name) }
    }

    fn remark(&self, name: &str) -> Option<Remark> {
        Some(match name {
            "archive_mode" if self.flag(name) => Remark::Comment("needs an archive_command"),
            "commitlog_sync" if self.text(name) != "periodic" => Remark::Comment("remove commitlog_sync_period"),
            "use_pg_rewind" if self.flag(name) => Remark::Comment("needs wal_log_hints or data checksums"),
            "default.replication.factor" => Remark::Aside("and reassign existing topics"),
            "appendonly" if self.flag(name) => {
                Remark::Aside("on each running server; editing only the file loses the data")
            }
            "acks" => Remark::Aside("in the producer"),
            "wait" => Remark::Aside("after each write, and check its result"),
            "write_consistency" => Remark::Aside("for writes"),
            "read_consistency" => Remark::Aside("for reads"),
            _ => return None,
        })
    }

    /// Where a change to a setting takes effect, as words that complete "Change it …". Empty if that goes without saying.
    /// `manager` is what writes the servers' files, if anything does.
    #[must_use]
    pub fn place(&self, name: &str, manager: Option<&str>) -> String {
        let is_set_by_manager = |setting: &Setting| match setting.source {
            Source::Deployment | Source::Producer | Source::ReplicaSet => false,
            // It needs a plugin first.
            _ if setting.name == "rpl_semi_sync_source_enabled" => false,
            // Only an operator's resource changes these in a running cluster.
            _ if matches!(self.system(), System::Kafka | System::Patroni) => {
                manager.and_then(Manager::from_name).is_some_and(Manager::is_operator)
            }
            _ => true,
        };
        match manager {
            Some(manager) if self.system().find(name).is_some_and(is_set_by_manager) => format!("in {manager}"),
            _ => self.own_place(name).to_owned(),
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
            (Source::MySql, name) if enables_semi_sync(name) => {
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

    /// The version that the answer is for.
    #[must_use]
    pub fn version(&self) -> &str {
        self.changed()
            .into_iter()
            .find(|(name, _)| *name == "version")
            .map_or(self.system().version(), |(_, version)| version)
    }

    pub(crate) fn count_of_servers(&self) -> i64 {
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
            ("standbys", "1") => "one standby".to_owned(),
            ("replicas", "1") => "one replica".to_owned(),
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
