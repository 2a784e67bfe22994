//! The student's progress in the open exercise's streak.

use replicarium_course::Streak;

/// The streak of the open exercise, and what follows from it. The views read this, since deriving it parses the file.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Counting {
    /// `None` in a build or break challenge, where every try counts, and in someone else's submission.
    pub(crate) streak: Option<Streak>,
    /// How many variants in a row must be right; `None` if only the first try counts.
    pub(crate) needed: Option<u32>,
    /// The seed of the variant that counts next.
    pub(crate) next_seed: Option<u64>,
    /// Whether the current try doesn't count.
    pub(crate) is_practice: bool,
    pub(super) assigned: Option<u64>,
}

impl Counting {
    /// How many variants in a row are right.
    pub(crate) fn length(&self) -> u32 {
        self.own().map_or(0, Streak::length)
    }

    /// The streak, if a try has counted and it was not made for another student ID.
    pub(super) fn own(&self) -> Option<&Streak> {
        let is_own = |streak: &&Streak| self.assigned.is_none_or(|seed| seed == streak.first_seed());
        self.streak.as_ref().filter(|streak| streak.tries() > 0).filter(is_own)
    }
}
