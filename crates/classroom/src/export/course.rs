//! A course's grades, with a row for each student, a column for each exercise and a total.

use std::fmt::Write as _;

use anyhow::Result;
use serde::Serialize;

use super::html::{document, escape, results};
use super::{Class, summary};
use crate::results::{Column, Gradebook, Points, Row, Status, Unused};
use crate::students::Student;
use crate::text::{Lines, count};

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct StudentReport<'a> {
    student: &'a Student,
    status: Status,
    total: Option<Points>,
    maximum: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'a str>,
    late: bool,
    notes: &'a [String],
    exercises: Vec<ExerciseReport<'a>>,
    unused_files: &'a [Unused],
}

#[derive(Serialize)]
struct ExerciseReport<'a> {
    exercise: &'a str,
    weight: u32,
    points: Option<Points>,
    #[serde(flatten)]
    row: &'a Row,
}

pub fn json(book: &Gradebook<'_>) -> Result<String> {
    let mut students = Vec::new();
    for (student, total) in book.totals.iter().enumerate() {
        let exercises = book.columns.iter().map(|column| ExerciseReport {
            exercise: column.grader.id(),
            weight: column.weight,
            points: column.points(student),
            row: &column.rows[student],
        });
        students.push(StudentReport {
            student: &total.student,
            status: total.status,
            total: total.score(),
            maximum: book.maximum(),
            error: total.error.as_deref(),
            late: total.late,
            notes: &total.notes,
            exercises: exercises.collect(),
            unused_files: &book.unused[student],
        });
    }
    crate::text::json(&students)
}

pub fn csv(book: &Gradebook<'_>) -> Result<String> {
    // An exercise's short name has no underscore, so it can't be the name of another column.
    let mut header = vec!["student_name", "student_id", "student_email"];
    header.extend(book.columns.iter().map(|column| column.grader.id()));
    header.extend(["total_score", "total_maximum", "submission_status", "submission_files", "submission_notes"]);
    let mut records = vec![header.into_iter().map(str::to_owned).collect()];
    for (student, total) in book.totals.iter().enumerate() {
        let mut record =
            [total.student.name.as_str(), total.student_id(), &total.student.email].map(str::to_owned).to_vec();
        record.extend(cells(book, student, ""));
        let files = [std::slice::from_ref(&total.file), &total.other_files].concat().join(", ");
        record.extend([
            book.maximum().to_string(),
            <&str>::from(total.status).to_owned(),
            files,
            notes(book, student).join(" "),
        ]);
        records.push(record);
    }
    super::csv::write(&records)
}

pub fn table(book: &Gradebook<'_>) -> String {
    let mut lines = Lines::default();
    let exercises = count(book.columns.len(), "exercise");
    lines.add(format_args!("{}, {exercises}, {}", book.title, count(book.maximum() as usize, "point")));
    lines.add("");
    let ids = book.columns.iter().map(|column| column.grader.id());
    let maxima = book.columns.iter().map(Column::maximum).chain([book.maximum()]).map(|points| format!("of {points}"));
    let mut rows: Vec<Vec<String>> = vec![
        ["student"].into_iter().chain(ids).chain(["total"]).map(str::to_owned).collect(),
        [String::new()].into_iter().chain(maxima).collect(),
    ];
    for (student, total) in book.totals.iter().enumerate() {
        rows.push([vec![total.label().to_owned()], cells(book, student, "missing")].concat());
    }
    super::table::align(&rows, &mut lines);
    for (student, total) in book.totals.iter().enumerate() {
        let notes = notes(book, student);
        if !notes.is_empty() {
            lines.add("");
            lines.add(total.label());
        }
        for note in notes {
            lines.add(format_args!("    {note}"));
        }
    }
    lines.add("");
    lines.add(summary(&book.totals, "got full marks"));
    lines.finish()
}

pub fn html(book: &Gradebook<'_>, site: &str) -> Result<String> {
    let mut page = format!("<p>{}</p>\n", summary(&book.totals, "got full marks"));
    page.push_str("<div class=\"overview\" role=\"region\" aria-label=\"Points\" tabindex=\"0\">\n");
    page.push_str("<table>\n<thead><tr><th>Student</th>");
    for column in &book.columns {
        write!(page, "<th>{}<small>of {}</small></th>", escape(&column.grader.current().title), column.maximum())?;
    }
    writeln!(page, "<th>Total<small>of {}</small></th><th>Notes</th></tr></thead>\n<tbody>", book.maximum())?;
    for (student, total) in book.totals.iter().enumerate() {
        write!(page, "<tr><th scope=\"row\">{}</th>", escape(total.label()))?;
        for cell in cells(book, student, "missing") {
            write!(page, "<td class=\"short\">{cell}</td>")?;
        }
        page.push_str("<td>");
        for note in notes(book, student) {
            write!(page, "<small>{}</small>", escape(&note))?;
        }
        page.push_str("</td></tr>\n");
    }
    page.push_str("</tbody>\n</table>\n</div>\n");
    for column in &book.columns {
        let class = Class { exercise: column.grader.current(), rows: &column.rows };
        let title = escape(&class.exercise.title);
        writeln!(page, "<details>\n<summary>{title}</summary>\n{}</details>", results(&class, site, 0)?)?;
    }
    Ok(document(book.title, &page))
}

/// A student's points in each exercise, and the total.
fn cells(book: &Gradebook<'_>, student: usize, missing: &str) -> Vec<String> {
    let cell = |row: &Row, points: Option<Points>| match points {
        Some(points) => points.to_string(),
        None if row.is_ungraded() => "not graded".to_owned(),
        None => missing.to_owned(),
    };
    let total = &book.totals[student];
    let exercises = book.columns.iter().map(|column| cell(&column.rows[student], column.points(student)));
    exercises.chain([cell(total, total.score())]).collect()
}

/// Everything that the teacher should know about a student's files, as sentences.
pub fn notes(book: &Gradebook<'_>, student: usize) -> Vec<String> {
    let mut notes = book.totals[student].notes.clone();
    for column in book.columns.iter().filter(|column| column.rows[student].status != Status::Missing) {
        let row = &column.rows[student];
        let texts = row.problem().into_iter().chain(row.all_notes());
        notes.extend(texts.map(|text| format!("{}: {}.", column.grader.id(), text.trim_end_matches('.'))));
    }
    notes.extend(book.unused[student].iter().map(Unused::sentence));
    notes
}
