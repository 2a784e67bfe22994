//! How much of the search and of the audit a criterion runs, which the version of its file decides.

use replicarium_engine::sim::Span;
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditSettings, SearchGoal, SearchSettings};

use crate::criteria::tolerance::Tolerance;
use crate::exercise::Exercise;
use crate::exercise::criterion::Criterion;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Depth {
    /// Adds no writes, lag or restart orders, so that submissions to a file of version 1 keep their marks.
    Partial,
    /// Everything that the lab and the command line try.
    #[default]
    Whole,
}

impl Depth {
    pub fn of_version(version: u32) -> Self {
        if version == 1 { Self::Partial } else { Self::Whole }
    }

    /// The longest time for which `after_write = "with lag"` keeps an update from the other servers.
    pub fn lag(self) -> Span {
        match self {
            Self::Partial => Span::from_millis(200),
            // By then, a primary that waits for its in-sync replicas has dropped those that lag.
            Self::Whole => Span::from_millis(2_000),
        }
    }

    pub fn audit(self, session: &Session, pairs: bool) -> Audit {
        let settings = AuditSettings { pairs, ..AuditSettings::default() };
        match self {
            Self::Partial => Audit::idle_only(session, settings),
            Self::Whole => Audit::new(session, settings),
        }
    }
}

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
