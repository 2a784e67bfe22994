//! The properties of a Kafka broker, topic and producer.

use super::collector::{Collector, Layer};
use super::file::{File, Priority};
use super::ignored;
use super::reading::FileError;
use super::syntax::properties::{self, Property};
use crate::setting::{Setting, Source};

pub(super) const BROKER_KEYS: &str = "broker.id node.id log.dirs log.dir listeners advertised.listeners process.roles";
pub(super) const CLIENT_KEYS: &str = "bootstrap.servers key.serializer value.serializer";

/// The program that reads a file. Each ignores the keys of the others.
#[derive(Clone, Copy, PartialEq)]
enum Role {
    Broker,
    Controller,
    Topic,
    Producer,
    /// An application of Kafka Streams, which has producers and creates topics.
    Streams,
    Unknown,
}

/// The prefixes of Spring, Kafka Connect and Kafka Streams. An earlier one wins, in any order of the lines.
const PREFIXES: [&str; 5] = [
    "spring.kafka.producer.properties.",
    "spring.kafka.producer.",
    "spring.kafka.properties.",
    "producer.override.",
    "producer.",
];
/// The controller takes these from its own file.
const OF_CONTROLLER: [&str; 2] = ["unclean.leader.election.enable", "default.replication.factor"];
const TOPIC_RANK: u8 = 2;
pub(super) const FEW_CONTROLLERS: &str = "With fewer than three controllers, the loss of a broker's machine can take their majority with it. Then no leader is elected, and writes stop until that machine is back.";

/// A producer's key without its prefix.
pub(super) fn without_prefix(key: &str) -> &str {
    PREFIXES.iter().find_map(|prefix| key.strip_prefix(prefix)).unwrap_or(key)
}

pub(super) fn read<'a>(files: &[&'a File<'a>], collector: &mut Collector<'a>) -> Result<(), FileError> {
    let mut roles = Vec::new();
    for file in files {
        let properties = properties::parse(file)?;
        let role = role(file, &properties);
        roles.push((role, *file));
        for property in &properties {
            add(property, role, collector)?;
        }
    }
    for role in [Role::Broker, Role::Topic, Role::Producer, Role::Unknown] {
        collector.report_merged(&roles.iter().filter(|pair| pair.0 == role).map(|pair| pair.1).collect::<Vec<_>>());
    }
    collector.apply()?;
    check_producer(collector)?;
    check_cluster(collector)?;
    let [replicas, brokers, in_sync] = ["default.replication.factor", "brokers", "min.insync.replicas"]
        .map(|name| collector.configuration.number(name));
    if let Some(entry) =
        collector.get("default.replication.factor").filter(|_| collector.is_given("brokers") && brokers < replicas)
    {
        let warning = "The files have fewer brokers than this, so no such topic can be created. The answer assumes more brokers elsewhere.";
        collector.gap(entry.place, warning, Some("brokers"));
    }
    collector.derive("brokers", &brokers.max(replicas).to_string(), "default.replication.factor")?;
    if in_sync > replicas {
        collector
            .note(format!("min.insync.replicas exceeds the replication factor, so Kafka 4 requires only {replicas}."));
    }
    if !files.iter().any(|file| file.base_name.contains("topic")) {
        collector.note("A topic can have its own replication factor and settings.".into());
    }
    Ok(())
}

/// Reports where the controllers or the version differ from the model's.
fn check_cluster(collector: &mut Collector) -> Result<(), FileError> {
    let is_old = |key| collector.get(key).filter(|entry| !entry.value.is_empty()).map(|entry| (key, entry.place));
    if let Some((key, place)) = ignored::BEFORE_KAFKA_4.split(' ').find_map(is_old) {
        collector.give(place, key, "version", 3)?;
        collector.warn(place, "This is for a version before 4, so eligible leader replicas are off. Before 3.0, a producer's default was acks=1.");
    }
    let roles: Vec<_> = collector
        .entries
        .iter()
        .filter(|entry| entry.name == "process.roles" && !entry.value.is_empty())
        .cloned()
        .collect();
    let voters = collector.get("controller.quorum.voters").filter(|entry| entry.value.matches('@').count() < 3);
    let is_combined = roles.iter().any(|entry| entry.value.contains("controller") && entry.value.contains("broker"));
    if let Some(place) = voters
        .map(|entry| entry.place)
        .filter(|_| is_combined && collector.configuration.number("default.replication.factor") > 1)
    {
        collector.gap(place, FEW_CONTROLLERS, None);
    }
    let is_decided =
        |name| collector.get(name).is_some_and(|entry| entry.layer.rank.0 > 0 || entry.layer.rank.1 == Priority::Live);
    if let Some(first) = roles.first().filter(|_| roles.iter().all(|entry| !entry.value.contains("controller"))) {
        for name in OF_CONTROLLER.into_iter().filter(|name| !is_decided(name)).collect::<Vec<_>>() {
            let warning = format!(
                "This is only a broker, and the controllers' file decides `{name}`. Add that file, or the topic's settings."
            );
            collector.gap(first.place, &warning, Some(name));
        }
    }
    Ok(())
}

fn role(file: &File, properties: &[Property]) -> Role {
    let has = |keys| properties.iter().any(|property| ignored::among(keys, &property.key).is_some());
    let is_named = |word| file.base_name.contains(word);
    match (has(BROKER_KEYS), has(CLIENT_KEYS)) {
        _ if properties.iter().any(|one| one.key == "process.roles" && one.value.trim_ascii() == "controller") => {
            Role::Controller
        }
        _ if has("application.id") => Role::Streams,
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
        return collector.add(place, Layer::of(place.file, 0), key, value);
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
            if !OF_CONTROLLER.contains(&key) && !key.starts_with("broker.") && key != "min.insync.replicas" =>
        {
            collector.ignore(place, name, "It is a setting of a broker, and this is only a controller.");
            return Ok(());
        }
        Role::Streams => Role::Producer,
        _ if key != written => Role::Producer,
        _ => role,
    };
    let prefix = PREFIXES.iter().zip((3..8).rev()).find(|(prefix, _)| written.starts_with(**prefix));
    let rank = match (prefix, role) {
        (Some((_, rank)), _) => rank,
        _ if role == Role::Topic || is_topic_key => TOPIC_RANK,
        _ => u8::from(role == Role::Controller && OF_CONTROLLER.contains(&key)),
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
        _ => collector.add(place, Layer::of(place.file, rank), name, value)?,
    }
    Ok(())
}

/// The producer adapts its defaults to the other settings, but rejects the same values if they are written.
fn check_producer(collector: &Collector) -> Result<(), FileError> {
    let mut written = collector.configuration.clone();
    for name in ["enable.idempotence", "retries", "delivery.timeout.ms", "request.timeout.ms"] {
        if let Some(entry) = collector.get(name) {
            written.set(name, &entry.value).map_err(|error| entry.place.error(error.message))?;
        }
    }
    let reject = |name, is_wrong: bool, message: &str| match collector.get(name) {
        Some(entry) if is_wrong => Err(entry.place.error(format!("`{name}` {message}"))),
        _ => Ok(()),
    };
    let conflicts = written.text("acks") != "all" || written.number("retries") == 0;
    reject(
        "enable.idempotence",
        written.flag("enable.idempotence") && conflicts,
        "needs acks=all and retries above 0",
    )?;
    let in_flight = collector
        .get("max.in.flight.requests.per.connection")
        .and_then(|entry| entry.value.trim_ascii().parse::<u32>().ok());
    reject(
        "max.in.flight.requests.per.connection",
        written.flag("enable.idempotence") && !conflicts && in_flight > Some(5),
        "must be at most 5 for an idempotent producer",
    )?;
    let linger = collector.get("linger.ms").and_then(|entry| entry.value.trim_ascii().parse().ok()).unwrap_or(5);
    let least = written.number("request.timeout.ms").saturating_add(linger).min(i32::MAX.into());
    reject(
        "delivery.timeout.ms",
        written.number("delivery.timeout.ms") < least,
        "must be at least `request.timeout.ms` + `linger.ms`",
    )
}
