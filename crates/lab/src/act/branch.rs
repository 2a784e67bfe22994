//! The messages about branches, undo and redo.

use replicarium_engine::world::Command;
use replicarium_player::view::run_controls::UndoStep;
use replicarium_session::{BranchId, Branches, Session, Turn};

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
    /// Completes an undo, a redo or a switch, with the run that had to be opened for it.
    FinishTurn {
        turn: Turn,
        session: Option<Box<Session>>,
        is_new_visit: bool,
    },
    /// Plays a run as a new branch.
    Start(Box<Session>),
    /// Continues, paused, in a run with a fix. The branch gets this name.
    StartFixed(Box<Session>, String),
    /// Plays the run of a link as a new branch. It has its history entry already.
    StartLinked(Box<Session>),
    ReplaceAll(Box<Branches>),
    /// Applies a command on a new branch.
    Fork(Command),
    /// Adds a browser history entry for the current branch.
    PushHistory,
}

impl From<UndoStep> for BranchAct {
    fn from(step: UndoStep) -> Self {
        match step {
            UndoStep::Undo => Self::Undo,
            UndoStep::Redo => Self::Redo,
        }
    }
}
