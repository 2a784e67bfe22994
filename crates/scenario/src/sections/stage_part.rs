//! The optional parts of the stage, which a scenario lists under `show`.

use replicarium_engine::notation::word;
use serde::{Deserialize, Deserializer};

/// An optional part of the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StagePart {
    /// The zones, as areas around their servers.
    Zones,
    /// The coordinator, and the heartbeats that it gets.
    Coordinator,
    /// The text of each copy.
    Contents,
    /// Each server's clock, and each copy's timestamp.
    Timestamps,
    /// The consistent-hash ring, with the servers that hold each file.
    HashRing,
    /// How long the last operations took.
    Latencies,
    /// The time left on each read lease.
    Lease,
    /// The updates in flight, and those that are queued.
    Window,
    /// The servers that are in sync.
    InSyncSet,
    /// The version vector of each value.
    VersionVectors,
    /// The logs of servers that elect their leader, as the largest part of the picture.
    Logs,
    /// A timeline of the faults, and of the moments at which one could lose an acknowledged write.
    Faults,
    /// The design's nines of durability, with the calculator's chart.
    Durability,
    /// The settings that the scenario gives its database or its protocol.
    Settings,
}

const KEYWORDS: [(&str, StagePart); 14] = [
    ("zones", StagePart::Zones),
    ("coordinator", StagePart::Coordinator),
    ("contents", StagePart::Contents),
    ("timestamps", StagePart::Timestamps),
    ("hash ring", StagePart::HashRing),
    ("latencies", StagePart::Latencies),
    ("lease", StagePart::Lease),
    ("updates in flight", StagePart::Window),
    ("in-sync set", StagePart::InSyncSet),
    ("version vectors", StagePart::VersionVectors),
    ("logs", StagePart::Logs),
    ("faults", StagePart::Faults),
    ("durability", StagePart::Durability),
    ("settings", StagePart::Settings),
];

impl serde::Serialize for StagePart {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let keyword = KEYWORDS.iter().find(|(_, part)| part == self).map_or("", |(keyword, _)| keyword);
        serializer.serialize_str(keyword)
    }
}

impl<'de> Deserialize<'de> for StagePart {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let part = |text: &str| KEYWORDS.iter().find(|(keyword, _)| *keyword == text).map(|(_, part)| *part);
        word(deserializer, &KEYWORDS.map(|(keyword, _)| keyword), part)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for StagePart {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "StagePart".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({ "type": "string", "enum": KEYWORDS.map(|(keyword, _)| keyword) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scenario;

    #[test]
    fn show_is_part_of_the_presentation_and_not_a_setting() {
        let scenario = Scenario::parse("a.toml", "version = 2\nshow = [\"hash ring\", \"lease\"]").unwrap();
        assert_eq!(scenario.presentation.show, [StagePart::HashRing, StagePart::Lease]);
        assert_eq!(scenario.named_settings(), []);
    }

    #[test]
    fn an_unknown_part_is_reported_with_its_place_and_the_known_parts() {
        let error = Scenario::parse("a.toml", "version = 2\nshow = [\"zones\", \"ring\"]").unwrap_err();
        assert_eq!(error.field, "show");
        assert!(error.message.contains("\"hash ring\""), "{error}");
    }
}
