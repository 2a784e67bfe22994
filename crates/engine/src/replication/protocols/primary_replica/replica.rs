//! The replica role: accepting updates and full copies, applying them, and truncating entries that the primary lacks.

use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair as _;
use std::sync::Arc;

use super::{Deferred, LogRecord, Message, PrimaryReplica, RecordOut, Sender, Timer, Unapplied};
use crate::replication::{AckWhen, Epoch, Note, Position, Protocol as _, Snapshot, Update};
use crate::sim::{ServerId, Span};

impl PrimaryReplica {
    pub(super) fn on_append(
        &mut self,
        from: ServerId,
        epoch: Epoch,
        previous: Position,
        updates: &[Arc<Update>],
        end_index: u64,
        out: &mut RecordOut,
    ) {
        if self.fences(from, epoch, out) {
            return;
        }
        self.adopt_epoch(epoch, out);
        let is_other = |position: Position| self.store.position(position.index).is_some_and(|own| own != position);
        let would_discard = self.identity.control.keep_diverged
            && (is_other(previous)
                || updates.iter().any(|update| is_other(update.position))
                || self.store.position(end_index + 1).is_some_and(|tail| tail.epoch < epoch));
        if self.stands_aside(from, epoch, would_discard, out) {
            return;
        }
        if self.store.position(previous.index) != Some(previous) {
            let agreeing = self.store.last_index_agreeing(previous.epoch, previous.index);
            let agreeing = agreeing.and_then(|index| self.store.position(index));
            out.send(from, Message::Mismatch { epoch, agreeing });
            return;
        }
        let mut index = previous.index;
        for update in updates {
            index = update.position.index;
            if self.store.position(index) != Some(update.position) {
                self.truncate(index, out);
                self.log(update, Some((from, epoch)), out);
            }
        }
        let tail = self.store.position(end_index + 1);
        if tail.is_some_and(|tail| tail.epoch < epoch) && !broken(Mutation::ForgetTruncation) {
            self.truncate(end_index + 1, out);
        }
        if self.reports(AckWhen::InMemory) && !updates.is_empty() {
            out.send(from, self.notice(epoch, index, AckWhen::InMemory));
        }
        if self.reports(AckWhen::Applied) && updates.is_empty() && self.unapplied.is_empty() {
            // The primary is probing, so an earlier notice may have been lost.
            let index = index.min(self.synced_index);
            out.send(from, self.notice(epoch, index, AckWhen::Applied));
        }
        self.after_sync(Deferred::Appended { to: from, epoch, index }, out);
    }

    pub(super) fn on_ping(&self, from: ServerId, epoch: Epoch, out: &mut RecordOut) {
        if !self.fences(from, epoch, out) {
            out.send(from, Message::Pong { epoch, incarnation: self.identity.incarnation });
        }
    }

    /// The ack that updates up to `index` have reached the stage `when`.
    pub(super) fn notice(&self, epoch: Epoch, index: u64, when: AckWhen) -> Message {
        let incarnation = self.identity.incarnation;
        let membership = self.heard_membership();
        Message::Noticed { epoch, index, when, incarnation, membership }
    }

    pub(super) fn truncate(&mut self, from_index: u64, out: &mut RecordOut) {
        let count = self.store.truncate(from_index);
        if count > 0 {
            out.note(Note::Truncated { from_index, count });
            self.unapplied.retain(|unapplied| unapplied.update.position.index < from_index);
            self.visible = self.store.files().clone();
            self.received_index = from_index - 1;
            self.synced_index = self.synced_index.min(from_index - 1);
            self.write(LogRecord::Truncate(from_index), out);
        }
    }

    pub(super) fn on_full_copy(&mut self, from: ServerId, epoch: Epoch, snapshot: Snapshot, out: &mut RecordOut) {
        if self.fences(from, epoch, out) {
            return;
        }
        self.adopt_epoch(epoch, out);
        let index = snapshot.position.index;
        let last = self.store.last();
        let is_old =
            (last.epoch == epoch && last.index >= index) || self.store.position(index) == Some(snapshot.position);
        if self.stands_aside(from, epoch, !is_old && last.index >= index, out) {
            return;
        }
        if is_old {
            // A late or duplicate copy. This log already has all of it, and perhaps later acknowledged updates.
            self.after_sync(Deferred::Appended { to: from, epoch, index }, out);
            return;
        }
        out.note(Note::TookFullCopy { files: snapshot.files.len() });
        self.store.install(snapshot.clone());
        // The primary found no good copy of any corrupt file in it, but a server that returns may have one.
        self.repair_all_copies(out);
        self.unapplied.clear();
        self.visible = self.store.files().clone();
        self.received_index = index;
        // Nothing of it is on disk yet, whatever was there before.
        self.synced_index = if broken(Mutation::TakeCopyForSynced) { index } else { 0 };
        self.copied_index = index;
        self.write(LogRecord::Install(snapshot), out);
        self.after_sync(Deferred::Copied(index), out);
        self.after_sync(Deferred::Appended { to: from, epoch, index }, out);
        if self.reports(AckWhen::Applied) {
            self.after_sync(Deferred::Applied { to: from, epoch, index }, out);
        }
    }

    /// An update is on disk: it becomes visible at once, or after the time that applying takes.
    pub(super) fn start_applying(&mut self, update: Arc<Update>, sender: Option<Sender>, out: &mut RecordOut) {
        let apply_time = self.identity.settings.apply_time;
        self.unapplied.push_back(Unapplied { sender, update });
        if apply_time == Span::ZERO {
            self.apply_next(out);
        } else {
            // Updates are applied one at a time.
            let queued = self.unapplied.len() as u64;
            out.set_timer(Span::from_micros(apply_time.as_micros().saturating_mul(queued)), Timer::Applied);
        }
    }

    pub(super) fn apply_next(&mut self, out: &mut RecordOut) {
        let Some(Unapplied { sender, update }) = self.unapplied.pop_front() else { return };
        if self.is_primary() {
            return;
        }
        self.visible.insert(update.file, update.copy());
        if self.identity.settings.apply_time > Span::ZERO {
            out.note(Note::Applied((*update).clone()));
        }
        if self.reports(AckWhen::Applied)
            && let Some((primary, epoch)) = sender
        {
            let index = update.position.index;
            out.send(primary, self.notice(epoch, index, AckWhen::Applied));
        }
    }
}
