//! The long report of a search, which stands behind *Details*.

use std::sync::Arc;

use replicarium_engine::world::View;
use replicarium_scenario::Scenario;
use replicarium_session::analysis::SearchResult;

use super::verdict;
use crate::story::in_plain_words;

#[derive(Clone, Debug, Default)]
pub(crate) struct Report {
    /// What happens in the run that fails.
    pub(crate) steps: Vec<String>,
    /// Why that run fails, or else the result in full.
    pub(crate) summary: Option<String>,
    pub(crate) coverage: String,
    /// How the fix was tested.
    pub(crate) confirmation: Option<String>,
    pub(crate) scenario: Option<Arc<Scenario>>,
}

impl Report {
    pub(crate) fn new(result: &SearchResult, view: &View) -> Self {
        let found = result.counterexample.as_ref();
        let adds_to_verdict = found.is_none() && result.sentence != verdict::sentence(result);
        Self {
            steps: found.iter().flat_map(|found| &found.steps).map(|step| in_plain_words(&step.text, view)).collect(),
            summary: adds_to_verdict.then(|| result.sentence.clone()),
            coverage: result.coverage.sentences().join(" "),
            confirmation: None,
            scenario: found.map(|found| Arc::clone(&found.scenario)),
        }
    }
}
