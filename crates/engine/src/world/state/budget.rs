//! Limits the total size of the contents created in a run. They all stay in memory, because saved worlds keep them.

use crate::sim::Time;
use crate::world::command::error::CONTENTS_LIMIT_BYTES;

/// The total size of the contents created so far.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ContentBudget {
    made_bytes: u64,
    ran_out_at: Option<Time>,
}

impl ContentBudget {
    /// Charges a new content to the budget. Returns whether it fits.
    pub fn spend(&mut self, size_bytes: u64) -> bool {
        let made = self.made_bytes.saturating_add(size_bytes);
        let has_room = made <= CONTENTS_LIMIT_BYTES;
        if has_room {
            self.made_bytes = made;
        }
        has_room
    }

    /// Records that a write was skipped.
    pub fn run_out(&mut self, now: Time) {
        self.ran_out_at.get_or_insert(now);
    }

    /// When the first write was skipped, if any was.
    pub fn ran_out_at(&self) -> Option<Time> {
        self.ran_out_at
    }
}
