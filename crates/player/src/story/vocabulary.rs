//! Which sentences tell a protocol's story.

use replicarium_engine::replication::{Description, Property};

/// Each has a file of the same name. A beat that has no sentence there is told with the roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Vocabulary {
    Shards,
    Sites,
    Quorums,
    /// A leader and its followers, in `sentences.rs` and `consensus.rs`.
    Roles,
}

impl Vocabulary {
    pub fn of(protocol: Description) -> Self {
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
