//! What an event is about, so that who looks for something in a long run need not read all of it.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, GroupId, OperationId};
use replicarium_engine::world::{Event, EventKind};

use super::traits::Traits;

/// What somebody looks for among the ordinary events of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// All that names this operation.
    Operation(OperationId),
    /// All that names this file.
    File(FileId),
    /// All that names this version of this file.
    Version(FileId, Version),
    /// The moments at which a client was told ok for a write or a deletion of this file.
    Acknowledged(FileId),
    /// The ends of operations that were refused, or got no answer.
    Failure,
    /// The losses of messages.
    LostMessage,
}

impl Subject {
    /// Whether an event is about it.
    pub(super) fn is_of(self, event: &Event) -> bool {
        let names = Traits::of(&event.kind);
        match self {
            Self::Operation(operation) => names.operation == Some(operation),
            Self::File(file) => names.file == Some(file),
            Self::Version(file, version) => (names.file, names.version) == (Some(file), Some(version)),
            Self::Acknowledged(file) => names.file == Some(file) && is_ok(&event.kind),
            Self::Failure => is_failure(&event.kind),
            Self::LostMessage => is_lost_message(&event.kind),
        }
    }
}

/// The group of which an event tells who leads it or who is in sync, if it does.
pub fn leads(kind: &EventKind) -> Option<GroupId> {
    Traits::of(kind).led
}

/// Whether a client was told ok for a write or a deletion.
pub(super) fn is_ok(kind: &EventKind) -> bool {
    matches!(kind, EventKind::OperationDone { .. })
}

pub(super) fn is_lost_message(kind: &EventKind) -> bool {
    matches!(kind, EventKind::MessageLost { .. })
}

/// Whether an operation ends with this event, and not well.
pub(super) fn is_failure(kind: &EventKind) -> bool {
    matches!(kind, EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. })
}
