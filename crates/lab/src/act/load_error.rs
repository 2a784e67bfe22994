//! The error of loading a course or an exercise.

use replicarium_course::ExerciseError;

/// Why a course or an exercise can't be opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LoadError {
    pub(crate) message: String,
    /// Whether the server said that it has no such file.
    pub(crate) is_missing: bool,
    /// Whether a download failed, so that another attempt may succeed.
    pub(crate) can_retry: bool,
}

impl LoadError {
    pub(crate) fn missing(file: &str) -> Self {
        Self { message: format!("there is no {file} in this course"), is_missing: true, can_retry: false }
    }

    pub(crate) fn download(message: String) -> Self {
        Self { message, is_missing: false, can_retry: true }
    }

    pub(crate) fn map_message(self, reword: impl FnOnce(&str) -> String) -> Self {
        Self { message: reword(&self.message), ..self }
    }
}

impl From<String> for LoadError {
    fn from(message: String) -> Self {
        Self { message, is_missing: false, can_retry: false }
    }
}

impl From<ExerciseError> for LoadError {
    fn from(error: ExerciseError) -> Self {
        error.to_string().into()
    }
}

impl From<LoadError> for String {
    fn from(failure: LoadError) -> Self {
        failure.message
    }
}
