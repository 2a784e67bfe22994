//! An edit under a protocol whose servers can't apply one: the client reads the file, and writes the result.

use crate::client::{Outcome, Refusal, Target};
use crate::event::OperationKind;
use crate::replication::{Change, Copy, Edit, Request, Sibling, WriteOrder};
use crate::say;
use crate::sim::{EventId, FileId, OperationId};
use crate::world::engine::World;
use crate::world::state::operations::{Requester, WaitingEdit};

impl World {
    /// Returns the write, which lasts from before the read until its own end.
    pub(super) fn start_read_modify_write(
        &mut self,
        by: Requester,
        file: FileId,
        edit: Edit,
        target: Target,
    ) -> OperationId {
        let write = self.begin_operation(by, OperationKind::Write, file, target);
        self.record_request(write, file, &Change::Edit(edit));
        let read = self.start_request(by.client.into(), file, Request::Read { file, any_server: false }, target);
        if let Some(read) = self.operations.get_mut(read) {
            read.edit = Some(WaitingEdit { write, target, sibling: None });
        }
        write
    }

    /// A read has returned these siblings. If an edit waits for it, the edit will replace only one of them.
    pub(super) fn choose_edited_sibling(&mut self, read: OperationId, file: FileId, siblings: &[Sibling]) {
        if self.cluster.write_order(file) == WriteOrder::Concurrent
            && let Some(read) = self.operations.get_mut(read)
            && let Some(edit) = &mut read.edit
        {
            edit.sibling = self.contexts.begin_edit(read.client, file, siblings);
        }
    }

    /// An operation has ended with this event. If an edit waits for it, the edit continues.
    pub(super) fn continue_edit(&mut self, read: OperationId, ended: EventId) -> Option<()> {
        let read = self.operations.get(read)?;
        let WaitingEdit { write, target, sibling } = read.edit?;
        let client = read.client;
        let file = read.file;
        self.log.set_cause(Some(ended));
        let refusal = match &read.ended.as_ref()?.1 {
            Outcome::Found(newest) => {
                let copy = read.siblings.iter().find(|copy| Some(copy.revision()) == sibling).or(newest.as_ref());
                let content = self.values.get(write)?.edit.as_ref()?.applied_to(copy);
                let base = copy.map(Copy::revision);
                self.values.entry(write).read = Some(base);
                self.mark_missing_writes(file);
                let revision = self.send_change(write, Change::Put(content.clone()), target, true)?;
                self.values.on_edited(revision, base, Some(content));
                return Some(());
            }
            Outcome::Refused(refusal) => *refusal,
            _ => Refusal::NoAnswer,
        };
        let why = read.failure.as_deref().map(|why| say![": ", why.clone()]);
        self.operations.set_failure(write, say!["the edit ", ("needs", "needed"), " a read first, which failed", why]);
        self.end_operation(client, write, Outcome::Refused(refusal));
        Some(())
    }
}
