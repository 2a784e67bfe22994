//! The description of one setting.

/// How closely the simulation follows a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Support {
    /// It has the same effect as in the real system.
    Modelled,
    /// It has a similar effect.
    Approximated,
    /// It has no effect on the simulation.
    Ignored,
}

impl Support {
    /// The word in reports.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Modelled => "modelled",
            Self::Approximated => "approximated",
            Self::Ignored => "ignored",
        }
    }
}

/// Where the real system takes a setting from, which decides its syntax.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Source {
    /// No file: it describes the servers, the schema or the application.
    Deployment,
    /// `postgresql.conf`.
    PostgreSql,
    /// Patroni's dynamic configuration.
    Patroni,
    /// The properties of a Kafka broker or topic.
    Broker,
    /// The properties of a Kafka producer.
    Producer,
    /// `redis.conf`.
    Redis,
    /// `sentinel.conf`.
    Sentinel,
    /// etcd's configuration file.
    Etcd,
    /// `cassandra.yaml`.
    Cassandra,
    /// `my.cnf`.
    MySql,
    /// `mongod.conf`.
    MongoDb,
    /// The configuration of a MongoDB replica set.
    ReplicaSet,
}

/// The values that a setting takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Kind {
    /// On or off.
    Flag,
    /// One of [`Setting::choices`].
    Choice,
    /// A whole number.
    Number {
        /// The smallest value.
        min: i64,
        /// The largest value.
        max: i64,
    },
    /// A length of time.
    Duration {
        /// The setting's unit, in microseconds.
        unit: i64,
        /// The smallest value, in that unit.
        min: i64,
        /// The largest value, in that unit.
        max: i64,
    },
    /// PostgreSQL's list of synchronous standbys.
    StandbyNames,
    /// Redis's pairs of seconds and changes.
    SavePoints,
}

/// A setting of a real system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Setting {
    /// The system's own name for it.
    pub name: &'static str,
    /// Other names for it.
    pub aliases: &'static [&'static str],
    /// Where it is written.
    pub source: Source,
    /// The values that it takes.
    pub kind: Kind,
    /// The default, in canonical form. For [`Source::Deployment`] it is an assumption.
    pub default: &'static str,
    /// Canonical values to offer in a form. They include the default.
    pub choices: &'static [&'static str],
    /// What it does, in one sentence.
    pub about: &'static str,
    /// How closely the simulation follows it.
    pub support: Support,
    /// How the simulation differs. Empty if the setting is modelled.
    pub reason: &'static str,
    /// Whether a form shows it first.
    pub is_main: bool,
}

impl Source {
    /// The canonical words for on and off.
    pub(crate) const fn flag_words(self) -> &'static [&'static str; 2] {
        match self {
            Self::PostgreSql => &["on", "off"],
            Self::Redis | Self::Sentinel => &["yes", "no"],
            Self::MySql => &["ON", "OFF"],
            _ => &["true", "false"],
        }
    }

    pub(crate) const fn flag(self, name: &'static str, default: bool) -> Setting {
        self.setting(name, Kind::Flag, self.flag_words()[!default as usize], self.flag_words())
    }

    pub(crate) const fn setting(
        self,
        name: &'static str,
        kind: Kind,
        default: &'static str,
        choices: &'static [&'static str],
    ) -> Setting {
        let support = Support::Modelled;
        Setting {
            name,
            aliases: &[],
            source: self,
            kind,
            default,
            choices,
            about: "",
            support,
            reason: "",
            is_main: false,
        }
    }
}

impl Setting {
    pub(crate) fn names(&self) -> impl Iterator<Item = &'static str> + use<> {
        std::iter::once(self.name).chain(self.aliases.iter().copied())
    }

    pub(crate) const fn about(self, about: &'static str) -> Self {
        Self { about, ..self }
    }

    pub(crate) const fn aliases(self, aliases: &'static [&'static str]) -> Self {
        Self { aliases, ..self }
    }

    pub(crate) const fn main(self) -> Self {
        Self { is_main: true, ..self }
    }

    pub(crate) const fn approximated(self, reason: &'static str) -> Self {
        Self { support: Support::Approximated, reason, ..self }
    }

    pub(crate) const fn ignored(self, reason: &'static str) -> Self {
        Self { support: Support::Ignored, reason, ..self }
    }
}
