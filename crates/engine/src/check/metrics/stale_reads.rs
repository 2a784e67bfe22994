//! Finds the reads that miss a write which was acknowledged before they began.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::check::Oracle;
use crate::event::{Event, EventKind, OperationKind};
use crate::replication::Version;
use crate::sim::{OperationId, SharedMap};

/// The stale reads of one run. Clones share their state until it changes.
#[derive(Clone, Debug, Default)]
pub struct StaleReads {
    /// The last version that was acknowledged when a read began, and whether the file was deleted then.
    floors: Arc<BTreeMap<OperationId, (Version, bool)>>,
    /// Each with the acknowledged version that it missed.
    missed: SharedMap<OperationId, Version>,
    pub(super) count: u64,
}

impl StaleReads {
    /// Call it with each event, right after the event's step.
    #[inline]
    pub fn observe(&mut self, world: &impl Oracle, event: &Event) {
        match event.kind {
            EventKind::OperationStarted { operation, kind: OperationKind::Read, file, .. } => {
                if let Some(floor) = world.frontier(file).iter().map(|revision| revision.version).min() {
                    Arc::make_mut(&mut self.floors).insert(operation, (floor, world.may_be_absent(file)));
                }
            }
            EventKind::OperationFound { operation, file, version, .. } => {
                let Some((floor, was_deleted)) = self.forget_floor(operation) else { return };
                let is_rightly_absent = version.is_none() && (was_deleted || world.may_be_absent(file));
                let is_older = world.version_found(operation).is_some_and(|found| found < floor);
                let missed = if is_older && !is_rightly_absent { Some(floor) } else { world.missed_by(operation) };
                if let Some(missed) = missed {
                    self.missed.insert(operation, missed);
                    self.count += 1;
                }
            }
            EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
                self.forget_floor(operation);
            }
            _ => {}
        }
    }

    /// The acknowledged version that a read missed, if it was stale.
    #[must_use]
    pub fn missed_by(&self, read: OperationId) -> Option<Version> {
        self.missed.get(&read).copied()
    }

    fn forget_floor(&mut self, operation: OperationId) -> Option<(Version, bool)> {
        if self.floors.contains_key(&operation) { Arc::make_mut(&mut self.floors).remove(&operation) } else { None }
    }
}
