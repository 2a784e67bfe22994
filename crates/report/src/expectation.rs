//! The results of a scenario's expectations.

use replicarium_session::{ExpectationResult, Fulfilment, Session};
use serde::Serialize;

use super::{FulfilmentLabel, milliseconds};

/// The result of checking one expectation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ExpectationReport {
    /// The time of the check, in milliseconds since the simulation began.
    pub at_ms: f64,
    /// Whether the expectation was met.
    pub fulfilment: FulfilmentLabel,
    /// What was found, followed by the goal unless that would repeat it. This is often two sentences.
    pub sentence: String,
    /// The scenario's reason for the expectation. May be empty.
    pub because: String,
}

impl From<&ExpectationResult> for ExpectationReport {
    fn from(result: &ExpectationResult) -> Self {
        Self {
            at_ms: milliseconds(result.at),
            fulfilment: FulfilmentLabel::from(&result.fulfilment),
            sentence: result.sentence.clone(),
            because: result.because.clone(),
        }
    }
}

impl ExpectationReport {
    /// The results of all expectations of a session's scenario so far, in their order.
    #[must_use]
    pub fn all(session: &Session) -> Vec<Self> {
        session.check_expectations().iter().map(Self::from).collect()
    }

    /// Whether it failed.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.fulfilment == FulfilmentLabel::from(&Fulfilment::Failed)
    }
}
