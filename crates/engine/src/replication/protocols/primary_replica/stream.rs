//! How the primary sends updates to its peers and tracks their progress.

use core::ops::Bound;

use super::peer::{Flow, Peer, Standing};
use super::timeouts::Trigger;
use super::{Deferred, Fact, Message, PrimaryReplica, RecordOut};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{AckWhen, Incarnation, MemberReport, Note, Position};
use crate::sim::{ServerId, Span, Time};

impl PrimaryReplica {
    /// Asks a server whether its log matches the end of the primary's.
    pub(super) fn probe(&mut self, now: Time, server: ServerId, out: &mut RecordOut) {
        let end = self.store.last();
        let last = self.store.position(self.sendable_index()).unwrap_or(end);
        let epoch = self.epoch;
        let membership = self.membership.number;
        if let Some(peer) = self.peer(server) {
            peer.flow = Flow::Probing;
            peer.next_index = last.index + 1;
            peer.waiting_since = Some(now);
            peer.silent_since.get_or_insert(now);
            let updates = Vec::new();
            let end_index = end.index;
            self.send_append(server, Message::Append { epoch, previous: last, updates, end_index, membership }, out);
        }
    }

    /// The last index that may be sent to replicas.
    fn sendable_index(&self) -> u64 {
        if self.identity.control.send_after_sync { self.synced_index } else { self.store.last().index }
    }

    fn send_append(&self, server: ServerId, append: Message, out: &mut RecordOut) {
        if let Some(leadership) = &self.leadership {
            out.send(server, leadership.with_stages(append));
        }
    }

    pub(super) fn peer(&mut self, server: ServerId) -> Option<&mut Peer> {
        self.leadership.as_mut()?.peers.get_mut(&server)
    }

    /// Sends the updates after `previous_index`, up to and including `to_index`.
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
        debug_assert_eq!(updates.len() as u64, to_index - previous_index, "the updates are contiguous");
        let epoch = self.epoch;
        let end_index = self.store.last().index;
        let membership = self.membership.number;
        if let Some(peer) = self.peer(server) {
            peer.flow = Flow::Streaming;
            peer.next_index = to_index + 1;
            peer.waiting_since.get_or_insert(now);
            peer.silent_since.get_or_insert(now);
            self.send_append(server, Message::Append { epoch, previous, updates, end_index, membership }, out);
        }
    }

    pub(super) fn send_full_copy(&mut self, now: Time, server: ServerId, out: &mut RecordOut) {
        let held_up_by = self.held_up_by(server, out);
        if let Some(peer) = self.peer(server) {
            let is_new = held_up_by != core::mem::replace(&mut peer.held_up_by, held_up_by);
            if let Some(file) = held_up_by {
                // It will be probed again, and by then the file may be repaired or rewritten.
                peer.flow = Flow::Probing;
                peer.waiting_since = Some(now);
                if is_new {
                    out.fact(Fact::FullCopyHeldUp { replica: server, file });
                }
                return;
            }
        }
        let snapshot = self.store.snapshot();
        let epoch = self.epoch;
        let membership = self.membership.number;
        if let Some(peer) = self.peer(server) {
            peer.flow = Flow::Copying;
            peer.next_index = snapshot.position.index + 1;
            peer.waiting_since = Some(now);
            out.note(Note::FullCopySent { replica: server });
            let copy = Message::FullCopy { epoch, snapshot, membership };
            if self.identity.control.send_after_sync {
                self.after_sync(Deferred::Send(server, Box::new(copy)), out);
            } else {
                out.send(server, copy);
            }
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
        let last_index = self.sendable_index();
        let settings = self.identity.settings;
        let Some(peer) = self.peer(from) else { return };
        if !peer.accept_incarnation(incarnation) {
            return;
        }
        peer.heard = now;
        let is_new = index > peer.matched_index;
        peer.matched_index = index.max(peer.matched_index);
        peer.lacks_good_copy.clear();
        peer.is_silent = false;
        if settings.ack_when <= AckWhen::OnDisk {
            peer.counted_index = peer.counted_index.max(index);
        }
        if peer.flow == Flow::Copying && index + 1 < peer.next_index {
            // This ack predates the full copy, whose own ack is still outstanding.
            return;
        }
        peer.next_index = if peer.flow == Flow::Streaming { peer.next_index.max(index + 1) } else { index + 1 };
        peer.flow = Flow::Streaming;
        let is_waiting = peer.matched_index + 1 < peer.next_index;
        // The notice that it is applied may be lost too.
        let is_unnoticed = peer.counted_index < peer.matched_index;
        peer.waiting_since = (is_waiting || is_unnoticed).then_some(now);
        peer.silent_since = is_waiting.then_some(now);
        let standing = peer.standing;
        let joins = peer.standing == Standing::Joining;
        let behind = last_index.saturating_sub(peer.matched_index);
        let counts = self.awaits(standing) && self.stage_at(index) == AckWhen::OnDisk;
        if is_new
            && counts
            && let Some(leadership) = self.leadership.as_ref()
        {
            let (acks, acks_needed) = self.acks(leadership, index);
            out.note(Note::Acknowledged { by: from, index, acks, acks_needed });
        }
        if joins && behind > 0 && !is_waiting {
            // A joining server gets all missing updates at once.
            self.send_updates(now, from, index, last_index, out);
        }
        self.advance(now, out);
    }

    /// An update has reached the stage at a replica that the policy counts.
    pub(super) fn on_noticed(
        &mut self,
        now: Time,
        from: ServerId,
        index: u64,
        when: AckWhen,
        incarnation: Incarnation,
        out: &mut RecordOut,
    ) {
        let is_usual = when == self.identity.settings.ack_when;
        if !is_usual && !self.leadership.as_ref().is_some_and(|leadership| leadership.stages.contains(&when)) {
            return;
        }
        let Some(peer) = self.peer(from) else { return };
        if !peer.accept_incarnation(incarnation) {
            return;
        }
        peer.heard = now;
        let reached = if is_usual { &mut peer.counted_index } else { &mut peer.noticed[when as usize] };
        let is_new = index > *reached;
        *reached = index.max(*reached);
        let has_all = peer.counted_index >= peer.matched_index && peer.matched_index + 1 >= peer.next_index;
        if is_usual && has_all && peer.flow == Flow::Streaming {
            peer.waiting_since = None;
        }
        let standing = peer.standing;
        let counts = self.awaits(standing) && self.stage_at(index) == when;
        if is_new
            && counts
            && let Some(leadership) = self.leadership.as_ref()
        {
            let (acks, acks_needed) = self.acks(leadership, index);
            out.note(Note::Acknowledged { by: from, index, acks, acks_needed });
        }
        self.advance(now, out);
    }

    pub(super) fn on_mismatch(&mut self, now: Time, from: ServerId, agreeing: Option<Position>, out: &mut RecordOut) {
        let last_index = self.sendable_index();
        let counts_disk_acks = self.identity.settings.ack_when >= AckWhen::OnDisk;
        let resend_after = self.identity.settings.resend_after;
        if let Some(peer) = self.peer(from) {
            peer.heard = now;
            let is_recent = peer.waiting_since.is_some_and(|since| now.since(since) < resend_after);
            if peer.flow == Flow::Copying && is_recent {
                // A full copy is already in flight. Sending one for each duplicate or late reply would cause a message
                // storm.
                return;
            }
            // If it had acknowledged anything, it has since lost its disk.
            peer.matched_index = 0;
            peer.noticed[AckWhen::Applied as usize] = 0;
            if counts_disk_acks {
                peer.counted_index = 0;
            }
            // An entering server still counts, since the coordinator may have admitted it by now.
        }
        let index = agreeing.and_then(|place| self.store.last_index_agreeing(place.epoch, place.index));
        match index {
            Some(index) => {
                let last_index = last_index.max(index);
                let count = last_index - index;
                out.fact(Fact::CatchesUp { replica: from, from_index: index + 1, count });
                self.send_updates(now, from, index, last_index, out);
            }
            None => self.send_full_copy(now, from, out),
        }
    }

    /// A pong ends a server's silence only if it owes no acks. Otherwise it stays silent until it acknowledges.
    pub(super) fn on_pong(&mut self, now: Time, from: ServerId, incarnation: Incarnation, out: &mut RecordOut) {
        let Some(peer) = self.peer(from) else { return };
        let before = peer.incarnation;
        if !peer.accept_incarnation(incarnation) {
            return;
        }
        peer.heard = now;
        if before != Some(incarnation) {
            // It has lost its memory, and perhaps its disk.
            self.probe(now, from, out);
        } else if peer.owes_nothing() {
            peer.silent_since = None;
            let is_back = core::mem::replace(&mut peer.is_silent, false);
            // Only a returning server can unblock anything. Pongs are most of the work in a large idle cluster.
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

    /// The first server from `from` on that may be sent an update, and that update's index. This runs for every ack and
    /// usually finds none.
    fn next_to_send(&self, from: Bound<ServerId>) -> Option<(ServerId, u64)> {
        let window = self.identity.settings.window.max(1) as u64;
        let last_index = self.sendable_index();
        let may_get = |peer: &Peer| {
            let unacknowledged = (peer.next_index - 1).saturating_sub(peer.matched_index);
            peer.flow == Flow::Streaming && peer.next_index <= last_index && unacknowledged < window
        };
        let mut peers = self.leadership.as_ref()?.peers.range((from, Bound::Unbounded));
        peers.find(|(_, peer)| may_get(peer)).map(|(server, peer)| (*server, peer.next_index))
    }

    /// Starts counting the acks of servers that have caught up, and reports to the coordinator which servers have
    /// caught up or may leave.
    pub(super) fn report_membership_progress(&mut self, out: &mut RecordOut) {
        let last_index = self.store.last().index;
        let epoch = self.epoch;
        let settings = self.identity.settings;
        let synced_index = self.synced_index;
        let membership = self.membership.number;
        let Some(leadership) = &self.leadership else { return };
        let oldest = leadership.in_flight.front().map(|in_flight| in_flight.update.position.index);
        let acknowledged_index = oldest.map_or(last_index, |index| leadership.answered_index.max(index - 1));
        let have_all = || {
            let counting = leadership.peers.values().filter(|peer| peer.standing.counts()).count();
            let has_everything = |peer: &&Peer| peer.standing.counts() && peer.matched_index >= acknowledged_index;
            self.counted_peers(leadership).filter(has_everything).count() >= settings.acks.needed(counting)
        };
        let has_leavers = !self.membership.leaving.is_empty() || !self.membership.departed.is_empty();
        // A leaving server may hold the last good copy of a file that is corrupt here.
        let safe_without = has_leavers && have_all() && synced_index >= acknowledged_index && self.is_intact();
        let Some(leadership) = &mut self.leadership else { return };
        let limit = self.identity.control.sync_replicas;
        let peers = &leadership.peers;
        let taken = if limit < peers.len() { peers.values().filter(|peer| peer.standing.counts()).count() } else { 0 };
        let mut places = limit.saturating_sub(taken);
        for (server, peer) in &mut leadership.peers {
            if let (Standing::Joining, Flow::Streaming, Some(incarnation)) =
                (peer.standing, peer.flow, peer.incarnation)
                && (peer.matched_index >= acknowledged_index || broken(Mutation::LetInEarly))
                && places > 0
                && !peer.is_disconnected
            {
                places -= 1;
                peer.standing = Standing::Entering;
                out.fact(Fact::CaughtUp { replica: *server });
                out.report(MemberReport::CaughtUp { epoch, membership, replica: *server, incarnation });
            }
            if peer.standing == Standing::Leaving && safe_without && peer.reported_may_leave != Some(membership) {
                peer.reported_may_leave = Some(membership);
                out.report(MemberReport::MayLeave { epoch, membership, replica: *server });
            }
        }
        if safe_without && leadership.reported_departed != Some(membership) {
            leadership.reported_departed = Some(membership);
            for replica in self.membership.departed.iter().copied() {
                out.report(MemberReport::MayLeave { epoch, membership, replica });
            }
        }
    }

    /// Retries unanswered messages, and reports in-sync servers that have been silent or behind for too long.
    pub(super) fn watch_peers(&mut self, now: Time, trigger: Trigger, out: &mut RecordOut) {
        let is_heartbeat = trigger == Trigger::Heartbeat;
        let has_rare_heartbeats = self.timeout_interval().is_some();
        let drops_lagging = self.identity.control.drop_lagging;
        let last_index = self.sendable_index();
        let settings = self.identity.settings;
        let epoch = self.epoch;
        let membership = self.membership.number;
        if self.leadership.is_some() && !self.membership.leaving.is_empty() {
            self.repair_all_copies(out);
        }
        let Some(leadership) = &mut self.leadership else { return };
        // The reports of which servers may leave may have been lost.
        leadership.reported_departed = None;
        leadership.hand_over.on_tick();
        let mut silent = Vec::new();
        // Start early enough for several pings, since one may be lost.
        let ping_after = Span::from_micros(settings.drop_after.as_micros() / 2);
        for (server, peer) in &mut leadership.peers {
            let is_idle = peer.standing != Standing::Joining && peer.owes_nothing();
            if is_idle && now.since(peer.heard) >= ping_after && (is_heartbeat || peer.silent_since.is_some()) {
                // With rare heartbeats it may not have been asked for a long time, so its silence counts from the first
                // ping.
                peer.silent_since =
                    if has_rare_heartbeats { peer.silent_since.or(Some(now)) } else { Some(peer.heard) };
                out.send(*server, Message::Ping { epoch });
            }
            if peer.standing == Standing::Entering
                && is_heartbeat
                && let Some(incarnation) = peer.incarnation
            {
                out.report(MemberReport::CaughtUp { epoch, membership, replica: *server, incarnation });
                // The coordinator may know that it has since lost its disk. The reply to a probe reveals that here.
                silent.push(*server);
                continue;
            }
            peer.reported_may_leave = None;
            if peer.waiting_since.is_some_and(|since| now.since(since) >= settings.resend_after) {
                silent.push(*server);
            }
            let gone =
                peer.is_disconnected || peer.silent_since.is_some_and(|since| now.since(since) >= settings.drop_after);
            let lags = drops_lagging && peer.measure_lag(now, last_index) >= settings.drop_after;
            if (gone || lags) && matches!(peer.standing, Standing::InSync | Standing::Leaving) {
                if !core::mem::replace(&mut peer.is_silent, true) {
                    out.fact(Fact::Lags { replica: *server });
                }
                out.report(MemberReport::Lags { epoch, replica: *server });
            }
        }
        for server in silent {
            self.probe(now, server, out);
        }
        self.report_membership_progress(out);
        self.offer_hand_over(now, out);
    }
}
