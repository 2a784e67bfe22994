//! The images whose start-up is known, and the versions in their tags.

use super::unit::Unit;
use crate::files::ignored::among;
use crate::system::System;

/// A system, its images' repositories, their folder for data, and the paths from which they load settings.
const KNOWN: [(System, &str, &str, &str); 9] = [
    (System::PostgreSql, "postgres postgis/postgis pgvector/pgvector timescale/timescaledb", POSTGRESQL_DATA, ""),
    (
        System::MySql,
        "mysql percona/percona-server",
        "/var/lib/mysql",
        "/etc/my.cnf /etc/mysql/my.cnf /etc/mysql/conf.d",
    ),
    (System::MariaDb, "mariadb", "/var/lib/mysql", "/etc/mysql/my.cnf /etc/mysql/conf.d /etc/mysql/mariadb.conf.d"),
    (System::MongoDb, "mongo mongodb/mongodb-community-server percona/percona-server-mongodb", "/data/db", ""),
    (System::Redis, "redis redis/redis-stack redis/redis-stack-server", "/data", ""),
    (System::Kafka, "confluentinc/cp-kafka confluentinc/cp-server", "/var/lib/kafka/data", ""),
    (System::Kafka, "apache/kafka apache/kafka-native", "/tmp/kafka-logs", ""),
    (System::Etcd, "coreos/etcd etcd-development/etcd", "/default.etcd", ""),
    (System::Cassandra, "cassandra", "/var/lib/cassandra", "/etc/cassandra/cassandra.yaml"),
];
const POSTGRESQL_DATA: &str = "/var/lib/postgresql/data";
const REGISTRIES: [&str; 5] = ["docker.io/", "quay.io/", "gcr.io/", "public.ecr.aws/docker/", "library/"];
/// These follow the current release.
const CURRENT_TAGS: &str = "latest alpine bookworm trixie noble lts innovation oracle";

#[derive(Clone, Copy)]
pub(super) struct Image<'n> {
    text: &'n str,
    repository: &'n str,
    tag: &'n str,
}

impl<'n> Image<'n> {
    pub fn new(text: &'n str) -> Self {
        // The default of a variable still tells the system.
        let full = text.strip_prefix("${").and_then(|rest| rest.split_once(":-")).map_or(text, |(_, default)| default);
        let full = REGISTRIES.iter().fold(full, |rest, start| rest.strip_prefix(start).unwrap_or(rest));
        let (named, untagged) = full.split_once('@').map_or((full, "latest"), |(named, _)| (named, "?"));
        let start = named.rfind('/').unwrap_or(0);
        let end = named[start..].find([':', '}']).map_or(named.len(), |end| start + end);
        Self { text, repository: &named[..end], tag: named.get(end + 1..).unwrap_or(untagged) }
    }

    pub fn is_missing(self) -> bool {
        self.text.is_empty()
    }

    /// The last part of its repository.
    pub fn name(self) -> &'n str {
        let name = self.repository.rsplit('/').next().unwrap_or_default();
        if name.starts_with("spilo") { "spilo" } else { name }
    }

    pub fn is_bitnami(self) -> bool {
        self.repository.starts_with("bitnami/") || self.repository.starts_with("bitnamilegacy/")
    }

    fn known(self) -> Option<&'static (System, &'static str, &'static str, &'static str)> {
        KNOWN.iter().find(|(_, repositories, ..)| among(repositories, self.repository).is_some())
    }

    pub fn is_known(self, system: System) -> bool {
        let is_own = self.is_bitnami() && self.name().trim_end_matches("-sentinel") == system.name();
        is_own || self.known().is_some_and(|known| known.0 == system)
    }

    /// Whether its server loads a mount at this path without being told to.
    pub fn loads(self, path: &str) -> bool {
        let folder = path.strip_suffix(".cnf").and_then(|path| path.rsplit_once('/')).map_or("?", |(folder, _)| folder);
        self.known().is_some_and(|known| among(known.3, path).or(among(known.3, folder)).is_some())
    }

    /// The folders of which one must be kept, and the path at which the image mounts a volume of its own.
    pub fn data(self, system: System) -> (Vec<String>, &'static str) {
        let old = self.known().map_or("", |known| known.2);
        let new = || "/var/lib/postgresql/18/docker".to_owned();
        match self.numbers() {
            _ if self.is_bitnami() => (vec![format!("/bitnami/{}/data", system.name())], ""),
            Some((18.., _)) if old == POSTGRESQL_DATA => (vec![new()], ""),
            // Version 18 refuses to start with a volume at the old path.
            None if old == POSTGRESQL_DATA => (vec![new(), old.to_owned()], ""),
            _ => (vec![old.to_owned()], old),
        }
    }

    /// The major and the minor version. A tag without the latter follows the newest.
    fn numbers(self) -> Option<(u8, u8)> {
        let tag = self.tag.split_once("pg").map_or(self.tag.trim_start_matches('v'), |(_, rest)| rest);
        let mut numbers = tag.split('-').next()?.split('.').map(str::parse);
        Some((numbers.next()?.ok()?, numbers.next().and_then(Result::ok).unwrap_or(u8::MAX)))
    }

    /// Takes the version from the tag, and reports an image or a tag that is not known.
    pub fn read(self, line: usize, unit: &mut Unit) {
        let system = unit.system;
        let line = unit.locate(line, self.text);
        let version = system.setting_name("version");
        if self.text.contains('$') {
            return unit.gap(
                line,
                "This image depends on a variable. Give the output of `docker compose config`.",
                None,
            );
        }
        if !self.is_known(system) {
            return unit.gap(
                line,
                "This image is not known. It may change any setting, and keep its data anywhere.",
                None,
            );
        }
        let Some((major, minor)) = self.numbers() else {
            if among(CURRENT_TAGS, self.tag).is_none() {
                unit.gap(line, "This tag doesn't tell the version, and older ones can lose more.", version);
            }
            return;
        };
        // Confluent 8.0 is Kafka 4.0.
        let major = major.saturating_sub(if self.repository.starts_with("confluentinc/") { 4 } else { 0 });
        if version.is_some() {
            unit.give(line, "version", "version", format!("{major}.{minor}").as_str());
        }
        match (system, major) {
            (System::Kafka | System::MongoDb, ..5) => {}
            (System::MySql, ..8)
            | (System::PostgreSql | System::MariaDb, ..10)
            | (System::Redis | System::Etcd, ..3) => {
                let setting = system.setting_name("sync_binlog");
                unit.gap(line, "This version is so old that its defaults differ, and can lose more.", setting);
            }
            _ if !system.version().starts_with(&major.to_string()) => {
                unit.warn(
                    line,
                    &format!("This is version {major}, and the model has the defaults of {}.", system.version()),
                );
            }
            _ => {}
        }
    }
}
