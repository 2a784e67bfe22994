//! Switching to another run: immediately if that is cheap, or else with a session that was opened incrementally.

use std::sync::Arc;

use super::{BranchError, BranchId, Branches, Run};
use crate::session::{Opening, Session};

/// A switch from the current run to an existing one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Turn {
    /// To another branch, at the time where the user left it.
    To(BranchId),
    /// To the state before the last action.
    Undo,
    /// To the state before the last undo.
    Redo,
}

impl Branches {
    /// The opening for the target run; none if [`Self::turn`] is fast enough without one.
    ///
    /// # Errors
    /// If there is no such branch.
    pub fn opening_for(&self, turn: Turn) -> Result<Option<Opening>, BranchError> {
        let Some(run) = self.target(turn)? else { return Ok(None) };
        if !self.has_same_inputs(&run) {
            return Ok(Some(Opening::from_run(&run, Some(run.now))));
        }
        let is_near = self.session.has_met(&run.commands, run.now);
        Ok((!is_near).then(|| Opening::from_session(&self.session, &run)))
    }

    /// Switches runs, using `opened` if given and replaying synchronously otherwise. Returns the label of the action
    /// that was undone or redone.
    ///
    /// # Errors
    ///
    /// If there is no such branch, its stored run can't be replayed, or `opened` is a different run. Nothing changes in
    /// that case.
    pub fn turn(&mut self, turn: Turn, opened: Option<Session>) -> Result<Option<String>, BranchError> {
        match turn {
            Turn::To(branch) => self.switch_to(branch, opened).map(|()| None),
            Turn::Undo => self.undo_with(opened),
            Turn::Redo => self.redo_with(opened),
        }
    }

    /// The run to switch to; none if there is nothing to undo or redo.
    fn target(&self, turn: Turn) -> Result<Option<Arc<Run>>, BranchError> {
        let step = match turn {
            Turn::To(branch) => return self.run(branch).map(Some),
            Turn::Undo => self.history.last_done(),
            Turn::Redo => self.history.last_undone(),
        };
        step.map(|step| step.before.run().map(Arc::clone)).transpose()
    }
}
