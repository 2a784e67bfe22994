//! The actions that a visitor can take back, and repeat.

use replicarium_engine::sim::Time;
use serde::{Deserialize, Serialize};

const LIMIT: usize = 30;

/// What was before each of the last actions, oldest first. Free play stores it, so its fields are part of a format.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct UndoStack<T>(Vec<Entry<T>>);

#[derive(Clone, Serialize, Deserialize)]
struct Entry<T> {
    before: T,
    at: Time,
    /// Whether the author has captioned what the action led to.
    is_captioned: bool,
}

/// The actions that have been taken back. Free play stores it too.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct RedoStack<T> {
    /// What was there before the first undo.
    newest: Option<T>,
    /// Newest first, so the last entry has the present state.
    undone: Vec<Entry<T>>,
}

impl<T> Default for RedoStack<T> {
    fn default() -> Self {
        Self { newest: None, undone: Vec::new() }
    }
}

impl<T> RedoStack<T> {
    pub(crate) fn is_empty(&self) -> bool {
        self.undone.is_empty()
    }

    pub(crate) fn newest_first(&mut self) -> impl Iterator<Item = &mut T> {
        self.newest.iter_mut().chain(self.undone.iter_mut().map(|entry| &mut entry.before))
    }
}

impl<T> Default for UndoStack<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Clone> UndoStack<T> {
    pub(crate) fn push(&mut self, at: Time, before: T) {
        if self.0.len() == LIMIT {
            self.0.remove(0);
        }
        self.0.push(Entry { before, at, is_captioned: false });
    }

    /// Moves the last action to `redo`, and returns what was before it.
    pub(crate) fn undo(&mut self, redo: &mut RedoStack<T>, present: impl FnOnce() -> T) -> Option<T> {
        let entry = self.0.pop()?;
        redo.newest.get_or_insert_with(present);
        redo.undone.push(entry.clone());
        Some(entry.before)
    }

    /// Moves the last undone action back, and returns what it had led to.
    pub(crate) fn redo(&mut self, redo: &mut RedoStack<T>) -> Option<T> {
        self.0.push(redo.undone.pop()?);
        redo.undone.last().map(|entry| entry.before.clone()).or_else(|| redo.newest.take())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn newest_first(&mut self) -> impl Iterator<Item = &mut T> {
        self.0.iter_mut().rev().map(|entry| &mut entry.before)
    }

    /// Keeps the newest actions, as long as they pass the test.
    pub(crate) fn keep_newest(&mut self, is_kept: impl Fn(&T) -> bool) {
        if let Some(last) = self.0.iter().rposition(|entry| !is_kept(&entry.before)) {
            self.0.drain(..=last);
        }
    }

    pub(crate) fn mark_captioned(&mut self, now: Time) {
        if let Some(entry) = self.0.iter_mut().rfind(|entry| entry.at < now) {
            entry.is_captioned = true;
        }
    }

    /// Whether an undo would take back something that a caption describes.
    pub(crate) fn is_last_captioned(&self) -> bool {
        self.0.last().is_some_and(|entry| entry.is_captioned)
    }
}
