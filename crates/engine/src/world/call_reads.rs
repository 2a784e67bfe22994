//! Tracks which read of an instance answered each call. No event says so, and the world soon forgets it.

use super::engine::World;
use crate::event::{Event, EventKind, OperationKind};
use crate::sim::{OperationId, SharedMap};

/// The reads that answered the calls of one run. Clones share their state until it changes.
#[derive(Clone, Debug, Default)]
pub struct CallReads(SharedMap<OperationId, OperationId>);

impl CallReads {
    /// Call it with the events of each step, right after that step.
    pub fn observe(&mut self, world: &World, events: &[Event]) {
        for event in events {
            if let EventKind::OperationServed { operation, .. }
            | EventKind::OperationRefused { operation, kind: OperationKind::Call, .. } = event.kind
                && let Some(call) = world.call_view(operation)
                && call.server.is_some()
                && let Some(read) = call.read
            {
                self.0.insert(operation, read);
            }
        }
    }

    /// None if the call got no answer, or one that needed no read.
    #[must_use]
    pub fn read(&self, call: OperationId) -> Option<OperationId> {
        self.0.get(&call).copied()
    }
}
