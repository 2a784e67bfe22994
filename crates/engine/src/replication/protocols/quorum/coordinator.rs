//! The server that a client asks: it sends the operation to all N replicas, and answers after W or R of them have
//! (§4.5).

use std::sync::Arc;

use super::siblings::{Clock, Siblings};
use super::{Conflicts, Fact, Message, Quorum, Settings, Timer};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Answer, Copy, Note, Out, QuorumSize, RequestId, Update, VersionVector, Wait};
use crate::sim::{FileId, NodeId, OperationId, ServerId, Time};

/// An operation in progress.
#[derive(Clone, Debug)]
pub(super) struct Coordination {
    pub client: NodeId,
    pub operation: OperationId,
    pub file: FileId,
    /// The update, if it is a write.
    update: Option<Update>,
    /// Its own W or R, if it has one.
    size: Option<usize>,
    /// The value that is written, or all replies to a read so far, reconciled.
    pub value: Arc<Siblings>,
    /// The replicas for which no server has replied. A replica and its fallback count as one.
    silent: Vec<ServerId>,
    /// The servers that have replied, with their values if this is a read.
    pub replies: Vec<(ServerId, Option<Arc<Siblings>>)>,
    /// The fallback servers that have not been asked, last first.
    fallbacks: Vec<ServerId>,
    pub repair: Option<BlockingRepair>,
    pub is_answered: bool,
}

/// A read that has its result, and waits until a whole read quorum has stored that.
#[derive(Clone, Debug)]
pub(super) struct BlockingRepair {
    /// Later replies don't change it, or the repair would have to start again.
    pub result: Arc<Siblings>,
    /// The quorum that it was read from.
    pub quorum: Note,
    /// The servers that have it on disk.
    pub holders: Vec<ServerId>,
    /// How many of the read's replies have been compared with it.
    pub compared: usize,
}

impl BlockingRepair {
    pub fn on_stored(&mut self, server: ServerId) {
        if !self.holders.contains(&server) {
            self.holders.push(server);
        }
    }
}

impl Coordination {
    pub(super) fn assert_invariants(&self) {
        let is_waiting = !self.silent.is_empty() || self.repair.is_some();
        assert!(is_waiting || self.replies.is_empty(), "an operation is forgotten once it waits for nothing");
        let is_write = self.update.is_some();
        assert!(
            self.replies.iter().all(|(_, values)| values.is_none() == is_write),
            "only a read's replies have values"
        );
        assert!(
            !(is_write && self.is_answered && self.replies.is_empty()),
            "no write is acknowledged before it is stored"
        );
        let versions = self.value.copies().iter().map(|copy| copy.version);
        assert!(versions.is_sorted_by(|one, next| one < next), "siblings are distinct, and oldest first");
        if let Some(repair) = &self.repair {
            assert!(!is_write, "only a read waits for a repair");
            assert!(repair.compared <= self.replies.len(), "only replies that have come are compared");
        }
    }

    fn message(&self, request: RequestId, owner: ServerId) -> Message {
        let file = self.file;
        match self.update {
            Some(_) => Message::Put { request, owner, file, value: Arc::clone(&self.value) },
            None => Message::Get { request, owner, file },
        }
    }

    /// W or R.
    pub(super) fn needed(&self, settings: &Settings) -> usize {
        self.size.unwrap_or(if self.update.is_some() { settings.write_quorum } else { settings.read_quorum })
    }

    /// What it still needs, if it is this operation and has no quorum.
    pub(super) fn wait_for(&self, operation: OperationId, settings: &Settings) -> Option<Wait> {
        let has = self.replies.len();
        let needed = self.needed(settings);
        let missing = self.silent.clone();
        let wait = match self.update {
            Some(_) => Wait::acks(has, needed, missing),
            None if has < needed => Wait::replies(has, needed, missing),
            None if self.repair.is_some() => {
                Wait::Rule("answer a read before a whole read quorum has stored its result")
            }
            None => Wait::Rule("answer without an intact copy of the newest version"),
        };
        (self.operation == operation && !self.is_answered).then_some(wait)
    }

    /// The values that a hint or a read repair may still store.
    pub(super) fn copies_of(&self, file: FileId) -> &[Copy] {
        if self.file == file { self.value.copies() } else { &[] }
    }

    pub(super) fn quorum(&self) -> Note {
        let mut servers: Vec<ServerId> = self.replies.iter().map(|(server, _)| *server).collect();
        servers.sort_unstable();
        let is_write = self.update.is_some();
        let version = self.value.newest().filter(|copy| is_write || copy.content.is_some()).map(|copy| copy.version);
        Note::QuorumReached { file: self.file, operation: self.operation, is_write, version, servers }
    }
}

impl Quorum {
    pub(super) fn coordinate_write(
        &mut self,
        now: Time,
        client: NodeId,
        mut update: Update,
        mut vector: VersionVector,
        size: Option<QuorumSize>,
        out: &mut Out<Self>,
    ) {
        let file = update.file;
        let has_timestamps = self.settings.conflicts == Conflicts::LastWriterWins;
        // Without siblings, a write is meant to overwrite what its coordinator has, whether its client has read that or
        // not.
        let own = self.entries.get(file).siblings;
        if let Some((copy, clock)) = own.iter().find(|(copy, _)| has_timestamps && copy.version < update.version) {
            update.replaces = Some(copy.revision()).into();
            vector = vector.merged(&clock.vector);
        }
        out.note(Note::Logged(update.clone()));
        if has_timestamps {
            out.note(Note::Timestamped { file, revision: update.revision(), timestamp: now });
        }
        let value = Siblings::one(update.copy(), Clock { vector, timestamp: now });
        self.coordinate(client, update.write.operation, file, Some((update, value)), size, out);
    }

    pub(super) fn coordinate_read(
        &mut self,
        client: NodeId,
        operation: OperationId,
        file: FileId,
        size: Option<QuorumSize>,
        out: &mut Out<Self>,
    ) {
        self.coordinate(client, operation, file, None, size, out);
    }

    fn coordinate(
        &mut self,
        client: NodeId,
        operation: OperationId,
        file: FileId,
        write: Option<(Update, Siblings)>,
        size: Option<QuorumSize>,
        out: &mut Out<Self>,
    ) {
        let request = self.last_request.advance();
        let (update, value) = write.unzip();
        let coordination = Coordination {
            client,
            operation,
            file,
            update,
            size: size.map(|size| match size {
                // A ring with too few servers must not lower it.
                QuorumSize::Count(count) => count,
                QuorumSize::Majority | QuorumSize::All => size.server_count(self.members.len()),
            }),
            value: Arc::new(value.unwrap_or_default()),
            silent: self.members.clone(),
            replies: Vec::new(),
            fallbacks: self.fallbacks.iter().rev().copied().collect(),
            repair: None,
            is_answered: false,
        };
        let messages: Vec<_> =
            self.members.iter().map(|member| (*member, coordination.message(request, *member))).collect();
        self.coordinations.insert(request, coordination);
        out.set_timer(self.settings.quorum_timeout, Timer::Timeout(request));
        if !self.fallbacks.is_empty() {
            out.set_timer(self.settings.fallback_after, Timer::Fallback(request));
        }
        for (to, message) in messages {
            self.send(to, message, out);
        }
    }

    /// A server has stored a write, or sends its values for a read.
    pub(super) fn on_reply(
        &mut self,
        from: ServerId,
        request: RequestId,
        owner: ServerId,
        values: Option<Arc<Siblings>>,
        out: &mut Out<Self>,
    ) {
        let Some(mut coordination) = self.coordinations.remove(&request) else { return };
        if values.is_none() && coordination.update.is_none() {
            if let Some(repair) = &mut coordination.repair {
                repair.on_stored(from);
            }
        } else if coordination.silent.contains(&owner) {
            coordination.silent.retain(|silent| *silent != owner);
            for (copy, clock) in values.iter().flat_map(|values| values.iter()) {
                Arc::make_mut(&mut coordination.value).insert(
                    copy,
                    clock,
                    self.settings.conflicts,
                    self.control.checksums,
                );
            }
            coordination.replies.push((from, values));
            if !coordination.is_answered && coordination.repair.is_none() {
                coordination.is_answered = self.try_to_answer(&mut coordination, out);
            }
        } else {
            self.coordinations.insert(request, coordination);
            return;
        }
        let repairs = self.continue_blocking_repair(request, &mut coordination, out);
        self.repair_replicas(&mut coordination, out);
        if !coordination.silent.is_empty() || coordination.repair.is_some() {
            self.coordinations.insert(request, coordination);
        }
        // The server may repair itself, and then its own ack must find the coordination.
        for (to, message) in repairs {
            self.send(to, message, out);
        }
    }

    /// Answers the client if there is a quorum, unless a read repair comes first. Returns whether it has answered.
    fn try_to_answer(&self, coordination: &mut Coordination, out: &mut Out<Self>) -> bool {
        let Coordination { client, operation, update, value, silent, replies, .. } = &*coordination;
        let needed = coordination.needed(&self.settings);
        let has = |short| replies.len() >= needed || (replies.len() + 1 == needed && broken(short));
        if let Some(update) = update {
            if !has(Mutation::ShortWriteQuorum) {
                return false;
            }
            out.note(coordination.quorum());
            out.note(Note::Answered { update: update.clone(), acks: replies.len() - 1 });
            out.answer(*client, *operation, Answer::Done { version: update.version });
        } else if !has(Mutation::ShortReadQuorum) {
            return false;
        } else if !self.is_corrupt(value) || broken(Mutation::ServeCorrupt) {
            if let Some(repair) = self.blocking_repair(coordination) {
                out.fact(Fact::ReadWaitsForRepair { file: coordination.file });
                coordination.repair = Some(repair);
                return false;
            }
            out.note(coordination.quorum());
            out.answer(*client, *operation, Answer::Siblings(value.for_client().collect()));
        } else if silent.is_empty() {
            out.answer(*client, *operation, Answer::Corrupt);
        } else {
            // Another replica may still have the same value intact.
            return false;
        }
        true
    }

    /// A sloppy quorum: the next servers on the ring are asked in place of the silent ones (§4.6).
    pub(super) fn ask_fallbacks(&mut self, request: RequestId, out: &mut Out<Self>) {
        let is_open = |coordination: &&mut Coordination| coordination.update.is_some() || !coordination.is_answered;
        let Some(coordination) = self.coordinations.get_mut(&request).filter(is_open) else { return };
        let mut messages = Vec::new();
        // A replica that coordinates is not silent, however slow its disk is.
        for owner in coordination.silent.clone().into_iter().filter(|owner| *owner != self.server) {
            messages
                .extend(coordination.fallbacks.pop().map(|fallback| (fallback, coordination.message(request, owner))));
        }
        if !coordination.fallbacks.is_empty() {
            out.set_timer(self.settings.fallback_after, Timer::Fallback(request));
        }
        for (to, message) in messages {
            self.send(to, message, out);
        }
    }

    pub(super) fn on_timeout(&mut self, request: RequestId, out: &mut Out<Self>) {
        let Some(coordination) = self.coordinations.remove(&request) else { return };
        if let Some(wait) = coordination.wait_for(coordination.operation, &self.settings) {
            out.note(Note::GaveUp { operation: coordination.operation, wait });
        }
        let needed = coordination.needed(&self.settings);
        let Coordination { client, operation, file, update, value, silent, replies, is_answered, .. } = coordination;
        if !is_answered && replies.len() < needed {
            out.fact(Fact::QuorumMissed { file, is_write: update.is_some(), replies: replies.len(), needed });
        }
        // A read stays unanswered, since its client may be getting a quorum from another coordinator.
        let Some(update) = update else { return };
        if !is_answered {
            out.note(Note::NotConfirmed(update));
            out.answer(client, operation, Answer::NotConfirmed);
        }
        if self.settings.handoff_every.is_some() {
            let server = self.server;
            for owner in silent.into_iter().filter(|owner| *owner != server) {
                self.store(server, file, &value, Some(owner), out);
            }
        }
    }
}
