//! The one way in which the analyses try a failure.
//!
//! A [`Rehearsal`] runs a load without any fault. An [`Experiment`] then lets a [`Failure`] strike at the moments that
//! matter (`onset`), brings the servers back in every order (`recovery`), and keeps the worst [`Trial`].
//!
//! The tools differ in what they try:
//!
//! - The audit writes twice to one file of each replica group. It adds lag and varies the restart order only for a
//!   single fault. At most three replicas get a turn as the only one with the update.
//! - The search writes twice to each of its files. It adds lag as the audit does if it may use delays or partitions,
//!   and each cut link counts as a fault. It always varies the restart order.
//! - *Why* writes twice to the lost file, adds lag as the audit does, and always varies the restart order.
//! - `database` writes a steady stream of new keys, and adds lag. It varies the restart order only where the fault
//!   strikes at an acknowledgement and the servers stay down for long.

mod failure;
pub(crate) mod files;
mod loss;
pub(crate) mod moment;
mod onset;
pub(crate) mod recovery;
mod rehearsal;
pub(crate) mod repair;
pub(crate) mod settling;
mod trial;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::ServerId;

pub(crate) use self::failure::{Failure, Onsets};
pub(crate) use self::loss::LossSearch;
use self::onset::Onset;
pub(crate) use self::rehearsal::{Load, NOTES, Rehearsal};
pub(crate) use self::trial::{Action, Awaited, Request, Trial, Variant, Write};

/// All trials of one failure under one load. `K` says how bad a trial is.
#[derive(Clone, Debug)]
pub(crate) struct Experiment<K> {
    /// The run up to the writes under test.
    start: Trial,
    courses: Vec<Vec<Action>>,
    /// The onsets that are left, each with a course. The next one is last.
    waiting: Vec<(Onset, usize)>,
    /// The trial in progress is last. The others are its copies for other orders of recovery.
    trials: Vec<Trial>,
    /// How many trials have ended.
    pub runs: usize,
    /// The first of the worst trials.
    pub worst: Option<(K, Trial)>,
}

impl<K: Ord> Experiment<K> {
    /// The faults are timed by the writes to those files that `is_at_stake` accepts.
    pub(crate) fn new(rehearsal: &Rehearsal, failure: Failure, is_at_stake: impl Fn(&str) -> bool) -> Self {
        let onsets = onset::all(rehearsal, &failure, is_at_stake);
        let with_courses = |onset: Onset| (0..failure.courses.len()).map(move |course| (onset.clone(), course));
        let mut waiting: Vec<(Onset, usize)> = onsets.into_iter().flat_map(with_courses).collect();
        waiting.reverse();
        let mut start = rehearsal.start.clone();
        start.then(failure.before);
        Self { start, courses: failure.courses, waiting, trials: Vec::new(), runs: 0, worst: None }
    }

    /// Does one small unit of work, and returns whether all trials have ended. `judge` sees each trial at its end and
    /// at each [`Action::Check`], and returns none if it shows no harm.
    pub(crate) fn step(&mut self, judge: impl FnOnce(&Trial) -> Option<K>) -> bool {
        let Some(trial) = self.trials.last_mut() else { return self.begin_trial() };
        if let Some(&Action::Recover(pause)) = trial.next_action() {
            let was_up = |server: &ServerId| self.start.world.is_up(*server);
            let stopped: Vec<ServerId> =
                trial.world.servers().filter(was_up).filter(|id| !trial.world.is_up(*id)).collect();
            let pause = if trial.variant.is_at_ack { pause } else { None };
            let orders = recovery::orders(&trial.world, &stopped, pause);
            let copies: Vec<Trial> = orders.into_iter().rev().map(|order| trial.with_next(order)).collect();
            self.trials.pop();
            self.trials.extend(copies);
            return false;
        }
        let is_check = trial.next_action() == Some(&Action::Check);
        let has_ended = trial.step();
        if (is_check || has_ended) && !trial.is_abandoned {
            let is_worse = |harm: &K| self.worst.as_ref().is_none_or(|(worst, _)| harm > worst);
            if let Some(harm) = judge(trial).filter(is_worse) {
                self.worst = Some((harm, trial.clone()));
            }
            self.runs += usize::from(has_ended);
        }
        if has_ended {
            self.trials.pop();
        }
        false
    }

    /// Returns whether none is left.
    fn begin_trial(&mut self) -> bool {
        if self.waiting.is_empty() || !self.start.step() {
            return self.waiting.is_empty();
        }
        if let Some((Onset { actions, is_lagging, is_at_ack }, course)) = self.waiting.pop() {
            let mut trial = self.start.clone();
            let first = trial.actions.len();
            trial.variant = Variant { course, is_lagging, is_at_ack, onset: first..first + actions.len() };
            trial.then(actions.into_iter().chain(self.courses[course].iter().cloned()));
            self.trials.push(trial);
        }
        false
    }
}
