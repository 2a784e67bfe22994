//! Size limits for exercises and submissions.

/// The maximum size of an exercise's text.
pub const EXERCISE_SIZE_LIMIT_BYTES: usize = 256 << 10;
/// The maximum size of a submission's text.
pub const SUBMISSION_SIZE_LIMIT_BYTES: usize = 256 << 10;
/// The maximum number of commands in a submission.
pub const COMMANDS_LIMIT: usize = 500;
/// The maximum number of answers that a question offers.
pub const ANSWERS_LIMIT: usize = 12;
/// The maximum length of an exercise's other lists, such as its criteria.
pub(crate) const ENTRIES_LIMIT: usize = 40;
/// The maximum number of questions in an exercise: `[[happened]]`, `[[question]]` and one `[predict]`. A submission
/// may answer all of them.
pub(crate) const QUESTIONS_LIMIT: usize = 2 * ENTRIES_LIMIT + 1;
/// The maximum number of seeds in a criterion's range, and of secret seeds.
pub const SEEDS_LIMIT: u64 = 1_000;
/// The maximum length of a title.
pub(crate) const TITLE_LIMIT_CHARACTERS: usize = 60;
/// The maximum length of a sentence, such as a goal, a question or an answer.
pub(crate) const SENTENCE_LIMIT_CHARACTERS: usize = 300;
/// The maximum length of an answer's explanation.
pub(crate) const BECAUSE_LIMIT_CHARACTERS: usize = 600;
/// The maximum length of a Markdown text: about one screen, or two minutes of reading.
pub(crate) const TEXT_LIMIT_CHARACTERS: usize = 2_400;
