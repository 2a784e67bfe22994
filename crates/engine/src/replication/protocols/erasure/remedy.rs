//! The settings that *why* tries as remedies.

use super::settings::{SHARDS_LIMIT, Settings};
use crate::replication::{Price, SaferSetting};

/// A setting that may save a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingRemedy {
    /// Servers rebuild the shards that they lack.
    Rebuild,
    /// A write needs this many shards beyond k.
    ExtraShards(usize),
    /// A code with more parity.
    Code {
        /// k.
        data: usize,
        /// m.
        parity: usize,
    },
}

impl Settings {
    pub(super) fn safer(self, servers: usize) -> Vec<SettingRemedy> {
        let mut remedies = Vec::from_iter(self.rebuild_every.is_none().then_some(SettingRemedy::Rebuild));
        remedies.extend((self.extra_shards + 1..=self.parity_shards).take(2).map(SettingRemedy::ExtraShards));
        // Without a server for another shard, parity takes the place of data.
        let code = |parity: usize| SettingRemedy::Code { data: self.data_shards.min(servers - parity), parity };
        remedies.extend((self.parity_shards + 1..servers.min(SHARDS_LIMIT + 1)).take(2).map(code));
        remedies
    }
}

impl SaferSetting<Settings> for SettingRemedy {
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::Rebuild => settings.rebuild_every = Settings::default().rebuild_every,
            Self::ExtraShards(count) => settings.extra_shards = count,
            Self::Code { data, parity } => (settings.data_shards, settings.parity_shards) = (data, parity),
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Rebuild => "rebuild_every",
            Self::ExtraShards(_) => "extra_shards",
            Self::Code { .. } => "parity_shards",
        }
    }

    fn price(self) -> Price {
        match self {
            Self::Rebuild => Price::Trust,
            Self::ExtraShards(_) => Price::Refusals,
            Self::Code { .. } => Price::Disks,
        }
    }

    fn cost(self) -> &'static str {
        match self {
            Self::Rebuild => "reading k shards for each one that is rebuilt",
            Self::ExtraShards(_) => "refused writes while servers are down",
            Self::Code { .. } => "disk space for more parity",
        }
    }

    fn describe(self) -> String {
        match self {
            Self::Rebuild => "have servers rebuild the shards that they lack".to_owned(),
            Self::ExtraShards(count) => format!("acknowledge a write only after k + {count} shards are stored"),
            Self::Code { data, parity } => format!("use {data} data and {parity} parity shards"),
        }
    }
}
