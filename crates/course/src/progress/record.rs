//! What one student has done in one exercise.

use super::graded_try::drop_superseded;
use super::{Draft, GradedTry, Timestamp};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Record {
    /// How many tries were submitted, practice included.
    pub(super) tries: u32,
    /// The time of the first one. It is 0 in progress of version 1.
    pub(super) began: Option<Timestamp>,
    /// Whether the lesson was finished or the challenge solved, perhaps only as practice.
    pub(super) is_done: bool,
    /// The tries that can still count.
    pub(super) graded: Vec<GradedTry>,
    pub(super) draft: Option<Draft>,
    /// Whether it has an owner with an ID, for whom only certain variants count.
    pub(super) is_assigned: bool,
}

impl Record {
    pub(super) fn merge(&mut self, other: Self) {
        self.merge_counts(&other);
        self.add(other.graded);
    }

    /// Merges everything but the graded tries.
    pub(super) fn merge_counts(&mut self, other: &Self) {
        self.tries = self.tries.max(other.tries);
        self.began = self.began.into_iter().chain(other.began).min();
        self.is_done |= other.is_done;
        self.draft = self.draft.take().max(other.draft.clone());
    }

    pub(super) fn add(&mut self, tries: impl IntoIterator<Item = GradedTry>) {
        self.graded.extend(tries);
        drop_superseded(&mut self.graded, self.is_assigned);
    }
}
