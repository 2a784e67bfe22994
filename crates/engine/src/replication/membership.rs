//! The members of a replica group and their roles, as the coordinator has decided.

use std::collections::BTreeSet;

use litemap::LiteMap;
use serde::{Deserialize, Serialize};

use super::Epoch;
use super::mutation::{Mutation, broken};
use crate::sim::{ServerId, mixed};

/// A server's disk and start count. A new disk has no record of the old one's promises, and a restart loses what was in
/// memory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Incarnation {
    /// The number of the disk; a kill replaces it.
    pub disk: u32,
    /// The number of the start.
    pub start: u32,
}

impl Incarnation {
    /// The incarnation of a new server.
    pub const FIRST: Self = Self { disk: 1, start: 1 };
}

/// The coordinator's decision about a replica group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Membership {
    /// Increases with each decision about any group. A server accepts only newer memberships.
    pub number: u64,
    /// The epoch of the primary.
    pub epoch: Epoch,
    /// The primary, if there is one.
    pub primary: Option<ServerId>,
    /// Whether the primary is being removed, and is to finish its updates so that another server can take over.
    pub hands_over: bool,
    /// The servers that have all acknowledged updates, the primary among them.
    pub in_sync: BTreeSet<ServerId>,
    /// The in-sync servers that were admitted during this epoch, in order of admission.
    pub admitted: Vec<ServerId>,
    /// Servers that are up and have to catch up.
    pub joining: BTreeSet<ServerId>,
    /// In-sync servers that are being removed. They may leave once enough others have every acknowledged update.
    pub leaving: BTreeSet<ServerId>,
    /// Servers that were in sync, lost their disk, and have not caught up since.
    pub forgetful: BTreeSet<ServerId>,
    /// Servers that may have held acknowledged updates when they were removed from the cluster, or when they lost their
    /// disk while no longer wanted. They count as holders until the primary reports that enough others have everything.
    pub departed: BTreeSet<ServerId>,
    /// Servers that dropped out of the group because they were silent, each with the number of the disk that it had
    /// then. They may have the only copies once every in-sync disk is lost.
    pub absent: LiteMap<ServerId, u32>,
    /// Each member's incarnation at the time of the decision. It shows a later coordinator leader which members have
    /// restarted since, and keeps a restarted primary from acting on an old appointment.
    pub incarnations: LiteMap<ServerId, Incarnation>,
}

/// A membership's contribution to the checksum in a heartbeat. The number is hashed, so that different sets of
/// memberships don't have the same sum.
#[must_use]
pub fn share_of_sum(number: u64) -> u64 {
    mixed(number)
}

/// What a membership means for the server that receives it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Appointment {
    /// Nothing: the server knows a later one, or has restarted since it was appointed. The coordinator will notice the
    /// restart.
    None,
    /// It has promised a later epoch, whose election was abandoned, and may neither lead nor follow in this one.
    Refused,
    /// It is the primary.
    Primary,
    /// It follows the primary.
    Follower,
}

impl Membership {
    /// What this decision means for a server that follows membership `followed_number` and has promised the epoch
    /// `promised`.
    #[must_use]
    pub fn appointment(
        &self,
        server: ServerId,
        incarnation: Incarnation,
        followed_number: u64,
        promised: Epoch,
    ) -> Appointment {
        if self.number <= followed_number {
            Appointment::None
        } else if self.epoch < promised {
            Appointment::Refused
        } else if self.primary != Some(server) {
            Appointment::Follower
        } else if self.incarnation_of(server) == incarnation {
            Appointment::Primary
        } else {
            Appointment::None
        }
    }

    /// The server's incarnation at the time of the decision.
    #[must_use]
    pub fn incarnation_of(&self, server: ServerId) -> Incarnation {
        self.incarnations.get(&server).copied().unwrap_or(Incarnation::FIRST)
    }

    /// Whether the server is in sync or joining.
    #[must_use]
    pub fn has(&self, server: ServerId) -> bool {
        self.in_sync.contains(&server) || self.joining.contains(&server)
    }

    /// The last in-sync server of a chain. Each epoch begins with the primary first and the others in the order of
    /// their ids, and servers join at the end.
    #[must_use]
    pub fn tail(&self) -> Option<ServerId> {
        let primary = self.primary?;
        let mut last_first = self.admitted.iter().rev().chain(self.in_sync.iter().rev()).copied();
        last_first.find(|server| *server != primary).or(Some(primary))
    }

    /// How many servers can have an acknowledged update, or had it before they lost their disk.
    #[must_use]
    pub fn holders(&self) -> usize {
        let mut holders = self.in_sync.clone();
        if !broken(Mutation::ForgetForgetful) {
            holders.extend(&self.forgetful);
        }
        if !broken(Mutation::ForgetDeparted) {
            holders.extend(&self.departed);
        }
        holders.len()
    }
}
