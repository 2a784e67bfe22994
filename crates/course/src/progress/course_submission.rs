//! A student's answers to a whole course, read from the progress that the page saves.

use std::collections::BTreeMap;

use replicarium_scenario::{ScenarioError, ScenarioPlace};

use super::{GradedTry, Learner, Standing, StoredProgress};
use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::submission::{NAME_LIMIT_CHARACTERS, Submission};

/// The answers in a progress file. The scores in that file only say which answer to grade first.
#[derive(Clone, Debug)]
pub struct CourseSubmission {
    name: Option<String>,
    student: Option<String>,
    answered: BTreeMap<String, Standing>,
    solved_without_answer: Vec<String>,
}

impl CourseSubmission {
    /// Reads a progress file.
    ///
    /// # Errors
    /// If it is not valid TOML, or has an invalid field.
    pub fn read(file: &str, source: &str) -> Result<Self, ExerciseError> {
        let progress = StoredProgress::read(file, source)?.progress;
        let student = progress.student().map(str::to_owned);
        let learner = Learner::new(None, student.clone());
        let name = progress.name(&learner).map(str::to_owned);
        if name.as_ref().is_some_and(|name| name.chars().count() > NAME_LIMIT_CHARACTERS) {
            let message = format!("expected at most {NAME_LIMIT_CHARACTERS} characters");
            let (file, field) = (file.to_owned(), "name".to_owned());
            return Err(ScenarioError { file, place: ScenarioPlace::Whole, field, message }.into());
        }
        let mut read = Self { name, student, answered: BTreeMap::new(), solved_without_answer: Vec::new() };
        for id in progress.ids() {
            let standing = progress.standing(&learner, id);
            if standing.best().is_some() {
                read.answered.insert(id.to_owned(), standing);
            } else if standing.is_done() {
                read.solved_without_answer.push(id.to_owned());
            }
        }
        Ok(read)
    }

    /// The student's name, if one was typed.
    #[must_use]
    pub fn name(&self) -> Option<&str> {
        self.name.as_deref()
    }

    /// The student ID, if one was typed for an assignment.
    #[must_use]
    pub fn student(&self) -> Option<&str> {
        self.student.as_deref()
    }

    /// The seed of the first variant behind an answer, which an assignment must have given. `None` for code.
    #[must_use]
    pub fn first_seed(&self, id: &str) -> Option<u64> {
        self.answered.get(id)?.best()?.first_seed()
    }

    /// The short names of the exercises that it answers.
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.answered.keys().map(String::as_str)
    }

    /// The short names of the exercises that it calls solved, although it has no answer that could be graded.
    #[must_use]
    pub fn solved_without_answer(&self) -> &[String] {
        &self.solved_without_answer
    }

    /// The revision of an exercise that the student's best answer was given to.
    #[must_use]
    pub fn revision(&self, id: &str) -> Option<u32> {
        self.answered.get(id)?.best()?.revision()
    }

    /// Its best submission to an exercise. Pass the [revision](Self::revision) that the student had.
    ///
    /// # Errors
    /// If it has no answer to the exercise, or a damaged one.
    pub fn submission(&self, file: &str, exercise: &Exercise) -> Result<Submission, ExerciseError> {
        self.submissions(file, &exercise.id, &|_| exercise).next().unwrap_or_else(|| {
            let others = self.ids().take(3).collect::<Vec<_>>().join(", ");
            let found = if others.is_empty() { String::new() } else { format!(", although the file answers {others}") };
            let message =
                format!("the answer to {} is missing{found}; open the exercise, and save the file again", exercise.id);
            Err(ExerciseError::Foreign { file: file.to_owned(), message })
        })
    }

    /// All its submissions to an exercise that can count, best first. There are several if the student answered more
    /// than one revision, for example. `revision` finds the exercise in the revision that an answer names.
    pub fn submissions<'a>(
        &'a self,
        file: &'a str,
        id: &str,
        revision: &'a dyn Fn(Option<u32>) -> &'a Exercise,
    ) -> impl Iterator<Item = Result<Submission, ExerciseError>> + use<'a> {
        self.answered.get(id).into_iter().flat_map(move |standing| {
            let submission = move |one: &GradedTry| standing.submission(file, one, Some(revision(one.revision())));
            standing.answers().map(submission)
        })
    }
}
