//! Writes with an ack level of their own.
//!
//! Such a write is answered as soon as it has its acks, even before earlier writes, unless one of those is to the same
//! file. If it counts another stage than the settings do, the primary asks its replicas to report that stage too.

use super::peer::Peer;
use super::primary::{InFlight, Leadership};
use super::{Message, PrimaryReplica, RecordOut, Settings};
use crate::replication::{AckTerms, AckWhen, Acks, Answer, Note, OperationOptions};
use crate::sim::{ServerId, Span, Time};

impl Settings {
    pub(super) fn check_options(self, options: OperationOptions, servers: usize) -> Result<(), String> {
        if options.write_quorum.is_some() || options.read_quorum.is_some() {
            return Err("primary–replica has no quorums; use acks and ack_when".to_owned());
        }
        let needed = Self { acks: options.acks.unwrap_or(Acks::None), ..self }.replicas_needed();
        let others = servers.saturating_sub(1);
        if needed > others {
            return Err(format!(
                "no write could ever get {needed} acks, because the number of other servers is {others}"
            ));
        }
        Ok(())
    }
}

impl Leadership {
    /// The options of the update in flight at this index.
    pub(super) fn options_at(&self, index: u64) -> OperationOptions {
        if !self.has_options {
            return OperationOptions::default();
        }
        let place = self.in_flight.binary_search_by_key(&index, |one| one.update.position.index);
        place.map_or_default(|place| self.in_flight[place].options)
    }

    /// Adds the stages that replicas must report to a message with updates.
    pub(super) fn with_stages(&self, message: Message) -> Message {
        if self.stages.is_empty() {
            message
        } else {
            Message::WithStages { stages: self.stages.clone(), message: Box::new(message) }
        }
    }
}

impl PrimaryReplica {
    pub(super) fn ack_terms(&self, options: OperationOptions) -> AckTerms {
        options.ack_terms(self.identity.settings.ack_terms())
    }

    /// The stage that the update at this index waits for.
    pub(super) fn stage_at(&self, index: u64) -> AckWhen {
        let own = self.leadership.as_ref().and_then(|leadership| leadership.options_at(index).ack_when);
        own.unwrap_or(self.identity.settings.ack_when)
    }

    /// The last index that has reached this stage at a replica.
    pub(super) fn reached(&self, peer: &Peer, when: AckWhen) -> u64 {
        match when {
            _ if when == self.identity.settings.ack_when => peer.counted_index,
            AckWhen::Applied => peer.noticed[when as usize],
            AckWhen::Received | AckWhen::InMemory | AckWhen::OnDisk => {
                peer.noticed[when as usize].max(peer.matched_index)
            }
        }
    }

    /// Whether this primary may delay writing the update at this index, since nothing waits for it.
    pub(super) fn may_delay(&self, index: u64) -> bool {
        if self.identity.control.write_delay == Span::ZERO {
            return false;
        }
        let terms = self.leadership.as_ref().map(|leadership| self.ack_terms(leadership.options_at(index)));
        terms.is_some_and(|terms| terms.by == Acks::None && terms.when < AckWhen::OnDisk)
    }

    /// The named standbys whose acks count now, or `None` if every replica's do.
    pub(super) fn standbys(&self, leadership: &Leadership, acks: Acks) -> Option<Vec<ServerId>> {
        let Acks::Count(count) = acks else { return None };
        let is_connected =
            |server| leadership.peers.get(&server).is_some_and(|peer| self.awaits(peer.standing) && !peer.is_silent);
        self.identity.control.standbys.chosen(count, is_connected)
    }

    /// Whether this replica reports the stage to its primary.
    pub(super) fn reports(&self, when: AckWhen) -> bool {
        self.identity.settings.ack_when == when || self.asked_stages.contains(&when)
    }

    /// Prepares the primary for a write with these options.
    pub(super) fn expect_options(&mut self, options: OperationOptions) {
        let Some(leadership) = &mut self.leadership else { return };
        leadership.has_options |= !options.is_empty();
        if let Some(stage) = options.ack_when
            && stage != AckWhen::OnDisk
            && options.acks != Some(Acks::None)
            && !leadership.stages.contains(&stage)
        {
            leadership.stages.push(stage);
        }
    }

    /// Answers the writes that have their acks while an earlier one still waits.
    pub(super) fn answer_out_of_order(&mut self, out: &mut RecordOut) {
        let mut place = 1;
        while let Some(leadership) = self.leadership.as_ref().filter(|leadership| leadership.has_options) {
            let Some(InFlight { update, options, .. }) = leadership.in_flight.get(place) else { return };
            let is_blocked = || {
                !self.identity.control.visible_before_ack
                    && leadership.in_flight.iter().take(place).any(|one| one.update.file == update.file)
            };
            match self.acks_if_enough(leadership, update.position.index, *options) {
                Some(acks) if !is_blocked() => {
                    out.note(Note::Answered { update: (**update).clone(), acks });
                    self.finish(place, Answer::Done { version: update.version }, out);
                }
                _ => place += 1,
            }
        }
    }

    /// Probes the replicas whose report that they have applied a write may have been lost.
    pub(super) fn ask_what_is_applied(&mut self, now: Time, out: &mut RecordOut) {
        let Some(leadership) = self.leadership.as_ref().filter(|leadership| leadership.has_options) else { return };
        let is_overdue = |one: &&InFlight| {
            one.options.ack_when == Some(AckWhen::Applied)
                && now.since(one.logged) >= self.identity.settings.resend_after
        };
        let overdue = leadership.in_flight.iter().chain(&leadership.repeated).filter(is_overdue);
        let Some(index) = overdue.map(|one| one.update.position.index).max() else { return };
        let is_short = |peer: &Peer| peer.owes_nothing() && self.reached(peer, AckWhen::Applied) < index;
        let short: Vec<ServerId> =
            leadership.peers.iter().filter(|(_, peer)| is_short(peer)).map(|(server, _)| *server).collect();
        for server in short {
            self.probe(now, server, out);
        }
    }
}
