//! The settings that *why* tries as remedies.

use super::settings::{Conflicts, Settings};
use crate::replication::{Price, SaferSetting};

/// A setting that may save a write or a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is named after its setting")]
pub enum SettingRemedy {
    VersionVectors,
    KeepTombstones,
    AntiEntropy,
    StrictQuorum,
    ReadQuorum(usize),
    WriteQuorum(usize),
    ReplicationFactor(usize),
}

impl Settings {
    pub(super) fn safer(self, servers: usize) -> Vec<SettingRemedy> {
        let replicas = self.replication_factor;
        let switches = [
            (self.conflicts == Conflicts::LastWriterWins, SettingRemedy::VersionVectors),
            (self.tombstone_lifetime.is_some(), SettingRemedy::KeepTombstones),
            (self.anti_entropy_every.is_none(), SettingRemedy::AntiEntropy),
            (self.sloppy, SettingRemedy::StrictQuorum),
        ];
        let mut remedies: Vec<SettingRemedy> =
            switches.into_iter().filter_map(|(is_open, remedy)| is_open.then_some(remedy)).collect();
        // A read quorum that is too small to overlap every write quorum could help only by luck.
        let overlapping = (replicas + 1).saturating_sub(self.write_quorum).max(self.read_quorum + 1);
        remedies.extend((overlapping..=replicas).take(2).map(SettingRemedy::ReadQuorum));
        remedies.extend((self.write_quorum + 1..=replicas).take(2).map(SettingRemedy::WriteQuorum));
        remedies.extend((replicas + 1..=servers.min(255)).take(2).map(SettingRemedy::ReplicationFactor));
        remedies
    }
}

impl SaferSetting<Settings> for SettingRemedy {
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::VersionVectors => settings.conflicts = Conflicts::VersionVectors,
            Self::KeepTombstones => settings.tombstone_lifetime = None,
            Self::AntiEntropy => settings.anti_entropy_every = Some(settings.quorum_timeout + settings.quorum_timeout),
            Self::StrictQuorum => settings.sloppy = false,
            Self::ReadQuorum(count) => settings.read_quorum = count,
            Self::WriteQuorum(count) => settings.write_quorum = count,
            Self::ReplicationFactor(count) => settings.replication_factor = count,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::VersionVectors => "conflicts",
            Self::KeepTombstones => "tombstone_lifetime",
            Self::AntiEntropy => "anti_entropy_every",
            Self::StrictQuorum => "sloppy",
            Self::ReadQuorum(_) => "read_quorum",
            Self::WriteQuorum(_) => "write_quorum",
            Self::ReplicationFactor(_) => "replication_factor",
        }
    }

    fn price(self) -> Price {
        match self {
            Self::VersionVectors | Self::KeepTombstones => Price::NextToNothing,
            Self::AntiEntropy => Price::Trust,
            Self::ReadQuorum(_) | Self::WriteQuorum(_) => Price::Waiting,
            Self::StrictQuorum => Price::Refusals,
            Self::ReplicationFactor(_) => Price::Disks,
        }
    }

    fn cost(self) -> &'static str {
        match self {
            Self::VersionVectors => "siblings that clients have to merge",
            Self::KeepTombstones => "a little disk space for each deleted file",
            Self::AntiEntropy => "some background traffic",
            Self::StrictQuorum => "failed writes while too few replicas answer",
            Self::ReadQuorum(_) => "slower reads, which need more running replicas",
            Self::WriteQuorum(_) => "slower writes, which need more running replicas",
            Self::ReplicationFactor(_) => "disk space for more copies",
        }
    }

    fn describe(self) -> String {
        match self {
            Self::VersionVectors => "keep concurrent writes as siblings, with version vectors".to_owned(),
            Self::KeepTombstones => "never let tombstones expire".to_owned(),
            Self::AntiEntropy => "run anti-entropy in the background".to_owned(),
            Self::StrictQuorum => "use a strict quorum".to_owned(),
            Self::ReadQuorum(count) => format!("read from {count} replicas (R = {count})"),
            Self::WriteQuorum(count) => format!("write to {count} replicas (W = {count})"),
            Self::ReplicationFactor(count) => format!("keep {count} replicas (N = {count})"),
        }
    }
}
