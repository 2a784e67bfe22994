//! An LRU cache of unpacked blocks. A reader of one event usually reads its neighbours too.

use std::sync::{Arc, Mutex, PoisonError};

use replicarium_engine::world::Event;

use super::block::PackedEvents;

const CAPACITY: usize = 8;

/// A block's index and its events.
type UnpackedBlock = (usize, Arc<Vec<Event>>);

/// The most recently used block is last.
#[derive(Default)]
pub(super) struct Cache {
    unpacked: Mutex<Vec<UnpackedBlock>>,
    /// The number of cache misses.
    #[cfg(test)]
    pub count: core::sync::atomic::AtomicUsize,
}

impl Clone for Cache {
    /// A clone starts empty, since it will read other blocks.
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl Cache {
    pub fn get_or_unpack(&self, block_index: usize, packed: &PackedEvents) -> Arc<Vec<Event>> {
        let mut unpacked = self.unpacked.lock().unwrap_or_else(PoisonError::into_inner);
        let found = unpacked.iter().position(|(at, _)| *at == block_index).map(|index| unpacked.remove(index).1);
        #[cfg(test)]
        self.count.fetch_add(usize::from(found.is_none()), core::sync::atomic::Ordering::Relaxed);
        let events = found.unwrap_or_else(|| Arc::new(packed.unpack()));
        if unpacked.len() >= CAPACITY {
            unpacked.remove(0);
        }
        unpacked.push((block_index, Arc::clone(&events)));
        events
    }

    /// Evicts the blocks from this index on.
    pub fn forget_from(&mut self, block_index: usize) {
        self.unpacked.get_mut().unwrap_or_else(PoisonError::into_inner).retain(|(at, _)| *at < block_index);
    }
}
