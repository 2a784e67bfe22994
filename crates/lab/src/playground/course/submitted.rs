//! Opens a submission file: its exercise is restored as submitted and graded again.

use replicarium_course::Submission;

use crate::browser::dom;
use crate::course::address;
use crate::playground::Playground;

impl Playground {
    /// Opens a text if it is a submission, or reports its error; returns whether it is one.
    pub(in crate::playground) fn open_submission(&mut self, file: &str, text: &str) -> bool {
        if !is_submission(text) {
            return false;
        }
        match Submission::read(file, text) {
            Ok(submission) => {
                let to = address(Some(&submission.exercise));
                self.dialog = None;
                self.enter_course(false);
                self.with_course(|course| course.submitted = Some(submission));
                if dom::fragment() == to.trim_start_matches('#') {
                    self.visit_course(to.trim_start_matches('#'));
                } else if let Some(window) = dom::window() {
                    window.location().set_hash(&to).ok();
                }
            }
            Err(error) => self.notify(format!("This submission can't be opened: {error}."), true),
        }
        true
    }
}

/// Whether a text has a `submission` field before its first table.
fn is_submission(text: &str) -> bool {
    let mut fields = text.lines().map(str::trim).take_while(|line| !line.starts_with('['));
    fields.any(|line| line.strip_prefix("submission").is_some_and(|rest| rest.trim_start().starts_with('=')))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_submission_is_detected_by_its_top_level_field() {
        assert!(is_submission("# Mine\nsubmission = 1\nexercise = \"a\"\n"));
        assert!(is_submission("exercise = \"a\"\nsubmission=1"));
        assert!(!is_submission("version = 1\nsubmissions = 3\n\n[a]\nsubmission = 1\n"));
    }
}
