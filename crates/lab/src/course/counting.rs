//! Whether the try at the open exercise counts, and how far the student's streak has come.

use replicarium_course::progress::Standing;
use replicarium_course::{Exercise, Submission};

/// The views read this, since deriving it parses the exercise's file.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Counting {
    /// How many variants in a row must be right; `None` without a streak.
    pub(crate) needed: Option<u32>,
    /// How many variants in a row are right.
    pub(crate) length: u32,
    /// The count that the page shows. In practice a wrong answer takes back only one variant, so it can exceed `length`.
    pub(crate) count: u32,
    /// Whether the student practises on their own, and so has that gentler count.
    pub(crate) forgives_slips: bool,
    /// The seed of the variant that counts next.
    pub(crate) next_seed: Option<u64>,
    /// Whether the current try doesn't count.
    pub(crate) is_practice: bool,
    pub(crate) is_solved_without_streak: bool,
}

impl Counting {
    /// `answered` holds the answers that are locked in.
    pub(super) fn new(standing: &Standing, exercise: &Exercise, answered: &Submission) -> Self {
        if !exercise.kind.is_of_questions() {
            return Self::default();
        }
        let streak = standing.streak(exercise);
        let forgives_slips = standing.learner().is_practising();
        Self {
            needed: exercise.streak(),
            length: streak.length(),
            count: if forgives_slips { streak.practice_length() } else { streak.length() },
            forgives_slips,
            next_seed: standing.next_seed(exercise),
            is_practice: !standing.is_latest(exercise, answered) && !standing.counts(exercise),
            is_solved_without_streak: standing.is_solved_without_streak(exercise),
        }
    }
}
