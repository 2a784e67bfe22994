//! Changes that clients ask for, and that wait until there is room for them in the log.

use std::collections::VecDeque;

use super::{Change, WriteId};
use crate::sim::{FileId, NodeId};

/// A change that a client asks for.
#[derive(Clone, Debug)]
pub struct AskedChange {
    /// Who is told how it ends.
    pub client: NodeId,
    /// The name of the write.
    pub write: WriteId,
    /// The file.
    pub file: FileId,
    /// The change.
    pub change: Change,
}

/// The changes that wait, each of them once.
#[derive(Clone, Debug, Default)]
pub struct ChangeQueue(VecDeque<AskedChange>);

impl ChangeQueue {
    /// A client asks for a change again that may wait here: then it is the one that is told. Returns whether it does.
    pub fn asks_again(&mut self, client: NodeId, write: WriteId) -> bool {
        let waiting = self.0.iter_mut().find(|waiting| waiting.write == write);
        waiting.map(|waiting| waiting.client = client).is_some()
    }

    /// Whether a change waits here.
    #[must_use]
    pub fn has(&self, write: WriteId) -> bool {
        self.0.iter().any(|waiting| waiting.write == write)
    }

    /// Whether nothing waits.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Puts a change behind all others.
    pub fn push(&mut self, asked: AskedChange) {
        self.0.push_back(asked);
    }

    /// Takes out the change that has waited for longest.
    pub fn pop(&mut self) -> Option<AskedChange> {
        self.0.pop_front()
    }

    /// The files that are to be changed, in order.
    #[must_use]
    pub fn files(&self) -> Vec<FileId> {
        self.0.iter().map(|waiting| waiting.file).collect()
    }

    /// The bytes that wait.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.0
            .iter()
            .map(|waiting| if let Change::Put(content) = &waiting.change { content.size_bytes() } else { 0 })
            .sum()
    }
}
