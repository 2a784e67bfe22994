//! The files of Docker Compose.

mod extends;
mod rules;

use self::rules::MountPaths;
use super::ASK_INSTEAD;
use super::container::Container;
use super::merge::Merger;
use super::mount::{Mount, Volume};
use super::servers::{self, Context};
use super::unit::Unit;
use crate::files::file::File;
use crate::files::reading::FileError;
use crate::files::syntax::yaml::{Item, Node};
use crate::manager::COMPOSE;
use crate::system::System;

/// The keys of a service that are read, or that change neither its settings nor its storage.
const KEYS: &str = "image command entrypoint environment env_file volumes configs secrets tmpfs deploy scale container_name hostname \
                    domainname ports expose network* dns* extra_hosts links external_links depends_on healthcheck restart labels logging \
                    annotations user group_add ulimits sysctls shm_size mem* cpu* oom_* pids_limit cap_* security_opt privileged init tty \
                    stdin_open stop_* platform pull_policy read_only attach extends x-*";
const NOT_MERGED: &str =
    "This takes settings from another file or service, which was not read. Give the output of `docker compose config`.";

pub(super) fn units<'a>(
    file: &'a File<'a>,
    documents: &[Node],
    given: &[File],
    wanted: Option<System>,
) -> Result<Vec<Unit<'a>>, FileError> {
    let mut merger = Merger::new(rules::rule);
    let documents: Vec<Node> = documents.iter().map(|document| extends::resolve(document, &mut merger)).collect();
    let project = merger.merge_all(&documents);
    let root = Item::root(&project);
    let containers: Vec<Container> =
        root.get("services").members().map(|(name, service)| service_of(name, service, root)).collect();
    let mut units = Vec::new();
    servers::read(&Context { file, given, wanted, manager: COMPOSE }, &containers, &mut units);
    if units.is_empty() {
        let inherited = root.get("services").members().find_map(|(_, service)| service.any("extends"));
        if let Some(item) = inherited.or(root.any("include")) {
            let message = "this takes services from other files; give the output of `docker compose config`";
            return Err(file.at(item.line).error(message));
        }
        let problem = "this is a Compose file, but none of its services has the image of a system with a model";
        return Err(file.error(format!("{problem}; name the system, {ASK_INSTEAD}")));
    }
    for unit in &mut units {
        merger.report(unit);
        extends::report_unresolved(root.get("services"), &containers, unit);
        if let Some(include) = root.any("include") {
            unit.gap(include.line, NOT_MERGED, None);
        }
    }
    Ok(units)
}

fn service_of<'n>(name: &'n str, service: Item<'n>, root: Item<'n>) -> Container<'n> {
    let mut container = Container::new(name, service, ["entrypoint", "command"]);
    container.report_other_keys(service, KEYS);
    container.alias = service.any("hostname container_name").map_or("", Item::text);
    container.copies = service.any("deploy/replicas scale");
    let environment = service.get("environment");
    container
        .variables
        .extend(environment.members().map(|(name, value)| (value.line, name, value.exists().then(|| value.text()))));
    container.variables.extend(environment.items().map(|item| {
        item.text()
            .split_once('=')
            .map_or((item.line, item.text(), None), |(name, value)| (item.line, name, Some(value)))
    }));
    container.more_variables = service.any("env_file").map(|item| item.line);
    container.mounts.extend(service.get("volumes").items().map(|item| mount(item, root.get("volumes"))));
    for item in service.get("configs").items() {
        let source = item.get("source").text();
        let target = item.any("target").map_or("/", Item::text);
        let source = root.get("configs").get(source).get("file").text();
        container.mounts.extend((target != "/").then_some(Mount {
            line: item.line,
            source,
            target,
            volume: Volume::Temporary,
        }));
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
    let MountPaths { source, target } = MountPaths::of(item);
    let definition = volumes.members().find(|(name, _)| *name == source).map(|(_, definition)| definition);
    let options = definition.and_then(|definition| definition.any("driver_opts"));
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
