//! Events: what happens in a world, as data, each with a sentence that explains it.
//!
//! An observer of a run reads these, and needs no knowledge of the world that emits them.

mod backup;
mod group;
mod importance;
mod kind;
mod phrase;
mod random_fault;
mod sentence;

pub use backup::{BackupAction, BackupFailure, RestoreFailure};
pub use kind::{Direction, EventKind, LossReason, OperationKind};
pub use phrase::{cargo_label, refusal_sentence};
pub use random_fault::RandomFaultKind;
pub use sentence::{label, sentence};

pub use crate::replication::{Cargo, Importance, MAIN_GROUP, MessageKind};

use serde::{Deserialize, Serialize};

use crate::sim::{EventId, Time};

/// Something that happened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// Its ID. IDs are consecutive.
    pub id: EventId,
    /// When it happened.
    pub at: Time,
    /// The event that caused it. `None` for a command, and for an event caused only by the passing of time.
    pub cause: Option<EventId>,
    /// What happened.
    pub kind: EventKind,
}
