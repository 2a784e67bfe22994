//! A student's mark for a whole assignment.

use serde::Serialize;

use super::{Learner, Progress};

/// An exercise of an assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assigned {
    id: String,
    /// In hundredths of a point, as in a gradebook.
    maximum: u64,
}

impl Assigned {
    /// An exercise with these weighted points. Exercises without points all count alike.
    #[must_use]
    pub fn new(id: &str, points: Option<u32>) -> Self {
        Self { id: id.to_owned(), maximum: points.map_or(1_000_000, |points| u64::from(points) * 100) }
    }
}

/// What a learning platform records.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Mark {
    /// The share of the weighted points, from 0 to 1.
    pub score: f64,
    /// The exercises that are finished or solved.
    pub done: Vec<String>,
    /// Whether every exercise is done and graded. A platform may keep the score that comes with the completion.
    pub is_complete: bool,
    /// Whether every exercise that counts has all its points.
    pub has_passed: bool,
}

impl Progress {
    /// A student's mark for these exercises.
    #[must_use]
    #[expect(clippy::cast_precision_loss, reason = "no course has 2^52 hundredths")]
    pub fn mark(&self, learner: &Learner, exercises: &[Assigned]) -> Mark {
        let mut mark = Mark { score: 0.0, done: Vec::new(), is_complete: true, has_passed: true };
        let mut points = 0;
        for Assigned { id, maximum } in exercises {
            let standing = self.standing(learner, id);
            points += standing.score().map_or(0, |score| score.out_of(*maximum));
            mark.done.extend(standing.is_done().then(|| id.clone()));
            mark.is_complete &= standing.is_done() && standing.score().is_some();
            mark.has_passed &= standing.has_passed() || *maximum == 0;
        }
        let maximum: u64 = exercises.iter().map(|exercise| exercise.maximum).sum();
        mark.score = points as f64 / maximum.max(1) as f64;
        mark
    }
}
