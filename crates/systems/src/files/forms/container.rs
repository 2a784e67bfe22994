//! A container of Compose or Kubernetes: whether it is a server, of which system, and in which role.

use super::image::Image;
use super::mount::Mount;
use crate::files::ignored::among;
use crate::files::syntax::shell;
use crate::files::syntax::yaml::Item;
use crate::system::System;

/// The last parts of images' names, and the servers' programs.
pub(super) const SERVERS: [(System, &str, &str); 9] = [
    (System::Patroni, "patroni spilo", "patroni"),
    (
        System::PostgreSql,
        "postgres postgresql postgis timescaledb timescaledb-ha pgvector postgresql-repmgr",
        "postgres",
    ),
    (System::MySql, "mysql mysql-server percona percona-server percona-xtradb-cluster", "mysqld"),
    (System::MariaDb, "mariadb mariadb-galera", "mariadbd mysqld"),
    (System::MongoDb, "mongo mongodb mongodb-community-server percona-server-mongodb", "mongod"),
    (System::Redis, "redis redis-stack redis-stack-server redis-sentinel redis-cluster", "redis-server redis-sentinel"),
    (
        System::Kafka,
        "kafka kafka-native cp-kafka cp-server cp-enterprise-kafka confluent-local",
        "kafka-server-start.sh kafka-server-start run run.sh",
    ),
    (System::Etcd, "etcd", "etcd"),
    (System::Cassandra, "cassandra", "cassandra"),
];
/// A container that runs one of these and no server only has the server's image.
const CLIENTS: &str = "psql pg_dump pg_dumpall pg_isready redis-cli mysql mariadb mysqldump mongo mongosh mongos mongodump mongorestore \
                       mongoimport etcdctl cqlsh cub kafka-topics kafka-topics.sh kafka-configs kafka-configs.sh sleep tail haproxy pgbouncer";

pub(super) const REPLICA_WORDS: &[&str] = &["replica", "slave", "standby", "secondary", "follower"];

pub(super) struct Container<'n> {
    pub name: &'n str,
    /// A second name, which may tell its role.
    pub alias: &'n str,
    pub line: usize,
    pub image: Image<'n>,
    /// The words of its command, each with the line on which its value begins.
    pub words: Vec<(usize, String)>,
    /// A value is none if it comes from elsewhere.
    pub variables: Vec<(usize, &'n str, Option<&'n str>)>,
    /// The line that adds variables from elsewhere.
    pub more_variables: Option<usize>,
    pub copies: Option<Item<'n>>,
    pub mounts: Vec<Mount<'n>>,
    /// What it does that can't be read.
    pub gaps: Vec<(usize, &'static str)>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Role {
    Server,
    Replica,
    /// Only its name says that it is a replica.
    NamedReplica,
    /// A Sentinel, or an arbiter.
    Voter,
}

impl<'n> Container<'n> {
    /// `commands` are the keys whose values, in order, are its command line.
    pub fn new(name: &'n str, item: Item<'n>, commands: [&str; 2]) -> Self {
        let mut words: Vec<(usize, String)> = Vec::new();
        for value in commands.map(|key| item.get(key)) {
            let split = shell::words(value.text()).into_iter().filter(|word| word != ";");
            words.extend(
                split.map(|word| (value.line, word)).chain(value.items().map(|one| (one.line, one.text().to_owned()))),
            );
        }
        if words.iter().take(3).any(|(_, word)| among("sh bash ash", program(word)).is_some()) {
            words = words
                .iter()
                .flat_map(|(line, script)| shell::words(script).into_iter().map(|word| (*line, word)))
                .collect();
        }
        let (alias, variables, more_variables, copies, mounts, gaps) = Default::default();
        Self {
            name,
            alias,
            mounts,
            line: item.line,
            image: Image::new(item.get("image").text()),
            words,
            variables,
            more_variables,
            copies,
            gaps,
        }
    }

    /// Reports each key of an item that is neither read nor among the `harmless`.
    pub fn report_other_keys(&mut self, item: Item, harmless: &'static str) {
        let others = item.members().filter(|(key, _)| !matches_any(harmless, key));
        self.gaps.extend(
            others.map(|(_, value)| (value.line, "This key was not read, and may change how the server runs.")),
        );
    }

    /// The variable whose name ends like this.
    pub fn variable(&self, end: &str) -> Option<(usize, &'n str)> {
        self.variables
            .iter()
            .rfind(|(_, name, _)| name.ends_with(end))
            .map(|(line, _, value)| (*line, value.unwrap_or_default()))
    }

    fn runs(&self, programs: &'static str) -> Option<usize> {
        let is_program = |index: &usize| {
            // `-U postgres` names a user, and `chown postgres` too.
            let before = index.checked_sub(1).map_or(";", |before| program(&self.words[before].1));
            among(programs, program(&self.words[*index].1)).is_some()
                && (among("; exec -c -ec then else do postgres redis", before).is_some()
                    || before.contains("entrypoint"))
        };
        (0..self.words.len()).rfind(is_program)
    }

    pub fn system(&self) -> Option<System> {
        let first_word = self
            .name
            .split(['-', '_', '.'])
            .next()
            .unwrap_or_default()
            .trim_end_matches(|last: char| last.is_ascii_digit());
        let is_patroni = self.variable("PATRONI_SCOPE").is_some() || self.runs("patroni").is_some();
        let by_image = SERVERS.iter().find(|(_, images, _)| is_patroni || among(images, self.image.name()).is_some());
        let by_command =
            || SERVERS.iter().find(|(system, _, programs)| *system != System::Kafka && self.runs(programs).is_some());
        let by_name =
            || SERVERS.iter().find(|(_, images, _)| self.image.is_missing() && among(images, first_word).is_some());
        // An image of its own, such as `redis-follower`.
        let is_named =
            |(system, ..): &&(System, _, _)| self.image.name().contains(system.name()) && self.is_named(REPLICA_WORDS);
        let is_built = self.image.is_missing() && self.has_word("-c") && self.variable("POSTGRES_PASSWORD").is_some();
        let by_guess = || SERVERS.iter().find(is_named).or(is_built.then_some(&SERVERS[1]));
        // Patroni's image also has etcd.
        let by_image = by_image.filter(|(system, ..)| *system != System::Patroni || self.runs("etcd").is_none());
        let (system, _, programs) = by_image.or_else(by_command).or_else(by_name).or_else(by_guess)?;
        let is_client =
            self.words.iter().any(|(_, word)| among(CLIENTS, program(word)).is_some()) && self.runs(programs).is_none();
        let is_standby = self.has_word("pg_basebackup") || self.variable("LISTENERS").is_some();
        (!is_client || is_standby).then_some(*system)
    }

    pub fn is_named(&self, words: &[&str]) -> bool {
        words.iter().any(|word| [self.name, self.alias].iter().any(|name| name.to_ascii_lowercase().contains(word)))
    }

    /// Whether its command or one of its variables names another container.
    pub fn mentions(&self, other: &Self) -> bool {
        let mut texts = self
            .words
            .iter()
            .map(|(_, word)| word.as_str())
            .chain(self.variables.iter().filter_map(|variable| variable.2));
        texts.any(|text| [other.name, other.alias].iter().any(|name| !name.is_empty() && text.contains(name)))
    }

    pub fn has_word(&self, start: &str) -> bool {
        self.words.iter().any(|(_, word)| word.starts_with(start))
    }

    pub fn role(&self, system: System) -> Role {
        let mode = self.variable("REPLICATION_MODE").or(self.variable("REPLICA_SET_MODE"));
        let mode = mode.filter(|_| self.image.is_bitnami()).map_or("", |found| found.1);
        let is_named = |words| self.is_named(words);
        let is_sentinel = self.image.name() == "redis-sentinel"
            || self.has_word("--sentinel")
            || self.runs("redis-sentinel").is_some();
        match system {
            System::Redis if is_sentinel || is_named(&["sentinel"]) => Role::Voter,
            System::MongoDb if mode == "arbiter" || is_named(&["arb"]) => Role::Voter,
            System::MongoDb | System::Kafka | System::Etcd | System::Cassandra | System::Patroni => Role::Server,
            _ if matches!(mode, "slave" | "replica")
                || (self.image.name() == "mariadb" && self.variable("MARIADB_MASTER_HOST").is_some())
                || ["--replicaof", "--slaveof", "pg_basebackup"].iter().any(|word| self.has_word(word)) =>
            {
                Role::Replica
            }
            _ if is_named(REPLICA_WORDS) => Role::NamedReplica,
            _ => Role::Server,
        }
    }

    /// The replica set of a member of MongoDB.
    pub fn replica_set(&self) -> Option<&str> {
        let at = self.words.iter().position(|(_, word)| word.starts_with("--replSet"));
        let named = at.and_then(|at| {
            self.words[at]
                .1
                .split_once(['=', ' '])
                .map(|(_, name)| name)
                .or(self.words.get(at + 1).map(|next| &*next.1))
        });
        named.or(self.variable("REPLICA_SET_MODE").map(|_| self.variable("REPLICA_SET_NAME").map_or("", |name| name.1)))
    }

    /// The arguments of the server's program, and whether its command does nothing else.
    pub fn arguments(&self, programs: &'static str) -> (&[(usize, String)], bool) {
        let start = match self.runs(programs) {
            Some(at) => at + 1,
            None if self.words.first().is_none_or(|(_, word)| word.starts_with('-') || word.contains(".conf")) => 0,
            None => return (&[], false),
        };
        let arguments = self.words[start..].split(|(_, word)| word == ";").next().unwrap_or_default();
        let is_wrapper = |word: &str| among("sh bash ash -c -ec exec docker-entrypoint.sh ;", program(word)).is_some();
        let before = &self.words[..start.saturating_sub(1)];
        let after = &self.words[start + arguments.len()..];
        (arguments, before.iter().all(|(_, word)| is_wrapper(word)) && after.iter().all(|(_, word)| word == ";"))
    }
}

/// The patterns are separated by spaces, and may begin or end with `*`.
pub(super) fn matches_any(patterns: &str, key: &str) -> bool {
    patterns.split_ascii_whitespace().any(|pattern| match pattern.split_once('*') {
        Some((start, end)) => key.starts_with(start) && key.ends_with(end),
        None => key == pattern,
    })
}

pub(super) fn program(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}
