//! Writing to the disk, and the actions that wait for a sync.

use std::sync::Arc;

use super::{LogRecord, Message, PrimaryReplica, RecordOut, Sender, Timer};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{AckWhen, Epoch, MemberReport, Note, Protocol as _, Update};
use crate::sim::{NodeId, ServerId};

/// An action deferred until all earlier writes are on disk.
#[derive(Clone, Debug)]
pub(super) enum Deferred {
    /// An update is on disk. The sender is the primary that sent it, if any.
    Logged(Arc<Update>, Option<Sender>),
    Copied(u64),
    Send(ServerId, Box<Message>),
    Appended {
        to: ServerId,
        epoch: Epoch,
        index: u64,
    },
    Applied {
        to: ServerId,
        epoch: Epoch,
        index: u64,
    },
    Promise {
        to: NodeId,
        epoch: Epoch,
    },
}

impl PrimaryReplica {
    pub(super) fn write(&mut self, record: LogRecord, out: &mut RecordOut) {
        self.after_sync.on_written();
        self.write_delayed(out);
        out.write(record);
    }

    pub(super) fn write_delayed(&mut self, out: &mut RecordOut) {
        self.delayed.drain(..).for_each(|record| out.write(record));
    }

    pub(super) fn after_sync(&mut self, action: Deferred, out: &mut RecordOut) {
        let is_early = || match action {
            Deferred::Appended { .. } => broken(Mutation::AckBeforeDisk),
            Deferred::Promise { .. } => broken(Mutation::PromiseBeforeDisk),
            _ => false,
        };
        if self.after_sync.is_synced() || is_early() {
            self.perform(action, out);
        } else {
            self.after_sync.put_off(action);
        }
    }

    pub(super) fn perform(&mut self, action: Deferred, out: &mut RecordOut) {
        let incarnation = self.identity.incarnation;
        match action {
            Deferred::Logged(update, sender) => {
                out.note(Note::OnDisk((*update).clone()));
                let index = update.position.index;
                let was_truncated = index > self.store.last().index
                    || self.store.position(index).is_some_and(|position| position != update.position);
                if was_truncated || index <= self.copied_index {
                    return;
                }
                self.synced_index = index;
                if !self.is_primary() {
                    self.start_applying(update, sender, out);
                }
            }
            Deferred::Copied(index) if index == self.copied_index => self.synced_index = self.synced_index.max(index),
            Deferred::Copied(_) => {}
            Deferred::Send(to, message) => out.send(to, *message),
            Deferred::Appended { to, epoch, index } => {
                let membership = self.heard_membership();
                out.send(to, Message::Appended { epoch, index, incarnation, membership });
            }
            Deferred::Applied { to, epoch, index } => {
                out.send(to, self.notice(epoch, index, AckWhen::Applied));
            }
            Deferred::Promise { to, epoch } => {
                let last = self.store.last();
                out.report_to(to, MemberReport::Promise { epoch, incarnation, last });
            }
        }
    }

    /// Appends an update to the log and writes it to disk.
    pub(super) fn log(&mut self, update: &Arc<Update>, sender: Option<Sender>, out: &mut RecordOut) {
        // Unacknowledged updates may have to be truncated, so the log keeps at least those.
        let log_limit = self.identity.settings.log_limit.max(self.identity.settings.window.saturating_mul(2));
        self.store.append(Arc::clone(update), log_limit);
        let record = LogRecord::Append(Arc::clone(update), log_limit);
        if self.may_delay(update.position.index) {
            if self.delayed.is_empty() {
                out.set_timer(self.identity.control.write_delay, Timer::WriteDelayed);
            }
            self.after_sync.on_written();
            self.delayed.push(record);
        } else {
            self.write(record, out);
        }
        self.after_sync(Deferred::Logged(Arc::clone(update), sender), out);
    }
}
