//! How a primary brings the other servers what they lack, and hears how far they have come.

use core::ops::Bound;

use super::peer::{Flow, Peer, Standing};
use super::timeouts::Trigger;
use super::{Fact, Message, PrimaryReplica, RecordOut};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{AckWhen, Incarnation, MemberReport, Note, Position};
use crate::sim::{ServerId, Span, Time};

impl PrimaryReplica {
    /// Asks a server whether its log agrees with the primary's at the end.
    pub(super) fn probe(&mut self, now: Time, server: ServerId, out: &mut RecordOut) {
        let last = self.store.last();
        let (epoch, membership) = (self.epoch, self.membership.number);
        if let Some(peer) = self.peer(server) {
            peer.flow = Flow::Probing;
            peer.next_index = last.index + 1;
            peer.waiting_since = Some(now);
            peer.silent_since.get_or_insert(now);
            let (updates, end_index) = (Vec::new(), last.index);
            out.send(server, Message::Append { epoch, previous: last, updates, end_index, membership });
        }
    }

    pub(super) fn peer(&mut self, server: ServerId) -> Option<&mut Peer> {
        self.leadership.as_mut()?.peers.get_mut(&server)
    }

    /// Sends the updates after `previous_index`, up to and with `to_index`.
    pub(super) fn send_updates(
        &mut self,
        now: Time,
        server: ServerId,
        previous_index: u64,
        to_index: u64,
        out: &mut RecordOut,
    ) {
        let Some(previous) = self.store.position(previous_index) else {
            self.send_full_copy(now, server, out);
            return;
        };
        let updates: Vec<_> =
            (previous_index + 1..=to_index).filter_map(|index| self.store.update(index).cloned()).collect();
        debug_assert_eq!(updates.len() as u64, to_index - previous_index, "no update between two is left out");
        let (epoch, end_index, membership) = (self.epoch, self.store.last().index, self.membership.number);
        if let Some(peer) = self.peer(server) {
            peer.flow = Flow::Streaming;
            peer.next_index = to_index + 1;
            peer.waiting_since.get_or_insert(now);
            peer.silent_since.get_or_insert(now);
            out.send(server, Message::Append { epoch, previous, updates, end_index, membership });
        }
    }

    pub(super) fn send_full_copy(&mut self, now: Time, server: ServerId, out: &mut RecordOut) {
        let held_up_by = self.held_up_by(server, out);
        if let Some(peer) = self.peer(server) {
            let is_news = held_up_by != core::mem::replace(&mut peer.held_up_by, held_up_by);
            if let Some(file) = held_up_by {
                // It is asked again, and by then the file may be mended or written anew.
                peer.flow = Flow::Probing;
                peer.waiting_since = Some(now);
                if is_news {
                    out.fact(Fact::FullCopyHeldUp { replica: server, file });
                }
                return;
            }
        }
        let snapshot = self.store.snapshot();
        let (epoch, membership) = (self.epoch, self.membership.number);
        if let Some(peer) = self.peer(server) {
            peer.flow = Flow::Copying;
            peer.next_index = snapshot.position.index + 1;
            peer.waiting_since = Some(now);
            out.note(Note::FullCopySent { replica: server });
            out.send(server, Message::FullCopy { epoch, snapshot, membership });
        }
    }

    pub(super) fn on_appended(
        &mut self,
        now: Time,
        from: ServerId,
        index: u64,
        incarnation: Incarnation,
        out: &mut RecordOut,
    ) {
        let last_index = self.store.last().index;
        let settings = self.identity.settings;
        let Some(peer) = self.peer(from) else { return };
        if !peer.hears_of(incarnation) {
            return;
        }
        peer.heard = now;
        let is_news = index > peer.matched_index;
        peer.matched_index = index.max(peer.matched_index);
        peer.has_nothing_of.clear();
        peer.is_silent = false;
        if settings.ack_when <= AckWhen::OnDisk {
            peer.counted_index = peer.counted_index.max(index);
        }
        if peer.flow == Flow::Copying && index + 1 < peer.next_index {
            // It was sent before the full copy came, of which the answer is awaited still.
            return;
        }
        peer.next_index = if peer.flow == Flow::Streaming { peer.next_index.max(index + 1) } else { index + 1 };
        peer.flow = Flow::Streaming;
        let is_waiting = peer.matched_index + 1 < peer.next_index;
        // The news that it is applied may be lost as well.
        let is_unnoticed = peer.counted_index < peer.matched_index;
        peer.waiting_since = (is_waiting || is_unnoticed).then_some(now);
        peer.silent_since = is_waiting.then_some(now);
        let standing = peer.standing;
        let joins = peer.standing == Standing::Joining;
        let behind = last_index.saturating_sub(peer.matched_index);
        let counts = self.awaits(standing) && settings.ack_when == AckWhen::OnDisk;
        if let Some(leadership) = self.leadership.as_ref().filter(|_| is_news && counts) {
            let (acks, acks_needed) = self.acks(leadership, index);
            out.note(Note::Acknowledged { by: from, index, acks, acks_needed });
        }
        if joins && behind > 0 && !is_waiting {
            // A server that joins gets all that it lacks at once.
            self.send_updates(now, from, index, last_index, out);
        }
        self.advance(now, out);
    }

    /// An update has come as far at a replica as the policy counts.
    pub(super) fn on_noticed(
        &mut self,
        now: Time,
        from: ServerId,
        index: u64,
        when: AckWhen,
        incarnation: Incarnation,
        out: &mut RecordOut,
    ) {
        if when != self.identity.settings.ack_when {
            return;
        }
        let Some(peer) = self.peer(from) else { return };
        if !peer.hears_of(incarnation) {
            return;
        }
        peer.heard = now;
        let is_news = index > peer.counted_index;
        peer.counted_index = peer.counted_index.max(index);
        let has_all = peer.counted_index >= peer.matched_index && peer.matched_index + 1 >= peer.next_index;
        if has_all && peer.flow == Flow::Streaming {
            peer.waiting_since = None;
        }
        let standing = peer.standing;
        let counts = self.awaits(standing);
        if let Some(leadership) = self.leadership.as_ref().filter(|_| is_news && counts) {
            let (acks, acks_needed) = self.acks(leadership, index);
            out.note(Note::Acknowledged { by: from, index, acks, acks_needed });
        }
        self.advance(now, out);
    }

    pub(super) fn on_mismatch(&mut self, now: Time, from: ServerId, agreeing: Option<Position>, out: &mut RecordOut) {
        let last_index = self.store.last().index;
        let self_counts_disks = self.identity.settings.ack_when >= AckWhen::OnDisk;
        let resend_after = self.identity.settings.resend_after;
        if let Some(peer) = self.peer(from) {
            peer.heard = now;
            let is_recent = peer.waiting_since.is_some_and(|since| now.since(since) < resend_after);
            if peer.flow == Flow::Copying && is_recent {
                // A full copy is on its way already. One for each duplicated or late answer would be a storm.
                return;
            }
            // It has less than it once acknowledged, if it acknowledged anything: its disk was lost.
            peer.matched_index = 0;
            if self_counts_disks {
                peer.counted_index = 0;
            }
            // An entering server goes on to count: the coordinator may have let it in by now.
        }
        let index = agreeing.and_then(|place| self.store.last_index_agreeing(place.epoch, place.index));
        match index {
            Some(index) => {
                let count = last_index - index;
                out.fact(Fact::CatchesUp { replica: from, from_index: index + 1, count });
                self.send_updates(now, from, index, last_index, out);
            }
            None => self.send_full_copy(now, from, out),
        }
    }

    /// A server that owed no acknowledgement is there. One that owes any is silent until it acknowledges.
    pub(super) fn on_pong(&mut self, now: Time, from: ServerId, incarnation: Incarnation, out: &mut RecordOut) {
        let Some(peer) = self.peer(from) else { return };
        let before = peer.incarnation;
        if !peer.hears_of(incarnation) {
            return;
        }
        peer.heard = now;
        if before != Some(incarnation) {
            // What it had in memory is gone, and perhaps its disk.
            self.probe(now, from, out);
        } else if peer.owes_nothing() {
            peer.silent_since = None;
            let is_back = core::mem::replace(&mut peer.is_silent, false);
            // Only who is back can change what goes on: in a quiet cluster of many servers this is most of the work.
            if is_back {
                self.advance(now, out);
            }
        }
    }

    /// Sends each streaming server the updates that its window allows.
    pub(super) fn stream(&mut self, now: Time, out: &mut RecordOut) {
        let mut from = Bound::Unbounded;
        while let Some((server, next_index)) = self.next_to_send(from) {
            self.send_updates(now, server, next_index - 1, next_index, out);
            let is_copying = self.peer(server).is_some_and(|peer| peer.flow == Flow::Copying);
            from = if is_copying { Bound::Excluded(server) } else { Bound::Included(server) };
        }
    }

    /// The first server from one on that may get an update, and the index of that. Each ack asks for it, and mostly there is
    /// none.
    fn next_to_send(&self, from: Bound<ServerId>) -> Option<(ServerId, u64)> {
        let window = self.identity.settings.window.max(1) as u64;
        let last_index = self.store.last().index;
        let may_get = |peer: &Peer| {
            let unacknowledged = (peer.next_index - 1).saturating_sub(peer.matched_index);
            peer.flow == Flow::Streaming && peer.next_index <= last_index && unacknowledged < window
        };
        let mut peers = self.leadership.as_ref()?.peers.range((from, Bound::Unbounded));
        peers.find(|(_, peer)| may_get(peer)).map(|(server, peer)| (*server, peer.next_index))
    }

    /// Counts on servers that have all acknowledged updates from now on, and tells the coordinator.
    pub(super) fn let_in(&mut self, out: &mut RecordOut) {
        let last_index = self.store.last().index;
        let (epoch, settings, synced_index) = (self.epoch, self.identity.settings, self.synced_index);
        let membership = self.membership.number;
        let Some(leadership) = &self.leadership else { return };
        let oldest = leadership.under_way.front().map(|under_way| under_way.update.position.index);
        let acknowledged_index = oldest.map_or(last_index, |index| index - 1);
        let have_all = || {
            let counting = leadership.peers.values().filter(|peer| peer.standing.counts()).count();
            let has_everything = |peer: &&Peer| peer.standing.counts() && peer.matched_index >= acknowledged_index;
            self.known(leadership).filter(has_everything).count() >= settings.acks.needed(counting)
        };
        let parts = !self.membership.leaving.is_empty() || !self.membership.departed.is_empty();
        // Who leaves may have the last good copy of what is corrupt here.
        let safe_without = parts && have_all() && synced_index >= acknowledged_index && self.is_intact();
        let Some(leadership) = &mut self.leadership else { return };
        for (server, peer) in &mut leadership.peers {
            if let (Standing::Joining, Flow::Streaming, Some(incarnation)) =
                (peer.standing, peer.flow, peer.incarnation)
                && (peer.matched_index >= acknowledged_index || broken(Mutation::LetInEarly))
            {
                peer.standing = Standing::Entering;
                out.fact(Fact::CaughtUp { replica: *server });
                out.report(MemberReport::CaughtUp { epoch, membership, replica: *server, incarnation });
            }
            if peer.standing == Standing::Leaving && safe_without && peer.told_to_leave != Some(membership) {
                peer.told_to_leave = Some(membership);
                out.report(MemberReport::MayLeave { epoch, membership, replica: *server });
            }
        }
        if safe_without && leadership.told_to_forget != Some(membership) {
            leadership.told_to_forget = Some(membership);
            for replica in self.membership.departed.iter().copied() {
                out.report(MemberReport::MayLeave { epoch, membership, replica });
            }
        }
    }

    /// Sends again what got no answer, and gives up on in-sync servers that are silent for too long.
    pub(super) fn watch_peers(&mut self, now: Time, trigger: Trigger, out: &mut RecordOut) {
        let (is_heartbeat, has_rare_heartbeats) = (trigger == Trigger::Heartbeat, self.timeout_interval().is_some());
        let settings = self.identity.settings;
        let (epoch, membership) = (self.epoch, self.membership.number);
        if self.leadership.is_some() && !self.membership.leaving.is_empty() {
            self.mend_all(out);
        }
        let Some(leadership) = &mut self.leadership else { return };
        // The coordinator may not have heard who can go.
        leadership.told_to_forget = None;
        leadership.hand_over.on_tick();
        let mut silent = Vec::new();
        // There is time for several, since one may be lost.
        let ping_after = Span::from_micros(settings.drop_after.as_micros() / 2);
        for (server, peer) in &mut leadership.peers {
            let is_idle = peer.standing != Standing::Joining && peer.owes_nothing();
            if is_idle && now.since(peer.heard) >= ping_after && (is_heartbeat || peer.silent_since.is_some()) {
                // Between rare heartbeats nobody has asked it anything, so its silence counts from the first ping.
                peer.silent_since =
                    if has_rare_heartbeats { peer.silent_since.or(Some(now)) } else { Some(peer.heard) };
                out.send(*server, Message::Ping { epoch });
            }
            if peer.standing == Standing::Entering
                && is_heartbeat
                && let Some(incarnation) = peer.incarnation
            {
                out.report(MemberReport::CaughtUp { epoch, membership, replica: *server, incarnation });
                // The coordinator may know that its disk was lost since; the answer to a probe tells it here.
                silent.push(*server);
                continue;
            }
            peer.told_to_leave = None;
            if peer.waiting_since.is_some_and(|since| now.since(since) >= settings.resend_after) {
                silent.push(*server);
            }
            let gone = peer.silent_since.is_some_and(|since| now.since(since) >= settings.drop_after);
            if gone && matches!(peer.standing, Standing::InSync | Standing::Leaving) {
                if !core::mem::replace(&mut peer.is_silent, true) {
                    out.fact(Fact::Lags { replica: *server });
                }
                out.report(MemberReport::Lags { epoch, replica: *server });
            }
        }
        for server in silent {
            self.probe(now, server, out);
        }
        self.let_in(out);
        self.offer_hand_over(now, out);
    }
}
