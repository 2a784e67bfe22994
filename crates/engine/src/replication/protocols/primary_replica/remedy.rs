//! Changes to the settings that may save a file.

use super::settings::{Settings, WhenShort};
use crate::replication::settings::{self, Price};
use crate::replication::{AckWhen, Acks};

/// The maximum number of different ack counts to suggest.
const COUNTS: usize = 5;
/// How many higher values of `min_in_sync` to suggest.
const MINIMUMS: usize = 2;

/// A setting that may save a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingRemedy {
    /// Servers reject messages from a deposed primary.
    Fencing,
    /// A primary that gets too few acks keeps waiting for them.
    WaitForAcks,
    /// A fixed number of replicas must acknowledge.
    AcksOf {
        /// How many.
        replicas: usize,
    },
    /// All in-sync replicas must acknowledge.
    AcksOfAll,
    /// An ack means that the update is on disk.
    AckOnDisk,
    /// An ack means that the update is on disk and applied.
    AckApplied,
    /// Writes are refused with fewer servers in sync.
    MinInSync {
        /// The minimum, including the primary.
        servers: usize,
    },
}

impl SettingRemedy {
    /// The safer settings for a cluster of `server_count` servers, cheapest first.
    pub(super) fn candidates(settings: &Settings, server_count: usize) -> Vec<Self> {
        let replicas = server_count.saturating_sub(1);
        let mut found = Vec::new();
        let mut offer = |is_useful: bool, remedy: Self| {
            if is_useful {
                found.push(remedy);
            }
        };
        offer(!settings.fencing, Self::Fencing);
        offer(settings.when_short != WhenShort::Wait, Self::WaitForAcks);
        if settings.acks != Acks::All {
            let from = settings.acks.needed(0) + 1;
            for count in (from..=replicas).take(COUNTS) {
                offer(true, Self::AcksOf { replicas: count });
            }
            offer(replicas > 0, Self::AcksOfAll);
        }
        offer(settings.ack_when < AckWhen::OnDisk, Self::AckOnDisk);
        offer(settings.ack_when < AckWhen::Applied, Self::AckApplied);
        for least in ((settings.min_in_sync + 1)..=server_count).take(MINIMUMS) {
            offer(true, Self::MinInSync { servers: least });
        }
        found
    }
}

impl settings::SaferSetting<Settings> for SettingRemedy {
    fn apply(self, settings: &mut Settings) {
        match self {
            Self::Fencing => settings.fencing = true,
            Self::WaitForAcks => settings.when_short = WhenShort::Wait,
            Self::AcksOf { replicas } => settings.acks = Acks::Count(replicas),
            Self::AcksOfAll => settings.acks = Acks::All,
            Self::AckOnDisk => settings.ack_when = AckWhen::OnDisk,
            Self::AckApplied => settings.ack_when = AckWhen::Applied,
            Self::MinInSync { servers } => settings.min_in_sync = servers,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Fencing => "fencing",
            Self::WaitForAcks => "when_short",
            Self::AcksOf { .. } | Self::AcksOfAll => "acks",
            Self::AckOnDisk | Self::AckApplied => "ack_when",
            Self::MinInSync { .. } => "min_in_sync",
        }
    }

    fn price(self) -> Price {
        match self {
            Self::Fencing => Price::NextToNothing,
            Self::WaitForAcks | Self::AcksOf { .. } | Self::AcksOfAll | Self::AckOnDisk | Self::AckApplied => {
                Price::Waiting
            }
            Self::MinInSync { .. } => Price::Refusals,
        }
    }

    fn cost(self) -> &'static str {
        match self {
            Self::Fencing => "an epoch number in each message",
            Self::WaitForAcks => "blocked writes while replicas are unreachable",
            Self::AcksOf { replicas: 1 } => "a round trip to the fastest replica on every write",
            Self::AcksOf { .. } => "the wait for the slowest of those acks on every write",
            Self::AcksOfAll => "a round trip to the slowest replica on every write",
            Self::AckOnDisk => "a disk sync on every write",
            Self::AckApplied => "a disk sync and the time to apply the update on every write",
            Self::MinInSync { .. } => "refused writes while too few servers are in sync",
        }
    }

    fn describe(self) -> String {
        match self {
            Self::Fencing => "turn fencing on".to_owned(),
            Self::WaitForAcks => "wait for acks without a timeout".to_owned(),
            Self::AcksOf { replicas: 1 } => "wait for an ack from 1 replica".to_owned(),
            Self::AcksOf { replicas } => format!("wait for acks from {replicas} replicas"),
            Self::AcksOfAll => "wait for acks from all in-sync replicas".to_owned(),
            Self::AckOnDisk => "acknowledge updates only once they are on disk".to_owned(),
            Self::AckApplied => "acknowledge updates only once they are applied".to_owned(),
            Self::MinInSync { servers } => format!("refuse a write that fewer than {servers} servers can store"),
        }
    }
}
