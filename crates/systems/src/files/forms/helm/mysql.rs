//! Bitnami's charts for MySQL and MariaDB.

use super::chart::Chart;
use super::keys;
use crate::files::forms::command_line::{self, Options, ServerOption};
use crate::files::forms::servers::{self, Failover};
use crate::files::names::Names;

const POD_KEYS: Names = Names("configuration extraFlags enableMySQLX enableDefaultInitContainers startupWaitOptions");

pub(super) fn read(chart: &mut Chart) {
    let primary = chart.values.get("primary");
    chart.check_top_level(&[Names("architecture primary secondary replication db rootUser")]);
    keys::report_unknown(chart.values.get("replication"), &[Names("enabled=false")], &mut chart.extract);
    chart.check_pods(primary, &[POD_KEYS]);
    let file = chart.embed("my.cnf", primary.get("configuration"));
    let mut flags = chart.extra_flags(primary);
    if chart.is_replicated("replication", false) {
        // The image puts these before the extra flags.
        let line = chart.values.get("architecture").line;
        flags.insert(0, ServerOption::new(line, "log-bin", ""));
        flags.insert(1, ServerOption::new(line, "sync-binlog", "1"));
        read_replicas(chart, &[file, flags.clone()].concat());
    } else {
        chart.count_no_replicas("replicas");
    }
    command_line::apply(&flags, 0, &mut chart.extract);
}

fn read_replicas(chart: &mut Chart, primary_options: &Options) {
    let secondary = chart.values.get("secondary");
    chart.count(secondary, "replicas", 1);
    chart.check_pods(secondary, &[Names("replicaCount"), POD_KEYS]);
    let mut options = chart.file_options(secondary.get("configuration"));
    options.extend(chart.extra_flags(secondary));
    servers::compare(secondary.line, primary_options, &options, Failover::Manual, &mut chart.extract);

    // A key without a value is not among a file's options.
    let mut lines = chart.values.get("primary/configuration").text().lines();
    let may_wait = primary_options.iter().any(|option| option.key.contains("semi"))
        || lines.any(|line| line.contains("semi") && !line.starts_with('#'));
    if may_wait && !acknowledges(&options) {
        let setting = chart.extract.system.setting_name("rpl_semi_sync_master_enabled");
        let sentence =
            "Nothing here enables semi-synchronous replication on the replicas, so it may fall back to asynchronous.";
        chart.extract.gap(secondary.line, sentence, setting);
    }
}

fn acknowledges(options: &Options) -> bool {
    let is_switch =
        |key: &str| matches!(&*key.replace('-', "_"), "rpl_semi_sync_replica_enabled" | "rpl_semi_sync_slave_enabled");
    options.iter().rfind(|option| is_switch(&option.key)).is_some_and(ServerOption::is_on)
}
