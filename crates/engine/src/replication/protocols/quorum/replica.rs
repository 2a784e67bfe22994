//! A replica: it stores values, serves them, checks them for rot, and lets tombstones expire.

use std::sync::Arc;

use super::disk::{Entry, Record};
use super::siblings::{Dropped, Siblings};
use super::{Deferred, Fact, Message, Quorum, Timer};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Copy, Note, Out, RequestId};
use crate::sim::{FileId, ServerId, Time};

impl Quorum {
    pub(super) fn on_put(
        &mut self,
        from: ServerId,
        request: RequestId,
        owner: ServerId,
        file: FileId,
        value: &Siblings,
        out: &mut Out<Self>,
    ) {
        self.store(from, file, value, (owner != self.server).then_some(owner), out);
        // A later value may have superseded the write, and protects it only while that value is intact.
        let version = value.newest().map(|copy| copy.version);
        let kept = self.entries.get(file).siblings;
        if !self.is_corrupt(&kept) || kept.copies().iter().any(|copy| Some(copy.version) == version) {
            self.send_after_sync(from, Message::Stored { request, owner, file, version }, out);
        }
    }

    pub(super) fn on_get(
        &mut self,
        from: ServerId,
        request: RequestId,
        owner: ServerId,
        file: FileId,
        out: &mut Out<Self>,
    ) {
        let siblings = self.entries.get(file).siblings;
        if self.is_corrupt(&siblings) {
            out.note(Note::RotFound { file });
        }
        let reply = Message::Values { request, owner, file, siblings };
        // A blocking read repair counts on each reply, so a crash must not take it back.
        if self.control.blocking_read_repair && self.unsynced.contains_key(&file) {
            self.send_after_sync(from, reply, out);
        } else {
            self.send(from, reply, out);
        }
    }

    /// Sends what it has of a file to a replica that lacks it.
    pub(super) fn push(&self, to: ServerId, file: FileId, out: &mut Out<Self>) {
        if let Some(entry) = self.entries.all.get(&file) {
            out.send(to, Message::Repair { file, siblings: Arc::clone(&entry.siblings) });
        }
    }

    /// Whether checksums are on and one of them is wrong.
    pub(super) fn is_corrupt(&self, siblings: &Siblings) -> bool {
        siblings.is_corrupt() && self.control.checksums
    }

    /// What a replica keeps of its own values and of those that arrive intact.
    pub(super) fn reconciled(&self, own: &Siblings, incoming: &Siblings) -> (Siblings, Option<Dropped>) {
        let mut siblings = own.clone();
        let mut dropped = None;
        let checksums = self.control.checksums;
        for (copy, clock) in incoming.iter().filter(|(copy, _)| !(checksums && copy.is_corrupt())) {
            dropped = siblings.insert(copy, clock, self.settings.conflicts, checksums).or(dropped);
        }
        (siblings, dropped)
    }

    /// Merges values from a server. With a hint, they are meant for that replica.
    pub(super) fn store(
        &mut self,
        from: ServerId,
        file: FileId,
        incoming: &Siblings,
        hint: Option<ServerId>,
        out: &mut Out<Self>,
    ) {
        let entry = self.entries.get(file);
        let expiry = self.expiry_after(&entry, incoming, hint.is_some());
        let Entry { siblings: before, mut hints, expiry: old_expiry } = entry;
        let (after, dropped) = self.reconciled(&before, incoming);
        if let Some(Dropped { loser, winner }) = dropped {
            out.fact(Fact::WriteDropped { file, loser, winner });
        }
        let new_hint = hint.filter(|owner| !hints.contains(owner) && !after.copies().is_empty());
        if let Some(owner) = new_hint {
            hints.push(owner);
            out.fact(Fact::HintStored { file, owner });
        }
        let is_repaired = before.is_corrupt() && !after.is_corrupt();
        let is_known = |copy: &&Copy| {
            before.copies().iter().any(|own| own.version == copy.version && own.is_corrupt() == copy.is_corrupt())
        };
        let new: Vec<Copy> = after.copies().iter().filter(|copy| !is_known(copy)).cloned().collect();
        if new.is_empty() && new_hint.is_none() && after.digest() == before.digest() && expiry == old_expiry {
            return;
        }
        if after.deleted_at().is_some() && before.deleted_at().is_none() && !before.copies().is_empty() {
            out.fact(Fact::TombstoneStored { file });
        }
        if after.copies().len() > before.copies().len().max(1) {
            out.fact(Fact::SiblingsKept { file, versions: after.copies().iter().map(|copy| copy.version).collect() });
        }
        self.save(
            file,
            Entry { siblings: Arc::new(after), hints, expiry },
            new.iter().map(Copy::size_bytes).sum(),
            out,
        );
        for copy in new {
            let is_same_write = before.copies().iter().any(|own| own.version == copy.version);
            let note = if is_repaired && is_same_write {
                Note::RotRepaired { file, from }
            } else {
                Note::OnDisk(copy.update(file))
            };
            self.after_sync.put_off(Deferred::Note(note));
        }
    }

    pub(super) fn save(&mut self, file: FileId, entry: Entry, size_bytes: u64, out: &mut Out<Self>) {
        self.entries.set(file, entry.clone());
        out.write(Record { file, entry, size_bytes });
        *self.unsynced.entry(file).or_default() += 1;
        self.after_sync.on_written();
        self.after_sync.put_off(Deferred::Synced(file));
    }

    pub(super) fn send_after_sync(&mut self, to: ServerId, message: Message, out: &mut Out<Self>) {
        if self.after_sync.is_synced() || broken(Mutation::StoreAckBeforeDisk) {
            self.send(to, message, out);
        } else {
            self.after_sync.put_off(Deferred::Send(to, message));
        }
    }

    pub(super) fn expire_tombstones(&mut self, now: Time, out: &mut Out<Self>) {
        let Some(lifetime) = self.settings.tombstone_lifetime else { return };
        let has_expired = |entry: &Entry| entry.siblings.deleted_at().is_some_and(|at| now.since(at) >= lifetime);
        let expired: Vec<FileId> =
            self.entries.all.iter().filter(|(_, entry)| has_expired(entry)).map(|(file, _)| *file).collect();
        for file in expired {
            for tombstone in self.entries.get(file).siblings.copies() {
                out.note(Note::DeletionForgotten { file, revision: tombstone.revision() });
            }
            self.save(file, Entry::default(), 0, out);
            out.fact(Fact::TombstoneExpired { file });
        }
    }

    pub(super) fn scrub(&mut self, out: &mut Out<Self>) {
        let Some(after) = self.scrubber.go_on(&self.control) else { return };
        out.set_timer(after, Timer::Scrub);
        let Some(file) = self.scrubber.next_file(&self.entries.newest) else { return };
        if self.is_corrupt(&self.entries.get(file).siblings) {
            out.note(Note::RotFound { file });
            for other in self.other_members() {
                out.send(other, Message::Pull { file });
            }
        }
    }
}
