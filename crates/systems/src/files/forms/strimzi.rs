//! The resources of Strimzi, an operator for Kafka. Each item is a resource's `spec`.

use super::extract::Extract;
use crate::files::NODES_LIMIT;
use crate::files::kafka::{FEW_CONTROLLERS, TOPIC_FILE};
use crate::files::syntax::yaml::Item;
use crate::system::System;
use crate::value::Version;

const HAS_ELIGIBLE_LEADERS: Version = Version { major: 4, minor: 1 };

pub(super) fn read(cluster: Option<Item>, pools: &[Item], topics: &[Item], extract: &mut Extract) {
    if let Some(cluster) = cluster {
        for (key, value) in cluster.get("kafka/config").members() {
            extract.set(value.line, key, value.text());
        }
        read_version(cluster, extract);
        check_controllers(pools, extract);
        read_brokers(cluster, pools, extract);
    }
    read_topics(cluster, topics, extract);
}

fn read_version(cluster: Item, extract: &mut Extract) {
    let is_new = |item: &Item| Version::from_tag(item.text()) >= Some(HAS_ELIGIBLE_LEADERS);
    let mut items =
        ["zookeeper", "kafka/version", "kafka/metadataVersion"].into_iter().filter_map(|path| cluster.find(path));
    let Some(old) = items.find(|item| !is_new(item)) else { return };
    match Version::from_tag(cluster.get("kafka/version").text()) {
        Some(version) if version < HAS_ELIGIBLE_LEADERS => extract.give(old.line, "version", "version", version),
        _ => extract.give(old.line, "version", "version", 3),
    }
}

fn with_role<'n>(pools: &[Item<'n>], role: &str) -> Vec<Item<'n>> {
    pools.iter().copied().filter(|pool| pool.get("roles").items().any(|item| item.text() == role)).collect()
}

fn count_pods(pools: &[Item], extract: &mut Extract) -> usize {
    pools.iter().map(|pool| extract.number(pool.get("replicas"), 0)).sum()
}

fn check_controllers(pools: &[Item], extract: &mut Extract) {
    let controllers = with_role(pools, "controller");
    let voters = count_pods(&controllers, extract);
    let has_several_pods = pools.len() > 1 || voters > 1;
    if voters < 3
        && has_several_pods
        && let Some(combined) = with_role(&controllers, "broker").first()
    {
        extract.gap(combined.line, FEW_CONTROLLERS, None);
    }
}

fn read_brokers(cluster: Item, pools: &[Item], extract: &mut Extract) {
    let brokers = if pools.is_empty() { vec![cluster.get("kafka")] } else { with_role(pools, "broker") };
    let count = count_pods(&brokers, extract);
    if count > 0 {
        extract.give(brokers[0].get("replicas").line, "replicas", "brokers", count.min(NODES_LIMIT));
    }
    if brokers.iter().all(|pool| !pool.get("storage").exists()) {
        let sentence = "The node pools, which decide whether the data is kept, were not given. Add them to this file.";
        extract.gap(cluster.line, sentence, None);
    }
    let volumes = brokers.iter().flat_map(|pool| pool.get("storage/volumes").items().chain([pool.get("storage")]));
    if let Some(kind) = volumes.map(|volume| volume.get("type")).find(|kind| kind.text() == "ephemeral") {
        extract.storage_gap(kind.line, "With ephemeral storage, a pod that is deleted or moved loses all its data.");
    }
}

/// A topic's value, or else the brokers'. None if only the brokers' resource could show it.
fn value_in_effect<'n>(key: &str, topic: Item<'n>, cluster: Option<Item<'n>>) -> Option<&'n str> {
    if let Some(item) = topic.get("config").find(key) {
        return Some(item.text());
    }
    let setting = System::Kafka.setting(key)?;
    Some(cluster?.get("kafka/config").find(setting.name).map_or(setting.default, Item::text))
}

fn read_topics(cluster: Option<Item>, topics: &[Item], extract: &mut Extract) {
    let default_factor =
        cluster.map_or(1, |cluster| extract.number(cluster.get("kafka/config/default.replication.factor"), 1));
    let weakest = topics.iter().copied().min_by_key(|topic| {
        let factor = extract.number(topic.get("replicas"), default_factor);
        let min_in_sync = extract.number(topic.get("config/min.insync.replicas"), 0);
        (factor, min_in_sync)
    });
    let Some(weakest) = weakest else { return };
    let has_one_copy = weakest.get("replicas").text() == "1";
    for &other in topics.iter().filter(|other| other.line != weakest.line) {
        extract.warn(weakest.line, "This topic has the fewest replicas, so the answer is for it.");
        extract.used_lines.push(other.get("replicas").line);
        for key in ["min.insync.replicas", "unclean.leader.election.enable", "flush.messages"] {
            extract.used_lines.push(other.get("config").get(key).line);
            if !has_one_copy && value_in_effect(key, weakest, cluster) != value_in_effect(key, other, cluster) {
                let sentence = format!("This topic has another `{key}`. Check it in a file of its own.");
                extract.gap(other.line, &sentence, None);
            }
        }
    }
    for (key, value) in weakest.get("config").members() {
        extract.write(TOPIC_FILE, value.line, key, value.text());
    }
    if let Some(factor) = weakest.find("replicas") {
        extract.write(TOPIC_FILE, factor.line, "replication.factor", factor.text());
    }
}
