//! The status of Kafka's topics, with or without the cluster's features.

use super::{INCOMPLETE, NEVER_TRIED, observe_version, report_stalled};
use crate::files::fault_kind::FaultKind;
use crate::files::file::File;
use crate::files::forms::Extract;
use crate::files::ignored::BEFORE_KAFKA_4;
use crate::files::kafka::TOPIC_FILE;
use crate::files::syntax::listing::{self, Line, Row};
use crate::system::System;
use crate::value::Version;

pub(super) const COMMAND: &str = "(kafka-topics.sh --bootstrap-server localhost:9092 --describe --exclude-internal \
    && kafka-features.sh --bootstrap-server localhost:9092 describe)";

/// From this version on, `min.insync.replicas` counts only up to the replication factor.
const CAPS_MINIMUM: Version = Version { major: 3, minor: 7 };
const LAST_WITHOUT_ELIGIBLE_LEADERS: Version = Version { major: 4, minor: 0 };
const CHOOSE_TOPIC: &str = "add `--topic NAME` to `kafka-topics.sh`";

struct Topic<'t> {
    line: usize,
    settings: Vec<Row<'t>>,
    /// The fewest replicas of any partition.
    replicas: usize,
    /// The fewest in-sync replicas of any partition.
    in_sync: usize,
}

impl Topic<'_> {
    /// The value in effect. A topic may list a default or leave it out.
    fn value(&self, key: &str) -> &str {
        let default = System::Kafka.setting(key).map_or("", |setting| setting.default);
        listing::find(&self.settings, key).map_or(default, |row| row.value)
    }

    fn min_in_sync(&self) -> Option<usize> {
        self.value("min.insync.replicas").parse().ok()
    }

    /// The in-sync replicas that acks=all needs, as far as the topic has them.
    fn required(&self) -> usize {
        self.min_in_sync().unwrap_or(1).min(self.replicas)
    }

    fn has_settings_of(&self, other: &Self) -> bool {
        ["unclean.leader.election.enable", "flush.messages"].iter().all(|key| self.value(key) == other.value(key))
    }
}

pub(super) fn extract<'a>(file: &'a File<'a>, lines: &[Line<'a>]) -> Option<Extract<'a>> {
    let mut extract = Extract::live(file, System::Kafka);
    let topics = topics(lines, &mut extract);
    let topic = topics.iter().min_by_key(|topic| (topic.in_sync, topic.required()))?;
    let line = topic.line;
    extract.limits.push(NEVER_TRIED);
    extract.unknown_lag = Some(
        "Kafka's status doesn't show lag. A follower counts as in sync until it is `replica.lag.time.max.ms` behind.",
    );
    let version = read_version(lines, line, &mut extract);
    // A key that Kafka 4 has dropped shows the version, whichever topic has it.
    let others = || topics.iter().filter(|other| other.line != line);
    let old_key = others().flat_map(|other| &other.settings).find(|row| BEFORE_KAFKA_4.contains(row.key));
    for row in topic.settings.iter().chain(old_key) {
        extract.write(TOPIC_FILE, row.line, row.key, row.value);
    }
    let replicas = count_replicas(topic, &mut extract);
    extract.write(TOPIC_FILE, line, "replication.factor", &replicas.to_string());
    if topics.len() > 1 {
        extract.warn(
            line,
            &format!(
                "This topic has the fewest replicas in sync, so the answer is for it. To check another, {CHOOSE_TOPIC}."
            ),
        );
    }
    let caps_minimum = version.is_none_or(|version| version >= CAPS_MINIMUM);
    let differs = |other: &&Topic| {
        let refuses_writes = !caps_minimum && other.min_in_sync() > Some(other.replicas);
        refuses_writes || (replicas > 1 && other.required() != topic.required()) || !other.has_settings_of(topic)
    };
    if let Some(other) = others().find(differs) {
        let sentence =
            format!("This topic has other settings, and may lose more. To check each alone, {CHOOSE_TOPIC}.");
        extract.gap(other.line, &sentence, None);
    }
    Some(extract)
}

/// The word after a label such as `Leader:`. None if the next label follows at once.
fn field<'t>(text: &'t str, label: &str) -> Option<&'t str> {
    let (_, rest) = text.split_once(label)?;
    rest.split_ascii_whitespace().next().filter(|word| !word.ends_with(':'))
}

fn count_brokers(text: &str, label: &str) -> Option<usize> {
    text.contains(label).then(|| field(text, label).map_or(0, |list| list.split(',').count()))
}

fn topics<'t>(lines: &[Line<'t>], extract: &mut Extract) -> Vec<Topic<'t>> {
    let mut topics: Vec<Topic> = Vec::new();
    for &Line { number, text } in lines.iter().filter(|line| line.text.starts_with("Topic:")) {
        if text.contains("ReplicationFactor:") {
            let Ok(replicas) = field(text, "ReplicationFactor:").unwrap_or_default().parse() else {
                extract.gap(number, INCOMPLETE, None);
                continue;
            };
            let pairs = field(text, "Configs:").unwrap_or_default().split(',');
            let settings = pairs.filter_map(|text| Line { number, text }.row("=")).collect();
            let topic = Topic { line: number, settings, replicas, in_sync: replicas };
            if topic.min_in_sync().is_none() {
                extract.gap(number, INCOMPLETE, None);
            }
            topics.push(topic);
        } else if let Some(topic) = topics.last_mut() {
            topic.replicas = topic.replicas.min(count_brokers(text, "Replicas:").unwrap_or(topic.replicas));
            topic.in_sync = topic.in_sync.min(count_brokers(text, "Isr:").unwrap_or(topic.replicas));
            if matches!(field(text, "Leader:"), Some("none" | "-1")) {
                topic.in_sync = 0;
            }
        }
    }
    topics
}

/// Reads the output of `kafka-features.sh`, if it is there.
fn read_version(lines: &[Line], line: usize, extract: &mut Extract) -> Option<Version> {
    let level =
        |feature: &str| field(lines.iter().find(|line| line.text.contains(feature))?.text, "FinalizedVersionLevel:");
    let text = level("Feature: metadata.version")?;
    observe_version(text, extract);
    let version = Version::from_tag(text);
    if level("eligible.leader.replicas.version").is_some_and(|level| level != "0") {
        extract.give(line, "version", "version", "4.1");
    } else {
        let newest = LAST_WITHOUT_ELIGIBLE_LEADERS;
        extract.give(line, "version", "version", version.unwrap_or(newest).min(newest));
    }
    // A setting that is not listed has its default.
    extract.write(TOPIC_FILE, line, "min.insync.replicas", "1");
    version
}

fn count_replicas(topic: &Topic, extract: &mut Extract) -> usize {
    let Topic { line, replicas, in_sync, .. } = *topic;
    if in_sync < topic.required().max(1) {
        report_stalled(
            FaultKind::RefusedWrites,
            line,
            "A partition refuses acks=all, since it has no leader or too few replicas in sync",
            extract,
        );
        return replicas;
    }
    if in_sync < replicas {
        extract.difference(&format!(
            "A partition has only {in_sync} of its {replicas} replicas in sync, so the answer counts only those."
        ));
    }
    in_sync.min(replicas)
}
