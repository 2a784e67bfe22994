//! Counts the servers among containers, and reads each of those that decide.

use super::command_line::flags;
use super::container::{Container, Role, SERVERS, program};
use super::unit::{Unit, unit_of};
use super::{environment, replica_set};
use crate::files::file::File;
use crate::system::System;

const WITHOUT_MODEL: [(&str, &str); 4] = [
    ("postgresql-repmgr", "PostgreSQL with repmgr"),
    ("percona-xtradb-cluster", "Galera"),
    ("mariadb-galera", "Galera"),
    ("redis-cluster", "Redis Cluster"),
];

/// Adds what the containers say to the units of their systems.
pub(super) fn read<'a>(file: &'a File<'a>, containers: &[Container], manager: &'static str, units: &mut Vec<Unit<'a>>) {
    let systems: Vec<_> = containers.iter().map(Container::system).collect();
    for &(system, _, programs) in &SERVERS {
        let all = containers.iter().zip(&systems).filter(|(_, found)| found.is_some_and(|found| found.0 == system));
        let all: Vec<(&Container, Role)> = all.map(|(container, _)| (container, container.role(system))).collect();
        let Some(&(first, _)) = all.iter().find(|(_, role)| *role == Role::Server).or(all.first()) else { continue };
        let unit = unit_of(units, file, system, manager);
        for (index, &(container, role)) in all.iter().enumerate() {
            if let Some((_, name)) = WITHOUT_MODEL.iter().find(|(image, _)| *image == container.image_name()) {
                unit.refuse(container.line, &format!("this is {name}, which has no model"));
            }
            if container.has_word("--shardsvr") || container.has_word("--configsvr") {
                unit.refuse(
                    container.line,
                    "this is a sharded cluster, which has no model; give the output of rs.conf() for one shard",
                );
            }
            let is_first_voter = role == Role::Voter
                && system == System::Redis
                && all[..index].iter().all(|(_, role)| *role != Role::Voter);
            if std::ptr::eq(container, first) || is_first_voter || system == System::Kafka {
                read_server(container, programs, role == Role::Voter, index, unit);
            } else if role == Role::Server && !is_peer(system, first, container) {
                let counted = match system {
                    System::PostgreSql => "standbys",
                    System::MongoDb => "members",
                    _ => "replicas",
                };
                let cure = format!("If it is a replica, set `{counted}`; otherwise check it in a file of its own.");
                unit.gap(
                    container.line,
                    &format!("This is another server of {}, which was not read. {cure}", system.title()),
                    Some(counted),
                );
            }
        }
        count(&all, first, unit);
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
    let (line, key) = (first.line, "the number of containers");
    match system {
        System::Patroni => unit.give(line, key, "standbys", servers.saturating_sub(1)),
        System::Kafka if brokers > 0 => unit.give(line, key, "brokers", brokers.min(9)),
        System::Cassandra => unit.suggest(line, "nodes", servers.clamp(3, 9)),
        System::Kafka | System::Etcd => {}
        System::MongoDb => {
            replica_set::connection_strings(unit);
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

fn read_server(container: &Container, programs: &'static str, is_voter: bool, number: usize, unit: &mut Unit) {
    for (line, sentence) in &container.gaps {
        unit.gap(*line, sentence, None);
    }
    if let Some(line) = container.without_volume.filter(|_| !is_voter) {
        unit.gap(line, "No lasting volume holds this server's data. A pod that is deleted or moved loses its disk, which is not simulated.", None);
    }
    let tag =
        container.image.split('@').next().and_then(|image| program(image).rsplit_once(':')).map_or("", |(_, tag)| tag);
    if ["postgres", "postgresql", "mysql", "mariadb", "mongo", "mongodb", "redis", "kafka"]
        .contains(&container.image_name())
    {
        version(container.line, tag, unit);
    }
    environment::read(container, is_voter, number, unit);
    match container.arguments(programs) {
        Some(arguments) => flags(arguments, number, unit),
        None => unit.gap(
            container.words[0].0,
            "This command may change any setting. Give the server's live settings instead.",
            None,
        ),
    }
}

/// Takes the version from an image's tag, or warns that it is not the model's.
pub(super) fn version(line: usize, tag: &str, unit: &mut Unit) {
    let number = tag.split(|letter: char| !letter.is_ascii_digit() && letter != '.').next().unwrap_or_default();
    let Some(major) = number.split('.').next().and_then(|major| major.parse::<u8>().ok()) else { return };
    let (system, line) = (unit.system, unit.locate(line, tag));
    match system {
        System::Kafka | System::MongoDb if major < 5 => {
            unit.give(line, "version", "version", number.trim_end_matches('.'));
        }
        System::MySql if major < 8 => {
            unit.gap(
                line,
                "Before MySQL 8, the defaults differ and can lose more. Set `sync_binlog` to the server's value.",
                Some("sync_binlog"),
            );
        }
        _ if major.to_string() != system.version() => {
            unit.warn(
                line,
                &format!("This is version {major}, and the model has the defaults of {}.", system.version()),
            );
        }
        _ => {}
    }
}
