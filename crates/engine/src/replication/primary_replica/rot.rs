//! Bit rot: a copy whose checksum is wrong is not served, and is replaced by a good one of another member.

use crate::replication::store::mend;

use super::{LogRecord, Message, PrimaryReplica, RecordOut};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Answer, Copy, Note};
use crate::sim::{FileId, NodeId, OperationId, ServerId};

impl PrimaryReplica {
    /// Answers a read with what is visible here, or says that the copy is corrupt and has it repaired.
    pub(super) fn answer_read(&mut self, client: NodeId, operation: OperationId, file: FileId, out: &mut RecordOut) {
        let copy = self.visible.get(&file);
        let is_checked = self.identity.control.checksums;
        let is_served = !is_checked || copy.is_none_or(Copy::is_sound) || broken(Mutation::ServeCorrupt);
        let answer = if is_served { Answer::Found(copy.cloned()) } else { Answer::Corrupt };
        out.answer(client, operation, answer);
        if !is_served {
            self.ask_for_good_copy(file, out);
        }
    }

    /// Checks the next copy in turn.
    pub(super) fn scrub_next(&mut self, out: &mut RecordOut) {
        let corrupt = self.scrubber.check_next(self.store.files());
        if let Some(file) = corrupt.filter(|_| self.identity.control.checksums) {
            self.ask_for_good_copy(file, out);
        }
    }

    fn ask_for_good_copy(&mut self, file: FileId, out: &mut RecordOut) {
        out.note(Note::RotFound { file });
        self.fetch_good_copy(file, out);
    }

    fn fetch_good_copy(&self, file: FileId, out: &mut RecordOut) {
        let members = self.membership.in_sync.union(&self.membership.joining);
        for server in members.filter(|server| **server != self.identity.server) {
            out.send(*server, Message::FetchCopy { file });
        }
    }

    /// A corrupt file that keeps the primary from sending this server a full copy, if there is one. With checksums
    /// nothing corrupt is sent to who may have a good copy of it, be it an older one, since that would be replaced.
    /// What is in the log or under way is mended at once, and for the rest the others are asked.
    pub(super) fn held_up_by(&mut self, server: ServerId, out: &mut RecordOut) -> Option<FileId> {
        let corrupt = self.mend_all(out);
        let peer = self.peer(server)?;
        corrupt.into_iter().find(|file| !peer.has_nothing_of.contains(file) && !broken(Mutation::SendCorrupt))
    }

    /// Looks for damage in all copies, mends what the log or an update under way still has, and asks the others for the
    /// rest; returns the files that stay corrupt for now. Without checksums nothing is found.
    pub(super) fn mend_all(&mut self, out: &mut RecordOut) -> Vec<FileId> {
        let mut left = self.corrupt();
        left.retain(|file| !self.mend_from_log(*file, out));
        for file in &left {
            self.fetch_good_copy(*file, out);
        }
        left
    }

    /// The files whose copy here has the wrong checksum.
    fn corrupt(&self) -> Vec<FileId> {
        if !self.identity.control.checksums {
            return Vec::new();
        }
        let files = self.store.files().iter();
        files.filter(|(_, copy)| !copy.is_sound()).map(|(file, _)| *file).collect()
    }

    /// Whether all copies here have the right checksum, as far as anybody can know.
    pub(super) fn is_intact(&self) -> bool {
        !self.identity.control.checksums || self.store.files().values().all(Copy::is_sound)
    }

    /// Puts what the log, or an update under way, has of a file in the place of the corrupt copy. Returns whether it
    /// did.
    fn mend_from_log(&mut self, file: FileId, out: &mut RecordOut) -> bool {
        let Some(write) = self.store.files().get(&file).map(|copy| copy.write) else { return false };
        let under_way =
            self.leadership.iter().flat_map(|leadership| leadership.under_way.iter().chain(&leadership.repeated));
        let mut known = self.store.find(write).into_iter().chain(under_way.map(|under_way| &under_way.update));
        let Some(copy) = known.find(|update| update.write == write).map(|update| update.copy()) else { return false };
        self.mend(self.identity.server, file, &copy, out)
    }

    fn mend(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut RecordOut) -> bool {
        if !mend(&mut self.store, &mut self.visible, file, copy) {
            return false;
        }
        out.note(Note::RotRepaired { file, from });
        self.write(LogRecord::Repair(file, copy.clone()), out);
        // Some may have got the corrupt copy from here, when there was no other.
        for server in
            self.leadership.iter().flat_map(|leadership| leadership.peers.keys()).filter(|server| **server != from)
        {
            out.send(*server, Message::GoodCopy { file, copy: copy.clone() });
        }
        true
    }

    pub(super) fn on_fetch_copy(&mut self, from: ServerId, file: FileId, out: &mut RecordOut) {
        let copy = self.store.files().get(&file).filter(|copy| !self.identity.control.checksums || copy.is_sound());
        let answer = match copy {
            Some(copy) => Message::GoodCopy { file, copy: copy.clone() },
            None => Message::NoGoodCopy { file },
        };
        out.send(from, answer);
    }

    pub(super) fn on_good_copy(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut RecordOut) {
        if self.store.files().get(&file).is_some_and(|own| !own.is_sound()) {
            self.mend(from, file, copy, out);
        }
    }
}
