//! Which protocol a group runs, and that protocol's properties.

use serde::de::MapAccess;

use super::instance::Instance;
use super::member::Member;
use super::{Policy, PolicyChange, ProtocolKind};
use crate::notation::{Table as _, Value};
use crate::replication::offered::Offered;
use crate::replication::{
    Contract, DecidedBy, Description, GroupPlacement, Keeps, OperationOptions, Promises, Protocol, Redundancy, Roles,
    Settings as _, WriteOrder,
};
use crate::sim::Span;

/// The protocol variant with this keyword.
fn variant<V: core::marker::Copy>(variants: &[(&str, V)], word: &str) -> Option<V> {
    variants.iter().find(|(known, _)| *known == word).map(|(_, variant)| *variant)
}

macro_rules! kinds {
    ($($(#[$on:meta])* $field:ident: $name:ident,)+) => {
        $(
            $(#[$on])*
            use crate::replication::protocols::$field::$name;
        )+

        impl ProtocolKind {
            /// The service with this scenario keyword.
            #[must_use]
            pub fn service(word: &str) -> Option<Self> {
                let find = [$($(#[$on])* variant($name::SERVICES, word).map(Self::$name)),+];
                find.into_iter().flatten().next()
            }

            /// The protocol for replicated files with this scenario keyword.
            #[must_use]
            pub fn for_files(word: &str) -> Option<Self> {
                let find = [$($(#[$on])* variant($name::FILES, word).map(Self::$name)),+];
                find.into_iter().flatten().next()
            }

            /// [`Self::file_words`], and the keyword for a protocol that the user writes.
            pub fn all_file_words() -> impl Iterator<Item = &'static str> {
                let words = [$($(#[$on])* $name::FILES.iter().map(|(word, _)| *word).collect::<Vec<_>>()),+];
                words.into_iter().flatten()
            }

            /// The names of the protocol's settings.
            #[must_use]
            pub fn names(self) -> Vec<&'static str> {
                match self {
                    $($(#[$on])* Self::$name(_) => <$name as Protocol>::Settings::names().collect()),+
                }
            }

            /// How an editor presents the protocol's settings.
            #[must_use]
            pub fn offered(self) -> &'static [Offered] {
                match self {
                    $($(#[$on])* Self::$name(_) => <$name as Protocol>::Settings::OFFERED),+
                }
            }

            /// The schema of a table with the protocol's settings.
            #[cfg(feature = "schema")]
            pub(super) fn schema(self, generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                match self {
                    $($(#[$on])* Self::$name(_) => <$name as Protocol>::Settings::schema(generator)),+
                }
            }

            /// Reads the next value into the named setting. Returns whether the protocol has that setting.
            pub(super) fn read<'de, A: MapAccess<'de>>(
                self,
                policy: &mut Policy,
                name: &str,
                table: &mut A,
            ) -> Result<bool, A::Error> {
                match self {
                    $($(#[$on])* Self::$name(_) => policy.$field.read(name, table)),+
                }
            }

            /// The scenario keywords of the services.
            pub fn service_words() -> impl Iterator<Item = &'static str> {
                let words = [$($(#[$on])* $name::SERVICES.iter().map(|(word, _)| *word).collect::<Vec<_>>()),+];
                words.into_iter().flatten()
            }

            /// A member of a group of this kind that has not started yet, with an empty disk.
            #[must_use]
            pub fn instance(self) -> Instance {
                match self {
                    $($(#[$on])* Self::$name(variant) => Instance::$name(Box::new(Member::new(variant)))),+
                }
            }

            /// What the protocol promises under a policy.
            #[must_use]
            pub fn promises(self, policy: &Policy) -> Promises {
                let promises = self.promises_while_synced(policy);
                if policy.control.defers_syncs() { Promises { keeps: Keeps::Nothing, ..promises } } else { promises }
            }

            /// The contract that holds until a server loses writes that counted as on disk before they were synced.
            #[must_use]
            pub fn contract_while_synced(self, policy: &Policy) -> Contract {
                Contract { promises: self.promises_while_synced(policy), ..self.contract(policy) }
            }

            fn promises_while_synced(self, policy: &Policy) -> Promises {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::promises(&policy.control, &policy.$field)),+
                }
            }

            /// The protocol's settings as label and value pairs, for display.
            #[must_use]
            pub fn rows(self, policy: &Policy) -> Vec<(&'static str, String)> {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::rows(&policy.control, &policy.$field)),+
                }
            }

            pub(crate) const fn has_failover_rules(self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::HAS_FAILOVER_RULES),+
                }
            }

            /// Whether the coordinator chooses the members of such groups.
            #[must_use]
            pub const fn is_managed(self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::IS_MANAGED),+
                }
            }

            /// How the acknowledged writes of a file are ordered.
            #[must_use]
            pub const fn write_order(self) -> WriteOrder {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::WRITE_ORDER),+
                }
            }

            /// All the guarantees that such groups are checked against under a policy.
            #[must_use]
            pub fn contract(self, policy: &Policy) -> Contract {
                let members = match self {
                    $($(#[$on])* Self::$name(_) => $name::DECIDED_BY),+
                };
                Contract { promises: self.promises(policy), writes: self.write_order_under(policy), members }
            }

            /// How the acknowledged writes of a file are ordered under a policy.
            #[must_use]
            pub fn write_order_under(self, policy: &Policy) -> WriteOrder {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::write_order(&policy.$field)),+
                }
            }

            /// How it spreads a file over servers under a policy.
            #[must_use]
            pub fn redundancy(self, policy: &Policy) -> Redundancy {
                self.description(policy).redundancy()
            }

            /// How it keeps a file under a policy, what an operation needs, and what it calls things.
            #[must_use]
            pub fn description(self, policy: &Policy) -> Description {
                let description = match self {
                    $($(#[$on])* Self::$name(_) => $name::description(&policy.$field)),+
                };
                match description.roles().zip(policy.role_words) {
                    Some((roles, (leader, follower))) if self == policy.files => {
                        description.with_roles(Roles { leader, follower, ..roles })
                    }
                    _ => description,
                }
            }

            /// Whether other servers of the ring stand in for members that don't answer.
            #[must_use]
            pub fn uses_fallbacks(self, policy: &Policy) -> bool {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::uses_fallbacks(&policy.$field)),+
                }
            }

            /// The name of a setting that can't work in a cluster of `servers` servers, and why. `copies` is the number
            /// that a file asks for, if it does.
            #[must_use]
            pub fn conflict(self, policy: &Policy, copies: Option<usize>, servers: usize) -> Option<(&'static str, String)> {
                match self {
                    $($(#[$on])* Self::$name(_) => policy.$field.conflict(copies, servers)),+
                }
            }

            /// Checks that an operation can have these options on a file that `servers` servers hold.
            ///
            /// # Errors
            /// If it can't: the reason, and what to do instead.
            pub fn check_options(self, policy: &Policy, options: OperationOptions, servers: usize) -> Result<(), String> {
                match self {
                    _ if options.is_empty() => Ok(()),
                    $($(#[$on])* Self::$name(_) => $name::check_options(&policy.$field, options, servers)),+
                }
            }

            /// The few settings that define a design, which a figure lets people change.
            #[must_use]
            pub fn key_settings(self) -> Vec<&'static Offered> {
                let names = match self {
                    $($(#[$on])* Self::$name(_) => <$name as Protocol>::Settings::KEY_SETTINGS),+
                };
                names.iter().filter_map(|name| self.offered().iter().find(|offered| offered.name == *name)).collect()
            }

            /// How many members must be running to answer a client, if there is no primary.
            #[must_use]
            pub fn members_needed(self, policy: &Policy) -> usize {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::members_needed(&policy.$field)),+
                }
            }

            /// Whether the members of such groups elect their own leader and decide on their own membership.
            #[must_use]
            pub const fn elects_leader(self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(_) => matches!($name::DECIDED_BY, DecidedBy::Protocol)),+
                }
            }

            /// How many replicas such a group must have so that a write can ever be acknowledged.
            #[must_use]
            pub fn replicas_needed(self, policy: &Policy) -> usize {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::replicas_needed(&policy.$field)),+
                }
            }

            /// The total time that the members need to finish reacting to a silent server on their own.
            #[must_use]
            pub fn patience(self, policy: &Policy) -> Span {
                self.patience_at(policy, crate::replication::Timing::from_heartbeats(policy.control.heartbeat_every))
            }

            pub(crate) fn patience_at(self, policy: &Policy, timing: crate::replication::Timing) -> Span {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::patience_at(&policy.$field, timing)),+
                }
            }

            /// The value of this protocol's setting of that name.
            #[must_use]
            pub fn value(self, policy: &Policy, name: &str) -> Option<Value> {
                match self {
                    $($(#[$on])* Self::$name(_) => policy.$field.value(name)),+
                }
            }

            /// The change that gives this protocol's setting of that name its value in the policy, if it can change in
            /// a run.
            #[must_use]
            pub fn change(self, policy: &Policy, name: &str) -> Option<PolicyChange> {
                match self {
                    $($(#[$on])* Self::$name(_) => policy.$field.change(name).map(PolicyChange::$name)),+
                }
            }

            /// Whether such groups keep files.
            #[must_use]
            pub const fn keeps_files(self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::KEEPS_FILES),+
                }
            }

            /// Whether the published schema lists its keywords.
            #[cfg(feature = "schema")]
            const fn is_published(self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(_) => $name::IS_PUBLISHED),+
                }
            }

            /// Its display name.
            #[must_use]
            pub fn title(self) -> &'static str {
                match self {
                    $($(#[$on])* Self::$name(variant) => $name::title(variant)),+
                }
            }

            /// Whether every member answers any client.
            #[must_use]
            pub fn all_answer(self) -> bool {
                match self {
                    $($(#[$on])* Self::$name(variant) => $name::all_answer(variant)),+
                }
            }
        }
    };
}

with_protocols!(kinds);

impl ProtocolKind {
    /// The scenario keywords of the protocols for replicated files that need no code from the user.
    pub fn file_words() -> impl Iterator<Item = &'static str> {
        Self::all_file_words().filter(|word| Self::for_files(word).is_some_and(|kind| !kind.needs_interpreter()))
    }

    /// Whether its handlers are the user's own, so that it needs an [`Interpreter`](crate::replication::Interpreter).
    #[must_use]
    pub fn needs_interpreter(self) -> bool {
        self.write_order() == WriteOrder::Unknown
    }

    /// The protocols that have settings, with their keywords.
    pub fn with_rules() -> impl Iterator<Item = (&'static str, Self)> {
        let files = Self::file_words().filter_map(|word| Some((word, Self::for_files(word)?)));
        let services = Self::service_words().filter_map(|word| Some((word, Self::service(word)?)));
        files.chain(services).filter(|(_, protocol)| !protocol.names().is_empty())
    }

    /// The names of the protocol's settings that can change while a cluster runs.
    #[must_use]
    pub fn changeable(self) -> Vec<&'static str> {
        let policy = Policy::default();
        self.names().into_iter().filter(|name| self.change(&policy, name).is_some()).collect()
    }

    /// The keywords of the protocols for replicated files that the published schema lists.
    #[cfg(feature = "schema")]
    pub(super) fn published_file_words() -> Vec<&'static str> {
        Self::all_file_words().filter(|word| Self::for_files(word).is_some_and(Self::is_published)).collect()
    }

    /// The protocol that files with this placement actually run. A file on a single server needs no replication.
    #[must_use]
    pub const fn placed(self, placement: &GroupPlacement) -> Self {
        match placement {
            GroupPlacement::Everyone | GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_) => self,
            GroupPlacement::Fixed(_) => Self::OneCopy(()),
        }
    }
}

impl Policy {
    /// How the protocol of the files describes itself.
    #[must_use]
    pub fn description(&self) -> Description {
        self.files.description(self)
    }

    /// The settings for replicated files as label and value pairs, for display.
    #[must_use]
    pub fn rows(&self) -> Vec<(&'static str, String)> {
        self.files.rows(self)
    }

    /// The contract of replicated files as sentences, with the clients that it doesn't cover.
    #[must_use]
    pub fn promise_sentences(&self) -> Vec<String> {
        let contract = self.files.contract_while_synced(self);
        let unsynced = self.control.defers_syncs().then(|| {
            "Writes are acknowledged before they are synced, so a crash can lose them. The following holds only until \
             a server loses unsynced writes."
                .to_owned()
        });
        let copies = self.files.description(self).servers().unwrap_or(1);
        let weaker = self.clients.iter().filter(|(_, options)| options.for_copies(copies).weakens(&contract));
        let exceptions =
            weaker.map(|(client, options)| format!("These promises don't cover {client}, which uses {options}."));
        unsynced.into_iter().chain(contract.sentences()).chain(exceptions).collect()
    }

    /// What is promised for replicated files.
    #[must_use]
    pub fn promises(&self) -> Promises {
        self.files.promises(self)
    }
}
