//! What the first server of a chain does: logs what clients ask for, and says who stands where.

use std::sync::Arc;

use super::{Chain, ChainOut, DROP_UNITS, Fact, Link, Message, Passed, Query, RESEND_UNITS, Route, Then};
use crate::replication::hand_over::HandOver;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{
    Answer, Appointment, AskedChange, ChangeQueue, Epoch, Identity, Incarnation, MemberReport, Membership, Note,
    Position, Update, Version, Waiting,
};
use crate::sim::{NodeId, OperationId, ServerId, Time};

/// A request that came again for an update that is on its way.
#[derive(Clone, Copy, Debug)]
struct Repeated {
    client: NodeId,
    operation: OperationId,
    version: Version,
    index: u64,
}

/// A server that stands at the end of the chain already, though the coordinator does not count on it yet.
#[derive(Clone, Copy, Debug)]
struct Entering {
    server: ServerId,
    incarnation: Incarnation,
    /// The end of the log when it came: what is up to here may have been acknowledged without it.
    from_index: u64,
    has_all: bool,
}

/// What a server knows while it is the head.
#[derive(Clone, Debug)]
pub(super) struct Head {
    /// The other members, in the order of the chain.
    others: Vec<ServerId>,
    entering: Option<Entering>,
    learner: Option<ServerId>,
    learner_heard: Time,
    /// What waits until fewer updates are on their way.
    queue: ChangeQueue,
    repeated: Vec<Repeated>,
    /// When it last asked along the chain.
    asked: Time,
    /// The last update of which it has heard that all have it.
    heard_index: u64,
    hand_over: HandOver,
}

impl Head {
    /// Panics with a sentence if it contradicts the chain that it has made, or its log.
    pub(super) fn assert_agrees_with(&self, route: &Route, last_index: u64) {
        assert!(self.heard_index <= last_index, "nobody acknowledges more than the head has");
        let behind = route.links.iter().skip(1).map(|link| link.server);
        assert!(behind.eq(self.others.iter().copied()), "the chain is as the head has ordered it");
        if let Some(entering) = &self.entering {
            assert!(self.others.last() == Some(&entering.server), "who comes in stands last");
            assert!(self.learner.is_none(), "one server comes in at a time");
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
        self.doubt_entering(now, route_number, out);
        self.advance(now, out);
    }

    /// Who is about to come in may have been out of the group before this decision, and have dropped its copies: that it has
    /// everything has to be said anew, on another route than before.
    fn doubt_entering(&mut self, now: Time, number_before: u64, out: &mut ChainOut) {
        let last_index = self.store.last().index;
        let Some(entering) = self.head.as_mut().and_then(|head| head.entering.as_mut()) else { return };
        (entering.has_all, entering.from_index) = (false, last_index);
        if self.route.number == number_before {
            self.route = Arc::new(Route { number: number_before + 1, ..(*self.route).clone() });
            self.ask_the_chain(now, out);
        }
    }

    pub(super) fn step_down(&mut self, newer: Epoch, out: &mut ChainOut) {
        let Some(mut head) = self.head.take() else { return };
        out.note(Note::SteppedDown { epoch: self.epoch, newer });
        // What waited was never logged. What is in the log may survive, and then the tail answers.
        while let Some(AskedChange { client, write, .. }) = head.queue.pop() {
            out.answer(client, write.operation, Answer::SteppedDown);
        }
    }

    /// Makes the chain of those who are in sync: who was there keeps its place, who is new comes after the others.
    fn renew_route(&mut self, now: Time, out: &mut ChainOut) {
        let (me, membership) = (self.identity.server, Arc::clone(&self.membership));
        let Some(head) = &mut self.head else { return };
        head.entering = head.entering.filter(|entering| membership.joining.contains(&entering.server));
        let entering = head.entering.map(|entering| (entering.server, entering.incarnation.disk));
        let is_entering = |server: &ServerId| entering.is_some_and(|(entering, _)| entering == *server);
        head.others.retain(|server| membership.in_sync.contains(server) || is_entering(server));
        let new = membership.in_sync.iter().filter(|server| **server != me && !head.others.contains(server));
        let new: Vec<ServerId> = new.copied().collect();
        // Who is about to come in doesn't have everything yet, and so stays behind those who do.
        let place = head.others.iter().position(is_entering).unwrap_or(head.others.len());
        head.others.splice(place..place, new);
        let learner = head.learner.filter(|learner| membership.joining.contains(learner));
        let learner = learner.or_else(|| membership.joining.first().copied()).filter(|_| entering.is_none());
        if learner != head.learner {
            (head.learner, head.learner_heard) = (learner, now);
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
        self.ask_the_chain(now, out);
    }

    fn ask_the_chain(&mut self, now: Time, out: &mut ChainOut) {
        if let Some(head) = &mut self.head {
            head.asked = now;
            self.ask_along(now, out);
        }
    }

    /// A client asks for a change: it is logged as soon as there is room on the way, and once only.
    pub(super) fn on_change(&mut self, now: Time, asked: AskedChange, out: &mut ChainOut) {
        let (file, client, write) = (asked.file, asked.client, asked.write);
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

    /// Does all that the last input has made possible.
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

    /// Logs the next request that waits, if there is room on the way; says whether it did.
    fn log_next(&mut self, now: Time, out: &mut ChainOut) -> bool {
        let previous = self.store.last();
        let on_their_way = previous.index.saturating_sub(self.settled_index);
        let Some(head) = &mut self.head else { return false };
        if on_their_way >= self.identity.settings.in_flight.max(1) as u64 {
            return false;
        }
        let Some(AskedChange { client, write, file, change }) = head.queue.pop() else { return false };
        let position = Position { epoch: self.epoch, index: previous.index + 1 };
        let update = Arc::new(Update::of(self.store.file_map().get(&file), position, file, change, write));
        let end_index = update.position.index;
        out.note(Note::Logged((*update).clone()));
        self.clients.insert(end_index, client);
        self.log(now, &update, out);
        let (epoch, updates) = (self.epoch, vec![Passed { update, client: Some(client) }]);
        self.after_sync(now, Then::PassOn { epoch, previous, updates, end_index }, out);
        true
    }

    /// The tail of this route has acknowledged everything up to here.
    pub(super) fn on_settled(&mut self, now: Time, route: u64, index: u64, out: &mut ChainOut) {
        let tail = self.route.last();
        let Some(head) = &mut self.head else { return };
        let is_news = index > head.heard_index;
        head.heard_index = head.heard_index.max(index);
        if let Some(by) = tail.filter(|tail| is_news && *tail != self.identity.server) {
            out.note(Note::Acknowledged { by, index, acks: 1, acks_needed: 1 });
        }
        let is_far = |from_index: u64| index >= from_index && route == self.route.number;
        let has_all = |one: &&mut Entering| !one.has_all && (is_far(one.from_index) || broken(Mutation::LetInEarly));
        if let Some(entering) = head.entering.as_mut().filter(has_all) {
            entering.has_all = true;
            out.fact(Fact::CaughtUp { server: entering.server });
            self.report_entering(out);
        }
        self.advance(now, out);
    }

    fn report_entering(&self, out: &mut ChainOut) {
        let (epoch, membership) = (self.epoch, self.membership.number);
        let entering = self.head.as_ref().and_then(|head| head.entering).filter(|entering| entering.has_all);
        if let Some(Entering { server: replica, incarnation, .. }) = entering {
            out.report(MemberReport::CaughtUp { epoch, membership, replica, incarnation });
        }
    }

    /// The learner tells how far it is. Once it lacks no more than what is on its way anyway, it comes into the chain.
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

    /// A server has another disk than the route says.
    pub(super) fn on_other_disk(&mut self, now: Time, from: ServerId, incarnation: Incarnation, out: &mut ChainOut) {
        let Some(head) = &mut self.head else { return };
        let is_it = |one: &Entering| one.server == from && one.incarnation.disk < incarnation.disk;
        if head.entering.as_ref().is_some_and(is_it) {
            self.send_back(now, from, out);
        }
        // The coordinator takes others out as soon as it hears of the disk.
    }

    /// The server that was about to come in begins anew as a learner.
    fn send_back(&mut self, now: Time, server: ServerId, out: &mut ChainOut) {
        if let Some(head) = &mut self.head {
            head.entering = None;
            head.others.retain(|other| *other != server);
            self.renew_route(now, out);
        }
    }

    /// The server after this one is silent.
    pub(super) fn on_silent(&mut self, now: Time, before: ServerId, out: &mut ChainOut) {
        let Some(silent) = self.route.after(before) else { return };
        let epoch = self.epoch;
        let Some(head) = &mut self.head else { return };
        if head.learner == Some(silent) {
            // Another one may be reached.
            let joining = &self.membership.joining;
            let next = joining.iter().find(|server| **server > silent).or_else(|| joining.first());
            (head.learner, head.learner_heard) = (next.copied(), now);
            self.renew_route(now, out);
        } else if head.entering.is_some_and(|entering| entering.server == silent && !entering.has_all) {
            // Nobody was told yet that it has all.
            self.send_back(now, silent, out);
        } else {
            out.fact(Fact::Lags { server: silent, before });
            out.report(MemberReport::Lags { epoch, replica: silent });
        }
    }

    /// Asks again for what was not acknowledged, and tells the coordinator who came in and who may go.
    pub(super) fn watch_chain(&mut self, now: Time, out: &mut ChainOut) {
        let Some(head) = &mut self.head else { return };
        head.hand_over.on_tick();
        let is_open = self.settled_index < self.synced_index || head.learner.is_some() || head.entering.is_some();
        let is_due = now.since(head.asked) >= self.timing.units(RESEND_UNITS);
        let learner = head.learner.filter(|_| now.since(head.learner_heard) >= self.timing.units(2 * DROP_UNITS));
        let parts = !self.membership.leaving.is_empty() || !self.membership.departed.is_empty();
        self.report_entering(out);
        self.offer_hand_over(now, out);
        // What is acknowledged all members have; but who goes may have the last good copy of what is corrupt here.
        if parts && self.mend_all(out).is_empty() {
            let (epoch, membership) = (self.epoch, self.membership.number);
            for replica in self.membership.leaving.iter().chain(&self.membership.departed).copied() {
                out.report(MemberReport::MayLeave { epoch, membership, replica });
            }
        }
        if learner.is_some()
            && let Some(last) = self.route.last()
        {
            self.on_silent(now, last, out);
        } else if is_open && is_due {
            self.ask_the_chain(now, out);
        }
    }

    /// Hands a read on to the last server of the chain that has everything. A client sends it here if this was the only one.
    pub(super) fn hand_on(&mut self, now: Time, query: Query, out: &mut ChainOut) {
        match self.route.reader.filter(|reader| *reader != self.identity.server) {
            Some(reader) => {
                let (epoch, route) = (self.epoch, Arc::clone(&self.route));
                out.send(reader, Message::Query { epoch, route, query });
            }
            None => self.read(now, query, None, out),
        }
    }

    /// The bytes of the requests that wait to be logged here.
    pub(super) fn queued_bytes(&self) -> u64 {
        self.head.as_ref().map_or(0, |head| head.queue.size_bytes())
    }

    /// What is on its way along the chain and not acknowledged.
    pub(super) fn on_its_way(&self) -> Option<Waiting> {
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
