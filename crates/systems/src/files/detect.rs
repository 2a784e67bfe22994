//! Recognizes the system that files belong to.

use std::collections::BTreeMap;

use super::file::File;
use super::names::Names;
use super::reading::FileError;
use super::{ignored, kafka};
use crate::setting::Source;
use crate::system::System;

const LINES_LIMIT: usize = 2_000;

/// Finds the format of each file, and the system of all.
pub(super) fn system(files: &mut [File], wanted: Option<System>) -> Result<System, FileError> {
    let mut system = wanted;
    for file in files.iter_mut() {
        file.format = file.format.or_else(|| format_of(file));
        system = match (system, file.format) {
            (Some(System::Patroni), Some(System::PostgreSql)) | (Some(System::MariaDb), Some(System::MySql)) => system,
            (Some(System::PostgreSql), Some(System::Patroni)) | (Some(System::MySql), Some(System::MariaDb))
                if wanted.is_none() =>
            {
                file.format
            }
            (Some(system), Some(format)) if system != format => {
                let found = format.title();
                let expected = system.title();
                return Err(
                    file.error(format!("this configures {found}, not {expected}; give the files of one system"))
                );
            }
            _ => system.or(file.format),
        };
    }
    system.ok_or_else(|| {
        let names = System::names().join(", ");
        files[0].error(format!(
            "it is not clear which system this configures; give the whole file, or name the system ({names})"
        ))
    })
}

/// The system whose own file it is.
pub(super) fn format_of(file: &File) -> Option<System> {
    let has_section = |name| file.text.lines().any(|line| line.trim_ascii_start().starts_with(name));
    let content =
        if has_section("[mysqld") || has_section("[mariadb") { Some(System::MySql) } else { by_content(file.text) };
    match (content, by_name(&file.base_name)) {
        // A mistyped line in postgresql.conf must not turn it into YAML.
        (Some(System::Patroni), named @ Some(System::PostgreSql)) => named,
        (Some(System::MySql), named) if has_section("[mariadb") || named == Some(System::MariaDb) => {
            Some(System::MariaDb)
        }
        (content, named) => content.or(named),
    }
}

fn by_name(name: &str) -> Option<System> {
    let has = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
    let is_yaml = has(&[".yml", ".yaml"]);
    let is_conf = has(&[".conf"]);
    if has(&["patroni"]) && (is_yaml || has(&[".json"])) {
        Some(System::Patroni)
    } else if has(&["postgres", "recovery"]) && is_conf {
        Some(System::PostgreSql)
    } else if has(&["server", "broker", "kafka", "producer", "topic"]) && has(&[".properties"]) {
        Some(System::Kafka)
    } else if has(&["redis", "sentinel"]) && is_conf {
        Some(System::Redis)
    } else if has(&["etcd"]) && (is_yaml || is_conf) {
        Some(System::Etcd)
    } else if has(&["cassandra"]) && is_yaml {
        Some(System::Cassandra)
    } else if has(&["maria"]) && has(&[".cnf"]) {
        Some(System::MariaDb)
    } else if has(&["my", "server"]) && has(&[".cnf", "my.ini"]) {
        Some(System::MySql)
    } else if has(&["mongo"]) && (is_conf || has(&[".cfg"])) {
        Some(System::MongoDb)
    } else {
        None
    }
}

/// The system that knows over three times as many of the keys as the others together.
fn by_content(text: &str) -> Option<System> {
    let mut counts: BTreeMap<System, usize> = BTreeMap::new();
    let lines = text.split(['\n', '\r']).map(|line| line.trim_start_matches([' ', '\t', '{', '"', '\'']));
    for line in lines.filter(|line| line.starts_with(|first: char| first.is_ascii_alphabetic())).take(LINES_LIMIT) {
        let (key, rest) = line.split_at(line.find([' ', '\t', '=', ':', '"', '\'']).unwrap_or(line.len()));
        let key = key.to_ascii_lowercase();
        let has_colon = rest.trim_start_matches([' ', '"', '\'']).starts_with(':');
        for &system in System::LIST {
            if knows(system, &key, has_colon) {
                *counts.entry(system).or_default() += 1;
            }
        }
    }
    let total: usize = counts.values().sum();
    counts.into_iter().find(|(_, count)| 4 * count > 3 * total).map(|(system, _)| system)
}

fn knows(system: System, key: &str, has_colon: bool) -> bool {
    let is_known = |key, common: Names| {
        common.contains(key)
            || system.setting(key).is_some_and(|setting| setting.source != Source::Deployment)
            || ignored::find(system, key).is_some()
    };
    match system {
        System::PostgreSql => {
            !has_colon && is_known(key, Names("shared_buffers listen_addresses work_mem data_directory include_dir"))
        }
        System::Patroni => has_colon && is_known(key, Names("scope restapi bootstrap postgresql")),
        System::Kafka if key == "topic" => has_colon,
        System::Kafka => {
            let bare = kafka::without_prefix(key);
            (!has_colon || key.contains('.'))
                && (is_known(bare, kafka::BROKER_KEYS) || kafka::CLIENT_KEYS.contains(bare))
        }
        System::Redis => {
            !has_colon && is_known(key, Names("sentinel requirepass dbfilename protected-mode maxmemory daemonize"))
        }
        System::Etcd => {
            has_colon && is_known(key, Names("initial-cluster listen-peer-urls listen-client-urls data-dir"))
        }
        System::Cassandra => {
            has_colon
                && is_known(key.trim_end_matches("_in_ms"), Names("seed_provider partitioner commitlog_directory"))
        }
        System::MySql => !has_colon && is_known(key, Names("innodb_buffer_pool_size datadir")),
        // Its keys count for MySQL.
        System::MariaDb => false,
        System::MongoDb if has_colon => {
            is_known(key, Names("dbpath systemlog replsetname bindip processmanagement oplogsizemb wiredtiger"))
        }
        System::MongoDb => Names("dbpath replset logpath bind_ip").contains(key),
    }
}
