//! Shorter forms of the progress, for a learning platform with little room.
//!
//! Every form has the same mark, and lets no variant count again whose answers were shown.

use super::record::Record;
use super::register::Register;
use super::{Draft, GradedTry, Progress, Step};
use crate::questions::streak::Streak;

/// How much may be left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortening {
    /// Only work in progress.
    Drafts,
    /// Also the answers behind the scores.
    Answers,
}

/// The ways to shorten a record, with the smallest loss first.
const OF_DRAFTS: [fn(&mut Record); 2] = [drop_attempt, drop_draft];
const OF_ANSWERS: [fn(&mut Record); 4] =
    [drop_superseded_answers, drop_submissions, drop_ended_streaks, drop_all_answers];

impl Progress {
    /// The progress after this many reductions, each of one exercise. `None` if there are fewer.
    #[must_use]
    pub fn shortened(&self, steps: usize, shortening: Shortening) -> Option<Self> {
        let mut short = self.clone();
        let last = self.last();
        let mut records: Vec<_> = short
            .records
            .iter_mut()
            .flat_map(|(id, records)| records.values_mut().map(move |record| (Some(id.as_str()) == last, record)))
            .collect();
        records.sort_by_key(|(is_last, record)| (!record.is_done, *is_last));
        let of_answers = if shortening == Shortening::Answers { OF_ANSWERS.as_slice() } else { &[] };
        let mut remaining = steps;
        for reduce in OF_DRAFTS.iter().chain(of_answers) {
            for (_, record) in records.iter_mut().take(remaining) {
                reduce(record);
                remaining -= 1;
            }
        }
        (remaining == 0).then_some(short)
    }

    /// The progress without the traces of merely opening exercises.
    #[must_use]
    pub fn without_visits(&self) -> Self {
        let mut work = self.clone();
        work.last = Register::default();
        for records in work.records.values_mut() {
            for record in records.values_mut() {
                record.draft.take_if(|draft| draft.time == 0);
            }
            records.retain(|_, record| {
                record.is_done || record.tries > 0 || record.draft.is_some() || !record.graded.is_empty()
            });
        }
        work.records.retain(|_, records| !records.is_empty());
        work
    }
}

fn drop_attempt(record: &mut Record) {
    if let Some(draft) = &mut record.draft {
        draft.attempt.clear();
        draft.picked.clear();
        draft.graded &= !draft.answers.is_empty();
        // The complete draft wins if the two meet.
        draft.time = 0;
    }
}

fn drop_draft(record: &mut Record) {
    // Until a try is complete, only its locked answers keep the student from answering again.
    let is_half_answered = |draft: &Draft| {
        let is_submitted = draft.graded || draft.step.is_explained();
        let is_practice = draft.step != Step::Work && record.graded.iter().any(|one| one.revision == draft.revision);
        !draft.answers.is_empty() && !is_submitted && !is_practice
    };
    record.draft = record.draft.take().filter(is_half_answered);
}

/// Keeps the best try, and the furthest one at the latest revision.
fn drop_superseded_answers(record: &mut Record) {
    let best = record.graded.iter().filter(|one| one.score.is_some()).max_by_key(|one| (one.share(), one.revision));
    let with_streak = record.graded.iter().filter(|one| one.streak.is_some());
    let furthest = with_streak.max_by_key(|one| (one.revision, one.is_full(), one.position()));
    let kept: Vec<GradedTry> = best.into_iter().chain(furthest).cloned().collect();
    record.graded.clear();
    record.add(kept);
}

fn drop_submissions(record: &mut Record) {
    reduce_tries(record, |one| one.submission.is_some());
}

/// Keeps the answers of a streak that the next right answer would extend.
fn drop_ended_streaks(record: &mut Record) {
    reduce_tries(record, |one| one.is_full() || one.streak.as_ref().is_some_and(|streak| streak.length() == 0));
}

fn drop_all_answers(record: &mut Record) {
    reduce_tries(record, |_| true);
    record.began = None;
}

/// Reduces these tries to their scores and their places in a sequence of variants.
fn reduce_tries(record: &mut Record, is_reduced: impl Fn(&GradedTry) -> bool) {
    let latest = record.graded.iter().map(|one| one.revision).max().flatten();
    let is_assigned = record.is_assigned;
    let reduced = |one: GradedTry| {
        // Without its answer, a try that awaits its grade would never get one.
        if !is_reduced(&one) || (one.score.is_none() && one.has_answer()) {
            return one;
        }
        // No further try can raise a full mark, or answer an earlier revision.
        let streak = one.streak.as_ref().filter(|_| !one.is_full() && one.revision == latest);
        GradedTry {
            revision: one.revision,
            seed: one.first_seed().filter(|_| is_assigned && streak.is_none()),
            score: one.score,
            streak: streak.map(Streak::without_answers),
            ..GradedTry::default()
        }
    };
    let tries: Vec<GradedTry> = record.graded.drain(..).map(reduced).collect();
    record.add(tries);
}
