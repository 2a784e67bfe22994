//! How a chain reads, checks and repairs its copies.

use super::{Chain, ChainOut, Message, Query, Settings};
use crate::replication::log_disk::LogRecord;
use crate::replication::rot_repair::RotRepair;
use crate::replication::store::mend;
use crate::replication::{Copy, FileMap, Identity, Note};
use crate::sim::{FileId, ServerId};

/// How often a full copy is put off while others may still send a good copy of what is corrupt here.
const PUT_OFF_LIMIT: u8 = 3;

impl Chain {
    /// Answers a read with what is visible here, or says that the copy is corrupt and has it repaired.
    pub(super) fn answer_read(&mut self, query: Query, out: &mut ChainOut) {
        self.serve((query.client, query.operation), query.file, self.visible.get(&query.file).cloned(), out);
    }

    /// The tail has said up to where all have everything: the client gets the file as it was then.
    pub(super) fn answer_as_of(&mut self, query: Query, index: u64, out: &mut ChainOut) {
        if index < self.store.base_index() {
            // The log has forgotten it: what is settled here is newer.
            self.answer_read(query, out);
        } else {
            self.serve((query.client, query.operation), query.file, self.store.copy_at(query.file, index), out);
        }
    }

    /// Checks the next copy in turn.
    pub(super) fn scrub_next(&mut self, out: &mut ChainOut) {
        if let Some(file) = self.scrubber.check_next_in(self.store.file_map()) {
            self.on_rot_found(file, out);
        }
    }

    /// Whether a full copy may go out: nothing in it is corrupt, or nobody has sent anything better.
    pub(super) fn is_fit_to_copy(&mut self, out: &mut ChainOut) -> bool {
        let is_corrupt = !self.mend_all(out).is_empty();
        self.put_off = if is_corrupt { (self.put_off + 1) % PUT_OFF_LIMIT } else { 0 };
        self.put_off == 0
    }

    pub(super) fn on_fetch_copy(&self, from: ServerId, file: FileId, out: &mut ChainOut) {
        if let Some(copy) = self.good_copy(file) {
            out.send(from, Message::GoodCopy { file, copy });
        }
    }
}

impl RotRepair for Chain {
    fn identity(&self) -> &Identity<Settings> {
        &self.identity
    }

    fn latest_files(&self) -> &FileMap {
        self.store.file_map()
    }

    fn logged_copy(&self, file: FileId) -> Option<Copy> {
        self.store.find(self.store.file_map().get(&file)?.write).map(|update| update.copy())
    }

    fn fetch_good_copy(&self, file: FileId, out: &mut ChainOut) {
        let links = self.route.links.iter().map(|link| link.server);
        for server in links.chain(self.route.learner).filter(|server| *server != self.identity.server) {
            out.send(server, Message::FetchCopy { file });
        }
    }

    fn mend(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut ChainOut) -> bool {
        if !mend(&mut self.store, &mut self.visible, file, copy) {
            return false;
        }
        out.note(Note::RotRepaired { file, from });
        self.write(LogRecord::Repair(file, copy.clone()), out);
        true
    }
}
