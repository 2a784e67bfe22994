//! Client interaction (§8, thesis §6): finding the leader, repeated requests, and linearizable reads.

use core::ops::Range;
use std::sync::Arc;

use super::leadership::{Caller, Leadership, PendingRead, PendingWrite};
use super::log::Seen;
use super::{Fact, Operation, Raft, RaftOut, ReadMode, Round};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{
    Answer, Change, ConsensusLog as _, Inquiry, Note, Observed as _, Request, Update, Wait, WriteId,
};
use crate::sim::{FileId, NodeId, Span, Time};

/// The lease lasts this share of the minimum election timeout, in percent. The rest allows for clock drift.
const LEASE_PERCENT: u64 = 80;
/// A leader without a majority refuses its oldest reads beyond this many.
const PENDING_READS_LIMIT: usize = 4_096;

impl Leadership {
    /// The leader steps down. Its pending writes get no answer, because the next leader may still commit them.
    pub(super) fn refuse_reads(&self, out: &mut RaftOut) {
        for PendingRead { caller: (client, operation), .. } in &self.reads {
            out.answer(*client, *operation, Answer::NotPrimary);
        }
    }
}

impl Raft {
    pub(super) fn on_request(&mut self, now: Time, caller: Caller, request: Request, out: &mut RaftOut) {
        let (client, operation) = caller;
        let is_transferring = self.leadership().map(|leadership| leadership.transfer.is_some());
        match (request, is_transferring) {
            (Request::Read { file, any_server: true }, _) => self.read_applied(caller, file, out),
            (Request::Read { file, .. }, Some(_)) => self.on_read(now, caller, file, out),
            (Request::Change { file, change, write }, Some(false)) => self.on_write(client, file, change, write, out),
            (Request::Change { .. } | Request::Call, Some(_)) => out.answer(client, operation, Answer::NotPrimary),
            (_, None) => {
                out.answer(
                    client,
                    operation,
                    self.leader.map_or(Answer::NotPrimary, |leader| Answer::Redirect { leader }),
                );
            }
        }
    }

    fn on_write(&mut self, client: NodeId, file: FileId, change: Change, write: WriteId, out: &mut RaftOut) {
        let operation = write.operation;
        let seen = if self.settings().deduplicate_requests { self.log.seen(write) } else { Seen::Never };
        if matches!(seen, Seen::InLog(_) | Seen::InSnapshot(_)) {
            out.note(Note::Repeated { file, operation });
        }
        let update = match seen {
            Seen::Unknown => return out.answer(client, operation, Answer::NotConfirmed),
            Seen::InSnapshot(version) => return out.answer(client, operation, Answer::Done { version }),
            Seen::InLog(update) if update.position.index <= self.commit_index => {
                return out.answer(client, operation, Answer::Done { version: update.version });
            }
            Seen::InLog(update) => Arc::clone(update),
            Seen::Never if self.refuse_edit_if_corrupt((client, operation), file, &change, out) => return,
            Seen::Never => {
                let update = Update::new(self.log.files().get(&file), self.next_position(), file, change, write);
                out.note(Note::Logged(update.clone()));
                let update = Arc::new(update);
                self.propose(Operation::Update(Arc::clone(&update)), out);
                update
            }
        };
        if let Some(Leadership { writes, .. }) = self.leadership_mut() {
            let place = writes.partition_point(|pending| pending.update.position < update.position);
            if writes.get(place).is_none_or(|pending| pending.update.position != update.position) {
                writes.insert(place, PendingWrite { client, update });
            }
        }
    }

    pub(super) fn answer_writes(&mut self, out: &mut RaftOut) {
        let commit_index = self.commit_index;
        let Some(Leadership { writes, .. }) = self.leadership_mut() else { return };
        let count = writes.partition_point(|pending| pending.update.position.index <= commit_index);
        for PendingWrite { client, update } in writes.drain(..count).collect::<Vec<_>>() {
            out.note(Note::Answered { update: (*update).clone(), acks: self.acks(update.position.index) });
            out.answer(client, update.write.operation, Answer::Done { version: update.version });
        }
    }

    /// Thesis §6.4: a leader may have been replaced without knowing it, so it asks a majority before it answers.
    fn on_read(&mut self, now: Time, caller: Caller, file: FileId, out: &mut RaftOut) {
        if self.reads_locally(now) {
            return self.read_applied(caller, file, out);
        }
        let needs_round = self.settings().read_mode != ReadMode::Local;
        let Some(leadership) = self.leadership_mut() else { return };
        let round = if needs_round { leadership.round.number + 1 } else { 0 };
        leadership.reads.push_back(PendingRead { caller, file, round });
        if leadership.reads.len() > PENDING_READS_LIMIT
            && let Some(PendingRead { caller: (client, operation), .. }) = leadership.reads.pop_front()
        {
            out.answer(client, operation, Answer::NotPrimary);
        }
        if needs_round {
            out.fact(Fact::ReadWaits { file });
        }
        self.answer_reads(now, out);
    }

    /// Answers the reads whose round a majority has confirmed. Reads that arrived during a round share the next one.
    pub(super) fn answer_reads(&mut self, now: Time, out: &mut RaftOut) {
        while let Some(leadership) = self.leadership()
            && let Some(read) = leadership.reads.front().copied()
        {
            if read.round > leadership.round.number {
                self.send_heartbeats(now, out);
            }
            if read.round > self.confirmed_round().number || !self.has_committed_in_term() {
                return;
            }
            self.leadership_mut().and_then(|leadership| leadership.reads.pop_front());
            self.read_applied(read.caller, read.file, out);
        }
    }

    /// What keeps the leader from answering a request.
    pub(super) fn wait_for(&self, inquiry: Inquiry) -> Option<Wait> {
        let leadership = self.leadership()?;
        let is_asked = |operation| inquiry.operation == Some(operation);
        if inquiry.is_write {
            let write = leadership.writes.iter().find(|write| is_asked(write.update.write.operation))?;
            let waiting = self.waiting().filter(|waiting| waiting.acks < waiting.acks_needed);
            return Some(match waiting {
                None if write.update.position.epoch < self.term => {
                    Wait::Rule("commit an entry from an earlier term before one from its own term")
                }
                None => Wait::Rule("commit an entry without storing it on its own disk first"),
                Some(waiting) => waiting.into(),
            });
        }
        if !self.has_committed_in_term() {
            return Some(Wait::Rule("serve reads before it has committed an entry of its own term"));
        }
        let is_pending = leadership.reads.iter().any(|read| is_asked(read.caller.1));
        is_pending.then_some(Wait::Rule("answer a read before a majority has confirmed its leadership"))
    }

    /// A leader that steps down leaves its pending writes undecided.
    pub(super) fn give_up_writes(&self, out: &mut RaftOut) {
        for PendingWrite { update, .. } in self.leadership().into_iter().flat_map(|leadership| &leadership.writes) {
            let operation = update.write.operation;
            if let Some(wait) = self.wait_for(Inquiry { operation: Some(operation), file: update.file, is_write: true })
            {
                out.note(Note::GaveUp { operation, wait });
            }
        }
    }

    fn confirmed_round(&self) -> Round {
        let own = self.leadership().map_or_default(|leadership| leadership.round);
        self.majority_value(self.log.voters(), own, |peer| peer.round)
    }

    /// Whether the server answers a read as the leader without asking anyone.
    pub(super) fn reads_locally(&self, now: Time) -> bool {
        match self.settings().read_mode {
            ReadMode::ReadIndex => false,
            ReadMode::Local => self.leadership().is_some() && self.has_committed_in_term(),
            ReadMode::Lease => self.read_lease().is_some_and(|lease| lease.contains(&now)),
        }
    }

    /// The leader's lease. Thesis §6.4.1: a majority that answered a round votes for nobody else for an election timeout.
    pub(super) fn read_lease(&self) -> Option<Range<Time>> {
        if self.settings().read_mode != ReadMode::Lease || !self.has_committed_in_term() {
            return None;
        }
        let leadership = self.leadership()?;
        let length = Span::from_micros(self.settings().election_timeout_min.as_micros() * LEASE_PERCENT / 100);
        let Round { number, began } = self.confirmed_round();
        (number > 0 && !leadership.has_sent_timeout_now).then(|| began..began + length)
    }
}
