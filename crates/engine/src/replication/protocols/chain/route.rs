//! The order of a chain.

use crate::sim::ServerId;

/// A member of a chain and the disk that the coordinator knows it by. A new disk has no record of earlier promises.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Link {
    /// The server.
    pub server: ServerId,
    /// The number of its disk.
    pub disk: u32,
}

/// The path that updates take. The head builds it and sends it with each update, so all members use the same one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Route {
    /// Increases with each route of an epoch. 0 means no route.
    pub number: u64,
    /// The members from the head to the tail. An update is acknowledged when the last one has it on disk.
    pub links: Vec<Link>,
    /// A server that receives updates from the last member, but whose acks are not awaited yet.
    pub learner: Option<ServerId>,
    /// The last in-sync member, which serves reads. An entering server may be behind it.
    pub reader: Option<ServerId>,
}

impl Route {
    fn place(&self, server: ServerId) -> Option<usize> {
        self.links.iter().position(|link| link.server == server)
    }

    /// The server's link, if it is a member of the chain.
    #[must_use]
    pub fn link(&self, server: ServerId) -> Option<Link> {
        self.place(server).map(|place| self.links[place])
    }

    /// The first member.
    #[must_use]
    pub fn head(&self) -> Option<ServerId> {
        self.links.first().map(|link| link.server)
    }

    /// The last member.
    #[must_use]
    pub fn last(&self) -> Option<ServerId> {
        self.links.last().map(|link| link.server)
    }

    /// Whether the server has every acknowledged update, that is, it is the reader or comes before it.
    #[must_use]
    pub fn has_all(&self, server: ServerId) -> bool {
        let reader = self.reader.and_then(|reader| self.place(reader));
        self.place(server).is_some_and(|place| Some(place) <= reader)
    }

    /// The member's successor: the next member or, after the last one, the learner.
    #[must_use]
    pub fn after(&self, server: ServerId) -> Option<ServerId> {
        let next = self.links.get(self.place(server)? + 1).map(|link| link.server);
        next.or(self.learner)
    }

    /// The predecessor of a member or of the learner.
    #[must_use]
    pub fn before(&self, server: ServerId) -> Option<ServerId> {
        match self.place(server) {
            Some(place) => place.checked_sub(1).map(|before| self.links[before].server),
            None if self.learner == Some(server) => self.last(),
            None => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_route_leads_from_the_head_to_the_tail_and_on_to_the_learner() {
        let [one, two, three, four] = [1, 2, 3, 4].map(ServerId);
        let links = [two, one, three].map(|server| Link { server, disk: 1 }).to_vec();
        let route = Route { number: 1, links, learner: Some(four), reader: Some(one) };
        assert_eq!((route.head(), route.last()), (Some(two), Some(three)));
        assert_eq!(
            [two, one, three, four].map(|server| route.after(server)),
            [Some(one), Some(three), Some(four), None]
        );
        assert_eq!(
            [two, one, three, four].map(|server| route.before(server)),
            [None, Some(two), Some(one), Some(three)]
        );
        assert_eq!(route.before(ServerId(9)), None);
        assert_eq!([two, one, three, four].map(|server| route.has_all(server)), [true, true, false, false]);
    }
}
