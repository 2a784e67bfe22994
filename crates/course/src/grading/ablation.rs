//! Why a design passes: each changed setting is taken back in turn, and the rest is graded again.

use crate::exercise::Exercise;
use crate::grading::grade::{CriterionGrade, Grading};
use crate::grading::secret::Secret;
use crate::submission::Submission;

/// What one changed setting contributes to a design that passes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contribution {
    /// The setting's key.
    pub key: String,
    /// The first criterion that the design misses with the setting's original value. `None` if it still passes.
    pub missed: Option<CriterionGrade>,
}

/// Finds each setting's [`Contribution`] incrementally. It can be dropped at any time.
pub struct Ablation {
    exercise: Exercise,
    submission: Submission,
    /// How many of the settings have been tried.
    done: usize,
    grading: Option<Grading>,
    found: Vec<Contribution>,
}

impl Ablation {
    /// Starts with a submission that passes.
    #[must_use]
    pub fn new(exercise: &Exercise, submission: &Submission) -> Self {
        Self { exercise: exercise.clone(), submission: submission.clone(), done: 0, grading: None, found: Vec::new() }
    }

    /// Does one slice of work. Returns whether there is more to do.
    pub fn step(&mut self) -> bool {
        let Some(setting) = self.submission.overrides.get(self.done) else { return false };
        let begin = || {
            let mut without = self.submission.clone();
            without.overrides.remove(self.done);
            Grading::new(&self.exercise, &without, &Secret::default()).ok().filter(|grading| !grading.is_refused())
        };
        // A setting that the others can't run without has no rerun.
        if let Some(mut grading) = self.grading.take().or_else(begin)
            && let Ok(progress) = grading.step()
        {
            let missed = grading.first_missed().cloned();
            if missed.is_none() && progress.is_some() {
                self.grading = Some(grading);
                return true;
            }
            self.found.push(Contribution { key: setting.key.clone(), missed });
        }
        self.done += 1;
        true
    }

    /// The contributions so far, in the order of the submission's settings.
    #[must_use]
    pub fn found(&self) -> &[Contribution] {
        &self.found
    }

    /// Whether every setting has been tried.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.done == self.submission.overrides.len()
    }
}
