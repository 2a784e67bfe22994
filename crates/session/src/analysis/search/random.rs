//! The random choices of one schedule.

use replicarium_engine::sim::{Purpose, Stream, Streams};

/// Separates the schedules' streams from those of chaos.
const STREAM_OWNER: u64 = u64::MAX;

pub(super) struct Random(pub Stream);

impl Random {
    pub fn new(seed: u64, number: u64) -> Self {
        Self(Streams::new(seed).stream(Purpose::Chaos, (STREAM_OWNER, number)))
    }

    /// 0 if the bound is.
    pub fn below(&mut self, bound: usize) -> usize {
        usize::try_from(self.0.below(bound.max(1) as u64)).unwrap_or(0)
    }

    pub fn percent(&mut self, chance: usize) -> bool {
        self.below(100) < chance
    }

    pub fn pick<T: Clone>(&mut self, options: &[T]) -> T {
        options[self.below(options.len())].clone()
    }
}
