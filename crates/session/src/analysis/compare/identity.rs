//! Normalizes events for comparison across runs, by removing the IDs of messages and operations and renumbering files.

use std::collections::BTreeMap;

use replicarium_engine::sim::{FileId, MessageId, OperationId};
use replicarium_engine::world::{Event, EventKind};

use crate::session::Session;
use crate::session::events::traits::Numbers;

/// Numbers files by name, so that a file has the same ID in both runs.
#[derive(Clone, Debug, Default)]
pub(super) struct Names(BTreeMap<String, u32>);

impl Names {
    fn number(&mut self, name: &str) -> FileId {
        if let Some(number) = self.0.get(name) {
            return FileId(*number);
        }
        let number = u32::try_from(self.0.len()).unwrap_or(u32::MAX);
        self.0.insert(name.to_owned(), number);
        FileId(number)
    }

    /// The event's content without the IDs that are specific to its run.
    pub fn signature(&mut self, session: &Session, event: &Event) -> EventKind {
        let mut kind = event.kind.clone();
        let Numbers { operation, message, file } = Numbers::from_kind(&mut kind);
        if let Some(operation) = operation {
            *operation = OperationId(0);
        }
        if let Some(message) = message {
            *message = MessageId(0);
        }
        if let Some(file) = file {
            *file = self.number(session.file_name(*file));
        }
        kind
    }
}
