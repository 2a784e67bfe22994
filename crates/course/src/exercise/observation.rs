//! The part of a lesson's run that is shown after the prediction.

use replicarium_engine::sim::Span;

/// The part of the run that is shown after the prediction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// What to look at.
    pub text: String,
    /// When the run ends, counted from when the learner enters.
    pub until: Span,
}
