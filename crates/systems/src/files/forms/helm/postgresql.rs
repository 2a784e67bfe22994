//! Bitnami's chart for PostgreSQL.

use super::chart::Chart;
use super::keys::{self, boolean};
use crate::files::file::Priority;
use crate::files::forms::servers::{self, Failover};
use crate::files::names::Names;
use crate::files::syntax::yaml::Item;

const FILE: &str = "postgresql.conf";
const KEYS: Names = Names(
    "architecture primary readReplicas replication audit shmVolume postgresqlSharedPreloadLibraries \
     postgresqlUsername postgresqlDatabase postgresqlMaxConnections postgresqlDataDir=/bitnami/postgresql/data",
);
const REPLICATION_KEYS: Names =
    Names("synchronousCommit numSynchronousReplicas applicationName enabled user readReplicas slaveReplicas");

pub(super) fn read(chart: &mut Chart) {
    let primary = chart.values.get("primary");
    let replicas = chart.values.get("readReplicas");
    chart.check_top_level(&[KEYS]);
    chart.check_pods(
        primary,
        &[Names("configuration extendedConfiguration pgHbaConfiguration POSTGRESQL_FSYNC POSTGRESQL_WAL_LEVEL")],
    );
    let is_replicated = count_standbys(chart);

    // The image writes its settings into the main file, which includes the extended configuration last.
    let mut options = chart.embed(FILE, primary.get("configuration"));
    read_synchronous(chart, is_replicated);
    for variable in primary.get("extraEnvVars").items() {
        let Some(value) = variable.find("value") else { continue };
        let key = match variable.get("name").text() {
            "POSTGRESQL_FSYNC" => "fsync",
            "POSTGRESQL_WAL_LEVEL" => "wal_level",
            _ => continue,
        };
        set(chart, variable, key, value.text());
    }
    let extended = primary.get("extendedConfiguration");
    report_if_skipped(chart, extended);
    options.extend(chart.embed(FILE, extended));

    if is_replicated {
        chart.check_pods(replicas, &[Names("replicaCount extendedConfiguration pgHbaConfiguration")]);
        let replica_options = chart.file_options(replicas.get("extendedConfiguration"));
        servers::compare(replicas.line, &options, &replica_options, Failover::Manual, &mut chart.extract);
    }
}

/// Returns whether replication is enabled.
fn count_standbys(chart: &mut Chart) -> bool {
    let replication = chart.values.get("replication");
    keys::report_unknown(replication, &[REPLICATION_KEYS], &mut chart.extract);
    if chart.is_replicated("replication", false) {
        chart.count(chart.values.get("readReplicas"), "standbys", 1);
    } else if chart.flag(replication, "enabled", false) {
        let count =
            replication.first_of(&["readReplicas", "slaveReplicas"]).map_or(1, |item| chart.extract.number(item, 1));
        chart.extract.suggest(replication.line, "standbys", count);
        let sentence = "Only old versions of the chart start standbys for this. Set `standbys` to the number that run.";
        chart.extract.gap(replication.get("enabled").line, sentence, Some("standbys"));
    } else {
        chart.count_no_replicas("standbys");
        return false;
    }
    true
}

fn read_synchronous(chart: &mut Chart, is_replicated: bool) {
    let mode = chart.values.get("replication/synchronousCommit");
    let number = chart.values.get("replication/numSynchronousReplicas");
    let count = chart.extract.number(number, 0);
    let waits = !matches!(mode.text(), "" | "off") && boolean(mode) != Some(false);
    chart.extract.used_lines.push(mode.line);
    if is_replicated && waits && count > 0 {
        if boolean(mode).is_some() {
            chart.extract.gap(mode.line, "Helm takes this for a boolean, which the chart rejects. Write \"on\".", None);
        }
        let access_rules = chart.values.get("primary/pgHbaConfiguration");
        if !access_rules.is_empty() {
            let sentence = "With its own pg_hba.conf, the image may skip synchronous replication. Ask the server.";
            chart.extract.gap(access_rules.line, sentence, Some("synchronous_standby_names"));
        }
        set(chart, mode, "synchronous_commit", mode.text());
        set(chart, number, "synchronous_standby_names", &format!("FIRST {count} (*)"));
    } else if waits || count > 0 {
        let sentence = "This has no effect unless the architecture is replication, synchronousCommit is not off, and numSynchronousReplicas is above 0.";
        chart.extract.warn(mode.line.max(number.line), sentence);
    }
}

fn set(chart: &mut Chart, cause: Item, key: &str, value: &str) {
    report_if_skipped(chart, cause);
    chart.extract.push(FILE, Priority::File, cause.line, &format!("{key} = '{}'", value.replace('\'', "''")));
}

fn report_if_skipped(chart: &mut Chart, item: Item) {
    if !item.is_empty() && !chart.values.get("primary/configuration").is_empty() {
        chart.extract.gap(
            item.line,
            "`primary.configuration` replaces the image's file, so this may have no effect.",
            None,
        );
    }
}
