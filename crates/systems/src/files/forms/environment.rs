//! The environment variables that the known images turn into settings.

use super::command_line::{self, Options, ServerOption, Word};
use super::container::{Container, Variable};
use super::extract::Extract;
use crate::files::file::Priority;
use crate::files::names::Names;
use crate::system::System;

/// Only a variable that begins like this can reach a server's settings.
const PREFIXES: Names = Names("POSTGRES PG MYSQL MARIADB MONGO REDIS CASSANDRA JVM LD_");
/// A variable with one of these words changes no setting that is simulated.
const HARMLESS: Names = Names(
    "PASSWORD PASS USER USERNAME DATABASE DB PORT HOST HOSTNAME NAME AUTH TLS SSL KEY TZ TIMEZONE TZINFO UPGRADE \
     SET SEEDS DC RACK SNITCH ADDRESS TOKENS COLLATE COMMANDS LIBRARIES CONNECTIONS URL URI LOG",
);
const FROM_ELSEWHERE: &str = "This takes variables from elsewhere, which may change settings. Ask the server, or give the output of `docker compose config`.";

/// The options that a container's variables stand for. `runs_setup` is false if it skips its image's start-up script.
pub(super) fn parse(container: &Container, runs_setup: bool, extract: &mut Extract) -> Options {
    let system = extract.system;
    let image = container.image;
    let is_bitnami = image.is_bitnami();
    // No variable of these images changes a setting.
    let is_fixed = !is_bitnami && matches!(image.name(), "redis" | "mongo" | "mysql");
    if !is_fixed && let Some(line) = container.more_variables {
        extract.gap(line, FROM_ELSEWHERE, None);
    }
    let mut options = Options::new();
    let mut extra = Options::new();
    if is_bitnami && !runs_setup {
        extract.gap(
            container.words[0].line,
            "With a command of its own, this image may skip its set-up and ignore its variables.",
            None,
        );
        return options;
    }
    if is_bitnami {
        bitnami_defaults(container, system, &mut options);
    }
    let is_stack = !is_bitnami && image.name().starts_with("redis-stack");
    let is_setting = |word: &str| ["-c", "--set", "-X", "--waldir", "$"].iter().any(|start| word.starts_with(start));
    for &Variable { line, name, value } in &container.variables {
        let end = name.split_once('_').map_or(name, |(_, end)| end);
        // A value from elsewhere is as unknown as one with a placeholder.
        let text = value.unwrap_or("$");
        let mut add = |key: &str, value: &str| options.push(ServerOption::new(line, key, value));
        if !is_bitnami && system == System::Kafka && name.starts_with("KAFKA_CFG_") {
            continue;
        }
        match (system, end) {
            (System::Kafka, _) if is_bitnami && !name.starts_with("KAFKA_CFG_") => {}
            (System::Kafka | System::Etcd, _) => match (key_of(line, name, extract), value) {
                (Some(key), None) if extract.knows(&key) => {
                    extract.gap(line, FROM_ELSEWHERE, system.setting_name(&key));
                }
                (Some(key), _) => add(&key, text),
                (None, _) => {}
            },
            (System::Patroni, "CONFIGURATION") => {
                let first = text.lines().next().map_or(line, |start| extract.locate(line, start));
                text.lines()
                    .zip(first..)
                    .for_each(|(text, line)| extract.push("patroni.yml", Priority::File, line, text));
            }
            (System::PostgreSql, "PGDATA" | "DATA_DIR") if is_bitnami == (end == "DATA_DIR") => {
                add("data_directory", text);
            }
            (System::PostgreSql, "INITDB_ARGS") if !text.split(' ').any(is_setting) => {}
            (_, "EXTRA_FLAGS") if is_bitnami => extra.extend(command_line::parse(&Word::split(line, text), extract)),
            (_, "ARGS") if is_stack => extra.extend(command_line::parse(&Word::split(line, text), extract)),
            _ => match bitnami(container, system, line, end, text) {
                Effect::Sets(option) => options.push(option),
                Effect::Nothing => {}
                Effect::Unknown => report_unknown(line, name, is_fixed, extract),
            },
        }
    }
    [options, extra].concat()
}

fn report_unknown(line: usize, name: &str, is_fixed: bool, extract: &mut Extract) {
    if !may_matter(name) {
        return;
    }
    if is_fixed && !name.starts_with("LD_") {
        extract.used_lines.push(line);
        extract.warn(line, "This image ignores this variable.");
    } else {
        extract.gap(line, "This variable was not read, and may change any setting.", None);
    }
}

/// The system whose settings a variable is named after.
pub(super) fn system_of(name: &str) -> Option<System> {
    match name.split_once('_')? {
        ("ETCD", _) => Some(System::Etcd),
        ("KAFKA", _) => Some(System::Kafka),
        _ => None,
    }
}

pub(super) fn may_matter(name: &str) -> bool {
    let end = name.split_once('_').map_or(name, |(_, end)| end);
    let is_harmless = end.split('_').any(|word| HARMLESS.contains(word.strip_prefix("PG").unwrap_or(word)));
    PREFIXES.iter().any(|start| name.starts_with(start)) && !is_harmless
}

/// The key of a variable that is named after its setting.
pub(super) fn key_of(line: usize, name: &str, extract: &mut Extract) -> Option<String> {
    let after = |prefix| name.strip_prefix(prefix).map(str::to_ascii_lowercase);
    if name == "KAFKA_CREATE_TOPICS" {
        let sentence = "These topics have their own replication factors, which were not applied.";
        extract.gap(line, sentence, Some("default.replication.factor"));
    }
    match extract.system {
        System::Kafka => after("KAFKA_CFG_").or(after("KAFKA_")).map(|key| key.replace('_', ".")),
        System::Etcd => after("ETCD_").map(|key| key.replace('_', "-")),
        _ => None,
    }
}

/// Where Bitnami's images differ from the server's own defaults.
fn bitnami_defaults(container: &Container, system: System, options: &mut Options) {
    let mut add = |key: &str, value: &str| options.push(ServerOption::new(container.line, key, value));
    match system {
        System::Redis if container.image.name() == "redis" => {
            add("appendonly", "yes");
            add("save", "");
        }
        System::MySql | System::MariaDb if container.variable("REPLICATION_MODE").is_some() => {
            add("log-bin", "");
            add("sync-binlog", "1");
        }
        _ => {}
    }
}

/// What a variable does to a server's settings.
enum Effect {
    Sets(ServerOption),
    Nothing,
    Unknown,
}

/// The effect in Bitnami's image. `end` is the variable's name without its first word.
fn bitnami(container: &Container, system: System, line: usize, end: &str, value: &str) -> Effect {
    if !container.image.is_bitnami() || value.contains('$') {
        return Effect::Unknown;
    }
    let set = |key: &str, value: &str| Effect::Sets(ServerOption::new(line, key, value));
    let is_on = matches!(&*value.to_ascii_lowercase(), "yes" | "true" | "1");
    let waits = container.value("_NUM_SYNCHRONOUS_REPLICAS").is_some_and(|count| count != "0");
    match (system, end) {
        (System::PostgreSql, "FSYNC" | "WAL_LEVEL") => set(&end.to_ascii_lowercase(), value),
        (System::PostgreSql, "NUM_SYNCHRONOUS_REPLICAS") if waits => {
            let method = container.value("_SYNCHRONOUS_REPLICAS_MODE").unwrap_or("FIRST");
            set("synchronous_standby_names", &format!("{method} {value} (*)"))
        }
        (System::PostgreSql, "SYNCHRONOUS_COMMIT_MODE") if waits => set("synchronous_commit", value),
        (System::Redis, "AOF_ENABLED") => set("appendonly", if is_on { "yes" } else { "no" }),
        (System::Redis, "RDB_POLICY") if container.variable("_RDB_POLICY_DISABLED").is_none() => {
            set("save", &value.replace('#', " "))
        }
        (System::Redis, "RDB_POLICY_DISABLED") if is_on => Effect::Nothing,
        (
            _,
            "NUM_SYNCHRONOUS_REPLICAS"
            | "SYNCHRONOUS_REPLICAS_MODE"
            | "REPLICATION_MODE"
            | "SENTINEL_QUORUM"
            | "SENTINEL_DOWN_AFTER_MILLISECONDS"
            | "SENTINEL_FAILOVER_TIMEOUT",
        ) => Effect::Nothing,
        _ => Effect::Unknown,
    }
}

/// Adds the file of Bitnami's Sentinel.
pub(super) fn sentinel(container: &Container, extract: &mut Extract) {
    let mut add = |suffix, directive, default| {
        let line = container.variable(suffix).map_or(container.line, |variable| variable.line);
        let value = container.value(suffix).unwrap_or(default);
        extract.push("sentinel.conf", Priority::Option, line, &format!("sentinel {directive} {value}"));
    };
    add("SENTINEL_QUORUM", "monitor master host 6379", "2");
    add("DOWN_AFTER_MILLISECONDS", "down-after-milliseconds master", "60000");
}
