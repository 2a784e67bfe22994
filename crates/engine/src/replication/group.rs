//! What a replica group is to those who manage it.

use super::{GroupPlacement, ProtocolKind};

/// What a group is.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct GroupSpec {
    /// Where its members come from.
    pub placement: GroupPlacement,
    /// What it runs.
    pub protocol: ProtocolKind,
}

impl GroupSpec {
    /// Whether its members keep files, which a new one has to get first.
    #[must_use]
    pub fn keeps_files(&self) -> bool {
        self.protocol.keeps_files()
    }
}
