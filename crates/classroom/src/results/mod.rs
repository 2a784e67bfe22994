//! Grades each student's work into one row.

mod beliefs;
mod integrity;
mod transfer;

use std::collections::BTreeMap;

use anyhow::Result;
use replicarium_course::{Attempt, CriterionGrade, Exercise, Grading, Provenance, Secret, Submission, grade_with};
use replicarium_engine::text::quoted;
use replicarium_report::{CriterionReport, GradeReport};
use serde::{Deserialize, Serialize};

pub use self::integrity::Rules;
use crate::exercises::with_short_name;
use crate::host::Host;
use crate::intake::{Content, Upload};
use crate::students::{Student, Work};
use crate::text::{has_extension, list};

/// The most submissions to the exercise that one student may have.
const ATTEMPTS_LIMIT: usize = 20;
const DRAFT: &str = "it was uploaded to Moodle as a draft, and never submitted";
const STRONGER_SEARCH: &str =
    "The search breaks this code. It was weaker in revision 1, so the student may have seen that check pass.";
const AMBIGUOUS: &str = "the match is ambiguous, because a submission may be this student's or someone else's";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(into = "&'static str")]
pub enum Status {
    Graded,
    Ungradable,
    Missing,
}

impl From<Status> for &'static str {
    fn from(status: Status) -> Self {
        match status {
            Status::Graded => "graded",
            Status::Ungradable => "ungradable",
            Status::Missing => "missing",
        }
    }
}

/// One student's result.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Row {
    /// The file that counts; empty if the student has none.
    pub file: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grade: Option<GradeReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    pub status: Status,
    pub student: Student,
    pub late: bool,
    /// How many tries the submission records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tries: Option<u32>,
    pub other_files: Vec<String>,
    /// Notes for the teacher. Those in the grade are for the student too.
    pub notes: Vec<String>,
    #[serde(skip)]
    pub review: Review,
    #[serde(skip)]
    fingerprint: Option<String>,
    /// The name with an ID or the file, if another row has the same name.
    #[serde(skip)]
    unique_name: Option<String>,
}

/// What only the teacher's page shows.
#[derive(Default, Serialize, Deserialize)]
pub struct Review {
    /// The link to the student's own run, or why there is none.
    pub replay: Option<Result<String, String>>,
    /// For each missed criterion, the link to the run in which it was missed.
    pub counterexamples: Vec<(String, Result<String, String>)>,
    pub beliefs: Vec<String>,
}

impl Row {
    pub fn ungradable(file: String, error: String) -> Self {
        Self {
            file,
            grade: None,
            error: Some(error),
            status: Status::Ungradable,
            student: Student::default(),
            late: false,
            tries: None,
            other_files: Vec::new(),
            notes: Vec::new(),
            review: Review::default(),
            fingerprint: None,
            unique_name: None,
        }
    }

    pub fn has_passed(&self) -> bool {
        self.grade.as_ref().is_some_and(|grade| grade.passed)
    }

    pub fn typed_name(&self) -> &str {
        self.grade.as_ref().and_then(|grade| grade.name.as_deref()).unwrap_or_default()
    }

    /// The name from the platform or the roster, or else the typed one.
    pub fn name(&self) -> &str {
        if self.student.label().is_empty() { self.typed_name() } else { self.student.label() }
    }

    /// The name, so that it tells namesakes apart.
    pub fn unique_name(&self) -> &str {
        self.unique_name.as_deref().unwrap_or_else(|| self.name())
    }

    /// The unique name, or else the file.
    pub fn label(&self) -> &str {
        if self.name().is_empty() { &self.file } else { self.unique_name() }
    }

    /// Why the criteria were not checked.
    pub fn problem(&self) -> Option<&str> {
        self.error.as_deref().or_else(|| self.grade.as_ref()?.refusal.as_deref())
    }

    /// The criteria that were checked and not met.
    pub fn missed(&self) -> impl Iterator<Item = &CriterionReport> {
        let checked = self.grade.iter().filter(|grade| grade.refusal.is_none());
        checked.flat_map(|grade| &grade.criteria).filter(|criterion| !criterion.passed)
    }

    pub fn all_notes(&self) -> impl Iterator<Item = &str> {
        self.grade.iter().flat_map(|grade| &grade.notes).chain(&self.notes).map(String::as_str)
    }
}

/// Gives the rows of namesakes different labels.
pub fn distinguish_namesakes(rows: &mut [Row]) {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for row in rows.iter().filter(|row| !row.name().is_empty()) {
        *counts.entry(row.name().to_lowercase()).or_default() += 1;
    }
    for row in rows.iter_mut().filter(|row| counts.get(&row.name().to_lowercase()).is_some_and(|count| *count > 1)) {
        let distinction = row.student.distinction().or_else(|| (!row.file.is_empty()).then(|| row.file.clone()));
        row.unique_name = distinction.map(|distinction| format!("{} ({distinction})", row.name()));
    }
}

/// Adds a note to each row that names the other students with an identical submission.
pub fn note_identical(rows: &mut [Row]) {
    let students: Vec<_> =
        rows.iter().map(|row| (row.label(), row.file.as_str(), row.fingerprint.as_deref())).collect();
    let notes = integrity::identical(&students);
    for (row, note) in rows.iter_mut().zip(notes) {
        row.notes.extend(note);
    }
}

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

    /// A row for each student. After an interruption, some may be missing.
    pub fn rows(&self, host: &dyn Host, class: &[Work<'_>], threads: Option<u16>) -> Result<Vec<Row>> {
        // Only the learners' own code takes long enough to pay for starting such threads.
        if self.exercises[0].scenario.settings.needs_interpreter()
            && let Some(texts) =
                host.run_jobs_apart(class.len(), threads, &|index| self.graded(&class[index]).to_text())?
        {
            return texts
                .iter()
                .zip(class)
                .map(|(text, work)| Ok(self.completed(Row::from_text(text)?, work)))
                .collect();
        }
        host.map(class, "students", threads, |work| self.completed(self.graded(work), work))
    }

    fn graded(&self, work: &Work<'_>) -> Row {
        if work.is_ambiguous {
            Row::ungradable(String::new(), AMBIGUOUS.to_owned())
        } else {
            self.best(&work.uploads, work.authors())
        }
    }

    fn completed(&self, mut row: Row, work: &Work<'_>) -> Row {
        if work.is_draft && self.rules.counts_drafts {
            row.notes.push("Uploaded as a draft, and never submitted.".to_owned());
        } else if work.is_draft {
            let worth =
                |grade: GradeReport| format!("With --drafts it gets {} of {} points.", grade.score, grade.maximum);
            let notes = Vec::from_iter(row.grade.map(worth));
            row = Row { other_files: row.other_files, notes, ..Row::ungradable(row.file, DRAFT.to_owned()) };
        }
        row.student = work.student.clone();
        row.late = work.is_late;
        row.notes.extend(work.notes.iter().cloned());
        if row.late {
            row.notes.push("Submitted late.".to_owned());
        }
        row
    }

    /// The highest score counts, and of equal scores the first. If no file can be graded, the row is about the one that
    /// is closest to a submission.
    fn best(&self, uploads: &[&Upload], authors: &[Student]) -> Row {
        let is_attempt = |upload: &Upload| upload.submission().is_some_and(|one| self.exercise(one).id == one.exercise);
        let attempts = uploads.iter().filter(|upload| is_attempt(upload)).count();
        if attempts > ATTEMPTS_LIMIT {
            let error = format!("there are {attempts} submissions, and the limit is {ATTEMPTS_LIMIT}; submit only one");
            return Row::ungradable(uploads[0].place.path.clone(), error);
        }
        let mut rows: Vec<Row> = uploads.iter().map(|upload| self.file(upload, authors)).collect();
        let rank = |index: &usize| {
            let (upload, grade) = (uploads[*index], rows[*index].grade.as_ref());
            let score = grade.map(|grade| (grade.score, grade.refusal.is_none()));
            (
                score,
                is_attempt(upload),
                !matches!(upload.content, Content::Other(_)),
                has_extension(upload.place.name(), "toml"),
            )
        };
        let Some(best) = (0..rows.len()).rev().max_by_key(rank) else {
            return Row {
                status: Status::Missing,
                ..Row::ungradable(String::new(), "nothing was submitted".to_owned())
            };
        };
        let others = rows.iter().zip(uploads).enumerate().filter(|(index, _)| *index != best);
        let others: Vec<String> = others
            .map(|(_, (row, upload))| {
                let result = row.grade.as_ref().map(|grade| format!("{} of {}", grade.score, grade.maximum));
                let name = if upload.place.name().is_empty() { &row.file } else { upload.place.name() };
                format!("{} ({})", quoted(name), result.as_deref().unwrap_or("ungradable"))
            })
            .collect();
        let mut row = rows.remove(best);
        row.other_files = rows.into_iter().map(|other| other.file).collect();
        if !others.is_empty() {
            row.notes.push(format!("Other files, which don't count: {}.", list(&others)));
        }
        row
    }

    fn exercise(&self, submission: &Submission) -> &Exercise {
        let mut named = self.exercises.iter().filter(|exercise| exercise.id == submission.exercise);
        let revision = named.clone().find(|exercise| exercise.revision == submission.revision);
        revision.or_else(|| named.next()).unwrap_or(&self.exercises[0])
    }

    fn file(&self, upload: &Upload, authors: &[Student]) -> Row {
        let file = || upload.place.path.clone();
        match &upload.content {
            Content::Submission(submission, provenance) => self
                .submission(upload, (submission, provenance), authors)
                .unwrap_or_else(|error| Row::ungradable(file(), format!("{error:#}"))),
            Content::Invalid(error) | Content::Other(error) => Row::ungradable(file(), error.clone()),
        }
    }

    fn submission(
        &self,
        upload: &Upload,
        (submission, provenance): (&Submission, &Provenance),
        authors: &[Student],
    ) -> Result<Row> {
        let exercise = self.exercise(submission);
        submission.check_belongs(upload.place.name(), exercise)?;
        let mut notes = self.rules.check(exercise, submission, provenance, authors)?;
        let current = self.exercises[0].revision;
        if exercise.revision != current {
            notes.push(format!("Graded against revision {}; the current revision is {current}.", exercise.revision));
        }
        let (grade, review) = self.grade(exercise, submission, provenance)?;
        notes.extend(self.under_current_revision(exercise, submission).filter(|_| grade.passed));
        let is_of_first_search =
            exercise.revision == 1 && current > 1 && exercise.scenario.settings.needs_interpreter();
        let is_found = grade.refusal.is_none() && grade.criteria.iter().any(|one| one.id == "search" && !one.passed);
        notes.extend((is_of_first_search && is_found).then(|| STRONGER_SEARCH.to_owned()));
        Ok(Row {
            grade: Some(grade),
            error: None,
            status: Status::Graded,
            tries: provenance.tries,
            notes,
            review,
            fingerprint: integrity::fingerprint(submission),
            ..Row::ungradable(upload.place.path.clone(), String::new())
        })
    }

    /// A note if an attempt at an earlier revision would not pass the current one. Answers can't be carried over.
    fn under_current_revision(&self, earlier: &Exercise, submission: &Submission) -> Option<String> {
        let current = self.exercises.iter().find(|exercise| exercise.id == earlier.id)?;
        if current.revision == earlier.revision || earlier.kind.is_of_questions() {
            return None;
        }
        let carried = Submission { revision: current.revision, ..submission.clone() };
        let reason = match grade_with(current, &carried, &self.secret) {
            Ok(grade) => match (grade.refusal, grade.criteria.iter().find(|one| !one.passed)?) {
                (Some(refusal), _) => refusal,
                (None, missed) => format!("It misses {}. {}", quoted(&missed.title), missed.found),
            },
            Err(error) => format!("It can't be graded: {error}."),
        };
        Some(format!(
            "It passes only revision {}, and would fail revision {}. {reason}",
            earlier.revision, current.revision
        ))
    }

    fn grade(
        &self,
        exercise: &Exercise,
        submission: &Submission,
        provenance: &Provenance,
    ) -> Result<(GradeReport, Review)> {
        let mut grading = Grading::new(exercise, submission, &self.secret)?;
        while grading.step()?.is_some() {}
        let counterexamples = grading.take_counterexamples();
        let mut grade = grading.finish();
        grade.check_streak(exercise, submission, provenance)?;
        let is_missed = |one: &&mut CriterionGrade| !one.passed && exercise.criteria.iter().any(|of| of.id == one.id);
        for criterion in grade.criteria.iter_mut().filter(|one| self.rules.is_assessment && is_missed(one)) {
            criterion.feedback.clear();
        }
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
            review.beliefs = beliefs::of(&variant, submission, &grade);
        }
        Ok((grade, review))
    }
}
