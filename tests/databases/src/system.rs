//! The systems that run here.

use std::path::{Path, PathBuf};

/// A database.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum System {
    /// Streaming replication with manual failover.
    Postgresql,
    /// Redis, with or without Sentinel.
    Redis,
    /// etcd.
    Etcd,
    /// PostgreSQL under Patroni, with one etcd member.
    Patroni,
    /// MySQL with manual failover.
    Mysql,
    /// MariaDB with manual failover.
    Mariadb,
    /// A replica set of MongoDB.
    Mongodb,
}

impl System {
    /// The systems that have cases.
    pub const WITH_CASES: [Self; 3] = [Self::Postgresql, Self::Redis, Self::Etcd];
    /// The systems that have rows.
    pub const ALL: [Self; 7] =
        [Self::Postgresql, Self::Redis, Self::Etcd, Self::Patroni, Self::Mysql, Self::Mariadb, Self::Mongodb];

    /// The name of its files, without the extension.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Postgresql => "postgresql",
            Self::Redis => "redis",
            Self::Etcd => "etcd",
            Self::Patroni => "patroni",
            Self::Mysql => "mysql",
            Self::Mariadb => "mariadb",
            Self::Mongodb => "mongodb",
        }
    }

    /// The product's model of it.
    ///
    /// # Panics
    /// If the product has no system of its name.
    #[must_use]
    pub fn model(self) -> replicarium_systems::System {
        replicarium_systems::System::from_name(self.name()).expect("every system has a model")
    }

    pub(crate) fn file_in(self, folder: &str) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join(folder).join(self.name()).with_extension("toml")
    }
}
