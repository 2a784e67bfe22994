//! What the submissions of earlier releases could say. They have no checksum, so only this history reveals an edit.

use replicarium_engine::text::shortened;
use replicarium_session::ENGINE_VERSION;

use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::submission::Submission;

/// The engine of the last release that recorded no tries. Those before it had no digest in their version.
const ENGINE_BEFORE_TRIES: &str = "0.1.0+cbb45abf";
/// The engine of the last release whose progress kept an attempt without its tries.
const ENGINE_BEFORE_PROGRESS_2: &str = "0.1.0+1aa9d116";
/// The engines that were released after that of the first `last_engine`, oldest first.
const ENGINES: [&str; 6] =
    ["0.1.0+84600818", "0.1.0+18e8c2e8", "0.1.0+e9330ab3", ENGINE_BEFORE_PROGRESS_2, "0.1.0+d6fe5159", ENGINE_VERSION];

impl Submission {
    /// Whether it is from a release that recorded neither tries nor streaks.
    #[must_use]
    pub fn predates_tries(&self) -> bool {
        self.engine == ENGINE_BEFORE_TRIES || !self.engine.contains('+')
    }

    /// Marks answers from stored progress as [given in such a release](Self::predates_tries).
    #[must_use]
    pub fn dated_before_tries(self) -> Self {
        Self { engine: ENGINE_BEFORE_TRIES.to_owned(), ..self }
    }

    /// Checks that a file without a checksum names an engine that had this revision of the exercise.
    ///
    /// # Errors
    /// If the revision was replaced before that engine, or if it needs a streak and is newer than that engine.
    pub fn check_release(&self, exercise: &Exercise) -> Result<(), ExerciseError> {
        if !self.provenance.lacks_checksum {
            return Ok(());
        }
        let was_replaced = exercise.last_engine.as_ref().is_some_and(|last| self.is_newer_than(last));
        // Version 2 of the format came after the streaks.
        let skips_streak = exercise.version > 1
            && self.provenance.tries.is_none()
            && self.predates_tries()
            && exercise.streak().is_some();
        if !was_replaced && !skips_streak {
            return Ok(());
        }
        let message = format!(
            "the engine {} never had revision {} of {}; open the exercise, and save the submission again",
            shortened(&self.engine),
            self.revision,
            exercise.id
        );
        Err(ExerciseError::Foreign { file: "the submission".to_owned(), message })
    }

    /// Whether the page of an earlier release can have saved it. Otherwise it is a new try that a program has written.
    pub(super) fn may_be_from_earlier_page(&self) -> bool {
        self.provenance.tries.is_some() || self.code().is_some() || !self.is_newer_than(ENGINE_BEFORE_PROGRESS_2)
    }

    fn is_newer_than(&self, engine: &str) -> bool {
        ENGINES.iter().skip_while(|known| **known != engine).skip(1).any(|later| *later == self.engine)
    }
}
