//! The environment variables that the known images turn into settings.

use super::command_line::{self, Options};
use super::container::Container;
use super::unit::Unit;
use crate::files::file::Priority;
use crate::files::syntax::shell;
use crate::system::System;

/// Only a variable that begins like this can reach a server's settings.
const PREFIXES: &str = "POSTGRES PG MYSQL MARIADB MONGO REDIS CASSANDRA JVM LD_";
/// It doesn't, if one of its further words ends like this.
const HARMLESS: &str = "PASSWORD PASS USER USERNAME DATABASE DB PORT HOST HOSTNAME NAME AUTH TLS SSL KEY TZ TIMEZONE TZINFO UPGRADE \
                        SET SEEDS DC RACK SNITCH ADDRESS TOKENS COLLATE COMMANDS LIBRARIES CONNECTIONS URL URI LOG";
const FROM_ELSEWHERE: &str = "This takes variables from elsewhere, which may change settings. Ask the server, or give the output of `docker compose config`.";

/// The options that a container's variables stand for. `runs_setup` is false if it skips its image's start-up script.
pub(super) fn parse(container: &Container, runs_setup: bool, unit: &mut Unit) -> Options {
    let system = unit.system;
    let image = container.image;
    let is_bitnami = image.is_bitnami();
    // No variable of these images changes a setting.
    let is_fixed = !is_bitnami && matches!(image.name(), "redis" | "mongo" | "mysql");
    if let Some(line) = container.more_variables.filter(|_| !is_fixed) {
        unit.gap(line, FROM_ELSEWHERE, None);
    }
    let mut options = Options::new();
    let mut extra = Options::new();
    if is_bitnami && !runs_setup {
        unit.gap(
            container.words[0].0,
            "With a command of its own, this image may skip its set-up and ignore its variables.",
            None,
        );
        return options;
    }
    if is_bitnami {
        bitnami_defaults(container, system, &mut options);
    }
    let flags = if is_bitnami {
        "EXTRA_FLAGS"
    } else if image.name().starts_with("redis-stack") {
        "ARGS"
    } else {
        ""
    };
    let is_setting = |word: &str| ["-c", "--set", "-X", "--waldir", "$"].iter().any(|start| word.starts_with(start));
    for &(line, name, value) in &container.variables {
        let end = name.split_once('_').map_or(name, |(_, end)| end);
        let text = value.unwrap_or("$");
        let mut add = |key: &str, value: &str| options.push((line, key.to_owned(), value.to_owned()));
        if !is_bitnami && system == System::Kafka && name.starts_with("KAFKA_CFG_") {
            continue;
        }
        match (system, end) {
            (System::Kafka, _) if is_bitnami && !name.starts_with("KAFKA_CFG_") => {}
            (System::Kafka | System::Etcd, _) => match (key_of(line, name, unit), value) {
                (Some(key), None) if unit.knows(&key) => unit.gap(line, FROM_ELSEWHERE, system.setting_name(&key)),
                (key, _) => key.iter().for_each(|key| add(key, text)),
            },
            (System::Patroni, "CONFIGURATION") => {
                let first = text.lines().next().map_or(line, |start| unit.locate(line, start));
                text.lines().zip(first..).for_each(|(text, line)| unit.push("patroni.yml", Priority::File, line, text));
            }
            (System::PostgreSql, "PGDATA" | "DATA_DIR") if is_bitnami == (end == "DATA_DIR") => {
                add("data_directory", text);
            }
            (System::PostgreSql, "INITDB_ARGS") if !text.split(' ').any(is_setting) => {}
            (_, "EXTRA_FLAGS" | "ARGS") if end == flags => {
                extra.extend(command_line::parse(
                    &shell::words(text).into_iter().map(|word| (line, word)).collect::<Vec<_>>(),
                    unit,
                ));
            }
            _ if is_bitnami && !text.contains('$') && bitnami(container, system, end, text, &mut add) => {}
            _ if !may_matter(name) => {}
            _ if is_fixed && !name.starts_with("LD_") => {
                unit.used_lines.push(line);
                unit.warn(line, "This image ignores this variable.");
            }
            _ => unit.gap(line, "This variable was not read, and may change any setting.", None),
        }
    }
    [options, extra].concat()
}

pub(super) fn may_matter(name: &str) -> bool {
    let mut words = name.split('_').skip(usize::from(name.contains('_')));
    PREFIXES.split(' ').any(|start| name.starts_with(start))
        && !words.any(|word| HARMLESS.split(' ').any(|end| word == end || word.strip_prefix("PG") == Some(end)))
}

/// The key of a variable that is named after its setting.
pub(super) fn key_of(line: usize, name: &str, unit: &mut Unit) -> Option<String> {
    let after = |prefix| name.strip_prefix(prefix).map(str::to_ascii_lowercase);
    if name == "KAFKA_CREATE_TOPICS" {
        let sentence = "These topics have their own replication factors, which were not applied.";
        unit.gap(line, sentence, Some("default.replication.factor"));
    }
    match unit.system {
        System::Kafka => after("KAFKA_CFG_").or(after("KAFKA_")).map(|key| key.replace('_', ".")),
        System::Etcd => after("ETCD_").map(|key| key.replace('_', "-")),
        _ => None,
    }
}

/// Where Bitnami's images differ from the server's own defaults.
fn bitnami_defaults(container: &Container, system: System, options: &mut Options) {
    let mut add = |key: &str, value: &str| options.push((container.line, key.to_owned(), value.to_owned()));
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

/// Returns whether the variable that ends like this is understood.
fn bitnami(container: &Container, system: System, end: &str, value: &str, add: &mut dyn FnMut(&str, &str)) -> bool {
    let is_on = matches!(&*value.to_ascii_lowercase(), "yes" | "true" | "1");
    let waits = container.variable("_NUM_SYNCHRONOUS_REPLICAS").is_some_and(|(_, count)| count != "0");
    match (system, end) {
        (System::PostgreSql, "FSYNC" | "WAL_LEVEL") => add(&end.to_ascii_lowercase(), value),
        (System::PostgreSql, "NUM_SYNCHRONOUS_REPLICAS") if waits => {
            let method = container.variable("_SYNCHRONOUS_REPLICAS_MODE").map_or("FIRST", |found| found.1);
            add("synchronous_standby_names", &format!("{method} {value} (*)"));
        }
        (System::PostgreSql, "SYNCHRONOUS_COMMIT_MODE") if waits => add("synchronous_commit", value),
        (System::Redis, "AOF_ENABLED") => add("appendonly", if is_on { "yes" } else { "no" }),
        (System::Redis, "RDB_POLICY") if container.variable("_RDB_POLICY_DISABLED").is_none() => {
            add("save", &value.replace('#', " "));
        }
        (System::Redis, "RDB_POLICY_DISABLED") => return is_on,
        (
            _,
            "NUM_SYNCHRONOUS_REPLICAS"
            | "SYNCHRONOUS_REPLICAS_MODE"
            | "REPLICATION_MODE"
            | "SENTINEL_QUORUM"
            | "SENTINEL_DOWN_AFTER_MILLISECONDS"
            | "SENTINEL_FAILOVER_TIMEOUT",
        ) => {}
        _ => return false,
    }
    true
}

/// Adds the file of Bitnami's Sentinel.
pub(super) fn sentinel(container: &Container, unit: &mut Unit) {
    for (end, default, start) in [
        ("SENTINEL_QUORUM", "2", "monitor master host 6379"),
        ("DOWN_AFTER_MILLISECONDS", "60000", "down-after-milliseconds master"),
    ] {
        let (line, value) = container.variable(end).unwrap_or((container.line, default));
        unit.push("sentinel.conf", Priority::Option, line, &format!("sentinel {start} {value}"));
    }
}
