//! Bitnami's chart for Redis.

use super::chart::Chart;
use super::keys;
use crate::files::file::Priority;
use crate::files::forms::command_line::{self, Options, ServerOption};
use crate::files::forms::servers::{self, Failover};
use crate::files::names::Names;

const FILE: &str = "redis.conf";
const KEYS: Names = Names(
    "architecture master replica sentinel cluster commonConfiguration useHostnames useExternalDNS nameResolution* \
     kubectl",
);
const POD_KEYS: Names = Names("configuration extraFlags disableCommands kind=StatefulSet");
const SENTINEL_KEYS: Names = Names(
    "enabled image masterSet masterService quorum downAfterMilliseconds failoverTimeout parallelSyncs \
     getMasterTimeout automateClusterRecovery redisShutdownWaitFailover replicaSyncCheck persistence",
);

pub(super) fn read(chart: &mut Chart) {
    chart.check_top_level(&[KEYS]);
    // Old versions of the chart have this instead of `architecture`.
    let cluster = chart.values.get("cluster");
    keys::report_unknown(cluster, &[Names("enabled")], &mut chart.extract);
    let has_cluster = chart.flag(cluster, "enabled", true);
    let is_replicated = chart.is_replicated("replication", has_cluster);
    if is_replicated {
        chart.check_pods(chart.values.get("replica"), &[Names("replicaCount"), POD_KEYS]);
    }
    let sentinel = chart.values.get("sentinel");
    if chart.flag(sentinel, "enabled", false) && is_replicated {
        read_nodes(chart);
        read_sentinels(chart);
    } else {
        chart.extract.used_lines.extend(sentinel.members().map(|(_, value)| value.line));
        read_master(chart, is_replicated);
    }
}

/// Any value replaces the chart's default, and so turns the append-only file off unless it repeats that line.
fn read_common(chart: &mut Chart) -> Options {
    if chart.values.has("commonConfiguration") {
        return chart.embed(FILE, chart.values.get("commonConfiguration"));
    }
    let line = chart.values.line;
    chart.extract.suggest(line, "appendonly", "yes");
    chart.extract.suggest(line, "save", "");
    vec![ServerOption::new(line, "appendonly", "yes"), ServerOption::new(line, "save", "")]
}

fn read_master(chart: &mut Chart, is_replicated: bool) {
    let master = chart.values.get("master");
    chart.check_pods(master, &[Names("count=1 kind=Deployment"), POD_KEYS]);
    let mut options = read_common(chart);
    options.extend(chart.embed(FILE, master.get("configuration")));
    let flags = chart.extra_flags(master);
    command_line::apply(&flags, 0, &mut chart.extract);
    options.extend(flags);
    if is_replicated {
        let replica = chart.values.get("replica");
        chart.count(replica, "replicas", 3);
        let mut replica_options = chart.file_options(replica.get("configuration"));
        replica_options.extend(chart.extra_flags(replica));
        servers::compare(replica.line, &options, &replica_options, Failover::Manual, &mut chart.extract);
    } else {
        chart.count_no_replicas("replicas");
    }
}

/// With Sentinel, all pods take the values under `replica`, and the common configuration overrides their own.
fn read_nodes(chart: &mut Chart) {
    let replica = chart.values.get("replica");
    let own = replica.get("configuration");
    chart.embed(FILE, own);
    read_common(chart);
    if !own.is_empty() && !chart.values.has("commonConfiguration") {
        for default in ["appendonly yes", "save \"\""] {
            chart.extract.push(FILE, Priority::File, chart.values.get("sentinel").line, default);
        }
    }
    let flags = chart.extra_flags(replica);
    command_line::apply(&flags, 0, &mut chart.extract);
}

fn read_sentinels(chart: &mut Chart) {
    let sentinel = chart.values.get("sentinel");
    let pods = chart.pod_count(chart.values.get("replica"), 3);
    let line = chart.values.get("replica/replicaCount").line;
    let extract = &mut chart.extract;
    keys::report_unknown(sentinel, &[SENTINEL_KEYS], extract);
    extract.give(line, "replicaCount", "replicas", pods.saturating_sub(1));
    extract.give(line, "replicaCount", "sentinels", pods);
    let mut add = |key, directive, default| {
        let item = sentinel.get(key);
        let value = if item.exists() { item.text() } else { default };
        extract.push("sentinel.conf", Priority::Option, item.line, &format!("sentinel {directive} {value}"));
    };
    add("quorum", "monitor master host 6379", "2");
    add("downAfterMilliseconds", "down-after-milliseconds master", "60000");
    add("failoverTimeout", "failover-timeout master", "180000");
    if pods < 3 || extract.number(sentinel.get("quorum"), 2) >= pods {
        let sentence = "The master's pod has one of the Sentinels, and the others are too few for a failover. That is not simulated.";
        extract.gap(sentinel.line, sentence, None);
    } else {
        let sentence =
            "Each Sentinel shares a pod with a server, so failures of several servers can prevent a failover.";
        extract.warn(sentinel.line, sentence);
    }
}
