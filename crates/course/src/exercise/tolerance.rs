//! A criterion's `tolerates`: the design must survive the failure of any N servers or zones at once.

use replicarium_engine::sim::Span;
use replicarium_session::analysis::Harm;

/// The failures that a design must tolerate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tolerance {
    pub count: usize,
    pub is_of_zones: bool,
    pub loses_disks: bool,
    pub after_write: Option<AfterWrite>,
    pub harms: Vec<Harm>,
    /// When the failures happen, counted from when the learner enters.
    pub at: Span,
}

/// How the last write before the failure is made to reach as few other servers as the design allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AfterWrite {
    WithLag(Span),
    DuringOutage,
}
