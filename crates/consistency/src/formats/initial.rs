//! Looks for an initial value that explains why a file is not linearizable.
//!
//! It tries up to four values that the first operations observed.

use std::collections::BTreeSet;

use super::file::HistoryFile;
use crate::budget::Budget;
use crate::history::{Call, History, Operation, Outcome, Value};
use crate::judge::Judge;
use crate::report::{Answer, KeyReport, Level, Report};
use crate::wording::shown;

/// Each candidate costs a check of the whole history.
const CANDIDATES_LIMIT: usize = 4;
/// How soon a check is abandoned after one of its keys has failed.
const STEPS_AT_ONCE: u64 = 20_000;

/// An initial value with which a second check found the whole history linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct InitialHint {
    /// The value, as [`HistoryFile::with_initial`] takes it.
    pub value: String,
    /// The finding in one sentence.
    pub sentence: String,
}

/// Checks a history again with each likely initial value, at once or in slices.
pub struct InitialSearch {
    /// The likeliest is last.
    candidates: Vec<Value>,
    budget: Budget,
    judge: Option<Judge<History>>,
    hint: Option<InitialHint>,
}

impl InitialSearch {
    /// `report` must be that of the file's history. There is nothing to do unless it says *not linearizable*.
    #[must_use]
    pub fn new(file: &HistoryFile, report: &Report, budget: Budget) -> Self {
        let candidates =
            if file.accepts_initial() && !report.keys.iter().any(|key| key.is_bounded && !key.anomalies.is_empty()) {
                candidates(&file.history, report)
            } else {
                Vec::new()
            };
        let mut search = Self { candidates, budget, judge: None, hint: None };
        search.try_next(&file.history);
        search
    }

    /// Works for about `steps` steps, and returns whether the search has ended.
    pub fn step(&mut self, steps: u64) -> bool {
        let Some(mut judge) = self.judge.take() else { return true };
        let known = judge.partial_report().keys.len();
        let is_complete = judge.step(steps).is_some();
        let keys = &judge.partial_report().keys;
        if keys[known..].iter().any(|key| key.holds(Level::Linearizable) != Answer::Yes) {
            self.try_next(judge.history());
        } else if is_complete {
            let subject = if keys.len() == 1 { "the register" } else { "every key" };
            self.hint = judge.history().default_initial.as_ref().map(|value| InitialHint {
                value: value.identity().to_owned(),
                sentence: format!("The history is linearizable if {subject} starts at {}.", shown(value.label())),
            });
        } else {
            self.judge = Some(judge);
        }
        self.judge.is_none()
    }

    /// What it has found.
    #[must_use]
    pub fn hint(&self) -> Option<&InitialHint> {
        self.hint.as_ref()
    }

    /// Does all the remaining work.
    #[must_use]
    pub fn finish(mut self) -> Option<InitialHint> {
        while !self.step(STEPS_AT_ONCE) {}
        self.hint
    }

    fn try_next(&mut self, history: &History) {
        self.judge = self.candidates.pop().map(|value| {
            let mut history = history.clone();
            history.set_default_initial(value);
            Judge::new(history, self.budget)
        });
    }
}

/// The values that every failing key could have started with, the likeliest last.
fn candidates(history: &History, report: &Report) -> Vec<Value> {
    let mut failing = report.keys.iter().filter(|key| key.holds(Level::Linearizable) == Answer::No);
    let mut values = failing.next().map_or_else(Vec::new, |key| first_observed(history, key));
    for key in failing {
        let observed: BTreeSet<&str> = first_observed(history, key).into_iter().map(Value::identity).collect();
        values.retain(|value| observed.contains(value.identity()));
    }
    let mut seen = BTreeSet::new();
    values.retain(|value| Some(*value) != history.default_initial.as_ref() && seen.insert(value.identity()));
    values.into_iter().take(CANDIDATES_LIMIT).rev().cloned().collect()
}

/// The values that were observed by operations that could be first in an order, the certain observations first.
fn first_observed<'a>(history: &'a History, key: &KeyReport) -> Vec<&'a Value> {
    let operations = || key.operations.iter().map(|&index| &history.operations()[index]);
    let succeeded = |operation: &Operation| matches!(operation.outcome, Outcome::Ok(_) | Outcome::Read(..));
    let first_end = operations().filter(|operation| succeeded(operation)).filter_map(|one| one.outcome.moment()).min();
    let mut certain = Vec::new();
    let mut possible = Vec::new();
    for operation in operations().take_while(|operation| first_end.is_none_or(|end| operation.invoked <= end)) {
        match (&operation.call, &operation.outcome) {
            (_, Outcome::Read(_, Some(value))) | (Call::CompareAndSet { from: Some(value), .. }, Outcome::Ok(_)) => {
                certain.push(value);
            }
            (Call::CompareAndSet { from: Some(value), .. }, Outcome::Unknown) => possible.push(value),
            _ => {}
        }
    }
    certain.append(&mut possible);
    certain
}
