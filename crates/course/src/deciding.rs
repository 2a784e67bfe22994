//! Finds out which answers to a question are right, a slice of a run at a time.

use super::error::ExerciseError;
use super::question::{Question, Right};
use super::run::{Attempt, Running};
use super::task::Exercise;

/// What is known about the questions of an exercise. It can be asked about one question after the other, and can be
/// dropped at any time.
#[derive(Default)]
pub struct Deciding {
    /// The exercise's run with nothing set and nothing done, once a question needed it.
    own: Option<Attempt>,
    /// The run that is under way: that one, or one in which an answer is judged.
    running: Option<Running>,
    /// For each answer of the question at hand that was judged, whether it is right.
    right: Vec<bool>,
}

impl Deciding {
    /// Looks a little further; says what is right once that is known, and then begins with another question.
    ///
    /// # Errors
    /// If what an answer sets can't be set.
    pub fn step(&mut self, exercise: &Exercise, question: &Question) -> Result<Option<Right>, ExerciseError> {
        let Some(own) = &self.own else {
            self.own = self.run(|| Ok(Running::new(&exercise.scenario, exercise.seed, &[])))?;
            return Ok(None);
        };
        if let Some(moment) = &question.moment {
            return Ok(Some(Right::Moment(moment.found(own))));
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

    /// Goes on with the run that is under way, or begins one; returns it at its end.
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
    /// The exercise's run with nothing set and nothing done is there already.
    fn from(own: Attempt) -> Self {
        Self { own: Some(own), ..Self::default() }
    }
}

impl Question {
    /// What is right in the exercise's variant. `own` is the exercise's run with nothing set and nothing done.
    ///
    /// # Errors
    /// If what an answer sets can't be set.
    pub fn right(&self, exercise: &Exercise, own: &Attempt) -> Result<Right, ExerciseError> {
        let mut deciding = Deciding::from(own.clone());
        loop {
            if let Some(right) = deciding.step(exercise, self)? {
                return Ok(right);
            }
        }
    }
}
