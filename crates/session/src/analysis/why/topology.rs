//! The way that updates take: from the primary to each replica, or from one server to the next.

use replicarium_engine::replication::Describe as _;
use replicarium_engine::sim::{EventId, GroupId, ServerId};
use replicarium_engine::world::{Event, EventKind};

use crate::session::Session;

/// The way that the updates of a group took at an event.
pub(super) enum Topology {
    /// From the primary to all others; it may be unknown.
    Star(Option<ServerId>),
    /// From each server to the next.
    Line(Vec<ServerId>),
}

impl Topology {
    /// The way at an event, as the group's protocol told it last.
    pub(super) fn at(session: &Session, group: GroupId, at: EventId) -> Self {
        let told = |event: &Event| match &event.kind {
            EventKind::Protocol { group: of, fact, .. } if *of == group => fact.order().map(<[ServerId]>::to_vec),
            _ => None,
        };
        let line = session.events().up_to(at).incidents().iter().rev().find_map(told);
        line.map_or_else(|| Self::Star(primary_before(session, group, at)), Self::Line)
    }

    /// Who sends a server the updates that it lacks.
    pub(super) fn sender(&self, server: ServerId) -> Option<ServerId> {
        match self {
            Self::Star(primary) => primary.filter(|primary| *primary != server),
            Self::Line(line) => match line.iter().position(|member| *member == server) {
                Some(place) => place.checked_sub(1).map(|before| line[before]),
                // Who has no place in it yet gets what it lacks from the last one.
                None => line.last().copied(),
            },
        }
    }

    /// To which of some servers the primary sends updates itself.
    pub(super) fn receivers(&self, primary: ServerId, servers: &[ServerId]) -> Vec<ServerId> {
        servers.iter().copied().filter(|server| self.sender(*server) == Some(primary)).collect()
    }

    /// Of whom a server hears which updates there are, and which of them are acknowledged.
    pub(super) fn neighbours(&self, server: ServerId) -> Vec<ServerId> {
        let after = match self {
            Self::Star(_) => None,
            Self::Line(line) => line.iter().skip_while(|member| **member != server).nth(1).copied(),
        };
        self.sender(server).into_iter().chain(after).collect()
    }
}

/// The last server before an event that was told to be primary of the group.
pub(super) fn primary_before(session: &Session, group: GroupId, before: EventId) -> Option<ServerId> {
    let named = |event: &Event| match event.kind {
        EventKind::BecamePrimary { server, group: of, .. } | EventKind::Promoted { server, group: of, .. }
            if of == group =>
        {
            Some(server)
        }
        _ => None,
    };
    session.events().before(before).incidents().iter().rev().find_map(named)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn updates_come_from_the_primary_or_from_the_server_before() {
        let [one, two, three, four] = [1, 2, 3, 4].map(ServerId);
        let line = Topology::Line(vec![two, one, three]);
        assert_eq!(
            [one, two, three, four].map(|server| line.sender(server)),
            [Some(two), None, Some(one), Some(three)]
        );
        assert_eq!(
            [one, two, three, four].map(|server| line.neighbours(server)),
            [vec![two, three], vec![one], vec![one], vec![three]]
        );
        let star = Topology::Star(Some(one));
        assert_eq!([one, two].map(|server| star.neighbours(server)), [vec![], vec![one]]);
    }
}
