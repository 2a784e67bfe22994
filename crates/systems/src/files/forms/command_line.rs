//! The options on a server's command line.

use super::extract::Extract;
use crate::files::file::Priority;
use crate::files::syntax::shell;
use crate::files::syntax::yaml::Item;
use crate::system::System;

/// A word of a command, with the line on which its YAML value begins.
pub(super) struct Word {
    pub line: usize,
    pub text: String,
}

impl Word {
    pub fn split(line: usize, script: &str) -> Vec<Self> {
        shell::words(script).into_iter().map(|text| Self { line, text }).collect()
    }

    pub fn from_item(item: Item) -> Self {
        Self { line: item.line, text: item.text().to_owned() }
    }

    /// Whether it separates two commands.
    pub fn is_separator(&self) -> bool {
        self.text == ";"
    }
}

/// A key and its value, from a command line, a variable or a file.
#[derive(Clone)]
pub(super) struct ServerOption {
    pub line: usize,
    pub key: String,
    pub value: String,
}

impl ServerOption {
    pub fn new(line: usize, key: &str, value: &str) -> Self {
        Self { line, key: key.to_owned(), value: value.to_owned() }
    }

    /// Whether it turns a flag of MySQL on.
    pub fn is_on(&self) -> bool {
        matches!(&*self.value.to_ascii_lowercase(), "" | "1" | "on" | "true")
    }
}

/// In the order in which a server applies them.
pub(super) type Options = Vec<ServerOption>;

const UNREAD: &str = "This argument was not read, and may change any setting. If it is a variable, give the output of `docker compose config`.";

pub(super) fn parse(words: &[Word], extract: &mut Extract) -> Options {
    let mut words = words.iter().peekable();
    let mut options = Options::new();
    let system = extract.system;
    while let Some(Word { line, text: word }) = words.next() {
        let is_value = |next: &str| !next.starts_with('-') || next[1..].parse::<u32>().is_ok();
        let mut next = || words.next_if(|next| is_value(&next.text)).map(|next| next.text.as_str());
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
                options.push(ServerOption::new(*line, "config", word));
                continue;
            }
            _ => word.strip_prefix("--").unwrap_or_default(),
        };
        let mut parts = option.splitn(2, ['=', ' ']);
        let key = parts.next().unwrap_or_default();
        let line = extract.locate(*line, if key.is_empty() { word } else { key });
        let mut values: Vec<&str> = parts.next().or_else(&mut next).into_iter().collect();
        if system == System::Redis {
            values.extend(std::iter::from_fn(next));
        }
        // In a list, a whole option can hide in the value of another.
        let hides_option =
            values.iter().any(|value| value.contains(" -") || value.contains(":--")) && key != "archive_command";
        if key.is_empty()
            || hides_option
            || !key.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"-_.".contains(&letter))
        {
            extract.gap(line, UNREAD, None);
            continue;
        }
        let key =
            if system == System::PostgreSql { key.to_ascii_lowercase().replace('-', "_") } else { key.to_owned() };
        let value = if values.is_empty() && system == System::Etcd { "true".to_owned() } else { values.join(" ") };
        options.push(ServerOption::new(line, &key, value.trim_matches(['"', '\''])));
    }
    options
}

/// Makes the options those of the simulated servers. `number` tells the brokers apart.
pub(super) fn apply(options: &Options, number: usize, extract: &mut Extract) {
    for ServerOption { line, key, value } in options {
        let line = *line;
        let key = key.as_str();
        match extract.system {
            System::Kafka => extract.write(&format!("server{number}.properties"), line, key, value),
            System::MongoDb => mongodb(line, key, value, extract),
            System::MySql | System::MariaDb if key.starts_with("defaults") && key.ends_with("file") => {}
            System::MySql | System::MariaDb => {
                let sign = if value.is_empty() { "" } else { "=" };
                extract.push("options", Priority::Option, line, &format!("{key}{sign}{value}"));
            }
            _ => extract.set(line, key, value),
        }
    }
}

fn mongodb(line: usize, key: &str, value: &str, extract: &mut Extract) {
    match key {
        "journalCommitInterval" => extract.give(line, "commitIntervalMs", "commitIntervalMs", value),
        "smallfiles" | "noprealloc" => extract.give(line, "version", "version", 4),
        "nojournal" | "storageEngine" if value != "wiredTiger" => {
            extract.refuse(line, "only WiredTiger with a journal has a model");
        }
        "shardsvr" | "configsvr" => {
            extract.refuse(line, "this is a sharded cluster, which has no model; ask a member of one shard");
        }
        _ if key == "syncdelay" || (key == "setParameter" && (value.contains("journal") || value.contains("sync"))) => {
            extract.gap(line, UNREAD, None);
        }
        _ => {}
    }
}
