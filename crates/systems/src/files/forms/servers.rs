//! Counts the servers among containers, and reads each of them.

use super::command_line::{self, Options};
use super::container::{Container, Role, SERVERS};
use super::unit::{Unit, unit_of};
use super::{environment, replica_set, storage};
use crate::configuration::Configuration;
use crate::files::file::File;
use crate::manager::{COMPOSE, VARIABLES};
use crate::setting::Support;
use crate::system::System;

const SERVERS_LIMIT: usize = 64;
const WITHOUT_MODEL: [(&str, &str); 4] = [
    ("postgresql-repmgr", "PostgreSQL with repmgr"),
    ("percona-xtradb-cluster", "Galera"),
    ("mariadb-galera", "Galera"),
    ("redis-cluster", "Redis Cluster"),
];

/// The system of each container. If none has the `wanted` one, those that may be its servers get it.
fn systems(containers: &[Container], wanted: Option<System>) -> Vec<Option<System>> {
    let found: Vec<_> = containers.iter().map(Container::system).collect();
    let Some(system) = wanted.filter(|_| found.iter().all(Option::is_none) || !found.contains(&wanted)) else {
        return found;
    };
    let may_be = |one: &Container| containers.len() == 1 || one.is_named(&["db", "database", &system.name()[..4]]);
    containers.iter().zip(found).map(|(one, found)| found.or(wanted.filter(|_| may_be(one)))).collect()
}

/// What the servers of one file have in common.
pub(super) struct Context<'a, 'g> {
    pub file: &'a File<'a>,
    pub given: &'g [File<'g>],
    pub wanted: Option<System>,
    pub manager: &'static str,
}

/// Adds what the containers say to the units of their systems.
pub(super) fn read<'a>(context: &Context<'a, '_>, containers: &[Container], units: &mut Vec<Unit<'a>>) {
    let systems = systems(containers, context.wanted);
    for &(system, _, programs) in &SERVERS {
        let all = containers.iter().zip(&systems).filter(|(_, found)| **found == Some(system));
        let mut all: Vec<(&Container, Role)> = all.map(|(container, _)| (container, container.role(system))).collect();
        let is_broker =
            |one: &Container| one.variable("PROCESS_ROLES").is_none_or(|(_, roles)| roles.contains("broker"));
        let place = all.iter().position(|(one, role)| *role == Role::Server && is_broker(one));
        let Some(leading) = all.get_mut(..=place.unwrap_or(0)) else { continue };
        leading.rotate_right(1);
        let first = all[0].0;
        let unit =
            unit_of(units, context.file, system, if first.image.is_bitnami() { VARIABLES } else { context.manager });
        if let Some((large, _)) = all.iter().find(|(one, _)| all.len().max(one.mounts.len()) > SERVERS_LIMIT) {
            unit.refuse(
                large.line,
                &format!("this exceeds the limit of {SERVERS_LIMIT} servers, with as many mounts each"),
            );
            continue;
        }
        let mut servers: Vec<(Options, Vec<String>)> =
            all.iter().map(|(container, role)| read_server(container, *role, programs, context.given, unit)).collect();
        check_acks(&all, &mut servers, unit);
        let fails_over = is_peer(system, first, first)
            || system == System::Kafka
            || all.iter().any(|(_, role)| *role == Role::Voter);
        for (index, (&(container, role), (options, files))) in all.iter().zip(&servers).enumerate() {
            if index == 0 || system == System::Kafka {
                command_line::apply(options, index, unit);
            }
            if index == 0 || role == Role::Voter || !is_broker(container) {
                continue;
            }
            if !(role == Role::Replica && container.mentions(first))
                && system != System::Kafka
                && !is_peer(system, first, container)
            {
                let counted =
                    ["standbys", "members", "replicas"].into_iter().find_map(|name| system.setting_name(name));
                let cure = format!(
                    "If it is one, set `{}`; otherwise check it in a file of its own.",
                    counted.unwrap_or_default()
                );
                unit.gap(
                    container.line,
                    &format!("Nothing here makes this server a replica of the first. {cure}"),
                    counted,
                );
            } else if *files != servers[0].1 {
                unit.gap(
                    container.line,
                    "This server loads other files than the first, but only one configuration is simulated.",
                    None,
                );
            }
            compare(container.line, &servers[0].0, options, fails_over, unit);
        }
        unit.loads_no_file = servers[0].1.is_empty().then_some(first.line);
        if let Some((sentinel, _)) = all.iter().find(|(one, _)| one.image.name() == "redis-sentinel") {
            environment::sentinel(sentinel, unit);
        }
        if context.manager == COMPOSE {
            unit.suggest(first.line, "machines", "one");
        }
        count(&all, first, unit);
    }
}

/// Its options, and the sources of the files that it loads.
fn read_server(
    container: &Container,
    role: Role,
    programs: &'static str,
    given: &[File],
    unit: &mut Unit,
) -> (Options, Vec<String>) {
    if let Some((_, name)) = WITHOUT_MODEL.iter().find(|(image, _)| *image == container.image.name()) {
        unit.refuse(container.line, &format!("this is {name}, which has no model"));
    }
    for (line, sentence) in &container.gaps {
        unit.gap(*line, sentence, None);
    }
    container.image.read(container.line, unit);
    let (arguments, is_plain) = container.arguments(programs);
    let runs_setup = container.words.is_empty() || container.words[0].1.ends_with("/run.sh");
    if !(is_plain || (runs_setup && container.image.is_bitnami())) {
        unit.gap(
            container.words[0].0,
            "This command does more than start the server, and may change any setting.",
            None,
        );
    }
    let options = [environment::parse(container, runs_setup, unit), command_line::parse(arguments, unit)].concat();
    let files = storage::read(container, &options, given, role != Role::Voter, unit);
    (options, files)
}

/// A source whose replicas don't acknowledge falls back to asynchronous replication.
fn check_acks(all: &[(&Container, Role)], servers: &mut [(Options, Vec<String>)], unit: &mut Unit) {
    let is_enabled = |(_, key, value): &(usize, String, String), roles: [&str; 2]| {
        key.ends_with("enabled")
            && roles.iter().any(|role| key.contains(role))
            && matches!(&*value.to_ascii_lowercase(), "" | "1" | "on" | "true")
    };
    let may_ack = |(options, files): &(Options, Vec<String>)| {
        !files.is_empty() || options.iter().any(|one| is_enabled(one, ["replica", "slave"]))
    };
    if all.len() > 1 && !servers[1..].iter().all(may_ack) {
        for option in
            servers[0].0.iter_mut().filter(|one| one.1.contains("semi") && is_enabled(one, ["source", "master"]))
        {
            "OFF".clone_into(&mut option.2);
            unit.warn(
                option.0,
                "Not every replica enables semi-synchronous replication, so this counts as asynchronous.",
            );
        }
    }
}

/// Reports where a server's options differ from the first's. Those that it lacks matter only if it may take over.
pub(super) fn compare(line: usize, first: &Options, other: &Options, fails_over: bool, unit: &mut Unit) {
    let system = unit.system;
    let [first, (other, written)] = [first, other].map(|options| {
        let mut configuration = Configuration::new(system);
        let mut written = Vec::new();
        for (_, key, value) in options {
            let name = system.setting_name(key).or(system.setting_name(&key.replace('-', "_")));
            let value = if value.is_empty() && name != Some("save") { "on" } else { value };
            // Only a leader waits for others.
            if let Some(name) = name.filter(|name| {
                fails_over
                    || !["rpl_", "log_bin", "synchronous_", "archive_", "min-"]
                        .iter()
                        .any(|start| name.starts_with(start))
            }) {
                configuration.set(name, value).ok();
                written.push(name);
            }
        }
        (configuration, written)
    });
    for setting in system.settings().iter().filter(|one| one.support != Support::Ignored) {
        let name = setting.name;
        if first.0.text(name) != other.text(name) && (fails_over || written.contains(&name)) {
            unit.gap(line, &format!("This server's `{name}` differs from the first's, but only one value is simulated. Set the weaker one."), Some(name));
        }
    }
}

fn is_peer(system: System, first: &Container, other: &Container) -> bool {
    match system {
        System::MongoDb => first.replica_set().is_some() && first.replica_set() == other.replica_set(),
        System::Patroni | System::Etcd | System::Cassandra => true,
        _ => false,
    }
}

fn count(all: &[(&Container, Role)], first: &Container, unit: &mut Unit) {
    let system = unit.system;
    let mut sum = |is_counted: &dyn Fn(&Container, Role) -> bool| -> usize {
        let counted = all.iter().filter(|(container, role)| is_counted(container, *role));
        counted.map(|(container, _)| container.copies.map_or(1, |copies| unit.number(copies, 1))).sum()
    };
    let [servers, replicas, named, voters] =
        [Role::Server, Role::Replica, Role::NamedReplica, Role::Voter].map(|wanted| sum(&|_, role| role == wanted));
    let members = sum(&|other, role| role == Role::Server && is_peer(system, first, other));
    let brokers = sum(&|other, _| other.variable("PROCESS_ROLES").is_none_or(|(_, roles)| roles.contains("broker")));
    let line = first.line;
    let key = "the number of containers";
    match system {
        System::Patroni => unit.give(line, key, "standbys", servers.saturating_sub(1)),
        System::Kafka if brokers > 0 => unit.give(line, key, "brokers", brokers.min(9)),
        System::Cassandra => unit.suggest(line, "nodes", servers.clamp(3, 9)),
        System::Kafka | System::Etcd => {}
        System::MongoDb => {
            replica_set::connection_strings(unit);
            if first.image.is_bitnami() && first.replica_set().is_some() {
                // Its start-up script makes this the default.
                unit.suggest(line, "w", "majority");
            }
            if members > 0 || servers == 1 {
                // Only `rs.initiate()` makes them members.
                unit.suggest(line, "members", members.max(1));
                unit.suggest(line, "arbiters", voters);
            }
            let names_arbiter =
                |line: &str| line.contains("addArb") || line.replace([' ', '"', '\\'], "").contains("arbiterOnly:true");
            if let Some(index) = unit.file.text.lines().position(names_arbiter).filter(|_| voters == 0) {
                unit.gap(
                    index + 1,
                    "This adds an arbiter, which was not applied. Set `members` and `arbiters`.",
                    Some("arbiters"),
                );
            }
        }
        _ => {
            let name = if system == System::PostgreSql { "standbys" } else { "replicas" };
            if let Some(copies) = first.copies.filter(|copies| !matches!(copies.text(), "0" | "1")) {
                unit.warn(
                    copies.line,
                    &format!(
                        "Nothing here shows that these copies replicate each other, so they don't count as {name}."
                    ),
                );
            }
            if named > 0 {
                unit.suggest(line, name, replicas + named);
            } else if replicas > 0 {
                unit.give(line, key, name, replicas);
            }
            if voters > 0 {
                unit.give(line, key, "sentinels", voters);
            }
        }
    }
}
