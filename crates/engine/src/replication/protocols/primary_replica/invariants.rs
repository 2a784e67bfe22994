//! The invariants of a primary–replica server, which hold between any two inputs.

use super::PrimaryReplica;

/// A primary with more peers checks them at each tick, and not after each of their messages.
const ALWAYS_CHECKED_PEERS: usize = 32;

impl PrimaryReplica {
    /// Panics if this server's state is inconsistent.
    pub(super) fn assert_invariants(&self) {
        let last_index = self.store.last().index;
        assert!(self.synced_index <= last_index, "the synced index is within the log");
        assert!(self.copied_index <= last_index, "a full copy is never truncated");
        assert!(!self.after_sync.has_due(), "deferred actions run once the disk is synced");
        assert!(self.membership.epoch <= self.epoch, "a server knows the epoch of the membership that it follows");
        let Some(leadership) = &self.leadership else { return };
        let me = self.identity.server;
        assert!(self.membership.primary == Some(me), "a server leads only as the membership says");
        assert!(self.membership.epoch == self.epoch, "a primary leads in the epoch for which it was named");
        assert!(leadership.inherited_index <= last_index, "a primary never truncates its own log");
        let indices = || leadership.in_flight.iter().map(|in_flight| in_flight.update.position.index);
        assert!(indices().is_sorted_by(|one, next| one < next), "updates in flight are in log order");
        assert!(indices().all(|index| index <= last_index), "updates in flight are in the log");
        if leadership.peers.len() <= ALWAYS_CHECKED_PEERS {
            self.assert_peer_invariants();
        }
    }

    pub(super) fn assert_peer_invariants(&self) {
        let me = self.identity.server;
        let last_index = self.store.last().index;
        for (server, peer) in self.leadership.iter().flat_map(|leadership| &leadership.peers) {
            assert!(*server != me && self.membership.has(*server), "a primary's peers are the other members");
            assert!(peer.matched_index <= last_index, "no ack is beyond the primary's log");
            assert!(peer.counted_index <= last_index, "no counted ack is beyond the primary's log");
        }
    }
}
