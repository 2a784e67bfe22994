//! What must hold at a server between any two inputs, whatever it was told.

use super::PrimaryReplica;

impl PrimaryReplica {
    /// Panics with a sentence if this server's state contradicts itself.
    pub(super) fn assert_agrees_with_itself(&self) {
        let last_index = self.store.last().index;
        assert!(self.synced_index <= last_index, "what is on disk is in the log");
        assert!(self.copied_index <= last_index, "what came by a full copy can't be cut off");
        assert!(!self.after_sync.has_due(), "what waited for the disk is done once that is synced");
        assert!(self.membership.epoch <= self.epoch, "a server knows the epoch of the membership that it follows");
        let Some(leadership) = &self.leadership else { return };
        let me = self.identity.server;
        assert!(self.membership.primary == Some(me), "a server leads only as the membership says");
        assert!(self.membership.epoch == self.epoch, "a primary leads in the epoch for which it was named");
        assert!(leadership.inherited_index <= last_index, "a primary cuts nothing off its own log");
        let indices = || leadership.under_way.iter().map(|under_way| under_way.update.position.index);
        assert!(indices().is_sorted_by(|one, next| one < next), "updates are under way in the order of the log");
        assert!(indices().all(|index| index <= last_index), "what is under way is in the log");
        for (server, peer) in &leadership.peers {
            assert!(*server != me && self.membership.has(*server), "a primary's peers are the other members");
            assert!(peer.matched_index <= last_index, "nobody acknowledges more than the primary has");
            assert!(peer.counted_index <= last_index, "nobody is counted on for more than the primary has");
        }
    }
}
