//! Manifests of Kubernetes: `ConfigMap`s, the containers of workloads, and operators' resources.

use super::container::Container;
use super::mount::{Mount, Volume};
use super::servers::{self, Context};
use super::unit::{Unit, unit_of};
use super::{ASK_INSTEAD, environment, operators};
use crate::files::detect;
use crate::files::file::File;
use crate::files::ignored::among;
use crate::files::reading::FileError;
use crate::files::syntax::yaml::Item;
use crate::manager::MANIFEST;
use crate::system::System;

/// The keys of a container that are read, or that change neither its settings nor its storage.
const KEYS: &str = "name image command args env envFrom volumeMounts ports resources livenessProbe readinessProbe startupProbe \
                    imagePullPolicy securityContext termination* stdin tty";
/// The resources of other operators and tools.
const UNREAD: &str = "PostgresCluster PerconaPGCluster SGCluster InnoDBCluster PerconaXtraDBCluster MysqlCluster MariaDB MongoDB \
                      MongoDBCommunity PerconaServerMongoDB Redis RedisFailover RedisReplication RedisCluster CassandraDatacenter \
                      K8ssandraCluster EtcdCluster KafkaCluster HelmRelease HelmChart Application Kustomization";

pub(super) fn units<'a>(
    file: &'a File<'a>,
    documents: &[Item],
    given: &[File],
    wanted: Option<System>,
) -> Result<Vec<Unit<'a>>, FileError> {
    let resources: Vec<Item> =
        documents.iter().flat_map(|document| document.get("items").items().chain([*document])).collect();
    let of_kind =
        |kinds| resources.iter().copied().filter(move |resource| among(kinds, resource.get("kind").text()).is_some());
    let mut units = Vec::new();
    let mut containers = Vec::new();
    let maps: Vec<Item> = of_kind("ConfigMap").collect();
    for workload in of_kind("StatefulSet Deployment DaemonSet ReplicaSet ReplicationController Pod") {
        let pod = workload.any("spec/template/spec").unwrap_or(workload.get("spec"));
        containers.extend(pod.get("containers").items().map(|item| container_of(workload, pod, item, &maps)));
    }
    servers::read(&Context { file, given, wanted, manager: MANIFEST }, &containers, &mut units);
    let has_containers = !units.is_empty();
    for (key, value) in maps.iter().flat_map(|map| map.get("data").members()) {
        entry(file, key, value, has_containers, &mut units);
    }
    operators::read(file, &resources, &mut units);
    if !units.is_empty() {
        return Ok(units);
    }
    let cure = ASK_INSTEAD;
    let kind = resources
        .iter()
        .map(|resource| resource.get("kind"))
        .find_map(|kind| Some((kind.line, among(UNREAD, kind.text())?)));
    Err(match kind {
        Some((line, kind)) => {
            file.at(line).error(format!("this is a Kubernetes resource of the kind {kind}, which is not read; {cure}"))
        }
        None => file
            .error(format!("this is a file for Kubernetes, but no container in it has the image of a system with a model, and no ConfigMap has a server's file; {cure}")),
    })
}

fn container_of<'n>(workload: Item<'n>, pod: Item<'n>, item: Item<'n>, maps: &[Item<'n>]) -> Container<'n> {
    let mut container = Container::new(workload.get("metadata/name").text(), item, ["command", "args"]);
    container.alias = item.get("name").text();
    container.copies = workload.any("spec/replicas");
    let map = |name: Item| maps.iter().find(|map| map.get("metadata/name").text() == name.text());
    for source in item.get("envFrom").items() {
        match map(source.get("configMapRef/name")) {
            Some(map) => container
                .variables
                .extend(map.get("data").members().map(|(name, value)| (value.line, name, Some(value.text())))),
            None => container.more_variables = Some(source.line),
        }
    }
    let variables = item.get("env").items();
    container
        .variables
        .extend(variables.map(|one| (one.line, one.get("name").text(), one.any("value").map(Item::text))));
    container.report_other_keys(item, KEYS);
    if let Some(item) = pod.get("initContainers").items().next() {
        container.gaps.push((item.line, "This init container was not read, and may change any setting."));
    }
    for mount in item.get("volumeMounts").items() {
        let name = mount.get("name").text();
        let is_claimed =
            workload.get("spec/volumeClaimTemplates").items().any(|claim| claim.get("metadata/name").text() == name);
        let volume = pod.get("volumes").items().find(|volume| volume.get("name").text() == name);
        let kind = volume.and_then(|volume| volume.members().find(|(key, _)| *key != "name"));
        let volume = match kind.map(|(key, value)| (key, value.get("medium").text())) {
            _ if is_claimed => Volume::Lasting,
            Some(("persistentVolumeClaim", _)) => Volume::Lasting,
            Some(("emptyDir", "Memory")) => Volume::Memory,
            // A pod that moves leaves its host's path behind.
            Some(("emptyDir" | "ephemeral" | "hostPath" | "secret" | "configMap" | "projected", _)) => {
                Volume::Temporary
            }
            _ => Volume::Unknown,
        };
        let source = mount.any("subPath").map_or(name, Item::text);
        let target = mount.get("mountPath").text().trim_end_matches('/');
        container.mounts.push(Mount { line: mount.line, source, target, volume });
    }
    container
}

/// Reads an entry of a `ConfigMap` that is a server's file, or a variable that no container of the file takes.
fn entry<'a>(file: &'a File<'a>, key: &str, value: Item, has_containers: bool, units: &mut Vec<Unit<'a>>) {
    let name = key.to_ascii_lowercase();
    let is_file =
        [".conf", ".cnf", ".properties", ".yml", ".yaml"].iter().any(|end| name.contains(end)) && !name.contains("hba");
    if let Some(system) =
        detect::format_of(&File { base_name: name.clone(), text: value.text(), ..file.clone() }).filter(|_| is_file)
    {
        let unit = unit_of(units, file, system, MANIFEST);
        let counted = match system {
            System::PostgreSql => "standbys",
            System::Redis | System::MySql | System::MariaDb => "replicas",
            _ => "",
        };
        if !counted.is_empty() && ["replica", "slave", "standby", "secondary"].iter().any(|word| name.contains(word)) {
            unit.suggest(value.line, counted, 1);
            unit.gap(
                value.line,
                &format!("This is named like a replica's file, and was not read. Set `{counted}`."),
                Some(counted),
            );
        } else {
            unit.embed(&name, value);
        }
    } else if let Some(system) = [("KAFKA_", System::Kafka), ("ETCD_", System::Etcd)]
        .iter()
        .find(|(start, _)| key.starts_with(start))
        .filter(|_| !has_containers)
    {
        let unit = unit_of(units, file, system.1, MANIFEST);
        if let Some(key) = environment::key_of(value.line, key, unit) {
            unit.set(value.line, &key, value.text());
        }
    }
}
