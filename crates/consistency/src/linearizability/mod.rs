//! Decides whether one key is linearizable.
//!
//! If every read has one possible write, the judge sorts clusters of a write and its reads (Gibbons and Korach) in n
//! log n time. Otherwise it runs the search of Wing and Gong with Lowe's memoization. The search takes a matching read
//! at once, merges the values that nobody observed, and uses an unknown write only just before an operation that needs
//! it. When it stalls, it first tries to prove a violation among the nearby operations.

mod search;
mod shrink;
mod unique;
mod visited;

use crate::budget::Budget;
use crate::problem::Problem;
use crate::report::Limit;
use search::{Search, Searched};
use shrink::{Shrinker, Shrunk};

pub(crate) enum Decision {
    /// A valid order, as indices into the history.
    Yes(Vec<usize>),
    /// Indices of actions that have no valid order, and whether the set is minimal.
    No(Vec<usize>, bool),
    Unknown(Limit),
}

pub(crate) struct Checker {
    pub problem: Problem,
    budget: Budget,
    order: Option<Vec<usize>>,
    search: Option<Search>,
    /// Runs instead of the search while it exists.
    shrinker: Option<Shrinker>,
    spent: u64,
    horizon: u32,
    /// The steps since the horizon last moved, and how many of them trigger a probe.
    stalled: u64,
    patience: u64,
}

impl Checker {
    /// `suspects` are indices of actions that probably have no order.
    pub fn new(problem: Problem, suspects: Vec<usize>, budget: Budget) -> Self {
        let mut order = None;
        let mut shrinker = None;
        if budget.shortcuts {
            match unique::decide(&problem) {
                Some(Ok(found)) => order = Some(found),
                Some(Err(witness)) => shrinker = Some(Shrinker::proved(&problem, witness, budget.steps)),
                None if suspects.is_empty() => {}
                None => shrinker = Some(Shrinker::probe(suspects, budget.steps / 4)),
            }
        }
        let patience = 4096 + 16 * problem.actions.len() as u64;
        Self { problem, budget, order, search: None, shrinker, spent: 0, horizon: 0, stalled: 0, patience }
    }

    /// How many actions the search has reached.
    pub fn reached(&self) -> usize {
        self.problem.actions.partition_point(|action| action.start <= self.horizon)
    }

    /// Does a small piece of work and adds its cost to `steps`.
    pub fn step(&mut self, steps: &mut u64) -> Option<Decision> {
        let mut cost = 1;
        let decision = self.advance(&mut cost);
        self.spent += cost;
        *steps += cost;
        decision
    }

    fn advance(&mut self, cost: &mut u64) -> Option<Decision> {
        if let Some(order) = self.order.take() {
            return Some(Decision::Yes(order));
        }
        let problem = &self.problem;
        if let Some(shrinker) = &mut self.shrinker {
            match shrinker.step(problem, self.budget, cost)? {
                Shrunk::Core(core, minimal) => return Some(Decision::No(core, minimal)),
                Shrunk::NothingFound => self.shrinker = None,
            }
        }
        if self.spent >= self.budget.steps {
            return Some(Decision::Unknown(Limit::Steps));
        }
        let memory_bytes = self.budget.memory_bytes / 4 * 3;
        let search = self.search.get_or_insert_with(|| Search::new(problem, &problem.actions, memory_bytes));
        let result = search.step(&problem.register, cost);
        self.stalled = if search.horizon > self.horizon { 0 } else { self.stalled + *cost };
        self.horizon = search.horizon;
        match result {
            Some(Searched::Order(order)) => return Some(Decision::Yes(order)),
            Some(Searched::OutOfMemory) => return Some(Decision::Unknown(Limit::Memory)),
            Some(Searched::NoOrder) => {
                self.search = None;
                self.shrinker = Some(Shrinker::proved(problem, self.suspects(), self.budget.steps));
            }
            // Most violations are local. Proving one near the horizon avoids trying every order of all that precedes it.
            None if self.budget.shortcuts && self.stalled > self.patience => {
                self.shrinker = Some(Shrinker::probe(self.suspects(), self.patience));
                self.patience = self.patience.saturating_mul(2);
            }
            None => {}
        }
        None
    }

    fn suspects(&self) -> Vec<usize> {
        (0..self.reached()).rev().collect()
    }
}
