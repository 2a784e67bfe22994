//! Tracks which write a read returned when the version number is ambiguous. A failover can reuse a version number.

use std::sync::Arc;

use replicarium_engine::client::Outcome;
use replicarium_engine::replication::Version;
use replicarium_engine::sim::{EventId, FileId, OperationId};
use replicarium_engine::world::{Event, EventKind, World};

/// From this event on, reads of a version returned this write.
#[derive(Clone, Copy, Debug)]
struct Source {
    since: EventId,
    copy: (FileId, Version),
    write: OperationId,
}

/// It stays small, so that it can be saved with every world.
#[derive(Clone, Debug, Default)]
pub(super) struct ReadSources {
    /// By file: the highest version that was logged, and the highest that may have been logged twice.
    versions: Vec<(u64, u64)>,
    sources: Arc<Vec<Source>>,
}

impl ReadSources {
    pub fn observe(&mut self, world: &World, events: &[Event]) {
        for event in events {
            match event.kind {
                EventKind::UpdateLogged { file, version, .. } => {
                    let index = file.0 as usize;
                    self.versions.resize(self.versions.len().max(index + 1), (0, 0));
                    let (highest, reused) = &mut self.versions[index];
                    if version.0 <= *highest {
                        *reused = (*reused).max(version.0);
                    }
                    *highest = (*highest).max(version.0);
                }
                EventKind::OperationFound { operation, file, version: Some(version), .. }
                    if self.versions.get(file.0 as usize).is_some_and(|(_, reused)| version.0 <= *reused) =>
                {
                    let Some(Outcome::Found(Some(copy))) = world.outcome_of(operation) else { continue };
                    let write = copy.write.operation;
                    if self.source_write(event.id, file, version) != Some(write) {
                        Arc::make_mut(&mut self.sources).push(Source { since: event.id, copy: (file, version), write });
                    }
                }
                _ => {}
            }
        }
    }

    /// The write that the read with this response returned; none if its version had only one.
    pub fn source_write(&self, response: EventId, file: FileId, version: Version) -> Option<OperationId> {
        let earlier = &self.sources[..self.sources.partition_point(|source| source.since <= response)];
        earlier.iter().rfind(|source| source.copy == (file, version)).map(|source| source.write)
    }
}
