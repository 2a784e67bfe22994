//! The output formats of `grade`.

pub mod autograder;
pub mod course;
pub mod csv;
pub mod gradebook;
pub mod html;
pub mod junit;
pub mod table;

use replicarium_course::Exercise;

use crate::results::{Row, Status};

/// The results of a class.
pub struct Class<'a> {
    pub exercise: &'a Exercise,
    pub rows: &'a [Row],
}

/// The names of the students with this status.
pub fn labels(rows: &[Row], status: Status) -> Vec<String> {
    rows.iter().filter(|row| row.status == status).map(|row| row.label().to_owned()).collect()
}

/// `success` says what the students with all points did, such as "passed".
fn summary(rows: &[Row], success: &str) -> String {
    let passed = rows.iter().filter(|row| row.has_passed()).count();
    let ungraded = rows.iter().filter(|row| row.is_ungraded()).count();
    let missing = match labels(rows, Status::Missing).len() {
        0 => String::new(),
        missing => format!("; {missing} submitted nothing"),
    };
    format!("{passed} of {} {success}; {ungraded} could not be graded{missing}.", rows.len())
}

impl Class<'_> {
    /// The IDs and titles of the criteria and the graded questions.
    fn criteria(&self) -> Vec<(&str, &str)> {
        let criteria = self.exercise.criteria.iter().map(|one| (one.id.as_str(), one.title.as_str()));
        criteria.chain(self.exercise.asked().map(|one| (one.id.as_str(), one.ask.as_str()))).collect()
    }
}

/// The score as readable text.
fn points(row: &Row) -> String {
    match (&row.grade, row.status) {
        (Some(grade), _) => format!("{} of {}", grade.score, grade.maximum),
        (None, Status::Missing) => "missing".to_owned(),
        (None, _) => "not graded".to_owned(),
    }
}

/// The reason for a row without a grade, as a sentence for the student.
fn ungradable(row: &Row) -> String {
    format!("This submission can't be graded: {}.", row.error.as_deref().unwrap_or_default().trim_end_matches('.'))
}
