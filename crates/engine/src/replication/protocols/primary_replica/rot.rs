//! How a primary and its replicas read, check and repair their copies.

use super::{LogRecord, Message, PrimaryReplica, RecordOut, Settings};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair;
use crate::replication::store::repair_copy;
use crate::replication::{Copy, FileMap, Identity, Note};
use crate::sim::{FileId, NodeId, OperationId, ServerId};

impl PrimaryReplica {
    /// Answers a read with the visible copy, or reports that it is corrupt and starts a repair.
    pub(super) fn answer_read(&mut self, client: NodeId, operation: OperationId, file: FileId, out: &mut RecordOut) {
        self.serve((client, operation), file, self.visible.get(&file).cloned(), out);
    }

    /// Checks the next copy in turn.
    pub(super) fn scrub_next(&mut self, out: &mut RecordOut) {
        if let Some(file) = self.scrubber.check_next(self.store.files()) {
            self.on_rot_found(file, out);
        }
    }

    /// A corrupt file that keeps the primary from sending this server a full copy, if any. With checksums, a corrupt
    /// copy is never sent to a server that may have a good one, even an older one, since it would be overwritten. Files
    /// whose updates are in the log or in flight are repaired at once, and the rest are requested from the other
    /// members.
    pub(super) fn held_up_by(&mut self, server: ServerId, out: &mut RecordOut) -> Option<FileId> {
        let corrupt = self.repair_all_copies(out);
        let peer = self.peer(server)?;
        corrupt.into_iter().find(|file| !peer.lacks_good_copy.contains(file) && !broken(Mutation::SendCorrupt))
    }

    /// Whether all local copies pass the checksum, if checksums are on.
    pub(super) fn is_intact(&self) -> bool {
        self.store.files().iter().all(|(_, copy)| self.passes_check(copy))
    }

    pub(super) fn on_fetch_copy(&mut self, from: ServerId, file: FileId, out: &mut RecordOut) {
        out.send(
            from,
            self.good_copy(file).map_or(Message::NoGoodCopy { file }, |copy| Message::GoodCopy { file, copy }),
        );
    }
}

impl RotRepair for PrimaryReplica {
    fn identity(&self) -> &Identity<Settings> {
        &self.identity
    }

    fn latest_files(&self) -> &FileMap {
        self.store.files()
    }

    fn logged_copy(&self, file: FileId) -> Option<Copy> {
        let write = self.store.files().get(&file)?.write;
        let in_flight =
            self.leadership.iter().flat_map(|leadership| leadership.in_flight.iter().chain(&leadership.repeated));
        let mut updates = self.store.find(write).into_iter().chain(in_flight.map(|in_flight| &in_flight.update));
        updates.find(|update| update.write == write).map(|update| update.copy())
    }

    fn fetch_good_copy(&self, file: FileId, out: &mut RecordOut) {
        let members = self.membership.in_sync.union(&self.membership.joining);
        for server in members.filter(|server| **server != self.identity.server) {
            out.send(*server, Message::FetchCopy { file });
        }
    }

    fn repair_copy(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut RecordOut) -> bool {
        if !repair_copy(&mut self.store, &mut self.visible, file, copy) {
            return false;
        }
        out.note(Note::RotRepaired { file, from });
        self.write(LogRecord::Repair(file, copy.clone()), out);
        // Peers may have received the corrupt copy from here when there was no better one.
        for server in
            self.leadership.iter().flat_map(|leadership| leadership.peers.keys()).filter(|server| **server != from)
        {
            out.send(*server, Message::GoodCopy { file, copy: copy.clone() });
        }
        true
    }
}
