//! A container of Compose or Kubernetes: whether it is a server, of which system, and in which role.

use super::command_line::Word;
use super::image::Image;
use super::mount::Mount;
use crate::files::names::Names;
use crate::files::syntax::yaml::Item;
use crate::system::System;

/// How a system's servers are recognized.
pub(super) struct ServerKind {
    pub system: System,
    /// The last parts of its images' names.
    images: Names<'static>,
    pub programs: Names<'static>,
}

pub(super) const SERVERS: [ServerKind; 9] = [
    ServerKind { system: System::Patroni, images: Names("patroni spilo"), programs: Names("patroni") },
    ServerKind {
        system: System::PostgreSql,
        images: Names("postgres postgresql postgis timescaledb timescaledb-ha pgvector postgresql-repmgr"),
        programs: Names("postgres"),
    },
    ServerKind {
        system: System::MySql,
        images: Names("mysql mysql-server percona percona-server percona-xtradb-cluster"),
        programs: Names("mysqld"),
    },
    ServerKind { system: System::MariaDb, images: Names("mariadb mariadb-galera"), programs: Names("mariadbd mysqld") },
    ServerKind {
        system: System::MongoDb,
        images: Names("mongo mongodb mongodb-community-server percona-server-mongodb"),
        programs: Names("mongod"),
    },
    ServerKind {
        system: System::Redis,
        images: Names("redis redis-stack redis-stack-server redis-sentinel redis-cluster"),
        programs: Names("redis-server redis-sentinel"),
    },
    ServerKind {
        system: System::Kafka,
        images: Names("kafka kafka-native cp-kafka cp-server cp-enterprise-kafka confluent-local"),
        programs: Names("kafka-server-start.sh kafka-server-start run run.sh"),
    },
    ServerKind { system: System::Etcd, images: Names("etcd"), programs: Names("etcd") },
    ServerKind { system: System::Cassandra, images: Names("cassandra"), programs: Names("cassandra") },
];
/// A container that runs one of these and no server only has the server's image.
const CLIENTS: Names = Names(
    "psql pg_dump pg_dumpall pg_isready redis-cli mysql mariadb mysqldump mongo mongosh mongos mongodump \
     mongorestore mongoimport etcdctl cqlsh cub kafka-topics kafka-topics.sh kafka-configs kafka-configs.sh sleep \
     tail haproxy pgbouncer",
);

pub(super) const REPLICA_WORDS: &[&str] = &["replica", "slave", "standby", "secondary", "follower"];

const SHELLS: Names = Names("sh bash ash");
/// These start a program without changing its settings.
const WRAPPERS: Names = Names("sh bash ash -c -ec exec docker-entrypoint.sh ;");
/// A program's name follows one of these. After others, as in `-U postgres` or `chown postgres`, it names a user.
const BEFORE_PROGRAM: Names = Names("; exec -c -ec then else do postgres redis");

#[derive(Clone, Copy)]
pub(super) struct Variable<'n> {
    pub line: usize,
    pub name: &'n str,
    /// None if it comes from elsewhere.
    pub value: Option<&'n str>,
}

/// Something that a container does, and that can't be read.
pub(super) struct Unread {
    pub line: usize,
    pub sentence: &'static str,
}

/// How a container's command starts its server.
pub(super) struct Invocation<'c> {
    pub arguments: &'c [Word],
    /// Whether the command does nothing else.
    pub is_plain: bool,
}

pub(super) struct Container<'n> {
    pub name: &'n str,
    /// A second name, which may tell its role.
    pub alias: &'n str,
    pub line: usize,
    pub image: Image<'n>,
    /// The words of its command.
    pub words: Vec<Word>,
    pub variables: Vec<Variable<'n>>,
    /// The line that adds variables from elsewhere.
    pub more_variables: Option<usize>,
    pub copies: Option<Item<'n>>,
    pub mounts: Vec<Mount<'n>>,
    pub unread: Vec<Unread>,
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
        let mut words = Vec::new();
        for value in commands.map(|key| item.get(key)) {
            words.extend(Word::split(value.line, value.text()).into_iter().filter(|word| !word.is_separator()));
            words.extend(value.items().map(Word::from_item));
        }
        if words.iter().take(3).any(|word| SHELLS.contains(program(&word.text))) {
            words = words.iter().flat_map(|script| Word::split(script.line, &script.text)).collect();
        }
        Self {
            name,
            alias: "",
            line: item.line,
            image: Image::new(item.get("image").text()),
            words,
            variables: Vec::new(),
            more_variables: None,
            copies: None,
            mounts: Vec::new(),
            unread: Vec::new(),
        }
    }

    pub fn report_other_keys(&mut self, item: Item, known: Names) {
        let sentence = "This key was not read, and may change how the server runs.";
        let others = item.members().filter(|(key, _)| !known.matches(key));
        self.unread.extend(others.map(|(_, value)| Unread { line: value.line, sentence }));
    }

    /// The last variable whose name has this suffix.
    pub fn variable(&self, suffix: &str) -> Option<Variable<'n>> {
        self.variables.iter().copied().rfind(|variable| variable.name.ends_with(suffix))
    }

    /// The value of [`Self::variable`]. It is empty if it comes from elsewhere.
    pub fn value(&self, suffix: &str) -> Option<&'n str> {
        self.variable(suffix).map(|variable| variable.value.unwrap_or_default())
    }

    /// The index of the last word that starts one of these programs.
    fn find_program(&self, programs: Names) -> Option<usize> {
        (0..self.words.len()).rfind(|&index| {
            let before = self.words[..index].last().map_or(";", |word| program(&word.text));
            programs.contains(program(&self.words[index].text))
                && (BEFORE_PROGRAM.contains(before) || before.contains("entrypoint"))
        })
    }

    fn runs(&self, programs: Names) -> bool {
        self.find_program(programs).is_some()
    }

    /// None unless it is a server.
    pub fn system(&self) -> Option<System> {
        let kind = self.kind_by_image().or_else(|| self.kind_by_command()).or_else(|| self.guess_kind())?;
        let is_client =
            self.words.iter().any(|word| CLIENTS.contains(program(&word.text))) && !self.runs(kind.programs);
        let becomes_server = self.has_word("pg_basebackup") || self.variable("LISTENERS").is_some();
        if is_client && !becomes_server { None } else { Some(kind.system) }
    }

    fn kind_by_image(&self) -> Option<&'static ServerKind> {
        let is_patroni = self.variable("PATRONI_SCOPE").is_some() || self.runs(Names("patroni"));
        let kind = SERVERS.iter().find(|kind| {
            if is_patroni { kind.system == System::Patroni } else { kind.images.contains(self.image.name()) }
        })?;
        // Patroni's image also has etcd.
        if kind.system == System::Patroni && self.runs(Names("etcd")) { None } else { Some(kind) }
    }

    fn kind_by_command(&self) -> Option<&'static ServerKind> {
        // Kafka's programs have names such as `run`, which any image may have.
        SERVERS.iter().find(|kind| kind.system != System::Kafka && self.runs(kind.programs))
    }

    /// Recognizes an image that the file builds, or a custom one such as `redis-follower`.
    fn guess_kind(&self) -> Option<&'static ServerKind> {
        if !self.image.is_missing() {
            return SERVERS
                .iter()
                .find(|kind| self.image.name().contains(kind.system.name()) && self.is_named(REPLICA_WORDS));
        }
        let first_word = self.name.split(['-', '_', '.']).next().unwrap_or_default();
        let stem = first_word.trim_end_matches(|last: char| last.is_ascii_digit());
        let by_name = SERVERS.iter().find(|kind| kind.images.contains(stem));
        if by_name.is_none() && self.has_word("-c") && self.variable("POSTGRES_PASSWORD").is_some() {
            return SERVERS.iter().find(|kind| kind.system == System::PostgreSql);
        }
        by_name
    }

    /// Whether it is a controller of Kafka that is no broker.
    pub fn is_only_controller(&self) -> bool {
        self.value("PROCESS_ROLES").is_some_and(|roles| !roles.contains("broker"))
    }

    pub fn is_named(&self, words: &[&str]) -> bool {
        words.iter().any(|word| [self.name, self.alias].iter().any(|name| name.to_ascii_lowercase().contains(word)))
    }

    /// Whether its command or one of its variables names another container.
    pub fn mentions(&self, other: &Self) -> bool {
        let mut texts = self
            .words
            .iter()
            .map(|word| word.text.as_str())
            .chain(self.variables.iter().filter_map(|variable| variable.value));
        texts.any(|text| [other.name, other.alias].iter().any(|name| !name.is_empty() && text.contains(name)))
    }

    pub fn has_word(&self, start: &str) -> bool {
        self.words.iter().any(|word| word.text.starts_with(start))
    }

    pub fn role(&self, system: System) -> Role {
        let mode = self.value("REPLICATION_MODE").or(self.value("REPLICA_SET_MODE"));
        let mode = if self.image.is_bitnami() { mode.unwrap_or_default() } else { "" };
        let is_named = |words| self.is_named(words);
        let is_sentinel =
            self.image.name() == "redis-sentinel" || self.has_word("--sentinel") || self.runs(Names("redis-sentinel"));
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
        let mut words = self.words.iter().map(|word| word.text.as_str());
        if let Some(option) = words.find(|word| word.starts_with("--replSet"))
            && let Some(name) = option.split_once(['=', ' ']).map(|(_, name)| name).or(words.next())
        {
            return Some(name);
        }
        self.variable("REPLICA_SET_MODE")?;
        Some(self.value("REPLICA_SET_NAME").unwrap_or_default())
    }

    pub fn invocation(&self, programs: Names) -> Invocation<'_> {
        let start = match self.find_program(programs) {
            Some(index) => index + 1,
            None if self.words.first().is_none_or(|word| word.text.starts_with('-') || word.text.contains(".conf")) => {
                0
            }
            None => return Invocation { arguments: &[], is_plain: false },
        };
        let arguments = self.words[start..].split(Word::is_separator).next().unwrap_or_default();
        let before = &self.words[..start.saturating_sub(1)];
        let after = &self.words[start + arguments.len()..];
        let is_plain =
            before.iter().all(|word| WRAPPERS.contains(program(&word.text))) && after.iter().all(Word::is_separator);
        Invocation { arguments, is_plain }
    }
}

/// What the names of a system's containers often contain, even if they are abbreviated.
pub(super) fn name_stem(system: System) -> &'static str {
    match system {
        System::PostgreSql => "post",
        System::Patroni => "patr",
        System::MySql => "mysq",
        System::MariaDb => "mari",
        System::MongoDb => "mong",
        System::Redis => "redi",
        System::Kafka => "kafk",
        System::Etcd => "etcd",
        System::Cassandra => "cass",
    }
}

pub(super) fn program(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}
