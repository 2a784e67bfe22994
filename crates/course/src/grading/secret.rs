//! A teacher's secret seeds. An attempt that was tuned to the public seeds fails under them.

use replicarium_engine::notation::Natural;
use replicarium_scenario::embedding::{Document, Problem};
use serde::Deserialize;

use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::limits::SEEDS_LIMIT;

/// Seeds that the page doesn't know.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Secret {
    /// The seeds. They are added to the range of each criterion that has one.
    pub seeds: Vec<u64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
struct SecretForm {
    seeds: Vec<Natural>,
}

impl Secret {
    /// Parses a file of secret seeds: `seeds = [71, 2026, 9]`.
    ///
    /// # Errors
    /// If it has no seeds, too many, or any other field.
    pub fn read(file: &str, source: &str) -> Result<Self, ExerciseError> {
        let document = Document::parse(file, source, &[], &[])?;
        let form: SecretForm = document.read()?;
        let seeds: Vec<u64> = form.seeds.iter().map(|seed| u64::from(seed.0)).collect();
        if seeds.is_empty() || seeds.len() as u64 > SEEDS_LIMIT {
            let message = format!("expected 1 to {SEEDS_LIMIT} seeds, not {}", seeds.len());
            return Err(document.locate(Problem::new("seeds", message)).into());
        }
        Ok(Self { seeds })
    }

    /// Why these seeds have no effect on an exercise's grading, if they have none.
    #[must_use]
    pub fn why_unused(&self, exercise: &Exercise) -> Option<&'static str> {
        let mut ranges = exercise.criteria.iter().filter_map(|criterion| criterion.seeds).peekable();
        if ranges.peek().is_none() {
            return Some("no criterion of this exercise has `seeds`");
        }
        let is_public = ranges.all(|range| self.seeds.iter().all(|seed| (range.from..=range.to).contains(seed)));
        is_public.then_some("the exercise already uses all of these seeds")
    }
}
