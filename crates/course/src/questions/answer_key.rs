//! Determines the right answers to a question incrementally, one slice of a run at a time.

use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::exercise::attempt::{Attempt, Running};
use crate::exercise::question::{Question, Right};

/// Evaluates the questions of an exercise, one after another. It can be dropped at any time.
#[derive(Default)]
pub struct Deciding {
    /// The exercise's unmodified run, computed on first use.
    own: Option<Attempt>,
    /// The run in progress: the unmodified one, or the one that tests an answer.
    running: Option<Running>,
    /// Whether each answer checked so far is right, for the current question.
    right: Vec<bool>,
}

impl Deciding {
    /// Does one slice of work. Returns the right answers once they are known, and is then ready for the next question.
    ///
    /// # Errors
    /// If an answer's settings are invalid.
    pub fn step(&mut self, exercise: &Exercise, question: &Question) -> Result<Option<Right>, ExerciseError> {
        let Some(own) = &self.own else {
            self.own = self.run(|| Ok(Running::new(&exercise.scenario, exercise.seed, &[])))?;
            return Ok(None);
        };
        if let Some(moment) = &question.moment {
            return Ok(Some(Right::MomentQuestion(moment.found(own))));
        }
        let Some(answer) = question.answers.get(self.right.len()) else {
            return Ok(Some(Right::Answers(core::mem::take(&mut self.right))));
        };
        if answer.overrides.is_empty() && answer.commands.is_empty() {
            self.right.push(answer.holds(own));
            return Ok(None);
        }
        let varied = self.run(|| {
            let scenario = exercise.varied(&answer.overrides)?;
            Ok(Running::new(&scenario, exercise.seed, &answer.commands))
        })?;
        self.right.extend(varied.map(|attempt| answer.holds(&attempt)));
        Ok(None)
    }

    /// Advances the current run, starting one if needed. Returns it when it has finished.
    fn run(
        &mut self,
        begin: impl FnOnce() -> Result<Running, ExerciseError>,
    ) -> Result<Option<Attempt>, ExerciseError> {
        let mut running = self.running.take().map_or_else(begin, Ok)?;
        if running.step() {
            self.running = Some(running);
            return Ok(None);
        }
        Ok(Some(running.finish()))
    }
}

impl From<Attempt> for Deciding {
    /// Reuses the exercise's unmodified run.
    fn from(own: Attempt) -> Self {
        Self { own: Some(own), ..Self::default() }
    }
}

impl Question {
    /// The right answers in the exercise's variant. `own` is the exercise's unmodified run.
    ///
    /// # Errors
    /// If an answer's settings are invalid.
    pub fn right(&self, exercise: &Exercise, own: &Attempt) -> Result<Right, ExerciseError> {
        let mut answer_key = Deciding::from(own.clone());
        loop {
            if let Some(right) = answer_key.step(exercise, self)? {
                return Ok(right);
            }
        }
    }
}
