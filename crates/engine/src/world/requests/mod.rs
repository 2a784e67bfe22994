//! The clients' requests: what each asked for, how far it got, and what was acknowledged.
//!
//! - Only this part writes the history, so every verdict starts from the same acknowledged writes.
//! - Operations are numbered in the order in which they begin, and each ends at most once.
//! - An operation that fails keeps the reason from the moment at which it ended.

mod calls;
pub(crate) mod edits;
pub(crate) mod last_quorums;
mod lifecycle;
mod losses;
pub(crate) mod operations;
mod recording;
mod values;

use crate::check::{Acknowledged, CopyHealth, WriteHistory};
use crate::client::Contexts;
use crate::event::OperationKind;
use crate::replication::{Copy, Revision};
use crate::sim::{ClientId, FileId, OperationId};
use last_quorums::LastQuorums;
use operations::OperationRecords;
use values::Values;

#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    operations: OperationRecords,
    contexts: Contexts,
    /// The last quorums of the files that have no leader.
    quorums: LastQuorums,
    history: WriteHistory,
    values: Values,
}

/// The client that sends the requests of commands.
pub(super) const CLIENT: ClientId = ClientId(1);

impl Requests {
    pub fn operations(&self) -> &OperationRecords {
        &self.operations
    }

    pub fn contexts(&self) -> &Contexts {
        &self.contexts
    }

    pub fn quorums(&self) -> &LastQuorums {
        &self.quorums
    }

    pub fn history(&self) -> &WriteHistory {
        &self.history
    }

    pub fn values(&self) -> &Values {
        &self.values
    }

    pub fn acknowledged(&self, file: FileId) -> Option<Acknowledged> {
        self.history.last_acknowledged(file)
    }

    /// Whether a copy is of the last acknowledged change or a later one, corrupt or not.
    pub fn has_acknowledged(&self, file: FileId, copy: Option<&Copy>) -> bool {
        let writes = self.history.frontier(file);
        copy.is_some_and(|copy| writes.iter().all(|write| self.history.descends_from(file, copy.revision(), *write)))
    }

    /// How a copy compares with what was acknowledged; before the first acknowledgement every copy is fresh.
    pub fn health(&self, file: FileId, copy: Option<&Copy>) -> CopyHealth {
        let Some(copy) = copy else { return CopyHealth::Missing };
        if copy.content.as_ref().is_some_and(crate::sim::Content::is_corrupt) {
            return CopyHealth::Corrupt;
        }
        let has = |write: &Revision| self.history.descends_from(file, copy.revision(), *write);
        if self.history.frontier(file).iter().all(has) { CopyHealth::Fresh } else { CopyHealth::Stale }
    }

    /// The files with a change in progress.
    pub fn files_under_way(&self) -> impl Iterator<Item = FileId> + '_ {
        let changes = |kind| matches!(kind, OperationKind::Write | OperationKind::Delete);
        let open = self.operations.iter().map(|(_, found)| found);
        open.filter(move |found| changes(found.kind) && found.ended.is_none()).map(|found| found.file)
    }

    pub fn written_by(&self, operation: OperationId) -> Option<&crate::sim::Content> {
        self.operations.get(operation)?.content.as_ref()
    }
}
