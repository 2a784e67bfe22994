//! What must hold at a server between any two inputs, whatever it was told.

use super::Chain;

impl Chain {
    /// Panics with a sentence if this server's state contradicts itself.
    pub(super) fn assert_agrees_with_itself(&self) {
        let (me, last_index) = (self.identity.server, self.store.last().index);
        assert!(self.synced_index <= last_index, "what is on disk is in the log");
        assert!(self.copied_index <= last_index, "what came by a full copy can't be cut off");
        assert!(self.settled_index <= self.synced_index, "what all members have on disk is on this one, too");
        assert!(!self.after_sync.has_due(), "what waited for the disk is done once that is synced");
        assert!(self.membership.epoch <= self.epoch, "a server knows the epoch of the membership that it follows");
        let is_open = |index: u64| self.settled_index < index && index <= last_index;
        assert!(self.clients.keys().all(|index| is_open(*index)), "a client waits only for what is not settled");
        assert!(self.queries.iter().all(|query| is_open(query.index)), "a read waits only for what is not settled");
        let Some(head) = &self.head else { return };
        assert!(self.membership.primary == Some(me), "a server is the head only as the membership says");
        assert!(self.membership.epoch == self.epoch, "a head leads in the epoch for which it was named");
        assert!(self.route.head() == Some(me), "the head stands first in the chain that it has made");
        head.assert_agrees_with(&self.route, last_index);
    }
}
