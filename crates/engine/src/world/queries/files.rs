//! Questions about files, operations and backups.

use crate::check::{Acknowledged, Claim, LostWrite, SiteDifference, Statement};
use crate::replication::Edit;
use crate::sim::{ClientId, Content, FileId, OperationId};
use crate::world::backups::recovery::Recovery;
use crate::world::backups::view::BackupView;
use crate::world::command::Command;
use crate::world::engine::World;
use crate::world::membership::advice::Advice;

impl World {
    /// What an operation wrote or read, and its edit. Both are known only for a file that is edited or merged.
    #[must_use]
    pub fn recorded_value(&self, operation: OperationId) -> (Option<&Content>, Option<&Edit>) {
        self.requests
            .values()
            .get(operation)
            .map_or((None, None), |recorded| (recorded.content.as_ref(), recorded.edit.as_ref()))
    }

    /// The last acknowledged write of a file, if any.
    #[must_use]
    pub fn acknowledged(&self, file: FileId) -> Option<Acknowledged> {
        self.requests.acknowledged(file)
    }

    /// What a write stores, if it is pending or among the last 200 operations.
    #[must_use]
    pub fn written_by(&self, operation: OperationId) -> Option<&crate::sim::Content> {
        self.requests.written_by(operation)
    }

    /// Whether a file is edited or merged, so that it is judged by its values.
    #[must_use]
    pub fn records_values(&self, file: FileId) -> bool {
        self.requests.records_values(file)
    }

    /// Why an operation failed, as a clause about the moment at which it ended; none if it did not fail, or too long ago.
    #[must_use]
    pub fn failure(&self, operation: OperationId) -> Option<&Statement> {
        self.requests.operations().get(operation)?.failure.as_deref()
    }

    /// The files that were ever written.
    pub fn files(&self) -> impl Iterator<Item = FileId> + '_ {
        self.requests.history().files()
    }

    /// The oldest operation on a file that has waited for a whole attempt, counted as 1 to 5 s, and a clause that says why.
    #[must_use]
    pub fn overdue(&self, file: FileId) -> Option<(OperationId, Statement)> {
        self.assessor().overdue(file)
    }

    /// Why the leader of a file can't serve it now, or why there is none, as a clause.
    #[must_use]
    pub fn outage(&self, file: FileId) -> Option<Statement> {
        self.assessor().outage(file)
    }

    /// How many servers, up or down, have the last acknowledged version on disk, intact.
    #[must_use]
    pub fn fresh_copies(&self, file: FileId) -> usize {
        self.assessor().fresh_copies(file)
    }

    /// How many disks can be lost now, whichever they are, without losing an acknowledged file; none without such a file.
    #[must_use]
    pub fn losses_survived(&self) -> Option<usize> {
        self.assessor().losses_survived()
    }

    /// Whether a client can't find the server through which another client still reads some file.
    #[doc(hidden)]
    #[must_use]
    pub fn lacks_route_of(&self, client: ClientId, other: ClientId) -> bool {
        self.assessor().lacks_route_of(client, other)
    }

    /// Two running sites that disagree about a file, preferably two with the same updates. None if all agree, or if the
    /// file's protocol has no sites. Corrupt copies are left out.
    #[must_use]
    pub fn site_difference(&self, file: FileId) -> Option<SiteDifference> {
        self.assessor().site_difference(file)
    }

    /// An operation whose change the current contents of a file include more than once.
    #[must_use]
    pub fn applied_twice(&self, file: FileId) -> Option<OperationId> {
        self.assessor().applied_twice(file)
    }

    /// The acknowledged write that a repetition of an earlier one has replaced.
    #[must_use]
    pub fn undone_write(&self, file: FileId) -> Option<LostWrite> {
        self.assessor().undone_write(file)
    }

    /// Whether a file counts an edit more than once, or is still there after a deletion that began after its write.
    #[must_use]
    pub fn has_wrong_contents(&self, file: FileId) -> bool {
        self.assessor().has_wrong_contents(file)
    }

    /// Why a file can't be written or can't get its copies, and what an operator should do next.
    ///
    /// None if nothing is wrong, if the cluster recovers by itself, or if the file's protocol has no leader.
    #[must_use]
    pub fn advice(&self, file: FileId) -> Option<Advice> {
        self.planner().next_intervention(file, self.backups.has_unfinished_restore())
    }

    /// Whether a restore is running. Clients' writes to its files are refused meanwhile.
    #[must_use]
    pub fn is_restoring(&self) -> bool {
        self.backups.is_restoring()
    }

    /// Every restore so far, oldest first.
    #[must_use]
    pub fn recoveries(&self) -> &[Recovery] {
        self.backups.recoveries()
    }

    /// The newest version of a file that an available backup holds, as a [`Claim::Restorable`].
    #[must_use]
    pub fn restorable(&self, file: FileId) -> Option<Claim> {
        self.backups.restorable(self.assessor(), file)
    }

    /// The restore that brings back the most recently deleted file, or else the newest state. None if no restore can start.
    #[must_use]
    pub fn suggested_restore(&self) -> Option<Command> {
        self.backups.suggested_restore(self.assessor())
    }

    /// Its backups.
    #[must_use]
    pub fn backups(&self) -> Vec<BackupView> {
        self.backups.views(self.assessor())
    }
}
