//! The moves of a lesson's task in the stored progress.
//!
//! They are the only answer of the draft's attempt, because earlier releases refuse progress with an unknown field.

use replicarium_course::{Exercise, Submission};

const KEY: &str = "task";

/// The attempt that holds these short names of actions; `None` if there are none.
pub(super) fn attempt(lesson: &Exercise, moves: &[String]) -> Option<String> {
    if moves.is_empty() {
        return None;
    }
    let mut submission = Submission::new(lesson);
    submission.answers.insert(KEY.to_owned(), moves.join(" "));
    submission.text()
}

pub(super) fn read(attempt: &str) -> Vec<String> {
    let submission = Submission::read("attempt.toml", attempt).ok();
    let moves = submission.as_ref().and_then(|submission| submission.answers.get(KEY));
    moves.iter().flat_map(|moves| moves.split(' ')).map(str::to_owned).collect()
}
