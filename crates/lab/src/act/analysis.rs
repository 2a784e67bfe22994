//! The messages of *Try to break it*, *Why* and the consistency check.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{Fault, WritesInFlight};

pub(crate) enum AnalysisAct {
    /// Checks the consistency of the run's history.
    ShowHistory,
    /// Opens *Try to break it*.
    TryToBreak,
    /// Explains why a file is in trouble. Causes and remedies are searched for in slices.
    Why(String),
    SeekRemedy,
    WhySlice,
    /// Opens a run that the search has found as a branch. *Try to break it* then leads back to that search.
    Watch(Arc<Scenario>),
    /// Seeks to the time of an audit and plays the faults that it tried, after the writes that they need.
    PlayFaults(Time, Vec<Fault>, Option<WritesInFlight>),
    /// Applies those faults and writes now, on a new branch.
    InjectFaults(Vec<Fault>, Option<WritesInFlight>),
}
