//! The work in progress on one exercise. It never decides a mark.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::{Step, Timestamp};
use crate::exercise::Exercise;

/// Where a student is in an exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a table of its fields")]
pub struct Draft {
    /// When it was changed last. It is 0 if the exercise was only opened, so that it replaces no work.
    pub(super) time: Timestamp,
    /// The furthest step reached.
    pub step: Step,
    /// The answers that were locked in.
    pub answers: BTreeMap<String, String>,
    /// The submission so far, in exercises where the student acts on the cluster.
    pub attempt: String,
    /// The seed of the variant.
    pub seed: u64,
    /// The revision of the exercise. The earliest progress of version 1 lacks it.
    pub revision: Option<u32>,
    /// The answers that are selected but not locked in.
    pub picked: BTreeMap<String, String>,
    /// How many hints were opened.
    pub hints: usize,
    /// Whether it was submitted as it is, and its grade shown.
    pub graded: bool,
}

impl Draft {
    /// Whether its answers belong to this revision of the exercise.
    #[must_use]
    pub fn fits(&self, exercise: &Exercise) -> bool {
        self.revision.is_none_or(|revision| revision == exercise.revision)
            && are_options_of(exercise, &self.answers)
            && are_options_of(exercise, &self.picked)
    }

    /// Whether it holds the same work, whenever that was done.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        *self == Self { time: self.time, ..other.clone() }
    }
}

/// Whether the exercise asks these questions, and offers these answers.
pub(super) fn are_options_of(exercise: &Exercise, answers: &BTreeMap<String, String>) -> bool {
    answers.iter().all(|(id, answer)| {
        let question = exercise.predict.iter().chain(exercise.asked()).find(|question| question.id == *id);
        question.is_some_and(|one| one.moment.is_some() || one.answers.iter().any(|option| option.id == *answer))
    })
}
