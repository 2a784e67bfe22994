//! The specification of a replica group.

use super::{GroupPlacement, ProtocolKind};

/// A group's placement and protocol.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct GroupSpec {
    /// Where its members come from.
    pub placement: GroupPlacement,
    /// What it runs.
    pub protocol: ProtocolKind,
}

impl GroupSpec {
    /// Whether its members keep files, which a new member must receive first.
    #[must_use]
    pub fn keeps_files(&self) -> bool {
        self.protocol.keeps_files()
    }
}
