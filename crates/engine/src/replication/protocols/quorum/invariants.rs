//! The invariants of a member of a quorum group, which hold between any two inputs.

use super::Quorum;

impl Quorum {
    /// Panics if this server's state is inconsistent.
    pub(super) fn assert_invariants(&self) {
        assert!(!self.after_sync.has_due(), "deferred actions run once the disk is synced");
        assert_eq!(
            self.unsynced.is_empty(),
            self.after_sync.is_synced(),
            "every unsynced record is counted for its file"
        );
        for (request, coordination) in &self.coordinations {
            assert!(*request <= self.last_request, "a request id is never used before it is drawn");
            coordination.assert_invariants();
        }
    }
}
