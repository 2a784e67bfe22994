//! The status of Kafka's topics, with or without the cluster's features.

use super::{Lines, observe_version, report_stalled};
use crate::files::file::File;
use crate::files::forms::Unit;
use crate::system::System;

pub(super) const COMMAND: &str = "(kafka-topics.sh --bootstrap-server localhost:9092 --describe --exclude-internal \
    && kafka-features.sh --bootstrap-server localhost:9092 describe)";

struct Topic<'t> {
    line: usize,
    settings: Vec<(&'t str, &'t str)>,
    /// The fewest of any partition.
    replicas: usize,
    in_sync: usize,
}

fn after<'t>(line: &'t str, label: &str) -> Option<&'t str> {
    line.split_once(label)?.1.split_ascii_whitespace().next().filter(|word| !word.ends_with(':'))
}

impl Topic<'_> {
    fn get(&self, name: &str) -> Option<&str> {
        self.settings.iter().find(|(key, _)| *key == name).map(|(_, value)| *value)
    }

    fn least(&self) -> usize {
        self.get("min.insync.replicas").and_then(|value| value.parse().ok()).unwrap_or(1).min(self.replicas)
    }
}

fn topics<'t>(lines: &Lines<'t>) -> Vec<Topic<'t>> {
    let mut topics: Vec<Topic> = Vec::new();
    for &(line, text) in lines.iter().filter(|(_, text)| text.starts_with("Topic:")) {
        let count = |label| text.contains(label).then(|| after(text, label).map_or(0, |list| list.split(',').count()));
        if let Some(replicas) = after(text, "ReplicationFactor:").and_then(|factor| factor.parse().ok()) {
            let settings =
                after(text, "Configs:").unwrap_or_default().split(',').filter_map(|pair| pair.split_once('='));
            topics.push(Topic { line, settings: settings.collect(), replicas, in_sync: replicas });
        } else if let Some(topic) = topics.last_mut() {
            topic.replicas = topic.replicas.min(count("Replicas:").unwrap_or(usize::MAX));
            let is_offline = matches!(after(text, "Leader:"), Some("none" | "-1"));
            topic.in_sync = if is_offline { 0 } else { topic.in_sync.min(count("Isr:").unwrap_or(topic.replicas)) };
        }
    }
    topics
}

pub(super) fn unit<'a>(file: &'a File<'a>, lines: &Lines<'a>) -> Option<Unit<'a>> {
    let topics = topics(lines);
    let topic = topics.iter().min_by_key(|topic| (topic.in_sync, topic.least()))?;
    let mut unit = Unit::live(file, System::Kafka);
    let line = topic.line;
    let level = |feature: &str| {
        lines
            .iter()
            .find(|(_, line)| line.contains(feature))
            .and_then(|(_, line)| after(line, "FinalizedVersionLevel:"))
    };
    if let Some(version) = level("Feature: metadata.version") {
        observe_version(version, &mut unit);
        let has_eligible_leaders = level("eligible.leader.replicas.version").is_some_and(|level| level != "0");
        unit.give(line, "version", "version", if has_eligible_leaders { "4.1" } else { "3" });
        // A setting that is not listed has its default.
        unit.write("topic.properties", line, "min.insync.replicas", "1");
    }
    topic.settings.iter().for_each(|(key, value)| unit.write("topic.properties", line, key, value));
    let mut replicas = topic.replicas;
    if topic.in_sync < topic.least().max(1) {
        report_stalled(
            line,
            "A partition refuses acks=all, since it has no leader or too few replicas in sync",
            &mut unit,
        );
    } else if topic.in_sync < replicas {
        unit.differ(&format!(
            "A partition has only {} of its {replicas} replicas in sync, so the answer counts only those.",
            topic.in_sync
        ));
        replicas = topic.in_sync;
    }
    unit.write("topic.properties", line, "replication.factor", &replicas.to_string());
    if topics.len() > 1 {
        unit.warn(
            line,
            "This topic has the fewest replicas in sync, so the answer is for it. Choose another with --topic.",
        );
    }
    let differs = |other: &&Topic| {
        (replicas > 1 && other.least() != topic.least())
            || ["unclean.leader.election.enable", "flush.messages"]
                .iter()
                .any(|name| other.get(name) != topic.get(name))
    };
    if let Some(other) = topics.iter().find(differs) {
        unit.gap(other.line, "This topic has other settings, and may lose more. Check each alone, with --topic.", None);
    }
    Some(unit)
}
