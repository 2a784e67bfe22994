//! The user's actions on a side-by-side comparison.

use replicarium_engine::sim::Span;
use replicarium_session::BranchId;
use replicarium_session::analysis::Side;

/// The source of one of the two compared runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Pick {
    /// The unchanged run from which the comparison was opened.
    Here,
    /// Another branch.
    Branch(BranchId),
    /// A variation of the scenario, counted from 1, with the commands of the run.
    Variation(usize),
    /// The scenario with another setting, a line such as `protocol.acks = none`, with the commands of the run.
    Setting(String),
    /// A built-in scenario, by its slug.
    Scenario(String),
    /// A run from the address of a comparison.
    Link(String),
}

/// A message to the comparison.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Move {
    /// Compares the current branch with the newest other branch, if there is one.
    Open,
    /// Compares the current branch with this one.
    With(BranchId),
    Close,
    Swap,
    /// Advances both runs by one slice.
    Slice,
    /// Stops both runs and compares them as far as they got.
    Stop,
    /// Opens the dialog that picks the run for one side.
    Choose(Side),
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
