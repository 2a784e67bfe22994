//! The messages of the audit, *Why*, the search and the consistency check.

use replicarium_engine::sim::Time;
use replicarium_session::analysis::{Fault, WritesInFlight};

pub(crate) enum AnalysisAct {
    /// Checks the consistency of the run's history.
    ShowHistory,
    /// Starts the audit.
    Audit,
    AuditSlice,
    StopAudit,
    /// Explains why a file is in trouble. Causes and remedies are searched for in slices.
    Why(String),
    SeekRemedy,
    WhySlice,
    /// Opens the search for a failure.
    Search,
    /// Seeks to the time of an audit and plays the faults that it tried, after the writes that they need.
    PlayFaults(Time, Vec<Fault>, Option<WritesInFlight>),
    /// Applies those faults and writes now, on a new branch.
    InjectFaults(Vec<Fault>, Option<WritesInFlight>),
}
