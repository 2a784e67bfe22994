//! The results of a scenario's steps.

use replicarium_session::{Fulfilment, Session, StepResult};
use serde::Serialize;

use super::{FulfilmentLabel, span_milliseconds};

/// The result of checking one step of a scenario's story.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct StoryStepReport {
    /// The step's text, without emphasis.
    pub text: String,
    /// The number of the variation whose run it shows. Omitted for the scenario's own run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub variation: Option<usize>,
    /// Its moment, in milliseconds since that run's initial files were written. Omitted if the run has none that fits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_ms: Option<f64>,
    /// Whether it holds. The steps after one without a moment are open.
    pub fulfilment: FulfilmentLabel,
    /// A sentence for each condition that does not hold, or one on why the step has no moment.
    pub problems: Vec<String>,
}

impl StoryStepReport {
    /// The results of all steps. A run with overrides, another seed or commands of its own has none.
    #[must_use]
    pub fn all(session: &Session) -> Vec<Self> {
        let report = |StepResult { text, variation, at, fulfilment, problems, .. }| Self {
            text,
            variation,
            time_ms: at.map(span_milliseconds),
            fulfilment: FulfilmentLabel::from(&fulfilment),
            problems,
        };
        session.check_steps().into_iter().map(report).collect()
    }

    /// Whether it failed.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.fulfilment == FulfilmentLabel::from(&Fulfilment::Failed)
    }
}
