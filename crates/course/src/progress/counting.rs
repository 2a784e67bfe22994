//! Records what a student does: drafts, answers and grades.

use super::draft::are_options_of;
use super::{Draft, GradedTry, Learner, Progress, Score, Standing, Timestamp};
use crate::exercise::Exercise;
use crate::grading::grade::Grade;
use crate::questions::streak::Streak;
use crate::submission::{Provenance, Submission};

impl Standing {
    /// The latest try at this revision's questions that counted. A complete streak is never continued.
    fn latest(&self, exercise: &Exercise) -> Option<&GradedTry> {
        let is_current = |one: &&GradedTry| {
            one.revision.is_none_or(|revision| revision == exercise.revision) && one.streak.is_some()
        };
        let is_complete = |one: &GradedTry| one.is_full() && exercise.streak().is_some();
        self.own().iter().filter(is_current).max_by_key(|one| (is_complete(one), one.position()))
    }

    /// The answer to this revision from a release without streaks.
    fn answer_before_streaks(&self, exercise: &Exercise) -> Option<&GradedTry> {
        self.own().iter().find(|one| one.revision == Some(exercise.revision) && !one.answers.is_empty())
    }

    /// Whether this revision has full marks but no streak, which an earlier release or a platform didn't keep.
    #[must_use]
    pub fn is_solved_without_streak(&self, exercise: &Exercise) -> bool {
        let is_current = |one: &GradedTry| one.revision.is_none_or(|revision| revision == exercise.revision);
        self.latest(exercise).is_none() && self.best().is_some_and(|best| best.is_full() && is_current(best))
    }

    /// The student's streak in this revision, which decides whether a try at its questions counts.
    #[must_use]
    pub fn streak(&self, exercise: &Exercise) -> Streak {
        if let Some(streak) = self.latest(exercise).and_then(|one| one.streak.clone()) {
            return streak;
        }
        match self.answer_before_streaks(exercise).and_then(|one| one.seed) {
            Some(seed) => Streak::new(seed, true),
            None => Streak::new(exercise.seed, self.is_solved_without_streak(exercise)),
        }
    }

    /// Whether a try at the exercise's variant would count.
    #[must_use]
    pub fn counts(&self, exercise: &Exercise) -> bool {
        !exercise.kind.is_of_questions()
            || self.streak(exercise).counts(exercise, self.learner().assigned_seed(&exercise.id))
    }

    /// The seed of the variant that counts next, or `None` if no further try at this revision's questions counts.
    #[must_use]
    pub fn next_seed(&self, exercise: &Exercise) -> Option<u64> {
        self.streak(exercise).next_seed(exercise, self.learner().assigned_seed(&exercise.id))
    }

    /// The seed with which an exercise opens, or `None` if any will do.
    #[must_use]
    pub fn opening_seed(&self, exercise: &Exercise) -> Option<u64> {
        let drafted = self.draft().map(|draft| draft.seed);
        let assigned = self.learner().assigned_seed(&exercise.id);
        let Some(streak) = self.latest(exercise).and_then(|one| one.streak.as_ref()) else {
            return assigned.or(drafted);
        };
        let last = streak.last(exercise).map(|last| last.seed);
        // A reload stays on the variant that was just answered, so that its explanation can still be read.
        let resumed = drafted.filter(|_| assigned.is_none() || drafted == last);
        resumed.or_else(|| self.next_seed(exercise)).or(last).or(assigned)
    }

    /// Whether these answers are those of the latest try that counted, and nothing was submitted since.
    #[must_use]
    pub fn is_latest(&self, exercise: &Exercise, submission: &Submission) -> bool {
        self.latest(exercise).is_some_and(|one| one.number == self.tries() && one.ends_with(exercise, submission))
    }

    /// The latest try at this revision's questions that counted, if its grading was interrupted or is not on record.
    #[must_use]
    pub fn ungraded(&self, exercise: &Exercise) -> Option<Submission> {
        self.latest(exercise).filter(|one| one.score.is_none())?.streak.as_ref()?.last(exercise)
    }

    /// The submission of the latest try at this revision's questions that counted.
    #[must_use]
    pub fn latest_submission(&self, exercise: &Exercise) -> Option<Submission> {
        self.submission(&exercise.id, self.latest(exercise)?, Some(exercise)).ok()
    }
}

impl GradedTry {
    fn ends_with(&self, exercise: &Exercise, submission: &Submission) -> bool {
        self.streak.as_ref().is_some_and(|streak| streak.ends_with(exercise, submission))
    }
}

impl Progress {
    /// Notes that an exercise is opened, and fills in what earlier releases didn't store about its tries.
    pub fn open(&mut self, learner: &Learner, exercise: &Exercise, now: Timestamp) {
        self.set_last(&exercise.id, now);
        let standing = self.standing(learner, &exercise.id);
        let completed = standing.own().iter().filter_map(|one| completed(one, &standing, exercise));
        self.record_mut(&exercise.id, &learner.owner()).add(completed);
    }

    /// Stores the work in progress. `is_untouched` is whether the student has only opened the exercise.
    pub fn save_draft(&mut self, learner: &Learner, id: &str, draft: Draft, is_untouched: bool, now: Timestamp) {
        let standing = self.standing(learner, id);
        let time = match standing.draft() {
            Some(stored) if stored.is_like(&draft) => return,
            Some(stored) if is_untouched => stored.time.saturating_add(1),
            Some(stored) => now.max(stored.time.saturating_add(1)),
            None if is_untouched => 0,
            None => now,
        };
        let record = self.record_mut(id, &learner.owner());
        record.is_done |= draft.step.is_explained();
        record.draft = Some(Draft { time, ..draft });
    }

    /// Records a try at the questions as soon as it is submitted, because its answers are shown before its grade. It is
    /// a miss until [`Self::grade_answers`] says otherwise. Returns whether it counts.
    pub fn submit_answers(
        &mut self,
        learner: &Learner,
        exercise: &Exercise,
        submission: &Submission,
        now: Timestamp,
    ) -> bool {
        let standing = self.standing(learner, &exercise.id);
        let new = self.count_try(&standing, exercise, now);
        let counts = standing.counts(exercise);
        if counts {
            let mut streak = standing.streak(exercise);
            streak.answer(exercise, learner.assigned_seed(&exercise.id), &submission.answers, new.number);
            if !learner.is_practising() {
                streak.carried = 0;
            }
            let counted = GradedTry { seed: Some(submission.seed), streak: Some(streak), ..new };
            self.record_mut(&exercise.id, &learner.owner()).add([counted]);
        }
        counts
    }

    /// Records the grade of answers that were submitted, and withholds its points while the streak is incomplete.
    pub fn grade_answers(
        &mut self,
        learner: &Learner,
        exercise: &Exercise,
        submission: &Submission,
        grade: &mut Grade,
    ) {
        let standing = self.standing(learner, &exercise.id);
        let mut streak = standing.streak(exercise);
        let awaited =
            standing.latest(exercise).filter(|one| one.score.is_none() && one.ends_with(exercise, submission));
        if awaited.is_some() {
            streak.judge(exercise, submission, grade.passed);
        }
        if let Some(needed) = exercise.streak().filter(|_| !standing.is_solved_without_streak(exercise)) {
            grade.require_streak(streak.length(), needed);
        }
        let record = self.record_mut(&exercise.id, &learner.owner());
        let has_count = exercise.streak().is_some_and(|needed| streak.practice_length() >= needed);
        record.is_done |= grade.passed || (has_count && learner.is_practising());
        record.add(awaited.map(|one| GradedTry {
            revision: Some(exercise.revision),
            seed: Some(submission.seed),
            score: Some(Score::from_grade(grade)),
            streak: Some(streak),
            ..one.clone()
        }));
    }

    /// Records a graded design, attack or piece of code, and returns the text of its submission.
    pub fn submit_attempt(
        &mut self,
        learner: &Learner,
        exercise: &Exercise,
        submission: &Submission,
        grade: &Grade,
        now: Timestamp,
    ) -> Option<String> {
        let standing = self.standing(learner, &exercise.id);
        let new = self.count_try(&standing, exercise, now);
        let is_code = exercise.is_workshop_task();
        let provenance = Provenance {
            student: learner.assigned_student().map(str::to_owned),
            // Checking code is part of writing it.
            tries: (!is_code).then_some(new.number),
            follows_other_id: new.follows_other_id,
            ..Provenance::default()
        };
        let text = Submission { provenance, ..submission.clone() }.saved_text()?;
        let record = self.record_mut(&exercise.id, &learner.owner());
        record.is_done |= grade.passed;
        record.add([GradedTry {
            seed: (!is_code).then_some(submission.seed),
            score: Some(Score::from_grade(grade)),
            submission: Some(text.clone()),
            ..new
        }]);
        Some(text)
    }

    /// Records the grade of a resumed attempt, if an earlier release stored it as a try without one.
    pub fn regrade_attempt(&mut self, learner: &Learner, submission: &Submission, grade: &Grade) {
        let is_same =
            |text: &String| Submission::read("attempt.toml", text).is_ok_and(|stored| stored.is_same_try(submission));
        let standing = self.standing(learner, &submission.exercise);
        let ungraded = standing.own().iter().filter(|one| one.score.is_none() && one.submission.iter().any(is_same));
        let graded = ungraded.map(|one| GradedTry { score: Some(Score::from_grade(grade)), ..one.clone() });
        self.record_mut(&submission.exercise, &learner.owner()).add(graded);
    }

    /// Counts one more try, and returns it without an answer.
    fn count_try(&mut self, standing: &Standing, exercise: &Exercise, now: Timestamp) -> GradedTry {
        let learner = standing.learner();
        let owners = self.owners(learner);
        let mut records = self.records.get(&exercise.id).into_iter().flatten();
        let follows_other_id =
            learner.is_assigned() && records.any(|(owner, record)| record.tries > 0 && !owners.contains(owner));
        let number = standing.tries().saturating_add(1);
        let began = standing.began().or((number == 1).then_some(now));
        let record = self.record_mut(&exercise.id, &learner.owner());
        record.tries = number;
        record.began = began;
        GradedTry { revision: Some(exercise.revision), number, began, follows_other_id, ..GradedTry::default() }
    }
}

/// A try of an earlier release, with the revision or the maximum that it lacks. `None` if it lacks nothing.
fn completed(one: &GradedTry, standing: &Standing, exercise: &Exercise) -> Option<GradedTry> {
    let has_revision = standing.own().iter().any(|other| other.revision.is_some() && other.answers == one.answers);
    if !has_revision && !one.answers.is_empty() && are_options_of(exercise, &one.answers) {
        return Some(GradedTry { revision: Some(exercise.revision), ..one.clone() });
    }
    let points = one.score.filter(|score| score.maximum.is_none())?.points;
    Some(GradedTry { score: Some(Score::new(points, exercise.maximum())), ..one.clone() })
}
