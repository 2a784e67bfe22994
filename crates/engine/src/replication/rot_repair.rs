//! Bit rot: a copy whose checksum is wrong is not served, and is replaced from the log or by another member.

use super::mutation::{Mutation, broken};
use super::{Answer, Change, Copy, FileMap, Identity, Note, Out, Protocol, Snapshot};
use crate::sim::{FileId, NodeId, OperationId, ServerId};

/// Finds and repairs corrupt copies. A protocol says where its copies are and how it asks other members.
pub(super) trait RotRepair: Protocol {
    fn identity(&self) -> &Identity<Self::Settings>;

    /// The files at the end of the log.
    fn latest_files(&self) -> &FileMap;

    /// The latest copy of a file, rebuilt from its update if the server still has that.
    fn logged_copy(&self, file: FileId) -> Option<Copy>;

    /// Asks the other members for their copies of a file.
    fn fetch_good_copy(&self, file: FileId, out: &mut Out<Self>);

    /// Replaces the corrupt copy in memory and on disk, if `copy` is intact and of the same write. Returns whether it
    /// did.
    fn repair_copy(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut Out<Self>) -> bool;

    /// Whether a copy passes the checksum, or no checksum is verified.
    fn passes_check(&self, copy: &Copy) -> bool {
        !self.identity().control.checksums || copy.is_sound()
    }

    /// Answers a read with this copy, or reports it as corrupt and starts the repair. Returns whether it was served.
    fn serve(
        &self,
        (client, operation): (NodeId, OperationId),
        file: FileId,
        copy: Option<Copy>,
        out: &mut Out<Self>,
    ) -> bool {
        let is_served = copy.as_ref().is_none_or(|copy| self.passes_check(copy)) || broken(Mutation::ServeCorrupt);
        out.answer(client, operation, if is_served { Answer::Found(copy) } else { Answer::Corrupt });
        if !is_served {
            self.on_rot_found(file, out);
        }
        is_served
    }

    /// Refuses an edit of a corrupt copy, as it would a read, and starts the repair. Returns whether it did.
    fn refuse_edit_if_corrupt(
        &self,
        caller: (NodeId, OperationId),
        file: FileId,
        change: &Change,
        out: &mut Out<Self>,
    ) -> bool {
        let copy = self.latest_files().get(&file);
        if !matches!(change, Change::Edit(_)) || copy.is_none_or(|copy| self.passes_check(copy)) {
            return false;
        }
        let is_served = self.serve(caller, file, copy.cloned(), out);
        !is_served
    }

    /// A read or the scrub has met a corrupt copy. Without checksums nobody notices.
    fn on_rot_found(&self, file: FileId, out: &mut Out<Self>) {
        if self.identity().control.checksums {
            out.note(Note::RotFound { file });
            self.fetch_good_copy(file, out);
        }
    }

    /// Repairs a file from the server's own log, if it can.
    fn repair_from_log(&mut self, file: FileId, out: &mut Out<Self>) -> bool {
        self.logged_copy(file).is_some_and(|copy| self.repair_copy(self.identity().server, file, &copy, out))
    }

    /// Checks all copies, repairs what the log still has, and asks the others for the rest, which it returns.
    fn repair_all_copies(&mut self, out: &mut Out<Self>) -> Vec<FileId> {
        let corrupt = self.latest_files().iter().filter(|(_, copy)| !self.passes_check(copy));
        let mut left: Vec<FileId> = corrupt.map(|(file, _)| *file).collect();
        left.retain(|file| !self.repair_from_log(*file, out));
        for file in &left {
            self.fetch_good_copy(*file, out);
        }
        left
    }

    /// The copy to send to a member that asks for one.
    fn good_copy(&self, file: FileId) -> Option<Copy> {
        self.latest_files().get(&file).filter(|copy| self.passes_check(copy)).cloned()
    }

    /// Another member has sent its copy.
    fn on_good_copy(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut Out<Self>) {
        if self.latest_files().get(&file).is_some_and(|own| !own.is_sound()) {
            self.repair_copy(from, file, copy, out);
        }
    }

    /// Before a full copy is installed, replaces its corrupt files with intact local copies of the same writes.
    fn keep_intact_copies(&self, snapshot: &mut Snapshot) {
        for (file, own) in self.latest_files().iter().filter(|(_, own)| own.is_sound()) {
            if snapshot.files.get(file).is_some_and(|copy| copy.write == own.write && !self.passes_check(copy)) {
                snapshot.files.insert(*file, own.clone());
            }
        }
    }
}
