//! The changes that may prevent a loss. Only a search shows whether they do.

use crate::advice::{REPLICATION_FACTORS, SERVER_COUNTS, enables_semi_sync};
use crate::configuration::Configuration;
use crate::cost::brief_cost;
use crate::setting::Support;
use crate::system::System;

type Change = Vec<Assignment>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Assignment {
    name: &'static str,
    target: Target,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Target {
    Word(&'static str),
    Number(i64),
}

/// A change that may prevent a loss: one setting, or two that only work together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Safeguard {
    system: System,
    first: Assignment,
    second: Option<Assignment>,
    kind: Kind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Recommended,
    Alternative,
    /// An alternative that a safeguard would undo, or that waits for fewer servers.
    Weaker,
}

impl Safeguard {
    /// The names and their new values.
    pub fn settings(self) -> impl Iterator<Item = (&'static str, String)> {
        std::iter::once(self.first).chain(self.second).map(|Assignment { name, target }| match target {
            Target::Word(word) => (name, word.to_owned()),
            Target::Number(number) => (name, number.to_string()),
        })
    }

    /// Each setting's [instruction](Configuration::instruction).
    #[must_use]
    pub fn instructions(self) -> Vec<String> {
        let mut changed = Configuration::new(self.system);
        self.settings()
            .map(|(name, value)| match changed.set(name, &value) {
                Ok(()) => changed.instruction(name),
                Err(error) => error.message,
            })
            .collect()
    }

    /// Whether it is one of [`Configuration::alternatives`].
    #[must_use]
    pub fn is_alternative(self) -> bool {
        self.kind != Kind::Recommended
    }

    /// Whether it makes writes less durable.
    #[must_use]
    pub fn weakens(self) -> bool {
        self.kind == Kind::Weaker
    }

    /// What its first setting does, in one sentence.
    #[must_use]
    pub fn about(self) -> &'static str {
        self.system.setting(self.first.name).map_or("", |setting| setting.about)
    }

    /// Whether it adds servers or copies.
    #[must_use]
    pub fn adds_copies(self) -> bool {
        SERVER_COUNTS.contains(&self.first.name) || REPLICATION_FACTORS.contains(&self.first.name)
    }

    /// Whether it makes a write wait for a replica, which it doesn't do yet.
    #[must_use]
    pub fn makes_synchronous(self) -> bool {
        match self.first.name {
            "wait" => self.first.target == Target::Number(1),
            "acks"
            | "write_consistency"
            | "synchronous_commit"
            | "synchronous_mode"
            | "synchronous_standby_names"
            | "w" => true,
            name => enables_semi_sync(name),
        }
    }

    /// Whether it adds replicas, or makes writes wait for more of them.
    #[must_use]
    pub fn needs_replicas(self) -> bool {
        let waits =
            ["w", "wait", "min.insync.replicas", "write_consistency", "synchronous_standby_names", "zones", "machines"];
        self.adds_copies()
            || waits.contains(&self.first.name)
            || ["synchronous_mode", "rpl_semi_sync"].iter().any(|start| self.first.name.starts_with(start))
    }

    /// What it costs, in words.
    #[must_use]
    pub fn cost(self) -> &'static str {
        brief_cost(self.first.name)
    }
}

impl Configuration {
    /// The changes that would make writes more durable, the cheapest first.
    #[must_use]
    pub fn safeguards(&self) -> Vec<Safeguard> {
        let mut changes = match self.system() {
            System::PostgreSql | System::Patroni => self.postgresql_safeguards(),
            System::Kafka => vec![
                self.one_of("acks", &["all"]),
                self.switched("unclean.leader.election.enable", false),
                [self.at_least("default.replication.factor", 3), self.at_least("brokers", 3)].concat(),
                self.at_least("min.insync.replicas", 2),
                self.one_of("log.flush.interval.messages", &["1"]),
            ],
            System::Redis => vec![
                self.one_of("appendonly", &["yes"]),
                self.at_least("replicas", 2),
                self.at_least("wait", 1),
                self.at_least("wait", self.number("replicas").max(2)),
                self.one_of("appendfsync", &["always"]),
                self.one_of("no-appendfsync-on-rewrite", &["no"]),
            ],
            System::Etcd => vec![self.switched("unsafe-no-fsync", false), self.at_least("members", 3)],
            System::Cassandra => vec![
                [self.at_least("replication_factor", 3), self.at_least("nodes", 3)].concat(),
                self.one_of("write_consistency", &["QUORUM", "TWO", "THREE", "ALL"]),
                self.one_of("commitlog_sync", &["batch", "group"]),
            ],
            System::MySql | System::MariaDb => self.mysql_safeguards(),
            System::MongoDb => vec![
                if self.write_concern() == "majority" { Vec::new() } else { self.one_of("w", &["majority"]) },
                self.switched("writeConcernMajorityJournalDefault", true),
                self.one_of("j", &["true"]),
                self.one_of("readConcernLevel", &["majority"]),
                if self.number("members") == 1 { self.at_least("members", 3) } else { Vec::new() },
            ],
        };
        changes.push(self.one_of("machines", &["separate"]));
        changes.push(self.at_least("zones", 3));
        changes.push(self.one_of("backups", &[if self.flag("backups") { "hourly" } else { "nightly" }]));
        let system = self.system();
        let kind = Kind::Recommended;
        changes
            .iter()
            .filter_map(|change| {
                Some(Safeguard { system, first: *change.first()?, second: change.get(1).copied(), kind })
            })
            .collect()
    }

    /// The other usual values of each simulated setting, such as a longer timeout. Nothing says that they help.
    #[must_use]
    pub fn alternatives(&self) -> Vec<Safeguard> {
        let system = self.system();
        let safeguards = self.safeguards();
        let mut alternatives = Vec::new();
        // The version is a fact about the system, and neither an arbiter nor a shared machine is a way to keep data.
        let is_free = |name| !matches!(name, "version" | "arbiters" | "machines");
        for setting in system.undescribed().iter().filter(|one| one.support != Support::Ignored && is_free(one.name)) {
            // The choices are in order, and the smallest change comes first.
            let current = setting.choices.iter().position(|value| *value == self.text(setting.name));
            let indices = 0..setting.choices.len();
            let at = |distance| {
                indices.clone().filter(move |index| current.map_or(0, |current| current.abs_diff(*index)) == distance)
            };
            for value in indices.clone().flat_map(at).map(|index| &setting.choices[index]) {
                let mut changed = self.clone();
                if changed.set(setting.name, value).is_ok() && changed != *self {
                    let undoes = |one: &Safeguard| one.first.name == setting.name && !safeguards.contains(one);
                    let is_weaker = changed.safeguards().iter().any(undoes)
                        || changed.servers_required(setting.name) < self.servers_required(setting.name);
                    let kind = if is_weaker { Kind::Weaker } else { Kind::Alternative };
                    alternatives.push(Safeguard {
                        system,
                        first: Assignment { name: setting.name, target: Target::Word(value) },
                        second: None,
                        kind,
                    });
                }
            }
        }
        alternatives
    }

    /// PostgreSQL's log archive with the shortest timeout, for writes that the recommended minute would miss.
    #[doc(hidden)]
    #[must_use]
    pub fn most_frequent_archive(&self) -> Option<Safeguard> {
        let system = self.system();
        if !matches!(system, System::PostgreSql | System::Patroni)
            || !self.flag("backups")
            || self.number("archive_timeout") == 1
        {
            return None;
        }
        let change = [self.one_of("archive_mode", &["on", "always"]), self.one_of("archive_timeout", &["1s"])].concat();
        Some(Safeguard { system, first: *change.first()?, second: change.get(1).copied(), kind: Kind::Alternative })
    }

    /// The configuration with these changes, or none if a value is invalid.
    #[doc(hidden)]
    #[must_use]
    pub fn with_safeguards(&self, safeguards: impl Iterator<Item = Safeguard>) -> Option<Self> {
        let mut changed = self.clone();
        for (name, value) in safeguards.flat_map(Safeguard::settings) {
            changed.set(name, &value).ok()?;
        }
        // The largest WAIT means every replica, so it also applies without the safeguard that adds one.
        let replicas = changed.number("replicas");
        if replicas > 0 && changed.number("wait") > replicas {
            changed.set("wait", &replicas.to_string()).ok()?;
        }
        Some(changed)
    }

    /// The settings with which a write can depend on every replica. Only a run shows whether it does.
    #[doc(hidden)]
    #[must_use]
    pub fn settings_that_need_every_replica(&self) -> Vec<&'static str> {
        let servers = self.count_of_servers();
        let needs_all = |name: &&str| match *name {
            "min-replicas-to-write" => self.flag("min-replicas-max-lag") && self.number(name) == servers - 1,
            "min.insync.replicas" => self.number(name) >= servers,
            "synchronous_mode_strict" | "rpl_semi_sync_master_enabled" => self.flag(name) && servers == 2,
            "wait" | "synchronous_standby_names" | "rpl_semi_sync_source_wait_for_replica_count" => {
                self.servers_required(name) == servers - 1
            }
            _ => false,
        };
        self.system().undescribed().iter().map(|setting| setting.name).filter(needs_all).collect()
    }

    /// How many servers a setting requires for an operation; 0 if it is about something else.
    fn servers_required(&self, name: &str) -> i64 {
        match (name, self.text(name)) {
            (
                "min-replicas-to-write"
                | "wait"
                | "min.insync.replicas"
                | "synchronous_node_count"
                | "rpl_semi_sync_source_wait_for_replica_count",
                _,
            ) => self.number(name),
            ("synchronous_standby_names", _) => {
                self.standby_names().and_then(|names| i64::try_from(names.count).ok()).unwrap_or(0)
            }
            ("write_consistency" | "read_consistency", level) => match level {
                "ALL" => self.number("replication_factor"),
                "QUORUM" => self.number("replication_factor") / 2 + 1,
                "THREE" => 3,
                "TWO" => 2,
                _ => 1,
            },
            _ => 0,
        }
    }

    fn postgresql_safeguards(&self) -> Vec<Change> {
        let mut changes = vec![
            self.switched("fsync", true),
            self.switched("full_page_writes", true),
            self.one_of("synchronous_commit", &["on", "remote_apply"]),
            self.one_of("wal_level", &["replica", "logical"]),
            [self.at_least("standbys", 2), self.at_least("max_wal_senders", 2)].concat(),
        ];
        if self.system() == System::Patroni {
            changes.push(self.one_of("synchronous_mode", &["on", "quorum"]));
            // In strict mode, commits block while all standbys have diverged.
            changes
                .push([self.switched("synchronous_mode_strict", true), self.switched("use_pg_rewind", true)].concat());
        } else if self.standby_names().is_none() {
            changes.push(self.one_of("synchronous_standby_names", &["ANY 1 (*)"]));
        }
        changes.push(self.one_of("archive_mode", &["on", "always"]));
        if !(1..=60).contains(&self.number("archive_timeout")) {
            changes.push(self.one_of("archive_timeout", &["1min"]));
        }
        changes
    }

    fn mysql_safeguards(&self) -> Vec<Change> {
        let own_name = |alias| self.system().setting_name(alias).unwrap_or(alias);
        let enabled = own_name("rpl_semi_sync_master_enabled");
        let timeout = own_name("rpl_semi_sync_master_timeout");
        let waits = own_name("rpl_semi_sync_master_wait_no_slave");
        vec![
            self.one_of("innodb_flush_log_at_trx_commit", &["1", "3"]),
            self.one_of("sync_binlog", &["1"]),
            [self.at_least("replicas", 2), self.switched("log_bin", true)].concat(),
            self.switched(enabled, true),
            [self.at_least(timeout, u32::MAX.into()), self.switched(waits, true)].concat(),
        ]
    }

    /// Sets the first of the values, unless the setting has one of them.
    fn one_of(&self, name: &'static str, values: &[&'static str]) -> Change {
        if values.contains(&self.text(name)) {
            Vec::new()
        } else {
            vec![Assignment { name, target: Target::Word(values[0]) }]
        }
    }

    fn switched(&self, name: &'static str, is_on: bool) -> Change {
        if self.flag(name) == is_on {
            Vec::new()
        } else {
            vec![Assignment { name, target: Target::Word(if is_on { "true" } else { "false" }) }]
        }
    }

    fn at_least(&self, name: &'static str, least: i64) -> Change {
        if self.number(name) >= least { Vec::new() } else { vec![Assignment { name, target: Target::Number(least) }] }
    }
}
