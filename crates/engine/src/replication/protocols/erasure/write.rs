//! The server that coordinates a write: prepare, store, commit.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::shards::{Ballot, Receipt, Stripe};
use super::{Ask, Erasure, Fact, Reply, Timer};
use crate::replication::{
    Answer, Change, Copy, Epoch, Note, Out, Position, RequestId, Revision, Revisions, Update, Version, Wait, WriteId,
};
use crate::sim::{Content, FileId, NodeId, OperationId, ServerId};

#[derive(Clone, Debug)]
enum Phase {
    /// It waits for an earlier write of the file at this server.
    Queued,
    /// It was preempted, and waits for a random time.
    BackingOff,
    /// It collects promises, and the revisions that it will replace.
    Preparing(BTreeSet<Revision>),
    Storing {
        shards: Vec<Copy>,
        stripe: Arc<Stripe>,
    },
    /// These servers have stored their shards.
    Committing(Vec<ServerId>),
    /// Another attempt has begun its commit, and this one only completes that.
    Repeating(Receipt),
}

/// A write in progress.
#[derive(Clone, Debug)]
pub(super) struct Write {
    client: NodeId,
    file: FileId,
    change: Change,
    id: WriteId,
    /// The request id of its timeout.
    first_request: RequestId,
    /// The request id of the current phase.
    request: RequestId,
    ballot: Ballot,
    phase: Phase,
    /// The servers that have replied in this phase, by shard index.
    replies: BTreeMap<u8, ServerId>,
    /// The update of its latest attempt that got a quorum of promises.
    update: Option<Update>,
}

impl Write {
    pub(super) const fn operation(&self) -> OperationId {
        self.id.operation
    }
}

impl Erasure {
    pub(super) fn assert_writes_in_order(&self) {
        for (place, write) in self.writes.iter().enumerate() {
            assert!(
                (write.first_request..=self.last_request).contains(&write.request),
                "each phase has a later request id"
            );
            let has_promises = matches!(write.phase, Phase::Storing { .. } | Phase::Committing(_));
            assert!(!has_promises || write.update.is_some(), "shards are stored only after a quorum of promises");
            if !matches!(write.phase, Phase::Queued | Phase::Committing(_)) {
                let mut earlier = self.writes[..place].iter().filter(|earlier| earlier.file == write.file);
                assert!(
                    earlier.all(|earlier| matches!(earlier.phase, Phase::Committing(_))),
                    "a write never preempts an earlier one of its own coordinator"
                );
            }
        }
    }

    pub(super) fn wait_of_write(&self, write: &Write) -> Wait {
        let has = write.replies.len();
        let needed = self.settings.write_quorum();
        match write.phase {
            Phase::Queued | Phase::BackingOff => Wait::Rule("get ahead of another write of the same file"),
            _ if has < needed => Wait::replies(has, needed, self.silent(|index| write.replies.contains_key(&index))),
            _ => Wait::Rule("commit before the slower servers have had time to store their shards"),
        }
    }

    pub(super) fn begin_write(
        &mut self,
        client: NodeId,
        file: FileId,
        change: Change,
        id: WriteId,
        out: &mut Out<Self>,
    ) {
        // A retry that comes to the same server waits for the first attempt.
        if self.writes.iter().any(|write| write.id == id) {
            return out.note(Note::Repeated { file, operation: id.operation });
        }
        let request = self.last_request.advance();
        let ballot = Ballot { round: 0, coordinator: (self.server, request), write: id };
        let phase = Phase::Queued;
        let replies = BTreeMap::new();
        self.writes.push(Write {
            client,
            file,
            change,
            id,
            first_request: request,
            request,
            ballot,
            phase,
            replies,
            update: None,
        });
        out.set_timer(self.settings.request_timeout, Timer::Timeout(request));
        self.start_next(file, out);
    }

    /// Starts the first queued write of a file, unless it would preempt an earlier one.
    fn start_next(&mut self, file: FileId, out: &mut Out<Self>) {
        let first =
            self.writes.iter().position(|write| write.file == file && !matches!(write.phase, Phase::Committing(_)));
        if let Some(place) = first.filter(|place| matches!(self.writes[*place].phase, Phase::Queued)) {
            self.prepare(place, out);
        }
    }

    fn prepare(&mut self, place: usize, out: &mut Out<Self>) {
        let file = self.writes[place].file;
        let own_rounds = self.writes.iter().filter(|write| write.file == file).map(|write| write.ballot.round);
        self.writes[place].ballot.round = own_rounds.fold(self.store.get(file).latest_round(), u64::max) + 1;
        self.enter(place, Phase::Preparing(BTreeSet::new()), out);
    }

    fn enter(&mut self, place: usize, phase: Phase, out: &mut Out<Self>) {
        let request = self.last_request.advance();
        let write = &mut self.writes[place];
        write.request = request;
        write.phase = phase;
        write.replies.clear();
        self.resend_write(request, out);
    }

    fn place_of(&self, request: RequestId) -> Option<usize> {
        self.writes.iter().position(|write| write.request == request)
    }

    /// Sends the request of the current phase to the servers that have not replied.
    pub(super) fn resend_write(&mut self, request: RequestId, out: &mut Out<Self>) {
        let Some(place) = self.place_of(request) else { return };
        for index in self.indices() {
            let Write { file, ballot, phase, replies, update, .. } = &self.writes[place];
            let ask = match phase {
                Phase::Queued | Phase::BackingOff => return,
                _ if replies.contains_key(&index) => continue,
                Phase::Preparing(_) => Ask::Prepare(*ballot),
                Phase::Storing { shards, stripe } => Ask::Store {
                    ballot: *ballot,
                    shard: shards[usize::from(index)].clone(),
                    stripe: Arc::clone(stripe),
                },
                Phase::Committing(_) => {
                    let Some(update) = update else { return };
                    Ask::CommitWrite(Receipt { write: update.write, round: ballot.round, version: update.version })
                }
                Phase::Repeating(receipt) => Ask::CommitWrite(*receipt),
            };
            self.ask(request, *file, index, ask, out);
        }
        out.set_timer(self.resend_after(), Timer::Resend(request));
    }

    pub(super) fn on_write_reply(
        &mut self,
        from: ServerId,
        request: RequestId,
        index: u8,
        reply: Reply,
        out: &mut Out<Self>,
    ) {
        let Some(place) = self.place_of(request) else { return };
        let write = &mut self.writes[place];
        let settings = self.settings;
        let had_quorum = settings.is_write_quorum(write.replies.len());
        match (&mut write.phase, reply) {
            (Phase::Storing { .. }, Reply::Preempted { .. }) if had_quorum => return self.begin_commit(place, out),
            (Phase::Preparing(_) | Phase::Storing { .. }, Reply::Preempted { round }) => {
                return self.back_off(place, round, out);
            }
            (Phase::Preparing(_), Reply::Repeated(receipt)) => {
                out.note(Note::Repeated { file: write.file, operation: write.operation() });
                return self.enter(place, Phase::Repeating(receipt), out);
            }
            (Phase::Preparing(seen), Reply::Promised(revisions)) => seen.extend(revisions),
            (Phase::Storing { .. }, Reply::Stored(_))
            | (Phase::Committing(_) | Phase::Repeating(_), Reply::Committed) => {}
            _ => return,
        }
        write.replies.insert(index, from);
        if !settings.is_write_quorum(write.replies.len()) {
            return;
        }
        match &mut write.phase {
            Phase::Preparing(seen) => {
                let seen = core::mem::take(seen);
                self.begin_store(place, seen, out);
            }
            Phase::Storing { .. } if write.replies.len() == settings.shards() => self.begin_commit(place, out),
            // Each further shard is one more loss that the file survives, so they are worth a short wait.
            Phase::Storing { .. } if !had_quorum => out.set_timer(settings.straggler_wait, Timer::Stragglers(request)),
            Phase::Committing(_) => self.finish_write(place, out),
            &mut Phase::Repeating(receipt) => self.finish_repetition(place, receipt, out),
            Phase::Storing { .. } | Phase::Queued | Phase::BackingOff => {}
        }
    }

    fn begin_store(&mut self, place: usize, seen: BTreeSet<Revision>, out: &mut Out<Self>) {
        let Write { file, change, id, ballot: Ballot { round, .. }, .. } = self.writes[place].clone();
        let version = Version(seen.iter().map(|revision| revision.version.0).max().unwrap_or(0) + 1);
        let position = Position { epoch: Epoch(round), index: 0 };
        let update = Update { position, file, version, change, write: id, replaces: seen.into_iter().collect() };
        let whole = update.copy();
        let contents: Vec<Option<Content>> = match &whole.content {
            Some(content) => {
                let Some(shards) = self.code().encode(content.bytes()) else { return };
                shards.into_iter().map(|bytes| Some(bytes.into())).collect()
            }
            None => vec![None; self.settings.shards()],
        };
        let (size, checksum) =
            whole.content.as_ref().map_or((0, 0), |content| (content.bytes().len(), content.checksum()));
        let stripe = Arc::new(Stripe {
            round,
            size,
            checksum,
            checksums: contents.iter().flatten().map(Content::checksum).collect(),
        });
        let shards = contents.into_iter().map(|content| Copy { content, ..whole.clone() }).collect();
        out.note(Note::Logged(update.clone()));
        self.writes[place].update = Some(update);
        self.enter(place, Phase::Storing { shards, stripe }, out);
    }

    pub(super) fn commit_without_stragglers(&mut self, request: RequestId, out: &mut Out<Self>) {
        // The quorum may have been raised meanwhile.
        if let Some(place) =
            self.place_of(request).filter(|place| self.settings.is_write_quorum(self.writes[*place].replies.len()))
        {
            self.begin_commit(place, out);
        }
    }

    fn begin_commit(&mut self, place: usize, out: &mut Out<Self>) {
        let file = self.writes[place].file;
        let stored = self.writes[place].replies.values().copied().collect();
        self.enter(place, Phase::Committing(stored), out);
        self.start_next(file, out);
    }

    fn finish_write(&mut self, place: usize, out: &mut Out<Self>) {
        let Write { client, file, id, phase: Phase::Committing(mut servers), update: Some(update), .. } =
            self.writes.remove(place)
        else {
            return;
        };
        let version = update.version;
        let acks = servers.len() - 1;
        servers.sort_unstable();
        out.note(Note::QuorumReached {
            file,
            operation: id.operation,
            is_write: true,
            version: Some(version),
            servers,
        });
        out.note(Note::Answered { update, acks });
        out.answer(client, id.operation, Answer::Done { version });
    }

    /// Acknowledges the version that the other attempt made.
    fn finish_repetition(&mut self, place: usize, receipt: Receipt, out: &mut Out<Self>) {
        let write = &mut self.writes[place];
        let file = write.file;
        write.update = Some(Update {
            position: Position { epoch: Epoch(receipt.round), index: 0 },
            file,
            version: receipt.version,
            change: write.change.clone(),
            write: receipt.write,
            replaces: Revisions::None,
        });
        write.phase = Phase::Committing(write.replies.values().copied().collect());
        self.finish_write(place, out);
        self.start_next(file, out);
    }

    /// Nobody else commits this attempt, so it has had no effect and the write can start over.
    fn back_off(&mut self, place: usize, round: u64, out: &mut Out<Self>) {
        let request = self.last_request.advance();
        let wait = self.jitter(self.settings.straggler_wait) + self.settings.straggler_wait;
        let write = &mut self.writes[place];
        write.request = request;
        write.phase = Phase::BackingOff;
        write.ballot.round = round;
        out.fact(Fact::Preempted { file: write.file });
        out.set_timer(wait, Timer::Retry(request));
    }

    pub(super) fn retry_write(&mut self, request: RequestId, out: &mut Out<Self>) {
        if let Some(place) = self.place_of(request) {
            self.prepare(place, out);
        }
    }

    pub(super) fn give_up_write(&mut self, first_request: RequestId, out: &mut Out<Self>) {
        let Some(place) = self.writes.iter().position(|write| write.first_request == first_request) else { return };
        let write = self.writes.remove(place);
        out.note(Note::GaveUp { operation: write.operation(), wait: self.wait_of_write(&write) });
        let Write { client, file, id, phase, replies, update, .. } = write;
        let needed = self.settings.write_quorum();
        if !matches!(phase, Phase::Queued | Phase::BackingOff) && replies.len() < needed {
            out.fact(Fact::TooFewServers { file, replies: replies.len(), needed });
        }
        let may_have_effect = update.is_some() || matches!(phase, Phase::Repeating(_));
        let answer = if may_have_effect { Answer::NotConfirmed } else { Answer::TooFewInSync };
        if let Some(update) = update {
            out.note(Note::NotConfirmed(update));
        }
        out.answer(client, id.operation, answer);
        self.start_next(file, out);
    }
}
