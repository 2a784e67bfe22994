//! The error of loading a course or an exercise.

use replicarium_course::ExerciseError;
use replicarium_engine::text::quoted;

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

    /// The sentence for an exercise that failed to open. In a teacher's selection, a missing one is no mistake.
    pub(crate) fn exercise_error(self, may_be_omitted: bool) -> Self {
        if self.is_missing && may_be_omitted {
            return self.map_message(|_| "That exercise is not part of this course. Choose one below.".to_owned());
        }
        self.map_message(|error| format!("This exercise can't be opened: {error}."))
    }

    /// The sentence for a submission whose exercise failed to open.
    pub(crate) fn submission_error(self, exercise: &str) -> Self {
        if !self.is_missing {
            return self.exercise_error(false);
        }
        self.map_message(|_| {
            let exercise = quoted(exercise);
            format!("This submission is for {exercise}, which is not in this course. Open its course first.")
        })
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_submission_to_another_course_says_what_to_open_first() {
        let failure = LoadError::missing("week-3.toml").submission_error("week-3");
        assert!(failure.message.ends_with("\"week-3\", which is not in this course. Open its course first."));
    }

    #[test]
    fn an_omitted_exercise_gets_a_plain_sentence() {
        let omitted = LoadError::missing("redundancy.toml").exercise_error(true);
        assert_eq!(omitted.message, "That exercise is not part of this course. Choose one below.");
        let offline = LoadError::download("the network is down".to_owned()).exercise_error(true);
        assert_eq!(offline.message, "This exercise can't be opened: the network is down.");
    }
}
