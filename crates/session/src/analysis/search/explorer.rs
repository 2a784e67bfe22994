//! Tries the schedules of a search in order, until one fails.

use super::bound_trials::BoundTrials;
use super::experiments::Experiments;
use super::origin::Origin;
use super::settings::SearchGoal;
use super::space::Space;
use super::trial::ScheduleRun;

pub(super) struct Explorer {
    pub origin: Origin,
    pub space: Space,
    /// The number of the schedule in progress.
    pub number: u64,
    pub schedules: u64,
    /// The events of all finished trials.
    pub events: u64,
    /// The most faults that took effect in one of them.
    pub most_faults: usize,
    /// The distance between the numbers that it tries.
    stride: u64,
    trial: Option<Box<ScheduleRun>>,
    pub bound_trials: BoundTrials,
    /// Whether the latest trial is one of those that precede the numbered schedules.
    pub is_opening: bool,
    /// They follow the last schedule.
    pub experiments: Experiments,
    /// The first failure that the design allows, and its number. It would hide worse failures, so the search continues.
    pub fallback: Option<(u64, Box<ScheduleRun>)>,
    /// The goals of all such failures.
    pub allowed_goals: Vec<SearchGoal>,
}

/// A part of a search: every `stride`-th schedule, from the number `first` on.
#[derive(Clone, Copy)]
pub(super) struct Shard {
    pub first: u64,
    pub stride: u64,
}

impl Shard {
    pub const WHOLE: Self = Self { first: 0, stride: 1 };
}

pub(super) enum Explored {
    Open,
    Failed(Box<ScheduleRun>),
    Exhausted,
}

impl Explorer {
    pub(super) fn new(origin: Origin, schedules: u64, seed: u64, Shard { first, stride }: Shard) -> Self {
        let space = Space::new(&origin, schedules, seed);
        let number = first.min(schedules);
        let experiments = Experiments::new(&origin);
        Self {
            bound_trials: BoundTrials::new(&origin),
            is_opening: false,
            origin,
            space,
            number,
            schedules,
            events: 0,
            most_faults: 0,
            stride,
            trial: None,
            experiments,
            fallback: None,
            allowed_goals: Vec::new(),
        }
    }

    pub(super) fn is_exhausted(&self) -> bool {
        let has_tried_bound = self.bound_trials.opening.is_empty() && self.bound_trials.closing.is_empty();
        self.number >= self.schedules && self.trial.is_none() && self.experiments.have_ended() && has_tried_bound
    }

    fn next_trial(&mut self) -> Option<ScheduleRun> {
        let origin = &self.origin;
        let for_loss = |schedule| ScheduleRun::new(origin, schedule, Some(SearchGoal::LostWrite));
        self.is_opening = !self.bound_trials.opening.is_empty();
        if self.is_opening {
            self.bound_trials.opening.pop().map(for_loss)
        } else if self.number < self.schedules {
            Some(ScheduleRun::new(origin, self.space.schedule(origin, self.number), None))
        } else if self.experiments.have_ended() {
            self.bound_trials.closing.pop().map(for_loss)
        } else {
            self.experiments.step(origin).map(|schedule| ScheduleRun::new(origin, schedule, None))
        }
    }

    /// Does one small unit of work.
    pub(super) fn step(&mut self) -> Explored {
        if self.is_exhausted() {
            return Explored::Exhausted;
        }
        let Some(mut trial) = self.trial.take() else {
            self.trial = self.next_trial().map(Box::new);
            return Explored::Open;
        };
        if !trial.step(&self.origin) {
            self.trial = Some(trial);
            return Explored::Open;
        }
        self.events += trial.events(&self.origin);
        self.most_faults = self.most_faults.max(trial.faults);
        match trial.failure {
            None if self.is_opening => return Explored::Open,
            Some(_) if self.is_opening => {
                // Every shard finds it, and all must report the same.
                self.number = 0;
                return Explored::Failed(trial);
            }
            Some(failure) if failure.is_allowed && self.origin.goals.len() > 1 => {
                if !self.allowed_goals.contains(&failure.goal) {
                    self.allowed_goals.push(failure.goal);
                }
                self.fallback.get_or_insert((self.number, trial));
            }
            Some(_) => return Explored::Failed(trial),
            None => {}
        }
        self.number = self.number.saturating_add(self.stride).min(self.schedules);
        Explored::Open
    }
}
