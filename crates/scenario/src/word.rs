//! The format's keywords, each for one value of an engine type.

use replicarium_engine::check::{CopyHealth, Verdict};
use replicarium_engine::client::{Arrivals, ReadTarget};
use replicarium_engine::notation::{read_labels, word, words};
use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::world::{Direction, ServerStatus};
use serde::Deserialize;
use serde::de::Deserializer;

words!(
    /// Where a client reads.
    ReadTargetWord(ReadTarget):
    "primary" => ReadTarget::Primary,
    "nearest" => ReadTarget::Nearest,
    "any" => ReadTarget::Any,
);
words!(
    /// How operations are spread over time.
    ArrivalsWord(Arrivals):
    "steady" => Arrivals::Steady,
    "poisson" => Arrivals::Poisson,
);
words!(
    /// Which messages a partition loses.
    DirectionWord(Direction):
    "both" => Direction::Both,
    "into" => Direction::Into,
    "out of" => Direction::OutOf,
);
read_labels!(
    /// What became of a file.
    VerdictLabel(Verdict):
    /// At least two running servers have what was acknowledged.
    "safe" => Safe,
    /// One more failure can lose it.
    "at risk" => AtRisk,
    /// It exists, but no client can reach it now.
    "unavailable" => Unavailable,
    /// What the client was told is kept is gone.
    "lost after it was acknowledged" | "lost" => LostAcknowledged,
    /// The client was never told ok, and no copy is left.
    "lost, never acknowledged" => LostUnacknowledged,
    /// A write is under way and nothing was acknowledged yet.
    "pending" => Pending,
    /// It was deleted, as a client had asked.
    "deleted" => Deleted,
);
read_labels!(
    /// How a copy compares with what was acknowledged.
    Health(CopyHealth):
    /// It has the last acknowledged write.
    "fresh" => Fresh,
    /// It lacks the last acknowledged write.
    "stale" => Stale,
    /// Its bytes are corrupt.
    "corrupt" => Corrupt,
    /// There is none, or its disk is lost.
    "missing" => Missing,
);
read_labels!(
    /// Whether a server runs.
    StatusLabel(ServerStatus):
    /// It runs.
    "up" => Up,
    /// It does nothing for a while.
    "paused" => Paused,
    /// It stopped; its disk is kept.
    "crashed" => Crashed,
    /// It stopped, and its disk is lost.
    "killed" => Killed,
);

/// Which instances of a service serve. The service protocols define the keywords.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ServiceModeWord(pub ProtocolKind);

impl<'de> Deserialize<'de> for ServiceModeWord {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let words: Vec<&str> = ProtocolKind::service_words().collect();
        word(deserializer, &words, ProtocolKind::service).map(Self)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for ServiceModeWord {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "ServiceModeWord".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let words: Vec<&str> = ProtocolKind::service_words().collect();
        schemars::json_schema!({ "type": "string", "enum": words })
    }
}
