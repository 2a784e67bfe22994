//! The environment variables that the usual images turn into settings.

use super::command_line::flags;
use super::container::Container;
use super::unit::Unit;
use crate::files::file::Priority;
use crate::files::syntax::shell;
use crate::system::System;

const FROM_ELSEWHERE: &str =
    "These variables may change any setting. Give the output of `docker compose config`, or the live settings.";

/// `number` tells the brokers apart.
pub(super) fn read(container: &Container, is_sentinel: bool, number: usize, unit: &mut Unit) {
    let is_bitnami = container.is_bitnami();
    if let Some(line) = container
        .more_variables
        .filter(|_| is_bitnami || matches!(unit.system, System::Kafka | System::Etcd | System::Patroni))
    {
        unit.gap(line, FROM_ELSEWHERE, None);
    }
    for &(line, name, value) in &container.variables {
        let Some(value) = value else { continue };
        if name == "REDIS_ARGS" || (is_bitnami && name.ends_with("_EXTRA_FLAGS") && !name.contains("CLIENT")) {
            flags(&shell::words(value).into_iter().map(|word| (line, word)).collect::<Vec<_>>(), number, unit);
        } else if unit.system == System::Patroni && matches!(name, "SPILO_CONFIGURATION" | "PATRONI_CONFIGURATION") {
            let first = value.lines().next().map_or(line, |start| unit.locate(line, start));
            value.lines().zip(first..).for_each(|(text, line)| unit.push("patroni.yml", Priority::File, line, text));
        } else if is_bitnami == name.starts_with("KAFKA_CFG_") || unit.system != System::Kafka {
            variable(line, name, value, number, unit);
        }
    }
    match unit.system {
        System::PostgreSql if is_bitnami => bitnami_postgresql(container, unit),
        System::Redis if is_bitnami && is_sentinel => {
            let (line, quorum) = container.variable("SENTINEL_QUORUM").unwrap_or((1, "2"));
            sentinel((line, quorum), container.variable("DOWN_AFTER_MILLISECONDS").unwrap_or((line, "60000")), unit);
        }
        System::Redis if is_bitnami => bitnami_redis(container, unit),
        _ => {}
    }
}

/// Reads a variable whose name is that of its setting.
pub(super) fn variable(line: usize, name: &str, value: &str, number: usize, unit: &mut Unit) {
    let after = |prefix| name.strip_prefix(prefix).map(str::to_ascii_lowercase);
    match unit.system {
        System::Kafka if name == "KAFKA_CREATE_TOPICS" => {
            unit.gap(
                line,
                "These topics have their own replication factors, which were not applied.",
                Some("default.replication.factor"),
            );
        }
        System::Kafka => {
            if let Some(key) = after("KAFKA_CFG_").or(after("KAFKA_")) {
                unit.write(&format!("server{number}.properties"), line, &key.replace('_', "."), value);
            }
        }
        System::Etcd => after("ETCD_").into_iter().for_each(|key| unit.set(line, &key.replace('_', "-"), value)),
        System::Cassandra => after("CASSANDRA_CFG_YAML_").into_iter().for_each(|key| unit.set(line, &key, value)),
        _ => {}
    }
}

fn bitnami_postgresql(container: &Container, unit: &mut Unit) {
    for (end, key) in [("_FSYNC", "fsync"), ("_WAL_LEVEL", "wal_level")] {
        container.variable(end).into_iter().for_each(|(line, value)| unit.set(line, key, value));
    }
    let mode = container.variable("_SYNCHRONOUS_COMMIT_MODE");
    if let Some((line, count)) = container.variable("_NUM_SYNCHRONOUS_REPLICAS").filter(|(_, count)| *count != "0") {
        let method = container.variable("_SYNCHRONOUS_REPLICAS_MODE").map_or("FIRST", |found| found.1);
        unit.set(line, "synchronous_standby_names", &format!("{method} {count} (*)"));
        if let Some((line, value)) = mode {
            unit.set(line, "synchronous_commit", value);
        }
    } else if let Some((line, _)) = mode {
        unit.warn(line, "This has no effect unless POSTGRESQL_NUM_SYNCHRONOUS_REPLICAS is above 0.");
    }
}

fn bitnami_redis(container: &Container, unit: &mut Unit) {
    let is_on = |value: &str| matches!(&*value.to_ascii_lowercase(), "yes" | "true" | "1");
    match container.variable("_AOF_ENABLED") {
        Some((line, value)) => unit.give(line, "appendonly", "appendonly", if is_on(value) { "yes" } else { "no" }),
        None => unit.suggest(1, "appendonly", "yes"),
    }
    if let Some((line, points)) = container.variable("_RDB_POLICY") {
        unit.give(line, "save", "save", points.replace('#', " ").as_str());
    } else if let Some((line, _)) = container.variable("_RDB_POLICY_DISABLED").filter(|(_, value)| is_on(value)) {
        unit.give(line, "save", "save", "");
    }
}

/// Adds the file of a Sentinel with these two values, each with its line.
pub(super) fn sentinel(quorum: (usize, &str), down_after: (usize, &str), unit: &mut Unit) {
    unit.push("sentinel.conf", Priority::Option, quorum.0, &format!("sentinel monitor master host 6379 {}", quorum.1));
    unit.push(
        "sentinel.conf",
        Priority::Option,
        down_after.0,
        &format!("sentinel down-after-milliseconds master {}", down_after.1),
    );
}
