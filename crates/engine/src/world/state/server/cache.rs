//! The writes that count as on disk although they are not synced yet.

use super::Server;
use crate::sim::GroupId;

/// Whether a server has such writes.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Cache {
    is_dirty: bool,
    /// Whether some of them are still in the process.
    is_buffered: bool,
    /// How often it was emptied. A flush that was planned before that is void.
    generation: u64,
}

impl Server {
    /// The generation of its cache, if there are writes in it.
    pub fn dirty_cache(&self) -> Option<u64> {
        self.cache.is_dirty.then_some(self.cache.generation)
    }

    /// Applies all records that were written, without a sync. Returns their groups.
    pub fn apply_written(&mut self, is_cached: bool) -> Vec<GroupId> {
        let mut groups: Vec<GroupId> = self.unsynced.drain(..).collect();
        for group in &groups {
            match self.instances.get_mut(*group) {
                Some(instance) if is_cached => instance.cache_one(),
                Some(instance) => instance.sync_one(),
                None => {}
            }
        }
        self.cache.is_dirty |= is_cached && !groups.is_empty();
        groups.sort_unstable();
        groups.dedup();
        groups
    }

    /// The cached writes are flushed to the device, or else lost. Returns whether there were any.
    pub fn empty_cache(&mut self, is_flushed: bool) -> bool {
        if !self.cache.is_dirty {
            return false;
        }
        self.cache = Cache { is_dirty: false, is_buffered: false, generation: self.cache.generation + 1 };
        self.disk.crash();
        self.instances.change_all(|instance| instance.empty_cache(is_flushed));
        true
    }

    /// Returns whether the process had no buffered writes before.
    pub fn begin_buffering(&mut self) -> bool {
        !core::mem::replace(&mut self.cache.is_buffered, true)
    }

    /// The writes in the process go to the page cache, or else are lost. Returns whether there were any.
    pub fn empty_buffer(&mut self, is_written_out: bool) -> bool {
        self.instances.change_all(|instance| instance.empty_buffer(is_written_out));
        core::mem::take(&mut self.cache.is_buffered)
    }

    /// Makes sure that the next sync has something to wait for. A crash of the process resets the disk's queue.
    pub fn queue_cache(&mut self) {
        self.disk.on_written(0);
    }
}
