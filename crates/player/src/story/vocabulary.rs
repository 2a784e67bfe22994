//! Chooses the set of sentences for a protocol's captions.

use replicarium_engine::replication::{Description, Property};

/// Each variant has a module of the same name. A beat without a sentence there gets a general one that uses the
/// protocol's roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Vocabulary {
    Shards,
    Sites,
    Quorums,
    /// A leader and its followers, in `sentences.rs` and `consensus.rs`.
    Roles,
}

impl Vocabulary {
    pub fn from_protocol(protocol: Description) -> Self {
        if protocol.splits_files() {
            Self::Shards
        } else if protocol.has(Property::AnswersLocally) {
            Self::Sites
        } else if protocol.waits_for_quorums() {
            Self::Quorums
        } else {
            Self::Roles
        }
    }
}
