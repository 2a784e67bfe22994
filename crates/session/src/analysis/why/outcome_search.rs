//! Finds the causes of any outcome that a caller can judge, by the experiment that *why* uses.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_scenario::TimedCommand;

use super::minimal::Fate;
use super::omissions::{Cause, Omissions, SearchEnd};
use super::rerun::Judge;
use crate::analysis::Progress;
use crate::session::Session;

/// An incremental search for the commands that an outcome of a run depends on. It can be dropped at any time.
#[derive(Clone)]
pub struct OutcomeSearch {
    judge: Predicate,
    omissions: Option<Box<Omissions>>,
    causes: Option<Vec<Cause>>,
}

#[derive(Clone)]
struct Predicate(Arc<dyn Fn(&Session) -> bool + Send + Sync>);

impl Judge for Predicate {
    fn fate(&self, rerun: &Session) -> Option<Fate> {
        Some(if self.0(rerun) { Fate::Recurs } else { Fate::Prevented })
    }

    fn needs_invariants(&self) -> bool {
        true
    }
}

impl OutcomeSearch {
    /// `judge` gets each rerun at the present time of `run`, and returns whether it has the same outcome.
    #[must_use]
    pub fn new(run: &Session, judge: Arc<dyn Fn(&Session) -> bool + Send + Sync>) -> Self {
        let omissions = Omissions::new(run, run.now(), BTreeSet::new());
        Self { judge: Predicate(judge), omissions: Some(Box::new(omissions)), causes: None }
    }

    /// Also repeats these commands, which the run has refused and so doesn't record. A rerun without a fault may accept them.
    #[must_use]
    pub fn with_refused(mut self, refused: &[TimedCommand]) -> Self {
        if let Some(omissions) = &mut self.omissions {
            omissions.add_commands(refused);
        }
        self
    }

    /// Stops the search once its reruns have simulated this many events. The default is six million.
    #[must_use]
    pub fn with_limit(mut self, events: u64) -> Self {
        if let Some(omissions) = &mut self.omissions {
            omissions.events_left = events;
        }
        self
    }

    /// Works while `has_time` returns true, and always makes some progress. Returns none once the search has ended.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        let omissions = self.omissions.as_mut()?;
        loop {
            if let Some(end) = omissions.step(&self.judge) {
                self.causes = (end == SearchEnd::Complete).then(|| omissions.causes());
                self.omissions = None;
                return None;
            }
            if !has_time() {
                return Some(omissions.progress());
            }
        }
    }

    /// The causes, in the order of the run. None until the search has ended, if it has reached its limit, or if a rerun
    /// with all commands lacked the outcome.
    #[must_use]
    pub fn causes(&self) -> Option<&[Cause]> {
        self.causes.as_deref()
    }
}

impl std::fmt::Debug for OutcomeSearch {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("OutcomeSearch").field("causes", &self.causes).finish_non_exhaustive()
    }
}
