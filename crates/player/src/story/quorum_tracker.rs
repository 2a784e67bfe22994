//! Follows a run whose operations wait for quorums: whom each write and read reached, and what the protocol does in the background.

use replicarium_engine::replication::{Describe as _, Importance, OperationOptions, Property, Version};
use replicarium_engine::sim::{FileId, OperationId, ServerId};
use replicarium_engine::world::{Event, EventKind};
use replicarium_session::Session;

use super::beat::{Beat, Gathered};
use replicarium_stage::scene::featured::{Sets, sorted};

/// A write that has reached its quorum.
#[derive(Clone)]
struct Write {
    file: FileId,
    operation: OperationId,
    version: Option<Version>,
    servers: Vec<ServerId>,
    /// The last operation that began before it was acknowledged; none until then.
    last_concurrent: Option<OperationId>,
    options: OperationOptions,
}

#[derive(Clone, Default)]
pub(super) struct QuorumTracker {
    /// The last read, which is shown again in place of a summary until a write or a fault follows it.
    pub(super) conclusion: Option<Beat>,
    /// The last write of each file.
    written: Vec<Write>,
    last_started: Option<OperationId>,
    /// The reads whose answers are under way.
    reads: Vec<(OperationId, Gathered)>,
    /// The labels of the facts that were reported since the last fault.
    reported: Vec<String>,
}

impl QuorumTracker {
    /// `follows` says whether the caption follows an operation.
    pub(super) fn read(
        &mut self,
        event: &Event,
        session: &Session,
        follows: impl Fn(OperationId) -> bool,
    ) -> Option<Beat> {
        match event.kind {
            EventKind::OperationStarted { operation, .. } => self.last_started = Some(operation),
            EventKind::OperationDone { operation, .. } => {
                self.written.iter_mut().find(|write| write.operation == operation)?.last_concurrent = self.last_started;
            }
            EventKind::QuorumReached { is_write: true, server, file, operation, version, ref servers } => {
                self.conclusion = None;
                self.written.retain(|write| write.file != file);
                let options = session.options(operation);
                self.written.push(Write {
                    file,
                    operation,
                    version,
                    servers: sorted(servers),
                    last_concurrent: None,
                    options,
                });
                return follows(operation).then(|| Beat::Stored { server, file, version, servers: sorted(servers) });
            }
            EventKind::QuorumReached { file, operation, ref servers, .. } => {
                let last = self.written.iter().find(|write| write.file == file);
                let (written, by) = last.map_or_default(|write| (write.version, write.servers.clone()));
                let is_concurrent =
                    last.is_some_and(|write| write.last_concurrent.is_none_or(|last| operation <= last));
                let sets = Sets { version: None, written: by, read: sorted(servers) };
                let options = session.options(operation).or(last.map_or_default(|write| write.options));
                self.reads.retain(|(known, _)| *known != operation);
                self.reads.push((operation, Gathered { options, written, is_concurrent, sets, siblings: Vec::new() }));
            }
            EventKind::SiblingsFound { operation, ref versions, .. } => {
                let (_, gathered) = self.reads.iter_mut().find(|(known, _)| *known == operation)?;
                gathered.siblings.clone_from(versions);
            }
            EventKind::Protocol { ref fact, .. } if fact.importance() != Importance::Routine => {
                let kind: String = fact.label().chars().filter(|letter| !letter.is_ascii_digit()).collect();
                if session.description().has(Property::Opaque) {
                    return Some(Beat::Other(event.clone()));
                } else if !self.reported.contains(&kind) {
                    self.reported.push(kind);
                    return Some(Beat::Other(event.clone()));
                }
            }
            _ => {}
        }
        None
    }

    /// Stops tracking a finished read, and returns what it collected.
    pub(super) fn end(&mut self, operation: OperationId) -> Option<Gathered> {
        let index = self.reads.iter().position(|(known, _)| *known == operation)?;
        Some(self.reads.swap_remove(index).1)
    }

    pub(super) fn on_fault(&mut self) {
        self.conclusion = None;
        self.reported.clear();
    }
}
