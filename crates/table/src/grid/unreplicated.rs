//! A write that a failed server has confirmed, and that the file's remaining copies lack.
//!
//! The ledger counts a write only once its client has the ack. Until then, it calls those copies up to date.

use replicarium_engine::sim::{FileId, NodeId, OperationId, ServerId};
use replicarium_engine::world::{EventKind, MessageKind, OperationKind, ServerStatus, View};
use replicarium_session::Session;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnreplicatedWrite {
    pub operation: OperationId,
    /// Whether a message in flight carries it to another server.
    pub is_in_transit: bool,
}

impl UnreplicatedWrite {
    /// The latest write to a file whose ack is in flight, if none of the `holders` has it.
    pub fn find(file: FileId, holders: &[ServerId], session: &Session, view: &View) -> Option<Self> {
        let open_writes = || {
            view.operations
                .iter()
                .filter(|one| one.file == file && one.kind == OperationKind::Write && one.ended.is_none())
        };
        let since = open_writes().map(|one| one.started).min()?;
        let (server, operation) =
            session.events().within(since, session.now()).iter().rev().find_map(|event| match event.kind {
                EventKind::UpdateAnswered { server, operation, .. } if open_writes().any(|one| one.id == operation) => {
                    Some((server, operation))
                }
                _ => None,
            })?;
        let sent = || view.messages.iter().filter(|one| one.from == NodeId::Server(server) && !one.doomed);
        let has_failed = view.servers.iter().any(|one| one.id == server && one.status != ServerStatus::Up);
        let is_ack_in_flight = sent().any(|one| one.kind == MessageKind::Answer);
        let is_replicated = holders.iter().any(|holder| session.holds_write(*holder, file, operation));
        if !has_failed || !is_ack_in_flight || is_replicated || session.describe(file)?.protocol.splits_files() {
            return None;
        }
        let is_in_transit = sent().any(|one| session.operations_in(one.id).contains(&operation));
        Some(Self { operation, is_in_transit })
    }
}
