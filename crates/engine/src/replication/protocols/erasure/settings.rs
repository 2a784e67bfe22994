//! The settings of erasure coding.

use serde::{Deserialize, Serialize};

use crate::notation::{Period, PeriodOrNever, Whole, table};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::settings::Rule;
use crate::sim::Span;

/// The most data shards, and the most parity shards.
pub(super) const SHARDS_LIMIT: usize = 32;

#[expect(clippy::cast_possible_wrap, reason = "it is small")]
type Shards<const LEAST: i64> = Whole<u32, LEAST, { SHARDS_LIMIT as i64 }>;

/// The settings of all erasure-coded groups of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the table below documents each field, for the schema too")]
pub struct Settings {
    pub data_shards: usize,
    pub parity_shards: usize,
    pub extra_shards: usize,
    pub straggler_wait: Span,
    pub rebuild_every: Option<Span>,
    pub request_timeout: Span,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            data_shards: 4,
            parity_shards: 2,
            extra_shards: 1,
            straggler_wait: Span::from_millis(60),
            rebuild_every: Some(Span::from_millis(500)),
            request_timeout: Span::from_millis(600),
        }
    }
}

table!(Settings {
    /// k: how many shards a file is cut into. Any k shards rebuild it. Defaults to 4.
    data_shards: Shards<1>,
    /// m: how many parity shards are added. A file with all its shards survives the loss of any m. Defaults to 2.
    parity_shards: Shards<1>,
    /// How many shards beyond k must be stored before a write is acknowledged. A write also needs more than m. Defaults to 1.
    extra_shards: Shards<0>,
    /// How long a write waits for its last shards, and a read for its data shards. Defaults to "60 ms".
    straggler_wait: Period,
    /// How often a server looks for shards that it lacks, or "never". Defaults to "500 ms".
    rebuild_every: PeriodOrNever,
    /// How long a server tries to finish a read or a write. Defaults to "600 ms".
    request_timeout: Period,
});

impl Settings {
    pub(super) const fn shards(&self) -> usize {
        self.data_shards + self.parity_shards
    }

    /// The fewest servers that are enough for a read and leave too few for another version. They are also a majority.
    pub(super) fn least_quorum(&self) -> usize {
        self.data_shards.max(self.parity_shards + 1)
    }

    /// How many servers each phase of a write needs.
    pub(super) fn write_quorum(&self) -> usize {
        self.least_quorum().max(self.data_shards + self.extra_shards)
    }

    pub(super) fn is_write_quorum(&self, servers: usize) -> bool {
        servers >= self.write_quorum() || (2 * servers >= self.shards() && broken(Mutation::CommitWithHalf))
    }
}

/// A setting that can change during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SettingChange {
    /// How many shards beyond k a write needs.
    ExtraShards(usize),
}

impl Rule<Settings> for SettingChange {
    fn apply(self, settings: &mut Settings) {
        Self::ExtraShards(settings.extra_shards) = self;
    }

    fn holds(self, settings: &Settings) -> bool {
        self == Self::ExtraShards(settings.extra_shards)
    }

    fn is_possible(self) -> bool {
        matches!(self, Self::ExtraShards(..=SHARDS_LIMIT))
    }

    fn changes_promises(self) -> bool {
        true
    }

    fn name(self) -> &'static str {
        "extra_shards"
    }

    fn describe(self) -> String {
        let Self::ExtraShards(count) = self;
        format!("the extra shards that a write needs to {count}")
    }
}
