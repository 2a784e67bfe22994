//! Finds a minimal set of actions that has no valid order.
//!
//! An action outside the set is relaxed, not removed: a read is ignored, and a write may take effect within its
//! interval or not at all. Removing it could leave a read without its write and so invent a violation. Relaxing only
//! allows more orders, so a set without an order proves that the whole history has none.
//!
//! A compare-and-set outside the set counts as a plain write.

use super::search::{Search, Searched};
use crate::budget::Budget;
use crate::problem::{Action, Problem};
use crate::register::Effect;

pub(super) enum Shrunk {
    /// Indices of actions, ascending, and whether each was shown to be necessary.
    Core(Vec<usize>, bool),
    NothingFound,
}

#[derive(Clone, Copy)]
enum Phase {
    /// Tries the first so many suspects.
    Grow(usize),
    /// Tries the core without `size` actions from `at`.
    Remove { size: usize, at: usize },
}

pub(super) struct Shrinker {
    suspects: Vec<usize>,
    /// The smallest set known to have no order.
    core: Option<Vec<usize>>,
    phase: Phase,
    trial: Option<(Vec<usize>, Search)>,
    steps_left: u64,
    minimal: bool,
}

impl Shrinker {
    /// Looks for a violation among `suspects`, likeliest first, for at most `steps`.
    pub fn probe(suspects: Vec<usize>, steps: u64) -> Self {
        Self { suspects, core: None, phase: Phase::Grow(4), trial: None, steps_left: steps, minimal: true }
    }

    /// For a problem that is known to have no order.
    pub fn proved(problem: &Problem, suspects: Vec<usize>, steps: u64) -> Self {
        Self { core: Some((0..problem.actions.len()).collect()), ..Self::probe(suspects, steps) }
    }

    pub fn step(&mut self, problem: &Problem, budget: Budget, steps: &mut u64) -> Option<Shrunk> {
        if self.steps_left == 0 {
            self.minimal = false;
            return Some(self.finish());
        }
        let before = *steps;
        if let Some((kept, search)) = &mut self.trial {
            if let Some(result) = search.step(&problem.register, steps) {
                let kept = std::mem::take(kept);
                self.trial = None;
                self.record(kept, &result, budget);
            }
        } else {
            let Some(kept) = self.next_trial(problem.actions.len()) else { return Some(self.finish()) };
            *steps += problem.actions.len() as u64;
            let search = Search::new(problem, &relax(problem, &kept), budget.memory_bytes / 4);
            self.trial = Some((kept, search));
        }
        self.steps_left = self.steps_left.saturating_sub(*steps - before);
        None
    }

    fn finish(&mut self) -> Shrunk {
        self.core.take().map_or(Shrunk::NothingFound, |core| Shrunk::Core(core, self.minimal))
    }

    fn next_trial(&mut self, count: usize) -> Option<Vec<usize>> {
        loop {
            match self.phase {
                Phase::Grow(size) if size == 4 || size / 2 < self.suspects.len() => {
                    let mut chosen = vec![false; count];
                    self.suspects.iter().take(size).for_each(|&index| chosen[index] = true);
                    return Some((0..count).filter(|&index| chosen[index]).collect());
                }
                Phase::Grow(_) => self.phase = Phase::Remove { size: self.core.as_ref()?.len().div_ceil(2), at: 0 },
                Phase::Remove { size, at } => {
                    let core = self.core.as_ref()?;
                    if at < core.len() {
                        return Some([&core[..at], &core[core.len().min(at + size)..]].concat());
                    }
                    if size <= 1 {
                        return None;
                    }
                    self.phase = Phase::Remove { size: size.div_ceil(2), at: 0 };
                }
            }
        }
    }

    fn record(&mut self, kept: Vec<usize>, result: &Searched, budget: Budget) {
        let violated = matches!(result, Searched::NoOrder);
        self.phase = match self.phase {
            Phase::Grow(_) if violated => Phase::Remove { size: kept.len().div_ceil(2), at: 0 },
            Phase::Grow(size) => Phase::Grow(2 * size),
            Phase::Remove { .. } if violated => self.phase,
            Phase::Remove { size, at } => {
                self.minimal &= size > 1 || matches!(result, Searched::Order(_));
                Phase::Remove { size, at: at + size }
            }
        };
        if violated && self.core.replace(kept).is_none() {
            self.steps_left = budget.steps;
        }
    }
}

/// The actions with all but `kept` relaxed, without those that can't affect a kept one.
fn relax(problem: &Problem, kept: &[usize]) -> Vec<Action> {
    let Some(&first) = kept.first() else { return Vec::new() };
    let actions = &problem.actions;
    let register = &problem.register;
    let mut is_kept = vec![false; actions.len()];
    let mut required = vec![false; register.slots()];
    let mut any_state_matters = register.has_appends;
    let mut last_end = 0;
    for &index in kept {
        let action = actions[index];
        is_kept[index] = true;
        any_state_matters |= matches!(action.effect, Effect::Mismatch(_));
        last_end = last_end.max(if action.optional { 0 } else { action.end });
        if let Some(state) = action.effect.required() {
            required[state.index()] = true;
        }
    }
    let mut written_early = vec![false; register.slots()];
    let mut relaxed = Vec::new();
    for (index, &action) in actions.iter().enumerate().take_while(|(_, action)| action.start <= last_end) {
        if is_kept[index] {
            relaxed.push(action);
        } else if let Some(state) = action.effect.written() {
            // Equal writes that end before every kept action starts are interchangeable.
            let early = !register.has_appends && action.end < actions[first].start;
            let repeated = early && std::mem::replace(&mut written_early[state.index()], true);
            if !repeated && (any_state_matters || required[state.index()]) {
                relaxed.push(Action { effect: Effect::Write(state), optional: true, ..action });
            }
        } else if !action.effect.is_read_only() {
            relaxed.push(Action { optional: true, ..action });
        }
    }
    relaxed
}
