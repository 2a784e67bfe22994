//! Bitnami's chart for Kafka.

use super::chart::Chart;
use super::keys::NOT_READ;
use crate::files::NODES_LIMIT;
use crate::files::file::Priority;
use crate::files::forms::command_line::Options;
use crate::files::forms::servers::{self, Failover};
use crate::files::kafka::{BROKER_FILE, FEW_CONTROLLERS};
use crate::files::names::Names;
use crate::files::syntax::yaml::Item;

const KEYS: Names = Names(
    "controller broker kraft kraftVersion zookeeper clusterId existingKraftSecret listeners sasl log4j* \
     existingLog4j* brokerRackAwareness defaultInitContainers defaultReplicationFactor \
     offsetsTopicReplicationFactor transactionStateLog* numPartitions autoCreateTopicsEnable deleteTopicEnable",
);
const POD_KEYS: Names =
    Names("replicaCount config overrideConfiguration extraConfig extraConfigYaml heapOpts logPersistence minId");
/// The chart dropped these before it moved to Kafka 4.
const OLD_KEYS: &[&str] = &[
    "extraConfig",
    "extraConfigYaml",
    "controller/extraConfig",
    "controller/extraConfigYaml",
    "broker/extraConfig",
    "broker/extraConfigYaml",
    "kraft",
    "zookeeper",
    "replicaCount",
    "defaultReplicationFactor",
];
const NEW_KEYS: &[&str] =
    &["overrideConfiguration", "controller/overrideConfiguration", "broker/overrideConfiguration", "kraftVersion"];
/// These are from before the chart had `controller` and `broker`.
const OLDEST_KEYS: &[&str] = &["replicaCount", "defaultReplicationFactor"];

pub(super) fn read(chart: &mut Chart) {
    let values = chart.values;
    chart.check_top_level(&[KEYS, POD_KEYS]);
    chart.extract.used_lines.push(values.get("provisioning/replicationFactor").line);
    read_version(chart);
    let groups = count_brokers(chart);
    if let Some(factor) = values.find("defaultReplicationFactor") {
        chart.extract.set(factor.line, "default.replication.factor", factor.text());
    }
    let Some((&simulated, others)) = groups.split_first() else { return };
    for value in configuration(values, simulated) {
        chart.extract.embed(BROKER_FILE, value);
        for (key, item) in value.members() {
            chart.extract.push(BROKER_FILE, Priority::File, item.line, &format!("{key}={}", item.text()));
        }
    }
    let options = check_group(chart, simulated);
    for &pods in others {
        let other_options = check_group(chart, pods);
        servers::compare(pods.line, &options, &other_options, Failover::Automatic, &mut chart.extract);
    }
}

fn read_version(chart: &mut Chart) {
    let values = chart.values;
    let Some(old) = values.first_of(OLD_KEYS) else {
        return chart.extract.suggest(values.line, "version", "4.0");
    };
    let tag = values.get("image/tag").text();
    let is_new = values.first_of(NEW_KEYS).is_some() || !(tag.is_empty() || tag.starts_with(['2', '3']));
    let is_mixed = values.first_of(OLDEST_KEYS).is_some()
        && values.first_of(&["controller", "broker", "extraConfig", "extraConfigYaml"]).is_some();
    chart.extract.suggest(old.line, "version", 3);
    if is_new || is_mixed {
        chart.extract.gap(
            old.line,
            "These values are for different versions of the chart, so some have no effect.",
            None,
        );
    } else {
        chart.extract.warn(old.line, "The chart for Kafka 4 ignores this key, so the answer is for an older chart.");
    }
}

/// Returns the groups that have pods, with brokers first.
fn count_brokers<'n>(chart: &mut Chart<'n, '_>) -> Vec<Item<'n>> {
    let values = chart.values;
    let controller = values.get("controller");
    let broker = values.get("broker");
    if let Some(item) = values.first_of(OLDEST_KEYS) {
        let brokers = chart.pod_count(values, 1);
        chart.extract.give(item.line, "replicaCount", "brokers", brokers.min(NODES_LIMIT));
        return vec![broker];
    }
    let controllers = chart.pod_count(controller, 3);
    let combined = if chart.flag(controller, "controllerOnly", false) { 0 } else { controllers };
    let dedicated = chart.pod_count(broker, 0);
    let line = values.first_of(&["controller/replicaCount", "broker/replicaCount"]).unwrap_or(values).line;
    chart.extract.give(line, "replicaCount", "brokers", (combined + dedicated).min(NODES_LIMIT));
    if (1..3).contains(&combined) && combined + dedicated > 1 {
        chart.extract.gap(line, FEW_CONTROLLERS, None);
    }
    let mut groups = Vec::new();
    if dedicated > 0 {
        groups.push(broker);
    }
    if controllers > 0 {
        groups.push(controller);
    }
    groups
}

fn main_file<'n>(values: Item<'n>, pods: Item<'n>) -> Item<'n> {
    if pods.get("config").is_empty() { values.get("config") } else { pods.get("config") }
}

/// The values that make up a group's file. The later one wins.
fn configuration<'n>(values: Item<'n>, pods: Item<'n>) -> impl Iterator<Item = Item<'n>> {
    let additions =
        |level: Item<'n>| ["extraConfig", "extraConfigYaml", "overrideConfiguration"].map(|key| level.get(key));
    std::iter::once(main_file(values, pods)).chain(additions(values)).chain(additions(pods))
}

fn check_group(chart: &mut Chart, pods: Item) -> Options {
    let values = chart.values;
    chart.check_pods(pods, &[Names("controllerOnly zookeeperMigrationMode=false"), POD_KEYS]);
    // The chart parses this as YAML, so it drops properties.
    for value in [values, pods].map(|level| level.get("overrideConfiguration")) {
        if value.text().contains('=') {
            chart.extract.gap(value.line, NOT_READ, None);
        }
    }
    let options: Options = configuration(values, pods).flat_map(|value| chart.file_options(value)).collect();
    chart.require_data_folder(main_file(values, pods), &options);
    options
}
