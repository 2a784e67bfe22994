//! Manifests of Kubernetes: `ConfigMap`s, the containers of workloads, and operators' resources.

use super::container::{Container, Unread, Variable};
use super::extract::{Extract, extract_of};
use super::mount::{Mount, Volume};
use super::servers::{self, Context};
use super::{GIVE_OWN_FILE, environment, operators};
use crate::files::detect;
use crate::files::file::File;
use crate::files::names::Names;
use crate::files::reading::FileError;
use crate::files::syntax::yaml::Item;
use crate::manager::Manager;
use crate::system::System;

/// The keys of a container that are read, or that change neither its settings nor its storage.
const KEYS: Names = Names(
    "name image command args env envFrom volumeMounts ports resources livenessProbe readinessProbe startupProbe \
     imagePullPolicy securityContext termination* stdin tty",
);
/// The resources of other operators and tools.
const UNREAD: Names = Names(
    "PostgresCluster PerconaPGCluster SGCluster InnoDBCluster PerconaXtraDBCluster MysqlCluster MariaDB MongoDB \
     MongoDBCommunity PerconaServerMongoDB Redis RedisFailover RedisReplication RedisCluster CassandraDatacenter \
     K8ssandraCluster EtcdCluster KafkaCluster HelmRelease HelmChart Application Kustomization",
);

pub(super) fn extracts<'a>(
    file: &'a File<'a>,
    documents: &[Item],
    given: &[File],
    wanted: Option<System>,
) -> Result<Vec<Extract<'a>>, FileError> {
    let resources: Vec<Item> =
        documents.iter().flat_map(|document| document.get("items").items().chain([*document])).collect();
    let of_kind = |kinds: Names<'static>| {
        resources.iter().copied().filter(move |resource| kinds.contains(resource.get("kind").text()))
    };
    let mut extracts = Vec::new();
    let mut containers = Vec::new();
    let maps: Vec<Item> = of_kind(Names("ConfigMap")).collect();
    for workload in of_kind(Names("StatefulSet Deployment DaemonSet ReplicaSet ReplicationController Pod")) {
        let pod = workload.find("spec/template/spec").unwrap_or(workload.get("spec"));
        containers.extend(pod.get("containers").items().map(|item| container_of(workload, pod, item, &maps)));
    }
    servers::read(&Context { file, given, wanted, manager: Manager::Manifest }, &containers, &mut extracts);
    let has_containers = !extracts.is_empty();
    for (key, value) in maps.iter().flat_map(|map| map.get("data").members()) {
        entry(file, key, value, has_containers, &mut extracts);
    }
    operators::read(file, &resources, &mut extracts);
    if !extracts.is_empty() {
        return Ok(extracts);
    }
    for item in resources.iter().map(|resource| resource.get("kind")) {
        if let Some(kind) = UNREAD.find(item.text()) {
            let message =
                format!("this is a Kubernetes resource of the kind {kind}, which is not read; {GIVE_OWN_FILE}");
            return Err(file.at(item.line).refusal(message).or_ask_server());
        }
    }
    let problem = "this is a file for Kubernetes, but no container in it has the image of a system with a model, \
                   and no ConfigMap has a server's file";
    Err(file.error(format!("{problem}; {GIVE_OWN_FILE}")).or_ask_server())
}

fn container_of<'n>(workload: Item<'n>, pod: Item<'n>, item: Item<'n>, maps: &[Item<'n>]) -> Container<'n> {
    let mut container = Container::new(workload.get("metadata/name").text(), item, ["command", "args"]);
    container.alias = item.get("name").text();
    container.copies = workload.find("spec/replicas");
    let map = |name: Item| maps.iter().find(|map| map.get("metadata/name").text() == name.text());
    for source in item.get("envFrom").items() {
        let Some(map) = map(source.get("configMapRef/name")) else {
            container.more_variables = Some(source.line);
            continue;
        };
        for (name, value) in map.get("data").members() {
            container.variables.push(Variable { line: value.line, name, value: Some(value.text()) });
        }
    }
    for variable in item.get("env").items() {
        let value = variable.find("value").map(Item::text);
        container.variables.push(Variable { line: variable.line, name: variable.get("name").text(), value });
    }
    container.report_other_keys(item, KEYS);
    if let Some(item) = pod.get("initContainers").items().next() {
        let sentence = "This init container was not read, and may change any setting.";
        container.unread.push(Unread { line: item.line, sentence });
    }
    for mount in item.get("volumeMounts").items() {
        let name = mount.get("name").text();
        let volume = volume(name, workload, pod);
        let source = mount.find("subPath").map_or(name, Item::text);
        let target = mount.get("mountPath").text().trim_end_matches('/');
        container.mounts.push(Mount { line: mount.line, source, target, volume });
    }
    container
}

fn volume(name: &str, workload: Item, pod: Item) -> Volume {
    if workload.get("spec/volumeClaimTemplates").items().any(|claim| claim.get("metadata/name").text() == name) {
        return Volume::Lasting;
    }
    let volume = pod.get("volumes").items().find(|volume| volume.get("name").text() == name);
    let Some((kind, options)) = volume.and_then(|volume| volume.members().find(|(key, _)| *key != "name")) else {
        return Volume::Unknown;
    };
    match kind {
        "persistentVolumeClaim" => Volume::Lasting,
        "emptyDir" if options.get("medium").text() == "Memory" => Volume::Memory,
        // A pod that moves leaves its host's path behind.
        "emptyDir" | "ephemeral" | "hostPath" | "secret" | "configMap" | "projected" => Volume::Temporary,
        _ => Volume::Unknown,
    }
}

/// Reads an entry of a `ConfigMap` that is a server's file, or a variable that no container of the file takes.
fn entry<'a>(file: &'a File<'a>, key: &str, value: Item, has_containers: bool, extracts: &mut Vec<Extract<'a>>) {
    let name = key.to_ascii_lowercase();
    let is_file =
        [".conf", ".cnf", ".properties", ".yml", ".yaml"].iter().any(|end| name.contains(end)) && !name.contains("hba");
    if is_file
        && let Some(system) = detect::format_of(&File { base_name: name.clone(), text: value.text(), ..file.clone() })
    {
        let extract = extract_of(extracts, file, system, Manager::Manifest);
        let counted = match system {
            System::PostgreSql => Some("standbys"),
            System::Redis | System::MySql | System::MariaDb => Some("replicas"),
            _ => None,
        };
        if let Some(counted) = counted
            && ["replica", "slave", "standby", "secondary"].iter().any(|word| name.contains(word))
        {
            extract.suggest(value.line, counted, 1);
            extract.gap(
                value.line,
                &format!("This is named like a replica's file, and was not read. Set `{counted}`."),
                Some(counted),
            );
        } else {
            extract.embed(&name, value);
        }
    } else if !has_containers && let Some(system) = environment::system_of(key) {
        let extract = extract_of(extracts, file, system, Manager::Manifest);
        if let Some(key) = environment::key_of(value.line, key, extract) {
            extract.set(value.line, &key, value.text());
        }
    }
}
