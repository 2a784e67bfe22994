//! The roles by which a schedule names servers.

use replicarium_engine::sim::ServerId;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// The server that became leader last, or the first member if there is none. The user's own code names no leader, so
    /// there it is the server that last served a client.
    Leader,
    /// The leader before that.
    FormerLeader,
    /// One of the other members, counted from 0 and cyclically.
    Follower(usize),
    /// A member, counted from 0 and cyclically.
    Member(usize),
    /// The server at which the last moment happened.
    Subject,
    /// The server that the last fault hit.
    Victim,
}

/// Which server has which role.
#[derive(Clone, Debug)]
pub(super) struct Roles {
    /// A server that the schedule has added comes first.
    pub members: Vec<ServerId>,
    pub leader: Option<ServerId>,
    pub former_leader: Option<ServerId>,
    pub subject: Option<ServerId>,
    pub victim: Option<ServerId>,
}

impl Roles {
    pub(super) fn new(members: Vec<ServerId>, leader: Option<ServerId>) -> Self {
        Self { members, leader, former_leader: None, subject: None, victim: None }
    }

    pub(super) fn server(&self, role: Role) -> Option<ServerId> {
        let leader = self.leader.or(self.members.first().copied());
        match role {
            Role::Leader => leader,
            Role::FormerLeader => self.former_leader,
            Role::Follower(number) => self.other_than(leader?, number),
            Role::Member(number) => self.members.get(number.checked_rem(self.members.len())?).copied(),
            Role::Subject => self.subject.or(leader),
            Role::Victim => self.victim,
        }
    }

    /// One of the members except `server`, counted from 0 and cyclically.
    pub(super) fn other_than(&self, server: ServerId, number: usize) -> Option<ServerId> {
        let mut others = self.members.iter().copied().filter(|member| *member != server);
        others.nth(number.checked_rem(others.clone().count())?)
    }

    pub(super) fn on_new_leader(&mut self, server: Option<ServerId>) {
        if server != self.leader {
            self.former_leader = core::mem::replace(&mut self.leader, server);
        }
    }
}
