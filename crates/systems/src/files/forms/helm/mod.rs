//! The values of Bitnami's Helm charts, alone or under the chart's name in those of an application.

mod chart;
mod kafka;
mod keys;
mod mysql;
mod peers;
mod postgresql;
mod redis;

use self::chart::Chart;
use self::keys::boolean;
use super::container::program;
use super::extract::Extract;
use super::image::Image;
use super::merge::{Merger, Rule};
use crate::files::file::File;
use crate::files::names::Names;
use crate::files::reading::FileError;
use crate::files::syntax::yaml::{Item, Node};
use crate::manager::Manager;
use crate::system::System;

/// Keys that no server's own file has at this level.
pub(super) const CHART_KEYS: Names = Names(
    "image global architecture auth primary readReplicas master replica secondary sentinel controller broker \
     arbiter replicaCount persistence commonConfiguration extraConfig overrideConfiguration fullnameOverride \
     nameOverride enabled",
);
const CURE: &str = "give the output of `helm template`";

fn systems() -> impl Iterator<Item = System> {
    System::LIST.iter().copied().filter(|system| *system != System::Patroni)
}

fn is_chart(values: Item) -> bool {
    values.members().any(|(key, _)| CHART_KEYS.contains(key))
        || values.first_of(&["replication/synchronousCommit", "replication/numSynchronousReplicas"]).is_some()
}

fn subcharts(root: Item) -> impl Iterator<Item = System> {
    systems().filter(move |system| is_chart(root.get(system.name())))
}

pub(super) fn has_chart(root: Item) -> bool {
    is_chart(root) || subcharts(root).next().is_some()
}

pub(super) fn extracts<'a>(
    file: &'a File<'a>,
    documents: &[Node],
    wanted: Option<System>,
) -> Result<Vec<Extract<'a>>, FileError> {
    let mut merger = Merger::new(|_| Rule::Merge);
    let merged = merger.merge_all(documents);
    let root = Item::root(&merged);
    let is_enabled = |values: &Item| values.exists() && boolean(values.get("enabled")) != Some(false);
    let without_model = ["pgpool", "postgresql-ha", "galera", "mariadb-galera"].map(|key| root.get(key));
    if let Some(item) = without_model.into_iter().find(is_enabled) {
        return Err(file.at(item.line).error("these are Helm values for repmgr or Galera, which have no model"));
    }
    let chart = |system, values| Chart { values, extract: Extract::new(file, system, Some(Manager::Helm)) };
    let charts = match own_system(file, root, wanted) {
        Some(system) => vec![chart(system, root)],
        None => subcharts(root).map(|system| chart(system, root.get(system.name()))).collect(),
    };
    let mut extracts: Vec<Extract> = charts.into_iter().filter(|chart| is_enabled(&chart.values)).map(read).collect();
    if extracts.is_empty() {
        let problem = "these are Helm values, but they don't show an enabled chart of Bitnami";
        return Err(file.error(format!("{problem}; name the system, {CURE}")).or_ask_server());
    }
    for extract in &mut extracts {
        merger.report(extract);
        if documents.len() > file.segments.len().max(1) {
            extract.gap(
                1,
                "Some versions of Helm read only a file's first document. Give each as a file of its own.",
                None,
            );
        }
    }
    Ok(extracts)
}

/// The system whose chart the top level is for.
fn own_system(file: &File, root: Item, wanted: Option<System>) -> Option<System> {
    let by_image = systems().find(|system| system.name() == program(root.get("image/repository").text()));
    if by_image.is_some() || subcharts(root).next().is_some() {
        return by_image;
    }
    let by_name = systems().find(|system| file.name.to_ascii_lowercase().contains(system.name()));
    systems()
        .find(|system| has_distinctive_key(root, *system))
        .or(wanted.filter(|system| *system != System::Patroni))
        .or(by_name)
}

fn has_distinctive_key(values: Item, system: System) -> bool {
    let paths: &[&str] = match system {
        System::PostgreSql => &[
            "readReplicas",
            "auth/postgresPassword",
            "auth/enablePostgresUser",
            "global/postgresql",
            "postgresqlPassword",
            "primary/extendedConfiguration",
            "replication/synchronousCommit",
        ],
        System::Redis => &["master", "sentinel", "commonConfiguration", "global/redis"],
        System::MongoDb if values.get("architecture").text() == "replicaset" => return true,
        System::MongoDb => &["arbiter", "replicaSetName", "auth/replicaSetKey"],
        System::Kafka => &[
            "kraft",
            "controller/controllerOnly",
            "listeners/interbroker",
            "extraConfigYaml",
            "defaultReplicationFactor",
        ],
        _ => return false,
    };
    values.first_of(paths).is_some()
}

fn read<'a>(mut chart: Chart<'_, 'a>) -> Extract<'a> {
    chart
        .extract
        .warn(chart.values.line, "These are read as the values of Bitnami's chart, with its defaults for the rest.");
    read_image(chart.values.get("image"), &mut chart.extract);
    match chart.extract.system {
        System::PostgreSql | System::Patroni => postgresql::read(&mut chart),
        System::MySql | System::MariaDb => mysql::read(&mut chart),
        System::Redis => redis::read(&mut chart),
        System::Kafka => kafka::read(&mut chart),
        System::MongoDb => peers::mongodb(&mut chart),
        System::Etcd => peers::etcd(&mut chart),
        System::Cassandra => peers::cassandra(&mut chart),
    }
    chart.extract
}

fn read_image(image: Item, extract: &mut Extract) {
    let system = extract.system;
    if let Some(repository) = image.find("repository")
        && !(repository.text().contains("bitnami") && repository.text().ends_with(system.name()))
    {
        let title = system.title();
        let message = format!("these are Helm values, but not of Bitnami's chart for {title}; {CURE}");
        extract.refusal.get_or_insert(extract.file.at(repository.line).refusal(message).or_ask_server());
    }
    keys::report_unknown(image, &[Names("registry repository tag pullPolicy pullSecrets debug")], extract);
    let tag = image.get("tag");
    if !tag.is_empty() {
        Image::new(&format!("bitnami/{}:{}", system.name(), tag.text())).read(tag.line, extract);
    }
}
