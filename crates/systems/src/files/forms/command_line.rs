//! The options on a server's command line.

use super::unit::Unit;
use crate::files::file::Priority;
use crate::system::System;

/// Lines, keys and values, in the order in which a server applies them.
pub(super) type Options = Vec<(usize, String, String)>;

const UNREAD: &str = "This argument was not read, and may change any setting. If it is a variable, give the output of `docker compose config`.";

pub(super) fn parse(words: &[(usize, String)], unit: &mut Unit) -> Options {
    let mut words = words.iter().peekable();
    let mut options = Options::new();
    let system = unit.system;
    while let Some((line, word)) = words.next() {
        let is_value = |next: &str| !next.starts_with('-') || next[1..].parse::<u32>().is_ok();
        let mut next = || words.next_if(|(_, next)| is_value(next)).map(|(_, next)| next.as_str());
        let option = match (system, word.as_str()) {
            (System::Patroni, _) | (System::PostgreSql, "-i" | "-l") | (System::Cassandra, "-f" | "-R") => continue,
            (System::PostgreSql, "-F") => "fsync=off",
            (System::PostgreSql, "-D") => "data_directory",
            (System::PostgreSql, "-p" | "-h" | "-k" | "-N" | "-B" | "-d") => "port",
            (System::PostgreSql, "-c") | (System::Kafka, "--override") => next().unwrap_or_default(),
            (System::PostgreSql, _) if word.starts_with("-c") => word[2..].trim_ascii_start(),
            (System::MongoDb, "-f") => "config",
            (System::Etcd, _) if word.starts_with('-') => word.trim_start_matches('-'),
            (System::Redis | System::Kafka, _) if options.is_empty() && !word.starts_with(['-', '$']) => {
                options.push((*line, "config".to_owned(), word.clone()));
                continue;
            }
            _ => word.strip_prefix("--").unwrap_or_default(),
        };
        let (key, attached) = option.split_once(['=', ' ']).map_or((option, None), |(key, value)| (key, Some(value)));
        let line = unit.locate(*line, if key.is_empty() { word } else { key });
        let mut values: Vec<&str> = attached.or_else(&mut next).into_iter().collect();
        values.extend(std::iter::from_fn(|| (system == System::Redis).then(&mut next)?));
        // In a list, a whole option can hide in the value of another.
        let hides_option =
            values.iter().any(|value| value.contains(" -") || value.contains(":--")) && key != "archive_command";
        if key.is_empty()
            || hides_option
            || !key.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"-_.".contains(&letter))
        {
            unit.gap(line, UNREAD, None);
            continue;
        }
        let key =
            if system == System::PostgreSql { key.to_ascii_lowercase().replace('-', "_") } else { key.to_owned() };
        let value = if values.is_empty() && system == System::Etcd { "true".to_owned() } else { values.join(" ") };
        options.push((line, key, value.trim_matches(['"', '\'']).to_owned()));
    }
    options
}

/// Makes the options those of the simulated servers. `number` tells the brokers apart.
pub(super) fn apply(options: &Options, number: usize, unit: &mut Unit) {
    for (line, key, value) in options {
        let line = *line;
        let key = key.as_str();
        match unit.system {
            System::Kafka => unit.write(&format!("server{number}.properties"), line, key, value),
            System::MongoDb => mongodb(line, key, value, unit),
            System::MySql | System::MariaDb if key.starts_with("defaults") && key.ends_with("file") => {}
            System::MySql | System::MariaDb => {
                let sign = if value.is_empty() { "" } else { "=" };
                unit.push("options", Priority::Option, line, &format!("{key}{sign}{value}"));
            }
            _ => unit.set(line, key, value),
        }
    }
}

fn mongodb(line: usize, key: &str, value: &str, unit: &mut Unit) {
    match key {
        "journalCommitInterval" => unit.give(line, "commitIntervalMs", "commitIntervalMs", value),
        "smallfiles" | "noprealloc" => unit.give(line, "version", "version", 4),
        "nojournal" | "storageEngine" if value != "wiredTiger" => {
            unit.refuse(line, "only WiredTiger with a journal has a model");
        }
        "shardsvr" | "configsvr" => {
            unit.refuse(line, "this is a sharded cluster, which has no model; ask a member of one shard");
        }
        _ if key == "syncdelay" || (key == "setParameter" && (value.contains("journal") || value.contains("sync"))) => {
            unit.gap(line, UNREAD, None);
        }
        _ => {}
    }
}
