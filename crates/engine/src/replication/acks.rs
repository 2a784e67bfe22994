//! How many acknowledgements a write needs, and what they mean.

use core::fmt;

use serde::de::{Deserializer, Error, Unexpected, Visitor};
use serde::{Deserialize, Serialize};

use crate::notation::{Value, words};
use crate::sim::SERVERS_LIMIT;

/// How many replicas must acknowledge an update before it is acknowledged to the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Acks {
    /// None: the primary alone is enough. A failover can lose acknowledged updates.
    None,
    /// The first `k` replicas to answer, like `ANY k` in `PostgreSQL`.
    Count(usize),
    /// All in-sync replicas, as Kafka's `acks=all`: with none left, the primary alone.
    All,
}

impl Acks {
    /// How many acknowledgements an update needs when `in_sync_replicas` replicas are in sync.
    #[must_use]
    pub fn needed(self, in_sync_replicas: usize) -> usize {
        match self {
            Self::None => 0,
            Self::Count(count) => count,
            Self::All => in_sync_replicas,
        }
    }

    /// Whether the in-sync set may shrink because a server is silent.
    ///
    /// With a fixed number of acks it may not. An update can be on any `k` replicas, so a failover must reach enough of
    /// them, and a server that leaves could take the only other copy with it.
    #[must_use]
    pub fn let_silent_servers_leave(self) -> bool {
        !matches!(self, Self::Count(_))
    }

    /// How many of the `servers` that may hold an acknowledged update a failover must reach to be sure of finding it:
    /// all but the `k` that the ack count covers.
    #[must_use]
    pub fn promises_needed(self, servers: usize) -> usize {
        match self {
            Self::Count(count) => servers.saturating_sub(count).max(1),
            Self::None | Self::All => 1,
        }
    }
}

impl From<Acks> for Value {
    fn from(acks: Acks) -> Self {
        match acks {
            Acks::None => Self::Word("none"),
            Acks::Count(count) => Self::Number(count),
            Acks::All => Self::Word("all"),
        }
    }
}

/// What an acknowledgement says about an update: the first four of the five events behind every ack. The
/// fifth is that the primary knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AckWhen {
    /// The message has arrived at the server, which has not processed it yet.
    Received,
    /// It is in the log in the server's memory.
    InMemory,
    /// It is on the server's disk.
    OnDisk,
    /// It is on disk, and visible to reads at this server.
    Applied,
}

words!(
    /// What an acknowledgement means.
    AckWhenWord(AckWhen):
    "received" => AckWhen::Received,
    "in memory" => AckWhen::InMemory,
    "on disk" => AckWhen::OnDisk,
    "applied" => AckWhen::Applied,
);

impl From<AckWhen> for Value {
    fn from(when: AckWhen) -> Self {
        Self::Word(AckWhenWord::word_of(when))
    }
}

/// The conditions for acknowledging a write to the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AckTerms {
    /// How many replicas must acknowledge.
    pub by: Acks,
    /// What their acknowledgement means.
    pub when: AckWhen,
    /// How many servers must be in sync.
    pub in_sync_min: usize,
    /// Whether a primary that gets too few acknowledgements continues without them.
    pub may_go_async: bool,
    /// Whether a server that has promised an epoch rejects messages from earlier primaries.
    pub is_fenced: bool,
}

impl AckTerms {
    /// The answering server has it on disk, and waits for no other server.
    pub const ALONE: Self =
        Self { by: Acks::All, when: AckWhen::OnDisk, in_sync_min: 1, may_go_async: false, is_fenced: true };

    /// `servers` servers have it on disk, and there is no leader.
    #[must_use]
    pub const fn quorum(servers: usize) -> Self {
        Self { by: Acks::Count(servers.saturating_sub(1)), in_sync_min: servers, ..Self::ALONE }
    }

    /// How many lost disks an update survives if `acks` replicas acknowledged it, or `None` if nothing is promised.
    ///
    /// A promise needs acknowledgements from disks, and fencing. With [`Acks::None`] any failover may lose the update,
    /// and with an ack before the disk a crash may.
    #[must_use]
    pub fn disk_losses_survived(&self, acks: usize) -> Option<usize> {
        let kept = self.when >= AckWhen::OnDisk && self.is_fenced && self.by != Acks::None;
        (kept && !self.may_go_async).then_some(acks)
    }
}

/// The number of acks as a scenario writes it.
#[derive(Clone, Copy, Debug)]
pub struct AcksForm(Acks);

impl From<AcksForm> for Acks {
    fn from(form: AcksForm) -> Self {
        form.0
    }
}

impl<'de> Deserialize<'de> for AcksForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Count;

        impl Visitor<'_> for Count {
            type Value = AcksForm;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("\"all\", \"none\" or a number of replicas from 0")
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<AcksForm, E> {
                match text {
                    "all" => Ok(AcksForm(Acks::All)),
                    "none" => Ok(AcksForm(Acks::None)),
                    // Groups differ in size and can grow, so the word stands for no single number.
                    "majority" | "quorum" => Err(E::custom(
                        "expected the number of replicas, not counting the primary; a majority is 1 for three \
                         servers and 2 for five",
                    )),
                    _ => Err(E::invalid_value(Unexpected::Str(text), &self)),
                }
            }

            fn visit_i64<E: Error>(self, number: i64) -> Result<AcksForm, E> {
                let count = usize::try_from(number).ok().filter(|count| *count < SERVERS_LIMIT);
                match count {
                    Some(0) => Ok(AcksForm(Acks::None)),
                    Some(count) => Ok(AcksForm(Acks::Count(count))),
                    None => Err(E::invalid_value(Unexpected::Signed(number), &self)),
                }
            }
        }

        deserializer.deserialize_any(Count)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for AcksForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Acks".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "\"all\", \"none\" or a number of replicas",
            "anyOf": [{ "enum": ["all", "none"] }, { "type": "integer", "minimum": 0, "maximum": SERVERS_LIMIT - 1 }],
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_acknowledged_update_survives_lost_disks_only_where_acks_come_from_disks_and_are_waited_for() {
        let usual = AckTerms::ALONE;
        let survived = |terms: AckTerms| terms.disk_losses_survived(2);
        assert_eq!(survived(usual), Some(2));
        assert_eq!(survived(AckTerms { when: AckWhen::Applied, ..usual }), Some(2));
        assert_eq!(survived(AckTerms { when: AckWhen::InMemory, ..usual }), None);
        assert_eq!(survived(AckTerms { is_fenced: false, ..usual }), None);
        assert_eq!(survived(AckTerms { by: Acks::None, ..usual }), None);
        assert_eq!(survived(AckTerms { may_go_async: true, ..usual }), None);
    }
}
