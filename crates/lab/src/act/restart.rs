//! The messages that start another run.

use std::sync::Arc;

use replicarium_engine::world::CopyCount;
use replicarium_scenario::{Override, Scenario};
use replicarium_session::analysis::RemediedRun;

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
    /// Restarts with a remedy found by *Why*. It has no settings if it changes one of the user's commands.
    WithRemedy {
        settings: Vec<Override>,
        run: RemediedRun,
    },
    /// Restarts with this many copies of the file of this name.
    WithCopies(String, CopyCount),
    WithSeed(u64),
    /// Restarts with these keys and values, and sends a message if that succeeds.
    WithPolicy {
        changes: Vec<(String, String)>,
        then: Option<Box<Act>>,
    },
}
