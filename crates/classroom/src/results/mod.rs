//! Grades each student's work into one row.

mod beliefs;
mod course;
mod grader;
mod integrity;
mod jobs;
mod points;
mod transfer;

use std::collections::BTreeMap;

use replicarium_report::{CriterionReport, GradeReport};
use serde::{Deserialize, Serialize};

pub use self::course::{Column, Gradebook, Unused};
pub use self::grader::Grader;
pub use self::integrity::Rules;
pub use self::jobs::grade_exercise;
pub use self::points::Points;
use crate::students::{Student, Work};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    Graded,
    Ungradable,
    Missing,
    /// Grading passed the limit of real seconds, which depends on the computer.
    OutOfTime,
}

impl From<Status> for &'static str {
    fn from(status: Status) -> Self {
        match status {
            Status::Graded => "graded",
            Status::Ungradable => "ungradable",
            Status::Missing => "missing",
            Status::OutOfTime => "out-of-time",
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
    pub roster_line: Option<usize>,
    #[serde(skip)]
    pub is_disputed: bool,
    /// In a course's total, the points of each criterion. Unlike the grade, they keep the fractions of a scaled mark.
    #[serde(skip)]
    exact_points: Vec<Points>,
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
            roster_line: None,
            is_disputed: false,
            exact_points: Vec::new(),
            fingerprint: None,
            unique_name: None,
        }
    }

    pub fn graded(file: String, grade: GradeReport) -> Self {
        Self { grade: Some(grade), error: None, status: Status::Graded, ..Self::ungradable(file, String::new()) }
    }

    fn missing() -> Self {
        Self { status: Status::Missing, ..Self::ungradable(String::new(), "nothing was submitted".to_owned()) }
    }

    /// Adds what the platform and the roster say.
    fn with_student(mut self, work: &Work<'_>) -> Self {
        self.student = work.student.clone();
        self.roster_line = work.roster_line;
        self.is_disputed = work.is_disputed;
        self.late = work.is_late;
        self.notes.extend(work.notes.iter().cloned());
        if self.late {
            self.notes.push("Submitted late.".to_owned());
        }
        self
    }

    /// Whether something was submitted, but has no grade.
    pub fn is_ungraded(&self) -> bool {
        matches!(self.status, Status::Ungradable | Status::OutOfTime)
    }

    /// Each criterion with the points that it earned.
    pub fn criteria(&self) -> impl Iterator<Item = (&CriterionReport, Points)> {
        self.grade.iter().flat_map(|grade| &grade.criteria).enumerate().map(|(index, criterion)| {
            (criterion, self.exact_points.get(index).copied().unwrap_or(Points::whole(criterion.score)))
        })
    }

    pub fn score(&self) -> Option<Points> {
        self.grade.as_ref().map(|_| self.criteria().map(|(_, points)| points).sum())
    }

    pub fn score_out_of(&self, maximum: Points) -> Option<Points> {
        Some(self.scaled(self.score()?, maximum))
    }

    /// Some of the grade's points, if the whole grade were out of this maximum.
    pub fn scaled(&self, points: Points, maximum: Points) -> Points {
        self.grade.as_ref().map_or(points, |grade| points.rescaled(Points::whole(grade.maximum), maximum))
    }

    /// Without a roster, the number in a Moodle folder may be a group's, and is nobody's ID.
    pub fn student_id(&self) -> &str {
        let is_unconfirmed = self.roster_line.is_none() && !self.student.moodle_id.is_empty();
        if is_unconfirmed { "" } else { self.student.any_id() }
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
fn distinguish_namesakes(rows: &mut [Row]) {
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
fn note_identical(rows: &mut [Row]) {
    let students: Vec<_> =
        rows.iter().map(|row| (row.label(), row.file.as_str(), row.fingerprint.as_deref())).collect();
    let notes = integrity::identical(&students);
    for (row, note) in rows.iter_mut().zip(notes) {
        row.notes.extend(note);
    }
}
