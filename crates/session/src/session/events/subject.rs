//! The subjects of events, which let a search skip most of a long run.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, GroupId, OperationId};
use replicarium_engine::world::{Event, EventKind};

use super::traits::Traits;

/// A filter for the events of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Events that mention this operation.
    Operation(OperationId),
    /// Events that mention this file.
    File(FileId),
    /// Events that mention this version of this file.
    Version(FileId, Version),
    /// Acknowledgements of writes and deletions of this file.
    Acknowledged(FileId),
    /// Operations that were refused or got no answer.
    Failure,
    /// Lost messages.
    LostMessage,
}

impl Subject {
    pub(super) fn matches_event(self, event: &Event) -> bool {
        let names = Traits::from_kind(&event.kind);
        match self {
            Self::Operation(operation) => names.operation == Some(operation),
            Self::File(file) => names.file == Some(file),
            Self::Version(file, version) => (names.file, names.version) == (Some(file), Some(version)),
            Self::Acknowledged(file) => names.file == Some(file) && is_acknowledgement(&event.kind),
            Self::Failure => is_failure(&event.kind),
            Self::LostMessage => is_lost_message(&event.kind),
        }
    }
}

/// The group whose leader or in-sync set the event is about, if any.
pub fn leads(kind: &EventKind) -> Option<GroupId> {
    Traits::from_kind(kind).led
}

/// Whether a client received the ack for a write or a deletion.
pub(super) fn is_acknowledgement(kind: &EventKind) -> bool {
    matches!(kind, EventKind::OperationDone { .. })
}

pub(super) fn is_lost_message(kind: &EventKind) -> bool {
    matches!(kind, EventKind::MessageLost { .. })
}

/// Whether the event ends an operation unsuccessfully.
pub(super) fn is_failure(kind: &EventKind) -> bool {
    matches!(kind, EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. })
}
