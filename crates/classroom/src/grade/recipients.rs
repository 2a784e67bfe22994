//! Refuses a platform's gradebook unless it is certain who gets each mark.

use anyhow::{Result, bail, ensure};

use crate::results::Row;
use crate::students::{Roster, Student, is_moodle_path};
use crate::text::{list, quoted_path};

pub fn check_moodle(rows: &[Row], roster: &Roster) -> Result<()> {
    ensure!(
        roster.is_worksheet() || !rows.iter().any(|row| is_moodle_path(&row.file)),
        "a download from Moodle needs the assignment's grading worksheet as --roster, because only that tells a group \
         from a student, and a draft from a submission"
    );
    check(rows, "Moodle", |student| &student.moodle_id)?;
    let is_unknown = |row: &Row| row.roster_line.is_some_and(|line| roster.enrollments[line].has_no_submission);
    if let Some(files) = graded_files(rows, |row| is_unknown(row) && is_moodle_path(&row.file)) {
        bail!("the worksheet doesn't know whether these files were submitted: {files}");
    }
    Ok(())
}

pub fn check_canvas(rows: &[Row]) -> Result<()> {
    check(rows, "Canvas", |student| &student.canvas_id)
}

fn check(rows: &[Row], platform: &str, platform_id: fn(&Student) -> &String) -> Result<()> {
    if let Some(files) = graded_files(rows, |row| row.roster_line.is_none()) {
        bail!(
            "the roster has no single owner for {files}; give the current --roster of this assignment from {platform}, \
             or remove those files"
        );
    }
    if let Some(files) = graded_files(rows, |row| row.is_disputed) {
        bail!(
            "the path and the content name different students for {files}; move each file to its author's folder, \
             correct its name line, or remove it"
        );
    }
    // A platform drops or rejects a row that it can't match to a student.
    let lacks_id = |student: &Student| {
        [platform_id(student), &student.email, &student.id, &student.login].iter().all(|id| id.is_empty())
    };
    if let Some(files) = graded_files(rows, |row| lacks_id(&row.student)) {
        bail!("{platform} needs an ID or an email address for {files}; add it to the --roster");
    }
    Ok(())
}

/// The files of the graded rows that have a problem, each with its notes. `None` if there are none.
fn graded_files(rows: &[Row], has_problem: impl Fn(&Row) -> bool) -> Option<String> {
    let describe = |row: &Row| {
        let name = quoted_path(row.file.as_ref());
        if row.notes.is_empty() { name } else { format!("{name} ({})", row.notes.join(" ")) }
    };
    let files: Vec<String> = rows.iter().filter(|row| row.grade.is_some() && has_problem(row)).map(describe).collect();
    (!files.is_empty()).then(|| list(&files))
}
