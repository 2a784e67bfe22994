//! The settings of multi-primary replication.

use serde::{Deserialize, Serialize};

use crate::notation::{Period, Value, table, words};
use crate::replication::{DataType, Rule, SiteTopology};
use crate::sim::Span;

/// What becomes of concurrent writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Resolution {
    /// All are kept, until a client that has read them writes again.
    Siblings,
    /// The one with the latest timestamp is kept.
    LastWriterWins,
    /// There are none, because one site accepts all writes of a file.
    HomeSite,
    /// Every file is a counter, and all increments count.
    Counter,
    /// Every file is an observed-remove set of lines.
    Set,
    /// Every file is a text, into which all insertions and erasures are merged.
    Text,
}

impl Resolution {
    pub(super) const fn data_type(self) -> Option<DataType> {
        match self {
            Self::Siblings | Self::LastWriterWins | Self::HomeSite => None,
            Self::Counter => Some(DataType::Counter),
            Self::Set => Some(DataType::Set),
            Self::Text => Some(DataType::Text),
        }
    }
}

words!(
    /// What becomes of concurrent writes.
    ResolutionWord(Resolution):
    "siblings" => Resolution::Siblings,
    "last writer wins" | "last-writer-wins" => Resolution::LastWriterWins,
    "home site" | "home-site" => Resolution::HomeSite,
    "counter" => Resolution::Counter,
    "set" => Resolution::Set,
    "text" => Resolution::Text,
);

words!(
    /// Which site sends updates to which.
    TopologyWord(SiteTopology):
    "all-to-all" | "all to all" => SiteTopology::AllToAll,
    "star" => SiteTopology::Star,
    "ring" => SiteTopology::Ring,
);

impl From<Resolution> for Value {
    fn from(resolution: Resolution) -> Self {
        Self::Word(ResolutionWord::word_of(resolution))
    }
}

impl From<SiteTopology> for Value {
    fn from(topology: SiteTopology) -> Self {
        Self::Word(TopologyWord::word_of(topology))
    }
}

/// The settings of all multi-primary groups of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the table below documents each field, for the schema too")]
pub struct Settings {
    pub resolution: Resolution,
    pub topology: SiteTopology,
    pub causal_delivery: bool,
    pub duplicate_detection: bool,
    pub catch_up_every: Span,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            resolution: Resolution::Siblings,
            topology: SiteTopology::AllToAll,
            causal_delivery: true,
            duplicate_detection: true,
            catch_up_every: Span::from_millis(100),
        }
    }
}

table!(Settings {
    /// What becomes of concurrent writes: "siblings" (the default), "last writer wins" or "home site"; or the CRDT that
    /// every file is: "counter", "set" or "text".
    resolution: ResolutionWord,
    /// Which site sends updates to which: "all-to-all" (the default), "star" around the first server, or a one-way
    /// "ring".
    topology: TopologyWord,
    /// Whether a site holds an update back until it has all updates that came before. Defaults to true.
    causal_delivery: bool,
    /// Whether a site ignores an update or a request that it already has. Defaults to true.
    duplicate_detection: bool,
    /// How often a site asks another one for the updates that it lacks. Defaults to "100 ms".
    catch_up_every: Period,
});

/// A setting that can change during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SettingChange {
    /// The topology.
    Topology(SiteTopology),
}

impl Rule<Settings> for SettingChange {
    fn apply(self, settings: &mut Settings) {
        let Self::Topology(topology) = self;
        settings.topology = topology;
    }

    fn holds(self, settings: &Settings) -> bool {
        self == Self::Topology(settings.topology)
    }

    fn is_possible(self) -> bool {
        true
    }

    fn changes_promises(self) -> bool {
        false
    }

    fn name(self) -> &'static str {
        "topology"
    }

    fn describe(self) -> String {
        let Self::Topology(topology) = self;
        format!("the topology to {}", TopologyWord::word_of(topology))
    }
}
