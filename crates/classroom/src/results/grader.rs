//! Grades one student's files for one exercise.

use anyhow::{Result, bail, ensure};
use replicarium_course::{Attempt, Exercise, ExerciseError, Grading, Secret, Submission};
use replicarium_engine::text::quoted;
use replicarium_report::GradeReport;

use super::integrity::{self, Rules};
use super::{Review, Row, Status, beliefs};
use crate::exercises::with_short_name;
use crate::intake::{Content, Upload};
use crate::students::{Student, Work};
use crate::text::{has_extension, list};

/// The most submissions to the exercise that one student may have.
const ATTEMPTS_LIMIT: usize = 20;
const DRAFT: &str = "it was uploaded to Moodle as a draft, and never submitted";
const STRONGER_SEARCH: &str =
    "The search breaks this code. It was weaker in that revision, so the student may have seen that check pass.";
const AMBIGUOUS: &str = "the match is ambiguous, because a submission may be this student's or someone else's";

pub struct Grader {
    /// The current revision and then the earlier ones, each under the name of its file and under its short name.
    exercises: Vec<Exercise>,
    secret: Secret,
    rules: Rules,
    with_review: bool,
}

impl Grader {
    pub fn new(revisions: &[Exercise], secret: Secret, rules: Rules, with_review: bool) -> Result<Self> {
        let mut exercises = Vec::new();
        for exercise in revisions {
            exercises.extend([exercise.clone(), with_short_name(exercise)?]);
        }
        Ok(Self { exercises, secret, rules, with_review })
    }

    /// The current revision, under the name of its file.
    pub fn current(&self) -> &Exercise {
        &self.exercises[0]
    }

    /// The exercise's short name, as in a course.
    pub fn id(&self) -> &str {
        &self.exercises[1].id
    }

    pub(super) fn has_name(&self, name: &str) -> bool {
        name == self.id() || name == self.current().id
    }

    /// Whether a file holds an answer to this exercise. Code that names no task may answer any.
    pub(super) fn accepts(&self, upload: &Upload) -> bool {
        match &upload.content {
            Content::Code(code) => {
                self.current().is_workshop_task() && code.task.as_ref().is_none_or(|task| self.has_name(task))
            }
            _ => upload.exercises().into_iter().any(|name| self.has_name(name)),
        }
    }

    pub(super) fn graded(&self, work: &Work<'_>) -> Row {
        if work.is_ambiguous {
            Row::ungradable(String::new(), AMBIGUOUS.to_owned())
        } else {
            self.best(&work.uploads, work.authors())
        }
    }

    pub(super) fn completed(&self, mut row: Row, work: &Work<'_>) -> Row {
        if work.is_draft && self.rules.counts_drafts {
            row.notes.push("Uploaded as a draft, and never submitted.".to_owned());
        } else if work.is_draft {
            let worth =
                |grade: GradeReport| format!("With --drafts it gets {} of {} points.", grade.score, grade.maximum);
            let notes = Vec::from_iter(row.grade.map(worth));
            row = Row { other_files: row.other_files, notes, ..Row::ungradable(row.file, DRAFT.to_owned()) };
        }
        row.with_student(work)
    }

    /// The highest score counts, and of equal scores the first. If no file can be graded, the row is about the one that
    /// is closest to a submission.
    fn best(&self, uploads: &[&Upload], authors: &[Student]) -> Row {
        let attempts = uploads.iter().filter(|upload| self.accepts(upload)).count();
        if attempts > ATTEMPTS_LIMIT {
            let error = format!("there are {attempts} submissions, and the limit is {ATTEMPTS_LIMIT}; submit only one");
            let other_files = uploads[1..].iter().map(|upload| upload.place.path.clone()).collect();
            return Row { other_files, ..Row::ungradable(uploads[0].place.path.clone(), error) };
        }
        let mut rows: Vec<Row> = uploads.iter().map(|upload| self.file(upload, authors)).collect();
        let rank = |index: &usize| {
            let upload = uploads[*index];
            let row = &rows[*index];
            (
                row.has_passed(),
                // A file that ran out of time may be better than any other without full marks.
                row.status == Status::OutOfTime,
                row.grade.as_ref().map(|grade| (share(grade), grade.refusal.is_none())),
                self.accepts(upload),
                !matches!(upload.content, Content::Other(_)),
                has_extension(upload.place.name(), "toml"),
            )
        };
        let Some(best) = (0..rows.len()).rev().max_by_key(rank) else {
            return Row::missing();
        };
        let others = rows.iter().zip(uploads).enumerate().filter(|(index, _)| *index != best);
        let others: Vec<String> = others
            .map(|(_, (row, upload))| {
                let result = row.grade.as_ref().map(|grade| format!("{} of {}", grade.score, grade.maximum));
                let name = if upload.place.name().is_empty() { &row.file } else { upload.place.name() };
                format!("{} ({})", quoted(name), result.as_deref().or(row.problem()).unwrap_or_default())
            })
            .collect();
        let mut row = rows.remove(best);
        row.other_files = rows.into_iter().map(|other| other.file).collect();
        if !others.is_empty() {
            // Every answer is named, but not every file of a student's repository.
            let others = if others.len() <= ATTEMPTS_LIMIT { others.join(", ") } else { list(&others) };
            row.notes.push(format!("Other files, which don't count: {others}."));
        }
        row
    }

    /// The revision that a submission names, or else the closest, against which it is then refused.
    fn revision(&self, name: &str, revision: Option<u32>) -> &Exercise {
        let mut named = self.exercises.iter().filter(|exercise| exercise.id == name);
        let exact = named.clone().find(|exercise| Some(exercise.revision) == revision);
        exact.or_else(|| named.next()).unwrap_or(self.current())
    }

    /// Of a whole course's answers to this exercise, the highest score that the rules accept counts.
    fn file(&self, upload: &Upload, authors: &[Student]) -> Row {
        let mut best: Option<Row> = None;
        let rank = |row: &Row| (row.has_passed(), row.status == Status::OutOfTime, row.grade.as_ref().map(share));
        let mut refusal: Option<String> = None;
        for answer in self.answers_in(upload) {
            let row = answer.and_then(|submission| self.submission(upload, &submission, authors));
            let mut row = row.unwrap_or_else(|error| {
                let is_out_of_time = matches!(error.downcast_ref(), Some(ExerciseError::OutOfTime));
                let status = if is_out_of_time { Status::OutOfTime } else { Status::Ungradable };
                Row { status, ..Row::ungradable(upload.place.path.clone(), format!("{error:#}")) }
            });
            match (&row.error, &refusal) {
                (Some(error), None) if best.is_none() => refusal = Some(error.clone()),
                (None, Some(error)) if !row.has_passed() => {
                    row.notes.push(format!("The student's best try was not accepted, so another one counts: {error}."));
                }
                _ => {}
            }
            if row.has_passed() {
                return row;
            }
            if best.as_ref().is_none_or(|best| rank(&row) > rank(best)) {
                best = Some(row);
            }
        }
        best.unwrap_or_else(Row::missing)
    }

    fn answers_in(&self, upload: &Upload) -> Vec<Result<Submission>> {
        let Content::Course(course) = &upload.content else { return vec![self.answer_in(upload)] };
        let Some(name) = course.ids().find(|name| self.has_name(name)) else { return vec![self.answer_in(upload)] };
        let revision = |revision| self.revision(name, revision);
        let answers = course.submissions(upload.place.name(), name, &revision);
        answers.take(ATTEMPTS_LIMIT).map(|answer| Ok(answer?)).collect()
    }

    fn answer_in(&self, upload: &Upload) -> Result<Submission> {
        let file = upload.place.name();
        let id = self.id();
        match &upload.content {
            Content::Submission(submission) => Ok(Submission::clone(submission)),
            Content::Course(course) => Ok(course.submission(file, self.revision(id, None))?),
            Content::Code(code) => {
                let file = quoted(file);
                ensure!(
                    self.current().is_workshop_task(),
                    "{file} is code, but {id} is not a workshop task; submit the .toml file that Replicarium saved"
                );
                ensure!(self.accepts(upload), "{file} is named after another task; to grade it, name it {id}.js");
                Ok(Submission::with_code(self.revision(id, None), &code.source))
            }
            Content::Invalid(error) | Content::Other(error) => bail!("{error}"),
        }
    }

    fn submission(&self, upload: &Upload, submission: &Submission, authors: &[Student]) -> Result<Row> {
        let exercise = self.revision(&submission.exercise, Some(submission.revision));
        submission.check_belongs(upload.place.name(), exercise)?;
        let mut notes = self.rules.check(exercise, submission, authors)?;
        let current = self.exercises[0].revision;
        if exercise.revision != current {
            notes.push(format!("Graded against revision {}; the current revision is {current}.", exercise.revision));
        }
        let (grade, review) = self.grade(exercise, submission)?;
        if grade.passed {
            notes.extend(self.under_current_revision(exercise, submission));
        }
        let had_weaker_search = exercise.revision < current && exercise.is_workshop_task();
        let is_found = grade.refusal.is_none() && grade.criteria.iter().any(|one| one.id == "search" && !one.passed);
        notes.extend((had_weaker_search && is_found).then(|| STRONGER_SEARCH.to_owned()));
        Ok(Row {
            tries: submission.provenance.tries,
            notes,
            review,
            fingerprint: integrity::fingerprint(submission),
            ..Row::graded(upload.place.path.clone(), grade)
        })
    }

    /// A note if an attempt at an earlier revision would not pass the current one. Answers can't be carried over.
    fn under_current_revision(&self, earlier: &Exercise, submission: &Submission) -> Option<String> {
        let current = self.exercises.iter().find(|exercise| exercise.id == earlier.id)?;
        if current.revision == earlier.revision || earlier.kind.is_of_questions() {
            return None;
        }
        let carried = Submission { revision: current.revision, ..submission.clone() };
        let reason = match Grading::new(current, &carried, &self.secret).and_then(Grading::complete) {
            Ok(grade) => match (grade.refusal, grade.criteria.iter().find(|one| !one.passed)?) {
                (Some(refusal), _) => refusal,
                (None, missed) => format!("It misses {}. {}", quoted(&missed.title), missed.found),
            },
            Err(error @ ExerciseError::OutOfTime) => {
                return Some(format!("It was not compared with revision {}: {error}.", current.revision));
            }
            Err(error) => format!("It can't be graded: {error}."),
        };
        Some(format!(
            "It passes only revision {}, and would fail revision {}. {reason}",
            earlier.revision, current.revision
        ))
    }

    fn grade(&self, exercise: &Exercise, submission: &Submission) -> Result<(GradeReport, Review)> {
        let mut grading = Grading::new(exercise, submission, &self.secret)?.assessing(self.rules.is_assessment);
        while grading.step()?.is_some() {}
        let counterexamples = grading.take_counterexamples();
        let mut grade = grading.finish();
        grade.check_streak(exercise, submission)?;
        let grade = GradeReport::from(&grade);
        let mut review = Review::default();
        if self.with_review && grade.refusal.is_none() {
            let variant = exercise.drawn(submission.seed)?;
            let attempt = Attempt::run(&variant.varied(&submission.overrides)?, variant.seed, &submission.commands);
            let replay = attempt.session.to_checked_link().map_err(|error| error.to_string());
            for (criterion, run) in counterexamples {
                let link = run.session.to_checked_link().map_err(|error| error.to_string());
                if link != replay {
                    review.counterexamples.push((criterion, link));
                }
            }
            review.replay = Some(replay);
            review.beliefs = beliefs::beliefs(&variant, submission, &grade);
        }
        Ok((grade, review))
    }
}

/// In billionths. Revisions of an exercise may have different maximums, so their scores can't be compared.
fn share(grade: &GradeReport) -> u64 {
    u64::from(grade.score) * 1_000_000_000 / u64::from(grade.maximum.max(1))
}
