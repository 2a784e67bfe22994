//! Acknowledgements at the primary: it counts them as the policy requires, and answers writers and readers.
//!
//! The primary keeps two numbers per replica: `matched_index`, up to which the logs agree on disk, and `counted_index`,
//! up to which the policy counts acks. Only the first drives log agreement, so a weak ack can lose data but never mixes
//! up logs. When acks don't come, `when_short` decides: wait, report an unknown outcome, or continue asynchronously.
//!
//! The primary pings a replica that owes no ack and has been silent for half of `drop_after`. After `drop_after` it
//! reports the replica, and stops counting it for `min_in_sync`.

use super::peer::{Peer, Standing};
use super::primary::{InFlight, Leadership};
use super::{PrimaryReplica, RecordOut, WhenShort};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{AckWhen, Acks, Answer, Note, OperationOptions, Waiting};
use crate::sim::{ServerId, Time};

impl Leadership {
    /// Resets the counted acks after `ack_when` has changed. An update on disk has also been received and is in memory,
    /// but whether it is applied must be asked.
    pub(super) fn reset_counted_acks(&mut self, ack_when: AckWhen) {
        for peer in self.peers.values_mut() {
            peer.counted_index = if ack_when == AckWhen::Applied { 0 } else { peer.matched_index };
        }
    }
}

impl PrimaryReplica {
    /// Applies an operator's policy change at the primary.
    pub(super) fn act_on_policy(&mut self, now: Time, out: &mut RecordOut) {
        let settings = self.identity.settings;
        let Some(leadership) = &mut self.leadership else { return };
        if leadership.is_async && !matches!(settings.when_short, WhenShort::GoAsync { .. }) {
            leadership.is_async = false;
        }
        let is_short = |peer: &Peer| settings.ack_when == AckWhen::Applied && peer.counted_index < peer.matched_index;
        let short: Vec<ServerId> =
            leadership.peers.iter().filter(|(_, peer)| is_short(peer)).map(|(server, _)| *server).collect();
        for server in short {
            self.probe(now, server, out);
        }
        self.watch_clients(now, out);
        self.advance(now, out);
    }

    /// Describes the oldest update that waits for acknowledgements at this primary.
    #[must_use]
    pub fn waiting(&self) -> Option<Waiting> {
        let leadership = self.leadership.as_ref()?;
        let InFlight { update: oldest, options, .. } = leadership.in_flight.front()?;
        let when = self.ack_terms(*options).when;
        let index = oldest.position.index;
        let (acks, acks_needed) = self.acks(leadership, index);
        let missing =
            self.awaited(leadership).filter(|(_, peer)| self.reached(peer, when) < index).map(|(server, _)| *server);
        let standbys = self.standbys(leadership, self.ack_terms(*options).by);
        let missing = missing.filter(|server| standbys.as_ref().is_none_or(|named| named.contains(server))).collect();
        let queued = leadership.queue.files();
        Some(Waiting {
            queued,
            file: oldest.file,
            version: oldest.version,
            acks,
            acks_needed,
            missing,
            window: self.identity.settings.window,
        })
    }

    pub(super) fn acks(&self, leadership: &Leadership, index: u64) -> (usize, usize) {
        self.acks_under(leadership, index, leadership.options_at(index))
    }

    /// How many acks an update has, and how many it needs.
    fn acks_under(&self, leadership: &Leadership, index: u64, options: OperationOptions) -> (usize, usize) {
        let terms = self.ack_terms(options);
        // A single pass, because this runs for every ack.
        let mut acks = 0;
        let mut awaited = 0;
        let standbys = self.standbys(leadership, terms.by);
        let is_named = |server: &ServerId| standbys.as_ref().is_none_or(|named| named.contains(server));
        for (server, peer) in self.awaited(leadership).filter(|(server, _)| is_named(server)) {
            awaited += 1;
            acks += usize::from(self.reached(peer, terms.when) >= index && self.counts_acks_of(*server, peer));
        }
        let needed = terms.by.needed(awaited);
        (acks, if leadership.is_async { 0 } else { needed })
    }

    /// Whether a server's acks are awaited. If any in-sync server may be promoted, a leaving one is awaited until it
    /// has left.
    pub(super) fn awaits(&self, standing: Standing) -> bool {
        let may_be_promoted = self.identity.settings.acks == Acks::All && standing == Standing::Leaving;
        standing.counts() || (may_be_promoted && !broken(Mutation::ForgetLeaving))
    }

    fn awaited<'a>(&'a self, leadership: &'a Leadership) -> impl Iterator<Item = (&'a ServerId, &'a Peer)> {
        leadership.peers.iter().filter(|(_, peer)| self.awaits(peer.standing))
    }

    /// The peers whose acks count. An in-sync server's acks count only from the disk that the coordinator knows, since
    /// a new disk has no record of promises to another primary. With a fixed number of acks only in-sync servers count,
    /// since a failover considers no others.
    pub(super) fn counted_peers<'a>(&'a self, leadership: &'a Leadership) -> impl Iterator<Item = &'a Peer> {
        self.awaited(leadership).filter(|(server, peer)| self.counts_acks_of(**server, peer)).map(|(_, peer)| peer)
    }

    fn counts_acks_of(&self, server: ServerId, peer: &Peer) -> bool {
        let is_fixed = matches!(self.identity.settings.acks, Acks::Count(_));
        match peer.standing {
            Standing::InSync => self.has_same_disk(server, peer),
            Standing::Leaving => !is_fixed && self.has_same_disk(server, peer),
            _ => !is_fixed,
        }
    }

    fn has_same_disk(&self, server: ServerId, peer: &Peer) -> bool {
        let named = self.membership.incarnation_of(server);
        peer.incarnation.is_none_or(|incarnation| incarnation.disk == named.disk) || broken(Mutation::CountNewDisk)
    }

    /// Whether this primary may serve reads: its lease is valid, and the updates it inherited are on enough servers.
    #[must_use]
    pub fn may_answer_reads(&self, now: Time) -> bool {
        let Some(leadership) = &self.leadership else { return false };
        let settings = &self.identity.settings;
        let has_lease = self.identity.control.read_lease.is_none() || now < self.lease_until;
        let is_settled = match settings.acks {
            Acks::Count(count) => {
                let has_it = |peer: &Peer| peer.matched_index >= leadership.inherited_index;
                // If too few servers remain for the acks, it is enough that every possible next primary has them. That
                // includes a leaving server, which can't leave until the acks arrive.
                leadership.inherited_index == 0
                    || self.counted_peers(leadership).filter(|peer| has_it(peer)).count() >= count
                    || self.all_in_sync_have(leadership, leadership.inherited_index)
            }
            Acks::None | Acks::All => true,
        };
        has_lease && !leadership.is_suspended && (is_settled || self.identity.control.serve_unconfirmed)
    }

    /// Whether every possible next primary has the log up to `index`.
    fn all_in_sync_have(&self, leadership: &Leadership, index: u64) -> bool {
        let mut in_sync = leadership.peers.iter().filter(|(server, _)| self.membership.in_sync.contains(server));
        in_sync.all(|(server, peer)| peer.matched_index >= index && self.has_same_disk(*server, peer))
    }

    /// Whether the oldest update waits for more servers to be in sync.
    pub(super) fn lacks_in_sync(&self) -> bool {
        let oldest = self.leadership.as_ref().and_then(|leadership| leadership.in_flight.front());
        oldest.is_some_and(|oldest| !self.has_in_sync(self.ack_terms(oldest.options).in_sync_min))
    }

    pub(super) fn has_in_sync(&self, least: usize) -> bool {
        let Some(leadership) = &self.leadership else { return false };
        if least <= 1 {
            return true;
        }
        // The coordinator may still list a silent server as in sync, and with a fixed number of acks it always does.
        let counting = leadership.peers.values().filter(|peer| peer.standing.counts() && !peer.is_silent).count();
        1 + counting >= least || (1 + leadership.peers.len() >= least && broken(Mutation::CountJoining))
    }

    pub(super) fn answer_acknowledged(&mut self, out: &mut RecordOut) {
        self.answer_repeated(out);
        while let Some(leadership) = &self.leadership {
            let Some(oldest) = leadership.in_flight.front() else { return };
            let index = oldest.update.position.index;
            let Some(acks) = self.acks_if_enough(leadership, index, oldest.options) else {
                return self.answer_out_of_order(out);
            };
            let answer = Answer::Done { version: oldest.update.version };
            out.note(Note::Answered { update: (*oldest.update).clone(), acks });
            self.finish(0, answer, out);
        }
    }

    /// The number of acks for an update, if that satisfies the policy.
    pub(super) fn acks_if_enough(
        &self,
        leadership: &Leadership,
        index: u64,
        options: OperationOptions,
    ) -> Option<usize> {
        let terms = self.ack_terms(options);
        let (acks, acks_needed) = self.acks_under(leadership, index, options);
        let own_is_enough = terms.when < AckWhen::OnDisk || self.synced_index >= index;
        let is_enough = acks >= acks_needed || broken(Mutation::AnswerWithoutAcks);
        (is_enough && own_is_enough && self.has_in_sync(terms.in_sync_min)).then_some(acks)
    }

    /// The same for a retried update, which may be from an earlier epoch.
    ///
    /// A fixed number of copies doesn't protect such an update if the primary of an epoch in between has logged another
    /// one in its place, because that log would win the next election (figure 8 of the Raft paper). So the copies must
    /// reach into this epoch or the one before it, unless every possible next primary has one.
    pub(super) fn acks_for_retry(
        &self,
        leadership: &Leadership,
        index: u64,
        options: OperationOptions,
    ) -> Option<usize> {
        let acks = self.acks_if_enough(leadership, index, options)?;
        let is_fixed = matches!(self.identity.settings.acks, Acks::Count(1..));
        if !is_fixed || leadership.is_async || self.identity.control.may_appoint_stale() {
            return Some(acks);
        }
        let is_recent = |index: &u64| self.store.position(*index).is_some_and(|at| at.epoch.next() >= self.epoch);
        let recent = (index..=self.store.last().index).find(is_recent);
        let wins_elections = recent.is_some_and(|recent| self.acks_if_enough(leadership, recent, options).is_some());
        let is_safe = wins_elections || self.all_in_sync_have(leadership, index);
        (is_safe || broken(Mutation::AnswerReplaceableRetry)).then_some(acks)
    }

    /// Answers retries of logged updates once they have enough acks. Being in the log does not mean being acknowledged.
    pub(super) fn answer_repeated(&mut self, out: &mut RecordOut) {
        if self.leadership.as_ref().is_none_or(|leadership| leadership.repeated.is_empty()) {
            return;
        }
        let Some(repeated) = self.leadership.as_mut().map(|leadership| core::mem::take(&mut leadership.repeated))
        else {
            return;
        };
        for waiting in repeated {
            let index = waiting.update.position.index;
            let acks =
                self.leadership.as_ref().and_then(|leadership| self.acks_for_retry(leadership, index, waiting.options));
            if let Some(acks) = acks {
                let InFlight { client, update, .. } = waiting;
                let answer = Answer::Done { version: update.version };
                out.note(Note::Answered { update: (*update).clone(), acks });
                out.answer(client, update.write.operation, answer);
            } else if let Some(leadership) = &mut self.leadership {
                leadership.repeated.push(waiting);
            }
        }
    }

    /// Answers the client of the update at this place in the window, and makes the update visible to reads.
    pub(super) fn finish(&mut self, place: usize, answer: Answer, out: &mut RecordOut) {
        let Some(leadership) = &mut self.leadership else { return };
        let Some(InFlight { client, update, .. }) = leadership.in_flight.remove(place) else { return };
        leadership.answered_index = leadership.answered_index.max(update.position.index);
        if !self.identity.control.visible_before_ack {
            self.visible.insert(update.file, update.copy());
        }
        out.answer(client, update.write.operation, answer);
    }

    /// Applies `when_short` when acks are overdue.
    pub(super) fn watch_clients(&mut self, now: Time, out: &mut RecordOut) {
        let when_short = self.identity.settings.when_short;
        let late = |leadership: &Leadership, after| {
            leadership.in_flight.front().is_some_and(|oldest| now.since(oldest.logged) >= after)
        };
        match when_short {
            WhenShort::Wait => {}
            WhenShort::TimeOut { after } => {
                while let Some(oldest) = self.leadership.as_ref().filter(|leadership| late(leadership, after)) {
                    let Some(update) = oldest.in_flight.front().map(|oldest| (*oldest.update).clone()) else { break };
                    if let Some(waiting) = self.waiting() {
                        out.note(Note::GaveUp { operation: update.write.operation, wait: waiting.into() });
                    }
                    out.note(Note::NotConfirmed(update));
                    self.finish(0, Answer::NotConfirmed, out);
                }
                self.advance(now, out);
            }
            WhenShort::GoAsync { after } => {
                if let Some(leadership) =
                    self.leadership.as_mut().filter(|leadership| !leadership.is_async && late(leadership, after))
                {
                    leadership.is_async = true;
                    out.note(Note::WentAsync);
                    self.advance(now, out);
                }
            }
        }
    }

    /// Returns to synchronous replication once enough replicas have caught up.
    pub(super) fn end_async(&mut self, out: &mut RecordOut) {
        let last_index = self.store.last().index;
        let settings = self.identity.settings;
        let Some(leadership) = self.leadership.as_mut().filter(|leadership| leadership.is_async) else { return };
        let counting = leadership.peers.values().filter(|peer| peer.standing.counts());
        let caught_up = counting.clone().filter(|peer| peer.counted_index >= last_index).count();
        let needed = settings.acks.needed(counting.count()).max(1);
        if caught_up >= needed {
            leadership.is_async = false;
            out.note(Note::BackInSync);
        }
    }
}
