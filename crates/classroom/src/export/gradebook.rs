//! CSV files that Moodle and Canvas import. They have no empty mark, because an import would erase the existing one.

use anyhow::Result;

use super::csv::{BYTE_ORDER_MARK, write};
use crate::results::{Points, Row, Status};
use crate::students::{Roster, Student, Wording};

/// A column of grades for Canvas.
pub struct Assignment<'a> {
    pub heading: &'a str,
    pub points: Points,
    pub rows: &'a [Row],
    /// Its column in the roster, if Canvas already has the assignment.
    pub column: Option<usize>,
}

impl Assignment<'_> {
    /// Canvas leaves an empty cell out of the percentage, so a skipped exercise gets 0, unless it already has a mark.
    fn cell(&self, student: usize, roster: &Roster) -> String {
        let row = &self.rows[student];
        if row.status == Status::Missing
            && let Some((line, column)) = row.roster_line.zip(self.column)
            && let Some(existing) = roster.cell(line, column)
        {
            return existing.to_owned();
        }
        row.score_out_of(self.points).unwrap_or_default().to_string()
    }
}

/// A grading worksheet. Moodle's gradebook import reads it too, by the email address.
pub fn moodle(rows: &[Row], points: Points, wording: &Wording) -> Result<String> {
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
    for row in rows {
        let Some(grade) = row.score_out_of(points) else { continue };
        let Student { name, id, email, login, moodle_id, .. } = row.student.clone();
        let identifier = if moodle_id.is_empty() { moodle_id } else { format!("{}{moodle_id}", wording.participant) };
        // Moodle shows feedback as HTML.
        let feedback = html_escape::encode_text(&feedback(row)).into_owned();
        let maximum = points.to_string();
        records.push(vec![identifier, name, email, id, login, grade.to_string(), maximum, String::new(), feedback]);
    }
    Ok(BYTE_ORDER_MARK.to_owned() + &write(&records)?)
}

/// A gradebook with these assignments, for the students whose overall result in `rows` has a grade.
pub fn canvas(rows: &[Row], assignments: &[Assignment<'_>], roster: &Roster) -> Result<String> {
    let mut header = ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"].map(str::to_owned).to_vec();
    header.extend(assignments.iter().map(|assignment| assignment.heading.to_owned()));
    let mut possible = ["Points Possible", "", "", "", ""].map(str::to_owned).to_vec();
    possible.extend(assignments.iter().map(|assignment| assignment.points.to_string()));
    let mut records = vec![header, possible];
    for (index, row) in rows.iter().enumerate().filter(|(_, row)| row.grade.is_some()) {
        let Student { id, email, login, section, canvas_id, .. } = row.student.clone();
        let login = if login.is_empty() { email } else { login };
        let mut record = vec![row.student.label().to_owned(), canvas_id, id, login, section];
        record.extend(assignments.iter().map(|assignment| assignment.cell(index, roster)));
        records.push(record);
    }
    Ok(BYTE_ORDER_MARK.to_owned() + &write(&records)?)
}

fn feedback(row: &Row) -> String {
    let Some(grade) = &row.grade else { return String::new() };
    let missed = row.missed().map(|one| {
        let stop = if one.title.ends_with(['.', '?', '!']) { "" } else { "." };
        format!("Missed: {}{stop} {}", one.title, one.feedback)
    });
    let score = format!("{} of {} points.", row.score().unwrap_or_default(), grade.maximum);
    let tries = row.tries.filter(|tries| *tries > 1).map(|tries| format!("Tries: {tries}."));
    let remarks = grade.refusal.iter().chain(&grade.notes).chain(&tries).cloned();
    [score].into_iter().chain(missed).chain(remarks).collect::<Vec<_>>().join(" ")
}
