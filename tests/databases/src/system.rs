//! The systems that have cases.

use std::path::{Path, PathBuf};

/// A database, with one file of cases and one of outcomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum System {
    /// Streaming replication with manual failover.
    Postgresql,
    /// Redis, with or without Sentinel.
    Redis,
    /// etcd.
    Etcd,
}

impl System {
    /// Every system.
    pub const ALL: [Self; 3] = [Self::Postgresql, Self::Redis, Self::Etcd];

    /// The name of its files, without the extension.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Postgresql => "postgresql",
            Self::Redis => "redis",
            Self::Etcd => "etcd",
        }
    }

    pub(crate) fn file_in(self, folder: &str) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join(folder).join(self.name()).with_extension("toml")
    }
}
