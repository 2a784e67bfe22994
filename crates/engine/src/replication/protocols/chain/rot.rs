//! How a chain reads, checks and repairs its copies.

use super::{Chain, ChainOut, Message, Query, Settings};
use crate::replication::log_disk::LogRecord;
use crate::replication::rot_repair::RotRepair;
use crate::replication::store::repair_copy;
use crate::replication::{Copy, FileMap, Identity, Note};
use crate::sim::{FileId, ServerId};

/// The number of attempts at a full copy during which other members may still repair a corrupt local copy.
const POSTPONE_LIMIT: u8 = 3;

impl Chain {
    /// Answers a read with the visible copy, or reports that it is corrupt and starts a repair.
    pub(super) fn answer_read(&mut self, query: Query, out: &mut ChainOut) {
        self.serve((query.client, query.operation), query.file, self.visible.get(&query.file).cloned(), out);
    }

    /// Answers a read with the file as of `index`, the settled index that the reader reported.
    pub(super) fn answer_as_of(&mut self, query: Query, index: u64, out: &mut ChainOut) {
        if index < self.store.base_index() {
            // The log no longer reaches back that far, so the locally settled version is newer.
            self.answer_read(query, out);
        } else {
            self.serve((query.client, query.operation), query.file, self.store.copy_at(query.file, index), out);
        }
    }

    /// Checks the next copy in turn.
    pub(super) fn scrub_next(&mut self, out: &mut ChainOut) {
        if let Some(file) = self.scrubber.check_next(self.store.files()) {
            self.on_rot_found(file, out);
        }
    }

    /// Whether a full copy may be sent: nothing in it is corrupt, or the wait for a repair is over.
    pub(super) fn may_send_full_copy(&mut self, out: &mut ChainOut) -> bool {
        let is_corrupt = !self.repair_all_copies(out).is_empty();
        self.postponed_copies = if is_corrupt { (self.postponed_copies + 1) % POSTPONE_LIMIT } else { 0 };
        self.postponed_copies == 0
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
        self.store.files()
    }

    fn logged_copy(&self, file: FileId) -> Option<Copy> {
        self.store.find(self.store.files().get(&file)?.write).map(|update| update.copy())
    }

    fn fetch_good_copy(&self, file: FileId, out: &mut ChainOut) {
        let links = self.route.links.iter().map(|link| link.server);
        for server in links.chain(self.route.learner).filter(|server| *server != self.identity.server) {
            out.send(server, Message::FetchCopy { file });
        }
    }

    fn repair_copy(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut ChainOut) -> bool {
        if !repair_copy(&mut self.store, &mut self.visible, file, copy) {
            return false;
        }
        out.note(Note::RotRepaired { file, from });
        self.write(LogRecord::Repair(file, copy.clone()), out);
        true
    }
}
