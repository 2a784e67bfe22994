//! The resources of Strimzi, CloudNativePG and Zalando's operator for PostgreSQL.

use super::unit::{Unit, unit_of};
use crate::files::file::{File, Priority};
use crate::files::syntax::yaml::Item;
use crate::system::System;

const SECOND_CLUSTER: &str = "this is a second cluster; give each in a file of its own";

pub(super) fn read<'a>(file: &'a File<'a>, resources: &[Item], units: &mut Vec<Unit<'a>>) {
    let of = |group: &str, kind: &str| -> Vec<Item> {
        let is_it = |resource: &&Item| {
            resource.get("apiVersion").text().starts_with(group) && resource.get("kind").text() == kind
        };
        resources.iter().filter(is_it).map(|resource| resource.get("spec")).collect()
    };
    let [clusters, pools, topics] = ["Kafka", "KafkaNodePool", "KafkaTopic"].map(|kind| of("kafka.strimzi.io", kind));
    if !clusters.is_empty() || !topics.is_empty() {
        strimzi(
            &clusters,
            &pools,
            &topics,
            unit_of(units, file, System::Kafka, "Strimzi's KafkaTopic or Kafka resource"),
        );
    }
    let (native, zalando) = (of("postgresql.cnpg.io", "Cluster"), of("acid.zalan.do", "postgresql"));
    if let Some(spec) = native.first() {
        let manager = "CloudNativePG's Cluster resource, where postgresql.synchronous stands for synchronous_mode, and its dataDurability for the strict mode";
        cloud_native(*spec, unit_of(units, file, System::Patroni, manager));
    } else if let Some(spec) = zalando.first() {
        let unit =
            unit_of(units, file, System::Patroni, "the postgresql resource, under patroni or postgresql.parameters");
        let instances = unit.number(spec.get("numberOfInstances"), 1);
        unit.give(spec.get("numberOfInstances").line, "numberOfInstances", "standbys", instances.saturating_sub(1));
        for (key, value) in spec.get("patroni").members().filter(|(key, _)| System::Patroni.setting_name(key).is_some())
        {
            dynamic(value.line, "", key, value.text(), unit);
        }
        postgresql(*spec, "standby", unit);
    }
    if let Some(second) = native.iter().chain(&zalando).nth(1) {
        unit_of(units, file, System::Patroni, "").refuse(second.line, SECOND_CLUSTER);
    }
}

fn strimzi(clusters: &[Item], pools: &[Item], topics: &[Item], unit: &mut Unit) {
    if let Some(second) = clusters.get(1) {
        unit.refuse(second.line, SECOND_CLUSTER);
    }
    if let Some(second) = topics.get(1) {
        unit.refuse(
            second.line,
            "this is a second topic; give each in a file of its own, together with the Kafka resource",
        );
    }
    if let Some(spec) = clusters.first() {
        spec.get("kafka/config").members().for_each(|(key, value)| unit.set(value.line, key, value.text()));
        let version = spec.get("kafka/version");
        if let Some(item) = spec
            .any("zookeeper")
            .or(["2.", "3.", "4.0"].iter().any(|start| version.text().starts_with(start)).then_some(version))
        {
            unit.give(item.line, "version", "version", 3);
        }
        let brokers =
            pools.iter().copied().filter(|pool| pool.get("roles").items().any(|role| role.text() == "broker"));
        let sets: Vec<Item> = if pools.is_empty() { vec![spec.get("kafka")] } else { brokers.collect() };
        let count: usize = sets.iter().map(|set| unit.number(set.get("replicas"), 0)).sum();
        if count > 0 {
            unit.give(sets[0].get("replicas").line, "replicas", "brokers", count.min(9));
        }
        let volumes = sets.iter().flat_map(|set| set.get("storage/volumes").items().chain([set.get("storage")]));
        if let Some(kind) = volumes.map(|volume| volume.get("type")).find(|kind| kind.text() == "ephemeral") {
            unit.gap(
                kind.line,
                "With ephemeral storage, a pod that is deleted or moved loses its disk, which is not simulated.",
                None,
            );
        }
    }
    if let Some(spec) = topics.first() {
        let factor = spec.any("replicas").map(|replicas| ("replication.factor", replicas));
        for (key, value) in spec.get("config").members().chain(factor) {
            unit.write("topic.properties", value.line, key, value.text());
        }
    }
}

/// Adds a line to Patroni's dynamic configuration.
fn dynamic(line: usize, indent: &str, key: &str, value: &str, unit: &mut Unit) {
    unit.push("dynamic.yml", Priority::File, line, &format!("{indent}{key}: '{}'", value.replace('\'', "''")));
}

/// Both operators rewind an old primary. `follows` is the key of a cluster that only follows another.
fn postgresql(spec: Item, follows: &str, unit: &mut Unit) {
    if let Some(item) = spec.any(follows).filter(|item| item.text() != "false") {
        unit.refuse(item.line, "a standby cluster takes no writes; give the configuration of the primary cluster");
    }
    unit.suggest(spec.line, "use_pg_rewind", true);
    unit.push("dynamic.yml", Priority::File, spec.line, "postgresql:");
    unit.push("dynamic.yml", Priority::File, spec.line, "  parameters:");
    for (key, value) in spec.get("postgresql/parameters").members() {
        if unit.knows(key) {
            dynamic(value.line, "    ", key, value.text(), unit);
        }
    }
}

fn cloud_native(spec: Item, unit: &mut Unit) {
    let standbys = unit.number(spec.get("instances"), 1).saturating_sub(1);
    unit.give(spec.get("instances").line, "instances", "standbys", standbys);
    unit.warn(
        spec.line,
        "CloudNativePG's failover is simulated as Patroni's. The times differ, and it has no DCS but Kubernetes.",
    );
    unit.suggest(spec.line, "primary_start_timeout", 0);
    let (synchronous, least) = (spec.get("postgresql/synchronous"), unit.number(spec.get("minSyncReplicas"), 0));
    let count = synchronous.any("number").or(spec.any("maxSyncReplicas")).filter(|count| count.text() != "0");
    let mut named = None;
    if let Some(count) = count.filter(|_| standbys > 0) {
        let is_required =
            if synchronous.exists() { synchronous.get("dataDurability").text() != "preferred" } else { least > 0 };
        if synchronous.get("failoverQuorum").text() == "true" {
            dynamic(count.line, "", "synchronous_mode", "quorum", unit);
            dynamic(count.line, "", "synchronous_node_count", count.text(), unit);
            dynamic(count.line, "", "synchronous_mode_strict", &is_required.to_string(), unit);
        } else if is_required && synchronous.exists() {
            // Without the quorum check, it promotes the best standby that it reaches.
            named = Some((
                count.line,
                format!(
                    "{} {} (*)",
                    if synchronous.get("method").text() == "first" { "FIRST" } else { "ANY" },
                    count.text()
                ),
            ));
        } else {
            dynamic(count.line, "", "synchronous_mode", "quorum", unit);
            dynamic(count.line, "", "synchronous_node_count", count.text(), unit);
            let warning = "It may promote a standby that was not synchronous, which Patroni's synchronous mode never does, so it can lose more.";
            unit.gap(count.line, warning, None);
        }
    }
    postgresql(spec, "replica/enabled", unit);
    if let Some((line, names)) = named {
        dynamic(line, "    ", "synchronous_standby_names", &names, unit);
    }
}
