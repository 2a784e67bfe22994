//! The resources of Kubernetes operators: CloudNativePG, Zalando's for PostgreSQL, and Strimzi.

use super::extract::{Extract, extract_of};
use super::strimzi;
use crate::files::file::{File, Priority};
use crate::files::patroni::DYNAMIC_FILE;
use crate::files::syntax::yaml::Item;
use crate::manager::Manager;
use crate::system::System;

const SECOND_CLUSTER: &str = "this is a second cluster; give each in a file of its own";

pub(super) fn read<'a>(file: &'a File<'a>, resources: &[Item], extracts: &mut Vec<Extract<'a>>) {
    let of = |group: &str, kind: &str| -> Vec<Item> {
        let is_wanted = |resource: &&Item| {
            resource.get("apiVersion").text().starts_with(group) && resource.get("kind").text() == kind
        };
        resources.iter().filter(is_wanted).map(|resource| resource.get("spec")).collect()
    };
    let [clusters, pools, topics] = ["Kafka", "KafkaNodePool", "KafkaTopic"].map(|kind| of("kafka.strimzi.io", kind));
    if !clusters.is_empty() || !topics.is_empty() {
        let extract = extract_of(extracts, file, System::Kafka, Manager::Strimzi);
        if let Some(second) = clusters.get(1) {
            extract.refuse(second.line, SECOND_CLUSTER);
        }
        strimzi::read(clusters.first().copied(), &pools, &topics, extract);
    }
    let native = of("postgresql.cnpg.io", "Cluster");
    let zalando = of("acid.zalan.do", "postgresql");
    if let Some(spec) = native.first() {
        let resource = resources.iter().find(|resource| resource.get("spec").line == spec.line).unwrap_or(spec);
        cloud_native(
            *spec,
            resource.get("metadata"),
            extract_of(extracts, file, System::Patroni, Manager::CloudNativePg),
        );
    } else if let Some(spec) = zalando.first() {
        let extract = extract_of(extracts, file, System::Patroni, Manager::Zalando);
        let instances = extract.number(spec.get("numberOfInstances"), 1);
        extract.give(spec.get("numberOfInstances").line, "numberOfInstances", "standbys", instances.saturating_sub(1));
        for (key, value) in spec.get("patroni").members().filter(|(key, _)| System::Patroni.setting_name(key).is_some())
        {
            dynamic(value.line, key, value.text(), extract);
        }
        postgresql(*spec, "standby", extract);
    }
    if let Some(second) = native.iter().chain(&zalando).nth(1) {
        extract_of(extracts, file, System::Patroni, Manager::Zalando).refuse(second.line, SECOND_CLUSTER);
    }
}

/// Adds a key to Patroni's dynamic configuration.
fn dynamic(line: usize, key: &str, value: &str, extract: &mut Extract) {
    extract.push(DYNAMIC_FILE, Priority::File, line, &format!("{key}: '{}'", value.replace('\'', "''")));
}

/// Adds a key to the section that [`postgresql`] has opened.
fn parameter(line: usize, key: &str, value: &str, extract: &mut Extract) {
    dynamic(line, &format!("    {key}"), value, extract);
}

/// Both operators rewind an old primary. `follows` is the key of a cluster that only follows another.
fn postgresql(spec: Item, follows: &str, extract: &mut Extract) {
    if let Some(item) = spec.find(follows).filter(|item| item.text() != "false") {
        extract.refuse(item.line, "a standby cluster takes no writes; give the configuration of the primary cluster");
    }
    extract.suggest(spec.line, "use_pg_rewind", true);
    extract.push(DYNAMIC_FILE, Priority::File, spec.line, "postgresql:");
    extract.push(DYNAMIC_FILE, Priority::File, spec.line, "  parameters:");
    for (key, value) in spec.get("postgresql/parameters").members() {
        if extract.knows(key) {
            parameter(value.line, key, value.text(), extract);
        }
    }
}

fn cloud_native(spec: Item, metadata: Item, extract: &mut Extract) {
    let unread = [
        "enableAlterSystem",
        "synchronous/standbyNamesPre",
        "synchronous/standbyNamesPost",
        "synchronous/maxStandbyNamesFromCluster",
        "syncReplicaElectionConstraint",
    ];
    for item in unread.iter().map(|path| spec.get("postgresql").get(path)).chain([spec.get("failoverDelay")]) {
        if item.exists() && !matches!(item.text(), "0" | "false") {
            extract.gap(item.line, "This changes the settings or the failover, and was not applied.", None);
        }
    }
    if let Some(item) = spec.first_of(&["backup", "plugins"]) {
        extract.warn(
            item.line,
            "Backups are not read. If they work, set `backups`, `archive_mode` and `archive_timeout`.",
        );
    }
    let name = spec.find("replica/self").unwrap_or(metadata.get("name"));
    if let Some(item) = spec.find("replica/primary").filter(|primary| primary.text() != name.text()) {
        extract.refuse(item.line, "a replica cluster takes no writes; give the configuration of the primary cluster");
    }

    let standbys = extract.number(spec.get("instances"), 1).saturating_sub(1);
    extract.give(spec.get("instances").line, "instances", "standbys", standbys);
    extract.warn(
        spec.line,
        "CloudNativePG's failover is simulated as Patroni's. The times differ, and it has no DCS but Kubernetes.",
    );
    extract.suggest(spec.line, "primary_start_timeout", 0);
    postgresql(spec, "replica/enabled", extract);
    let min_synchronous = extract.number(spec.get("minSyncReplicas"), 0);
    read_synchronous(spec, metadata, min_synchronous, standbys, extract);
}

/// Translates CloudNativePG's synchronous replication into Patroni's settings.
fn read_synchronous(spec: Item, metadata: Item, min_synchronous: usize, standbys: usize, extract: &mut Extract) {
    let synchronous = spec.get("postgresql/synchronous");
    let count = synchronous.find("number").or(spec.find("maxSyncReplicas"));
    let Some(count) = count.filter(|count| count.text() != "0") else { return };
    let line = count.line;
    let is_required = if synchronous.exists() {
        synchronous.get("dataDurability").text() != "preferred"
    } else {
        min_synchronous > 0
    };
    // Only `synchronous` with required durability keeps waiting for standbys that don't exist.
    if standbys == 0 && !(is_required && synchronous.exists()) {
        return extract.warn(line, "Synchronous replication has no effect here, because one instance has no standby.");
    }
    let annotation = metadata.get("annotations").members().find(|(key, _)| *key == "alpha.cnpg.io/failoverQuorum");
    let failover_quorum = annotation.map_or(synchronous.get("failoverQuorum"), |(_, value)| value);
    let checks_quorum = failover_quorum.text().eq_ignore_ascii_case("true");
    if !checks_quorum && is_required && synchronous.exists() {
        // Without the quorum check, it promotes the best standby that it reaches.
        let method = if synchronous.get("method").text() == "first" { "FIRST" } else { "ANY" };
        parameter(line, "synchronous_standby_names", &format!("{method} {} (*)", count.text()), extract);
        return dynamic(line, "synchronous_mode_strict", "true", extract);
    }
    dynamic(line, "synchronous_mode", "quorum", extract);
    dynamic(line, "synchronous_node_count", count.text(), extract);
    if checks_quorum {
        dynamic(line, "synchronous_mode_strict", &is_required.to_string(), extract);
    } else {
        let warning = "It may promote a standby that was not synchronous, which Patroni's synchronous mode never does, so it can lose more.";
        extract.gap(line, warning, None);
    }
}
