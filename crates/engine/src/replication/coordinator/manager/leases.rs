//! Read leases: until when each server may answer reads as a primary without asking anybody.
//!
//! The coordinator confirms heartbeats, and a primary answers reads only for `read_lease` after a confirmed one, by its
//! own clock. A new primary is named only once the old one has promised, or its lease has ended by the coordinator's
//! clock. From then on the old one gets no further lease. A slow clock breaks this, which is what the clock fault is
//! for.

use std::collections::BTreeMap;

use crate::sim::{ServerId, Time};
use crate::sort::InsertAll as _;

/// A server's heartbeat, as a request for a lease.
#[derive(Clone, Copy, Debug)]
pub(in crate::replication::coordinator) struct LeaseRequest {
    pub server: ServerId,
    /// What the server's own clock showed.
    pub clock: Time,
    /// Whether no other node of the coordinator can lead at this moment.
    pub is_confirmed: bool,
    /// Whether the server follows what was last decided: one that doesn't may take itself for a primary still.
    pub is_up_to_date: bool,
    /// Whether another server was named in its place, though nobody has been told yet.
    pub is_replaced: bool,
}

/// The leases that run, as one leading node knows them.
#[derive(Clone, Debug)]
pub(super) struct Leases {
    until: BTreeMap<ServerId, Time>,
    /// Until when a lease may run that an earlier leader granted.
    inherited_until: Time,
}

impl Leases {
    /// Each of these servers may have a lease of an earlier leader until then.
    pub fn new(servers: impl Iterator<Item = ServerId>, inherited_until: Time) -> Self {
        Self { until: servers.map(|server| (server, inherited_until)).insert_all(), inherited_until }
    }

    /// Lets the server answer reads until then.
    pub fn grant(&mut self, server: ServerId, until: Time) {
        self.until.insert(server, until);
    }

    /// A server was taken out of the cluster.
    pub fn remove(&mut self, server: ServerId) {
        self.until.remove(&server);
    }

    /// Whether the server may not answer reads any more, by this node's clock.
    pub fn is_over(&self, now: Time, server: ServerId) -> bool {
        self.until.get(&server).is_none_or(|until| now >= *until)
    }

    /// Whether no lease runs any more that an earlier leader granted.
    pub fn are_inherited_over(&self, now: Time) -> bool {
        now >= self.inherited_until
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_of_an_earlier_leader_runs_on() {
        let (one, other, at) = (ServerId(1), ServerId(3), Time::from_millis);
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
