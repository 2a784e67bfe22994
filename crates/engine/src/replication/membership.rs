//! Who has which part in a replica group, as the coordinator has decided.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::Epoch;
use super::mutation::{Mutation, broken};
use crate::sim::{ServerId, mixed};
use crate::sort::InsertAll as _;

/// Which disk a server runs on and how often it has started: a changed disk has forgotten what the old
/// one promised, and a new start has forgotten what was in memory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Incarnation {
    /// The number of the disk; a kill replaces it.
    pub disk: u32,
    /// The number of the start.
    pub start: u32,
}

impl Incarnation {
    /// What every new server begins as.
    pub const FIRST: Self = Self { disk: 1, start: 1 };
}

/// The coordinator's decision about a replica group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Membership {
    /// Grows with each decision about any group; a server takes only newer ones.
    pub number: u64,
    /// The epoch of the primary.
    pub epoch: Epoch,
    /// The primary, if there is one.
    pub primary: Option<ServerId>,
    /// Whether the primary is being removed, and is to finish its updates so that another server can take over.
    pub hands_over: bool,
    /// The servers that have all acknowledged updates, the primary among them.
    pub in_sync: BTreeSet<ServerId>,
    /// The in-sync servers that came in during this epoch, in the order in which they came.
    pub admitted: Vec<ServerId>,
    /// Servers that are up and have to catch up.
    pub joining: BTreeSet<ServerId>,
    /// In-sync servers that are to go: they may once enough of the others have everything that was acknowledged.
    pub leaving: BTreeSet<ServerId>,
    /// Servers that were in sync, lost their disk, and have not caught up since.
    pub forgetful: BTreeSet<ServerId>,
    /// Servers that could have acknowledged updates when they were taken out of the cluster, or when they lost their disk
    /// and were not to stay: they count as holders until the primary says that enough of the others have everything.
    pub departed: BTreeSet<ServerId>,
    /// Servers that dropped out of the group because they were silent, each with the number of the disk that it had then.
    /// They may have the only copies once every in-sync disk is lost.
    pub absent: BTreeMap<ServerId, u32>,
    /// The disk and the start of each member that the decision was made for. A later leader of the coordinator
    /// knows by it who has forgotten something since, and a primary that has doesn't take it for its own.
    pub incarnations: BTreeMap<ServerId, Incarnation>,
}

/// What a membership adds to the sum by which a heartbeat says which memberships a server follows: its number, mixed
/// so that other memberships don't add up to the same.
#[must_use]
pub fn share_of_sum(number: u64) -> u64 {
    mixed(number)
}

/// What a decision of the coordinator means to a server that hears of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Appointment {
    /// Nothing: it knows a later one, or has forgotten since what it was named for. The coordinator will hear of that.
    None,
    /// It has promised a later epoch, whose search has been forgotten, and may neither lead nor follow in this one.
    Refused,
    /// It is the primary.
    Primary,
    /// It follows whoever is.
    Follower,
}

impl Membership {
    /// What this decision means to a server that follows the membership of that number and has promised this epoch.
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

    /// The disk and the start of a server for which the decision was made.
    #[must_use]
    pub fn incarnation_of(&self, server: ServerId) -> Incarnation {
        self.incarnations.get(&server).copied().unwrap_or(Incarnation::FIRST)
    }

    /// Whether the server has a part in the group.
    #[must_use]
    pub fn has(&self, server: ServerId) -> bool {
        self.in_sync.contains(&server) || self.joining.contains(&server)
    }

    /// The last in-sync server of a chain. Each epoch begins with the primary first and the others in the order of their ids,
    /// and servers join at the end.
    #[must_use]
    pub fn tail(&self) -> Option<ServerId> {
        let primary = self.primary?;
        let mut last_first = self.admitted.iter().rev().chain(self.in_sync.iter().rev()).copied();
        last_first.find(|server| *server != primary).or(Some(primary))
    }

    /// How many servers can have an acknowledged update, or had it before they lost their disk.
    #[must_use]
    pub fn holders(&self) -> usize {
        let forgetful = self.forgetful.iter().filter(|_| !broken(Mutation::ForgetForgetful));
        let departed = self.departed.iter().filter(|_| !broken(Mutation::ForgetDeparted));
        self.in_sync.iter().chain(forgetful).chain(departed).insert_all::<BTreeSet<ServerId>>().len()
    }
}
