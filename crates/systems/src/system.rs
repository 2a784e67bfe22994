//! The systems that have a model.

use crate::catalog;
use crate::setting::{Setting, Source};

/// A real database, in the version that is modelled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum System {
    /// PostgreSQL with streaming replication and manual failover.
    PostgreSql,
    /// PostgreSQL with failover by Patroni.
    Patroni,
    /// One partition of a Kafka topic, and its producer.
    Kafka,
    /// Redis with replicas and Sentinel.
    Redis,
    /// An etcd cluster.
    Etcd,
    /// Cassandra in one datacenter.
    Cassandra,
    /// MySQL with asynchronous or semi-synchronous replication, and manual failover.
    MySql,
    /// MariaDB with asynchronous or semi-synchronous replication, and manual failover.
    MariaDb,
    /// A replica set of MongoDB, or a single server.
    MongoDb,
}

impl System {
    /// The first six systems. [`Self::LIST`] has all.
    pub const ALL: [Self; 6] = [Self::PostgreSql, Self::Patroni, Self::Kafka, Self::Redis, Self::Etcd, Self::Cassandra];

    /// All systems. Later releases may add to it.
    pub const LIST: &[Self] = &[
        Self::PostgreSql,
        Self::Patroni,
        Self::MySql,
        Self::MariaDb,
        Self::MongoDb,
        Self::Redis,
        Self::Kafka,
        Self::Etcd,
        Self::Cassandra,
    ];

    /// The keywords of all systems.
    #[must_use]
    pub fn names() -> Vec<&'static str> {
        Self::LIST.iter().map(|system| system.name()).collect()
    }

    /// The keyword in scenarios and on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::PostgreSql => "postgresql",
            Self::Patroni => "patroni",
            Self::Kafka => "kafka",
            Self::Redis => "redis",
            Self::Etcd => "etcd",
            Self::Cassandra => "cassandra",
            Self::MySql => "mysql",
            Self::MariaDb => "mariadb",
            Self::MongoDb => "mongodb",
        }
    }

    /// The name in a sentence.
    #[must_use]
    pub const fn title(self) -> &'static str {
        match self {
            Self::PostgreSql => "PostgreSQL",
            Self::Patroni => "Patroni",
            Self::Kafka => "Kafka",
            Self::Redis => "Redis",
            Self::Etcd => "etcd",
            Self::Cassandra => "Cassandra",
            Self::MySql => "MySQL",
            Self::MariaDb => "MariaDB",
            Self::MongoDb => "MongoDB",
        }
    }

    /// The version whose settings and defaults are used.
    #[must_use]
    pub const fn version(self) -> &'static str {
        match self {
            Self::PostgreSql => "18",
            Self::Patroni | Self::Kafka => "4",
            Self::Redis | Self::MongoDb => "8",
            Self::Etcd => "3.4",
            Self::Cassandra => "5",
            Self::MySql => "9",
            Self::MariaDb => "11",
        }
    }

    /// The system with this keyword, in any case. `postgres` is accepted too.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        let name = if name.eq_ignore_ascii_case("postgres") { "postgresql" } else { name };
        Self::LIST.iter().copied().find(|system| system.name().eq_ignore_ascii_case(name))
    }

    /// The settings that bear on replication.
    #[must_use]
    pub fn settings(self) -> &'static [Setting] {
        match self {
            Self::PostgreSql => catalog::postgresql::SETTINGS,
            Self::Patroni => &catalog::patroni::SETTINGS,
            Self::Kafka => catalog::kafka::SETTINGS,
            Self::Redis => catalog::redis::SETTINGS,
            Self::Etcd => catalog::etcd::SETTINGS,
            Self::Cassandra => catalog::cassandra::SETTINGS,
            Self::MySql => &catalog::mysql::MYSQL,
            Self::MariaDb => &catalog::mysql::MARIADB,
            Self::MongoDb => catalog::mongodb::SETTINGS,
        }
    }

    /// The setting with this name or alias. Case matters only if it does to the system.
    #[must_use]
    pub fn setting(self, name: &str) -> Option<&'static Setting> {
        let name = self.setting_name(name)?;
        self.settings().iter().find(|setting| setting.name == name)
    }

    /// The name of [`Self::setting`], for code that should not link the descriptions.
    #[doc(hidden)]
    #[must_use]
    pub fn setting_name(self, name: &str) -> Option<&'static str> {
        self.find(name).map(|setting| setting.name)
    }

    /// The settings without their sentences. Every page can parse a scenario, but few show these.
    pub(crate) fn undescribed(self) -> &'static [Setting] {
        macro_rules! undescribed {
            ($settings:expr) => {
                &const { catalog::undescribed::<{ $settings.len() }>($settings) }
            };
        }
        match self {
            Self::PostgreSql => undescribed!(catalog::postgresql::SETTINGS),
            Self::Patroni => undescribed!(&catalog::patroni::SETTINGS),
            Self::Kafka => undescribed!(catalog::kafka::SETTINGS),
            Self::Redis => undescribed!(catalog::redis::SETTINGS),
            Self::Etcd => undescribed!(catalog::etcd::SETTINGS),
            Self::Cassandra => undescribed!(catalog::cassandra::SETTINGS),
            Self::MySql => undescribed!(&catalog::mysql::MYSQL),
            Self::MariaDb => undescribed!(&catalog::mysql::MARIADB),
            Self::MongoDb => undescribed!(catalog::mongodb::SETTINGS),
        }
    }

    pub(crate) fn find(self, name: &str) -> Option<&'static Setting> {
        self.undescribed().iter().find(|setting| {
            let ignores_case = matches!(
                setting.source,
                Source::PostgreSql | Source::Redis | Source::Sentinel | Source::Etcd | Source::MySql
            );
            setting.names().any(|known| known == name || (ignores_case && known.eq_ignore_ascii_case(name)))
        })
    }

    /// The name of the setting that `name` may be a misspelling of.
    pub(crate) fn similar_name(self, name: &str) -> Option<&'static str> {
        if name.len() > 64 {
            return None;
        }
        let plain = |name: &str| name.to_ascii_lowercase().replace(['-', '.'], "_");
        let names = self.undescribed().iter().flat_map(Setting::names);
        let distances = names.map(|known| (strsim::osa_distance(&plain(name), &plain(known)), known));
        distances.filter(|(distance, known)| *distance <= 1 + usize::from(known.len() > 11)).min().map(|found| found.1)
    }
}
