//! Converts conditions to and from the syntax of `[[expect]]` entries.

use core::fmt::Write as _;

use replicarium_engine::notation::exact;
use replicarium_engine::sim::Span;
use serde::Deserialize;

use crate::condition::Condition;
use crate::sections::expect::{ExpectForm, LevelWord, OperationWord, RecoveryWord};
use crate::syntax::document::Document;
use crate::syntax::keywords::{Health, ServiceVerdictLabel, StatusLabel, VerdictLabel};
use crate::writer::command::{toml_string, zone_text};
use crate::writer::describe::describe;

/// A single condition, wrapped for parsing.
#[derive(Deserialize)]
struct Line {
    expect: ExpectForm,
}

fn time_bounds(least: Option<Span>, most: Option<Span>) -> String {
    let field = |name, bound: Option<Span>| bound.map_or_default(|bound| format!(", {name} = \"{}\"", exact(bound)));
    field("least", least) + &field("most", most)
}

impl Condition {
    /// The condition as a clause, such as `notes.txt is safe`.
    #[must_use]
    pub fn says(&self) -> String {
        describe(self)
    }

    /// The condition as an `[[expect]]` entry without a time, such as `file = "a.txt", verdict = "safe"`.
    #[must_use]
    pub fn text(&self) -> String {
        match self {
            Self::Verdict { file, verdict } => {
                let file = file.as_ref().map_or_else(String::new, |file| format!("file = {}, ", toml_string(file)));
                format!("{file}verdict = \"{}\"", VerdictLabel::from(verdict).as_str())
            }
            Self::ServiceVerdict { service, verdict } => {
                format!(
                    "service = {}, verdict = \"{}\"",
                    toml_string(service),
                    ServiceVerdictLabel::from(verdict).as_str()
                )
            }
            Self::CriticalZones { service, zones } => {
                let zones: Vec<String> = zones.iter().copied().map(zone_text).collect();
                format!("service = {}, critical_zones = [{}]", toml_string(service), zones.join(", "))
            }
            Self::Acknowledged { file, version } => format!("file = {}, acknowledged = {version}", toml_string(file)),
            Self::Read { file, version } => format!("file = {}, read = {version}", toml_string(file)),
            Self::Copies { file, count } => format!("file = {}, copies = {count}", toml_string(file)),
            Self::Health { file, server, health } => {
                let health = Health::from(health).as_str();
                format!("file = {}, server = \"{server}\", health = \"{health}\"", toml_string(file))
            }
            Self::Text { file, server, text } => {
                format!("file = {}, server = \"{server}\", text = {}", toml_string(file), toml_string(text))
            }
            Self::Primary(primary) => {
                format!("primary = \"{}\"", primary.map_or_else(|| "none".to_owned(), |server| server.to_string()))
            }
            Self::Primaries(count) => format!("primaries = {count}"),
            Self::Epoch(epoch) => format!("epoch = {epoch}"),
            Self::ServerEpoch { server, epoch } => format!("server = \"{server}\", epoch = {epoch}"),
            Self::Version { file, server, version } => {
                format!("file = {}, server = \"{server}\", version = {version}", toml_string(file))
            }
            Self::Log { server, terms } => format!("server = \"{server}\", log = {terms:?}"),
            Self::Committed { server, index } => format!("server = \"{server}\", committed = {index}"),
            Self::InSync(servers) => {
                let servers: Vec<String> = servers.iter().map(|server| format!("\"{server}\"")).collect();
                format!("in_sync = [{}]", servers.join(", "))
            }
            Self::Status { server, status } => {
                format!("server = \"{server}\", status = \"{}\"", StatusLabel::from(status).as_str())
            }
            Self::Availability { least_hundredths } => {
                format!("availability_percent = {}.{:02}", least_hundredths / 100, least_hundredths % 100)
            }
            Self::Latency { kind, percentile, least, most } => {
                let bounds = time_bounds(*least, *most);
                format!("latency = \"{}\", percentile = {percentile}{bounds}", OperationWord::word_of(*kind))
            }
            Self::Recovery { measure, least, most } => {
                format!("recovery = \"{}\"{}", RecoveryWord::word_of(*measure), time_bounds(*least, *most))
            }
            Self::Restorable { file, version } => format!("file = {}, restorable = {version}", toml_string(file)),
            Self::Count { counted, least, most } => {
                let mut text = format!("count = \"{}\"", counted.words());
                for (name, bound) in [("at_least", least), ("at_most", most)] {
                    if let Some(bound) = bound {
                        let _ = write!(text, ", {name} = {bound}");
                    }
                }
                text
            }
            Self::Consistency { file, level, holds } => {
                let file = file.as_ref().map_or_else(String::new, |file| format!("file = {}, ", toml_string(file)));
                let holds = if *holds { "" } else { ", holds = false" };
                format!("{file}consistency = \"{}\"{holds}", LevelWord::word_of(*level))
            }
        }
    }

    /// Parses the output of [`Self::text`]. `None` if it is invalid.
    #[must_use]
    pub fn read(text: &str) -> Option<Self> {
        let line = format!("expect = {{ {text} }}");
        let document = Document::parse("", &line, &[], &[]).ok()?;
        let read: Line = document.read().ok()?;
        Some(read.expect.expectation("", Span::from_micros(u64::MAX)).ok()?.condition)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scenario;

    #[test]
    fn conditions_round_trip() {
        let own = Scenario::all().iter().flat_map(|scenario| &scenario.expectations);
        let mut conditions: Vec<Condition> = own.map(|one| one.condition.clone()).collect();
        for text in [
            "primary = \"none\"",
            "service = \"web\", critical_zones = []",
            "service = \"web\", critical_zones = [\"A\", \"C\"]",
            "service = \"web\", verdict = \"one failure from down\"",
            "in_sync = [\"S1\", \"S3\"]",
            "file = \"a \\\"b\\\".txt\", read = 0",
            "file = \"a.txt\", server = \"S1\", text = \"one, two\\n\"",
            "file = \"a.txt\", server = \"S1\", version = 2",
            "server = \"S2\", log = [1, 1, 3]",
            "server = \"S2\", committed = 1",
            "server = \"S2\", epoch = 4",
            "availability_percent = 99.05",
            "latency = \"reads\", least = \"4 ms\", most = \"1.5 s\"",
            "count = \"bytes sent\", at_least = 1, at_most = 9",
            "consistency = \"linearizable\"",
            "file = \"a.txt\", consistency = \"monotonic reads\", holds = false",
        ] {
            conditions.push(Condition::read(text).unwrap());
        }
        assert!(conditions.len() > 40);
        for condition in conditions {
            let text = condition.text();
            assert_eq!(Condition::read(&text), Some(condition), "{text}");
        }
        assert_eq!(Condition::read("verdict = \"fine\""), None);
    }
}
