//! Reads progress of version 1, which held the latest state of each exercise and no tries as such.

use std::collections::BTreeMap;

use replicarium_scenario::embedding::Document;
use serde::Deserialize;

use super::record::Record;
use super::register::Register;
use super::{Draft, GradedTry, Progress, Score, Step, StoredProgress, Timestamp, learner};
use crate::error::ExerciseError;
use crate::questions::streak::Streak;
use crate::submission::Submission;

/// Before everything that a later version has stored, but after an exercise that was only opened.
const TIME: Timestamp = 1;
const FIELDS: [&str; 5] = ["progress", "last", "name", "student", "exercise"];
const EXERCISE_FIELDS: [&str; 15] = [
    "seed", "revision", "revealed", "step", "done", "tries", "streak", "hints", "right", "asked", "graded", "picked",
    "answers", "attempt", "best",
];

#[derive(Deserialize)]
struct ProgressForm {
    last: Option<String>,
    name: Option<String>,
    student: Option<String>,
    #[serde(default)]
    exercise: BTreeMap<String, ExerciseForm>,
}

/// Each release added fields, so all are optional.
#[derive(Default, Deserialize)]
#[serde(default)]
struct ExerciseForm {
    seed: u64,
    revision: Option<u32>,
    /// The seeds of earlier tries whose answers were shown.
    revealed: Vec<u64>,
    step: String,
    /// It was also set by practice, and it outlived a revision.
    done: bool,
    tries: u32,
    streak: Option<Streak>,
    hints: usize,
    /// The points of a lesson, or the best points of a build or break challenge, out of `asked`.
    right: u32,
    asked: u32,
    graded: bool,
    picked: BTreeMap<String, String>,
    answers: BTreeMap<String, String>,
    attempt: String,
    best: Option<BestForm>,
}

#[derive(Deserialize)]
struct BestForm {
    #[serde(default)]
    score: u32,
    submission: String,
}

pub(super) fn read(document: &Document<'_>) -> Result<StoredProgress, ExerciseError> {
    let form: ProgressForm = document.read()?;
    let owner = form.student.as_deref().map_or_default(learner::key_of);
    let student = Register::new(form.student, TIME);
    let last = Register::new(form.last, TIME);
    let mut progress = Progress { last, first_student: student.clone(), student, ..Progress::default() };
    if form.name.is_some() {
        progress.names.insert(owner.clone(), Register::new(form.name, TIME));
    }
    let mut is_whole = has_only_known_fields(document);
    for (id, exercise) in form.exercise {
        is_whole &= Step::from_word(&exercise.step).is_some();
        progress.record_mut(&id, &owner).merge(exercise.into_record());
    }
    Ok(StoredProgress { progress, is_whole, is_version_1: true })
}

fn has_only_known_fields(document: &Document<'_>) -> bool {
    let are_known =
        |table: &toml::de::DeTable<'_>, known: &[&str]| table.keys().all(|key| known.contains(&key.get_ref().as_ref()));
    let exercises = document.root().get("exercise").and_then(|value| value.get_ref().as_table());
    let mut tables = exercises.into_iter().flat_map(|table| table.values()).filter_map(|one| one.get_ref().as_table());
    are_known(document.root(), &FIELDS) && tables.all(|table| are_known(table, &EXERCISE_FIELDS))
}

impl ExerciseForm {
    fn into_record(self) -> Record {
        let began = (self.tries > 0).then_some(0);
        let tries = self.counted().into_iter().chain(self.used_variants());
        let graded = tries.map(|one| GradedTry { began, ..one }).collect();
        let draft = Step::from_word(&self.step).map(|step| Draft {
            time: TIME,
            step,
            answers: self.answers,
            attempt: self.attempt,
            seed: self.seed,
            revision: self.revision,
            picked: self.picked,
            hints: self.hints,
            graded: self.graded,
        });
        Record { tries: self.tries, began, is_done: self.done, graded, draft, ..Record::default() }
    }

    fn stored_score(&self) -> Option<Score> {
        (self.asked > 0).then(|| Score::new(self.right, self.asked))
    }

    /// The try that `grade` took from this record.
    fn counted(&self) -> Option<GradedTry> {
        let is_explained = self.graded || Step::from_word(&self.step).is_some_and(Step::is_explained);
        if let Some(best) = &self.best {
            let maximum = Some(self.asked).filter(|asked| *asked > 0).or(self.done.then_some(best.score));
            Some(graded_try(&best.submission, Some(Score { points: best.score, maximum })))
        } else if let Some(streak) = self.streak.as_ref().filter(|streak| streak.tries() > 0) {
            Some(self.streak_try(streak))
        } else if self.graded && !self.attempt.is_empty() {
            Some(self.latest_try())
        } else {
            (self.done && is_explained && !self.answers.is_empty()).then(|| GradedTry {
                revision: self.revision,
                seed: Some(self.seed),
                score: self.stored_score().or(Some(Score::FULL)),
                answers: self.answers.clone(),
                ..GradedTry::default()
            })
        }
    }

    fn streak_try(&self, streak: &Streak) -> GradedTry {
        // With any other try before its last one, `done` may stem from an earlier revision.
        let is_solved = self.done && streak.length() > 0 && streak.used() == streak.tries();
        let is_shown = self.tries == streak.tries()
            && streak.answers.last().is_some_and(|last| last.iter().all(|(id, one)| self.answers.get(id) == Some(one)));
        GradedTry {
            revision: self.revision,
            seed: if streak.used() == 1 { Some(streak.first_seed()) } else { is_shown.then_some(self.seed) },
            number: streak.tries(),
            score: self.stored_score().or(is_solved.then_some(Score::FULL)),
            streak: Some(streak.clone()),
            ..GradedTry::default()
        }
    }

    /// The first releases kept only the latest attempt, and didn't say whether it was the one that had solved the task.
    fn latest_try(&self) -> GradedTry {
        let provenance = crate::Provenance { tries: Some(self.tries).filter(|tries| *tries > 0), ..Default::default() };
        let read = Submission::read("attempt.toml", &self.attempt).ok();
        let text = read.and_then(|submission| Submission { provenance, ..submission }.saved_text());
        let score = self.stored_score().or(self.done.then_some(Score::FULL)).filter(|_| self.tries <= 1);
        graded_try(text.as_deref().unwrap_or(&self.attempt), score)
    }

    /// Keeps the variants whose answers were shown from counting again, where no try that counted does so.
    fn used_variants(&self) -> Option<GradedTry> {
        let was_answered = !self.revealed.is_empty() || (self.graded && !self.answers.is_empty());
        let streak = match &self.streak {
            Some(streak) => Some(streak.clone()).filter(|streak| streak.tries() == 0 && streak.used() > 0),
            None => was_answered.then(|| Streak::new(self.seed, true)),
        };
        // A student whose right answer is no longer stored needs to give it again.
        let streak = streak.filter(|_| !self.done)?;
        Some(GradedTry { revision: self.revision, streak: Some(streak), ..GradedTry::default() })
    }
}

/// A damaged text is kept too, so that `grade` can say what is wrong with it.
pub(super) fn graded_try(text: &str, score: Option<Score>) -> GradedTry {
    let mut one = GradedTry { score, submission: Some(text.to_owned()), ..GradedTry::default() };
    if let Ok(submission) = Submission::read("best.toml", text) {
        let first_seed = submission.provenance.streak.as_ref().map_or(submission.seed, Streak::first_seed);
        one.revision = Some(submission.revision);
        one.seed = submission.code().is_none().then_some(first_seed);
        one.number = submission.provenance.tries.unwrap_or(0);
    }
    one
}
