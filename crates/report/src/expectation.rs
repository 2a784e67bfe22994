//! The results of a scenario's expectations.

use replicarium_session::{ExpectationResult, Fulfilment, Session};
use serde::Serialize;

use super::{FulfilmentLabel, milliseconds};

/// What became of one expectation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ExpectationReport {
    /// When it should come true, in milliseconds since the world began.
    pub at_ms: f64,
    /// Whether it did.
    pub fulfilment: FulfilmentLabel,
    /// What was expected and what was found, in one sentence.
    pub sentence: String,
    /// Why it was expected; may be empty.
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
