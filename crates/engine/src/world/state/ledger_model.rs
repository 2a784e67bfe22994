//! How the files of a group are judged. It is chosen once, when the group is created.
//!
//! The protocol's `Description` selects the model: quorums if it has them, independent sites if it declares
//! `AnyMemberServes`, and otherwise a single log. `Sites` in the description gives the sites' topology and data type.
//! If the protocol declares `CanDiverge`, the ledger also compares their contents (`World::site_difference`).

use crate::replication::{Description, GroupPlacement, Property};

/// What decides whether a group still has a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LedgerModel {
    /// The log of its leader, or its only server.
    SingleLog,
    /// The disks that a read quorum can reach.
    Quorums,
    /// The disks of its members, each of which serves by itself.
    Sites,
}

impl LedgerModel {
    pub fn new(description: Description, placement: &GroupPlacement) -> Self {
        match placement {
            GroupPlacement::Ring { .. } if description.waits_for_quorums() => Self::Quorums,
            // Files with quorums are always on the ring, so any other group of their protocol is empty.
            _ if description.waits_for_quorums() => Self::SingleLog,
            _ if description.has(Property::AnyMemberServes) => Self::Sites,
            _ => Self::SingleLog,
        }
    }
}
