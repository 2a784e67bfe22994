//! Shrinks a failing schedule: first its decisions, which follow the events, and then the commands that they became.
//!
//! An outage keeps its final repairs and requests. The result is a local minimum, so a shorter run of another kind may
//! exist.

use super::origin::Origin;
use super::schedule::{Decision, Schedule, ScheduleEnd, ScheduledWait};
use super::settings::SearchGoal;
use super::trial::ScheduleRun;

/// The lengths of the runs of decisions that it tries to remove.
const CHUNKS: [usize; 7] = [32, 16, 8, 4, 3, 2, 1];

pub(super) struct Shrinker {
    /// The smallest failing trial so far.
    pub best: Box<ScheduleRun>,
    /// The schedule that it began with, and its number.
    pub original: Schedule,
    pub number: u64,
    /// Whether the search went on after that schedule, and found nothing worse.
    pub is_fallback: bool,
    pub events: u64,
    goal: Option<SearchGoal>,
    /// Whether the decisions have been replaced by commands at fixed times.
    is_concrete: bool,
    /// The index in `CHUNKS`, and the position of the next removal.
    cursor: (usize, usize),
    has_shrunk: bool,
    trial: Option<Box<ScheduleRun>>,
}

impl Shrinker {
    pub(super) fn new(failed: Box<ScheduleRun>, number: u64, is_fallback: bool) -> Self {
        let goal = failed.failure.map(|failure| failure.goal);
        Self {
            original: failed.schedule.clone(),
            best: failed,
            number,
            is_fallback,
            events: 0,
            goal,
            is_concrete: false,
            cursor: (0, 0),
            has_shrunk: false,
            trial: None,
        }
    }

    /// Does one small unit of work, and returns whether nothing more can be removed.
    pub(super) fn step(&mut self, origin: &Origin) -> bool {
        let Some(mut trial) = self.trial.take() else {
            let candidate = self.next_candidate(origin);
            self.trial = candidate.map(|schedule| Box::new(ScheduleRun::new(origin, schedule, self.goal)));
            return self.trial.is_none();
        };
        if !trial.step(origin) {
            self.trial = Some(trial);
            return false;
        }
        self.events += trial.events(origin);
        let was_allowed = self.best.failure.is_some_and(|failure| failure.is_allowed);
        let is_as_bad = trial.failure.is_some_and(|failure| was_allowed || !failure.is_allowed);
        if is_as_bad && trial.faults <= self.best.faults {
            self.best = trial;
            self.has_shrunk = true;
        } else {
            // The user's own code is slow, so there the removals don't overlap.
            self.cursor.1 += CHUNKS[self.cursor.0].div_ceil(if origin.has_only_loads { 1 } else { 4 });
        }
        false
    }

    /// The number of decisions in one removable part. A command goes together with the wait for its time.
    fn width(&self) -> usize {
        if self.is_concrete { 2 } else { 1 }
    }

    fn next_candidate(&mut self, origin: &Origin) -> Option<Schedule> {
        loop {
            let chunk = CHUNKS[self.cursor.0] * self.width();
            let position = self.cursor.1 * self.width();
            if position + chunk <= self.best.schedule.decisions.len() {
                let mut schedule = self.best.schedule.clone();
                schedule.decisions.drain(position..position + chunk);
                return Some(schedule);
            }
            if self.cursor.0 + 1 < CHUNKS.len() {
                self.cursor = (self.cursor.0 + 1, 0);
                continue;
            }
            self.cursor = (0, 0);
            if core::mem::take(&mut self.has_shrunk) && (self.is_concrete || !origin.has_only_loads) {
                continue;
            }
            if core::mem::replace(&mut self.is_concrete, true) {
                return None;
            }
            self.best.schedule = self.concrete(origin);
            return Some(self.best.schedule.clone());
        }
    }

    /// An outage or a divergence keeps its ending, since it counts only once all faults have ended. An overload is
    /// judged as that ending begins.
    fn concrete(&self, origin: &Origin) -> Schedule {
        let all = self.best.commands(origin);
        let now = self.best.session.now();
        let (commands, ending) = match self.goal {
            Some(SearchGoal::Outage | SearchGoal::Divergence | SearchGoal::Overload) => {
                (&all[..self.best.decided], ScheduleEnd::Probe)
            }
            _ => (all, ScheduleEnd::Watch(now)),
        };
        let mut decisions = Vec::new();
        for timed in commands {
            decisions.extend([Decision::Wait(ScheduledWait::Until(timed.at)), Decision::Repeat(timed.command.clone())]);
        }
        // The ending begins where it did, whichever commands are removed.
        if ending == ScheduleEnd::Probe
            && self.goal != Some(SearchGoal::Overload)
            && let Some(first) = all.get(self.best.decided)
        {
            decisions.push(Decision::Wait(ScheduledWait::Until(first.at)));
        }
        Schedule { target: self.best.schedule.target, decisions, ending }
    }
}
