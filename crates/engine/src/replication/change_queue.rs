//! Client writes that wait for room in the log.

use std::collections::VecDeque;

use super::{Change, WriteId};
use crate::sim::{FileId, NodeId};

/// A change that a client asks for.
#[derive(Clone, Debug)]
pub struct AskedChange {
    /// The client to answer.
    pub client: NodeId,
    /// The write's id.
    pub write: WriteId,
    /// The file.
    pub file: FileId,
    /// The change.
    pub change: Change,
}

/// A queue of changes without duplicates.
#[derive(Clone, Debug, Default)]
pub struct ChangeQueue(VecDeque<AskedChange>);

impl ChangeQueue {
    /// Returns whether the write is already queued. If so, `client` becomes the one to answer.
    pub fn asks_again(&mut self, client: NodeId, write: WriteId) -> bool {
        let waiting = self.0.iter_mut().find(|waiting| waiting.write == write);
        waiting.map(|waiting| waiting.client = client).is_some()
    }

    /// Whether the write is queued.
    #[must_use]
    pub fn has(&self, write: WriteId) -> bool {
        self.0.iter().any(|waiting| waiting.write == write)
    }

    /// Whether the queue is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Appends a change.
    pub fn push(&mut self, asked: AskedChange) {
        self.0.push_back(asked);
    }

    /// Removes and returns the oldest change.
    pub fn pop(&mut self) -> Option<AskedChange> {
        self.0.pop_front()
    }

    /// The files that are to be changed, in order.
    #[must_use]
    pub fn files(&self) -> Vec<FileId> {
        self.0.iter().map(|waiting| waiting.file).collect()
    }

    /// The total size of the queued contents.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.0
            .iter()
            .map(|waiting| if let Change::Put(content) = &waiting.change { content.size_bytes() } else { 0 })
            .sum()
    }
}
