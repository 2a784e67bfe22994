//! Counts the servers among containers, and reads each of them.

use std::collections::BTreeMap;

use super::command_line::{self, Options, ServerOption};
use super::container::{Container, Invocation, Role, SERVERS, ServerKind, name_stem};
use super::extract::{Extract, extract_of};
use super::storage::LoadedFile;
use super::{environment, replica_set, storage};
use crate::configuration::Configuration;
use crate::files::NODES_LIMIT;
use crate::files::file::File;
use crate::manager::Manager;
use crate::setting::Support;
use crate::system::System;

const SERVERS_LIMIT: usize = 64;
/// Only a leader uses the settings that begin like this.
const LEADER_PREFIXES: [&str; 5] = ["rpl_", "log_bin", "synchronous_", "archive_", "min-"];
/// The key under which a report lists a count of containers.
const COUNT_KEY: &str = "the number of containers";

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Failover {
    Manual,
    Automatic,
}

struct Server<'c> {
    container: &'c Container<'c>,
    role: Role,
    options: Options,
    files: Vec<LoadedFile>,
}

/// What the servers of one file have in common.
pub(super) struct Context<'a, 'g> {
    pub file: &'a File<'a>,
    pub given: &'g [File<'g>],
    pub wanted: Option<System>,
    pub manager: Manager,
}

/// Adds what the containers say to the extracts of their systems.
pub(super) fn read<'a>(context: &Context<'a, '_>, containers: &[Container], extracts: &mut Vec<Extract<'a>>) {
    let systems = systems(containers, context.wanted);
    for kind in &SERVERS {
        let system = kind.system;
        let of_system = containers.iter().zip(&systems).filter(|(_, found)| **found == Some(system));
        let mut group: Vec<&Container> = of_system.map(|(container, _)| container).collect();
        // The server whose settings are simulated comes first.
        if let Some(index) = group.iter().position(|one| one.role(system) == Role::Server && !one.is_only_controller())
        {
            group[..=index].rotate_right(1);
        }
        let Some(first) = group.first() else { continue };
        let manager = if first.image.is_bitnami() { Manager::Variables } else { context.manager };
        let extract = extract_of(extracts, context.file, system, manager);
        extract.names_system = true;
        read_group(context, kind, &group, extract);
    }
}

/// The system of each container. If none has the `wanted` one, those that may be its servers get it.
fn systems(containers: &[Container], wanted: Option<System>) -> Vec<Option<System>> {
    let mut systems: Vec<_> = containers.iter().map(Container::system).collect();
    if let Some(wanted) = wanted
        && !systems.contains(&Some(wanted))
    {
        for (container, system) in containers.iter().zip(&mut systems) {
            if containers.len() == 1 || container.is_named(&["db", "database", name_stem(wanted)]) {
                system.get_or_insert(wanted);
            }
        }
    }
    systems
}

fn read_group(context: &Context, kind: &ServerKind, group: &[&Container], extract: &mut Extract) {
    if let Some(large) = group.iter().find(|one| group.len().max(one.mounts.len()) > SERVERS_LIMIT) {
        let message = format!("this exceeds the limit of {SERVERS_LIMIT} servers, with as many mounts each");
        return extract.refuse(large.line, &message);
    }
    let system = kind.system;
    let mut servers: Vec<Server> =
        group.iter().map(|container| read_server(container, kind, context.given, extract)).collect();
    check_acks(&mut servers, extract);
    let Some((first, others)) = servers.split_first() else { return };
    let fails_over_itself = system == System::Kafka
        || is_peer(system, first.container, first.container)
        || servers.iter().any(|server| server.role == Role::Voter);
    let failover = if fails_over_itself { Failover::Automatic } else { Failover::Manual };
    command_line::apply(&first.options, 0, extract);
    for (number, other) in (1..).zip(others) {
        if system == System::Kafka {
            command_line::apply(&other.options, number, extract);
        }
        if other.role != Role::Voter && !other.container.is_only_controller() {
            check_replica(first, other, extract);
            compare(other.container.line, &first.options, &other.options, failover, extract);
        }
    }
    if first.files.is_empty() {
        extract.loads_no_file = Some(first.container.line);
    }
    if let Some(sentinel) = group.iter().find(|one| one.image.name() == "redis-sentinel") {
        environment::sentinel(sentinel, extract);
    }
    if context.manager == Manager::Compose {
        extract.suggest(first.container.line, "machines", "one");
    }
    count(&servers, first.container, extract);
}

fn product_without_model(image: &str) -> Option<&'static str> {
    match image {
        "postgresql-repmgr" => Some("PostgreSQL with repmgr"),
        "percona-xtradb-cluster" | "mariadb-galera" => Some("Galera"),
        "redis-cluster" => Some("Redis Cluster"),
        _ => None,
    }
}

fn read_server<'c>(container: &'c Container, kind: &ServerKind, given: &[File], extract: &mut Extract) -> Server<'c> {
    if let Some(product) = product_without_model(container.image.name()) {
        extract.refuse(container.line, &format!("this is {product}, which has no model"));
    }
    for unread in &container.unread {
        extract.gap(unread.line, unread.sentence, None);
    }
    container.image.read(container.line, extract);
    let Invocation { arguments, is_plain } = container.invocation(kind.programs);
    let runs_setup = container.words.first().is_none_or(|word| word.text.ends_with("/run.sh"));
    let is_understood = is_plain || (runs_setup && container.image.is_bitnami());
    if !is_understood && let Some(word) = container.words.first() {
        extract.gap(word.line, "This command does more than start the server, and may change any setting.", None);
    }
    let mut options = environment::parse(container, runs_setup, extract);
    options.extend(command_line::parse(arguments, extract));
    let role = container.role(kind.system);
    let files = storage::read(container, &options, given, role, extract);
    Server { container, role, options, files }
}

/// A source whose replicas don't acknowledge falls back to asynchronous replication.
fn check_acks(servers: &mut [Server], extract: &mut Extract) {
    let Some((source, replicas)) = servers.split_first_mut() else { return };
    let enables = |option: &ServerOption, sides: [&str; 2]| {
        option.key.ends_with("enabled") && sides.iter().any(|side| option.key.contains(side)) && option.is_on()
    };
    let may_ack = |replica: &Server| {
        !replica.files.is_empty() || replica.options.iter().any(|option| enables(option, ["replica", "slave"]))
    };
    if replicas.iter().all(may_ack) {
        return;
    }
    for option in &mut source.options {
        if option.key.contains("semi") && enables(option, ["source", "master"]) {
            option.value = "OFF".into();
            let sentence = "Not every replica enables semi-synchronous replication, so this counts as asynchronous.";
            extract.warn(option.line, sentence);
        }
    }
}

fn check_replica(first: &Server, other: &Server, extract: &mut Extract) {
    let system = extract.system;
    let line = other.container.line;
    let follows = other.role == Role::Replica && other.container.mentions(first.container);
    let is_member = system == System::Kafka || is_peer(system, first.container, other.container);
    if !follows && !is_member {
        let setting = count_setting(system);
        let cure = format!("If it is one, set `{setting}`; otherwise check it in a file of its own.");
        extract.gap(line, &format!("Nothing here makes this server a replica of the first. {cure}"), Some(setting));
    } else if other.files != first.files {
        let sentence = "This server loads other files than the first, but only one configuration is simulated.";
        extract.gap(line, sentence, None);
    }
}

/// The settings that one server's options give.
struct Settings {
    configuration: Configuration,
    written: Vec<&'static str>,
    /// The values that the model rejects, by setting.
    invalid: BTreeMap<&'static str, String>,
}

impl Settings {
    fn new(system: System, options: &Options) -> Self {
        let mut settings =
            Self { configuration: Configuration::new(system), written: Vec::new(), invalid: BTreeMap::new() };
        for ServerOption { key, value, .. } in options {
            let Some(name) = system.setting_name(key).or(system.setting_name(&key.replace('-', "_"))) else { continue };
            let value = if value.is_empty() && name != "save" { "on" } else { value };
            if settings.configuration.set(name, value).is_err() {
                settings.invalid.insert(name, value.to_owned());
            }
            settings.written.push(name);
        }
        settings
    }
}

/// Reports where a server's options differ from the first's. Those that it lacks matter only if it may take over.
pub(super) fn compare(line: usize, first: &Options, other: &Options, failover: Failover, extract: &mut Extract) {
    let first = Settings::new(extract.system, first);
    let other = Settings::new(extract.system, other);
    for setting in extract.system.settings().iter().filter(|one| one.support != Support::Ignored) {
        let name = setting.name;
        let is_for_leader = LEADER_PREFIXES.iter().any(|prefix| name.starts_with(prefix));
        let matters = failover == Failover::Automatic || (other.written.contains(&name) && !is_for_leader);
        // The system's reader checks only the first server's values.
        let is_unchecked = other.invalid.get(name).is_some_and(|value| first.invalid.get(name) != Some(value));
        if matters && (is_unchecked || first.configuration.text(name) != other.configuration.text(name)) {
            let sentence = format!(
                "This server's `{name}` differs from the first's, but only one value is simulated. Set the weaker one."
            );
            extract.gap(line, &sentence, Some(name));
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

/// The setting that counts a system's servers or replicas.
fn count_setting(system: System) -> &'static str {
    match system {
        System::PostgreSql | System::Patroni => "standbys",
        System::MySql | System::MariaDb | System::Redis => "replicas",
        System::MongoDb | System::Etcd => "members",
        System::Kafka => "brokers",
        System::Cassandra => "nodes",
    }
}

/// The numbers of running containers.
#[derive(Default)]
struct Counts {
    servers: usize,
    replicas: usize,
    named_replicas: usize,
    voters: usize,
    /// The servers in the first one's cluster.
    peers: usize,
    brokers: usize,
}

fn count(servers: &[Server], first: &Container, extract: &mut Extract) {
    let system = extract.system;
    let mut counts = Counts::default();
    for &Server { container, role, .. } in servers {
        let copies = container.copies.map_or(1, |copies| extract.number(copies, 1));
        match role {
            Role::Server => counts.servers += copies,
            Role::Replica => counts.replicas += copies,
            Role::NamedReplica => counts.named_replicas += copies,
            Role::Voter => counts.voters += copies,
        }
        if role == Role::Server && is_peer(system, first, container) {
            counts.peers += copies;
        }
        if !container.is_only_controller() {
            counts.brokers += copies;
        }
    }
    let line = first.line;
    let setting = count_setting(system);
    match system {
        System::Patroni => extract.give(line, COUNT_KEY, setting, counts.servers.saturating_sub(1)),
        System::Kafka if counts.brokers > 0 => extract.give(line, COUNT_KEY, setting, counts.brokers.min(NODES_LIMIT)),
        System::Cassandra => extract.suggest(line, setting, counts.servers.clamp(3, NODES_LIMIT)),
        System::Kafka | System::Etcd => {}
        System::MongoDb => read_replica_set(&counts, first, extract),
        System::PostgreSql | System::MySql | System::MariaDb | System::Redis => count_replicas(&counts, first, extract),
    }
}

fn read_replica_set(counts: &Counts, first: &Container, extract: &mut Extract) {
    replica_set::connection_strings(extract);
    if first.image.is_bitnami() && first.replica_set().is_some() {
        // Its start-up script makes this the default.
        extract.suggest(first.line, "w", "majority");
    }
    if counts.peers > 0 || counts.servers == 1 {
        // Only `rs.initiate()` makes them members.
        extract.suggest(first.line, "members", counts.peers.max(1));
        extract.suggest(first.line, "arbiters", counts.voters);
    }
    let adds_arbiter =
        |line: &str| line.contains("addArb") || line.replace([' ', '"', '\\'], "").contains("arbiterOnly:true");
    if counts.voters == 0
        && let Some(index) = extract.file.text.lines().position(adds_arbiter)
    {
        let sentence = "This adds an arbiter, which was not applied. Set `members` and `arbiters`.";
        extract.gap(index + 1, sentence, Some("arbiters"));
    }
}

fn count_replicas(counts: &Counts, first: &Container, extract: &mut Extract) {
    let setting = count_setting(extract.system);
    if let Some(copies) = first.copies.filter(|copies| !matches!(copies.text(), "0" | "1")) {
        let sentence =
            format!("Nothing here shows that these copies replicate each other, so they don't count as {setting}.");
        extract.warn(copies.line, &sentence);
    }
    if counts.named_replicas > 0 {
        extract.suggest(first.line, setting, counts.replicas + counts.named_replicas);
    } else if counts.replicas > 0 {
        extract.give(first.line, COUNT_KEY, setting, counts.replicas);
    }
    if counts.voters > 0 {
        extract.give(first.line, COUNT_KEY, "sentinels", counts.voters);
    }
}
