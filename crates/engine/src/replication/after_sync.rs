//! Actions that a server defers until its earlier writes are on disk.

use std::collections::VecDeque;

/// A queue of actions, each deferred until the records written before it are on disk.
#[derive(Clone, Debug)]
pub struct AfterSync<Then> {
    written_count: u64,
    synced_count: u64,
    put_off: VecDeque<(u64, Then)>,
}

impl<Then> AfterSync<Then> {
    /// A server has written a record.
    pub fn on_written(&mut self) {
        self.written_count += 1;
    }

    /// The first `synced_count` records since the server's start are on disk.
    pub fn on_synced(&mut self, synced_count: u64) {
        debug_assert!(synced_count <= self.written_count, "nothing is synced that was not written");
        self.synced_count = synced_count;
    }

    /// Whether there is nothing to wait for.
    #[must_use]
    pub fn is_synced(&self) -> bool {
        self.written_count == self.synced_count
    }

    /// Defers an action until everything written so far is on disk.
    pub fn put_off(&mut self, then: Then) {
        // A server has a queue for each of up to a thousand groups, and most hold one action at a time.
        if self.put_off.capacity() == 0 {
            self.put_off.reserve_exact(1);
        }
        self.put_off.push_back((self.written_count, then));
    }

    /// Whether a deferred action is ready to run.
    #[must_use]
    pub fn has_due(&self) -> bool {
        self.put_off.front().is_some_and(|(count, _)| *count <= self.synced_count)
    }

    /// Removes and returns the next action that is ready to run.
    pub fn next_due(&mut self) -> Option<Then> {
        if self.has_due() { self.put_off.pop_front().map(|(_, then)| then) } else { None }
    }
}

impl<Then> Default for AfterSync<Then> {
    /// The server has just started.
    fn default() -> Self {
        Self { written_count: 0, synced_count: 0, put_off: VecDeque::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deferred_action_waits_only_for_earlier_writes() {
        let mut after_sync = AfterSync::default();
        assert!(after_sync.is_synced());
        for then in ["first", "second"] {
            after_sync.on_written();
            after_sync.put_off(then);
        }
        assert_eq!((after_sync.is_synced(), after_sync.next_due()), (false, None));
        after_sync.on_synced(1);
        assert_eq!([after_sync.next_due(), after_sync.next_due()], [Some("first"), None]);
        after_sync.on_synced(2);
        assert_eq!((after_sync.is_synced(), after_sync.next_due()), (true, Some("second")));
    }
}
