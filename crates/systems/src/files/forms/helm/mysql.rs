//! Bitnami's charts for MySQL and MariaDB.

use super::chart::Chart;
use super::keys;
use crate::files::forms::command_line::{self, Options};
use crate::files::forms::servers;

const POD_KEYS: &str = "configuration extraFlags enableMySQLX enableDefaultInitContainers startupWaitOptions";

pub(super) fn read(chart: &mut Chart) {
    let primary = chart.values.get("primary");
    chart.check_top_level("architecture primary secondary replication db rootUser");
    keys::report_unknown(chart.values.get("replication"), "enabled=false", &mut chart.unit);
    chart.check_pods(primary, POD_KEYS);
    let file = chart.embed("my.cnf", primary.get("configuration"));
    let mut flags = chart.extra_flags(primary);
    if chart.is_replicated("replication", false) {
        // The image puts these before the extra flags.
        let line = chart.values.get("architecture").line;
        flags.insert(0, (line, "log-bin".to_owned(), String::new()));
        flags.insert(1, (line, "sync-binlog".to_owned(), "1".to_owned()));
        read_replicas(chart, &[file, flags.clone()].concat());
    } else {
        chart.count_no_replicas("replicas");
    }
    command_line::apply(&flags, 0, &mut chart.unit);
}

fn read_replicas(chart: &mut Chart, primary_options: &Options) {
    let secondary = chart.values.get("secondary");
    chart.count(secondary, "replicas", 1);
    chart.check_pods(secondary, &format!("replicaCount {POD_KEYS}"));
    let mut options = chart.file_options(secondary.get("configuration"));
    options.extend(chart.extra_flags(secondary));
    servers::compare(secondary.line, primary_options, &options, false, &mut chart.unit);

    // A key without a value is not among a file's options.
    let mut lines = chart.values.get("primary/configuration").text().lines();
    let may_wait = primary_options.iter().any(|(_, key, _)| key.contains("semi"))
        || lines.any(|line| line.contains("semi") && !line.starts_with('#'));
    if may_wait && !acknowledges(&options) {
        let setting = chart.unit.system.setting_name("rpl_semi_sync_master_enabled");
        let sentence =
            "Nothing here enables semi-synchronous replication on the replicas, so it may fall back to asynchronous.";
        chart.unit.gap(secondary.line, sentence, setting);
    }
}

fn acknowledges(options: &Options) -> bool {
    let is_switch =
        |key: &str| matches!(&*key.replace('-', "_"), "rpl_semi_sync_replica_enabled" | "rpl_semi_sync_slave_enabled");
    let last = options.iter().rfind(|(_, key, _)| is_switch(key));
    last.is_some_and(|(.., value)| matches!(&*value.to_ascii_lowercase(), "" | "1" | "on" | "true"))
}
