//! Later epochs: adopting them, stepping down, and fencing earlier primaries.

use super::{Deferred, LogRecord, Message, PrimaryReplica, RecordOut};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Answer, Directive, Epoch, MemberReport, Note};
use crate::sim::{NodeId, ServerId, Time};

impl PrimaryReplica {
    /// Whether this is a primary that nobody tells about a promotion. One that is being removed hands over as usual.
    pub(super) fn ignores_successor(&self) -> bool {
        self.identity.control.leaves_old_primary() && self.is_primary() && !self.membership.hands_over
    }

    /// Whether a message would reveal a promotion to such a primary.
    pub(super) fn ignores(&self, message: &Message) -> bool {
        self.ignores_successor()
            && matches!(
                message,
                Message::Append { .. } | Message::FullCopy { .. } | Message::Ping { .. } | Message::Refused { .. }
            )
    }

    pub(super) fn follow_directive(&mut self, now: Time, from: NodeId, directive: Directive, out: &mut RecordOut) {
        match directive {
            Directive::NewMembership(membership)
                if self.ignores_successor() && membership.primary != Some(self.identity.server) =>
            {
                self.ignored_membership = self.ignored_membership.max(membership.number);
            }
            Directive::NewMembership(membership) => self.on_membership(now, membership, out),
            Directive::Prepare { epoch } if epoch >= self.epoch => {
                // It reports its log either way, since the operator may be promoting it again.
                if !self.ignores_successor() {
                    self.adopt_epoch(epoch, out);
                }
                self.after_sync(Deferred::Promise { to: from, epoch }, out);
            }
            Directive::Prepare { .. } => out.report(MemberReport::Refused { current: self.epoch }),
        }
    }

    /// Adopts `epoch` if it is newer. The primary of an earlier epoch steps down.
    pub(super) fn adopt_epoch(&mut self, epoch: Epoch, out: &mut RecordOut) {
        if epoch <= self.epoch {
            return;
        }
        self.step_down(epoch, out);
        self.epoch = epoch;
        self.write(LogRecord::Epoch(epoch), out);
    }

    pub(super) fn step_down(&mut self, newer: Epoch, out: &mut RecordOut) {
        let Some(mut leadership) = self.leadership.take() else { return };
        out.note(Note::SteppedDown { epoch: self.epoch, newer });
        // Queued requests were never logged, so they can be refused. Logged ones may still survive, so their clients
        // get no answer.
        let queued = core::iter::from_fn(|| leadership.queue.pop()).map(|asked| (asked.client, asked.write));
        if !broken(Mutation::DenyUnderWay) {
            leadership.in_flight.clear();
        }
        let in_flight = leadership.in_flight.into_iter().map(|in_flight| (in_flight.client, in_flight.update.write));
        for (client, write) in queued.chain(in_flight) {
            let answer = Answer::SteppedDown;
            out.answer(client, write.operation, answer);
        }
        self.visible = self.store.files().clone();
    }

    /// Refuses a message from a stale epoch, and returns whether it did. The fencing setting applies only to followers:
    /// a primary always refuses one that it has replaced.
    pub(super) fn fences(&self, from: ServerId, epoch: Epoch, out: &mut RecordOut) -> bool {
        if epoch >= self.epoch {
            return false;
        }
        let is_fenced = self.identity.settings.fencing && !broken(Mutation::SkipFencing);
        if !is_fenced && (!self.is_primary() || broken(Mutation::FollowReplaced)) {
            return false;
        }
        out.fence(from, epoch, self.epoch, Message::Refused { current: self.epoch });
        true
    }
}
