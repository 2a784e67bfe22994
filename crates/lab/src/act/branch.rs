//! The messages about branches, undo and redo.

use std::rc::Rc;

use replicarium_engine::world::Command;
use replicarium_player::view::run_controls::UndoStep;
use replicarium_player::view::search::{FixedRun, Searched};
use replicarium_session::{BranchId, Branches, Session, Turn};

use crate::browser::history::HistoryChange;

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
    /// Like `Start`, with the branch's name.
    StartNamed(Box<Session>, String),
    /// Continues, paused, in the run that the fixes of this search have led to.
    StartFixed(Searched, Rc<FixedRun>),
    /// Continues, paused, in the saved run with this ID.
    ReplaceAll {
        id: String,
        branches: Box<Branches>,
        history: HistoryChange,
    },
    /// Applies a command on a new branch.
    Fork(Command),
    /// Puts the current branch into the browser's history.
    RecordVisit(HistoryChange),
}

impl From<UndoStep> for BranchAct {
    fn from(step: UndoStep) -> Self {
        match step {
            UndoStep::Undo => Self::Undo,
            UndoStep::Redo => Self::Redo,
        }
    }
}
