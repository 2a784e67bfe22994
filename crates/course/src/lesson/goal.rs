//! The parts of a task's goal that have a title, and how each stands after a move.

use replicarium_engine::sim::Span;
use replicarium_engine::world::OperationKind;
use replicarium_scenario::{Condition, Expectation};
use replicarium_session::{Session, rounded_time};

use crate::exercise::fact::hold;
use crate::exercise::lesson_plan::Goal;

/// How a goal stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GoalState {
    /// The student has yet to reach it.
    Open,
    /// It holds.
    Met,
    /// The chosen design misses it, or a move has broken it.
    Missed,
}

/// A goal as the student sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GoalResult {
    /// The `because` of its conditions.
    pub title: String,
    /// How it stands.
    pub state: GoalState,
    /// The rounded time of the slowest request, if the goal limits that.
    pub latency: Option<Span>,
}

impl Goal {
    pub fn all(expectations: &[Expectation]) -> Vec<Self> {
        let mut goals = Vec::<Self>::new();
        for Expectation { because, condition, .. } in expectations.iter().filter(|one| !one.because.is_empty()) {
            match goals.iter_mut().find(|goal| goal.title == *because) {
                Some(goal) => goal.conditions.push(condition.clone()),
                None => goals.push(Self { title: because.clone(), conditions: vec![condition.clone()] }),
            }
        }
        goals
    }

    /// The goal before any run.
    pub fn open(&self) -> GoalResult {
        GoalResult { title: self.title.clone(), state: GoalState::Open, latency: None }
    }

    pub fn holds_in(&self, session: &Session) -> bool {
        hold(session, &self.conditions).iter().all(|holds| *holds)
    }

    /// A goal that doesn't hold is missed if it `is_due`, and otherwise open.
    pub fn judge(&self, session: &Session, is_due: bool) -> GoalResult {
        let state = match (self.holds_in(session), is_due) {
            (true, _) => GoalState::Met,
            (false, true) => GoalState::Missed,
            (false, false) => GoalState::Open,
        };
        // If a request failed, the time of the others would look like a success.
        let mut conditions = self.conditions.iter().zip(hold(session, &self.conditions));
        let latency = conditions
            .find_map(|(condition, holds)| slowest(condition, session).filter(|_| !holds || state == GoalState::Met));
        GoalResult { state, latency, ..self.open() }
    }
}

fn slowest(condition: &Condition, session: &Session) -> Option<Span> {
    let Condition::Latency { kind, percentile: 100, .. } = condition else { return None };
    let metrics = session.metrics();
    let operations = match kind {
        OperationKind::Write => &metrics.writes,
        OperationKind::Read => &metrics.reads,
        OperationKind::Call => &metrics.calls,
        OperationKind::Delete => return None,
    };
    (operations.latency.count > 0).then(|| rounded_time(operations.latency.most, condition))
}
