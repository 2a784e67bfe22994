//! A student's answers to a whole course, read from the progress that the page saves.

use std::collections::BTreeMap;

use replicarium_engine::notation::Whole;
use replicarium_scenario::embedding::{Document, Problem};
use serde::Deserialize;

use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::questions::streak::Streak;
use crate::submission::{NAME_LIMIT_CHARACTERS, Provenance, Submission};

/// The answers in a progress file. The scores in that file are never read.
#[derive(Clone, Debug, Deserialize)]
pub struct CourseSubmission {
    #[expect(dead_code, reason = "deserializing validates it")]
    progress: Whole<u32, 1, 1>,
    name: Option<String>,
    student: Option<String>,
    #[serde(default, rename = "exercise")]
    records: BTreeMap<String, Record>,
    #[serde(skip)]
    solved_without_answer: Vec<String>,
}

/// The progress in one exercise, which `crates/lab/src/course/progress.rs` writes.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Record {
    seed: u64,
    revision: Option<u32>,
    step: String,
    done: bool,
    graded: bool,
    tries: u32,
    streak: Option<Streak>,
    answers: BTreeMap<String, String>,
    attempt: String,
    best: Option<Best>,
}

#[derive(Clone, Debug, Deserialize)]
struct Best {
    submission: String,
}

/// The part of a record that counts.
enum Counted<'a> {
    Best(&'a Best),
    Streak(&'a Streak),
    /// Earlier releases kept only the latest attempt.
    Attempt,
    /// Earlier releases kept no streak.
    Answers,
}

impl Record {
    fn counted(&self) -> Option<Counted<'_>> {
        let is_explained = self.graded || matches!(self.step.as_str(), "why" | "challenge");
        if let Some(best) = &self.best {
            Some(Counted::Best(best))
        } else if let Some(streak) = self.streak.as_ref().filter(|streak| streak.tries() > 0) {
            Some(Counted::Streak(streak))
        } else if self.graded && !self.attempt.is_empty() {
            Some(Counted::Attempt)
        } else {
            (self.done && is_explained && !self.answers.is_empty()).then_some(Counted::Answers)
        }
    }
}

impl CourseSubmission {
    /// Reads a progress file.
    ///
    /// # Errors
    /// If it is not valid TOML, or has an invalid field.
    pub fn read(file: &str, source: &str) -> Result<Self, ExerciseError> {
        let document = Document::parse(file, source, &[], &[])?;
        let mut read: Self = document.read()?;
        if read.name().is_some_and(|name| name.chars().count() > NAME_LIMIT_CHARACTERS) {
            let message = format!("expected at most {NAME_LIMIT_CHARACTERS} characters");
            return Err(document.locate(Problem::new("name", message)).into());
        }
        let unproven = read.records.iter().filter(|(_, record)| record.done && record.counted().is_none());
        read.solved_without_answer = unproven.map(|(id, _)| id.clone()).collect();
        read.records.retain(|_, record| record.counted().is_some());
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
        let record = self.records.get(id)?;
        match record.counted()? {
            Counted::Best(best) => {
                let submission = Submission::read(id, &best.submission).ok()?;
                submission.code().is_none().then_some(submission.seed)
            }
            Counted::Streak(streak) => Some(streak.first_seed()),
            Counted::Attempt | Counted::Answers => Some(record.seed),
        }
    }

    /// The short names of the exercises that it answers.
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.records.keys().map(String::as_str)
    }

    /// The short names of the exercises that it calls solved, although it has no answer that could be graded.
    #[must_use]
    pub fn solved_without_answer(&self) -> &[String] {
        &self.solved_without_answer
    }

    /// The revision of an exercise that the student opened last.
    #[must_use]
    pub fn revision(&self, id: &str) -> Option<u32> {
        self.records.get(id)?.revision
    }

    /// Its submission to an exercise. Pass the [revision](Self::revision) that the student had.
    ///
    /// # Errors
    /// If it has no answer to the exercise, or a damaged one.
    pub fn submission(&self, file: &str, exercise: &Exercise) -> Result<(Submission, Provenance), ExerciseError> {
        let error = |problem: &str| ExerciseError::Foreign {
            file: file.to_owned(),
            message: format!("the answer to {} {problem}; open the exercise, and save the file again", exercise.id),
        };
        let record = self.records.get(&exercise.id).ok_or_else(|| error("is missing"))?;
        let revision = || record.revision.ok_or_else(|| error("doesn't name its revision"));
        let place = format!("the answer to {} in {file}", exercise.id);
        let (mut submission, mut provenance) = match record.counted().ok_or_else(|| error("is missing"))? {
            Counted::Best(best) => Submission::read_with_provenance(&place, &best.submission)?,
            Counted::Streak(streak) => {
                let last = streak.last(exercise).ok_or_else(|| error("has a streak that doesn't fit its variants"))?;
                (Submission { revision: revision()?, ..last }, streak.provenance())
            }
            Counted::Attempt => {
                let tries = (record.tries > 0).then_some(record.tries);
                let provenance = Provenance { tries, ..Provenance::default() };
                (Submission::read(&place, &record.attempt)?, provenance)
            }
            Counted::Answers => {
                let answers = record.answers.clone();
                let last =
                    Submission { revision: revision()?, seed: record.seed, answers, ..Submission::new(exercise) };
                (last.dated_before_tries(), Provenance::default())
            }
        };
        submission.name.clone_from(&self.name);
        provenance.student = provenance.student.or_else(|| self.student.clone());
        Ok((submission, provenance))
    }
}
