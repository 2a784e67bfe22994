//! Recognizes the system that files belong to.

use super::file::File;
use super::reading::FileError;
use super::{ignored, kafka};
use crate::setting::Source;
use crate::system::System;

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
    let names: [(System, &[&str], &[&str]); 9] = [
        (System::Patroni, &["patroni"], &[".yml", ".yaml", ".json"]),
        (System::PostgreSql, &["postgres", "recovery"], &[".conf"]),
        (System::Kafka, &["server", "broker", "kafka", "producer", "topic"], &[".properties"]),
        (System::Redis, &["redis", "sentinel"], &[".conf"]),
        (System::Etcd, &["etcd"], &[".yml", ".yaml", ".conf"]),
        (System::Cassandra, &["cassandra"], &[".yml", ".yaml"]),
        (System::MariaDb, &["maria"], &[".cnf"]),
        (System::MySql, &["my", "server"], &[".cnf", "my.ini"]),
        (System::MongoDb, &["mongo"], &[".conf", ".cfg"]),
    ];
    let has = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
    names.into_iter().find(|(_, words, endings)| has(words) && has(endings)).map(|found| found.0)
}

/// The system that knows far more of the keys than the others together.
fn by_content(text: &str) -> Option<System> {
    let distinct = System::LIST.iter().filter(|system| **system != System::MariaDb);
    let mut counts: Vec<(usize, System)> = distinct.map(|system| (0, *system)).collect();
    let lines = text.split(['\n', '\r']).map(|line| line.trim_start_matches([' ', '\t', '{', '"', '\'']));
    for line in lines.filter(|line| line.starts_with(|first: char| first.is_ascii_alphabetic())).take(2_000) {
        let (key, rest) = line.split_at(line.find([' ', '\t', '=', ':', '"', '\'']).unwrap_or(line.len()));
        let has_colon = rest.trim_start_matches([' ', '"', '\'']).starts_with(':');
        for (count, system) in &mut counts {
            *count += usize::from(knows(*system, &key.to_ascii_lowercase(), has_colon));
        }
    }
    let total: usize = counts.iter().map(|(count, _)| count).sum();
    counts.into_iter().find(|(count, _)| 4 * count > 3 * total).map(|found| found.1)
}

fn knows(system: System, key: &str, has_colon: bool) -> bool {
    let (fits, key, common): (bool, &str, &[&str]) = match system {
        System::PostgreSql => {
            (!has_colon, key, &["shared_buffers listen_addresses work_mem data_directory include_dir"])
        }
        System::Patroni => (has_colon, key, &["scope restapi bootstrap postgresql"]),
        System::Kafka if key == "topic" => return has_colon,
        System::Kafka => {
            (!has_colon || key.contains('.'), kafka::without_prefix(key), &[kafka::BROKER_KEYS, kafka::CLIENT_KEYS])
        }
        System::Redis => (!has_colon, key, &["sentinel requirepass dbfilename protected-mode maxmemory daemonize"]),
        System::Etcd => (has_colon, key, &["initial-cluster listen-peer-urls listen-client-urls data-dir"]),
        System::Cassandra => {
            (has_colon, key.trim_end_matches("_in_ms"), &["seed_provider partitioner commitlog_directory"])
        }
        System::MySql | System::MariaDb => (!has_colon, key, &["innodb_buffer_pool_size datadir"]),
        System::MongoDb => {
            (has_colon, key, &["dbpath systemlog replsetname bindip processmanagement oplogsizemb wiredtiger"])
        }
    };
    fits && (common.iter().any(|keys| ignored::among(keys, key).is_some())
        || system.setting(key).is_some_and(|setting| setting.source != Source::Deployment)
        || ignored::find(system, key).is_some())
}
