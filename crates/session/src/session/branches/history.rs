//! The undo and redo stacks. Each step holds a snapshot of all branches.

use std::sync::Arc;

use super::{Branch, BranchError, BranchId};
use crate::session::Run;

/// The maximum number of undo steps.
const STEPS_LIMIT: usize = 200;

/// The state of all branches. It is small because the runs are shared.
#[derive(Clone, Debug)]
pub(super) struct Snapshot {
    pub list: Vec<Branch>,
    pub current: BranchId,
}

impl Snapshot {
    /// The run of the current branch.
    pub fn run(&self) -> Result<&Arc<Run>, BranchError> {
        let current = self.list.iter().find(|branch| branch.id == self.current);
        current.map(|branch| &branch.run).ok_or(BranchError::Unknown)
    }
}

/// An action or its undo, with the state before it.
#[derive(Clone, Debug)]
pub(super) struct UndoStep {
    pub label: String,
    pub before: Snapshot,
}

/// The undo stack and the redo stack. The top of each is its last element.
#[derive(Clone, Debug, Default)]
pub(super) struct History {
    done: Vec<UndoStep>,
    undone: Vec<UndoStep>,
}

impl History {
    pub fn new(done: Vec<UndoStep>, undone: Vec<UndoStep>) -> Self {
        Self { done, undone }
    }

    /// The top `most` steps of each stack.
    pub fn last(&self, most: usize) -> (&[UndoStep], &[UndoStep]) {
        let newest = |steps: &'_ Vec<UndoStep>| steps.len().saturating_sub(most);
        (&self.done[newest(&self.done)..], &self.undone[newest(&self.undone)..])
    }

    /// Records an action and clears the redo stack.
    pub fn record(&mut self, label: String, before: Snapshot) {
        self.undone.clear();
        if self.done.len() == STEPS_LIMIT {
            self.done.remove(0);
        }
        self.done.push(UndoStep { label, before });
    }

    pub fn relabel(&mut self, label: String) {
        if let Some(step) = self.done.last_mut() {
            step.label = label;
        }
    }

    pub fn undo_label(&self) -> Option<&str> {
        self.done.last().map(|step| step.label.as_str())
    }

    pub fn redo_label(&self) -> Option<&str> {
        self.undone.last().map(|step| step.label.as_str())
    }

    pub fn last_done(&self) -> Option<UndoStep> {
        self.done.last().cloned()
    }

    pub fn last_undone(&self) -> Option<UndoStep> {
        self.undone.last().cloned()
    }

    /// Moves the last step to the redo stack. `now` is the state before the undo.
    pub fn undone(&mut self, now: Snapshot) {
        if let Some(step) = self.done.pop() {
            self.undone.push(UndoStep { label: step.label, before: now });
        }
    }

    /// Moves the last undone step back to the undo stack. `now` is the state before the redo.
    pub fn redone(&mut self, now: Snapshot) {
        if let Some(step) = self.undone.pop() {
            self.done.push(UndoStep { label: step.label, before: now });
        }
    }
}
