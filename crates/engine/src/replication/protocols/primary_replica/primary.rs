//! The primary role: taking over, logging client writes as the window allows, and tracking the peers.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use super::peer::{Peer, Standing};
use super::{Fact, PrimaryReplica, RecordOut};
use crate::replication::hand_over::HandOver;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{
    AckWhen, Answer, Appointment, AskedChange, ChangeQueue, Identity, MemberReport, Membership, Note, OperationOptions,
    Position, Update, WriteId,
};
use crate::sim::{NodeId, ServerId, Time};

/// An update in the log that is not yet acknowledged to its client.
#[derive(Clone, Debug)]
pub(super) struct InFlight {
    pub(super) client: NodeId,
    pub(super) update: Arc<Update>,
    pub(super) logged: Time,
    pub(super) options: OperationOptions,
}

/// The state that only the primary keeps.
#[derive(Clone, Debug)]
pub(super) struct Leadership {
    pub(super) peers: BTreeMap<ServerId, Peer>,
    pub(super) in_flight: VecDeque<InFlight>,
    /// Requests that wait for room in the window.
    pub(super) queue: ChangeQueue,
    /// Retries of logged updates that are not in flight. They wait for the same acks as the original.
    pub(super) repeated: Vec<InFlight>,
    /// The end of the log when this server became primary. Updates up to here may never have been acknowledged.
    pub(super) inherited_index: u64,
    /// Whether it replicates asynchronously until a replica has caught up.
    pub(super) is_async: bool,
    /// The membership under which it reported that the departed servers may be forgotten.
    pub(super) reported_departed: Option<u64>,
    pub(super) hand_over: HandOver,
    /// Whether any write has had an ack level of its own.
    pub(super) has_options: bool,
    /// The options of the queued requests that have some.
    queued_options: BTreeMap<WriteId, OperationOptions>,
    /// The stages that such writes have waited for.
    pub(super) stages: Vec<AckWhen>,
    /// The highest index whose client has been answered.
    pub(super) answered_index: u64,
    /// Whether it takes no requests, because the coordinator is silent.
    pub(super) is_suspended: bool,
}

impl PrimaryReplica {
    pub(super) fn on_membership(&mut self, now: Time, membership: Arc<Membership>, out: &mut RecordOut) {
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
            // The membership may replace the primary without raising the epoch.
            self.step_down(self.epoch, out);
            return;
        }
        if self.leadership.is_none() {
            out.note(Note::BecamePrimary(self.epoch));
            self.become_primary();
            self.confirmed_at = self.confirmed_at.max(now);
        }
        if let Some(leadership) = &mut self.leadership {
            leadership.hand_over.on_membership(now, &self.membership);
        }
        self.update_peers(now, out);
        self.advance(now, out);
    }

    /// The total size of the queued requests.
    #[must_use]
    pub fn queued_bytes(&self) -> u64 {
        self.leadership.as_ref().map_or(0, |leadership| leadership.queue.size_bytes())
    }

    pub(super) fn become_primary(&mut self) {
        self.visible = self.store.files().clone();
        self.unapplied.clear();
        self.leadership = Some(Leadership {
            peers: BTreeMap::new(),
            in_flight: VecDeque::new(),
            queue: ChangeQueue::default(),
            repeated: Vec::new(),
            inherited_index: self.store.last().index,
            is_async: false,
            reported_departed: None,
            hand_over: HandOver::default(),
            has_options: false,
            queued_options: BTreeMap::new(),
            stages: Vec::new(),
            answered_index: 0,
            is_suspended: false,
        });
    }

    /// Handles a client write. It is logged at most once, as soon as the window allows.
    pub(super) fn on_change(&mut self, now: Time, asked: AskedChange, options: OperationOptions, out: &mut RecordOut) {
        self.expect_options(options);
        let file = asked.file;
        let client = asked.client;
        let write = asked.write;
        let operation = write.operation;
        let Some(leadership) = &mut self.leadership else { return };
        if leadership.queue.asks_again(client, write) {
            out.note(Note::Repeated { file, operation });
            return;
        }
        if let Some(update) = self.store.find(write)
            && !broken(Mutation::RepeatTwice)
        {
            out.note(Note::Repeated { file, operation });
            if broken(Mutation::AnswerRepeatedEarly) {
                let answer = Answer::Done { version: update.version };
                out.answer(client, operation, answer);
                return;
            }
            let waiting = leadership.in_flight.iter_mut().chain(&mut leadership.repeated);
            if let Some(waiting) = { waiting }.find(|waiting| waiting.update.write == write) {
                waiting.client = client;
            } else {
                leadership.repeated.push(InFlight { client, update: Arc::clone(update), logged: now, options });
                self.advance(now, out);
            }
            return;
        }
        if let Some(version) = self.store.remembered(write) {
            out.note(Note::Repeated { file, operation });
            // An update that has left the log may still lack acks, if its client got an unknown outcome. It may also
            // have become corrupt before any replica had it.
            let base_index = self.store.base_index();
            let is_corrupt = self.store.files().get(&file).is_some_and(|copy| copy.write == write && !copy.is_sound());
            if is_corrupt && self.identity.control.checksums {
                return;
            }
            let has_acks = self
                .leadership
                .as_ref()
                .and_then(|leadership| self.acks_for_retry(leadership, base_index, options))
                .is_some();
            if has_acks || broken(Mutation::AnswerRememberedEarly) {
                out.answer(client, operation, Answer::Done { version });
            }
            return;
        }
        if leadership.hand_over.is_under_way(now, self.timing) {
            out.answer(client, operation, Answer::NotPrimary);
            return;
        }
        if !self.has_in_sync(self.ack_terms(options).in_sync_min) {
            out.answer(client, operation, Answer::TooFewInSync);
            return;
        }
        if let Some(leadership) = &mut self.leadership {
            leadership.queue.push(asked);
            leadership.queued_options.extend((!options.is_empty()).then_some((write, options)));
        }
        self.advance(now, out);
        let window = self.identity.settings.window;
        if let Some(waiting) = self.waiting().filter(|waiting| !waiting.queued.is_empty()) {
            let acks = waiting.acks;
            let acks_needed = waiting.acks_needed;
            out.fact(Fact::UpdateWaits { file, acks, acks_needed, window });
        }
    }

    /// Brings the primary's peers in line with the membership.
    pub(super) fn update_peers(&mut self, now: Time, out: &mut RecordOut) {
        let me = self.identity.server;
        let membership = Arc::clone(&self.membership);
        let Some(leadership) = &mut self.leadership else { return };
        let is_member = |server: &ServerId| membership.in_sync.contains(server) || membership.joining.contains(server);
        leadership.peers.retain(|server, _| is_member(server));
        let mut to_probe = Vec::new();
        for server in membership.in_sync.union(&membership.joining).filter(|server| **server != me) {
            let standing = match (membership.in_sync.contains(server), membership.leaving.contains(server)) {
                (true, true) => Standing::Leaving,
                (true, false) => Standing::InSync,
                (false, _) => Standing::Joining,
            };
            match leadership.peers.get_mut(server) {
                Some(peer) if standing != Standing::Joining => peer.standing = standing,
                // An entering server keeps its standing: the coordinator decided before it learned of the catch-up.
                Some(peer) if matches!(peer.standing, Standing::Joining | Standing::Entering) => {}
                // New, or dropped from the in-sync set. It may have a different disk, so start from scratch.
                _ => {
                    leadership.peers.insert(*server, Peer::new(now, standing, membership.number));
                    to_probe.push(*server);
                }
            }
        }
        for server in to_probe {
            self.probe(now, server, out);
        }
    }

    /// Makes all possible progress: answers clients, admits servers, logs queued requests, and sends what the windows
    /// allow.
    pub(super) fn advance(&mut self, now: Time, out: &mut RecordOut) {
        loop {
            self.answer_acknowledged(out);
            self.report_membership_progress(out);
            self.end_async(out);
            if !self.log_next(now, out) {
                break;
            }
        }
        self.stream(now, out);
        self.offer_hand_over(now, out);
    }

    /// A primary that is being removed is ready once its clients have their answers and its replicas have its whole
    /// log.
    pub(super) fn offer_hand_over(&mut self, now: Time, out: &mut RecordOut) {
        let Some(leadership) = self.leadership.as_mut().filter(|one| one.hand_over.is_under_way(now, self.timing))
        else {
            return;
        };
        let last_index = self.store.last().index;
        let lags = |peer: &Peer| peer.standing.counts() && !peer.is_silent && peer.matched_index < last_index;
        let is_idle = leadership.in_flight.is_empty() && leadership.repeated.is_empty() && leadership.queue.is_empty();
        if is_idle
            && !leadership.peers.values().any(lags)
            && let Some(report) = leadership.hand_over.ready(&self.membership)
        {
            out.report(report);
        }
    }

    /// Logs the next queued request if the window allows. Returns whether it did.
    pub(super) fn log_next(&mut self, now: Time, out: &mut RecordOut) -> bool {
        let window = self.identity.settings.window.max(1);
        let Some(leadership) = &mut self.leadership else { return false };
        if leadership.in_flight.len() >= window && !leadership.queue.is_empty() && !broken(Mutation::IgnoreWindow) {
            return false;
        }
        let Some(AskedChange { client, write, file, change }) = leadership.queue.pop() else { return false };
        let options = leadership.queued_options.remove(&write).unwrap_or_default();
        if self.refuse_edit_if_corrupt((client, write.operation), file, &change, out) {
            return true;
        }
        let Some(leadership) = &mut self.leadership else { return false };
        let position = Position { epoch: self.epoch, index: self.store.last().index + 1 };
        let update = Arc::new(Update::new(self.store.files().get(&file), position, file, change, write));
        leadership.in_flight.push_back(InFlight { client, update: Arc::clone(&update), logged: now, options });
        if self.identity.control.visible_before_ack {
            self.visible.insert(file, update.copy());
        }
        out.note(Note::Logged((*update).clone()));
        self.log(&update, None, out);
        true
    }
}
