//! The user's actions on a side-by-side comparison.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::{Command, CopyCount};
use replicarium_scenario::Scenario;
use replicarium_session::BranchId;
use replicarium_session::analysis::Side;

use crate::browser::saved_runs::Entry;

/// The source of one of the two compared runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Pick {
    /// The unchanged run from which the comparison was opened.
    Here,
    /// Another branch.
    Branch(BranchId),
    /// A variation of the scenario, counted from 1, with the commands of the run.
    Variation(usize),
    /// The other side's run with another setting, a line such as `protocol.acks = none`.
    Setting(String),
    /// Another cluster, which meets the other side's writes and faults.
    Cluster(Cluster),
    /// A scenario as it is, with its name in the comparison.
    Scenario(&'static str, Arc<Scenario>),
    /// A run from the address of a comparison.
    Link(String),
}

/// The servers and settings of an example or of a saved run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cluster {
    pub(crate) name: String,
    pub(crate) scenario: Arc<Scenario>,
    /// The commands with which its user has changed its servers and settings since.
    pub(crate) changes: Vec<Command>,
    /// The number of copies of each file whose number its user can change.
    pub(crate) copies: BTreeMap<String, CopyCount>,
}

impl Cluster {
    /// The cluster with which a scenario starts.
    pub(crate) fn new(name: String, scenario: &Arc<Scenario>) -> Self {
        Self { name, scenario: Arc::clone(scenario), changes: Vec::new(), copies: BTreeMap::new() }
    }
}

/// A message to the comparison.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Move {
    /// Compares the current branch with the newest other branch, if there is one.
    Open,
    /// Compares the current branch with this one.
    With(BranchId),
    /// Compares a failure that a search has found with the same faults after its fix.
    BeforeAndAfter([Arc<Scenario>; 2]),
    Close,
    Swap,
    /// Advances both runs by one slice.
    Slice,
    /// Stops both runs and compares them as far as they got.
    Stop,
    /// Opens the dialog that picks the run for one side.
    Choose(Side),
    /// The saved runs that this dialog offers.
    Listed(Vec<Entry>),
    /// Reads a saved run, and then picks its cluster.
    PickSaved(Side, Entry),
    SavedRead(Side, String, Result<Vec<u8>, String>),
    Pick(Side, Pick),
    /// Seeks to a time on the displayed clock.
    To(Span),
    NextDifference,
    PreviousDifference,
    /// Shows the outcome at the end (`true`) or at the current time.
    AtEnd(bool),
    /// The track marker under the pointer, if any.
    Hover(Option<(Side, usize)>),
}
