//! CSV files that Moodle and Canvas import.

use anyhow::{Result, bail, ensure};
use replicarium_engine::text::quoted;

use super::csv::{BYTE_ORDER_MARK, write};
use super::ungradable;
use crate::results::{Points, Row, Status};
use crate::students::{Roster, Student, Wording};
use crate::text::{list, quoted_path};

/// The row's score out of this maximum. A row without a grade stays empty.
fn share(row: &Row, maximum: Points) -> String {
    row.score_out_of(maximum).map_or_default(|points| points.to_string())
}

/// A column of grades.
pub struct Assignment<'a> {
    pub heading: String,
    pub points: Points,
    pub rows: &'a [Row],
    /// The course's totals, if this is an exercise that counts towards them.
    pub totals: Option<&'a [Row]>,
}

impl Assignment<'_> {
    fn cell(&self, student: usize) -> String {
        let row = &self.rows[student];
        // The platforms leave an empty cell out of the percentage, so a student gets either all cells or none.
        match self.totals {
            Some(totals) if totals[student].grade.is_none() => String::new(),
            Some(_) if row.status == Status::Missing => "0".to_owned(),
            _ => share(row, self.points),
        }
    }
}

/// The column of a Canvas gradebook, such as `Week 3 (417)`, for an assignment's name, and its possible points.
pub fn canvas_column<'a>(roster: &'a Roster, assignment: &str) -> Result<Option<(&'a str, &'a str)>> {
    let is_named = |heading: &str| {
        let title = heading.rsplit_once(" (").map_or(heading, |(title, _)| title);
        heading == assignment || title.to_lowercase() == assignment.to_lowercase()
    };
    let found: Vec<_> = roster.assignments.iter().filter(|(heading, _)| is_named(heading)).collect();
    let headings: Vec<String> = found.iter().map(|(heading, _)| quoted(heading)).collect();
    ensure!(found.len() <= 1, "the roster has the assignments {}; choose one with --assignment", list(&headings));
    Ok(found.first().map(|(heading, points)| (heading.as_str(), points.as_str())))
}

/// A grading worksheet. Moodle's gradebook import reads it too, by the email address, and can map the
/// further columns to other grade items.
pub fn moodle(rows: &[Row], points: Points, further: &[Assignment<'_>], wording: &Wording) -> Result<String> {
    let header = [
        "Identifier",
        "Full name",
        "Email address",
        "ID number",
        "Username",
        "Grade",
        "Maximum Grade",
        "Last modified (grade)",
        "Feedback comments",
    ];
    let mut records = vec![header.map(|english| wording.heading(english).to_owned()).to_vec()];
    records[0].extend(further.iter().map(|assignment| assignment.heading.clone()));
    for (index, row) in rows.iter().enumerate() {
        let Student { name, id, email, login, moodle_id, .. } = row.student.clone();
        let identifier = if moodle_id.is_empty() { moodle_id } else { format!("{}{moodle_id}", wording.participant) };
        // Moodle shows feedback as HTML.
        let feedback = html_escape::encode_text(&feedback(row)).into_owned();
        let grade = share(row, points);
        let maximum = points.to_string();
        let mut record = vec![identifier, name, email, id, login, grade, maximum, String::new(), feedback];
        record.extend(further.iter().map(|assignment| assignment.cell(index)));
        records.push(record);
    }
    Ok(BYTE_ORDER_MARK.to_owned() + &write(&records)?)
}

/// A gradebook with these assignments.
pub fn canvas(rows: &[Row], assignments: &[Assignment<'_>]) -> Result<String> {
    let mut header = ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"].map(str::to_owned).to_vec();
    header.extend(assignments.iter().map(|assignment| assignment.heading.clone()));
    let mut possible = ["Points Possible", "", "", "", ""].map(str::to_owned).to_vec();
    possible.extend(assignments.iter().map(|assignment| assignment.points.to_string()));
    let mut records = vec![header, possible];
    for (index, row) in rows.iter().enumerate() {
        let Student { id, email, login, section, canvas_id, .. } = row.student.clone();
        let login = if login.is_empty() { email } else { login };
        let mut record = vec![row.student.label().to_owned(), canvas_id, id, login, section];
        record.extend(assignments.iter().map(|assignment| assignment.cell(index)));
        records.push(record);
    }
    Ok(BYTE_ORDER_MARK.to_owned() + &write(&records)?)
}

pub fn check_moodle(rows: &[Row], roster: &Roster) -> Result<()> {
    if let Some(scale) = &roster.scale {
        bail!(
            "the assignment uses the scale {}, so Moodle would skip grades in points; set its grade type to Point and \
             download the worksheet again, or use --format csv and enter the grades yourself",
            quoted(scale)
        );
    }
    check_identified(rows, "Moodle", |student| [&student.moodle_id, &student.email, &student.id, &student.login])
}

/// Whether a row has only the number from a Moodle folder, and no worksheet shows that it is a student's.
pub fn has_unconfirmed_participants(rows: &[Row], roster: &Roster) -> bool {
    let is_unconfirmed = |one: &Student| !one.moodle_id.is_empty() && one.id.is_empty() && one.email.is_empty();
    roster.students.iter().all(|student| student.moodle_id.is_empty())
        && rows.iter().any(|row| is_unconfirmed(&row.student))
}

pub fn check_canvas(rows: &[Row]) -> Result<()> {
    check_identified(rows, "Canvas", |student| [&student.canvas_id, &student.email, &student.id, &student.login])
}

/// A platform drops or rejects a row that it can't match to a student.
fn check_identified(rows: &[Row], platform: &str, ids: fn(&Student) -> [&String; 4]) -> Result<()> {
    let unknown = rows.iter().filter(|row| ids(&row.student).iter().all(|id| id.is_empty()));
    let describe = |row: &Row| {
        let name = if row.file.is_empty() { quoted(row.label()) } else { quoted_path(row.file.as_ref()) };
        if row.notes.is_empty() { name } else { format!("{name} ({})", row.notes.join(" ")) }
    };
    let unknown: Vec<String> = unknown.map(describe).collect();
    ensure!(
        unknown.is_empty(),
        "{platform} needs an ID or an email address for {}; use {platform}'s own download, give a --roster that \
         lists them, or remove files that are not a student's",
        list(&unknown)
    );
    Ok(())
}

fn feedback(row: &Row) -> String {
    let Some(grade) = &row.grade else {
        return if row.status == Status::Missing { "Nothing was submitted.".to_owned() } else { ungradable(row) };
    };
    let missed = row.missed().map(|one| {
        let stop = if one.title.ends_with(['.', '?', '!']) { "" } else { "." };
        format!("Missed: {}{stop} {}", one.title, one.feedback)
    });
    let score = format!("{} of {} points.", row.score().unwrap_or_default(), grade.maximum);
    let tries = row.tries.filter(|tries| *tries > 1).map(|tries| format!("Tries: {tries}."));
    let remarks = grade.refusal.iter().chain(&grade.notes).chain(&tries).cloned();
    [score].into_iter().chain(missed).chain(remarks).collect::<Vec<_>>().join(" ")
}
