//! When two events of two worlds are the same: what happened, to whom and with what, but not the numbers under which
//! a world counts its events, messages and operations, and not those under which it keeps the names of its files.

use std::collections::BTreeMap;

use replicarium_engine::sim::{FileId, MessageId, OperationId};
use replicarium_engine::world::{Event, EventKind};

use crate::session::Session;
use crate::session::events::traits::Numbers;

/// Gives the files of two worlds numbers by their names, so that the same name has the same number in both.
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

    /// What happened, without what is only a number of its world.
    pub fn deed(&mut self, session: &Session, event: &Event) -> EventKind {
        let mut kind = event.kind.clone();
        let Numbers { operation, message, file } = Numbers::of(&mut kind);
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
