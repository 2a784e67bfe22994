//! The invariants of a server that runs the user's code, which hold between any two inputs.

use super::{ACTIONS_PER_SECOND_LIMIT, Script};

impl Script {
    /// Panics if this server's state is inconsistent.
    pub(super) fn assert_invariants(&self) {
        assert!(!self.after_sync.has_due(), "deferred actions run once the disk is synced");
        assert!(self.actions.1 <= ACTIONS_PER_SECOND_LIMIT || self.has_failed, "a server in a loop is stopped");
        let unused = self.last_timer + 1..;
        let is_fresh =
            self.timers.range(unused.clone()).next().is_none() && self.own_messages.range(unused).next().is_none();
        assert!(is_fresh, "a timer's number is never used twice");
        assert!(self.disk.is_none() || self.random.is_none(), "`onStart` gets the disk when the server starts");
    }
}
