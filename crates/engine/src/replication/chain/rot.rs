//! Bit rot: a copy whose checksum is wrong is not served, and is replaced by a good one of another member.

use super::{Chain, ChainOut, Message, Query};
use crate::replication::log_disk::LogRecord;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::store::mend;
use crate::replication::{Answer, Copy, Note};
use crate::sim::{FileId, ServerId};

/// How often a full copy is put off while others may still send a good copy of what is corrupt here.
const PUT_OFF_LIMIT: u8 = 3;

impl Chain {
    /// Answers a read with what is visible here, or says that the copy is corrupt and has it repaired.
    pub(super) fn answer_read(&mut self, query: Query, out: &mut ChainOut) {
        let copy = self.visible.get(&query.file).cloned();
        self.answer_with(query, copy, out);
    }

    /// The tail has said up to where all have everything: the client gets the file as it was then.
    pub(super) fn answer_as_of(&mut self, query: Query, index: u64, out: &mut ChainOut) {
        if index < self.store.base_index() {
            // The log has forgotten it: what is settled here is newer.
            self.answer_read(query, out);
        } else {
            let copy = self.store.copy_at(query.file, index);
            self.answer_with(query, copy, out);
        }
    }

    fn answer_with(&mut self, query: Query, copy: Option<Copy>, out: &mut ChainOut) {
        let Query { client, operation, file } = query;
        let is_served = !self.identity.control.checksums
            || copy.as_ref().is_none_or(Copy::is_sound)
            || broken(Mutation::ServeCorrupt);
        let answer = if is_served { Answer::Found(copy) } else { Answer::Corrupt };
        out.answer(client, operation, answer);
        if !is_served {
            out.note(Note::RotFound { file });
            self.fetch_good_copy(file, out);
        }
    }

    /// Checks the next copy in turn.
    pub(super) fn scrub_next(&mut self, out: &mut ChainOut) {
        let corrupt = self.scrubber.check_next(self.store.files());
        if let Some(file) = corrupt.filter(|_| self.identity.control.checksums) {
            out.note(Note::RotFound { file });
            self.fetch_good_copy(file, out);
        }
    }

    fn fetch_good_copy(&self, file: FileId, out: &mut ChainOut) {
        let links = self.route.links.iter().map(|link| link.server);
        for server in links.chain(self.route.learner).filter(|server| *server != self.identity.server) {
            out.send(server, Message::FetchCopy { file });
        }
    }

    /// Looks for damage in all copies, mends what the log still has, and asks the others for the rest; returns the files that
    /// stay corrupt for now. Without checksums nothing is found.
    pub(super) fn mend_all(&mut self, out: &mut ChainOut) -> Vec<FileId> {
        if !self.identity.control.checksums {
            return Vec::new();
        }
        let files = self.store.files().iter();
        let mut left: Vec<FileId> = files.filter(|(_, copy)| !copy.is_sound()).map(|(file, _)| *file).collect();
        left.retain(|file| {
            let write = self.store.files().get(file).map(|copy| copy.write);
            let known = write.and_then(|write| self.store.find(write)).map(|update| update.copy());
            !known.is_some_and(|copy| self.mend(self.identity.server, *file, &copy, out))
        });
        for file in &left {
            self.fetch_good_copy(*file, out);
        }
        left
    }

    /// Whether a full copy may go out: nothing in it is corrupt, or nobody has sent anything better.
    pub(super) fn is_fit_to_copy(&mut self, out: &mut ChainOut) -> bool {
        let is_corrupt = !self.mend_all(out).is_empty();
        self.put_off = if is_corrupt { (self.put_off + 1) % PUT_OFF_LIMIT } else { 0 };
        self.put_off == 0
    }

    fn mend(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut ChainOut) -> bool {
        if !mend(&mut self.store, &mut self.visible, file, copy) {
            return false;
        }
        out.note(Note::RotRepaired { file, from });
        self.write(LogRecord::Repair(file, copy.clone()), out);
        true
    }

    pub(super) fn on_fetch_copy(&self, from: ServerId, file: FileId, out: &mut ChainOut) {
        let copy = self.store.files().get(&file).filter(|copy| !self.identity.control.checksums || copy.is_sound());
        if let Some(copy) = copy.cloned() {
            out.send(from, Message::GoodCopy { file, copy });
        }
    }

    pub(super) fn on_good_copy(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut ChainOut) {
        if self.store.files().get(&file).is_some_and(|own| !own.is_sound()) {
            self.mend(from, file, copy, out);
        }
    }
}
