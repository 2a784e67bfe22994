//! Whether a file reaches its chosen servers by itself, or else what it waits for.

use super::advice::{Blocker, Intervention};
use super::choice::{Candidate, Condition, Standing};
use crate::replication::reconfiguration::{MoveStep, Reconfiguration};
use crate::sim::ServerId;

/// Whether some server takes a file's writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Leadership {
    Working,
    /// The servers that are ready suffice to choose a leader.
    FailingOver,
    /// They don't. The takeover is the last resort, and there is none if no running server has the file.
    Stuck {
        takeover: Option<Intervention>,
    },
    /// Only this server can win the election, and it is not ready.
    Awaiting(ServerId),
    /// The server that would lead next lacks an acknowledged write, and would erase it from this one.
    Endangered {
        holder: ServerId,
        takeover: Intervention,
    },
    /// No server has anything of the file, so its next write can start it again anywhere.
    Destroyed,
}

/// A wait that the cluster can't end by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stall {
    pub blocker: Blocker,
    pub intervention: Intervention,
}

/// How far a file has got.
pub(crate) struct Progress<'a> {
    /// All servers, including those that are leaving.
    pub servers: &'a [Candidate],
    /// The servers that leave the cluster, or were told to give up this file.
    pub leaving: &'a [ServerId],
    /// The servers that should have the file.
    pub chosen: &'a [ServerId],
    /// The servers that are in sync, or have a vote.
    pub members: &'a [ServerId],
    /// The servers that requests and new copies may have to pass through.
    pub in_path: &'a [ServerId],
    /// The wanted number of copies, unless every server should have one.
    pub count: Option<usize>,
    /// How many servers a write needs.
    pub fewest: usize,
    pub leadership: Leadership,
    /// What the coordinator needs before it can decide anything about this file.
    pub coordinator_repair: Option<Intervention>,
    pub is_only_in_log: bool,
}

impl Progress<'_> {
    pub fn stall(&self) -> Option<Stall> {
        let blocker = self.blocker()?;
        let intervention = match (self.coordinator_repair, self.leadership) {
            (Some(repair), _) => repair,
            (None, Leadership::FailingOver) => return None,
            (None, Leadership::Stuck { takeover }) => self.find_leader(takeover)?,
            (None, Leadership::Awaiting(id)) => {
                self.servers.iter().filter(|server| server.id == id).find_map(bring_back)?
            }
            (None, Leadership::Endangered { holder, takeover }) => self.rescue(holder, takeover),
            (None, Leadership::Destroyed) => {
                one_more_of(self.staying()).or_else(|| self.blocked_members().find_map(bring_back))?
            }
            (None, Leadership::Working) => self.find_server(blocker)?,
        };
        Some(Stall { blocker, intervention })
    }

    /// The most serious thing that the file lacks.
    fn blocker(&self) -> Option<Blocker> {
        if self.leadership != Leadership::Working {
            return Some(Blocker::NoLeader);
        }
        if self.is_only_in_log {
            return Some(Blocker::OnlyInLog);
        }
        let in_sync = self.servers.iter().filter(|server| server.is_ready() && server.standing <= Standing::InSync);
        if in_sync.count() < self.fewest {
            return Some(Blocker::TooFewInSync(self.fewest));
        }
        if self.blocked_members().next().is_some() {
            return Some(Blocker::BlockedReplica);
        }
        let is_surplus = |server: &&Candidate| {
            !self.chosen.contains(&server.id)
                && has_copy(server)
                && (self.members.contains(&server.id) || self.leaving.contains(&server.id))
        };
        if let Some(surplus) = self.servers.iter().find(is_surplus) {
            return Some(Blocker::SurplusCopy(surplus.id));
        }
        let wanted = self.count.unwrap_or_else(|| self.chosen().filter(|server| server.has_disk()).count());
        if self.chosen().filter(|server| has_copy(server)).count() < wanted {
            return Some(Blocker::MissingCopy);
        }
        self.chosen().any(Candidate::is_blocked).then_some(Blocker::BlockedReplica)
    }

    /// A server that is away may have newer writes, so it comes back before another takes over.
    fn find_leader(&self, takeover: Option<Intervention>) -> Option<Intervention> {
        let mut involved: Vec<&Candidate> =
            self.servers.iter().filter(|server| has_copy(server) || self.members.contains(&server.id)).collect();
        involved.sort_by_key(|server| server.standing);
        let recovery = involved.into_iter().find_map(bring_back).or(takeover);
        // If no disk has the file, its next write only needs some server.
        recovery.or_else(|| one_more_of(self.staying()))
    }

    /// The holder is named before any link is restored, or the other server would take over first.
    fn rescue(&self, holder: ServerId, takeover: Intervention) -> Intervention {
        let stopped = self.servers.iter().find(|server| server.id == holder && !server.is_running());
        stopped.and_then(bring_back).unwrap_or(takeover)
    }

    fn find_server(&self, blocker: Blocker) -> Option<Intervention> {
        let usable = self.chosen().filter(|server| server.has_disk() && server.condition != Condition::NoRoom).count();
        let spares = self.staying().filter(|server| !self.chosen.contains(&server.id));
        let is_awaited = |server: &&Candidate| match blocker {
            Blocker::MissingCopy => !has_copy(server),
            Blocker::BlockedReplica => server.is_blocked(),
            _ => true,
        };
        if let Some(action) = self.blocked_members().chain(self.chosen().filter(is_awaited)).find_map(bring_back) {
            return Some(action);
        }
        if usable < self.count.unwrap_or(self.fewest) {
            let spare = one_more_of(spares.clone());
            // Only a file with a number of copies replaces its killed servers by itself.
            if spare.is_some() || self.count.is_some() {
                return spare;
            }
        }
        match blocker {
            Blocker::SurplusCopy(surplus) => {
                let killed = self.catching_up().find(|server| !server.has_disk());
                let holder = self.servers.iter().find(|server| server.id == surplus)?;
                killed.map(|server| Intervention::RemoveKilled(server.id)).or_else(|| bring_back(holder))
            }
            Blocker::OnlyInLog if self.chosen().all(has_copy) || usable < self.chosen.len() => {
                one_more_of(spares).or(u8::try_from(usable + 1).ok().map(Intervention::RaiseCopies))
            }
            _ => None,
        }
    }

    /// The servers that the move waits for. One that has lost its disk has to catch up again.
    fn catching_up(&self) -> impl Iterator<Item = &Candidate> {
        let intact = self.servers.iter().filter(|server| server.has_disk() && self.members.contains(&server.id));
        let members: Vec<ServerId> = intact.map(|server| server.id).collect();
        let step = Reconfiguration { wanted: self.chosen, members: &members, ..Reconfiguration::default() }.step();
        self.servers
            .iter()
            .filter(move |server| matches!(&step, MoveStep::CatchUp(behind) if behind.contains(&server.id)))
    }

    fn blocked_members(&self) -> impl Iterator<Item = &Candidate> {
        self.servers
            .iter()
            .filter(|server| self.in_path.contains(&server.id) && server.is_blocked() && bring_back(server).is_some())
    }

    fn chosen(&self) -> impl Iterator<Item = &Candidate> {
        self.servers.iter().filter(|server| self.chosen.contains(&server.id))
    }

    fn staying(&self) -> impl Iterator<Item = &Candidate> + Clone {
        self.servers.iter().filter(|server| !self.leaving.contains(&server.id))
    }
}

fn has_copy(server: &Candidate) -> bool {
    server.standing != Standing::Empty
}

/// What makes one of these servers ready, or adds another. None if one is ready already.
pub(super) fn one_more_of<'a>(mut servers: impl Iterator<Item = &'a Candidate> + Clone) -> Option<Intervention> {
    if servers.clone().any(Candidate::is_ready) {
        return None;
    }
    Some(servers.find_map(bring_back).unwrap_or(Intervention::AddServer))
}

/// Killed servers stay dead, since they would bring nothing back.
pub(super) fn bring_back(server: &Candidate) -> Option<Intervention> {
    match server.condition {
        Condition::DiskFaulty => Some(Intervention::RepairDisk(server.id)),
        Condition::Unreachable => Some(Intervention::RestoreLinks),
        Condition::Paused => Some(Intervention::Resume(server.id)),
        Condition::Crashed => Some(Intervention::Restart(server.id)),
        Condition::Ready | Condition::NoRoom | Condition::Killed | Condition::GivenUp => None,
    }
}
