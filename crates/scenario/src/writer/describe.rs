//! Conditions in words.

use replicarium_consistency::Level;
use replicarium_engine::notation::shown;
use replicarium_engine::sim::ServerId;
use replicarium_engine::text::quoted;

use crate::condition::{Condition, Counted};
use crate::sections::expect::OperationWord;
use crate::syntax::keywords::{Health, StatusLabel, VerdictLabel};

fn range(least: Option<impl core::fmt::Display>, most: Option<impl core::fmt::Display>) -> String {
    match (least, most) {
        (Some(least), Some(most)) => format!("between {least} and {most}"),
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
        Condition::CriticalZones { service, zones } if zones.is_empty() => {
            format!("{service} survives the loss of any one zone")
        }
        Condition::CriticalZones { service, zones } => {
            format!("{service} depends on {}", replicarium_engine::text::listed(zones))
        }
        Condition::ServiceVerdict { service, verdict } => format!("{service} is {verdict}"),
        Condition::Acknowledged { file, version } => format!("the last acknowledged version of {file} is v{version}"),
        Condition::Read { file, version: 0 } => format!("the last read of {file} finds no file"),
        Condition::Read { file, version } => format!("the last read of {file} returns v{version}"),
        Condition::Copies { file, count: 1 } => format!("{file} has 1 fresh copy"),
        Condition::Copies { file, count } => format!("{file} has {count} fresh copies"),
        Condition::Health { file, server, health } => {
            format!("the copy of {file} on {server} is {}", Health::from(health).as_str())
        }
        Condition::Text { file, server, text } => format!("{server} has {} in {file}", quoted(text.trim_end())),
        Condition::Primary(Some(server)) => format!("{server} is the primary"),
        Condition::Primary(None) => "there is no primary".to_owned(),
        Condition::Primaries(0) => "no server believes it is the primary".to_owned(),
        Condition::Primaries(1) => "1 server believes it is the primary".to_owned(),
        Condition::Primaries(count) => format!("{count} servers believe they are the primary"),
        Condition::Consistency { file, level, holds } => {
            let of = file.as_ref().map_or_default(|file| format!(" of {file}"));
            match (level, holds) {
                (Level::Linearizable, _) => {
                    format!("the history{of} is {}linearizable", if *holds { "" } else { "not " })
                }
                (_, true) => format!("the history{of} satisfies {}", level.keyword()),
                (_, false) => format!("the history{of} violates {}", level.keyword()),
            }
        }
        Condition::Recovery { measure, least, most } => {
            format!("the {} is {}", measure.noun(), range(least.map(shown), most.map(shown)))
        }
        Condition::Restorable { file, version: 0 } => format!("no available backup has {file}"),
        Condition::Restorable { file, version } => format!("a restore would bring back {file} v{version}"),
        Condition::Epoch(epoch) => format!("the epoch is {epoch}"),
        Condition::ServerEpoch { server, epoch } => format!("{server} is in epoch {epoch}"),
        Condition::Version { file, server, version: 0 } => format!("{server} has no copy of {file}"),
        Condition::Version { file, server, version } => format!("{server} has {file} v{version}"),
        Condition::Log { server, terms } if terms.is_empty() => format!("the log of {server} is empty"),
        Condition::Log { server, terms } => {
            let terms: Vec<String> = terms.iter().map(ToString::to_string).collect();
            format!("the terms in the log of {server} are {}", terms.join(", "))
        }
        Condition::Committed { server, index } => format!("the commit index of {server} is {index}"),
        Condition::InSync(servers) => match servers.len() {
            0 => "no server is in sync".to_owned(),
            1 => format!("only {} is in sync", names(servers)),
            _ => format!("{} are in sync", names(servers)),
        },
        Condition::Status { server, status } => format!("{server} is {}", StatusLabel::from(status).as_str()),
        Condition::Availability { least_hundredths } => {
            format!("at least {} % of operations succeed", percent(*least_hundredths))
        }
        Condition::Latency { kind, percentile, least, most } => {
            let range = range(least.map(shown), most.map(shown));
            format!("the p{percentile} latency of {} is {range}", OperationWord::word_of(*kind))
        }
        Condition::Count { counted, least: None, most: Some(0) } => {
            format!("the number of {} is 0", counted_things(*counted))
        }
        Condition::Count { counted, least: Some(least), most: Some(most) } if least == most => {
            format!("the number of {} is {most}", counted_things(*counted))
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

/// The noun phrase for a counter in a sentence. Defaults to the format's keyword.
fn counted_things(counted: Counted) -> &'static str {
    match counted {
        Counted::Done => "successful operations",
        Counted::Refused => "refused operations",
        Counted::Unknown => "operations with an unknown outcome",
        Counted::Retried => "retries",
        Counted::DifferingFiles => "files that differ between sites",
        Counted::LostFiles => "acknowledged files lost",
        Counted::CutOff => "discarded updates",
        Counted::Repeated => "deduplicated requests",
        Counted::Fenced => "messages rejected by fencing",
        Counted::RefusedCommands => "refused commands",
        Counted::BrokenInvariants => "invariant violations",
        Counted::RotFound => "corrupt copies found",
        Counted::RotRepaired => "corrupt copies repaired",
        Counted::WentAsync => "fallbacks to asynchronous replication",
        other => other.words(),
    }
}
