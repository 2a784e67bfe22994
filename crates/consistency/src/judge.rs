//! Judges a history key by key, at once or in slices.

use std::borrow::Borrow;

use crate::budget::Budget;
use crate::history::{History, HistoryTime};
use crate::linearizability::{Checker, Decision};
use crate::problem::Problem;
use crate::report::{Anomaly, AnomalyKind, Answer, KeyReport, LinearizationPoint, Report, Verdict};
use crate::session_guarantees::Versions;
use crate::{anomalies, blame, edits};

/// Preparing an operation takes about as long as this many steps of the search.
const STEPS_TO_PREPARE: u64 = 64;

/// Judges a history with the default budget.
#[must_use]
pub fn check(history: &History) -> Report {
    check_within(history, Budget::default())
}

/// Judges a history with a budget.
#[must_use]
pub fn check_within(history: &History, budget: Budget) -> Report {
    Judge::new(history, budget).finish()
}

/// How far a [`Judge`] has come, in operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Progress {
    /// The operations that it has reached. This never decreases.
    pub done: usize,
    /// All operations.
    pub total: usize,
}

/// A check that runs in slices. The report doesn't depend on their size.
///
/// `H` is a [`History`], a reference to one, or an `Rc` of one.
pub struct Judge<H> {
    history: H,
    work: Work,
}

impl<H: Borrow<History>> Judge<H> {
    /// Groups the operations by key. The rest is left to [`Self::step`].
    pub fn new(history: H, budget: Budget) -> Self {
        Self { work: Work::new(history.borrow(), budget), history }
    }

    /// Works for about `steps` steps, and returns the report once it is complete.
    ///
    /// Preparing a key takes n log n time and is not divided.
    pub fn step(&mut self, steps: u64) -> Option<&Report> {
        self.work.run(self.history.borrow(), steps).then_some(&self.work.report)
    }

    /// Does all the remaining work.
    pub fn finish(mut self) -> Report {
        self.step(u64::MAX);
        self.work.report
    }

    /// How far it has come.
    pub fn progress(&self) -> Progress {
        let reached = self.work.current.as_ref().map_or(0, |current| current.checker.reached());
        Progress { done: self.work.done + reached, total: self.work.by_key.len() }
    }

    /// The history that it judges.
    pub fn history(&self) -> &History {
        self.history.borrow()
    }

    /// The report on the keys that are finished.
    #[cfg(feature = "formats")]
    pub(crate) fn partial_report(&self) -> &Report {
        &self.work.report
    }
}

/// The part of a judge that is compiled only once.
struct Work {
    budget: Budget,
    /// The operations by key, then by invocation.
    by_key: Vec<usize>,
    /// How many of them belong to finished keys.
    done: usize,
    current: Option<CurrentKey>,
    report: Report,
}

struct CurrentKey {
    operations: Vec<usize>,
    anomalies: Vec<Anomaly>,
    is_bounded: bool,
    checker: Checker,
}

impl Work {
    fn new(history: &History, budget: Budget) -> Self {
        let all = history.operations();
        let mut by_key: Vec<usize> = (0..all.len()).collect();
        by_key.sort_by_key(|&index| (&all[index].key, all[index].invoked));
        Self { budget, by_key, done: 0, current: None, report: Report::default() }
    }

    /// Returns whether the report is complete.
    fn run(&mut self, history: &History, steps: u64) -> bool {
        let limit = self.report.steps.saturating_add(steps.max(1));
        while self.done < self.by_key.len() && self.report.steps < limit {
            match &mut self.current {
                None => self.start_key(history),
                Some(current) => {
                    if let Some(decision) = current.checker.step(&mut self.report.steps) {
                        self.finish_key(history, decision);
                    }
                }
            }
        }
        self.done == self.by_key.len()
    }

    fn start_key(&mut self, history: &History) {
        let all = history.operations();
        let rest = &self.by_key[self.done..];
        let operations = rest[..rest.partition_point(|&id| all[id].key == all[rest[0]].key)].to_vec();
        self.report.steps += STEPS_TO_PREPARE * operations.len() as u64;
        let bounded = edits::anomalies(history, &operations);
        let is_bounded = bounded.is_some();
        if let Some(anomalies) = bounded.filter(|anomalies| !anomalies.is_empty()) {
            let key = all[rest[0]].key.clone();
            let verdict = Verdict::No(edits::blame(history, &anomalies[0]));
            self.done += operations.len();
            return self.report.keys.push(KeyReport {
                key,
                operations,
                verdict,
                anomalies,
                read_your_writes: Answer::Unknown,
                monotonic_reads: Answer::Unknown,
                is_bounded,
            });
        }
        let problem = Problem::new(history, &operations);
        let anomalies = anomalies::find(history, &problem);
        // The caller's mark alone proves nothing about the order.
        let proves = |anomaly: &&Anomaly| {
            anomaly.kind != AnomalyKind::RolledBackRead || !anomaly.operations.iter().any(|&id| all[id].rolled_back)
        };
        let evidence = anomalies.iter().find(proves).map_or(&[][..], |anomaly| &anomaly.operations);
        let suspects =
            (0..problem.actions.len()).filter(|&index| evidence.contains(&problem.actions[index].id)).collect();
        self.current = Some(CurrentKey {
            operations,
            anomalies,
            is_bounded,
            checker: Checker::new(problem, suspects, self.budget),
        });
    }

    fn finish_key(&mut self, history: &History, decision: Decision) {
        let Some(CurrentKey { operations, mut anomalies, is_bounded, checker }) = self.current.take() else { return };
        let verdict = match decision {
            Decision::Yes(order) => Verdict::Yes(points(history, &order)),
            Decision::No(core, minimal) => Verdict::No(blame::explain(history, &checker.problem, &core, minimal)),
            Decision::Unknown(limit) => Verdict::Unknown(limit),
        };
        self.done += operations.len();
        let key = history.operations()[operations[0]].key.clone();
        let [read_your_writes, monotonic_reads] = if matches!(verdict, Verdict::Yes(_)) {
            [Answer::Yes; 2]
        } else if checker.problem.register.has_appends {
            [Answer::Unknown; 2]
        } else {
            let versions = Versions::new(history, &checker.problem);
            [AnomalyKind::ReadYourWrites, AnomalyKind::MonotonicReads].map(|kind| versions.judge(kind, &mut anomalies))
        };
        let report = KeyReport { key, operations, verdict, anomalies, read_your_writes, monotonic_reads, is_bounded };
        self.report.keys.push(report);
    }
}

/// Places each operation of a valid order between the latest invocation up to it and the earliest response from it on.
fn points(history: &History, order: &[usize]) -> Vec<LinearizationPoint> {
    let mut earliest = HistoryTime::default();
    let mut points = Vec::with_capacity(order.len());
    for &operation in order {
        earliest = earliest.max(history.operations()[operation].invoked);
        points.push(LinearizationPoint { operation, time: earliest.time, earliest, latest: earliest });
    }
    let mut latest: Option<HistoryTime> = None;
    for point in points.iter_mut().rev() {
        latest = latest.into_iter().chain(history.operations()[point.operation].outcome.moment()).min();
        point.latest = latest.unwrap_or(point.earliest);
        point.time = point.earliest.time.midpoint(point.latest.time);
    }
    points
}
