//! Who is working, and for which assignment.

use super::NOBODY;
use crate::submission::assignment::assigned_seed;

/// A student at work.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Learner {
    assignment: Option<String>,
    student: Option<String>,
    is_on_platform: bool,
    is_in_assessment: bool,
}

impl Learner {
    /// The student with this ID, working for the assignment with this key.
    #[must_use]
    pub fn new(assignment: Option<String>, student: Option<String>) -> Self {
        Self { assignment, student, ..Self::default() }
    }

    /// A learning platform takes scores, so there a try counts even if its answer found no room.
    #[must_use]
    pub fn on_platform(self, is_on_platform: bool) -> Self {
        Self { is_on_platform, ..self }
    }

    /// An assessment is no practice, even without an assignment.
    #[must_use]
    pub fn in_assessment(self, is_in_assessment: bool) -> Self {
        Self { is_in_assessment, ..self }
    }

    /// Whether a learning platform records the student's score.
    #[must_use]
    pub fn is_on_platform(&self) -> bool {
        self.is_on_platform
    }

    /// Whether the student works for an assignment.
    #[must_use]
    pub fn is_assigned(&self) -> bool {
        self.assignment.is_some()
    }

    /// Whether the student works on their own, outside any assignment, assessment or platform.
    #[must_use]
    pub fn is_practising(&self) -> bool {
        !self.is_assigned() && !self.is_in_assessment && !self.is_on_platform
    }

    /// The student's ID, if they work for an assignment.
    #[must_use]
    pub fn assigned_student(&self) -> Option<&str> {
        self.student().filter(|_| self.is_assigned())
    }

    /// The seed that the assignment gives the student in this exercise.
    #[must_use]
    pub fn assigned_seed(&self, id: &str) -> Option<u64> {
        Some(assigned_seed(self.assignment.as_deref()?, self.student()?, id))
    }

    /// Whether this is the student's ID.
    #[must_use]
    pub fn has_id(&self, id: &str) -> bool {
        self.student_key() == Some(key_of(id))
    }

    /// The ID that was given last, even if the student has left the assignment.
    #[must_use]
    pub fn student(&self) -> Option<&str> {
        self.student.as_deref()
    }

    pub(super) fn student_key(&self) -> Option<String> {
        self.student().map(key_of)
    }

    /// The owner of what the student does now.
    pub(super) fn owner(&self) -> String {
        self.assigned_student().map_or_else(|| NOBODY.to_owned(), key_of)
    }
}

/// The case and the surrounding spaces of an ID don't matter.
pub(super) fn key_of(student: &str) -> String {
    student.trim().to_lowercase()
}
