//! The identity of what a result was computed from.

use std::sync::Arc;

use replicarium_scenario::{Scenario, TimedCommand};

use super::Session;

/// Everything that has shaped a run so far, apart from the passing of time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunInput {
    scenario: Arc<Scenario>,
    seed: u64,
    commands: Vec<TimedCommand>,
}

impl Session {
    /// A result is outdated once this differs from what it was when the result was computed.
    #[doc(hidden)]
    #[must_use]
    pub fn input(&self) -> RunInput {
        RunInput { scenario: Arc::clone(self.scenario()), seed: self.seed(), commands: self.command_history() }
    }
}
