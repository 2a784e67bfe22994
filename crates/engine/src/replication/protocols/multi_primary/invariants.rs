//! The invariants of a site, which hold between any two inputs.

use super::MultiPrimary;

impl MultiPrimary {
    /// Panics if this server's state is inconsistent.
    pub(super) fn assert_invariants(&self) {
        assert!(!self.after_sync.has_due(), "deferred actions run once the disk is synced");
        let replica = &self.replica;
        assert_eq!(
            replica.log.vector().total(),
            replica.log.len() as u64,
            "the vector counts each update of the log once"
        );
        assert!([self.log_lengths[0], self.log_lengths[1], replica.log.len()].is_sorted(), "the log only grows");
        for update in replica.early.values() {
            assert!(!replica.log.vector().includes(&update.past), "an update is logged as soon as its whole past is");
            assert!(update.dot.origin != self.origin, "a site has the past of its own updates");
        }
    }
}
