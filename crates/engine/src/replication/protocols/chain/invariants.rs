//! The invariants of a chain member, which hold between any two inputs.

use super::Chain;

impl Chain {
    /// Panics if this server's state is inconsistent.
    pub(super) fn assert_invariants(&self) {
        let me = self.identity.server;
        let last_index = self.store.last().index;
        assert!(self.synced_index <= last_index, "the synced index is within the log");
        assert!(self.copied_index <= last_index, "a full copy is never truncated");
        assert!(self.settled_index <= self.synced_index, "settled updates are on this disk");
        assert!(!self.after_sync.has_due(), "deferred actions run once the disk is synced");
        assert!(self.membership.epoch <= self.epoch, "a server knows the epoch of the membership that it follows");
        let is_open = |index: u64| self.settled_index < index && index <= last_index;
        assert!(self.clients.keys().all(|index| is_open(*index)), "a client waits only for an unsettled update");
        assert!(self.queries.iter().all(|query| is_open(query.index)), "a read waits only for an unsettled update");
        let Some(head) = &self.head else { return };
        assert!(self.membership.primary == Some(me), "a server is the head only as the membership says");
        assert!(self.membership.epoch == self.epoch, "a head leads in the epoch for which it was named");
        assert!(self.route.head() == Some(me), "the head is first in its route");
        head.assert_consistent_with(&self.route, last_index);
    }
}
