//! Invariant violations.

use replicarium_engine::check::Violation;
use replicarium_session::Session;
use serde::Serialize;

use super::milliseconds;

/// A violation of an invariant.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ViolationReport {
    /// The name of the invariant, as in `one-primary-per-epoch`.
    pub invariant: String,
    /// The time at which it was detected, in milliseconds since the simulation began.
    pub at_ms: f64,
    /// The ID of the event at which it was detected. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub event: Option<u64>,
    /// What is wrong, in one sentence.
    pub sentence: String,
}

impl From<&Violation> for ViolationReport {
    fn from(violation: &Violation) -> Self {
        Self {
            invariant: violation.invariant.name().to_owned(),
            at_ms: milliseconds(violation.at),
            event: violation.event.map(|event| event.0),
            sentence: violation.sentence.clone(),
        }
    }
}

impl ViolationReport {
    /// All invariant violations of a session so far, oldest first.
    #[must_use]
    pub fn all(session: &Session) -> Vec<Self> {
        let named = |report: Self| Self { sentence: session.named(report.sentence), ..report };
        session.violations().iter().map(Self::from).map(named).collect()
    }
}
