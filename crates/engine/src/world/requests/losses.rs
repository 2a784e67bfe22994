//! Corrects the history for what no client's answer shows: missing writes, and restores.

use super::{CLIENT, Requests};
use crate::check::LostWrite;
use crate::replication::{Revision, Update};
use crate::sim::{FileId, OperationId};

impl Requests {
    /// Records which acknowledged writes are missing, before a new write hides that.
    pub fn mark_missing(&mut self, file: FileId, missing: &[Revision]) {
        self.history.mark_missing(file, missing);
    }

    pub fn set_losses(&mut self, file: FileId, losses: Vec<LostWrite>) {
        self.history.set_losses(file, losses);
    }

    /// Makes the first client's next write of a file replace every earlier one.
    pub fn learn_all(&mut self, file: FileId) {
        self.contexts.learn_all(CLIENT, file, self.history.revisions(file));
    }

    /// The update also replaces the writes that no site has any more.
    pub(super) fn replace_all_earlier(&mut self, update: &Update) {
        let earlier = self.history.frontier(update.file).iter().filter(|write| write.version < update.version);
        self.history.on_coordinated(&Update { replaces: earlier.copied().collect(), ..update.clone() });
    }

    pub fn on_restored(&mut self, file: FileId, restored: &[OperationId], discarded: Vec<LostWrite>) {
        self.history.on_restored(file, restored);
        for lost in discarded {
            self.history.on_discarded(file, lost);
        }
    }

    /// The number of a file's writes that were lost to failures, and then replaced.
    pub fn destroyed_writes(&self, file: FileId) -> usize {
        self.history
            .losses(file)
            .iter()
            .filter(|lost| lost.outranked_by.is_none() && lost.overwritten_by.is_none() && !lost.by_restore)
            .count()
    }
}
