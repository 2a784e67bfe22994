//! How much of the search and of the audit a criterion runs, which the version of its file decides.

use replicarium_engine::sim::Span;
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditSettings};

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
