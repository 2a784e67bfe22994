//! One try that counts, and which of several tries can still count.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde::Deserialize;

use super::{Score, Timestamp};
use crate::questions::streak::Streak;

/// A try that counts. Its record names the exercise and the student.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a table of its fields")]
pub struct GradedTry {
    /// `None` where an earlier release didn't store it.
    pub(super) revision: Option<u32>,
    /// The seed of its variant. `None` for code, which has no variants, and where an earlier release didn't store it.
    pub(super) seed: Option<u64>,
    /// Its place among the student's tries at the exercise, from 1. It is 0 where an earlier release didn't store it.
    pub(super) number: u32,
    /// The time of the first of those tries. Tries on two computers may have the same number, but differ in this.
    pub(super) began: Option<Timestamp>,
    /// Whether another student ID had tried the exercise in this browser.
    pub(super) follows_other_id: bool,
    /// `None` from when answers are locked in until they are graded.
    pub(super) score: Option<Score>,
    /// Its answers to questions, after those of the right tries before it.
    pub(super) streak: Option<Streak>,
    /// Its answers to questions, if it is from a release without streaks.
    pub(super) answers: BTreeMap<String, String>,
    /// Its settings and commands, or its code, as the text of a submission.
    #[serde(rename = "text")]
    pub(super) submission: Option<String>,
}

impl GradedTry {
    /// The revision of the exercise that it answers, if that is known.
    #[must_use]
    pub fn revision(&self) -> Option<u32> {
        self.revision
    }

    /// Its score, once it is graded.
    #[must_use]
    pub fn score(&self) -> Option<Score> {
        self.score
    }

    /// Whether it can be graded again. A learning platform may have had room only for its score.
    #[must_use]
    pub fn has_answer(&self) -> bool {
        self.submission.is_some() || !self.answers.is_empty() || self.streak_length() > 0
    }

    pub(super) fn is_full(&self) -> bool {
        self.score.is_some_and(Score::is_full)
    }

    pub(super) fn share(&self) -> u64 {
        self.score.map_or(0, Score::share)
    }

    /// The seed of the first variant behind it, which an assignment must have given.
    pub(super) fn first_seed(&self) -> Option<u64> {
        self.streak.as_ref().map(Streak::first_seed).or(self.seed)
    }

    fn streak_length(&self) -> u32 {
        self.streak.as_ref().map_or(0, Streak::answered)
    }

    /// Orders the tries of one sequence by how many variants they have used up. Between equals, the earlier try wins.
    pub(super) fn position(&self) -> impl Ord + use<> {
        let used = self.streak.as_ref().map_or(0, Streak::used);
        // Of two versions of their code with the same score, a student expects the newer one to be handed in.
        let is_code = self.seed.is_none() && self.submission.is_some();
        let number = if is_code { i64::from(self.number) } else { -i64::from(self.number) };
        let began = Reverse(self.began.unwrap_or(Timestamp::MAX));
        // A file that was handed in lacks the count of practice, and importing it must not lower that.
        let carried = self.streak.as_ref().map(|streak| streak.carried);
        (used, self.has_answer(), began, number, self.score, carried, self.text())
    }
}

/// Drops the tries that can no longer count. Of the tries that a teacher's rules treat alike, that leaves the best one,
/// and the one that decides which variant counts next.
///
/// Each kept try is the maximum of a total order, so it doesn't matter in which order tries are added and dropped.
pub(super) fn drop_superseded(tries: &mut Vec<GradedTry>, is_assigned: bool) {
    #[derive(PartialEq, Eq, PartialOrd, Ord)]
    struct Group {
        revision: Option<u32>,
        first_seed: Option<u64>,
        has_streak: bool,
        has_answer: bool,
        has_submission: bool,
    }

    let mut groups: BTreeMap<Group, Vec<GradedTry>> = BTreeMap::new();
    for one in tries.drain(..) {
        let has_streak = one.streak.is_some();
        let first_seed = one.first_seed().filter(|_| is_assigned || has_streak);
        let group = Group {
            revision: one.revision,
            first_seed,
            has_streak,
            has_answer: one.has_answer(),
            has_submission: one.submission.is_some(),
        };
        groups.entry(group).or_default().push(one);
    }
    for (group, members) in groups {
        // An unknown maximum leaves only the points to compare.
        let points = |one: &GradedTry| one.score.and_then(Score::points).unwrap_or(0);
        let highest_share = members.iter().max_by_key(|one| (one.share(), points(one), one.position()));
        let most_points = members.iter().max_by_key(|one| (points(one), one.share(), one.position()));
        let furthest = members.iter().filter(|_| group.has_streak).max_by_key(|one| one.position());
        let mut kept: Vec<&GradedTry> = [highest_share, most_points, furthest].into_iter().flatten().collect();
        kept.sort_by_cached_key(|one| one.position());
        kept.dedup();
        tries.extend(kept.into_iter().cloned());
    }
}
