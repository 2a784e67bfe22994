//! The messages that start another run.

use std::sync::Arc;

use replicarium_engine::world::CopyCount;
use replicarium_scenario::Scenario;
use replicarium_session::analysis::Remedy;
use replicarium_table::redesign::Redesign;

use super::Act;

pub(crate) enum RestartAct {
    /// Starts an empty cluster.
    NewCluster(Arc<Scenario>),
    /// Runs a built-in scenario, by its slug.
    BuiltIn(String),
    /// Runs a scenario that was read from a file.
    FromFile(Arc<Scenario>),
    /// Restarts with a changed scenario and the same seed. The text describes the change.
    WithSetting(Arc<Scenario>, String),
    /// Restarts with this variation of the scenario, counted from 1, or with the original.
    Variation(Option<usize>),
    /// Restarts with a remedy found by *Why*.
    WithRemedy(Box<Remedy>),
    /// Restarts with this many copies of the file of this name.
    WithCopies(String, CopyCount),
    /// Repeats the run with a design that the table has asked for.
    Redesigned(Redesign),
    WithSeed(u64),
    /// Restarts with these keys and values, and sends a message if that succeeds.
    WithPolicy {
        changes: Vec<(String, String)>,
        then: Option<Box<Act>>,
    },
}
