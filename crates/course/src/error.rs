//! Errors in an exercise, a submission or a file of secret seeds.

use replicarium_engine::text::shortened;
use replicarium_scenario::embedding::Document;
use replicarium_scenario::{ScenarioError, ScenarioPlace};
use thiserror::Error;

/// Why an exercise or a submission can't be used, in one sentence with file, line and field.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ExerciseError {
    /// The file's text is invalid.
    #[error(transparent)]
    Text(#[from] ScenarioError),
    /// The exercise's scenario is invalid.
    #[error("{}, scenario: {error}", shortened(file))]
    Scenario {
        /// The name of the exercise's file.
        file: String,
        /// The underlying error.
        error: ScenarioError,
    },
    /// The file exceeds the size limit.
    #[error("{}: expected at most {limit} bytes, not {size}", shortened(file))]
    TooBig {
        /// The name of the file.
        file: String,
        /// The file's size, in bytes.
        size: usize,
        /// The limit, in bytes.
        limit: usize,
    },
    /// The submission is for another exercise or revision.
    #[error("{}: {message}", shortened(file))]
    Foreign {
        /// The name of the submission's file.
        file: String,
        /// The actual and the expected exercise or revision.
        message: String,
    },
    /// The file is valid TOML, but has something other than a student's progress.
    #[error("{} is not a progress file", shortened(file))]
    NotProgress {
        /// The name of the file.
        file: String,
    },
    /// A handler of the submitted code passed the limit of real time. That depends on the computer, so there is no grade.
    #[error(
        "not graded, because a handler passed the limit of real seconds; try again on a less busy computer, or look for a built-in function that works on a very large string or array"
    )]
    OutOfTime,
}

/// An error in the text of `[scenario]`, with its line counted from the top of the exercise's file.
pub(crate) fn in_scenario_text(
    file: &str,
    source: &str,
    document: &Document<'_>,
    mut error: ScenarioError,
) -> ExerciseError {
    let text = document.root().get("scenario").and_then(|scenario| scenario.get_ref().get("text"));
    if let (ScenarioPlace::Line(line), Some(span)) = (&mut error.place, text.map(toml::Spanned::span)) {
        let lines_above = source[..span.start].matches('\n').count();
        let literal = &source[span];
        // TOML drops a line break right after the opening quotes.
        let skipped = usize::from(literal.trim_start_matches(['"', '\'']).starts_with(['\r', '\n']));
        *line = lines_above + (skipped + *line).min(literal.lines().count());
        file.clone_into(&mut error.file);
    }
    ExerciseError::Scenario { file: file.to_owned(), error }
}
