//! What a person can do with two worlds side by side.

use replicarium_engine::sim::Span;
use replicarium_session::BranchId;
use replicarium_session::analysis::Side;

/// What is to be one of the two worlds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Pick {
    /// The run from which the comparison was opened, as it is.
    Here,
    /// Another branch.
    Branch(BranchId),
    /// A variation of the scenario, counted from 1, with the commands of the run.
    Variation(usize),
    /// The scenario with another setting, a line such as `protocol.acks = none`, with the commands of the run.
    Setting(String),
    /// A built-in scenario, by its slug.
    Scenario(String),
}

/// What a person can do with a comparison, and what it does by itself.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Move {
    /// Compares the branch at hand with the newest other one, or with nothing yet.
    Open,
    /// Compares the branch at hand with this one.
    With(BranchId),
    Close,
    Swap,
    /// Runs both a little further, between two frames.
    Slice,
    /// Compares what was reached, instead of running on.
    Stop,
    /// Opens the dialog in which one of the two is chosen.
    Choose(Side),
    Pick(Side, Pick),
    /// To a time of the visible clock.
    To(Span),
    NextDifference,
    PreviousDifference,
    /// Shows the outcome at the end, or now.
    AtEnd(bool),
    /// The mouse is over a mark of a track, or over none.
    Hover(Option<(Side, usize)>),
}
