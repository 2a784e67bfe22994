//! The format's keywords, each for one value of an engine type.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::client::{Arrivals, ReadTarget};
use replicarium_engine::notation::{read_labels, word, words};
use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::world::ledger::{ServiceVerdict, Verdict};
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
    /// The state of a file's acknowledged data.
    VerdictLabel(Verdict):
    /// A client can read the file, and at least two running servers have the acknowledged data.
    "safe" => Safe,
    /// A client can read the file, but one more failure can lose it or make it unreachable.
    "at risk" => AtRisk,
    /// The file is intact, but no client can read it now.
    "unavailable" => Unavailable,
    /// An acknowledged write is lost, or an acknowledged deletion was undone.
    "lost after it was acknowledged" | "lost" => LostAcknowledged,
    /// The write was never acknowledged, and no copy is left.
    "lost, never acknowledged" => LostUnacknowledged,
    /// A write is in progress, and nothing has been acknowledged yet.
    "pending" => Pending,
    /// A client deleted the file.
    "deleted" => Deleted,
);
read_labels!(
    /// The state of a service.
    ServiceVerdictLabel(ServiceVerdict):
    /// Calls succeed, also after the kill of any one server.
    "up" => Up,
    /// Calls succeed, but the kill of one server would stop them.
    "one failure from down" => AtRisk,
    /// It gets more calls than its active instances can serve.
    "overloaded" => Overloaded,
    /// Calls fail, or wait for a failover.
    "down" => Down,
);
read_labels!(
    /// How a copy compares with the last acknowledged version of its file.
    Health(CopyHealth):
    /// The copy has the last acknowledged write.
    "fresh" => Fresh,
    /// The copy lacks the last acknowledged write.
    "stale" => Stale,
    /// The copy's bytes are corrupt.
    "corrupt" => Corrupt,
    /// The server has no copy, or its disk was lost.
    "missing" => Missing,
    /// The copy holds a write that the system has discarded.
    "diverged" => Diverged,
);
read_labels!(
    /// The status of a server.
    StatusLabel(ServerStatus):
    /// The server is running.
    "up" => Up,
    /// The server is frozen until it is resumed.
    "paused" => Paused,
    /// The server has stopped, but its disk is intact.
    "crashed" => Crashed,
    /// The server has stopped, and its disk is lost.
    "killed" => Killed,
);

/// Which instances of a service serve. The service protocols define the keywords.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ServiceModeWord(pub ProtocolKind);

impl ServiceModeWord {
    pub fn word(self) -> &'static str {
        ProtocolKind::service_words().find(|word| ProtocolKind::service(word) == Some(self.0)).unwrap_or_default()
    }
}

impl Default for ServiceModeWord {
    fn default() -> Self {
        Self(ProtocolKind::service_mode(false))
    }
}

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
