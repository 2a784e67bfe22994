//! Bitnami's charts whose servers all take the values at the top level.

use super::chart::Chart;
use super::keys;
use crate::files::NODES_LIMIT;
use crate::files::forms::command_line::{self, Options, ServerOption};
use crate::files::forms::{environment, replica_set, storage};
use crate::files::names::Names;

const MONGODB_KEYS: Names = Names(
    "architecture replicaCount arbiter configuration extraFlags useStatefulSet replicaSetName replicaSetHostnames \
     enableIPv6 directoryPerDB systemLogVerbosity disableSystemLog disableJavascript enableJournal=true \
     mongodbUsername mongodbDatabase",
);
const ETCD_KEYS: Names = Names(
    "replicaCount configuration autoCompaction* initialClusterToken logLevel maxProcs preUpgradeJob defrag ETCD_*",
);
const CASSANDRA_CLUSTER_KEYS: Names = Names("seedCount numTokens datacenter rack endpointSnitch *Encryption enableUDF");

pub(super) fn mongodb(chart: &mut Chart) {
    let values = chart.values;
    chart.check_top_level(&[MONGODB_KEYS]);
    replica_set::connection_strings(&mut chart.extract);
    let file = values.get("configuration");
    if chart.is_replicated("replicaset", false) {
        chart.count(values, "members", 2);
        let arbiter = values.get("arbiter");
        let has_arbiter = chart.flag(arbiter, "enabled", true);
        if has_arbiter {
            chart.check_pods(arbiter, &[Names("enabled")]);
        }
        chart.extract.give(arbiter.line, "arbiter", "arbiters", usize::from(has_arbiter));
        // The image's start-up script makes this the default.
        chart.extract.suggest(values.line, "w", "majority");
        if !file.is_empty() {
            chart.extract.gap(file.line, "With a file of its own, the image may not set up the replica set.", None);
        }
    }
    let options = chart.embed("mongod.conf", file);
    chart.require_data_folder(file, &options);
    let flags = chart.extra_flags(values);
    command_line::apply(&flags, 0, &mut chart.extract);
}

pub(super) fn etcd(chart: &mut Chart) {
    let values = chart.values;
    chart.check_top_level(&[ETCD_KEYS]);
    chart.count(values, "members", 1);
    let file = values.get("configuration");
    if !file.is_empty() {
        let options = chart.embed("etcd.yml", file);
        chart.require_data_folder(file, &options);
        let sentence = "With a file, etcd ignores the variables that join the pods to a cluster. Set `members`.";
        chart.extract.gap(file.line, sentence, Some("members"));
        return;
    }
    let mut options = Options::new();
    for variable in values.get("extraEnvVars").items() {
        if let Some(key) = environment::key_of(variable.line, variable.get("name").text(), &mut chart.extract)
            && let Some(value) = variable.find("value")
        {
            if key == "initial-cluster" {
                chart.extract.gap(variable.line, keys::NOT_READ, Some("members"));
            }
            options.push(ServerOption::new(variable.line, &key, value.text()));
        }
    }
    storage::check_paths(&options, "/bitnami/etcd", &mut chart.extract);
    command_line::apply(&options, 0, &mut chart.extract);
}

pub(super) fn cassandra(chart: &mut Chart) {
    let values = chart.values;
    chart.check_top_level(&[Names("replicaCount cluster jvm dbUser dynamicSeedDiscovery")]);
    keys::report_unknown(values.get("cluster"), &[CASSANDRA_CLUSTER_KEYS], &mut chart.extract);
    keys::report_unknown(values.get("jvm"), &[Names("*HeapSize")], &mut chart.extract);
    let nodes = chart.pod_count(values, 1);
    chart.extract.suggest(values.line, "nodes", nodes.clamp(3, NODES_LIMIT));
}
