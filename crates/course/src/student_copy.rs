//! The version of an exercise's file that can be handed to students.

use super::error::ExerciseError;
use super::manuscript::Manuscript;
use super::task::Exercise;

/// The first line of a student's copy.
const HEADER: &str = "# Student copy";

impl Exercise {
    /// Its file without solutions, wrong tries, teacher's notes and comments. It grades exactly like the whole file.
    ///
    /// # Errors
    /// If `source` was changed, and is no longer TOML.
    pub fn student_copy(&self) -> Result<String, ExerciseError> {
        let mut draft = Manuscript::read(&self.file, &self.source)?;
        for section in ["solution", "wrong", "teacher"] {
            draft.remove(section);
        }
        Ok(format!("{HEADER}\n{}", draft.text()))
    }

    /// Whether its solutions and wrong tries were left out on purpose.
    pub(super) fn is_student_copy(&self) -> bool {
        self.source.lines().next() == Some(HEADER) && self.solutions.is_empty() && self.wrong.is_empty()
    }
}
