//! The invariants of a member of an erasure-coded group, which hold between any two inputs.

use super::Erasure;

impl Erasure {
    /// Panics if this server's state is inconsistent.
    pub(super) fn assert_invariants(&self) {
        assert!(!self.after_sync.has_due(), "deferred actions run once the disk is synced");
        assert_eq!(
            self.unsynced.is_empty(),
            self.after_sync.is_synced(),
            "every unsynced record is counted for its file"
        );
        assert!(self.local.is_empty(), "a message to itself is handled before the next input");
        assert!(
            self.reads.keys().all(|request| *request <= self.last_request),
            "a request id is never used before it is drawn"
        );
        self.assert_writes_in_order();
    }
}
