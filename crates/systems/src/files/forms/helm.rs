//! The values of Bitnami's Helm charts, alone or under the chart's name in those of an application.

use super::command_line::flags;
use super::servers::version;
use super::unit::Unit;
use super::{environment, replica_set};
use crate::files::file::File;
use crate::files::ignored::among;
use crate::files::reading::FileError;
use crate::files::syntax::shell;
use crate::files::syntax::yaml::Item;
use crate::system::System;

/// Keys that no server's own file has at this level.
const OF_CHARTS: &str = "image global architecture auth primary readReplicas master replica secondary sentinel controller broker arbiter \
                         replicaCount persistence commonConfiguration extraConfig fullnameOverride nameOverride enabled";
/// Keys that only one chart has.
const TELLING: [(System, &str); 4] = [
    (
        System::PostgreSql,
        "readReplicas auth/postgresPassword auth/enablePostgresUser global/postgresql primary/extendedConfiguration",
    ),
    (System::Redis, "master sentinel commonConfiguration global/redis"),
    (System::MongoDb, "arbiter replicaSetName auth/replicaSetKey"),
    (System::Kafka, "kraft controller/controllerOnly listeners/interbroker extraConfigYaml defaultReplicationFactor"),
];
const CURE: &str = "give the output of `helm template`, or the file that the server reads";

pub(super) fn may_be_values(top_keys: &[&str]) -> bool {
    top_keys
        .iter()
        .any(|key| among(OF_CHARTS, key).is_some() || System::LIST.iter().any(|system| system.name() == *key))
}

fn is_chart(values: Item) -> bool {
    values.members().any(|(key, _)| among(OF_CHARTS, key).is_some())
}

/// None if they are no chart's values after all.
pub(super) fn units<'a>(
    file: &'a File<'a>,
    documents: &[Item],
    wanted: Option<System>,
) -> Result<Option<Vec<Unit<'a>>>, FileError> {
    let Some(&root) = documents.first() else { return Ok(None) };
    let systems = || System::LIST.iter().copied().filter(|system| *system != System::Patroni);
    if let Some(item) = root.any("pgpool postgresql-ha galera mariadb-galera") {
        return Err(file.at(item.line).error("these are Helm values for repmgr or Galera, which have no model"));
    }
    let nested: Vec<(System, Item)> =
        systems().map(|system| (system, root.get(system.name()))).filter(|(_, values)| is_chart(*values)).collect();
    if nested.is_empty() && !is_chart(root) {
        return Ok(None);
    }
    let image = root.get("image/repository").text().rsplit('/').next().unwrap_or_default();
    let own = systems().find(|system| system.name() == image).or_else(|| {
        let by_keys = TELLING.iter().find(|(_, paths)| root.any(paths).is_some()).map(|found| found.0);
        let by_architecture = (root.get("architecture").text() == "replicaset").then_some(System::MongoDb);
        let by_name = systems().find(|system| file.name.to_ascii_lowercase().contains(system.name()));
        by_keys.or(by_architecture).or(wanted).or(by_name).filter(|_| nested.is_empty())
    });
    let charts = own.map_or(nested, |system| vec![(system, root)]);
    let enabled = charts.into_iter().filter(|(_, values)| values.get("enabled").text() != "false");
    let units: Vec<Unit> = enabled.map(|(system, values)| chart(file, system, values)).collect();
    if units.is_empty() {
        return Err(file.error(format!(
            "these are Helm values, but they don't show an enabled chart of Bitnami; name the system, or {CURE}"
        )));
    }
    Ok(Some(units))
}

fn chart<'a>(file: &'a File<'a>, system: System, values: Item) -> Unit<'a> {
    let mut unit = Unit::new(file, system, Some("the Helm values"));
    match values.any("image/repository") {
        Some(image) if !image.text().contains("bitnami") || !image.text().ends_with(system.name()) => {
            unit.refuse(
                image.line,
                &format!("these are Helm values, but not of Bitnami's chart for {}; {CURE}", system.title()),
            );
        }
        _ => unit.warn(
            values.line,
            "These are read as the values of Bitnami's chart, with its defaults where they are silent.",
        ),
    }
    version(values.get("image/tag").line, values.get("image/tag").text(), &mut unit);
    let server = values.any("primary master").unwrap_or(values);
    if let Some(item) =
        values.any("architecture").filter(|item| among("standalone replication replicaset", item.text()).is_none())
    {
        unit.refuse(item.line, "`architecture` must be standalone, replication or replicaset");
    }
    let is_replicated =
        |default| values.any("architecture").map_or(default, |architecture| architecture.text() != "standalone");
    match system {
        System::PostgreSql | System::Patroni => postgresql(values, server, is_replicated(false), &mut unit),
        System::Redis => {
            redis(values, server, is_replicated(values.get("cluster/enabled").text() != "false"), &mut unit);
        }
        System::MySql | System::MariaDb => {
            count(values, "secondary/replicaCount", is_replicated(false).then_some(1), "replicas", &mut unit);
            unit.embed("my.cnf", server.get("configuration"));
        }
        System::MongoDb => {
            if is_replicated(false) {
                count(values, "replicaCount", Some(2), "members", &mut unit);
                let arbiter = values.get("arbiter/enabled");
                unit.give(arbiter.line, "arbiter", "arbiters", usize::from(arbiter.text() != "false"));
            }
            unit.embed("mongod.conf", values.get("configuration"));
            replica_set::connection_strings(&mut unit);
        }
        System::Kafka => kafka(values, &mut unit),
        System::Etcd => {
            count(values, "replicaCount", Some(1), "members", &mut unit);
            unit.embed("etcd.yml", values.get("configuration"));
        }
        System::Cassandra => {}
    }
    let extra = server.get("extraFlags");
    let words = shell::words(extra.text()).into_iter().map(|word| (extra.line, word));
    flags(
        &words.chain(extra.items().map(|item| (item.line, item.text().to_owned()))).collect::<Vec<_>>(),
        0,
        &mut unit,
    );
    let variables = [server, values.get("controller"), values.get("broker")].map(|level| level.get("extraEnvVars"));
    for one in variables.into_iter().flat_map(Item::items).filter(|one| one.get("value").exists()) {
        environment::variable(one.line, one.get("name").text(), one.get("value").text(), 0, &mut unit);
    }
    for level in [values, server, values.get("controller"), values.get("broker")] {
        for key in ["existingConfigmap", "existingConfigMap", "existingExtendedConfigmap", "extraEnvVarsCM"] {
            if !level.get(key).text().is_empty() {
                unit.gap(
                    level.get(key).line,
                    "This ConfigMap may change any setting. Give the live settings instead.",
                    None,
                );
            }
        }
        if level.get("persistence/enabled").text() == "false" {
            let warning = "Without persistence, a pod that is deleted or moved loses its disk, which is not simulated.";
            unit.gap(level.get("persistence/enabled").line, warning, None);
        }
    }
    unit
}

/// Takes a number of servers from the first of the paths. `default` is the chart's, or none if it runs no such servers.
fn count(values: Item, paths: &str, default: Option<usize>, name: &'static str, unit: &mut Unit) {
    match (values.any(paths), default) {
        (Some(item), Some(_)) => {
            let number = unit.number(item, 0);
            unit.give(item.line, "replicaCount", name, number);
        }
        (None, Some(number)) => unit.suggest(values.line, name, number),
        (_, None) => match values.any("architecture") {
            Some(item) => unit.give(item.line, "architecture", name, 0),
            None => unit.suggest(values.line, name, 0),
        },
    }
}

fn postgresql(values: Item, server: Item, is_replicated: bool, unit: &mut Unit) {
    let is_replicated = is_replicated || values.get("replication/enabled").text() == "true";
    let paths = "readReplicas/replicaCount replication/readReplicas replication/slaveReplicas";
    count(values, paths, is_replicated.then_some(1), "standbys", unit);
    unit.embed("postgresql.conf", server.get("configuration"));
    unit.embed("postgresql.conf", server.get("extendedConfiguration"));
    let (mode, number) =
        (values.get("replication/synchronousCommit"), values.get("replication/numSynchronousReplicas"));
    unit.used_lines.push(mode.line);
    match (matches!(mode.text(), "" | "off" | "false"), unit.number(number, 0)) {
        (true, 0) => {}
        (false, count @ 1..) if is_replicated => {
            unit.set(mode.line, "synchronous_commit", mode.text());
            unit.set(number.line, "synchronous_standby_names", &format!("FIRST {count} (*)"));
        }
        _ => unit.warn(mode.line.max(number.line), "This has no effect unless the architecture is replication, synchronousCommit is not off, and numSynchronousReplicas is above 0."),
    }
}

fn redis(values: Item, server: Item, is_replicated: bool, unit: &mut Unit) {
    let (paths, sentinel) = ("replica/replicaCount cluster/slaveCount", values.get("sentinel"));
    if is_replicated && sentinel.get("enabled").text() == "true" {
        // Each pod then has a server and a Sentinel, and one of them is the master.
        let item = values.any(paths).unwrap_or(values.get("replica/replicaCount"));
        let pods = unit.number(item, 3);
        unit.give(item.line, "replicaCount", "replicas", pods.saturating_sub(1));
        unit.give(item.line, "replicaCount", "sentinels", pods);
        let value = |key, default| sentinel.any(key).map_or((sentinel.line, default), |item| (item.line, item.text()));
        environment::sentinel(value("quorum", "2"), value("downAfterMilliseconds", "60000"), unit);
        unit.warn(
            sentinel.line,
            "Each Sentinel shares a pod with a server, so failures of several servers can prevent a failover.",
        );
    } else {
        count(values, paths, is_replicated.then_some(3), "replicas", unit);
        unit.used_lines.push(sentinel.get("downAfterMilliseconds").line);
    }
    if let Some(common) = values.any("commonConfiguration configmap") {
        unit.embed("redis.conf", common);
    } else {
        unit.suggest(values.line, "appendonly", "yes");
        unit.suggest(values.line, "save", "");
    }
    unit.embed("redis.conf", server.get("configuration"));
}

fn kafka(values: Item, unit: &mut Unit) {
    let (controller, broker) = (values.get("controller"), values.get("broker"));
    let brokers = unit.number(broker.get("replicaCount"), 0);
    let combined = values
        .any("controller/replicaCount replicaCount")
        .filter(|_| controller.get("controllerOnly").text() != "true");
    if let Some(item) =
        combined.or(broker.any("replicaCount").filter(|_| controller.get("controllerOnly").text() == "true"))
    {
        let count = brokers + combined.map_or(0, |item| unit.number(item, 0));
        unit.give(item.line, "replicaCount", "brokers", count.clamp(1, 9));
    }
    if let Some(factor) = values.any("defaultReplicationFactor") {
        unit.set(factor.line, "default.replication.factor", factor.text());
    }
    for level in [values, if brokers > 0 { broker } else { controller }] {
        for item in ["config", "overrideConfiguration", "extraConfig", "extraConfigYaml"].map(|key| level.get(key)) {
            unit.embed("server.properties", item);
            item.members().for_each(|(key, value)| unit.set(value.line, key, value.text()));
        }
    }
    if values.get("provisioning/enabled").text() != "true" {
        unit.used_lines.push(values.get("provisioning/replicationFactor").line);
    }
}
