//! The result for one criterion.

use replicarium_engine::sim::Span;
use replicarium_session::Session;

/// A run in which a criterion was missed, for the learner to inspect.
#[derive(Clone)]
pub struct Counterexample {
    /// The run, including the criterion's own commands and any faults that an audit found.
    pub session: Session,
    /// The time of the grader's first command, counted from when the learner enters.
    pub from: Span,
}

/// The result for a criterion, with a description of what was observed.
pub(crate) enum CriterionResult {
    Met(String),
    Missed(String, Option<Box<Counterexample>>),
}
