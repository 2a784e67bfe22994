//! The steps that change settings on real servers. `cargo xtask test databases` runs those that say "run" as printed.

use crate::advice::SERVER_COUNTS;
use crate::configuration::Configuration;
use crate::manager::{CLOUD_NATIVE, COMMAND_LINE, COMPOSE, HELM, MANIFEST, STRIMZI, VARIABLES, ZALANDO};
use crate::setting::{Kind, Setting, Source};
use crate::system::System;

const EVERY_SERVER: &str = "every server";
const EVERY_REPLICA: &str = "every replica";
const RESTART: &str = "Restart the servers, one at a time.";

/// Sentences in phases, so that a step which several settings need is taken once.
#[derive(Default)]
struct Steps {
    first: Vec<String>,
    servers: Vec<String>,
    changes: Vec<String>,
    last: Vec<String>,
    remarks: Vec<String>,
}

fn run(servers: &str, command: &str) -> String {
    format!("On {servers}, run `{command}`.")
}

impl Steps {
    fn add(&mut self, step: impl Into<String>) {
        self.changes.push(step.into());
    }

    fn finish_with(&mut self, step: impl Into<String>) {
        self.last.push(step.into());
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
            change.add_to(&mut steps, manager.unwrap_or_default());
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
    fn add_to(&self, steps: &mut Steps, manager: &str) {
        let Setting { name, source, .. } = *self.setting;
        let value = self.value;
        let system = self.configuration.system();
        let is_in_container = [COMPOSE, HELM, MANIFEST, VARIABLES, COMMAND_LINE].contains(&manager);
        if name == "archive_mode" && manager != CLOUD_NATIVE {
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
        match (source, name) {
            (_, "standbys") if manager == CLOUD_NATIVE || manager == ZALANDO => {
                let key = if manager == ZALANDO { "numberOfInstances" } else { "instances" };
                steps.add(format!("In {manager}, set `spec.{key}: {}`.", self.configuration.number(name) + 1));
            }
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
            (Source::PostgreSql | Source::Patroni, _) if system == System::Patroni => self.patroni(steps, manager),
            (Source::PostgreSql | Source::MySql | Source::Redis | Source::Etcd, _) if is_in_container => {
                self.options(steps, manager);
            }
            (Source::PostgreSql, _) => {
                steps.add(run(EVERY_SERVER, &format!("ALTER SYSTEM SET {name} = '{}'", value.replace('\'', "''"))));
                let needs_restart = matches!(name, "wal_level" | "max_wal_senders" | "archive_mode");
                steps.finish_with(if needs_restart {
                    RESTART.into()
                } else {
                    run(EVERY_SERVER, "SELECT pg_reload_conf()")
                });
            }
            (Source::MySql, _) => self.mysql(steps),
            (Source::Redis, _) => {
                steps.add(self.config_set());
                steps.finish_with(run(EVERY_SERVER, "CONFIG REWRITE"));
            }
            (_, "w" | "j" | "readConcernLevel") => self.concern(steps),
            (Source::ReplicaSet, _) => {
                steps
                    .add(run("the primary", &format!("rs.reconfig(Object.assign(rs.conf(), {}))", self.replica_set())));
            }
            (Source::Broker, _) => self.topic(steps, manager),
            _ => self.in_words(steps),
        }
    }

    fn in_words(&self, steps: &mut Steps) {
        let configuration = self.configuration;
        let name = self.setting.name;
        let line = configuration.instruction(name);
        let (line, remark) = line.split_once(" (").or(line.split_once("  # ")).unwrap_or((&line, ""));
        let remark = if remark.is_empty() { String::new() } else { format!(" ({})", remark.trim_end_matches(')')) };
        steps.add(format!("Use `{line}`{remark} {}.", configuration.own_place(name)));
    }

    fn config_set(&self) -> String {
        let name = self.setting.name;
        let value = self.value;
        let quotes = if self.setting.kind == Kind::SavePoints { "\"" } else { "" };
        run(EVERY_SERVER, &format!("CONFIG SET {name} {quotes}{value}{quotes}"))
    }

    fn patroni(&self, steps: &mut Steps, manager: &str) {
        let configuration = self.configuration;
        let Setting { name, source, .. } = *self.setting;
        let value = self.value;
        let set = |key: &str| format!("In {manager}, set `spec.{key}`.");
        let step = match (manager, source) {
            (CLOUD_NATIVE, _) if name == "archive_mode" => {
                "Archive WAL off-site with the Barman Cloud plugin, under `spec.plugins`.".into()
            }
            (CLOUD_NATIVE, _) if name.starts_with("synchronous_") && name != "synchronous_commit" => {
                let durability = if configuration.flag("synchronous_mode_strict") { "required" } else { "preferred" };
                steps.finish_with("Remove `minSyncReplicas`, `maxSyncReplicas` and any annotation for failoverQuorum. In 1.27, set that annotation instead of the field.");
                set(&format!(
                    "postgresql.synchronous: {{method: any, number: {}, dataDurability: {durability}, failoverQuorum: true}}",
                    configuration.text("synchronous_node_count")
                ))
            }
            (CLOUD_NATIVE, Source::Patroni) => format!("CloudNativePG has no `{name}`, so this part can't be applied."),
            (CLOUD_NATIVE | ZALANDO, Source::PostgreSql) => set(&format!("postgresql.parameters.{name}: \"{value}\"")),
            (ZALANDO, _) => set(&format!("patroni.{name}: {}", if value == "on" { "true" } else { value })),
            (_, Source::PostgreSql) => {
                steps.finish_with("Remove these parameters from each patroni.yml, and restart the members that `patronictl list` marks as pending.");
                run("one server", &format!("patronictl edit-config --force --pg '{name}={value}'"))
            }
            _ => {
                let section = if name == "use_pg_rewind" { "postgresql." } else { "" };
                run("one server", &format!("patronictl edit-config --force --set {section}{name}={value}"))
            }
        };
        steps.add(step);
    }

    /// Options on the command line, which override the server's files.
    fn options(&self, steps: &mut Steps, manager: &str) {
        let Setting { name, source, .. } = *self.setting;
        let value = self.value;
        let system = self.configuration.system();
        let mut add = |servers: &str, options: &str| {
            steps.add(match manager {
                VARIABLES if options.starts_with('-') => {
                    format!("Add `{options}` to {}_EXTRA_FLAGS of {servers}.", system.name().to_ascii_uppercase())
                }
                VARIABLES => format!("Set the variable `{options}` of {servers}."),
                HELM => {
                    let key = match source {
                        Source::PostgreSql => "extendedConfiguration",
                        Source::Etcd => "extraEnvVars",
                        _ => "extraFlags",
                    };
                    format!("In {manager}, add `{options}` to `{key}` of {servers}.")
                }
                COMMAND_LINE => format!("Add `{options}` to the command line of {servers}."),
                _ => format!("In {manager}, add `{options}` to the command of {servers}."),
            });
        };
        let option = format!("--{}={value}", name.replace('_', "-"));
        match (source, name) {
            (_, "synchronous_standby_names") if manager == VARIABLES => {
                let count = self.configuration.standby_names().map_or(0, |list| list.count);
                add(EVERY_SERVER, &format!("POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS={count}"));
            }
            (_, "synchronous_standby_names") if manager == HELM => {
                let count = self.configuration.standby_names().map_or(0, |list| list.count);
                let mode = self.configuration.text("synchronous_commit");
                steps.add(format!(
                    "In {manager}, set `replication: {{synchronousCommit: \"{mode}\", numSynchronousReplicas: {count}}}`."
                ));
            }
            (Source::PostgreSql, _) if manager == HELM => add(EVERY_SERVER, &self.configuration.line(name)),
            (Source::Etcd, _) if manager == VARIABLES || manager == HELM => {
                add(EVERY_SERVER, &format!("ETCD_{}={value}", name.replace('-', "_").to_ascii_uppercase()));
            }
            (Source::PostgreSql, _) if value.contains(' ') => add(EVERY_SERVER, &format!("-c '{name}={value}'")),
            (Source::PostgreSql, _) => add(EVERY_SERVER, &format!("-c {name}={value}")),
            (Source::Redis, _) => add(EVERY_SERVER, &format!("--{}", self.configuration.line(name))),
            (_, "log_bin") => add(EVERY_SERVER, "--log-bin"),
            (_, "rpl_semi_sync_source_enabled") => {
                add(EVERY_REPLICA, "--plugin-load-add=semisync_replica.so --rpl-semi-sync-replica-enabled=ON");
                add("the source", &format!("--plugin-load-add=semisync_source.so {option}"));
            }
            (_, "rpl_semi_sync_master_enabled") => {
                add(EVERY_REPLICA, "--rpl-semi-sync-slave-enabled=ON");
                add("the primary", &option);
            }
            _ if name.starts_with("rpl_") => add(self.leader(), &option),
            _ => add(EVERY_SERVER, &option),
        }
        match (source, name) {
            // A restart with `--appendonly yes` alone would start from an empty append-only file.
            (Source::Redis, _) => steps.first.push(self.config_set()),
            // A replica can be added only once the log is written.
            (_, "log_bin") => steps.first.extend(steps.changes.pop().into_iter().chain(["Restart the server.".into()])),
            _ => steps.finish_with(RESTART),
        }
    }

    fn leader(&self) -> &'static str {
        if self.configuration.system() == System::MySql { "the source" } else { "the primary" }
    }

    fn mysql(&self, steps: &mut Steps) {
        let name = self.setting.name;
        let value = self.value;
        let is_mysql = self.configuration.system() == System::MySql;
        let in_file = |servers: &str, line: &str| format!("On {servers}, put `{line}` under [mysqld] in my.cnf.");
        let set = |steps: &mut Steps, servers: &str, line: &str| {
            steps.add(run(servers, &format!("SET {} {line}", if is_mysql { "PERSIST" } else { "GLOBAL" })));
            steps.last.extend((!is_mysql).then(|| in_file(servers, line)));
        };
        if name == "log_bin" {
            return steps.first.extend([in_file(EVERY_SERVER, name), RESTART.into()]);
        }
        if name.ends_with("enabled") {
            let install = |role| format!("INSTALL PLUGIN rpl_semi_sync_{role} SONAME 'semisync_{role}.so'");
            let on_replica = format!(
                "SET @was = @@super_read_only; SET GLOBAL super_read_only = OFF; {}; SET GLOBAL super_read_only = @was",
                install("replica")
            );
            for (servers, command) in
                [(self.leader(), install("source")), (EVERY_REPLICA, on_replica)].iter().filter(|_| is_mysql)
            {
                steps.add(format!("On {servers}, run `{command}`, unless it is installed."));
            }
            set(
                steps,
                EVERY_REPLICA,
                &format!("rpl_semi_sync_{}_enabled = ON", if is_mysql { "replica" } else { "slave" }),
            );
            // A replica announces that it acknowledges only when it connects.
            steps.add(run(EVERY_REPLICA, "STOP REPLICA IO_THREAD; START REPLICA IO_THREAD"));
            steps.remarks.push("After a failover, repeat these steps for the new roles.".into());
        }
        set(steps, if name.starts_with("rpl_") { self.leader() } else { EVERY_SERVER }, &format!("{name} = {value}"));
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
        steps.add(run("the primary", &format!("db.adminCommand({{setDefaultRWConcern: 1, {default}}})")));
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

    fn topic(&self, steps: &mut Steps, manager: &str) {
        let name = self.setting.name;
        let value = self.value;
        let key = self.setting.aliases.first().unwrap_or(&name);
        match (name, manager) {
            _ if matches!(self.setting.kind, Kind::Duration { .. }) => self.in_words(steps),
            ("default.replication.factor", STRIMZI) => {
                steps.add(format!("In every KafkaTopic, set `spec.replicas: {value}`. For an existing topic, Strimzi needs Cruise Control."));
            }
            ("default.replication.factor", _) => steps.add(format!(
                "Give every partition {value} replicas with `kafka-reassign-partitions.sh`, and set `{name}={value}` on every broker and controller."
            )),
            (_, STRIMZI) => steps.add(format!("In every KafkaTopic, set `{key}: {value}` under `spec.config`.")),
            _ => steps.add(format!(
                "For every topic, run `kafka-configs.sh --alter --bootstrap-server localhost:9092 --topic TOPIC --add-config {key}={value}`."
            )),
        }
    }
}
