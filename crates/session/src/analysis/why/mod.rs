//! Why something went wrong, by one method for every trouble and every protocol.
//!
//! The `symptom` says which of the `troubles` it is, in a form that can be looked for in another run. The `mechanism` is what the
//! events and the servers' own accounts show. The `causes` are the commands that the symptom depends on, which
//! `omissions` finds by leaving them out of reruns. The `remedies` are changes of settings that prevent it, also when the failure is varied.

mod attribution;
mod builder;
mod causes;
mod changed_run;
mod evidence;
mod health;
mod longer_run;
mod marks;
mod mechanism;
mod minimal;
mod omissions;
mod outcome_search;
mod remedies;
mod rerun;
mod symptom;
mod targets;
#[cfg(test)]
mod tests;
mod trace;
pub(super) mod troubles;
mod variation;

use replicarium_engine::sim::{EventId, OperationId, Time};
use replicarium_engine::text::{quoted, shortened};
use serde::Serialize;
use thiserror::Error;

use self::attribution::Attribution;
pub use self::attribution::Causes;
pub use self::causes::CauseSearch;
pub use self::evidence::{Evidence, Told};
pub use self::marks::Loss;
pub use self::omissions::Cause;
pub use self::outcome_search::OutcomeSearch;
pub use self::remedies::{Remedies, RemediesFound, Remedy};
use self::symptom::Symptom;
use super::trouble::Trouble;
use crate::session::{EVENTS_LIMIT, Session};

/// The number of events that the reruns of one search may simulate: three times the longest run.
const EVENTS_BUDGET: u64 = 3 * EVENTS_LIMIT as u64;

/// One relevant event of the run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Step {
    /// The event.
    pub event: EventId,
    /// When it happened, in microseconds of virtual time.
    pub at: Time,
    /// What happened, and what it means here, in one or two sentences.
    pub sentence: String,
}

/// Why something is wrong with a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Explanation {
    /// The name of the file.
    pub file: String,
    /// What is wrong.
    pub trouble: Trouble,
    /// The events that led to it, in the order in which they happened.
    pub steps: Vec<Step>,
    /// What went wrong and how, usually in one sentence. It has no advice.
    pub headline: String,
    /// The same with its details.
    pub summary: String,
    /// Which faults and actions caused it; none until the search for them has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub causes: Option<Causes>,
}

/// Why there is nothing to explain.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum WhyError {
    /// There is no such file.
    #[error("no file named {} was ever written, and no service has that name, so there is nothing to explain", quoted(.0))]
    NoSuchFile(String),
    /// There is no such operation.
    #[error("there is no {0} in this run")]
    NoSuchOperation(OperationId),
    /// Nothing is wrong.
    #[error("nothing is wrong with {} now. Earlier failures and other faults were not examined", shortened(.0))]
    NothingWrong(String),
}

impl Session {
    /// Explains the worst current problem of a file. Of its operations, only the last counts. For a service, it explains
    /// why that is down or overloaded, or else its last failed call, its last stale answer, or a slow call. A loss of
    /// the service's file comes before these three.
    ///
    /// It repeats the run with commands left out to find the causes, up to a limit. [`CauseSearch`] does the same
    /// incrementally.
    ///
    /// # Errors
    /// If there is no such file, or nothing is wrong with it.
    pub fn why(&self, file: &str) -> Result<Explanation, WhyError> {
        CauseSearch::new(self, file).map(CauseSearch::finish)
    }

    /// Like [`Self::why`], but explains why an operation failed, a read was stale or corrupt, or a call was slow.
    ///
    /// # Errors
    ///
    /// If there is no such operation, or it succeeded or is still pending.
    pub fn why_operation(&self, operation: OperationId) -> Result<Explanation, WhyError> {
        CauseSearch::for_operation(self, operation).map(CauseSearch::finish)
    }

    /// The explanation as far as the events show it, without repeating the run.
    ///
    /// # Errors
    /// If there is no such file, or nothing is wrong with it.
    pub fn explain_from_events(&self, file: &str) -> Result<Explanation, WhyError> {
        let name = symptom::subject(self, file);
        Ok(self.explain_symptom(name, &Symptom::for_file(self, name)?))
    }

    /// Explains an operation from the events alone.
    ///
    /// # Errors
    /// If there is no such operation, or it succeeded or is still pending.
    pub fn explain_operation_from_events(&self, file: &str, operation: OperationId) -> Result<Explanation, WhyError> {
        Ok(self.explain_symptom(file, &Symptom::for_operation(self, operation)?))
    }

    /// Explains a history that is not linearizable from the events alone.
    #[must_use]
    pub fn explain_anomaly_from_events(&self, file: &str) -> Explanation {
        self.explain_symptom(file, &Symptom::Anomaly(troubles::anomaly::Anomaly::default()))
    }

    /// Explains why sites differ from the events alone.
    #[must_use]
    pub fn explain_divergence_from_events(&self, file: &str) -> Explanation {
        self.explain_symptom(file, &Symptom::Divergence)
    }

    fn explain_symptom(&self, file: &str, symptom: &Symptom) -> Explanation {
        mechanism::explain(self, file, symptom, &Attribution::default()).explanation
    }
}
