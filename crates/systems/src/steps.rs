//! The steps that change settings on real servers. `cargo xtask test databases` runs those that say "run" as printed.

use std::fmt;

use crate::advice::{Instruction, Remark, SERVER_COUNTS, enables_semi_sync};
use crate::configuration::Configuration;
use crate::manager::Manager;
use crate::setting::{Kind, Setting, Source};
use crate::system::System;

const RESTART: &str = "Restart the servers, one at a time.";

/// The servers on which a step is taken.
#[derive(Clone, Copy)]
enum Servers {
    All,
    Any,
    Replicas,
    Primary,
    /// MySQL's primary.
    Source,
}

impl fmt::Display for Servers {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::All => "every server",
            Self::Any => "one server",
            Self::Replicas => "every replica",
            Self::Primary => "the primary",
            Self::Source => "the source",
        })
    }
}

/// Sentences in phases, so that a step which several settings need is taken once.
#[derive(Default)]
struct Steps {
    first: Vec<String>,
    servers: Vec<String>,
    changes: Vec<String>,
    last: Vec<String>,
    remarks: Vec<String>,
}

fn run(servers: Servers, command: &str) -> String {
    format!("On {servers}, run `{command}`.")
}

fn set_variable(assignment: &str) -> String {
    format!("Set the variable `{assignment}` of every server.")
}

impl Steps {
    fn add(&mut self, step: impl Into<String>) {
        self.changes.push(step.into());
    }

    fn finish_with(&mut self, step: impl Into<String>) {
        self.last.push(step.into());
    }

    fn install_semi_sync_plugins(&mut self) {
        let install = |role| format!("INSTALL PLUGIN rpl_semi_sync_{role} SONAME 'semisync_{role}.so'");
        let step = |servers: Servers, command: &str| format!("On {servers}, run `{command}`, unless it is installed.");
        let on_replica = format!(
            "SET @was = @@super_read_only; SET GLOBAL super_read_only = OFF; {}; SET GLOBAL super_read_only = @was",
            install("replica")
        );
        self.add(step(Servers::Source, &install("source")));
        self.add(step(Servers::Replicas, &on_replica));
    }
}

impl Configuration {
    /// The steps that give these settings their present values in the real system, as sentences with the commands in
    /// backticks. `manager` is what writes the servers' files, if anything does.
    #[must_use]
    pub fn steps(&self, names: &[&str], manager: Option<&str>) -> Vec<String> {
        let mut steps = Steps::default();
        for setting in names.iter().filter_map(|name| self.system().find(name)) {
            let change = Change { configuration: self, setting, value: self.text(setting.name) };
            change.add_to(&mut steps, manager.and_then(Manager::from_name));
        }
        let mut all = Vec::new();
        for step in [steps.first, steps.servers, steps.changes, steps.last, steps.remarks].concat() {
            if !all.contains(&step) {
                all.push(step);
            }
        }
        all
    }
}

struct Change<'a> {
    configuration: &'a Configuration,
    setting: &'static Setting,
    value: &'a str,
}

impl Change<'_> {
    fn add_to(&self, steps: &mut Steps, manager: Option<Manager>) {
        let Setting { name, source, .. } = *self.setting;
        let value = self.value;
        let system = self.configuration.system();
        if name == "archive_mode" && manager != Some(Manager::CloudNativePg) {
            steps.first.push("Set `archive_command` to store WAL off-site, as pgBackRest and WAL-G do.".into());
        }
        if name == "synchronous_standby_names" && value.contains('*') {
            steps.remarks.push(
                "If pg_receivewal or a logical subscriber connects too, list the standbys by name instead of `*`."
                    .into(),
            );
        }
        if name == "appendonly" {
            steps
                .remarks
                .push("Don't restart a server until `INFO persistence` shows aof_rewrite_in_progress:0.".into());
        }
        match manager {
            Some(operator @ (Manager::CloudNativePg | Manager::Zalando)) if name == "standbys" => {
                let key = if operator == Manager::Zalando { "numberOfInstances" } else { "instances" };
                steps.add(format!("In {operator}, set `spec.{key}: {}`.", self.configuration.number(name) + 1));
            }
            _ if system == System::Patroni && matches!(source, Source::PostgreSql | Source::Patroni) => {
                self.patroni(steps, manager);
            }
            _ if source == Source::Broker => self.topic(steps, manager),
            Some(manager) if !manager.is_operator() && self.is_server_option() => self.options(steps, manager),
            _ => self.unmanaged(steps),
        }
    }

    fn is_server_option(&self) -> bool {
        matches!(self.setting.source, Source::PostgreSql | Source::MySql | Source::Redis | Source::Etcd)
    }

    /// A change that is made directly on the servers or in their clients.
    fn unmanaged(&self, steps: &mut Steps) {
        let Setting { name, source, .. } = *self.setting;
        let value = self.value;
        let system = self.configuration.system();
        match (source, name) {
            _ if SERVER_COUNTS.contains(&name) => {
                let id = if matches!(system, System::MySql | System::MariaDb) {
                    ", each with its own server_id"
                } else {
                    ""
                };
                steps.servers.push(format!("Add servers until there are {value} {name}{id}."));
            }
            (_, "machines") => steps.servers.push("Run each server on a machine of its own.".into()),
            (_, "zones") => steps.servers.push(format!("Spread the servers over {value} zones.")),
            (_, "backups") => steps.add(format!("Store {value} backups off-site, and test a restore.")),
            (Source::PostgreSql, _) => {
                steps.add(run(Servers::All, &format!("ALTER SYSTEM SET {name} = '{}'", value.replace('\'', "''"))));
                let needs_restart = matches!(name, "wal_level" | "max_wal_senders" | "archive_mode");
                steps.finish_with(if needs_restart {
                    RESTART.into()
                } else {
                    run(Servers::All, "SELECT pg_reload_conf()")
                });
            }
            (Source::MySql, _) => self.mysql(steps),
            (Source::Redis, _) => {
                steps.add(self.config_set());
                steps.finish_with(run(Servers::All, "CONFIG REWRITE"));
            }
            (_, "w" | "j" | "readConcernLevel") => self.concern(steps),
            (Source::ReplicaSet, _) => {
                steps.add(run(
                    Servers::Primary,
                    &format!("rs.reconfig(Object.assign(rs.conf(), {}))", self.replica_set()),
                ));
            }
            _ => self.in_words(steps),
        }
    }

    fn in_words(&self, steps: &mut Steps) {
        let configuration = self.configuration;
        let name = self.setting.name;
        let Instruction { line, remark } = configuration.instruction_parts(name);
        let remark = match remark {
            Some(Remark::Comment(text) | Remark::Aside(text)) => format!(" ({text})"),
            None => String::new(),
        };
        steps.add(format!("Use `{line}`{remark} {}.", configuration.own_place(name)));
    }

    fn config_set(&self) -> String {
        let name = self.setting.name;
        let value = self.value;
        let quotes = if self.setting.kind == Kind::SavePoints { "\"" } else { "" };
        run(Servers::All, &format!("CONFIG SET {name} {quotes}{value}{quotes}"))
    }

    fn patroni(&self, steps: &mut Steps, manager: Option<Manager>) {
        let configuration = self.configuration;
        let Setting { name, source, .. } = *self.setting;
        let value = self.value;
        let set = |operator: Manager, key: &str| format!("In {operator}, set `spec.{key}`.");
        let step = match (manager, source) {
            (Some(Manager::CloudNativePg), _) if name == "archive_mode" => {
                "Archive WAL off-site with the Barman Cloud plugin, under `spec.plugins`.".into()
            }
            (Some(Manager::CloudNativePg), _) if name.starts_with("synchronous_") && name != "synchronous_commit" => {
                let durability = if configuration.flag("synchronous_mode_strict") { "required" } else { "preferred" };
                steps.finish_with("Remove `minSyncReplicas`, `maxSyncReplicas` and any annotation for failoverQuorum. In 1.27, set that annotation instead of the field.");
                set(
                    Manager::CloudNativePg,
                    &format!(
                        "postgresql.synchronous: {{method: any, number: {}, dataDurability: {durability}, failoverQuorum: true}}",
                        configuration.text("synchronous_node_count")
                    ),
                )
            }
            (Some(Manager::CloudNativePg), Source::Patroni) => {
                format!("CloudNativePG has no `{name}`, so this part can't be applied.")
            }
            (Some(operator @ (Manager::CloudNativePg | Manager::Zalando)), Source::PostgreSql) => {
                set(operator, &format!("postgresql.parameters.{name}: \"{value}\""))
            }
            (Some(Manager::Zalando), _) => {
                set(Manager::Zalando, &format!("patroni.{name}: {}", if value == "on" { "true" } else { value }))
            }
            (_, Source::PostgreSql) => {
                steps.finish_with("Remove these parameters from each patroni.yml, and restart the members that `patronictl list` marks as pending.");
                run(Servers::Any, &format!("patronictl edit-config --force --pg '{name}={value}'"))
            }
            _ => {
                let section = if name == "use_pg_rewind" { "postgresql." } else { "" };
                run(Servers::Any, &format!("patronictl edit-config --force --set {section}{name}={value}"))
            }
        };
        steps.add(step);
    }

    /// Options on the command line, which override the server's files.
    fn options(&self, steps: &mut Steps, manager: Manager) {
        let Setting { name, source, .. } = *self.setting;
        let value = self.value;
        if name == "log_bin" {
            // A replica can be added only once the log is written.
            steps.first.push(self.option_step(manager, Servers::All, "--log-bin"));
            steps.first.push("Restart the server.".into());
            return;
        }
        let mut add = |servers: Servers, options: &str| steps.add(self.option_step(manager, servers, options));
        let option = format!("--{}={value}", name.replace('_', "-"));
        match (source, name) {
            (_, "synchronous_standby_names") if manager == Manager::Variables => {
                let count = self.configuration.standby_names().map_or(0, |list| list.count);
                steps.add(set_variable(&format!("POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS={count}")));
            }
            (_, "synchronous_standby_names") if manager == Manager::Helm => {
                let count = self.configuration.standby_names().map_or(0, |list| list.count);
                let mode = self.configuration.text("synchronous_commit");
                steps.add(format!(
                    "In {manager}, set `replication: {{synchronousCommit: \"{mode}\", numSynchronousReplicas: {count}}}`."
                ));
            }
            (Source::PostgreSql, _) if manager == Manager::Helm => add(Servers::All, &self.configuration.line(name)),
            (Source::Etcd, _) if manager == Manager::Variables => steps.add(set_variable(&self.etcd_variable())),
            (Source::Etcd, _) if manager == Manager::Helm => add(Servers::All, &self.etcd_variable()),
            (Source::PostgreSql, _) if value.contains(' ') => add(Servers::All, &format!("-c '{name}={value}'")),
            (Source::PostgreSql, _) => add(Servers::All, &format!("-c {name}={value}")),
            (Source::Redis, _) => add(Servers::All, &format!("--{}", self.configuration.line(name))),
            (_, "rpl_semi_sync_source_enabled") => {
                add(Servers::Replicas, "--plugin-load-add=semisync_replica.so --rpl-semi-sync-replica-enabled=ON");
                add(Servers::Source, &format!("--plugin-load-add=semisync_source.so {option}"));
            }
            (_, "rpl_semi_sync_master_enabled") => {
                add(Servers::Replicas, "--rpl-semi-sync-slave-enabled=ON");
                add(Servers::Primary, &option);
            }
            _ if name.starts_with("rpl_") => add(self.leader(), &option),
            _ => add(Servers::All, &option),
        }
        if source == Source::Redis {
            // A restart with `--appendonly yes` alone would start from an empty append-only file.
            steps.first.push(self.config_set());
        } else {
            steps.finish_with(RESTART);
        }
    }

    fn option_step(&self, manager: Manager, servers: Servers, options: &str) -> String {
        match manager {
            Manager::Variables => {
                let prefix = self.configuration.system().name().to_ascii_uppercase();
                format!("Add `{options}` to {prefix}_EXTRA_FLAGS of {servers}.")
            }
            Manager::Helm => {
                let key = match self.setting.source {
                    Source::PostgreSql => "extendedConfiguration",
                    Source::Etcd => "extraEnvVars",
                    _ => "extraFlags",
                };
                format!("In {manager}, add `{options}` to `{key}` of {servers}.")
            }
            Manager::CommandLine => format!("Add `{options}` to the command line of {servers}."),
            _ => format!("In {manager}, add `{options}` to the command of {servers}."),
        }
    }

    fn etcd_variable(&self) -> String {
        format!("ETCD_{}={}", self.setting.name.replace('-', "_").to_ascii_uppercase(), self.value)
    }

    fn leader(&self) -> Servers {
        if self.configuration.system() == System::MySql { Servers::Source } else { Servers::Primary }
    }

    fn mysql(&self, steps: &mut Steps) {
        let name = self.setting.name;
        let value = self.value;
        let is_mysql = self.configuration.system() == System::MySql;
        let in_file = |servers: Servers, line: &str| format!("On {servers}, put `{line}` under [mysqld] in my.cnf.");
        let set = |steps: &mut Steps, servers: Servers, line: &str| {
            steps.add(run(servers, &format!("SET {} {line}", if is_mysql { "PERSIST" } else { "GLOBAL" })));
            if !is_mysql {
                steps.finish_with(in_file(servers, line));
            }
        };
        if name == "log_bin" {
            return steps.first.extend([in_file(Servers::All, name), RESTART.into()]);
        }
        if enables_semi_sync(name) {
            if is_mysql {
                steps.install_semi_sync_plugins();
            }
            set(
                steps,
                Servers::Replicas,
                &format!("rpl_semi_sync_{}_enabled = ON", if is_mysql { "replica" } else { "slave" }),
            );
            // A replica announces that it acknowledges only when it connects.
            steps.add(run(Servers::Replicas, "STOP REPLICA IO_THREAD; START REPLICA IO_THREAD"));
            steps.remarks.push("After a failover, repeat these steps for the new roles.".into());
        }
        set(steps, if name.starts_with("rpl_") { self.leader() } else { Servers::All }, &format!("{name} = {value}"));
    }

    fn concern(&self, steps: &mut Steps) {
        let configuration = self.configuration;
        let name = self.setting.name;
        let option = if name == "j" { "journal" } else { name };
        if configuration.number("members") + configuration.number("arbiters") == 1 {
            return steps.add(format!("Add `{option}={}` to every client's connection string.", self.value));
        }
        let default = if name == "readConcernLevel" {
            format!("defaultReadConcern: {{level: '{}'}}", self.value)
        } else {
            let w = configuration.write_concern().replace("majority", "'majority'");
            format!(
                "defaultWriteConcern: {{w: {w}{}}}",
                if configuration.text("j") == "true" { ", j: true" } else { "" }
            )
        };
        steps.add(run(Servers::Primary, &format!("db.adminCommand({{setDefaultRWConcern: 1, {default}}})")));
        steps.finish_with(format!(
            "Remove `{option}` from every client's connection string, since it overrides the default."
        ));
    }

    fn replica_set(&self) -> String {
        let member = format!("{}: {}", self.setting.name, self.value);
        if self.setting.kind == Kind::Flag {
            format!("{{{member}}}")
        } else {
            format!("{{settings: {{...rs.conf().settings, {member}}}}}")
        }
    }

    fn topic(&self, steps: &mut Steps, manager: Option<Manager>) {
        let name = self.setting.name;
        let value = self.value;
        let key = self.setting.aliases.first().unwrap_or(&name);
        match (name, manager) {
            _ if matches!(self.setting.kind, Kind::Duration { .. }) => self.in_words(steps),
            ("default.replication.factor", Some(Manager::Strimzi)) => {
                steps.add(format!("In every KafkaTopic, set `spec.replicas: {value}`. For an existing topic, Strimzi needs Cruise Control."));
            }
            ("default.replication.factor", _) => steps.add(format!(
                "Give every partition {value} replicas with `kafka-reassign-partitions.sh`, and set `{name}={value}` on every broker and controller."
            )),
            (_, Some(Manager::Strimzi)) => steps.add(format!("In every KafkaTopic, set `{key}: {value}` under `spec.config`.")),
            _ => steps.add(format!(
                "For every topic, run `kafka-configs.sh --alter --bootstrap-server localhost:9092 --topic TOPIC --add-config {key}={value}`."
            )),
        }
    }
}
