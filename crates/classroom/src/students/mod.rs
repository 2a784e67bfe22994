//! Decides which files belong to which student.

mod attribution;
mod clues;
mod directory;
mod folders;
mod groups;
mod joining;
mod matching;
mod names;
mod platform;
mod roster;
mod worksheet;

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Serialize;

pub use self::joining::join_exercises;
pub use self::platform::{is_moodle_path, is_student_file};
pub use self::roster::{CanvasAssignment, ROSTER_SIZE_LIMIT_BYTES, Roster};
pub use self::worksheet::{Wording, is_worksheet_header};
use crate::intake::Upload;

/// What the platform and the roster say about a student. Unknown fields are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Student {
    pub name: String,
    /// The institution's ID.
    pub id: String,
    pub email: String,
    pub login: String,
    pub section: String,
    /// The participant number in one Moodle assignment.
    pub moodle_id: String,
    pub canvas_id: String,
}

impl Student {
    /// The platform, and the student's ID there.
    fn platform_id(&self) -> Option<(&'static str, &str)> {
        [("Moodle", self.moodle_id.as_str()), ("Canvas", &self.canvas_id)].into_iter().find(|(_, id)| !id.is_empty())
    }

    /// The institution's ID, or else the platform's.
    pub fn any_id(&self) -> &str {
        if self.id.is_empty() { self.platform_id().map_or("", |(_, id)| id) } else { &self.id }
    }

    /// What tells the student from another of the same name.
    pub fn distinction(&self) -> Option<String> {
        let own = [&self.id, &self.email, &self.login].into_iter().find(|text| !text.is_empty()).cloned();
        own.or_else(|| self.platform_id().map(|(platform, id)| format!("{platform} {id}")))
    }

    /// The name, or else whatever identifies the student.
    pub fn label(&self) -> &str {
        let known = [self.name.as_str(), &self.email, &self.login, self.any_id()];
        known.into_iter().find(|text| !text.is_empty()).unwrap_or_default()
    }
}

/// A student with all of their files.
#[derive(Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub struct Work<'a> {
    pub student: Student,
    /// The student's place in the roster.
    pub roster_line: Option<usize>,
    /// The name of the student's file or folder, where no platform names the student.
    pub label: &'a str,
    pub uploads: Vec<&'a Upload>,
    /// All members of the group that submitted the files. Empty for a student's own work.
    pub members: Arc<[Student]>,
    pub is_late: bool,
    /// Whether the worksheet says that the files were uploaded but not submitted.
    pub is_draft: bool,
    /// Whether the student has no files, but some that could not be matched may be theirs.
    pub is_ambiguous: bool,
    /// Whether another student's name or ID is typed into a file that no platform gives to this one.
    pub is_disputed: bool,
    pub notes: Vec<String>,
}

impl<'a> Work<'a> {
    /// All files as the work of one student.
    pub fn from_uploads(uploads: &'a [Upload]) -> Self {
        Self { uploads: uploads.iter().collect(), ..Self::default() }
    }

    /// The student with only these files, and without the remarks on the whole work.
    pub fn part(&self, uploads: Vec<&'a Upload>) -> Self {
        Self {
            is_draft: self.is_draft && !uploads.is_empty(),
            uploads,
            notes: Vec::new(),
            is_late: false,
            ..self.clone()
        }
    }

    /// The students who may have made the files.
    pub fn authors(&self) -> &[Student] {
        if self.members.is_empty() { std::slice::from_ref(&self.student) } else { &self.members }
    }

    /// Drops the number from the path, so that no gradebook gives this grade to the student who has that number.
    fn withhold(&mut self, reason: String) {
        self.student = Student { name: std::mem::take(&mut self.student.name), ..Student::default() };
        self.notes.push(reason);
    }

    fn absorb(&mut self, other: Self) {
        let own = &mut self.student;
        let found = other.student;
        for (field, value) in
            [(&mut own.name, found.name), (&mut own.moodle_id, found.moodle_id), (&mut own.canvas_id, found.canvas_id)]
        {
            if field.is_empty() {
                *field = value;
            }
        }
        self.uploads.extend(other.uploads);
        if !other.members.is_empty() {
            self.members = other.members;
        }
        self.is_late |= other.is_late;
        self.is_disputed |= other.is_disputed;
        self.notes.extend(other.notes);
        self.notes.dedup();
    }
}

/// Removes the earlier reports from the uploads, and returns them. One that a platform gives to a student stays.
pub fn take_reports(uploads: &mut Vec<Upload>, roster: Option<&Roster>) -> Vec<Upload> {
    let mut owners = platform::owners(uploads, roster).into_iter();
    let reports = uploads.extract_if(.., |upload| {
        let owner = owners.next().flatten();
        upload.is_report && owner.is_none()
    });
    reports.collect()
}

/// The work of each student, in the order of the paths. Students who submitted nothing come last.
pub fn group<'a>(uploads: &'a [Upload], roster: Option<&Roster>) -> Vec<Work<'a>> {
    let mut accounts: BTreeMap<(String, String), Work<'a>> = BTreeMap::new();
    let mut unnamed: Vec<&Upload> = Vec::new();
    for (upload, owner) in uploads.iter().zip(platform::owners(uploads, roster)) {
        if let Some(platform::Owner { student, is_late }) = owner {
            let account = accounts.entry((student.moodle_id.clone(), student.canvas_id.clone())).or_default();
            account.absorb(Work { student, is_late, uploads: vec![upload], ..Work::default() });
        } else {
            unnamed.push(upload);
        }
    }
    let mut class: Vec<Work<'a>> = accounts.into_values().collect();
    for source in unnamed.chunk_by(|a, b| a.place.source == b.place.source) {
        class.extend(folders::split(source).into_iter().map(|(label, uploads)| Work {
            label,
            uploads,
            ..Work::default()
        }));
    }
    let order = |work: &Work<'a>| work.uploads.first().map(|upload| (upload.place.source, &upload.place.parts));
    class.sort_by_key(order);
    match roster {
        Some(roster) => matching::apply(class, roster),
        None => class,
    }
}
