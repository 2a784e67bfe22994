//! A file of Docker Compose, best as `docker compose config` prints it.

use super::ASK_INSTEAD;
use super::container::Container;
use super::mount::{Mount, Volume};
use super::servers::{self, Context};
use super::unit::Unit;
use crate::files::file::File;
use crate::files::reading::FileError;
use crate::files::syntax::yaml::Item;
use crate::manager::COMPOSE;
use crate::system::System;

/// The keys of a service that are read, or that change neither its settings nor its storage.
const KEYS: &str = "image command entrypoint environment env_file volumes configs secrets tmpfs deploy scale container_name hostname \
                    domainname ports expose network* dns* extra_hosts links external_links depends_on healthcheck restart labels logging \
                    annotations user group_add ulimits sysctls shm_size mem* cpu* oom_* pids_limit cap_* security_opt privileged init tty \
                    stdin_open stop_* platform pull_policy read_only attach x-*";
const MERGED: &str = "give the output of `docker compose config`, which merges them";

pub(super) fn units<'a>(
    file: &'a File<'a>,
    documents: &[Item],
    given: &[File],
    wanted: Option<System>,
) -> Result<Vec<Unit<'a>>, FileError> {
    let is_layer =
        |other: &&File| other.index != file.index && other.text.lines().any(|line| line.starts_with("services:"));
    let [root] = documents else { return Err(file.error(format!("this has several documents; {MERGED}"))) };
    if let Some(other) = given.iter().find(is_layer) {
        return Err(other.error(format!("this is a second Compose file; {MERGED}")));
    }
    let services = root.get("services").members();
    let inherits = services.filter_map(|(_, service)| service.any("extends")).chain(root.any("include")).next();
    if let Some(item) = inherits {
        return Err(file.at(item.line).error(format!("this takes settings from other services or files; {MERGED}")));
    }
    let containers: Vec<Container> =
        root.get("services").members().map(|(name, service)| service_of(name, service, *root)).collect();
    let mut units = Vec::new();
    servers::read(&Context { file, given, wanted, manager: COMPOSE }, &containers, &mut units);
    if units.is_empty() {
        let problem = "this is a Compose file, but none of its services has the image of a system with a model";
        return Err(file.error(format!("{problem}; name the system, {ASK_INSTEAD}")));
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
        let (source, target) = (item.get("source").text(), item.any("target").map_or("/", Item::text));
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
    // The target is the last absolute path, since a source can have colons of its own.
    let (source, target) = match item.text().rfind(":/") {
        Some(at) => (&item.text()[..at], item.text()[at + 1..].split(':').next().unwrap_or_default()),
        None if item.text().is_empty() => (item.get("source").text(), item.get("target").text()),
        None => ("", item.text()),
    };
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
    Mount { line: item.line, source, target: target.trim_end_matches('/'), volume }
}
