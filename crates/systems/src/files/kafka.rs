//! The properties of a Kafka broker, topic and producer.
//!
//! - In Kafka Streams, `replication.factor` is that of its own topics.
//! - `acks` in a broker's file and `min.insync.replicas` in a producer's file have no effect.
//! - A producer's keys may have the prefix `producer.`, `producer.override.` or `spring.kafka.producer.`. The more
//!   specific one wins. The defaults are the Java client's.

use std::collections::BTreeMap;

use super::collector::{Collector, Entry, Layer, Rank};
use super::file::{File, Priority};
use super::ignored;
use super::names::Names;
use super::reading::FileError;
use super::syntax::properties::{self, Property};
use crate::setting::{Setting, Source};

pub(super) const BROKER_KEYS: Names =
    Names("broker.id node.id log.dirs log.dir listeners advertised.listeners process.roles");
pub(super) const CLIENT_KEYS: Names = Names("bootstrap.servers key.serializer value.serializer");

/// The program that reads a file. Each ignores the keys of the others.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Broker,
    Controller,
    Topic,
    Producer,
    /// An application of Kafka Streams, which has producers and creates topics.
    Streams,
    Unknown,
}

/// The prefixes of Spring, Kafka Connect and Kafka Streams. A later one wins, in any order of the lines.
const PREFIXES: [&str; 5] = [
    "producer.",
    "producer.override.",
    "spring.kafka.properties.",
    "spring.kafka.producer.",
    "spring.kafka.producer.properties.",
];
/// The controller takes these from its own file.
const CONTROLLER_KEYS: [&str; 2] = ["unclean.leader.election.enable", "default.replication.factor"];
pub(super) const BROKER_FILE: &str = "server.properties";
pub(super) const TOPIC_FILE: &str = "topic.properties";
pub(super) const FEW_CONTROLLERS: &str = "With fewer than three controllers, the loss of a broker's machine can take their majority with it. Then no leader is elected, and writes stop until that machine is back.";

/// A producer's key without its prefix.
pub(super) fn without_prefix(key: &str) -> &str {
    PREFIXES.iter().rev().find_map(|prefix| key.strip_prefix(prefix)).unwrap_or(key)
}

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let mut by_role: BTreeMap<Role, Vec<&File>> = BTreeMap::new();
    for file in files {
        let properties = properties::parse(file)?;
        let role = role(file, &properties);
        by_role.entry(role).or_default().push(file);
        for property in &properties {
            add(property, role, collector)?;
        }
    }
    for role in [Role::Broker, Role::Topic, Role::Producer, Role::Unknown] {
        collector.report_merged(by_role.entry(role).or_default());
    }
    collector.apply()?;
    check_producer(collector)?;
    read_version(collector)?;
    check_controllers(collector);
    check_factor(collector)?;
    if !files.iter().any(|file| file.base_name.contains("topic")) {
        collector.note("A topic can have its own replication factor and settings.".into());
    }
    Ok(())
}

/// A key that Kafka 4 has dropped shows an older version, unless the version is known more exactly.
fn read_version(collector: &mut Collector) -> Result<(), FileError> {
    let old_key = ignored::BEFORE_KAFKA_4.iter().find_map(|key| collector.non_empty(key));
    let Some(&Entry { place, name, .. }) = old_key else { return Ok(()) };
    if collector.is_observed("version") {
        return Ok(());
    }
    let settings = &collector.configuration;
    let exceeds_factor = settings.number("min.insync.replicas") > settings.number("default.replication.factor");
    if exceeds_factor && settings.text("acks") == "all" && !collector.is_given("version") {
        let sentence = "Whether any write succeeds depends on the exact version. Set `version`, as in 3.6.";
        collector.gap(place, sentence, Some("version"));
    }
    let version = if collector.configuration.caps_min_in_sync() { "3" } else { "3.6" };
    collector.give(place, name, "version", version)?;
    collector.warn(place, "This is for a version before 4, so eligible leader replicas are off. Before 3.0, a producer's default was acks=1.");
    Ok(())
}

/// Reports where the controllers differ from the model's.
fn check_controllers(collector: &mut Collector) {
    let is_role = |entry: &&Entry| entry.name == "process.roles" && !entry.value.is_empty();
    let roles: Vec<Entry> = collector.entries.iter().filter(is_role).cloned().collect();
    let is_combined = roles.iter().any(|entry| entry.value.contains("controller") && entry.value.contains("broker"));
    if is_combined
        && collector.configuration.number("default.replication.factor") > 1
        && let Some(voters) = collector.get("controller.quorum.voters")
        && voters.value.matches('@').count() < 3
    {
        collector.gap(voters.place, FEW_CONTROLLERS, None);
    }
    if roles.iter().any(|entry| entry.value.contains("controller")) {
        return;
    }
    let Some(broker) = roles.first() else { return };
    for name in CONTROLLER_KEYS {
        let precedence = collector.get(name).map(|entry| entry.layer.precedence);
        let is_decided = precedence.is_some_and(|one| one.rank > Rank::Base || one.priority == Priority::Live);
        if !is_decided {
            let warning = format!(
                "This is only a broker, and the controllers' file decides `{name}`. Add that file, or the topic's settings."
            );
            collector.gap(broker.place, &warning, Some(name));
        }
    }
}

/// Compares the replication factor with the number of brokers, and with `min.insync.replicas`.
fn check_factor(collector: &mut Collector) -> Result<(), FileError> {
    let replicas = collector.configuration.number("default.replication.factor");
    let brokers = collector.configuration.number("brokers");
    if collector.is_given("brokers")
        && brokers < replicas
        && let Some(entry) = collector.get("default.replication.factor")
    {
        let warning = "The files have fewer brokers than this, so no such topic can be created. The answer assumes more brokers elsewhere.";
        collector.gap(entry.place, warning, Some("brokers"));
    }
    if collector.configuration.number("min.insync.replicas") > replicas {
        collector.note(format!(
            "min.insync.replicas exceeds the replication factor. From 3.7 on, Kafka requires only {replicas}. \
             Older versions refuse every write with acks=all."
        ));
    }
    collector.derive("brokers", &brokers.max(replicas).to_string(), "default.replication.factor")
}

fn role(file: &File, properties: &[Property]) -> Role {
    let has = |keys: Names| properties.iter().any(|property| keys.contains(&property.key));
    let is_named = |word| file.base_name.contains(word);
    match (has(BROKER_KEYS), has(CLIENT_KEYS)) {
        _ if properties.iter().any(|one| one.key == "process.roles" && one.value.trim_ascii() == "controller") => {
            Role::Controller
        }
        _ if has(Names("application.id")) => Role::Streams,
        _ if is_named("producer") => Role::Producer,
        _ if is_named("topic") => Role::Topic,
        _ if is_named("server") || is_named("broker") => Role::Broker,
        (true, false) => Role::Broker,
        (false, true) => Role::Producer,
        _ => Role::Unknown,
    }
}

fn add<'a>(property: &Property<'a>, role: Role, collector: &mut Collector<'a>) -> Result<(), FileError> {
    let Property { place, key: written, value } = property;
    let place = *place;
    let key = without_prefix(written);
    let Some(&Setting { name, source, .. }) = collector.setting(key) else {
        return collector.add(place, Layer::base(place.file), key, value);
    };
    let is_topic_key = key != name;
    let role = match role {
        Role::Streams if key == "replication.factor" && value.trim_ascii() == "-1" => return Ok(()),
        Role::Streams if written == "replication.factor" => {
            collector.warn(
                place,
                "In Kafka Streams this is the factor of the changelog and repartition topics. The answer is for those.",
            );
            Role::Topic
        }
        Role::Controller
            if !CONTROLLER_KEYS.contains(&key) && !key.starts_with("broker.") && key != "min.insync.replicas" =>
        {
            collector.ignore(place, name, "It is a setting of a broker, and this is only a controller.");
            return Ok(());
        }
        Role::Streams => Role::Producer,
        _ if key != written => Role::Producer,
        _ => role,
    };
    let rank = match PREFIXES.iter().rposition(|prefix| written.starts_with(prefix)) {
        Some(specificity) => Rank::KafkaPrefix(specificity),
        None if role == Role::Topic || is_topic_key => Rank::KafkaTopic,
        None if role == Role::Controller && CONTROLLER_KEYS.contains(&key) => Rank::KafkaController,
        None => Rank::Base,
    };
    match (role, source) {
        _ if place.line == 1 && place.file.has_byte_order_mark => {
            collector.no_effect(place, name, "Java reads the file's byte order mark as part of this key.");
        }
        (Role::Broker, _) if name == "request.timeout.ms" => {
            collector.ignore(place, name, "Only the producer's timeout is used.");
        }
        // Pasted text may continue with the producer's keys.
        (Role::Broker, Source::Producer) if place.file.base_name.contains(".properties") => {
            collector.no_effect(place, name, "It is a setting of the producer, which a broker ignores.");
        }
        (Role::Producer, Source::Broker) => {
            collector.no_effect(place, name, "It is a setting of the broker or topic, which a producer ignores.");
        }
        (Role::Broker, _) if is_topic_key => {
            let alias = collector.setting(name).and_then(|setting| setting.names().last()).unwrap_or(name);
            collector.no_effect(place, alias, &format!("A broker calls it {name}."));
        }
        _ => collector.add(place, Layer::new(place.file, rank), name, value)?,
    }
    Ok(())
}

/// The producer adapts its defaults to the other settings, but rejects the same values if they are written.
fn check_producer(collector: &Collector) -> Result<(), FileError> {
    let settings = &collector.configuration;
    let reject = |name, rule: &str| match collector.get(name) {
        Some(entry) => Err(entry.place.error(format!("`{name}` {rule}"))),
        None => Ok(()),
    };
    // These two keys are not simulated, so a value such as a placeholder is no error.
    let number = |name| collector.get(name)?.value.trim_ascii().parse::<i64>().ok();
    let in_flight = number("max.in.flight.requests.per.connection").unwrap_or(5);
    let linger = number("linger.ms").unwrap_or(5);
    if settings.flag("enable.idempotence") {
        if settings.text("acks") != "all" || settings.number("retries") == 0 {
            reject("enable.idempotence", "needs acks=all and retries above 0")?;
        } else if in_flight > 5 {
            reject("max.in.flight.requests.per.connection", "must be at most 5 for an idempotent producer")?;
        }
    }
    let shortest = settings.number("request.timeout.ms").saturating_add(linger).min(i32::MAX.into());
    if settings.number("delivery.timeout.ms") < shortest {
        reject("delivery.timeout.ms", "must be at least `request.timeout.ms` + `linger.ms`")?;
    }
    Ok(())
}
