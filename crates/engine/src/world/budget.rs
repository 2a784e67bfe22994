//! How many bytes of contents may still be made in a run: all of them stay in the memory, since saved worlds keep them.

use crate::sim::Time;

/// The most bytes of all contents that are made in a run, by commands, workloads and rot: 256 MiB.
pub const CONTENTS_LIMIT_BYTES: u64 = 256 * 1024 * 1024;

/// The bytes of all contents that were made, by commands, workloads and rot.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ContentBudget {
    made_bytes: u64,
    ran_out_at: Option<Time>,
}

impl ContentBudget {
    /// Counts a content that is about to be made; says whether there is room for it.
    pub fn spend(&mut self, size_bytes: u64) -> bool {
        let made = self.made_bytes.saturating_add(size_bytes);
        let has_room = made <= CONTENTS_LIMIT_BYTES;
        if has_room {
            self.made_bytes = made;
        }
        has_room
    }

    /// Something that should have been written could not be.
    pub fn run_out(&mut self, now: Time) {
        self.ran_out_at.get_or_insert(now);
    }

    /// When that was so first; none if there was room always.
    pub fn ran_out_at(&self) -> Option<Time> {
        self.ran_out_at
    }
}
