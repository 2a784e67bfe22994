//! A site serves its own clients, and applies the updates of the others.

use std::sync::Arc;

use super::file::Conflict;
use super::message::ClientWrite;
use super::replica::{Record, Report};
use super::update::SiteUpdate;
use super::vector::Dot;
use super::{Deferred, Fact, Message, MultiPrimary, Resolution};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Answer, Change, Copy, Note, Out, Sibling, SiteTopology, Version, VersionVector, WriteId};
use crate::sim::{Content, FileId, NodeId, OperationId, ServerId, Time};

impl MultiPrimary {
    /// Applies a client's write, and acknowledges it as soon as the local disk has it.
    pub(super) fn accept(&mut self, now: Time, write: ClientWrite, through: Option<ServerId>, out: &mut Out<Self>) {
        let client = write.client;
        let file = write.file;
        let operation = write.id.operation;
        if self.settings.duplicate_detection
            && let Some(known) = self.replica.writes.get(&write.id)
        {
            let version = known.version;
            out.note(Note::Repeated { file, operation });
            return self.after_disk(Deferred::Answer { client, operation, version, through }, out);
        }
        self.check_for_rot(file, out);
        let update = Arc::new(self.update_for(now, write));
        let heads = self.replica.files.get(&file).into_iter().flat_map(|state| &state.heads);
        let mut logged = update.copy().update(file);
        logged.replaces = heads.filter(|head| update.replaces(head)).map(|head| head.revision()).collect();
        out.note(Note::Logged(logged.clone()));
        if self.settings.resolution == Resolution::LastWriterWins {
            out.note(Note::Timestamped { file, revision: update.revision(), timestamp: now });
        }
        self.receive(self.origin.server, &update, out);
        self.after_disk(Deferred::Note(Note::Answered { update: logged, acks: 0 }), out);
        self.after_disk(Deferred::Answer { client, operation, version: update.version, through }, out);
    }

    fn update_for(&self, now: Time, ClientWrite { client, file, change, id, context }: ClientWrite) -> SiteUpdate {
        let past = self.replica.log.vector().clone();
        let state = self.replica.files.get(&file);
        let dot = past.next(self.origin);
        let heads = state.map_or(&[][..], |state| &state.heads);

        let (delta, content) = if let Some(data_type) = self.settings.resolution.data_type() {
            let mut crdt = state.map_or_default(|state| state.crdt.clone());
            let delta = crdt.prepare(data_type, &change, past.total(), dot);
            crdt.apply(&delta);
            (Some(delta), (change != Change::Delete).then(|| crdt.value()))
        } else {
            (None, self.content_after(file, &change))
        };
        let keeps = if context.is_relayed_by(client) || self.is_overtaken(client, id, &change, heads) {
            heads.iter().map(|head| head.dot).collect()
        } else {
            self.kept_siblings(file, heads, &change, &context.vector)
        };
        // A write that a later one has overtaken gets a new label, because versions grow along a file's history.
        let version = heads.iter().map(|head| Version(head.version.0 + 1)).fold(context.version, Version::max);
        SiteUpdate { dot, past, keeps, timestamp: now, file, version, client, write: id, content, delta }
    }

    /// Whether the file's one value is a later write of the same client. The request may be a delayed attempt that
    /// another site has long acknowledged, so it must not replace that write. A retry without a key is a new write.
    fn is_overtaken(&self, client: NodeId, id: WriteId, change: &Change, heads: &[Arc<SiteUpdate>]) -> bool {
        let [head] = heads else { return false };
        self.settings.resolution == Resolution::Siblings
            && !matches!(change, Change::Edit(_))
            && head.client == client
            && head.write.operation > id.operation
            && !self.replica.has_applied(id.operation)
            && !broken(Mutation::ReplaceLaterWrite)
    }

    fn content_after(&self, file: FileId, change: &Change) -> Option<Content> {
        match change {
            Change::Put(content) => Some(content.clone()),
            Change::Edit(edit) => Some(edit.applied_to(self.replica.newest.get(&file))),
            Change::Delete => None,
        }
    }

    /// Of several siblings, a write replaces those that its client has read, and an edit the one that it changes.
    fn kept_siblings(
        &self,
        file: FileId,
        heads: &[Arc<SiteUpdate>],
        change: &Change,
        read: &VersionVector,
    ) -> Vec<Dot> {
        if heads.len() == 1 || self.settings.resolution.data_type().is_some() {
            return Vec::new();
        }
        let newest = self.replica.newest.get(&file);
        // An edit that was retried through another site has two results with one revision.
        let is_edited = |head: &SiteUpdate, newest: &Copy| {
            newest.revision() == head.revision() && (newest.is_corrupt() || newest.content == head.content)
        };
        let is_kept = |head: &&Arc<SiteUpdate>| match change {
            Change::Edit(_) => newest.is_some_and(|newest| !is_edited(head, newest)),
            Change::Put(_) | Change::Delete => !read.has_seen(&client_vector(head)),
        };
        heads.iter().filter(is_kept).map(|head| head.dot).collect()
    }

    /// Takes an update from a site, which may be this one.
    pub(super) fn receive(&mut self, from: ServerId, update: &Arc<SiteUpdate>, out: &mut Out<Self>) {
        let file = update.file;
        let version = update.version;
        if self.settings.duplicate_detection && self.replica.has(update) {
            return out.fact(Fact::DuplicateIgnored { file, version });
        }
        out.write(Record::Update(Arc::clone(update), self.settings));
        self.after_sync.on_written();
        let after_sync = &mut self.after_sync;
        let settings = self.settings;
        self.replica.receive(update, settings, &mut |report| match report {
            Report::Duplicate => out.fact(Fact::AppliedTwice { file, version }),
            Report::Early if settings.causal_delivery => out.fact(Fact::HeldBack { file, version }),
            Report::Early => out.fact(Fact::AppliedEarly { file, version }),
            Report::Conflict(file, Conflict::Dropped { loser, winner }) => {
                out.fact(Fact::WriteDropped { file, loser, winner });
            }
            Report::Conflict(file, Conflict::Kept(versions)) if settings.resolution.data_type().is_some() => {
                out.fact(Fact::Merged { file, versions });
            }
            Report::Conflict(file, Conflict::Kept(versions)) => out.fact(Fact::SiblingsKept { file, versions }),
            Report::Logged(logged) => {
                after_sync.put_off(Deferred::Note(Note::OnDisk(logged.copy().update(logged.file))));
                after_sync.put_off(Deferred::Push(logged, from));
            }
        });
    }

    /// Sends an update on. Where all sites are linked, only its origin does.
    fn push(&self, update: &Arc<SiteUpdate>, sender: ServerId, out: &mut Out<Self>) {
        let server = self.origin.server;
        let origin = update.dot.origin.server;
        let topology = self.settings.topology;
        if topology == SiteTopology::AllToAll && sender != server {
            return;
        }
        for &to in &self.members {
            if to != sender && to != origin && topology.sends(&self.members, server, to) {
                out.send(to, Message::Update(Arc::clone(update)));
            }
        }
    }

    pub(super) fn read(&mut self, client: NodeId, operation: OperationId, file: FileId, out: &mut Out<Self>) {
        self.check_for_rot(file, out);
        let heads = self.replica.files.get(&file).map_or(&[][..], |state| &state.heads);
        let copies = match self.settings.resolution.data_type() {
            Some(_) => self.replica.newest.get(&file).map_or(&[][..], core::slice::from_ref),
            None => self.replica.copies(file),
        };
        let siblings = copies.iter().filter_map(|copy| {
            let head = heads.iter().find(|head| head.revision() == copy.revision())?;
            Some(Sibling { copy: copy.clone(), vector: client_vector(head) })
        });
        out.answer(client, operation, Answer::Siblings(siblings.collect()));
    }

    /// A corrupt copy is rebuilt from the site's own log.
    pub(super) fn check_for_rot(&mut self, file: FileId, out: &mut Out<Self>) {
        if self.control.checksums && self.replica.copies(file).iter().any(crate::replication::Copy::is_corrupt) {
            out.note(Note::RotFound { file });
            self.replica.rebuild(file);
            out.write(Record::Rebuild(file));
            self.after_sync.on_written();
            self.after_sync.put_off(Deferred::Note(Note::RotRepaired { file, from: self.origin.server }));
        }
    }

    pub(super) fn carry_out(&self, deferred: Deferred, out: &mut Out<Self>) {
        match deferred {
            Deferred::Note(note) => out.note(note),
            Deferred::Answer { client, operation, version, through: Some(site) } => {
                out.send(site, Message::Accepted { client, operation, version });
            }
            Deferred::Answer { client, operation, version, .. } => {
                out.answer(client, operation, Answer::Done { version });
            }
            Deferred::Push(update, sender) => self.push(&update, sender, out),
        }
    }

    fn after_disk(&mut self, deferred: Deferred, out: &mut Out<Self>) {
        if self.after_sync.is_synced() { self.carry_out(deferred, out) } else { self.after_sync.put_off(deferred) }
    }
}

/// What a client that has read an update sends with its next write.
fn client_vector(update: &SiteUpdate) -> VersionVector {
    match update.client {
        NodeId::Client(client) => VersionVector::new(client, update.version),
        NodeId::Server(_) | NodeId::Coordinator(_) => VersionVector::default(),
    }
}
