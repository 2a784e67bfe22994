//! The messages about branches, undo and redo.

use replicarium_session::BranchId;

pub(crate) enum BranchAct {
    Undo,
    Redo,
    Switch(BranchId),
    Rename(BranchId, String),
    Delete(BranchId),
    /// The browser navigated back or forward to this branch's history entry.
    Visit(BranchId),
    /// Runs the other branches a little further, to find their outcomes.
    Scan,
}
