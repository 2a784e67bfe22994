//! Grades a course: each student's result in each exercise, and their total.

use anyhow::Result;
use replicarium_course::{Outline, short_name};
use replicarium_engine::text::quoted;
use replicarium_report::{CriterionReport, GradeReport};
use serde::Serialize;

use super::grader::Grader;
use super::jobs::{self, Job};
use super::{Points, Row, Status, distinguish_namesakes, note_identical};
use crate::host::Host;
use crate::intake::{Content, Upload};
use crate::students::Work;
use crate::text::list;

/// The results of a class. A student has the same index in every list.
pub struct Gradebook<'a> {
    pub title: &'a str,
    pub columns: Vec<Column<'a>>,
    /// A total has no grade while a part of the student's work has none.
    pub totals: Vec<Row>,
    pub unused: Vec<Vec<Unused>>,
}

/// The results of one exercise.
pub struct Column<'a> {
    pub grader: &'a Grader,
    pub weight: u32,
    pub rows: Vec<Row>,
}

/// A file, or a part of one, that counts for no exercise.
#[derive(Serialize)]
pub struct Unused {
    pub file: String,
    pub reason: String,
    /// Whether it may be meant for an exercise of the course.
    #[serde(skip)]
    is_unclear: bool,
}

impl Unused {
    pub fn sentence(&self) -> String {
        format!("Not used: {}.", self.reason)
    }
}

impl Column<'_> {
    pub fn maximum(&self) -> u32 {
        self.weight * self.grader.current().maximum()
    }

    /// A student's weighted points. The score of an earlier revision with another maximum is scaled.
    pub fn points(&self, student: usize) -> Option<Points> {
        self.rows[student].score_out_of(Points::whole(self.maximum()))
    }

    /// A student's result, as one criterion of the whole course.
    fn criterion(&self, student: usize) -> CriterionReport {
        let row = &self.rows[student];
        let score = self.points(student).unwrap_or_default();
        let mut sentences = Vec::new();
        match &row.grade {
            Some(grade) => {
                sentences.push(format!("{score} of {} points.", self.maximum()));
                sentences.extend(row.missed().map(|criterion| criterion.feedback.clone()));
                sentences.extend(grade.refusal.iter().chain(&grade.notes).cloned());
            }
            None if row.is_ungraded() => sentences.push(format!("Not graded: {}.", row.problem().unwrap_or_default())),
            None => sentences.push("Nothing was submitted for this exercise.".to_owned()),
        }
        CriterionReport {
            id: self.grader.id().to_owned(),
            title: self.grader.current().title.clone(),
            score: score.rounded_down(),
            maximum: self.maximum(),
            passed: row.has_passed(),
            feedback: sentences.join(" "),
        }
    }
}

impl<'a> Gradebook<'a> {
    /// Grades a class. After an interruption, it has only the students whose every exercise was graded.
    pub fn grade(
        host: &dyn Host,
        outline: &'a Outline,
        graders: &'a [Grader],
        class: &[Work<'_>],
        threads: Option<u16>,
    ) -> Result<Self> {
        let mut jobs = Vec::new();
        for work in class {
            for grader in graders {
                let uploads = work.uploads.iter().filter(|one| grader.accepts(one) && !is_ambiguous(one, graders));
                jobs.push(Job { grader, work: work.part(uploads.copied().collect()) });
            }
        }
        let column = |grader: &'a Grader| Column { grader, weight: outline.weight(grader.id()), rows: Vec::new() };
        let columns = graders.iter().map(column).collect();
        let mut book = Self { title: outline.title(), columns, totals: Vec::new(), unused: Vec::new() };
        let mut results = jobs::run(host, &jobs, "marks", threads)?;
        for (work, rows) in class.iter().zip(results.chunks_mut(graders.len())) {
            let Some(rows) = rows.iter_mut().map(Option::take).collect::<Option<Vec<Row>>>() else { continue };
            for (column, row) in book.columns.iter_mut().zip(rows) {
                column.rows.push(row);
            }
            book.unused.push(work.uploads.iter().filter_map(|upload| unused(upload, graders)).collect());
            let mut total = book.total(book.totals.len(), work).with_student(work);
            if total.student.label().is_empty() {
                total.student.name = work.uploads.iter().find_map(|one| one.typed_name()).unwrap_or(work.label).into();
            }
            total.notes.extend(book.missing_answers(book.totals.len(), work));
            book.totals.push(total);
        }
        distinguish_namesakes(&mut book.totals);
        for column in &mut book.columns {
            distinguish_namesakes(&mut column.rows);
            note_identical(&mut column.rows);
        }
        Ok(book)
    }

    pub fn id(&self) -> String {
        short_name(&self.title.replace(['/', '\\'], " "))
    }

    pub fn maximum(&self) -> u32 {
        self.columns.iter().map(Column::maximum).sum()
    }

    /// The sum of a student's graded exercises, with a criterion for each exercise that counts.
    pub fn sum(&self, student: usize, file: String) -> Row {
        let criteria: Vec<CriterionReport> = self.counted().map(|column| column.criterion(student)).collect();
        let grade = GradeReport {
            exercise: self.id(),
            title: self.title.to_owned(),
            seed: String::new(),
            name: None,
            score: criteria.iter().map(|criterion| criterion.score).sum(),
            maximum: self.maximum(),
            passed: criteria.iter().all(|criterion| criterion.passed),
            refusal: None,
            criteria,
            notes: self.unused[student].iter().map(Unused::sentence).collect(),
        };
        let exact_points = self.counted().map(|column| column.points(student).unwrap_or_default()).collect();
        Row { exact_points, ..Row::graded(file, grade) }
    }

    /// A note for each exercise that gets no mark, although the student's saved progress calls it solved.
    fn missing_answers(&self, student: usize, work: &Work<'_>) -> Vec<String> {
        let solved = || work.uploads.iter().flat_map(|upload| upload.solved_without_answer());
        let missing = self.columns.iter().filter(|column| column.rows[student].status == Status::Missing);
        let note = |column: &Column<'_>| {
            let id = column.grader.id();
            format!("The file calls {id} solved, but has no answer to it. Ask the student to submit it again.")
        };
        missing.filter(|column| solved().any(|id| column.grader.has_name(id))).map(note).collect()
    }

    /// The exercises that are not only practice.
    pub fn counted(&self) -> impl Iterator<Item = &Column<'a>> {
        self.columns.iter().filter(|column| column.weight > 0)
    }

    fn total(&self, student: usize, work: &Work<'_>) -> Row {
        if work.uploads.is_empty() && !work.is_ambiguous {
            return Row::missing();
        }
        let has = |status: Status| self.counted().any(|column| column.rows[student].status == status);
        let is_empty = self.columns.iter().all(|column| column.rows[student].status == Status::Missing);
        let ungraded = self.counted().filter(|column| column.rows[student].is_ungraded());
        let mut reasons: Vec<String> = ungraded
            .map(|column| format!("{}: {}", column.grader.id(), column.rows[student].problem().unwrap_or_default()))
            .collect();
        // An unclear file may be the answer to the exercise that seems to be missing.
        let obstacles = self.unused[student].iter().filter(|one| is_empty || (one.is_unclear && has(Status::Missing)));
        reasons.extend(obstacles.map(|one| one.reason.clone()));
        let mut paths = work.uploads.iter().map(|upload| upload.place.path.clone());
        let file = paths.next().unwrap_or_default();
        let mut row = if reasons.is_empty() {
            self.sum(student, file)
        } else {
            let status = if has(Status::OutOfTime) { Status::OutOfTime } else { Status::Ungradable };
            Row { status, ..Row::ungradable(file, reasons.join("; ")) }
        };
        row.other_files = paths.collect();
        row
    }
}

/// Whether it is code that names no task, in a course with several.
fn is_ambiguous(upload: &Upload, graders: &[Grader]) -> bool {
    upload.is_unclear() && graders.iter().filter(|grader| grader.accepts(upload)).count() > 1
}

fn unused(upload: &Upload, graders: &[Grader]) -> Option<Unused> {
    let name = quoted(upload.place.name());
    let takers: Vec<&Grader> = graders.iter().filter(|grader| grader.accepts(upload)).collect();
    let is_foreign = |id: &&str| !takers.iter().any(|grader| grader.has_name(id));
    let foreign: Vec<String> = upload.exercises().into_iter().filter(is_foreign).map(str::to_owned).collect();
    let reason = match &upload.content {
        Content::Invalid(reason) | Content::Other(reason) => reason.clone(),
        _ if !foreign.is_empty() => format!("{name} answers {}, which the course doesn't have", list(&foreign)),
        _ if is_ambiguous(upload, graders) => {
            format!("{name} doesn't say which task it answers; name it after the task, such as {}.js", takers[0].id())
        }
        _ if takers.is_empty() => format!("{name} answers no exercise of the course"),
        _ => return None,
    };
    Some(Unused { file: upload.place.path.clone(), reason, is_unclear: upload.is_unclear() })
}
