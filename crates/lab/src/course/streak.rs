//! Decides which attempts at the open exercise's questions count towards its streak.

use replicarium_course::{Grade, Provenance, Streak, Submission};

use crate::course::counting::Counting;
use crate::course::opened::Opened;
use crate::course::progress::ExerciseProgress;

impl Opened {
    /// Continues the stored streak. `assigned` is the seed that an assignment gives the student.
    pub(crate) fn resume_streak(&mut self, kept: Option<&ExerciseProgress>, assigned: Option<u64>) {
        if !self.exercise.kind.is_of_questions() {
            return;
        }
        let needed = self.exercise.streak();
        self.counting = Counting { needed, assigned, ..Counting::default() };
        if self.submitted.is_some() {
            return;
        }
        let kept = kept.filter(|kept| self.fits(kept));
        let streak = kept.and_then(|kept| kept.streak.clone()).unwrap_or_else(|| {
            // Earlier releases stored no streak.
            let is_fresh = needed.is_some() && !self.is_revealed && !self.is_answered();
            Streak::new(self.exercise.seed, kept.is_some_and(|kept| kept.tries > 0) && !is_fresh)
        });
        let is_last_try = streak.tries() == self.tries
            && streak.last(&self.exercise).is_some_and(|last| {
                last.seed == self.exercise.seed
                    && last.answers.iter().all(|(id, one)| self.answers.get(id) == Some(one))
            });
        // A reload may have interrupted the grading of a lesson.
        self.is_regrade |= is_last_try && !self.exercise.is_challenge() && self.score.maximum == 0;
        self.counting.is_practice = !is_last_try && !streak.counts(&self.exercise, assigned);
        self.counting.next_seed = streak.next_seed(&self.exercise, assigned);
        self.counting.streak = Some(streak);
    }

    /// Counts a try at the questions as soon as it is submitted, because its answers are shown before its grade.
    pub(crate) fn count_answers(&mut self, submission: &Submission) {
        let Counting { streak: Some(streak), assigned, .. } = &mut self.counting else { return };
        self.tries += 1;
        streak.answer(&self.exercise, *assigned, &submission.answers, self.tries);
        self.counting.is_practice = streak.tries() != self.tries;
    }

    /// Counts a graded try, and withholds its points while the streak is incomplete. Returns whether the result is new
    /// and counts.
    pub(crate) fn count_grade(&mut self, submission: &Submission, grade: &mut Grade) -> bool {
        let Counting { streak: Some(streak), assigned, is_practice, .. } = &mut self.counting else {
            let is_new = !self.is_regrade && self.submitted.is_none();
            self.tries += u32::from(is_new);
            return is_new;
        };
        let before = streak.length();
        streak.judge(&self.exercise, submission, grade.passed);
        // A reload may have interrupted the first grading.
        let is_new = !*is_practice && (!self.is_regrade || streak.length() > before);
        self.counting.next_seed = streak.next_seed(&self.exercise, *assigned);
        if !self.was_solved_without_streak()
            && let Some(needed) = self.counting.needed
        {
            grade.require_streak(self.counting.length(), needed);
        }
        is_new
    }

    /// Whether an earlier release recorded it as solved, and no try has counted since.
    pub(crate) fn was_solved_without_streak(&self) -> bool {
        self.done && self.counting.streak.as_ref().is_some_and(|streak| streak.tries() == 0)
    }

    /// What to hand in: the last try that counted, or else `latest`.
    pub(crate) fn to_hand_in(&self, latest: Submission) -> (Submission, Provenance) {
        if let Some(streak) = self.counting.own()
            && let Some(last) = streak.last(&self.exercise)
        {
            return (Submission { name: latest.name, ..last }, streak.provenance());
        }
        let mut provenance = Provenance::default();
        provenance.is_revealed = self.is_revealed;
        if self.was_solved_without_streak() {
            return (latest.dated_before_tries(), provenance);
        }
        provenance.tries = Some(self.tries);
        (latest, provenance)
    }
}
