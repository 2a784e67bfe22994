//! The cluster of an exercise under other settings.

use std::sync::Arc;

use replicarium_scenario::{Override, Scenario};

use crate::error::ExerciseError;
use crate::exercise::Exercise;

impl Exercise {
    /// The exercise's scenario with these overrides applied.
    ///
    /// # Errors
    /// If an override is invalid.
    pub fn varied(&self, overrides: &[Override]) -> Result<Arc<Scenario>, ExerciseError> {
        set(&self.file, &self.scenario, overrides).map(Arc::new)
    }
}

/// Applies more overrides on top of a scenario's own.
pub(crate) fn set(file: &str, scenario: &Scenario, overrides: &[Override]) -> Result<Scenario, ExerciseError> {
    let all: Vec<Override> = scenario.overrides.iter().chain(overrides).cloned().collect();
    let scenario = Scenario::parse_with(&scenario.file_name(), &scenario.source, &all);
    scenario.map_err(|error| ExerciseError::Scenario { file: file.to_owned(), error })
}
