//! The actions that a visitor can take back.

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

impl<T> Default for UndoStack<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> UndoStack<T> {
    pub(crate) fn push(&mut self, at: Time, before: T) {
        if self.0.len() == LIMIT {
            self.0.remove(0);
        }
        self.0.push(Entry { before, at, is_captioned: false });
    }

    pub(crate) fn pop(&mut self) -> Option<T> {
        self.0.pop().map(|entry| entry.before)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn newest_first(&mut self) -> impl Iterator<Item = &mut T> {
        self.0.iter_mut().rev().map(|entry| &mut entry.before)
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
