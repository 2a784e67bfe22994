//! The resources of Strimzi, CloudNativePG and Zalando's operator for PostgreSQL.

use super::unit::{Unit, unit_of};
use crate::files::file::{File, Priority};
use crate::files::kafka::FEW_CONTROLLERS;
use crate::files::syntax::yaml::Item;
use crate::manager::{CLOUD_NATIVE, STRIMZI, ZALANDO};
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
        strimzi(&clusters, &pools, &topics, unit_of(units, file, System::Kafka, STRIMZI));
    }
    let native = of("postgresql.cnpg.io", "Cluster");
    let zalando = of("acid.zalan.do", "postgresql");
    if let Some(spec) = native.first() {
        let resource = resources.iter().find(|resource| resource.get("spec").line == spec.line).unwrap_or(spec);
        cloud_native(*spec, resource.get("metadata"), unit_of(units, file, System::Patroni, CLOUD_NATIVE));
    } else if let Some(spec) = zalando.first() {
        let unit = unit_of(units, file, System::Patroni, ZALANDO);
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
    if let Some(spec) = clusters.first() {
        spec.get("kafka/config").members().for_each(|(key, value)| unit.set(value.line, key, value.text()));
        let is_old = |item: &Item| {
            item.exists() && !["4.", "5."].iter().any(|start| item.text().starts_with(start))
                || item.text().starts_with("4.0")
        };
        let versions = ["zookeeper", "kafka/version", "kafka/metadataVersion"].map(|path| spec.get(path));
        if let Some(item) = versions.into_iter().find(is_old) {
            unit.give(item.line, "version", "version", 3);
        }
        let has_role = |pool: &Item, wanted| pool.get("roles").items().any(|role| role.text() == wanted);
        let controllers = || pools.iter().filter(|pool| has_role(pool, "controller"));
        let voters: usize = controllers().map(|pool| unit.number(pool.get("replicas"), 0)).sum();
        if let Some(pool) =
            controllers().find(|pool| has_role(pool, "broker") && voters < 3 && (pools.len() > 1 || voters > 1))
        {
            unit.gap(pool.line, FEW_CONTROLLERS, None);
        }
        let brokers = pools.iter().copied().filter(|pool| has_role(pool, "broker"));
        let sets: Vec<Item> = if pools.is_empty() { vec![spec.get("kafka")] } else { brokers.collect() };
        let count: usize = sets.iter().map(|set| unit.number(set.get("replicas"), 0)).sum();
        if count > 0 {
            unit.give(sets[0].get("replicas").line, "replicas", "brokers", count.min(9));
        }
        if sets.iter().all(|set| !set.get("storage").exists()) {
            unit.gap(
                spec.line,
                "The node pools, which decide whether the data is kept, were not given. Add them to this file.",
                None,
            );
        }
        let volumes = sets.iter().flat_map(|set| set.get("storage/volumes").items().chain([set.get("storage")]));
        if let Some(kind) = volumes.map(|volume| volume.get("type")).find(|kind| kind.text() == "ephemeral") {
            unit.storage_gap(kind.line, "With ephemeral storage, a pod that is deleted or moved loses all its data.");
        }
    }
    let number = |topic: &Item, path| topic.get(path).text().parse::<u16>().ok();
    let default =
        clusters.first().and_then(|spec| number(spec, "kafka/config/default.replication.factor")).unwrap_or(1);
    let weakest = topics.iter().min_by_key(|topic| {
        (number(topic, "replicas").unwrap_or(default), number(topic, "config/min.insync.replicas"))
    });
    if let Some(spec) = weakest {
        for other in topics.iter().filter(|other| other.line != spec.line) {
            unit.warn(spec.line, "This topic has the fewest replicas, so the answer is for it.");
            unit.used_lines.push(other.get("replicas").line);
            for name in ["min.insync.replicas", "unclean.leader.election.enable", "flush.messages"] {
                let [own, others] = [spec, other].map(|topic| topic.get("config").get(name));
                unit.used_lines.push(others.line);
                if own.text() != others.text() && number(spec, "replicas") != Some(1) {
                    unit.gap(
                        other.line,
                        &format!("This topic has another `{name}`. Check it in a file of its own."),
                        None,
                    );
                }
            }
        }
        let factor = spec.any("replicas").map(|replicas| ("replication.factor", replicas));
        for (key, value) in spec.get("config").members().chain(factor) {
            unit.write("topic.properties", value.line, key, value.text());
        }
    }
}

fn is_true(item: Item) -> bool {
    item.text().eq_ignore_ascii_case("true")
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

fn cloud_native(spec: Item, metadata: Item, unit: &mut Unit) {
    let unread = "enableAlterSystem synchronous/standbyNamesPre synchronous/standbyNamesPost synchronous/maxStandbyNamesFromCluster \
                  syncReplicaElectionConstraint";
    for item in unread.split(' ').map(|path| spec.get("postgresql").get(path)).chain([spec.get("failoverDelay")]) {
        if item.exists() && !matches!(item.text(), "0" | "false") {
            unit.gap(item.line, "This changes the settings or the failover, and was not applied.", None);
        }
    }
    if let Some(item) = spec.any("backup plugins") {
        unit.warn(
            item.line,
            "Backups are not read. If they work, set `backups`, `archive_mode` and `archive_timeout`.",
        );
    }
    let name = spec.any("replica/self").unwrap_or(metadata.get("name"));
    if let Some(item) = spec.any("replica/primary").filter(|primary| primary.text() != name.text()) {
        unit.refuse(item.line, "a replica cluster takes no writes; give the configuration of the primary cluster");
    }
    // It overrides the field.
    let annotation = metadata
        .get("annotations")
        .members()
        .find(|(key, _)| *key == "alpha.cnpg.io/failoverQuorum")
        .map(|(_, value)| value);
    let standbys = unit.number(spec.get("instances"), 1).saturating_sub(1);
    unit.give(spec.get("instances").line, "instances", "standbys", standbys);
    unit.warn(
        spec.line,
        "CloudNativePG's failover is simulated as Patroni's. The times differ, and it has no DCS but Kubernetes.",
    );
    unit.suggest(spec.line, "primary_start_timeout", 0);
    let synchronous = spec.get("postgresql/synchronous");
    let least = unit.number(spec.get("minSyncReplicas"), 0);
    let count = synchronous.any("number").or(spec.any("maxSyncReplicas")).filter(|count| count.text() != "0");
    let mut named = None;
    if let Some(count) = count.filter(|_| standbys > 0) {
        let is_required =
            if synchronous.exists() { synchronous.get("dataDurability").text() != "preferred" } else { least > 0 };
        if is_true(annotation.unwrap_or(synchronous.get("failoverQuorum"))) {
            dynamic(count.line, "", "synchronous_mode", "quorum", unit);
            dynamic(count.line, "", "synchronous_node_count", count.text(), unit);
            dynamic(count.line, "", "synchronous_mode_strict", &is_required.to_string(), unit);
        } else if is_required && synchronous.exists() {
            // Without the quorum check, it promotes the best standby that it reaches.
            dynamic(count.line, "", "synchronous_mode_strict", "true", unit);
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
