//! Which of a student's tries count. The map, the platforms' scores, both kinds of submission and `grade` all ask here.

use std::cmp::Reverse;

use super::record::Record;
use super::{Draft, GradedTry, Learner, Progress, Score, Timestamp};
use crate::ENGINE_VERSION;
use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::questions::streak::Streak;
use crate::submission::{Provenance, Submission};

/// What counts for one student in one exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Standing {
    id: String,
    name: Option<String>,
    learner: Learner,
    /// How many tries the student has submitted, practice included.
    tries: u32,
    began: Option<Timestamp>,
    is_done: bool,
    /// The student's own tries, best first.
    own: Vec<GradedTry>,
    /// Whether the student has answers that the assignment doesn't accept.
    has_unassigned_answers: bool,
    draft: Option<Draft>,
}

impl Progress {
    /// What counts for this student in this exercise.
    #[must_use]
    pub fn standing(&self, learner: &Learner, id: &str) -> Standing {
        let owners = self.owners(learner);
        let assigned = learner.assigned_seed(id);
        let name = self.name(learner).map(str::to_owned);
        let mut standing = Standing { id: id.to_owned(), name, learner: learner.clone(), ..Standing::default() };
        for (owner, record) in self.records.get(id).into_iter().flatten() {
            let is_owned = owners.contains(owner);
            if is_owned {
                standing.add_counts(record);
            }
            for one in &record.graded {
                // An assigned variant follows from the ID, so it shows whose try this is.
                let is_own = match one.first_seed() {
                    Some(seed) if learner.is_assigned() => Some(seed) == assigned,
                    _ => is_owned,
                };
                if is_own {
                    standing.tries = standing.tries.max(one.number);
                    standing.own.push(one.clone());
                }
                standing.has_unassigned_answers |= is_owned && !is_own && one.has_answer();
            }
        }
        standing.is_done &= !learner.is_assigned() || !standing.own.is_empty();
        standing.is_done |= standing.own.iter().any(GradedTry::is_full);
        standing.rank();
        standing
    }

    /// The short names of the exercises that anyone has opened.
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.records.keys().map(String::as_str)
    }

    /// What a student hands in: their own tries that count, at one exercise or at all, without drafts.
    #[must_use]
    pub fn handed_in(&self, learner: &Learner, only: Option<&str>) -> Self {
        let owner = learner.student_key().unwrap_or_default();
        let mut file = self.without_work(learner);
        for id in self.ids().filter(|id| only.is_none_or(|only| only == *id)) {
            let Standing { tries, began, is_done, mut own, .. } = self.standing(learner, id);
            own.iter_mut().filter_map(|one| one.streak.as_mut()).for_each(|streak| streak.carried = 0);
            if is_done || !own.is_empty() {
                let record = Record { tries, began, is_done, graded: own, ..Record::default() };
                file.record_mut(id, &owner).merge(record);
            }
        }
        file
    }
}

impl Standing {
    fn add_counts(&mut self, record: &Record) {
        self.tries = self.tries.max(record.tries);
        self.began = self.began.into_iter().chain(record.began).min();
        self.is_done |= record.is_done;
        self.draft = self.draft.take().max(record.draft.clone());
    }

    /// Of equal scores, a first try comes first, because a teacher may accept no other.
    fn rank(&mut self) {
        let mut own = std::mem::take(&mut self.own);
        own.sort_by_cached_key(|one| {
            let points = one.score.and_then(Score::points);
            let is_first = one.share() > 0 && self.provenance_of(one).is_first_try() == Some(true);
            Reverse((
                one.share(),
                one.has_answer(),
                is_first,
                one.revision,
                one.submission.is_some(),
                points,
                one.position(),
            ))
        });
        own.dedup();
        self.own = own;
    }

    /// The try that gives the mark.
    #[must_use]
    pub fn best(&self) -> Option<&GradedTry> {
        self.own.iter().find(|one| one.has_answer() || (self.learner.is_on_platform() && one.score.is_some()))
    }

    /// The mark, once a try that counts is graded.
    #[must_use]
    pub fn score(&self) -> Option<Score> {
        self.best()?.score
    }

    /// Whether the mark has all points.
    #[must_use]
    pub fn has_passed(&self) -> bool {
        self.score().is_some_and(Score::is_full)
    }

    /// The tries that can be handed in, best first. A teacher's rules may refuse some of them.
    pub fn answers(&self) -> impl Iterator<Item = &GradedTry> {
        self.own.iter().filter(|one| one.has_answer())
    }

    /// Whether the lesson was finished or the challenge solved, even if that earned no mark.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.is_done
    }

    /// How many tries the student has submitted, practice included.
    #[must_use]
    pub fn tries(&self) -> u32 {
        self.tries
    }

    /// Whether the student answered it only outside the assignment, or for another one.
    #[must_use]
    pub fn is_answered_elsewhere(&self) -> bool {
        self.has_unassigned_answers && self.best().is_none()
    }

    /// The work in progress.
    #[must_use]
    pub fn draft(&self) -> Option<&Draft> {
        self.draft.as_ref()
    }

    /// The student.
    #[must_use]
    pub fn learner(&self) -> &Learner {
        &self.learner
    }

    pub(super) fn began(&self) -> Option<Timestamp> {
        self.began
    }

    pub(super) fn own(&self) -> &[GradedTry] {
        &self.own
    }

    /// The submission of one of its [answers](Self::answers). `exercise` is needed only for a streak that an earlier
    /// release stored, and must then be in that try's revision.
    ///
    /// # Errors
    /// If the answer is damaged, or needs another revision of the exercise.
    pub fn submission(
        &self,
        file: &str,
        one: &GradedTry,
        exercise: Option<&Exercise>,
    ) -> Result<Submission, ExerciseError> {
        let id = &self.id;
        let error = |problem: &str| ExerciseError::Foreign {
            file: file.to_owned(),
            message: format!("the answer to {id} {problem}; open the exercise, and save the file again"),
        };
        let mut submission = if let Some(text) = &one.submission {
            let mut submission = Submission::read(&format!("the answer to {id} in {file}"), text)?;
            let delay = u32::from(self.is_from_later_start(one));
            submission.provenance.tries = submission.provenance.tries.map(|tries| tries.saturating_add(delay));
            submission
        } else {
            let revision = one.revision.ok_or_else(|| error("doesn't name its revision"))?;
            let seed = match (&one.streak, exercise) {
                (Some(streak), Some(exercise)) if exercise.revision == revision || one.seed.is_none() => {
                    streak.last(exercise).map(|last| last.seed)
                }
                _ => one.seed,
            };
            let submission = Submission {
                exercise: id.clone(),
                revision,
                engine: ENGINE_VERSION.to_owned(),
                depth: crate::Depth::Whole,
                seed: seed.ok_or_else(|| error("has a streak that doesn't fit its variants"))?,
                name: None,
                overrides: Vec::new(),
                commands: Vec::new(),
                answers: one.streak.as_ref().and_then(|streak| streak.answers.last()).unwrap_or(&one.answers).clone(),
                provenance: self.provenance_of(one),
            };
            if one.streak.is_some() { submission } else { submission.dated_before_tries() }
        };
        submission.name.clone_from(&self.name);
        let provenance = &mut submission.provenance;
        provenance.student = provenance.student.take().or_else(|| self.learner.student().map(str::to_owned));
        provenance.follows_other_id |= one.follows_other_id;
        Ok(submission)
    }

    /// The submission that gives the mark. `None` without an answer, or if only the whole progress can hold it.
    #[must_use]
    pub fn best_submission(&self, exercise: Option<&Exercise>) -> Option<Submission> {
        let best = self.answers().next()?;
        let exercise = exercise.filter(|exercise| Some(exercise.revision) == best.revision);
        self.submission(&self.id, best, exercise).ok()
    }

    /// Whether the student had tried the exercise on another computer before the tries that led to this one.
    fn is_from_later_start(&self, one: &GradedTry) -> bool {
        one.began.is_some() && one.began > self.began
    }

    fn provenance_of(&self, one: &GradedTry) -> Provenance {
        let delay = u32::from(self.is_from_later_start(one));
        let tries = (one.number > 0).then_some(one.number.saturating_add(delay));
        Provenance { tries, ..one.streak.as_ref().map_or_default(Streak::provenance) }
    }
}
