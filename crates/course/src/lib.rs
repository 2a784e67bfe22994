//! Exercises: lessons and challenges, their rules, their questions, and how an attempt is graded.
//!
//! An exercise is a TOML file, documented for authors in `docs/teaching/exercises.md`. It has no answer key. Each
//! answer states what would be true if it were right, and the engine checks that in the variant drawn from the
//! learner's seed. A grade depends only on the exercise and the submission, so anyone with both can reproduce it.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod ablation;
mod allowed;
mod allowed_names;
mod assignment;
#[cfg(feature = "built-in")]
mod built_in;
mod cause;
mod code;
mod course_submission;
mod criterion;
mod deciding;
mod decisive;
mod designs;
mod draw;
mod error;
mod evidence;
mod fact;
mod fields;
mod findings;
mod form;
mod gather;
pub mod glossary;
mod grade;
mod guessing;
mod id;
mod index;
mod judged;
mod judging;
mod lesson;
mod limits;
mod lint;
mod lint_links;
mod manuscript;
mod moments;
mod near;
mod neighbours;
mod outline;
mod pace;
mod question;
mod read;
mod redaction;
mod rubric;
mod run;
mod searching;
mod secret;
mod streak;
mod streak_grading;
mod student_copy;
mod submission;
mod sum;
mod task;
mod telling;
mod tolerance;
mod vary;

pub use ablation::{Ablation, Contribution};
pub use allowed::{Allowed, Limits, NotAllowed, is_test, name_of};
pub use assignment::assigned_seed;
#[cfg(feature = "built-in")]
pub use built_in::{BUILT_IN, EARLIER_REVISIONS, WORKSHOP, text_of};
pub use code::{code_of, code_overrides};
pub use course_submission::CourseSubmission;
pub use criterion::{Audited, Criterion, Seeds};
pub use deciding::Deciding;
pub use designs::{Designs, DesignsError, PassingDesign};
pub use error::ExerciseError;
pub use fact::{Fact, hold};
pub use findings::Complaint;
pub use gather::{COURSE_FILE, COURSE_SIZE_LIMIT_BYTES};
pub use grade::{CriterionGrade, Grade, Grading, grade, grade_with};
pub use guessing::{GUESSES, GUESSING_LIMIT, Guessing};
pub use id::{REVISIONS_FOLDER, is_id, revision_name, short_name};
pub use index::{Course, Entry, Part};
pub use judged::Counterexample;
pub use judging::{is_measurement, kept};
pub use lesson::{Details, LessonPlan, Pause, Played, Practice, PracticeAction};
pub use limits::{ANSWERS_LIMIT, COMMANDS_LIMIT, EXERCISE_SIZE_LIMIT_BYTES, SEEDS_LIMIT, SUBMISSION_SIZE_LIMIT_BYTES};
pub use lint::{Lint, Linting, lint};
pub use manuscript::{Field, Manuscript};
pub use near::near;
pub use outline::Outline;
pub use pace::{Observation, Pace, SPEEDS};
pub use question::{Moment, MomentOf, PossibleAnswer, Question, Right};
pub use replicarium_session::ENGINE_VERSION;
pub use run::{Attempt, Running};
pub use secret::Secret;
pub use streak::Streak;
pub use streak_grading::grade_with_provenance;
pub use submission::{Provenance, SUBMISSION_VERSION, Submission};
pub use task::{EXERCISE_VERSION, Exercise, Kind, Teacher, Trial};
