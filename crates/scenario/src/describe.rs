//! Conditions in words.

use replicarium_engine::notation::shown;
use replicarium_engine::sim::ServerId;
use replicarium_engine::text::quoted;

use crate::expect::{Condition, Counted, OperationWord};
use crate::word::{Health, StatusLabel, VerdictLabel};

fn range(least: Option<impl core::fmt::Display>, most: Option<impl core::fmt::Display>) -> String {
    match (least, most) {
        (Some(least), Some(most)) => format!("from {least} to {most}"),
        (Some(least), None) => format!("at least {least}"),
        (None, Some(most)) => format!("at most {most}"),
        (None, None) => "any".to_owned(),
    }
}

/// A list of servers for a sentence.
#[must_use]
pub fn names(servers: &[ServerId]) -> String {
    let names: Vec<String> = servers.iter().map(ToString::to_string).collect();
    if names.is_empty() { "no server".to_owned() } else { names.join(", ") }
}

/// What should hold, as the end of a sentence.
#[must_use]
pub fn describe(condition: &Condition) -> String {
    match condition {
        Condition::Verdict { file: Some(file), verdict } => {
            format!("{file} is {}", VerdictLabel::from(verdict).as_str())
        }
        Condition::Verdict { file: None, verdict } => format!("every file is {}", VerdictLabel::from(verdict).as_str()),
        Condition::Acknowledged { file, version } => format!("v{version} of {file} is the last acknowledged one"),
        Condition::Read { file, version: 0 } => format!("the last read of {file} finds no such file"),
        Condition::Read { file, version } => format!("the last read of {file} finds v{version}"),
        Condition::Copies { file, count: 1 } => format!("{file} has 1 fresh copy"),
        Condition::Copies { file, count } => format!("{file} has {count} fresh copies"),
        Condition::Health { file, server, health } => {
            format!("the copy of {file} on {server} is {}", Health::from(health).as_str())
        }
        Condition::Text { file, server, text } => format!("{server} has {} in {file}", quoted(text.trim_end())),
        Condition::Primary(Some(server)) => format!("{server} is the primary"),
        Condition::Primary(None) => "there is no primary".to_owned(),
        Condition::Primaries(0) => "no server believes that it is the primary".to_owned(),
        Condition::Primaries(1) => "1 server believes that it is the primary".to_owned(),
        Condition::Primaries(count) => format!("{count} servers believe that they are the primary"),
        Condition::Epoch(epoch) => format!("the epoch is {epoch}"),
        Condition::InSync(servers) => format!("{} are in sync", names(servers)),
        Condition::Status { server, status } => format!("{server} is {}", StatusLabel::from(status).as_str()),
        Condition::Availability { least_hundredths } => {
            format!("at least {} % of the operations get an ok", percent(*least_hundredths))
        }
        Condition::Latency { kind, percentile, least, most } => {
            let range = range(least.map(shown), most.map(shown));
            format!("the {percentile}th percentile of the latency of {} is {range}", OperationWord::word_of(*kind))
        }
        Condition::Count { counted, least, most } => {
            format!("the number of {} is {}", counted_things(*counted), range(*least, *most))
        }
    }
}

/// Hundredths of a percent as a percentage.
#[must_use]
pub fn percent(hundredths: u32) -> String {
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}

/// What is counted, for a sentence: in the words of the format, where they make one.
fn counted_things(counted: Counted) -> &'static str {
    match counted {
        Counted::RotFound => "corrupt copies found",
        Counted::RotRepaired => "corrupt copies repaired",
        Counted::WentAsync => "times that a primary went on without acks",
        other => other.words(),
    }
}
