//! The images whose start-up is known, and the versions in their tags.

use super::extract::Extract;
use crate::files::names::Names;
use crate::system::System;
use crate::value::Version;

struct KnownImage {
    system: System,
    repositories: Names<'static>,
    data_folder: &'static str,
    /// The files and folders from which its server loads settings by default.
    loads: Names<'static>,
}

/// Where an image keeps its data by default.
pub(super) struct DataFolders {
    pub current: String,
    /// The folder of older versions, if the tag may stand for one.
    pub older: Option<&'static str>,
    /// Where the image mounts an anonymous volume.
    pub own_volume: Option<&'static str>,
}

const KNOWN: [KnownImage; 9] = [
    KnownImage {
        system: System::PostgreSql,
        repositories: Names("postgres postgis/postgis pgvector/pgvector timescale/timescaledb"),
        data_folder: POSTGRESQL_DATA,
        loads: Names(""),
    },
    KnownImage {
        system: System::MySql,
        repositories: Names("mysql percona/percona-server"),
        data_folder: "/var/lib/mysql",
        loads: Names("/etc/my.cnf /etc/mysql/my.cnf /etc/mysql/conf.d"),
    },
    KnownImage {
        system: System::MariaDb,
        repositories: Names("mariadb"),
        data_folder: "/var/lib/mysql",
        loads: Names("/etc/mysql/my.cnf /etc/mysql/conf.d /etc/mysql/mariadb.conf.d"),
    },
    KnownImage {
        system: System::MongoDb,
        repositories: Names("mongo mongodb/mongodb-community-server percona/percona-server-mongodb"),
        data_folder: "/data/db",
        loads: Names(""),
    },
    KnownImage {
        system: System::Redis,
        repositories: Names("redis redis/redis-stack redis/redis-stack-server"),
        data_folder: "/data",
        loads: Names(""),
    },
    KnownImage {
        system: System::Kafka,
        repositories: Names("confluentinc/cp-kafka confluentinc/cp-server"),
        data_folder: "/var/lib/kafka/data",
        loads: Names(""),
    },
    KnownImage {
        system: System::Kafka,
        repositories: Names("apache/kafka apache/kafka-native"),
        data_folder: "/tmp/kafka-logs",
        loads: Names(""),
    },
    KnownImage {
        system: System::Etcd,
        repositories: Names("coreos/etcd etcd-development/etcd"),
        data_folder: "/default.etcd",
        loads: Names(""),
    },
    KnownImage {
        system: System::Cassandra,
        repositories: Names("cassandra"),
        data_folder: "/var/lib/cassandra",
        loads: Names("/etc/cassandra/cassandra.yaml"),
    },
];
const POSTGRESQL_DATA: &str = "/var/lib/postgresql/data";
const REGISTRIES: [&str; 5] = ["docker.io/", "quay.io/", "gcr.io/", "public.ecr.aws/docker/", "library/"];
/// These follow the current release.
const CURRENT_TAGS: Names = Names("latest alpine bookworm trixie noble lts innovation oracle");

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
        let named = full.split('@').next().unwrap_or_default();
        // A digest alone doesn't show the version.
        let untagged = if full.contains('@') { "" } else { "latest" };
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

    fn known(self) -> Option<&'static KnownImage> {
        KNOWN.iter().find(|known| known.repositories.contains(self.repository))
    }

    pub fn is_known(self, system: System) -> bool {
        let is_own = self.is_bitnami() && self.name().trim_end_matches("-sentinel") == system.name();
        is_own || self.known().is_some_and(|known| known.system == system)
    }

    /// Whether its server loads a mount at this path without being told to.
    pub fn loads(self, path: &str) -> bool {
        let Some(known) = self.known() else { return false };
        let parent = path.strip_suffix(".cnf").and_then(|path| path.rsplit_once('/'));
        known.loads.contains(path) || parent.is_some_and(|(folder, _)| known.loads.contains(folder))
    }

    pub fn data(self, system: System) -> DataFolders {
        if self.is_bitnami() {
            return DataFolders { current: format!("/bitnami/{}/data", system.name()), older: None, own_volume: None };
        }
        let folder = self.known().map(|known| known.data_folder);
        if folder == Some(POSTGRESQL_DATA) && self.version().is_none_or(|version| version.major >= 18) {
            // Version 18 refuses to start with a volume at the old path.
            let older = if self.version().is_none() { folder } else { None };
            return DataFolders { current: "/var/lib/postgresql/18/docker".to_owned(), older, own_volume: None };
        }
        DataFolders { current: folder.unwrap_or_default().to_owned(), older: None, own_volume: folder }
    }

    fn version(self) -> Option<Version> {
        Version::from_tag(self.tag.split_once("pg").map_or(self.tag.trim_start_matches('v'), |(_, rest)| rest))
    }

    /// Takes the version from the tag, and reports an image or a tag that is not known.
    pub fn read(self, line: usize, extract: &mut Extract) {
        let system = extract.system;
        let line = extract.locate(line, self.text);
        let version = system.setting_name("version");
        if self.text.contains('$') {
            return extract.gap(
                line,
                "This image depends on a variable. Give the output of `docker compose config`.",
                None,
            );
        }
        if !self.is_known(system) {
            return extract.gap(
                line,
                "This image is not known. It may change any setting, and keep its data anywhere.",
                None,
            );
        }
        let Some(Version { major, minor }) = self.version() else {
            if !CURRENT_TAGS.contains(self.tag) {
                extract.gap(line, "This tag doesn't tell the version, and older ones can lose more.", version);
            }
            return;
        };
        // Confluent 8.0 is Kafka 4.0.
        let is_confluent = self.repository.starts_with("confluentinc/");
        let major = major.saturating_sub(if is_confluent { 4 } else { 0 });
        if version.is_some() {
            extract.give(line, "version", "version", Version { major, minor });
        }
        let is_modelled = Version::from_tag(system.version()).is_some_and(|modelled| modelled.major == major);
        if !is_modelled && !is_confluent {
            extract.image_version.get_or_insert(major);
        }
        match (system, major) {
            (System::Kafka | System::MongoDb, ..5) => {}
            (System::MySql, ..8)
            | (System::PostgreSql | System::MariaDb, ..10)
            | (System::Redis | System::Etcd, ..3) => {
                let setting = system.setting_name("sync_binlog");
                extract.gap(line, "This version is so old that its defaults differ, and can lose more.", setting);
            }
            _ if !is_modelled => {
                extract.warn(
                    line,
                    &format!("This is version {major}, and the model has the defaults of {}.", system.version()),
                );
            }
            _ => {}
        }
    }
}
