//! The head of a chain: it logs client writes and decides the order of the servers.

use std::sync::Arc;

use super::{Chain, ChainOut, DROP_UNITS, Deferred, Fact, Link, Message, Passed, Query, RESEND_UNITS, Route};
use crate::replication::hand_over::HandOver;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{
    Answer, Appointment, AskedChange, ChangeQueue, Epoch, Identity, Incarnation, MemberReport, Membership, Note,
    Position, Update, Version, Waiting,
};
use crate::sim::{NodeId, OperationId, ServerId, Time};

/// A retried request whose update is still in flight.
#[derive(Clone, Copy, Debug)]
struct Repeated {
    client: NodeId,
    operation: OperationId,
    version: Version,
    index: u64,
}

/// A server that is already at the end of the chain, but that the coordinator has not yet admitted as in sync.
#[derive(Clone, Copy, Debug)]
struct Entering {
    server: ServerId,
    incarnation: Incarnation,
    /// The end of the log when it joined. Updates up to here may have been acknowledged without it.
    from_index: u64,
    has_all: bool,
}

/// The state that only the head keeps.
#[derive(Clone, Debug)]
pub(super) struct Head {
    /// The other members, in the order of the chain.
    others: Vec<ServerId>,
    entering: Option<Entering>,
    learner: Option<ServerId>,
    learner_heard: Time,
    /// Requests that wait until fewer updates are in flight.
    queue: ChangeQueue,
    repeated: Vec<Repeated>,
    /// When the head last probed the chain.
    asked: Time,
    /// The highest index that the tail has acknowledged.
    heard_index: u64,
    hand_over: HandOver,
}

impl Head {
    /// Panics if the head's state contradicts its route or its log.
    pub(super) fn assert_consistent_with(&self, route: &Route, last_index: u64) {
        assert!(self.heard_index <= last_index, "no ack is beyond the head's log");
        let behind = route.links.iter().skip(1).map(|link| link.server);
        assert!(behind.eq(self.others.iter().copied()), "the route matches the head's order");
        if let Some(entering) = &self.entering {
            assert!(self.others.last() == Some(&entering.server), "the entering server is last");
            assert!(self.learner.is_none(), "one server enters at a time");
        }
    }
}

impl Chain {
    pub(super) fn on_membership(&mut self, now: Time, membership: Arc<Membership>, out: &mut ChainOut) {
        let Identity { server, incarnation, .. } = self.identity;
        let appointment = membership.appointment(server, incarnation, self.membership.number, self.epoch);
        match appointment {
            Appointment::None => return,
            Appointment::Refused => return out.report(MemberReport::Refused { current: self.epoch }),
            Appointment::Primary | Appointment::Follower => {}
        }
        self.adopt_epoch(membership.epoch, out);
        self.membership = membership;
        if appointment == Appointment::Follower {
            // The group may be without a head for a while, and then the epoch is still the same.
            self.step_down(self.epoch, out);
            return;
        }
        if self.head.is_none() {
            out.note(Note::BecamePrimary(self.epoch));
            self.head = Some(Head {
                others: Vec::new(),
                entering: None,
                learner: None,
                learner_heard: now,
                queue: ChangeQueue::default(),
                repeated: Vec::new(),
                asked: now,
                heard_index: 0,
                hand_over: HandOver::default(),
            });
        }
        if let Some(head) = &mut self.head {
            head.hand_over.on_membership(now, &self.membership);
        }
        let route_number = self.route.number;
        self.renew_route(now, out);
        self.recheck_entering(now, route_number, out);
        self.advance(now, out);
    }

    /// The entering server may have been removed from the group before this membership and dropped its copies. It must
    /// therefore confirm again, on a new route, that it has caught up.
    fn recheck_entering(&mut self, now: Time, number_before: u64, out: &mut ChainOut) {
        let last_index = self.store.last().index;
        let Some(entering) = self.head.as_mut().and_then(|head| head.entering.as_mut()) else { return };
        entering.has_all = false;
        entering.from_index = last_index;
        if self.route.number == number_before {
            self.route = Arc::new(Route { number: number_before + 1, ..(*self.route).clone() });
            self.probe_as_head(now, out);
        }
    }

    pub(super) fn step_down(&mut self, newer: Epoch, out: &mut ChainOut) {
        let Some(mut head) = self.head.take() else { return };
        out.note(Note::SteppedDown { epoch: self.epoch, newer });
        // Queued requests were never logged. Logged ones may survive, in which case the tail answers them.
        while let Some(AskedChange { client, write, .. }) = head.queue.pop() {
            out.answer(client, write.operation, Answer::SteppedDown);
        }
    }

    /// Rebuilds the route from the in-sync set. Existing members keep their order, and new ones are appended.
    fn renew_route(&mut self, now: Time, out: &mut ChainOut) {
        let me = self.identity.server;
        let membership = Arc::clone(&self.membership);
        let Some(head) = &mut self.head else { return };
        head.entering = head.entering.filter(|entering| membership.joining.contains(&entering.server));
        let entering = head.entering.map(|entering| (entering.server, entering.incarnation.disk));
        let is_entering = |server: &ServerId| entering.is_some_and(|(entering, _)| entering == *server);
        head.others.retain(|server| membership.in_sync.contains(server) || is_entering(server));
        let new = membership.in_sync.iter().filter(|server| **server != me && !head.others.contains(server));
        let new: Vec<ServerId> = new.copied().collect();
        // The entering server has not caught up yet, so it stays behind the in-sync members.
        let place = head.others.iter().position(is_entering).unwrap_or(head.others.len());
        head.others.splice(place..place, new);
        let learner = head.learner.filter(|learner| membership.joining.contains(learner));
        let learner = if entering.is_some() { None } else { learner.or_else(|| membership.joining.first().copied()) };
        if learner != head.learner {
            head.learner = learner;
            head.learner_heard = now;
        }
        let disk_of = |server: &ServerId| match entering {
            Some((entering, disk)) if entering == *server => disk,
            _ => membership.incarnation_of(*server).disk,
        };
        let own = Link { server: me, disk: self.identity.incarnation.disk };
        let others = head.others.iter().map(|server| Link { server: *server, disk: disk_of(server) });
        let links: Vec<Link> = [own].into_iter().chain(others).collect();
        let reader = links.iter().rev().map(|link| link.server).find(|server| membership.in_sync.contains(server));
        if (&links, learner, reader) == (&self.route.links, self.route.learner, self.route.reader) {
            return;
        }
        let servers = |links: &[Link]| links.iter().map(|link| link.server).collect::<Vec<_>>();
        let order = servers(&links);
        if order != servers(&self.route.links) {
            out.fact(Fact::Ordered { servers: order });
        }
        self.take_route(now, Arc::new(Route { number: self.route.number + 1, links, learner, reader }));
        self.probe_as_head(now, out);
    }

    fn probe_as_head(&mut self, now: Time, out: &mut ChainOut) {
        if let Some(head) = &mut self.head {
            head.asked = now;
            self.send_probe(now, out);
        }
    }

    /// Handles a client write. It is logged at most once, as soon as the in-flight limit allows.
    pub(super) fn on_change(&mut self, now: Time, asked: AskedChange, out: &mut ChainOut) {
        let file = asked.file;
        let client = asked.client;
        let write = asked.write;
        let operation = write.operation;
        let Some(head) = &mut self.head else { return };
        if head.queue.asks_again(client, write) {
            out.note(Note::Repeated { file, operation });
            return;
        }
        let known = self.store.find(write).map(|update| (update.position.index, update.version));
        let known = known.or_else(|| Some((self.store.base_index(), self.store.remembered(write)?)));
        if let Some((index, version)) = known {
            out.note(Note::Repeated { file, operation });
            head.repeated.push(Repeated { client, operation, version, index });
        } else if head.hand_over.is_under_way(now, self.timing) {
            out.answer(client, operation, Answer::NotPrimary);
        } else {
            head.queue.push(asked);
        }
        self.advance(now, out);
        let in_flight = self.identity.settings.in_flight;
        if self.head.as_ref().is_some_and(|head| head.queue.has(write)) {
            out.fact(Fact::UpdateWaits { file, in_flight });
        }
    }

    /// Answers committed retries, logs queued requests and continues a hand-over.
    pub(super) fn advance(&mut self, now: Time, out: &mut ChainOut) {
        let settled_index = self.settled_index;
        let Some(head) = &mut self.head else { return };
        head.repeated.retain(|Repeated { client, operation, version, index }| {
            let is_settled = *index <= settled_index;
            if is_settled {
                out.answer(*client, *operation, Answer::Done { version: *version });
            }
            !is_settled
        });
        while self.log_next(now, out) {}
        self.offer_hand_over(now, out);
    }

    /// A head that is being removed is ready once the tail has acknowledged its whole log.
    fn offer_hand_over(&mut self, now: Time, out: &mut ChainOut) {
        let Some(head) = self.head.as_mut().filter(|head| head.hand_over.is_under_way(now, self.timing)) else {
            return;
        };
        if self.settled_index >= self.store.last().index
            && let Some(report) = head.hand_over.ready(&self.membership)
        {
            out.report(report);
        }
    }

    /// Logs the next queued request if the in-flight limit allows. Returns whether it did.
    fn log_next(&mut self, now: Time, out: &mut ChainOut) -> bool {
        let previous = self.store.last();
        let in_flight = previous.index.saturating_sub(self.settled_index);
        let Some(head) = &mut self.head else { return false };
        if in_flight >= self.identity.settings.in_flight.max(1) as u64 {
            return false;
        }
        let Some(AskedChange { client, write, file, change }) = head.queue.pop() else { return false };
        if self.refuse_edit_if_corrupt((client, write.operation), file, &change, out) {
            return true;
        }
        let position = Position { epoch: self.epoch, index: previous.index + 1 };
        let update = Arc::new(Update::new(self.store.files().get(&file), position, file, change, write));
        let end_index = update.position.index;
        out.note(Note::Logged((*update).clone()));
        self.clients.insert(end_index, client);
        self.log(now, &update, out);
        let epoch = self.epoch;
        let updates = vec![Passed { update, client: Some(client) }];
        self.after_sync(now, Deferred::PassOn { epoch, previous, updates, end_index }, out);
        true
    }

    /// The tail of this route has acknowledged everything up to here.
    pub(super) fn on_settled(&mut self, now: Time, route: u64, index: u64, out: &mut ChainOut) {
        let tail = self.route.last();
        let Some(head) = &mut self.head else { return };
        let is_new = index > head.heard_index;
        head.heard_index = head.heard_index.max(index);
        if let Some(by) = tail.filter(|tail| is_new && *tail != self.identity.server) {
            out.note(Note::Acknowledged { by, index, acks: 1, acks_needed: 1 });
        }
        let has_reached = |from_index: u64| index >= from_index && route == self.route.number;
        let has_all =
            |one: &&mut Entering| !one.has_all && (has_reached(one.from_index) || broken(Mutation::LetInEarly));
        if let Some(entering) = head.entering.as_mut().filter(has_all) {
            entering.has_all = true;
            out.fact(Fact::CaughtUp { server: entering.server });
            self.report_entering(out);
        }
        self.advance(now, out);
    }

    fn report_entering(&self, out: &mut ChainOut) {
        let epoch = self.epoch;
        let membership = self.membership.number;
        let entering = self.head.as_ref().and_then(|head| head.entering).filter(|entering| entering.has_all);
        if let Some(Entering { server: replica, incarnation, .. }) = entering {
            out.report(MemberReport::CaughtUp { epoch, membership, replica, incarnation });
        }
    }

    /// The learner reports its progress. It enters the chain once it lags by no more than the in-flight limit.
    pub(super) fn on_learned(
        &mut self,
        now: Time,
        from: ServerId,
        index: u64,
        incarnation: Incarnation,
        out: &mut ChainOut,
    ) {
        let last_index = self.store.last().index;
        let in_flight = self.identity.settings.in_flight as u64;
        let Some(head) = self.head.as_mut().filter(|head| head.learner == Some(from)) else { return };
        head.learner_heard = now;
        if index + in_flight >= last_index {
            head.entering = Some(Entering { server: from, incarnation, from_index: last_index, has_all: false });
            head.others.push(from);
            self.renew_route(now, out);
        }
    }

    /// A server reports a different disk from the one in the route.
    pub(super) fn on_other_disk(&mut self, now: Time, from: ServerId, incarnation: Incarnation, out: &mut ChainOut) {
        let Some(head) = &mut self.head else { return };
        let is_match = |one: &Entering| one.server == from && one.incarnation.disk < incarnation.disk;
        if head.entering.as_ref().is_some_and(is_match) {
            self.demote_to_learner(now, from, out);
        }
        // The coordinator removes any other member as soon as it learns of the new disk.
    }

    /// Demotes the entering server to a learner.
    fn demote_to_learner(&mut self, now: Time, server: ServerId, out: &mut ChainOut) {
        if let Some(head) = &mut self.head {
            head.entering = None;
            head.others.retain(|other| *other != server);
            self.renew_route(now, out);
        }
    }

    /// The successor of `before` has stopped responding.
    pub(super) fn on_silent(&mut self, now: Time, before: ServerId, out: &mut ChainOut) {
        let Some(silent) = self.route.after(before) else { return };
        let epoch = self.epoch;
        let Some(head) = &mut self.head else { return };
        if head.learner == Some(silent) {
            // Try the next joining server, which may be reachable.
            let joining = &self.membership.joining;
            let next = joining.iter().find(|server| **server > silent).or_else(|| joining.first());
            head.learner = next.copied();
            head.learner_heard = now;
            self.renew_route(now, out);
        } else if head.entering.is_some_and(|entering| entering.server == silent && !entering.has_all) {
            // It has not been reported as caught up yet, so the coordinator need not be involved.
            self.demote_to_learner(now, silent, out);
        } else {
            out.fact(Fact::Lags { server: silent, before });
            out.report(MemberReport::Lags { epoch, replica: silent });
        }
    }

    /// Probes again for unacknowledged updates, and reports to the coordinator which servers have caught up or may
    /// leave.
    pub(super) fn watch_chain(&mut self, now: Time, out: &mut ChainOut) {
        let Some(head) = &mut self.head else { return };
        head.hand_over.on_tick();
        let has_pending = self.settled_index < self.synced_index || head.learner.is_some() || head.entering.is_some();
        let is_due = now.since(head.asked) >= self.timing.units(RESEND_UNITS);
        let is_learner_silent = now.since(head.learner_heard) >= self.timing.units(2 * DROP_UNITS);
        let learner = if is_learner_silent { head.learner } else { None };
        let has_leavers = !self.membership.leaving.is_empty() || !self.membership.departed.is_empty();
        self.report_entering(out);
        self.offer_hand_over(now, out);
        // Every member has all acknowledged updates, but a leaving one may hold the last good copy of a file that is
        // corrupt here.
        if has_leavers && self.repair_all_copies(out).is_empty() {
            let epoch = self.epoch;
            let membership = self.membership.number;
            for replica in self.membership.leaving.iter().chain(&self.membership.departed).copied() {
                out.report(MemberReport::MayLeave { epoch, membership, replica });
            }
        }
        if learner.is_some()
            && let Some(last) = self.route.last()
        {
            self.on_silent(now, last, out);
        } else if has_pending && is_due {
            self.probe_as_head(now, out);
        }
    }

    /// Forwards a read to the reader. Clients send reads to the head if it used to be the only server.
    pub(super) fn forward_read(&mut self, now: Time, query: Query, out: &mut ChainOut) {
        match self.route.reader.filter(|reader| *reader != self.identity.server) {
            Some(reader) => {
                let epoch = self.epoch;
                let route = Arc::clone(&self.route);
                out.send(reader, Message::Query { epoch, route, query });
            }
            None => self.read(now, query, None, out),
        }
    }

    /// The total size of the queued requests.
    pub(super) fn queued_bytes(&self) -> u64 {
        self.head.as_ref().map_or(0, |head| head.queue.size_bytes())
    }

    /// Describes the oldest unacknowledged update in flight.
    pub(super) fn oldest_in_flight(&self) -> Option<Waiting> {
        let head = self.head.as_ref()?;
        let oldest = self.store.update(self.settled_index + 1)?;
        let tail = self.route.last().filter(|tail| *tail != self.identity.server);
        Some(Waiting {
            queued: head.queue.files(),
            file: oldest.file,
            version: oldest.version,
            acks: 0,
            acks_needed: tail.iter().count(),
            missing: tail.into_iter().collect(),
            window: self.identity.settings.in_flight,
        })
    }
}
