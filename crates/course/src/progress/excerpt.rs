//! A part of one student's progress, for a reader who must learn nothing about the browser's other users.

use std::collections::BTreeSet;

use super::register::Register;
use super::{Learner, Progress};
use crate::submission::Submission;

impl Progress {
    /// What the student has done at these exercises. Outside an assignment it has no name and no ID, because those may
    /// be an earlier user's.
    #[must_use]
    pub fn excerpt(&self, learner: &Learner, exercises: &BTreeSet<String>) -> Self {
        let owner = learner.owner();
        let mut excerpt = Self::default();
        if self.last().is_some_and(|last| exercises.contains(last)) {
            excerpt.last = self.last.clone();
        }
        if let Some(student) = learner.assigned_student() {
            excerpt.student = Register::new(Some(student.to_owned()), 0);
            excerpt.names.extend(self.names.get(&owner).map(|name| (owner.clone(), name.clone())));
        }
        for id in exercises {
            let Some(mut record) = self.records.get(id).and_then(|records| records.get(&owner)).cloned() else {
                continue;
            };
            if !learner.is_assigned() {
                for one in &mut record.graded {
                    one.submission = one.submission.as_deref().and_then(anonymous_submission);
                }
            }
            excerpt.record_mut(id, &owner).merge(record);
        }
        excerpt
    }
}

/// The text of a submission without its name and student ID. `None` if it can't be read.
#[must_use]
pub fn anonymous_submission(text: &str) -> Option<String> {
    let mut submission = Submission::read("submission.toml", text).ok()?;
    submission.name = None;
    submission.provenance.student = None;
    submission.saved_text()
}
