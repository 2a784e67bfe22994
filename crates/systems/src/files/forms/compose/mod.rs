//! The files of Docker Compose.

mod extends;
mod rules;

use self::rules::MountPaths;
use super::GIVE_OWN_FILE;
use super::container::{Container, Variable};
use super::extract::Extract;
use super::merge::Merger;
use super::mount::{Mount, Volume};
use super::servers::{self, Context};
use crate::files::file::File;
use crate::files::names::Names;
use crate::files::reading::FileError;
use crate::files::syntax::yaml::{Item, Node};
use crate::manager::Manager;
use crate::system::System;

/// The keys of a service that are read, or that change neither its settings nor its storage.
const KEYS: Names = Names(
    "image command entrypoint environment env_file volumes configs secrets tmpfs deploy scale container_name \
     hostname domainname ports expose network* dns* extra_hosts links external_links depends_on healthcheck restart \
     labels logging annotations user group_add ulimits sysctls shm_size mem* cpu* oom_* pids_limit cap_* \
     security_opt privileged init tty stdin_open stop_* platform pull_policy read_only attach extends x-*",
);
const NOT_MERGED: &str =
    "This takes settings from another file or service, which was not read. Give the output of `docker compose config`.";

pub(super) fn extracts<'a>(
    file: &'a File<'a>,
    documents: &[Node],
    given: &[File],
    wanted: Option<System>,
) -> Result<Vec<Extract<'a>>, FileError> {
    let mut merger = Merger::new(rules::rule);
    let documents: Vec<Node> = documents.iter().map(|document| extends::resolve(document, &mut merger)).collect();
    let project = merger.merge_all(&documents);
    let root = Item::root(&project);
    let containers: Vec<Container> =
        root.get("services").members().map(|(name, service)| service_of(name, service, root)).collect();
    let mut extracts = Vec::new();
    servers::read(&Context { file, given, wanted, manager: Manager::Compose }, &containers, &mut extracts);
    if extracts.is_empty() {
        let inherited = root.get("services").members().find_map(|(_, service)| service.find("extends"));
        if let Some(item) = inherited.or(root.find("include")) {
            let message = "this takes services from other files; give the output of `docker compose config`";
            return Err(file.at(item.line).error(message));
        }
        let problem = "this is a Compose file, but none of its services has the image of a system with a model";
        return Err(file.error(format!("{problem}; name the system, {GIVE_OWN_FILE}")).or_ask_server());
    }
    for extract in &mut extracts {
        merger.report(extract);
        extends::report_unresolved(root.get("services"), &containers, extract);
        if let Some(include) = root.find("include") {
            extract.gap(include.line, NOT_MERGED, None);
        }
    }
    Ok(extracts)
}

fn service_of<'n>(name: &'n str, service: Item<'n>, root: Item<'n>) -> Container<'n> {
    let mut container = Container::new(name, service, ["entrypoint", "command"]);
    container.report_other_keys(service, KEYS);
    container.alias = service.first_of(&["hostname", "container_name"]).map_or("", Item::text);
    container.copies = service.first_of(&["deploy/replicas", "scale"]);
    let environment = service.get("environment");
    for (name, item) in environment.members() {
        container.variables.push(Variable { line: item.line, name, value: item.exists().then(|| item.text()) });
    }
    for item in environment.items() {
        let mut sides = item.text().splitn(2, '=');
        let name = sides.next().unwrap_or_default();
        container.variables.push(Variable { line: item.line, name, value: sides.next() });
    }
    container.more_variables = service.find("env_file").map(|item| item.line);
    container.mounts.extend(service.get("volumes").items().map(|item| mount(item, root.get("volumes"))));
    for item in service.get("configs").items() {
        let source = item.get("source").text();
        let target = item.find("target").map_or("/", Item::text);
        let source = root.get("configs").get(source).get("file").text();
        if target != "/" {
            container.mounts.push(Mount { line: item.line, source, target, volume: Volume::Temporary });
        }
    }
    let in_memory = service.get("tmpfs");
    for item in in_memory.items().chain([in_memory]).filter(|item| !item.text().is_empty()) {
        let target = item.text().split(':').next().unwrap_or_default();
        container.mounts.push(Mount { line: item.line, source: "", target, volume: Volume::Memory });
    }
    container
}

/// `volumes` are the file's named volumes.
fn mount<'n>(item: Item<'n>, volumes: Item<'n>) -> Mount<'n> {
    let MountPaths { source, target } = MountPaths::from_item(item);
    let definition = volumes.members().find(|(name, _)| *name == source).map(|(_, definition)| definition);
    let options = definition.and_then(|definition| definition.find("driver_opts"));
    let kind = options.map_or(item.get("type"), |options| options.get("type")).text();
    let volume = match (kind, options) {
        ("tmpfs" | "ramfs", _) => Volume::Memory,
        _ if definition.is_some_and(|definition| !matches!(definition.get("driver").text(), "" | "local")) => {
            Volume::Unknown
        }
        (_, Some(options)) if options.get("o").text().contains("bind") => Volume::at(options.get("device").text()),
        ("" | "volume" | "bind", None) if source.is_empty() => Volume::Temporary,
        ("" | "volume" | "bind", None) => Volume::at(source),
        _ => Volume::Unknown,
    };
    Mount { line: item.line, source, target, volume }
}
