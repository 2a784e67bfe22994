//! Turns a streak into submissions, and grades them.

use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::grading::grade::{Grade, Grading};
use crate::grading::secret::Secret;
use crate::questions::guessing::GUESSES;
use crate::questions::streak::Streak;
use crate::submission::{Provenance, Submission};

impl Streak {
    /// Records the grade of a try, if it is the last one that counted.
    pub fn judge(&mut self, exercise: &Exercise, submission: &Submission, is_right: bool) {
        if self.ends_with(exercise, submission) {
            self.right = is_right;
        }
    }

    pub(crate) fn ends_with(&self, exercise: &Exercise, submission: &Submission) -> bool {
        self.last(exercise).is_some_and(|last| (last.seed, &last.answers) == (submission.seed, &submission.answers))
    }

    /// The last try that counted.
    #[must_use]
    pub fn last(&self, exercise: &Exercise) -> Option<Submission> {
        self.submissions(exercise).pop()
    }

    /// Its tries, oldest first. Empty if the sequence is too short for them.
    fn submissions(&self, exercise: &Exercise) -> Vec<Submission> {
        let seeds = exercise.sequence(self.first_seed, self.varied).skip(self.start.0 as usize);
        let tries = self.answers.iter().zip(seeds);
        let tries: Vec<Submission> = tries
            .map(|(answers, seed)| Submission { seed, answers: answers.clone(), ..Submission::new(exercise) })
            .collect();
        if tries.len() == self.answers.len() { tries } else { Vec::new() }
    }

    /// What a submission says about its tries, if it is [the last one that counted](Self::last).
    #[must_use]
    pub fn provenance(&self) -> Provenance {
        let streak = Self { tries: 0, right: false, carried: 0, ..self.clone() };
        Provenance { tries: Some(self.tries), streak: Some(streak), ..Provenance::default() }
    }
}

impl Provenance {
    /// Whether no miss and no practice came before this submission and its streak. `None` if it doesn't record its
    /// tries.
    #[must_use]
    pub fn is_first_try(&self) -> Option<bool> {
        let (start, length) = self.streak.as_ref().map_or((0, 1), |streak| (streak.start.0, streak.answered()));
        self.tries.map(|tries| start == 0 && tries <= length)
    }
}

impl Grade {
    /// Withholds all points, unless `length` variants in a row are enough. Points for a part of a streak or of a
    /// variant could be guessed.
    pub fn require_streak(&mut self, length: u32, needed: u32) {
        if length >= needed {
            return;
        }
        (self.score, self.passed) = (0, false);
        for criterion in &mut self.criteria {
            criterion.score = 0;
        }
        self.notes.push(format!("{length} of {needed} variants right in a row. The points count once all are."));
    }

    /// Checks the streak of the submission that got this grade, by grading its earlier variants too. A submission from
    /// a release that recorded no tries keeps its grade.
    ///
    /// # Errors
    /// If the streak doesn't lead to the submission, or as [`Submission::check_release`].
    pub fn check_streak(&mut self, exercise: &Exercise, submission: &Submission) -> Result<(), ExerciseError> {
        submission.check_release(exercise)?;
        let provenance = &submission.provenance;
        let mut earlier = Vec::new();
        if let Some(streak) = &provenance.streak {
            if streak.answered() > GUESSES || !streak.ends_with(exercise, submission) {
                let message = "its streak doesn't end with its own seed and answers; save it again".to_owned();
                return Err(ExerciseError::Foreign { file: "the submission".to_owned(), message });
            }
            earlier = streak.submissions(exercise);
            earlier.pop();
        } else if provenance.tries.is_none() && submission.predates_tries() {
            return Ok(());
        }
        let Some(needed) = exercise.streak() else { return Ok(()) };
        let counts = !provenance.is_revealed && (provenance.streak.is_some() || provenance.tries == Some(1));
        let mut length = u32::from(self.passed && counts);
        while let Some(before) = earlier.pop()
            && (1..needed).contains(&length)
        {
            if !exercise.check_try(&before)?.passed {
                break;
            }
            length += 1;
        }
        self.require_streak(length, needed);
        Ok(())
    }
}

/// Grades a submission together with its streak, also under the secret seeds. `exercise` may be in any variant.
///
/// # Errors
/// As [`Grading::new`] and [`Grade::check_streak`].
pub fn grade(exercise: &Exercise, submission: &Submission, secret: &Secret) -> Result<Grade, ExerciseError> {
    let mut graded = Grading::new(exercise, submission, secret)?.complete()?;
    graded.check_streak(exercise, submission)?;
    Ok(graded)
}
