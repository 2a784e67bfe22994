//! A cluster's policy: the settings for failure handling and those of each protocol.

mod recorded;

use serde::de::MapAccess;
use serde::{Deserialize, Serialize};

use self::recorded::Recorded;
use crate::notation::{Table as _, Value};
use crate::replication::{
    Acks, ClientOptions, ControlChange, ControlForm, ControlPolicy, ControlRemedy, Price, Protocol, Rule as _,
    SaferSetting as _, Settings,
};
use crate::sim::Span;

macro_rules! policies {
    ($($(#[$on:meta])* $field:ident: $name:ident,)+) => {
        $(
            $(#[$on])*
            use crate::replication::protocols::$field::$name;
        )+

        /// Which protocol a group runs, and which variant of it.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[allow(missing_docs, reason = "each variant is named after its protocol")]
        pub enum ProtocolKind {
            $($(#[$on])* $name(<$name as Protocol>::Variant)),+
        }

        /// The settings of a cluster.
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
        #[allow(missing_docs, reason = "each field but the first is named after its protocol")]
        pub struct Policy {
            /// How failures are noticed and handled, whatever the groups run.
            pub control: ControlPolicy,
            /// The default protocol for replicated files.
            pub files: ProtocolKind,
            /// The ack levels of the clients that have their own.
            #[serde(default)]
            pub clients: ClientOptions,
            /// A real system's words for the leader and a follower. They change only how a run is described.
            #[serde(skip)]
            pub role_words: Option<(&'static str, &'static str)>,
            /// Its word for the coordinator.
            #[serde(skip)]
            pub coordinator_word: Option<&'static str>,
            $($(#[$on])* pub $field: <$name as Protocol>::Settings),+
        }

        /// A new value for one setting of the policy.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(from = "Recorded", into = "Recorded")]
        #[allow(missing_docs, reason = "each variant but the first is named after its protocol")]
        pub enum PolicyChange {
            /// How failures are noticed and handled.
            Control(ControlChange),
            $($(#[$on])* $name(<<$name as Protocol>::Settings as Settings>::Change)),+
        }

        /// A change to the policy that may save a file.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[allow(missing_docs, reason = "each variant but the first is named after its protocol")]
        pub enum PolicyRemedy {
            /// How failures are noticed and handled.
            Control(ControlRemedy),
            $($(#[$on])* $name(<<$name as Protocol>::Settings as Settings>::Remedy)),+
        }

        impl PolicyRemedy {
            /// Makes the change.
            pub fn apply(self, policy: &mut Policy) {
                match self {
                    Self::Control(remedy) => remedy.apply(&mut policy.control),
                    $($(#[$on])* Self::$name(remedy) => remedy.apply(&mut policy.$field)),+
                }
            }

            /// The keyword of the protocol that the setting belongs to, if the files run a different one.
            fn elsewhere(self, files: ProtocolKind) -> Option<&'static str> {
                match (self, files) {
                    (Self::Control(_), _) => None,
                    $($(#[$on])* (Self::$name(_), ProtocolKind::$name(_)) => None,)+
                    $($(#[$on])* (Self::$name(_), _) => $name::FILES.first().map(|(word, _)| *word)),+
                }
            }

            /// Whether the other one is the same, perhaps with another number.
            #[must_use]
            pub fn is_like(self, other: Self) -> bool {
                match (self, other) {
                    (Self::Control(one), Self::Control(other)) => one.is_like(other),
                    $($(#[$on])* (Self::$name(one), Self::$name(other)) => one.is_like(other),)+
                    _ => false,
                }
            }
        }

        /// Evaluates an expression on any kind of remedy.
        macro_rules! with_remedy {
            ($policy_remedy:expr, $remedy:ident => $result:expr) => {
                match $policy_remedy {
                    PolicyRemedy::Control($remedy) => $result,
                    $($(#[$on])* PolicyRemedy::$name($remedy) => $result),+
                }
            };
        }

        /// The recorded form of a change to a protocol's setting, where no older encoding must be kept.
        #[derive(Serialize, Deserialize)]
        enum OwnChange {
            $($(#[$on])* $name(<<$name as Protocol>::Settings as Settings>::Change)),+
        }

        impl OwnChange {
            /// The change to a protocol's setting, or `Err` if it changes failure handling.
            fn from_change(change: PolicyChange) -> Result<Self, ControlChange> {
                match change {
                    PolicyChange::Control(change) => Err(change),
                    $($(#[$on])* PolicyChange::$name(change) => Ok(Self::$name(change))),+
                }
            }

            fn change(self) -> PolicyChange {
                match self {
                    $($(#[$on])* Self::$name(change) => PolicyChange::$name(change)),+
                }
            }
        }

        impl PolicyChange {
            /// Makes the change.
            pub fn apply(self, policy: &mut Policy) {
                match self {
                    Self::Control(change) => change.apply(&mut policy.control),
                    $($(#[$on])* Self::$name(change) => change.apply(&mut policy.$field)),+
                }
            }

            /// Whether the setting applies to groups that run this protocol.
            #[must_use]
            pub fn is_of(self, protocol: ProtocolKind) -> bool {
                match (self, protocol) {
                    (Self::Control(_), _) => true,
                    $($(#[$on])* (Self::$name(_), ProtocolKind::$name(_)) => true,)+
                    _ => false,
                }
            }

            /// Whether the policy already has this value.
            #[must_use]
            pub fn holds(self, policy: &Policy) -> bool {
                match self {
                    Self::Control(change) => change.holds(&policy.control),
                    $($(#[$on])* Self::$name(change) => change.holds(&policy.$field)),+
                }
            }
        }

        /// Evaluates an expression on any kind of change.
        macro_rules! with_change {
            ($policy_change:expr, $change:ident => $result:expr) => {
                match $policy_change {
                    PolicyChange::Control($change) => $result,
                    $($(#[$on])* PolicyChange::$name($change) => $result),+
                }
            };
        }

        impl Policy {
            /// The most replicas that the settings of any protocol demand, in use or not.
            /// [`ProtocolKind::replicas_needed`] has the number for one protocol.
            #[must_use]
            pub fn replicas_needed(&self) -> usize {
                [$($(#[$on])* $name::replicas_needed(&self.$field)),+].into_iter().max().unwrap_or(0)
            }

            /// The total time that the members need to finish reacting to a silent server on their own. This is for the
            /// protocol of the files; `WorldSettings` knows the others in use.
            #[must_use]
            pub fn patience(&self) -> Span {
                self.files.patience(self)
            }

            /// The value of the named setting, if it exists.
            #[must_use]
            pub fn value(&self, name: &str) -> Option<Value> {
                let own = [$($(#[$on])* self.$field.value(name)),+];
                let own = self.files.value(self, name).or_else(|| own.into_iter().flatten().next());
                ControlForm::from(self.control).value(name).or(own)
            }

            /// Combines the two, taking the weaker value of each setting.
            #[must_use]
            pub fn weaker(self, other: Self) -> Self {
                Self {
                    control: self.control.weaker(other.control),
                    files: self.files,
                    clients: self.clients,
                    role_words: self.role_words,
                    coordinator_word: self.coordinator_word,
                    $($(#[$on])* $field: <<$name as Protocol>::Settings as Settings>::weaker(self.$field, other.$field)),+
                }
            }

            /// The safer settings for a cluster of `server_count` servers, cheapest first. If an operator has promoted
            /// a server manually, they include automatic failover.
            #[must_use]
            pub fn remedies(self, server_count: usize, was_promoted_by_hand: bool) -> Vec<PolicyRemedy> {
                let mut control = self.control.remedies(was_promoted_by_hand);
                control.retain(|remedy| remedy.applies_to(self.files.contract(&self).members));
                let mut remedies: Vec<PolicyRemedy> = control.into_iter().map(PolicyRemedy::Control).collect();
                match self.files {
                    $(
                        $(#[$on])*
                        ProtocolKind::$name(_) => {
                            remedies.extend(self.$field.remedies(server_count).into_iter().map(PolicyRemedy::$name));
                        }
                    )+
                }
                remedies.sort_by_key(|remedy| remedy.price());
                remedies
            }

            /// The change that gives the named setting its value here, or `None` if it can't change in a running
            /// cluster.
            #[must_use]
            pub fn change(&self, name: &str) -> Option<PolicyChange> {
                let own = [$($(#[$on])* self.$field.change(name).map(PolicyChange::$name)),+];
                let control = self.control.change(name).map(PolicyChange::Control);
                control.or_else(|| self.files.change(self, name)).or_else(|| own.into_iter().flatten().next())
            }

            /// The names of all protocols' settings.
            pub fn own_names() -> impl Iterator<Item = &'static str> {
                let names = [$($(#[$on])* <$name as Protocol>::Settings::names().collect::<Vec<_>>()),+];
                names.into_iter().flatten()
            }

            /// Reads the next value into the named setting. Returns whether any protocol has that setting.
            pub(super) fn read_own<'de, A: MapAccess<'de>>(&mut self, name: &str, table: &mut A) -> Result<bool, A::Error> {
                $(
                    $(#[$on])*
                    {
                        if self.$field.read(name, table)? {
                            return Ok(true);
                        }
                    }
                )+
                Ok(false)
            }

            /// The schemas of the protocols' settings.
            #[cfg(feature = "schema")]
            pub(super) fn own_schemas(generator: &mut schemars::SchemaGenerator) -> Vec<schemars::Schema> {
                Vec::from([$($(#[$on])* <$name as Protocol>::Settings::schema(generator)),+])
            }
        }
    };
}

with_protocols!(policies);

/// What the settings of primary–replica replication imply.
impl Policy {
    /// How many acks a write needs while this many replicas are in sync.
    #[must_use]
    pub fn acks_needed(&self, in_sync_replicas: usize) -> usize {
        self.primary_replica.acks.needed(in_sync_replicas)
    }

    /// The change that makes writes wait for every in-sync replica, or for none.
    #[must_use]
    pub fn ack_change(waits: bool) -> PolicyChange {
        let acks = if waits { Acks::All } else { Acks::None };
        PolicyChange::PrimaryReplica(crate::replication::protocols::primary_replica::SettingChange::Acks(acks))
    }

    /// How many lost disks a write with this many acks survives; none if the settings promise nothing.
    #[must_use]
    pub fn disk_losses_survived(&self, acks: usize) -> Option<usize> {
        self.primary_replica.ack_terms().disk_losses_survived(acks)
    }
}

impl Default for ProtocolKind {
    fn default() -> Self {
        Self::PrimaryReplica(())
    }
}

/// The key of a setting in a scenario, prefixed with its table.
fn key(is_own: bool, name: &str) -> String {
    format!("{}.{name}", if is_own { "protocol" } else { "policy" })
}

impl PolicyRemedy {
    /// The setting's key in a scenario whose default protocol for files is `files`.
    #[must_use]
    pub fn key(self, files: ProtocolKind) -> String {
        match self.elsewhere(files) {
            Some(word) => key(true, &format!("{word}.{}", self.name())),
            None => key(!matches!(self, Self::Control(_)), self.name()),
        }
    }

    /// The name of the rule, as a scenario calls it.
    #[must_use]
    pub fn name(self) -> &'static str {
        with_remedy!(self, remedy => remedy.name())
    }

    /// Its cost category.
    #[must_use]
    pub fn price(self) -> Price {
        with_remedy!(self, remedy => remedy.price())
    }

    /// What it costs, in words.
    #[must_use]
    pub fn cost(self) -> &'static str {
        with_remedy!(self, remedy => remedy.cost())
    }

    /// Its description, as an imperative that starts in lower case.
    #[must_use]
    pub fn describe(self) -> String {
        with_remedy!(self, remedy => remedy.describe())
    }
}

impl PolicyChange {
    /// The key of the rule in a scenario.
    #[must_use]
    pub fn key(self) -> String {
        key(!matches!(self, Self::Control(_)), self.name())
    }

    /// Whether the value is valid: no number is zero or huge, and no time is shorter than a millisecond or longer than
    /// a day.
    #[must_use]
    pub fn is_possible(self) -> bool {
        with_change!(self, change => change.is_possible())
    }

    /// Whether the guarantees for writes or reads depend on the setting. If so, changing it voids them for earlier
    /// writes.
    #[must_use]
    pub fn changes_promises(self) -> bool {
        with_change!(self, change => change.changes_promises())
    }

    /// The name of the rule, as a scenario calls it.
    #[must_use]
    pub fn name(self) -> &'static str {
        with_change!(self, change => change.name())
    }

    /// The rule and its new value, as in "acks to 1".
    #[must_use]
    pub fn describe(self) -> String {
        with_change!(self, change => change.describe())
    }
}
