//! Edits, and the acknowledged changes that they overwrite.
//!
//! Where servers can't apply an edit, the client reads the file and writes the result.

use super::Requests;
use super::operations::WaitingEdit;
use crate::check::LostWrite;
use crate::client::{Outcome, Refusal, Target};
use crate::replication::{Copy, Revision, Sibling, Version, WriteOrder};
use crate::say;
use crate::sim::{Content, FileId, OperationId, ServerId};
use crate::world::cluster::ClusterState;

/// How an edit continues after its read.
pub(crate) enum EditStep {
    Send { write: OperationId, content: Content, target: Target },
    Fail { write: OperationId, refusal: Refusal },
}

impl Requests {
    pub fn wait_for_read(&mut self, read: OperationId, edit: WaitingEdit) {
        if let Some(read) = self.operations.get_mut(read) {
            read.edit = Some(edit);
        }
    }

    /// A read has returned these siblings. If an edit waits for it, the edit will replace only one of them.
    pub(super) fn choose_edited_sibling(
        &mut self,
        cluster: &ClusterState,
        read: OperationId,
        file: FileId,
        siblings: &[Sibling],
    ) {
        if cluster.write_order(file) == WriteOrder::Concurrent
            && let Some(read) = self.operations.get_mut(read)
            && let Some(edit) = &mut read.edit
        {
            edit.sibling = self.contexts.begin_edit(read.client, file, siblings);
        }
    }

    /// How the edit continues that was waiting for this operation, if one was.
    pub fn edit_step(&mut self, read: OperationId) -> Option<EditStep> {
        let read = self.operations.get(read)?;
        let WaitingEdit { write, target, sibling } = read.edit?;
        let refusal = match &read.ended.as_ref()?.1 {
            Outcome::Found(newest) => {
                let copy = read.siblings.iter().find(|copy| Some(copy.revision()) == sibling).or(newest.as_ref());
                let content = self.values.get(write)?.edit.as_ref()?.applied_to(copy);
                self.values.entry(write).read = Some(copy.map(Copy::revision));
                return Some(EditStep::Send { write, content, target });
            }
            Outcome::Refused(refusal) => *refusal,
            _ => Refusal::NoAnswer,
        };
        let why = read.failure.as_deref().map(|why| say![": ", why.clone()]);
        self.set_failure(write, say!["the edit ", ("needs", "needed"), " a read first, which failed", why]);
        Some(EditStep::Fail { write, refusal })
    }

    pub fn on_edit_sent(&mut self, revision: Revision, content: Content) {
        let base = self.values.entry(revision.write.operation).read.flatten();
        self.values.on_edited(revision, base, Some(content));
    }

    /// Whether a state of a file is right about an acknowledged change. As a sibling, any result of a retried edit may
    /// be the one that survives.
    pub(super) fn accounts_for(
        &self,
        cluster: &ClusterState,
        file: FileId,
        state: Revision,
        change: (OperationId, Version),
    ) -> bool {
        if cluster.edits_siblings(file) {
            self.values.always_accounts_for(state, change)
        } else {
            self.values.accounts_for(state, change)
        }
    }

    /// The acknowledged `changes` that an edit among `current` has replaced, without starting from them.
    pub fn overwritten(
        &self,
        cluster: &ClusterState,
        file: FileId,
        changes: &[Revision],
        current: &[Revision],
    ) -> Vec<LostWrite> {
        let lost = |change: &Revision| {
            let replaces = |one: &&Revision| {
                self.values.is_edit(one.write.operation)
                    && (self.history.prevails(file, **one, *change) || self.history.is_superseded(file, *change))
            };
            let is_kept =
                |one: &Revision| self.accounts_for(cluster, file, *one, (change.write.operation, change.version));
            let by = current.iter().find(replaces)?;
            if current.iter().any(is_kept) {
                return None;
            }
            Some(LostWrite { overwritten_by: Some(by.version), ..self.history.as_lost(file, *change) })
        };
        changes.iter().filter_map(lost).collect()
    }

    /// The servers that still have an overwritten change in another sibling.
    pub fn sibling_holders(&self, cluster: &ClusterState, file: FileId, change: LostWrite) -> Vec<ServerId> {
        if !cluster.edits_siblings(file) {
            return Vec::new();
        }
        cluster.disks_with(file, |copy| self.values.copy_accounts_for(copy, (change.operation, change.version)))
    }

    pub fn is_retried_sibling(&self, cluster: &ClusterState, file: FileId, write: Revision) -> bool {
        self.history.is_retried(file, write) && cluster.edits_siblings(file)
    }

    /// Whether a current edit includes a change that another attempt of that edit may lack.
    pub(super) fn is_in_retried_edit(&self, cluster: &ClusterState, file: FileId, change: Revision) -> bool {
        self.history.frontier(file).iter().any(|edit| {
            self.is_retried_sibling(cluster, file, *edit)
                && self.values.is_edit(edit.write.operation)
                && self.values.accounts_for(*edit, (change.write.operation, change.version))
        })
    }
}
