//! How much of the search and of the audit a criterion runs.

use replicarium_engine::sim::Span;
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditSettings};
use serde::Deserialize;

/// How thoroughly a submission to an exercise of version 1 is checked. Later versions always get the whole checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Depth {
    /// Adds no writes, lag or restart orders, so that the submissions of earlier releases keep their marks.
    #[serde(skip_deserializing)]
    Partial,
    /// Everything that the lab and the command line try.
    Whole,
}

impl Depth {
    /// The longest time for which `after_write = "with lag"` keeps an update from the other servers.
    pub(crate) fn lag(self) -> Span {
        match self {
            Self::Partial => Span::from_millis(200),
            // By then, a primary that waits for its in-sync replicas has dropped those that lag.
            Self::Whole => Span::from_millis(2_000),
        }
    }

    pub(crate) fn audit(self, session: &Session, pairs: bool) -> Audit {
        let settings = AuditSettings { pairs, ..AuditSettings::default() };
        match self {
            Self::Partial => Audit::idle_only(session, settings),
            Self::Whole => Audit::new(session, settings),
        }
    }
}
