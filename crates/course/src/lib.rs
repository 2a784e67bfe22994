//! Exercises: lessons and challenges, their rules, their questions, and how an attempt is graded.
//!
//! An exercise is a TOML file, documented for authors in `docs/teaching/exercises.md`. It has no answer key. Each
//! answer states what would be true if it were right, and the engine checks that in the variant drawn from the
//! learner's seed. A grade depends only on the exercise and the submission, so anyone with both can reproduce it.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod authoring;
mod catalog;
mod criteria;
mod error;
mod exercise;
mod format;
pub mod glossary;
mod grading;
mod id;
mod lesson;
mod limits;
mod lint;
mod parse;
pub mod progress;
mod questions;
mod submission;

pub use authoring::designs::{Designs, DesignsError, PassingDesign};
pub use authoring::draft::{Field, Manuscript};
pub use authoring::near_misses::near;
#[cfg(feature = "built-in")]
pub use catalog::built_in::{BUILT_IN, EARLIER_REVISIONS, WORKSHOP, text_of};
pub use catalog::folder::{COURSE_FILE, COURSE_SIZE_LIMIT_BYTES};
pub use catalog::index::{Course, Entry, Part};
pub use catalog::outline::Outline;
pub use criteria::check::{is_measurement, kept};
pub use criteria::finding::{Basis, Cause, Finding, Remark};
pub use criteria::result::Counterexample;
pub use criteria::withstood::WithstoodFailure;
pub use error::ExerciseError;
pub use exercise::allowed::{Allowed, Limits, NotAllowed, is_test, name_of};
pub use exercise::attempt::{Attempt, Running};
pub use exercise::criterion::{Audited, Criterion, Seeds};
pub use exercise::depth::Depth;
pub use exercise::fact::{Fact, hold};
pub use exercise::lesson_plan::{Details, LessonPlan, Pause, Practice, PracticeAction};
pub use exercise::observation::Observation;
pub use exercise::question::{MomentOf, MomentQuestion, PossibleAnswer, Question, Right};
pub use exercise::{EXERCISE_VERSION, Exercise, Kind, Teacher, Trial};
pub use format::checksum::with_checksum;
pub use grading::ablation::{Ablation, Contribution};
pub use grading::grade::{CriterionGrade, Grade, Grading};
pub use grading::secret::Secret;
pub use grading::streak::grade;
pub use id::{REVISIONS_FOLDER, is_id, revision_name, short_name};
pub use lesson::{GoalResult, GoalState, Played};
pub use limits::{ANSWERS_LIMIT, COMMANDS_LIMIT, EXERCISE_SIZE_LIMIT_BYTES, SEEDS_LIMIT, SUBMISSION_SIZE_LIMIT_BYTES};
pub use lint::findings::Complaint;
pub use lint::{Lint, Linting, lint};
pub use progress::course_submission::CourseSubmission;
pub use questions::answer_key::Deciding;
pub use questions::guessing::{GUESSES, GUESSING_LIMIT, Guessing};
pub use questions::streak::Streak;
pub use replicarium_session::ENGINE_VERSION;
pub use submission::assignment::assigned_seed;
pub use submission::code::{code_of, code_overrides};
pub use submission::{Provenance, SUBMISSION_VERSION, Submission};
