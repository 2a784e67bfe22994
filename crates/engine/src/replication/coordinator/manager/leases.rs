//! Read leases: how long each server may serve reads as a primary without consulting anyone.
//!
//! The coordinator confirms heartbeats, and a primary serves reads only for `read_lease` after a confirmed one, by its
//! own clock. A new primary is appointed only once the old one has promised, or its lease has expired by the
//! coordinator's clock. The old one then gets no further lease. A slow clock breaks this, as the clock fault
//! demonstrates.

use litemap::LiteMap;

use crate::sim::{ServerId, Time};

/// A server's heartbeat, as a request for a lease.
#[derive(Clone, Copy, Debug)]
pub(in crate::replication::coordinator) struct LeaseRequest {
    pub server: ServerId,
    /// The time on the server's own clock.
    pub clock: Time,
    /// Whether no other node of the coordinator can lead at this moment.
    pub is_confirmed: bool,
    /// Whether the server has the latest memberships. If not, it may wrongly believe that it is still a primary.
    pub is_up_to_date: bool,
    /// Whether an unpublished decision replaces it as primary.
    pub is_replaced: bool,
}

/// The leases that the leader knows of.
#[derive(Clone, Debug)]
pub(super) struct Leases {
    until: LiteMap<ServerId, Time>,
    /// The latest possible expiry of a lease granted by an earlier leader.
    inherited_until: Time,
}

impl Leases {
    /// Assumes that each server holds a lease from an earlier leader until `inherited_until`.
    pub fn new(servers: impl Iterator<Item = ServerId>, inherited_until: Time) -> Self {
        Self { until: servers.map(|server| (server, inherited_until)).collect(), inherited_until }
    }

    pub fn grant(&mut self, server: ServerId, until: Time) {
        self.until.insert(server, until);
    }

    pub fn remove(&mut self, server: ServerId) {
        self.until.remove(&server);
    }

    /// Whether the server's lease has expired by this node's clock.
    pub fn is_over(&self, now: Time, server: ServerId) -> bool {
        self.until.get(&server).is_none_or(|until| now >= *until)
    }

    /// Whether all leases granted by earlier leaders have expired.
    pub fn are_inherited_over(&self, now: Time) -> bool {
        now >= self.inherited_until
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_from_an_earlier_leader_stays_valid() {
        let one = ServerId(1);
        let other = ServerId(3);
        let at = Time::from_millis;
        let mut leases = Leases::new([one].into_iter(), at(300));
        assert!(!leases.is_over(at(299), one) && !leases.are_inherited_over(at(299)));
        assert!(leases.is_over(at(300), one) && leases.are_inherited_over(at(300)));
        leases.grant(one, at(400));
        assert!(!leases.is_over(at(399), one) && leases.is_over(at(400), one));
        assert!(leases.is_over(Time::ZERO, other), "it never had one");
        leases.remove(one);
        assert!(leases.is_over(Time::ZERO, one));
    }
}
