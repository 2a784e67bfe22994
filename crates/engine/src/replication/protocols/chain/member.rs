//! A member of a chain: it logs updates, forwards them, and relays the tail's acks.

use std::sync::Arc;

use super::{
    CaughtUp, Chain, ChainOut, DROP_UNITS, Deferred, Message, Passed, Query, RESEND_UNITS, Route, WaitingQuery,
};
use crate::replication::log_disk::LogRecord;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{Answer, Epoch, Note, Position, Snapshot, Update};
use crate::sim::{FileId, ServerId, Time};

impl Chain {
    /// Like `follows`, and also adopts the route if it is newer.
    pub(super) fn follows_on(
        &mut self,
        now: Time,
        from: ServerId,
        epoch: Epoch,
        route: &Arc<Route>,
        out: &mut ChainOut,
    ) -> bool {
        let may_follow = self.follows(from, epoch, route, out);
        if may_follow && route.number > self.route.number {
            self.take_route(now, Arc::clone(route));
        }
        may_follow
    }

    /// Adopts the head's epoch. Returns whether this server may accept the message.
    pub(super) fn follows(&mut self, from: ServerId, epoch: Epoch, route: &Arc<Route>, out: &mut ChainOut) -> bool {
        if self.fences(from, epoch, out) {
            return false;
        }
        self.adopt_epoch(epoch, out);
        if self.head.is_some() {
            // The head has no predecessor.
            return false;
        }
        let incarnation = self.identity.incarnation;
        let link = route.link(self.identity.server);
        let is_other_disk = link.is_some_and(|link| link.disk != incarnation.disk) && !broken(Mutation::CountNewDisk);
        if is_other_disk {
            // A new disk has no record of what the old one promised, possibly to another head.
            self.send_to_head(route, Message::OtherDisk { epoch, incarnation }, out);
        }
        !is_other_disk
    }

    /// Sends a message to the head through the members in between.
    fn send_to_head(&self, route: &Arc<Route>, message: Message, out: &mut ChainOut) {
        let origin = self.identity.server;
        let Some(before) = route.before(origin) else { return };
        if route.head() == Some(before) {
            out.send(before, message);
        } else {
            out.send(before, Message::ForHead { route: Arc::clone(route), origin, message: Box::new(message) });
        }
    }

    pub(super) fn take_route(&mut self, now: Time, route: Arc<Route>) {
        let me = self.identity.server;
        if route.after(me) != self.route.after(me) {
            self.next_heard = now;
        }
        self.route = route;
    }

    /// Appends an update to the log and writes it to disk.
    pub(super) fn log(&mut self, now: Time, update: &Arc<Update>, out: &mut ChainOut) {
        let log_limit = self.log_limit();
        self.store.append(Arc::clone(update), log_limit);
        self.write(LogRecord::Append(Arc::clone(update), log_limit), out);
        self.after_sync(now, Deferred::Logged(Arc::clone(update)), out);
    }

    pub(super) fn on_pass(
        &mut self,
        now: Time,
        from: ServerId,
        previous: Position,
        updates: Vec<Passed>,
        end_index: u64,
        out: &mut ChainOut,
    ) {
        let epoch = self.epoch;
        if self.store.position(previous.index) != Some(previous) {
            let agreeing = self.store.last_index_agreeing(previous.epoch, previous.index);
            let agreeing = agreeing.and_then(|index| self.store.position(index));
            out.send(from, Message::Mismatch { epoch, agreeing });
            return;
        }
        let is_learner = self.route.learner == Some(self.identity.server);
        for Passed { update, client } in &updates {
            let index = update.position.index;
            if self.store.position(index) != Some(update.position) {
                self.truncate(index, out);
                self.log(now, update, out);
            }
            // The tail, not the learner, answers the clients of updates from before the learner joined.
            if index > self.settled_index
                && !is_learner
                && let Some(client) = *client
            {
                self.clients.insert(index, client);
            }
        }
        let has_stale_suffix = self.store.position(end_index + 1).is_some_and(|rest| rest.epoch < epoch);
        if has_stale_suffix && !broken(Mutation::ForgetTruncation) {
            self.truncate(end_index + 1, out);
        }
        self.after_sync(now, Deferred::PassOn { epoch, previous, updates, end_index }, out);
    }

    fn truncate(&mut self, from_index: u64, out: &mut ChainOut) {
        let count = self.store.truncate(from_index);
        if count > 0 {
            out.note(Note::Truncated { from_index, count });
            self.clients.retain(|index, _| *index < from_index);
            self.refuse_queries(from_index, out);
            self.synced_index = self.synced_index.min(from_index - 1);
            // A forced promotion may have discarded committed updates.
            let was_settled = from_index <= self.settled_index;
            self.settled_index = self.settled_index.min(from_index - 1);
            if was_settled || !self.shows_settled {
                self.visible = self.store.files().clone();
            } else {
                self.show_restored_copies();
            }
            self.write(LogRecord::Truncate(from_index), out);
        }
    }

    /// Refuses reads that wait for truncated updates, so that their clients retry.
    fn refuse_queries(&mut self, from_index: u64, out: &mut ChainOut) {
        self.queries.retain(|waiting| {
            let is_kept = waiting.index < from_index;
            if !is_kept {
                out.answer(waiting.query.client, waiting.query.operation, Answer::NotPrimary);
            }
            is_kept
        });
    }

    /// A copy that truncation restored from the log is intact, so it replaces a corrupt visible copy.
    fn show_restored_copies(&mut self) {
        for (file, copy) in self.store.files().iter() {
            if self.visible.get(file).is_some_and(|shown| shown.write == copy.write && shown != copy) {
                self.visible.insert(*file, copy.clone());
            }
        }
    }

    /// Called once these updates are on disk. Forwards them to the successor, and acknowledges them at the tail.
    pub(super) fn pass_on(
        &mut self,
        now: Time,
        previous: Position,
        updates: Vec<Passed>,
        end_index: u64,
        out: &mut ChainOut,
    ) {
        let me = self.identity.server;
        let epoch = self.epoch;
        let route = Arc::clone(&self.route);
        let membership = self.route_membership.max(self.membership.number);
        let index = updates.last().map_or(previous.index, |passed| passed.update.position.index);
        if let Some(next) = route.after(me) {
            out.send(
                next,
                Message::Pass { epoch, route: Arc::clone(&route), previous, updates, end_index, membership },
            );
        }
        let is_tail = route.last() == Some(me);
        if !is_tail && self.head.is_some() && broken(Mutation::AnswerWithoutAcks) {
            self.answer_clients(index, out);
        }
        if is_tail {
            self.answer_clients(index, out);
            self.settle(index, out);
            match route.before(me) {
                Some(before) => out.send(before, Message::Ack { epoch, route: route.number, index }),
                None => self.on_settled(now, route.number, index, out),
            }
        } else if route.learner == Some(me) {
            self.send_to_head(&route, Message::Learned { epoch, index, incarnation: self.identity.incarnation }, out);
        }
    }

    /// Acknowledges writes up to `index` to their clients. What the tail has, every member has.
    fn answer_clients(&mut self, index: u64, out: &mut ChainOut) {
        let others = self.route.links.len() - 1;
        let later = self.clients.split_off(&(index + 1));
        for (index, client) in core::mem::replace(&mut self.clients, later) {
            let Some(update) = self.store.update(index).map(|update| (**update).clone()) else { continue };
            let operation = update.write.operation;
            let version = update.version;
            out.note(Note::Answered { update, acks: others });
            out.answer(client, operation, Answer::Done { version });
        }
    }

    /// Marks updates up to `index` as held by every member, which makes them visible to reads.
    fn settle(&mut self, index: u64, out: &mut ChainOut) {
        let index = index.min(self.synced_index);
        let before = self.settled_index;
        if index <= before && self.shows_settled {
            return;
        }
        self.settled_index = index.max(before);
        self.clients = self.clients.split_off(&(index + 1));
        if self.shows_settled && before >= self.store.base_index() {
            for update in (before + 1..=index).filter_map(|index| self.store.update(index)) {
                self.visible.insert(update.file, update.copy());
            }
        } else {
            let snapshot = self.store.snapshot_at(self.settled_index);
            self.shows_settled = snapshot.is_some();
            if let Some(snapshot) = snapshot {
                self.visible = snapshot.files.clone();
            }
        }
        let settled = self.settled_index;
        let is_ready = |waiting: &WaitingQuery| waiting.index <= settled;
        let (ready, waiting): (Vec<_>, Vec<_>) = self.queries.drain(..).partition(is_ready);
        self.queries = waiting;
        for WaitingQuery { query, asked_by, .. } in ready {
            self.answer_settled(query, asked_by, out);
        }
    }

    /// Relays the tail's ack towards the head.
    pub(super) fn on_ack(&mut self, now: Time, from: ServerId, route: u64, index: u64, out: &mut ChainOut) {
        let me = self.identity.server;
        if self.route.after(me) == Some(from) {
            self.next_heard = now;
        }
        self.settle(index, out);
        if let Some(before) = self.route.before(me) {
            out.send(before, Message::Ack { epoch: self.epoch, route, index });
        }
        self.on_settled(now, route, index, out);
    }

    /// The successor's log does not match. Sends it the missing updates that are on this disk.
    pub(super) fn on_mismatch(&mut self, now: Time, from: ServerId, agreeing: Option<Position>, out: &mut ChainOut) {
        if self.route.after(self.identity.server) != Some(from) {
            return;
        }
        self.next_heard = now;
        let index = agreeing.and_then(|place| self.store.last_index_agreeing(place.epoch, place.index));
        let previous = index.filter(|index| *index <= self.synced_index).and_then(|index| self.store.position(index));
        // Answering every late or duplicated mismatch would cause a message storm. But a successor that needs more than
        // it was sent gets an answer, since its log may have diverged from this one more than once.
        let is_under_way = |sent: CaughtUp| {
            let has_all = match previous {
                Some(previous) => {
                    let is_earlier = sent.after_index.is_some_and(|after_index| previous.index < after_index);
                    !is_earlier && previous.index < sent.end_index
                }
                None => sent.after_index.is_none(),
            };
            sent.server == from && has_all && now.since(sent.at) < self.timing.units(RESEND_UNITS)
        };
        if self.caught_up.is_some_and(is_under_way) {
            return;
        }
        let Some(previous) = previous else {
            self.send_full_copy(now, from, out);
            return;
        };
        let after_index = Some(previous.index);
        let end_index = self.synced_index;
        self.caught_up = Some(CaughtUp { server: from, after_index, end_index, at: now });
        let passed = |index| {
            let update = Arc::clone(self.store.update(index)?);
            Some(Passed { update, client: self.clients.get(&index).copied() })
        };
        let updates: Vec<Passed> = (previous.index + 1..=self.synced_index).filter_map(passed).collect();
        out.fact(super::Fact::CatchesUp { server: from, from_index: previous.index + 1, count: updates.len() as u64 });
        let epoch = self.epoch;
        let route = Arc::clone(&self.route);
        let end_index = self.store.last().index;
        let membership = self.route_membership.max(self.membership.number);
        out.send(from, Message::Pass { epoch, route, previous, updates, end_index, membership });
    }

    fn send_full_copy(&mut self, now: Time, to: ServerId, out: &mut ChainOut) {
        if !self.may_send_full_copy(out) {
            return;
        }
        let Some(snapshot) = self.store.snapshot_at(self.synced_index) else { return };
        self.caught_up = Some(CaughtUp { server: to, after_index: None, end_index: self.synced_index, at: now });
        out.note(Note::FullCopySent { replica: to });
        let epoch = self.epoch;
        let route = Arc::clone(&self.route);
        let membership = self.route_membership.max(self.membership.number);
        out.send(to, Message::FullCopy { epoch, route, snapshot, membership });
    }

    pub(super) fn on_full_copy(&mut self, now: Time, mut snapshot: Snapshot, out: &mut ChainOut) {
        let epoch = self.epoch;
        let position = snapshot.position;
        let last = self.store.last();
        let is_old = (last.epoch == epoch && last.index >= position.index)
            || self.store.position(position.index) == Some(position);
        if !is_old {
            out.note(Note::TookFullCopy { files: snapshot.files.len() });
            self.keep_intact_copies(&mut snapshot);
            self.store.install(snapshot.clone());
            self.clients.clear();
            self.refuse_queries(0, out);
            // Nothing of it is on disk yet, whatever was there before.
            self.synced_index = 0;
            self.copied_index = position.index;
            self.settled_index = 0;
            self.shows_settled = false;
            self.visible = self.store.files().clone();
            self.write(LogRecord::Install(snapshot), out);
            self.after_sync(now, Deferred::Copied(position.index), out);
        }
        let previous = position;
        let updates = Vec::new();
        let end_index = position.index;
        self.after_sync(now, Deferred::PassOn { epoch, previous, updates, end_index }, out);
    }

    /// The index of the file's last unsettled update, or the log's base index if there is none.
    pub(super) fn last_index_of(&self, file: FileId) -> u64 {
        let base_index = self.store.base_index();
        let known = self.settled_index.max(base_index);
        let is_of_file = |index: &u64| self.store.update(*index).is_some_and(|update| update.file == file);
        (known + 1..=self.store.last().index).rev().find(is_of_file).unwrap_or(base_index)
    }

    /// Whether this server still has all the data, as a read sent on `route` assumes. A late read can reach a server
    /// that has since left the chain and dropped its copies. That server is either empty and without a route, or
    /// catching up on a newer route.
    pub(super) fn still_has_all(&self, route: &Route) -> bool {
        let has_nothing = self.route.number == 0 && self.store.last().index == 0;
        let newest = if self.route.number > route.number { &self.route } else { route };
        !has_nothing && newest.has_all(self.identity.server)
    }

    /// Whether clients may read here: this is the tail, or the head (which forwards reads), and its lease has not
    /// expired.
    pub(super) fn may_answer_reads(&self, now: Time) -> bool {
        let has_lease = self.identity.control.read_lease.is_none() || now < self.lease_until;
        has_lease && (self.head.is_some() || self.is_tail())
    }

    /// Whether this is the last in-sync member, according to the coordinator or the head, whichever is more recent.
    fn is_tail(&self) -> bool {
        let me = self.identity.server;
        if self.membership.epoch == self.epoch && self.membership.number >= self.route_membership {
            self.membership.tail() == Some(me) && self.route.link(me).is_some()
        } else {
            self.route.reader == Some(me)
        }
    }

    /// Answers a read once every member has the version that was the latest when the read arrived.
    pub(super) fn read(&mut self, now: Time, query: Query, asked_by: Option<ServerId>, out: &mut ChainOut) {
        let index = self.last_index_of(query.file);
        if index <= self.settled_index {
            self.answer_settled(query, asked_by, out);
        } else {
            self.queries.push(WaitingQuery { query, asked_by, index, since: now });
        }
    }

    /// Answers the client, or sends the settled index to the member that asked for it.
    fn answer_settled(&mut self, query: Query, asked_by: Option<ServerId>, out: &mut ChainOut) {
        match asked_by {
            Some(member) => {
                let epoch = self.epoch;
                let index = self.settled_index;
                out.send(member, Message::VersionIs { epoch, index, query });
            }
            None => self.answer_read(query, out),
        }
    }

    /// Serves a read that any server may answer. With apportioned reads it returns the committed version.
    pub(super) fn read_here(&mut self, now: Time, query: Query, out: &mut ChainOut) {
        let me = self.identity.server;
        if !self.identity.settings.apportioned_reads {
            self.answer_read(query, out);
            return;
        }
        let reader = match self.route.reader {
            Some(reader) if self.route.has_all(me) => reader,
            _ => return out.answer(query.client, query.operation, Answer::NotPrimary),
        };
        if self.last_index_of(query.file) <= self.settled_index {
            self.answer_read(query, out);
        } else if reader == me {
            self.read(now, query, None, out);
        } else if broken(Mutation::AnswerDirty) {
            self.answer_read(query, out);
        } else {
            out.fact(super::Fact::AsksVersion { file: query.file, reader });
            let epoch = self.epoch;
            let route = Arc::clone(&self.route);
            out.send(reader, Message::AskVersion { epoch, route, query });
            // If the reader is unreachable, the ack that comes back along the chain gives the same information.
            self.read(now, query, None, out);
        }
    }

    /// The reader has reported the settled index. Answers the client if the read is still waiting.
    pub(super) fn on_version(&mut self, query: Query, index: u64, out: &mut ChainOut) {
        let is_match = |waiting: &WaitingQuery| waiting.query == query && waiting.asked_by.is_none();
        if let Some(place) = self.queries.iter().position(is_match) {
            self.queries.remove(place);
            self.answer_as_of(query, index, out);
        }
    }

    /// Pings the successor, and reports it to the head if it stays silent.
    pub(super) fn watch_next(&mut self, now: Time, out: &mut ChainOut) {
        let me = self.identity.server;
        if self.route.after(me).is_none() {
            return;
        }
        let epoch = self.epoch;
        let silence = now.since(self.next_heard);
        if silence >= self.timing.units(DROP_UNITS) {
            if self.route.head() == Some(me) {
                self.on_silent(now, me, out);
            } else {
                self.send_to_head(&self.route, Message::Silent { epoch, route: self.route.number }, out);
            }
        }
        // Start early enough for several pings, since one may be lost.
        if silence >= self.timing.units(DROP_UNITS / 2)
            && let Some(next) = self.route.after(me)
        {
            out.send(next, Message::Ping { epoch });
        }
    }

    pub(super) fn on_pong(&mut self, now: Time, from: ServerId, route: u64, out: &mut ChainOut) {
        if self.route.after(self.identity.server) != Some(from) {
            return;
        }
        self.next_heard = now;
        if route < self.route.number {
            // The successor has restarted or has not received the route.
            self.send_probe(now, out);
        }
    }

    /// Sends an empty `Pass` down the chain, to check that all logs match at the end of this one.
    pub(super) fn send_probe(&mut self, now: Time, out: &mut ChainOut) {
        let epoch = self.epoch;
        let previous = self.store.last();
        let updates = Vec::new();
        let end_index = previous.index;
        self.after_sync(now, Deferred::PassOn { epoch, previous, updates, end_index }, out);
    }
}
