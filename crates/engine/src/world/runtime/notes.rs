//! Turns the notes of protocols and of the coordinator into events.

use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{CoordinatorNote, Note, Position, ProtocolFact};
use crate::sim::{CoordinatorId, GroupId, ServerId};
use crate::world::engine::World;

impl World {
    /// Handles a note, which any protocol can emit.
    pub(super) fn emit_note(&mut self, server: ServerId, group: GroupId, note: Note) {
        match &note {
            Note::Logged(update) => {
                let operation = update.write.operation;
                self.requests.on_logged(
                    &self.cluster,
                    server,
                    group,
                    update,
                    self.backups.is_fresh_start(operation, update.file),
                );
                if !self.backups.is_empty() && self.cluster.resolves_writes(update.file) {
                    self.requests.keep_crdt_update(&self.cluster, server, group, operation);
                }
                self.backups.watch_for_commit(update.file);
            }
            Note::GaveUp { .. }
            | Note::Timestamped { .. }
            | Note::DeletionForgotten { .. }
            | Note::QuorumReached { .. }
            | Note::Answered { .. } => self.requests.on_note(&self.cluster, self.now, server, group, &note),
            Note::OnDisk(update) if !self.cluster.settings.policy.control.checksums && update.copy().is_corrupt() => {
                self.corrupt_stores.insert(self.log.next_id());
            }
            Note::BecamePrimary(epoch) => self.cluster.forcings.on_leader(*epoch),
            Note::BecameCandidate(_)
            | Note::EntryOnDisk(_)
            | Note::Committed(_)
            | Note::OnDisk(_)
            | Note::Applied(_)
            | Note::NotConfirmed(_)
            | Note::Repeated { .. }
            | Note::SteppedDown { .. }
            | Note::Acknowledged { .. }
            | Note::WentAsync
            | Note::RepairStarted
            | Note::RepairFinished
            | Note::BackInSync
            | Note::Fenced { .. }
            | Note::Truncated { .. }
            | Note::FullCopySent { .. }
            | Note::TookFullCopy { .. }
            | Note::RotFound { .. }
            | Note::RotRepaired { .. } => {}
        }
        let is_cause = matches!(note, Note::BecamePrimary(_) | Note::BecameCandidate(_));
        let Some(event) = event_of_note(server, group, note) else { return };
        if is_cause {
            self.emit_as_cause(event);
        } else {
            self.emit(event);
        }
    }

    /// Emits a protocol-specific fact.
    pub(super) fn emit_fact(&mut self, server: ServerId, group: GroupId, fact: ProtocolFact) {
        self.emit(EventKind::Protocol { server, group, fact });
    }

    /// Handles a coordinator node's note.
    pub(super) fn emit_coordinator_note(&mut self, node: CoordinatorId, group: Option<GroupId>, note: CoordinatorNote) {
        let group = group.unwrap_or(MAIN_GROUP);
        match note {
            // The coordinator has not noticed yet that the other copies are gone, and it knows nothing of calls.
            CoordinatorNote::Drained(server) if self.planner().must_stay(server) => {
                self.membership.on_drained(server);
            }
            CoordinatorNote::Drained(server) => self.decommission(server),
            // The first term's leader is not worth an event.
            CoordinatorNote::CoordinatorElected { term: 1 } => {}
            CoordinatorNote::CoordinatorElected { term } => {
                self.emit(EventKind::CoordinatorElected { node, term });
            }
            CoordinatorNote::Suspected(server) => {
                self.emit_as_cause(EventKind::Suspected { server });
            }
            CoordinatorNote::ElectionStarted { epoch, only } => {
                self.emit_as_cause(EventKind::ElectionStarted { group, epoch, only });
            }
            CoordinatorNote::Promoted { server, epoch, index, by_hand } => {
                self.emit_as_cause(EventKind::Promoted { server, group, epoch, index, by_hand });
            }
            CoordinatorNote::HeardAgain(server) => {
                self.emit(EventKind::HeardAgain { server });
            }
            CoordinatorNote::NoCandidate { epoch } => {
                self.emit(EventKind::NoCandidate { group, epoch });
            }
            CoordinatorNote::InSync(servers) => {
                self.emit(EventKind::InSyncChanged { group, servers });
                if self.planner().has_free_donor(group) {
                    self.reassign_copies(None);
                }
            }
            CoordinatorNote::GivenUp(server) => {
                self.emit(EventKind::GivenUp { server });
            }
            CoordinatorNote::RepairStarted { server } => {
                self.emit(EventKind::RepairStarted { server, group });
            }
            CoordinatorNote::Trimmed { server } => {
                self.emit(EventKind::Trimmed { server, group });
            }
            CoordinatorNote::WaitsForOperator { primary, reason } => {
                self.emit(EventKind::WaitsForOperator { group, primary, reason });
            }
        }
    }
}

fn event_of_note(server: ServerId, group: GroupId, note: Note) -> Option<EventKind> {
    Some(match note {
        Note::Timestamped { .. } | Note::DeletionForgotten { .. } | Note::GaveUp { .. } => return None,
        Note::QuorumReached { file, operation, is_write, version, servers } => {
            EventKind::QuorumReached { server, file, operation, is_write, version, servers }
        }
        Note::RepairStarted => EventKind::RepairStarted { server, group },
        Note::RepairFinished => EventKind::RepairFinished { server, group },
        Note::Logged(update) => EventKind::UpdateLogged {
            server,
            group,
            file: update.file,
            version: update.version,
            operation: update.write.operation,
            epoch: update.position.epoch,
            index: update.position.index,
        },
        Note::OnDisk(update) => EventKind::UpdateOnDisk {
            server,
            group,
            file: update.file,
            version: update.version,
            operation: update.write.operation,
            epoch: update.position.epoch,
            index: update.position.index,
        },
        Note::Applied(update) => EventKind::UpdateApplied {
            server,
            group,
            file: update.file,
            version: update.version,
            index: update.position.index,
        },
        Note::Answered { update, acks } => EventKind::UpdateAnswered {
            server,
            group,
            file: update.file,
            version: update.version,
            operation: update.write.operation,
            acks,
        },
        Note::NotConfirmed(update) => EventKind::UpdateNotConfirmed {
            server,
            file: update.file,
            version: update.version,
            operation: update.write.operation,
        },
        Note::Repeated { file, operation } => EventKind::RequestRepeated { server, file, operation },
        Note::Acknowledged { by, index, acks, acks_needed } => {
            EventKind::AckCounted { server, group, by, index, acks, acks_needed }
        }
        Note::BecameCandidate(epoch) => EventKind::BecameCandidate { server, group, epoch },
        Note::EntryOnDisk(Position { epoch, index }) => EventKind::EntryOnDisk { server, group, epoch, index },
        Note::Committed(Position { epoch, index }) => EventKind::Committed { server, group, epoch, index },
        Note::WentAsync => EventKind::WentAsync { server, group },
        Note::BackInSync => EventKind::BackInSync { server, group },
        Note::Fenced { from, stale, current } => EventKind::Fenced { server, group, from, stale, current },
        Note::Truncated { from_index, count } => EventKind::Truncated { server, group, from_index, count },
        Note::FullCopySent { replica } => EventKind::FullCopySent { server, group, replica },
        Note::TookFullCopy { files } => EventKind::FullCopyTaken { server, group, files },
        Note::RotFound { file } => EventKind::RotFound { server, file },
        Note::RotRepaired { file, from } => EventKind::RotRepaired { server, file, from },
        Note::BecamePrimary(epoch) => EventKind::BecamePrimary { server, group, epoch },
        Note::SteppedDown { epoch, newer } => EventKind::SteppedDown { server, group, epoch, newer },
    })
}
