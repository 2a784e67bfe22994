//! Finds the criteria that a file of version 1 checks only in part.

use replicarium_session::analysis::{SearchGoal, SearchSettings};

use crate::criteria::depth::Depth;
use crate::criteria::tolerance::Tolerance;
use crate::exercise::Exercise;
use crate::exercise::criterion::Criterion;

impl Exercise {
    /// The IDs of the criteria that would be checked more thoroughly if the file were not of version 1.
    #[doc(hidden)]
    #[must_use]
    pub fn partly_checked_criteria(&self) -> Vec<&str> {
        let rubric = self.rubric();
        // The experiments only look for lost writes, and a student's code gets the loads in every version.
        let is_weaker = |search: &SearchSettings| {
            search.goals.contains(&SearchGoal::LostWrite) || !(search.runs_loads || self.is_workshop_task())
        };
        let is_partial = |criterion: &&Criterion| {
            let rules = rubric.of(&criterion.id);
            rules.depth == Depth::Partial
                && (criterion.audit.is_some()
                    || rules.search.as_ref().is_some_and(is_weaker)
                    || rules.tolerance.as_ref().is_some_and(Tolerance::has_lag))
        };
        self.criteria.iter().filter(is_partial).map(|criterion| criterion.id.as_str()).collect()
    }
}
