//! The cluster of an exercise under other settings.

use std::sync::Arc;

use replicarium_scenario::{Override, Scenario};

use super::error::ExerciseError;
use super::task::Exercise;

impl Exercise {
    /// Its cluster with other settings over it.
    ///
    /// # Errors
    /// If they can't be set.
    pub fn varied(&self, overrides: &[Override]) -> Result<Arc<Scenario>, ExerciseError> {
        set(&self.file, &self.scenario, overrides).map(Arc::new)
    }
}

/// A scenario with more settings over those that it has already.
pub(super) fn set(file: &str, scenario: &Scenario, overrides: &[Override]) -> Result<Scenario, ExerciseError> {
    let all: Vec<Override> = scenario.overrides.iter().chain(overrides).cloned().collect();
    let scenario = Scenario::parse_with(&scenario.file_name(), &scenario.source, &all);
    scenario.map_err(|error| ExerciseError::Scenario { file: file.to_owned(), error })
}
