//! Whether a submission is the student's own first try at the current exercise.

use std::collections::BTreeMap;

use anyhow::{Result, bail, ensure};
use replicarium_course::{Exercise, Streak, Submission, assigned_seed};
use replicarium_engine::text::quoted;

use crate::students::Student;
use crate::text::list_of;

const UNKNOWN_TRIES: &str = "The number of tries is unknown, as in a submission from an earlier release, so this may \
                             not be a first try; --require-tries refuses it.";
const DELETED_TRIES: &str = "The file has no tries, although its release records them. If the student didn't edit it, \
                             ask them to open the exercise and save it again.";

/// The teacher's requirements for a submission, in addition to the exercise's criteria.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of the command line")]
pub struct Rules {
    pub assignment_key: Option<String>,
    pub is_first_try_only: bool,
    pub requires_tries: bool,
    pub counts_drafts: bool,
    pub is_assessment: bool,
    pub min_revision: Option<u32>,
}

impl Rules {
    /// Rejects a submission that breaks a rule, or returns the notes for the teacher.
    pub fn check(&self, exercise: &Exercise, submission: &Submission, authors: &[Student]) -> Result<Vec<String>> {
        let mut notes = Vec::new();
        if let Some(least) = self.min_revision {
            let revision = submission.revision;
            ensure!(
                revision >= least,
                "it was made for revision {revision}, and only revision {least} or later counts"
            );
        }
        if submission.provenance.follows_other_id {
            notes.push("Another student ID had tried this exercise in the same browser.".to_owned());
        }
        // The workshop has one variant and counts no tries, because checking the code is part of writing it.
        if exercise.is_workshop_task() && submission.seed == exercise.first_seed {
            return Ok(notes);
        }
        if submission.provenance.is_revealed {
            ensure!(
                !self.is_first_try_only,
                "it is not a first try, because the page had already shown this variant's answers"
            );
            notes.push("Not a first try: the page had already shown this variant's answers.".to_owned());
        }
        notes.extend(self.check_tries(exercise, submission)?);
        if let Some(key) = &self.assignment_key {
            notes.extend(check_variant(key, submission, authors)?);
        }
        Ok(notes)
    }

    fn check_tries(&self, exercise: &Exercise, submission: &Submission) -> Result<Option<String>> {
        let Some(tries) = submission.provenance.tries else {
            let is_old = submission.predates_tries();
            let needs_tries = self.requires_tries || (self.is_first_try_only && !is_old);
            ensure!(!needs_tries, "it doesn't record its tries; solve the exercise again on the current page");
            let matters = self.is_first_try_only || exercise.streak().is_some();
            let note = if is_old { UNKNOWN_TRIES } else { DELETED_TRIES };
            return Ok(matters.then(|| note.to_owned()));
        };
        if submission.provenance.is_first_try() == Some(true) {
            return Ok(None);
        }
        ensure!(!self.is_first_try_only, "it is not a first try, but try {tries}");
        Ok(Some(format!("Submitted on try {tries}.")))
    }
}

/// The seed must come from an ID that the roster has for the student, or for any member of their group. Without one,
/// only the ID that the student typed can be checked.
fn check_variant(key: &str, submission: &Submission, authors: &[Student]) -> Result<Option<String>> {
    // Grading checks that the streak leads from its first seed to the submission's.
    let seed = submission.provenance.streak.as_ref().map_or(submission.seed, Streak::first_seed);
    let is_assigned_to = |id: &str| assigned_seed(key, id, &submission.exercise) == seed;
    let mut known: Vec<&str> = authors.iter().flat_map(|one| [one.id.as_str(), &one.login, &one.email]).collect();
    known.retain(|id| !id.is_empty());
    if known.iter().any(|id| is_assigned_to(id)) {
        return Ok(None);
    }
    match submission.provenance.student.as_deref().filter(|typed| is_assigned_to(typed)) {
        Some(typed) if known.is_empty() => Ok(Some(format!(
            "The variant is that of the typed ID {}, and no --roster confirms whose ID that is.",
            quoted(typed)
        ))),
        Some(typed) if authors.len() > 1 => {
            bail!("it is the variant of the ID {}, which no member of this group has", quoted(typed))
        }
        Some(typed) => {
            bail!("it is the variant of the ID {}, but this student's ID is {}", quoted(typed), quoted(known[0]))
        }
        None => bail!(
            "it is not this student's variant (seed {}); check that --assignment-key is spelled as in the assignment's \
             link, and that the student used that link",
            submission.seed
        ),
    }
}

/// A submission's text without its name and engine, for detecting copies.
pub fn fingerprint(submission: &Submission) -> Option<String> {
    let is_empty = submission.answers.is_empty() && submission.overrides.is_empty() && submission.commands.is_empty();
    if is_empty {
        return None;
    }
    Submission { name: None, engine: String::new(), ..submission.clone() }.text()
}

/// For each student, given as a label, a file and a fingerprint, a note that names the others with the same submission.
/// The members of a group share one file, which is not a copy.
pub fn identical(students: &[(&str, &str, Option<&str>)]) -> Vec<Option<String>> {
    let mut groups: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    let mut members: BTreeMap<_, usize> = BTreeMap::new();
    for (index, (_, file, fingerprint)) in students.iter().enumerate() {
        if let Some(fingerprint) = fingerprint {
            groups.entry(fingerprint).or_default().push(index);
            *members.entry([*fingerprint, *file]).or_default() += 1;
        }
    }
    let note = |(_, file, fingerprint): &(&str, &str, Option<&str>)| {
        let fingerprint = (*fingerprint)?;
        let group = &groups[fingerprint];
        let total = group.len() - members[&[fingerprint, *file]];
        let others = group.iter().filter(|other| students[**other].1 != *file).map(|other| students[*other].0);
        (total > 0).then(|| format!("Identical to the submission of {}.", list_of(others, total)))
    };
    students.iter().map(note).collect()
}
