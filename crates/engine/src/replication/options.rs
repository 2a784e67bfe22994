//! The options of one operation, which take the place of the protocol's settings of the same names.

use core::fmt;

use serde::de::{Deserializer, Error, Unexpected, Visitor};
use serde::{Deserialize, Serialize};

use super::{AckTerms, AckWhen, Acks, Contract, DecidedBy, majority};
use crate::notation::Value;
use crate::sim::{ClientId, SERVERS_LIMIT};

/// The maximum number of clients that have options of their own.
pub const CLIENTS_WITH_OPTIONS_LIMIT: usize = 8;

/// How many of a file's servers must reply, in a group without a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum QuorumSize {
    /// This many.
    Count(usize),
    /// More than half.
    Majority,
    /// All of them.
    All,
}

impl QuorumSize {
    /// The number of servers, for a file with this many copies. It is at most all of them.
    #[must_use]
    pub fn server_count(self, copies: usize) -> usize {
        match self {
            Self::Count(count) => count.min(copies),
            Self::Majority => majority(copies),
            Self::All => copies,
        }
    }
}

impl From<QuorumSize> for Value {
    fn from(size: QuorumSize) -> Self {
        match size {
            QuorumSize::Count(count) => Self::Number(count),
            QuorumSize::Majority => Self::Word("majority"),
            QuorumSize::All => Self::Word("all"),
        }
    }
}

/// The ack level of an operation. Where an option is `None`, the protocol's setting applies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct OperationOptions {
    /// How many replicas must acknowledge a write.
    pub acks: Option<Acks>,
    /// What their acknowledgement means.
    pub ack_when: Option<AckWhen>,
    /// How many servers must store a write, without a leader.
    pub write_quorum: Option<QuorumSize>,
    /// How many servers must answer a read, without a leader.
    pub read_quorum: Option<QuorumSize>,
}

impl OperationOptions {
    /// Whether no option is set.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// These options, completed from `defaults`.
    #[must_use]
    pub fn or(self, defaults: Self) -> Self {
        Self {
            acks: self.acks.or(defaults.acks),
            ack_when: self.ack_when.or(defaults.ack_when),
            write_quorum: self.write_quorum.or(defaults.write_quorum),
            read_quorum: self.read_quorum.or(defaults.read_quorum),
        }
    }

    /// The options that apply to a read.
    #[must_use]
    pub fn read_options(self) -> Self {
        Self { read_quorum: self.read_quorum, ..Self::default() }
    }

    /// The options that apply to a write.
    #[must_use]
    pub fn write_options(self) -> Self {
        Self { read_quorum: None, ..self }
    }

    /// These options with their quorums as numbers, for a file with this many copies.
    #[must_use]
    pub fn for_copies(self, copies: usize) -> Self {
        let count = |size: QuorumSize| QuorumSize::Count(size.server_count(copies));
        Self { write_quorum: self.write_quorum.map(count), read_quorum: self.read_quorum.map(count), ..self }
    }

    /// The conditions for acknowledging a write with these options, in a group with a primary. A write that asks for no
    /// acks doesn't depend on the replicas at all.
    #[must_use]
    pub fn ack_terms(self, usual: AckTerms) -> AckTerms {
        let by = self.acks.unwrap_or(usual.by);
        let in_sync_min = if by == Acks::None && usual.by != Acks::None { 1 } else { usual.in_sync_min };
        AckTerms { by, when: self.ack_when.unwrap_or(usual.when), in_sync_min, ..usual }
    }

    /// Whether the contract may not hold for an operation with these options. A failover looks for writes where the
    /// protocol's settings put them, so "all" and a number can't replace each other.
    #[must_use]
    pub fn weakens(self, contract: &Contract) -> bool {
        let usual = contract.promises.acks;
        let own = self.ack_terms(contract.promises.acks);
        let has_other_acks = match (own.by, usual.by) {
            (_, Acks::None) | (Acks::All, Acks::All) => false,
            (Acks::Count(own), Acks::Count(usual)) => own < usual,
            _ => true,
        };
        // A file has at least W copies. No promise depends on the protocol's R.
        let has_smaller_quorum =
            self.write_quorum.is_some_and(|size| size.server_count(usual.in_sync_min) < usual.in_sync_min);
        has_other_acks || own.when < usual.when.min(AckWhen::OnDisk) || has_smaller_quorum
    }

    /// The options that are set, each with its name in a scenario.
    #[must_use]
    pub fn values(self) -> Vec<(&'static str, Value)> {
        macro_rules! named {
            ($($field:ident),+) => {
                [$(self.$field.map(|value| (stringify!($field), value.into()))),+]
            };
        }
        named!(acks, ack_when, write_quorum, read_quorum).into_iter().flatten().collect()
    }
}

impl fmt::Display for OperationOptions {
    /// As the fields of an inline table.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let fields: Vec<String> = self.values().iter().map(|(name, value)| format!("{name} = {value}")).collect();
        formatter.write_str(&fields.join(", "))
    }
}

/// The options that clients use for all their operations on files of the default protocol.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientOptions([Option<(ClientId, OperationOptions)>; CLIENTS_WITH_OPTIONS_LIMIT]);

impl ClientOptions {
    /// The clients that have options.
    pub fn iter(&self) -> impl Iterator<Item = (ClientId, OperationOptions)> + '_ {
        self.0.iter().map_while(|entry| *entry).filter(|(_, options)| !options.is_empty())
    }

    /// A client's options.
    #[must_use]
    pub fn options(&self, client: ClientId) -> OperationOptions {
        self.iter().find(|(known, _)| *known == client).map_or_default(|(_, options)| options)
    }

    /// Sets a client's options. Returns `false`, and changes nothing, if too many other clients have some.
    #[must_use]
    pub fn set(&mut self, client: ClientId, options: OperationOptions) -> bool {
        if self.options(client) == options {
            return true;
        }
        let place = self.0.iter_mut().find(|entry| entry.is_none_or(|(known, _)| known == client));
        place.map(|entry| *entry = Some((client, options))).is_some()
    }
}

/// The size of a quorum as a scenario writes it.
#[derive(Clone, Copy, Debug)]
pub struct QuorumSizeForm(QuorumSize);

impl From<QuorumSizeForm> for QuorumSize {
    fn from(form: QuorumSizeForm) -> Self {
        form.0
    }
}

impl<'de> Deserialize<'de> for QuorumSizeForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Size;

        impl Visitor<'_> for Size {
            type Value = QuorumSize;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("\"majority\", \"all\" or a number of servers from 1")
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<QuorumSize, E> {
                match text {
                    "majority" => Ok(QuorumSize::Majority),
                    "all" => Ok(QuorumSize::All),
                    _ => Err(E::invalid_value(Unexpected::Str(text), &self)),
                }
            }

            fn visit_i64<E: Error>(self, number: i64) -> Result<QuorumSize, E> {
                let count = usize::try_from(number).ok().filter(|count| (1..=SERVERS_LIMIT).contains(count));
                count.map(QuorumSize::Count).ok_or_else(|| E::invalid_value(Unexpected::Signed(number), &self))
            }
        }

        deserializer.deserialize_any(Size).map(Self)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for QuorumSizeForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "QuorumSize".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "\"majority\", \"all\" or a number of servers",
            "anyOf": [{ "enum": ["majority", "all"] }, { "type": "integer", "minimum": 1, "maximum": SERVERS_LIMIT }],
        })
    }
}

impl Contract {
    /// The fewest servers that can have a write with these options when a group of `members` acknowledges it.
    #[must_use]
    pub fn fewest_holders(&self, options: OperationOptions, members: usize) -> usize {
        let usual = self.promises.acks;
        match self.members {
            DecidedBy::Protocol => members / 2 + 1,
            DecidedBy::Nobody => options.write_quorum.map_or(usual.in_sync_min, |size| size.server_count(members)),
            DecidedBy::Manager if usual.may_go_async => 1,
            DecidedBy::Manager => match options.ack_terms(usual).by {
                Acks::None => 1,
                // A higher in-sync minimum doesn't make the primary wait for more acks.
                Acks::Count(replicas) => replicas + 1,
                Acks::All => usual.in_sync_min,
            },
        }
    }
}
