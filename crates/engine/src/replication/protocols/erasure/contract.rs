//! What erasure coding guarantees under its settings, and which settings can't work.

use super::offered::OFFERED;
use super::remedy::SettingRemedy;
use super::settings::{SettingChange, Settings};
use crate::replication::offered::Offered;
use crate::replication::settings::time;
use crate::replication::{AckTerms, ControlPolicy, Keeps, Promises, ReadsAnywhere, ReadsForward, counted};

impl Settings {
    /// Only the write quorum is promised. A file that has all its shards survives m losses, but the next write may
    /// replace it with one that has fewer.
    pub(super) fn promises(&self, control: &ControlPolicy) -> Promises {
        let keeps = match self.write_quorum() - self.data_shards {
            spare if spare > 0 && control.checksums => Keeps::LostDisks(spare),
            _ => Keeps::Crashes,
        };
        // Otherwise two reads can use servers that have nothing in common.
        let reads = if self.data_shards > self.parity_shards { ReadsForward::Confirmed } else { ReadsForward::Never };
        Promises {
            keeps,
            reads,
            reads_anywhere: if self.rebuild_every.is_some() {
                ReadsAnywhere::Unpromised
            } else {
                ReadsAnywhere::MayStayStale
            },
            corrupt_unserved: control.checksums,
            acks: AckTerms::quorum(self.write_quorum()),
        }
    }

    pub(super) fn rows(&self, control: &ControlPolicy) -> Vec<(&'static str, String)> {
        let mut rows = vec![
            ("Protocol", "Erasure coding".to_owned()),
            ("Shards", format!("{} data + {} parity", self.data_shards, self.parity_shards)),
            ("Acknowledged after", format!("{} shards are committed", self.write_quorum())),
            (
                "Rebuild",
                self.rebuild_every.map_or_else(|| "off".to_owned(), |period| format!("every {}", time(period))),
            ),
        ];
        // These two are rules of the coordinator.
        rows.extend(ControlPolicy { read_lease: None, unclean_election: false, ..*control }.unusual_rows());
        rows
    }
}

impl crate::replication::Settings for Settings {
    type Change = SettingChange;
    type Remedy = SettingRemedy;

    const OFFERED: &'static [Offered] = OFFERED;
    const KEY_SETTINGS: &'static [&'static str] = &["data_shards", "parity_shards"];

    fn conflict(&self, copies: Option<usize>, servers: usize) -> Option<(&'static str, String)> {
        let Self { data_shards: data, parity_shards: parity, extra_shards: extra, .. } = *self;
        let shards = self.shards();
        if extra > parity {
            return Some((
                "extra_shards",
                format!("no write can store {data} + {extra} of {shards} shards; lower extra_shards to {parity}"),
            ));
        }
        if let Some(copies) = copies.filter(|copies| *copies != shards) {
            return Some((
                "data_shards",
                format!("a file in {data} + {parity} shards can't have copies = {copies}; leave out its copies"),
            ));
        }
        (shards > servers).then(|| {
            let has = counted(servers as u64, "server");
            ("data_shards", format!("{data} + {parity} shards don't fit on {has}; use {shards} servers, or lower data_shards or parity_shards"))
        })
    }

    fn change(&self, name: &str) -> Option<SettingChange> {
        (name == "extra_shards").then_some(SettingChange::ExtraShards(self.extra_shards))
    }

    fn weaker(self, other: Self) -> Self {
        Self { extra_shards: self.extra_shards.min(other.extra_shards), ..self }
    }

    fn remedies(self, server_count: usize) -> Vec<SettingRemedy> {
        self.safer(server_count)
    }
}
