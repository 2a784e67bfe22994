//! Whether a file's group can take a write, and what it lacks otherwise.

use super::Planner;
use super::advice::Blocker;
use super::choice::Candidate;
use crate::replication::{Inquiry, Wait};
use crate::sim::{FileId, GroupId, ServerId};

/// Why a group has no leader that is worth asking.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Vacancy {
    /// No server has anything of its file.
    Destroyed,
    /// Only a takeover gives it one.
    AwaitsOperator,
    /// The coordinator may still appoint one.
    AwaitsFailover,
    /// Enough voters still have their disks to elect one.
    AwaitsVoters,
}

/// What a write lacks, and the cluster can't provide by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WriteNeed {
    OnlyServer,
    EnoughServers,
    /// The server to which all others pass the writes of this file.
    OwnServer,
    /// The intervention that the file's advice names.
    Operator,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Writability {
    /// None if the group has a leader, or needs none.
    pub vacancy: Option<Vacancy>,
    pub need: Option<WriteNeed>,
    /// Whether the servers that are ready could take writes after a takeover.
    pub takeover_suffices: bool,
}

impl Planner<'_> {
    pub fn writability(&self, file: FileId, group: GroupId) -> Writability {
        let servers = self.all_candidates(Some(file));
        if !self.cluster.description(group).has_leader() {
            return self.writability_of_peers(file, group);
        }
        let vacancy = self.vacancy(file, group);
        let has_successor = |vacancy| {
            self.cluster.is_appointed(group)
                || (vacancy == Vacancy::AwaitsOperator && self.successor(file, group).is_some())
        };
        let takeover_suffices = vacancy.is_some_and(has_successor)
            && servers.iter().filter(|server| server.is_ready()).count() >= self.cluster.fewest_members(group).max(1)
            && !servers.iter().any(Candidate::is_blocked)
            && self.missing_coordinator(group).is_none();
        let need = self.stall_stops_writes(file, group, &servers).then_some(WriteNeed::Operator);
        Writability { vacancy, need, takeover_suffices }
    }

    fn vacancy(&self, file: FileId, group: GroupId) -> Option<Vacancy> {
        // A leader that clients can't reach is worth waiting for only if it has some of the file.
        if self.needs_new_start(file, group) {
            return Some(Vacancy::Destroyed);
        }
        if self.cluster.current_primary(group).is_some() {
            return None;
        }
        Some(match self.cluster.votes(group) {
            Some(votes) if votes.left < votes.quorum => Vacancy::AwaitsOperator,
            Some(_) => Vacancy::AwaitsVoters,
            None if self.cluster.waits_for_operator(group) => Vacancy::AwaitsOperator,
            None => Vacancy::AwaitsFailover,
        })
    }

    fn stall_stops_writes(&self, file: FileId, group: GroupId, servers: &[Candidate]) -> bool {
        let Some((advice, status)) = self.own_advice(file).zip(self.cluster.group_status(group)) else { return false };
        let is_in_path = |server: &Candidate| status.quorum.is_none() && status.servers().any(|id| id == server.id);
        match advice.blocker {
            Blocker::NoLeader | Blocker::TooFewInSync(_) | Blocker::NoQuorum(_) => true,
            Blocker::BlockedReplica | Blocker::OnlyInLog => {
                servers.iter().any(|server| server.is_blocked() && is_in_path(server))
            }
            Blocker::MissingCopy
            | Blocker::SurplusCopy(_)
            | Blocker::Unreadable
            | Blocker::NoInstance
            | Blocker::Overloaded
            | Blocker::FailingCalls
            | Blocker::NoRedundancy => false,
        }
    }

    fn writability_of_peers(&self, file: FileId, group: GroupId) -> Writability {
        if self.has_lost_its_server(file, group) {
            let takeover_suffices = self.successor(file, group).is_some();
            return Writability {
                vacancy: Some(Vacancy::Destroyed),
                need: Some(WriteNeed::Operator),
                takeover_suffices,
            };
        }
        let need = if self.cluster.catalogue.members(group).len() == 1 {
            WriteNeed::OnlyServer
        } else {
            WriteNeed::EnoughServers
        };
        let need = (!self.has_write_quorum(group)).then_some(need);
        let need = need.or_else(|| self.lacks_own_server(file, group).then_some(WriteNeed::OwnServer));
        Writability { vacancy: None, need, takeover_suffices: false }
    }

    /// Whether every server in reach would pass a write on to one that it can't talk to.
    fn lacks_own_server(&self, file: FileId, group: GroupId) -> bool {
        let cluster = self.cluster;
        let inquiry = Inquiry { operation: None, file, is_write: true };
        let is_stuck = |server: ServerId| {
            let answers = |other: &ServerId| {
                cluster.servers.is_up(*other) && cluster.can_communicate(server.into(), (*other).into())
            };
            let wait = cluster.servers.instance(server, group).and_then(|one| one.wait(self.assessor.now, inquiry));
            matches!(wait, Some(Wait::Replies { missing, needed: 1, .. }) if !missing.iter().any(answers))
        };
        cluster.catalogue.members(group).iter().copied().filter(|server| cluster.is_reachable(*server)).all(is_stuck)
    }
}
