//! Questions about files, operations and backups.

use crate::check::{Acknowledged, Claim, LostWrite, SiteDifference, Statement};
use crate::client::Outcome;
use crate::replication::{Copy, Edit, GroupPlacement, Version, VersionedCopy};
use crate::sim::{ClientId, Content, EventId, FileId, GroupId, OperationId, ServerId, Time};
use crate::world::assessment::verdict::Verdict;
use crate::world::backups::recovery::Recovery;
use crate::world::backups::view::BackupView;
use crate::world::command::Command;
use crate::world::engine::World;
use crate::world::ledger::rows::{Ledger, LedgerRow};
use crate::world::membership::advice::Advice;
use crate::world::view::file::{FileDescription, SpreadView};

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

    /// The one of [`Self::files`] that has this name.
    #[must_use]
    pub fn written_file(&self, name: &str) -> Option<FileId> {
        self.cluster.catalogue.find(name).filter(|file| self.requests.history().has_file(*file))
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

    /// The survival ledger of this moment.
    #[must_use]
    pub fn ledger(&self) -> Ledger {
        self.ledger_reader().ledger()
    }

    /// One file's line in the ledger.
    #[must_use]
    pub fn ledger_row(&self, file: FileId) -> LedgerRow {
        self.ledger_reader().ledger_row(file)
    }

    /// The verdict on a file, and its reason with the claims that it makes.
    #[must_use]
    pub fn ledger_reason(&self, file: FileId) -> (Verdict, Statement) {
        self.ledger_reader().ledger_reason(file)
    }

    /// The acknowledged write that the ledger calls lost: the first that another write replaced, or else a current one.
    #[must_use]
    pub fn lost_write(&self, file: FileId) -> Option<LostWrite> {
        self.ledger_reader().lost_write(file)
    }

    /// Whether a file lacks acknowledged data now. A loss that a later write has replaced doesn't count.
    #[must_use]
    pub fn is_data_lost(&self, file: FileId) -> bool {
        self.assessor().is_data_lost(file)
    }

    /// Every acknowledged write of a file that is lost, in the order in which the losses were recorded.
    #[must_use]
    pub fn lost_writes(&self, file: FileId) -> Vec<LostWrite> {
        self.ledger_reader().lost_writes(file)
    }

    /// What one more failure could do to a file that is at risk, as a sentence; none for any other file.
    #[must_use]
    pub fn risk(&self, file: FileId) -> Option<Statement> {
        self.ledger_reader().risk(file)
    }

    /// A ledger's reason, followed by what a restore would bring back.
    #[must_use]
    pub fn with_restorable(&self, file: FileId, verdict: Verdict, reason: Statement) -> Statement {
        self.ledger_reader().with_restorable(file, verdict, reason)
    }

    /// Why a file can't be written or can't get its copies, and what an operator should do next.
    ///
    /// None if nothing is wrong, or if the cluster recovers by itself.
    #[must_use]
    pub fn advice(&self, file: FileId) -> Option<Advice> {
        self.ledger_reader().advice(file)
    }

    /// The group that a file lives in, if there is such a file.
    #[must_use]
    pub fn group_of(&self, file: FileId) -> Option<GroupId> {
        self.cluster.catalogue.group(file)
    }

    /// The number of groups, including those of removed services.
    #[must_use]
    pub fn group_count(&self) -> usize {
        self.cluster.catalogue.group_count()
    }

    /// The group that a file or a service of this name lives in, if there is one.
    #[must_use]
    pub fn group_named(&self, name: &str) -> Option<GroupId> {
        self.cluster.catalogue.group(self.cluster.catalogue.find(name)?)
    }

    /// Whether a file's number of copies can change.
    #[must_use]
    pub fn is_adjustable(&self, file: FileId) -> bool {
        self.membership.wanted_copies(file).is_some()
    }

    /// Whether any file is placed by the ring or is adjustable, so that its copies can be recreated elsewhere.
    #[must_use]
    pub fn has_ring_files(&self) -> bool {
        self.cluster
            .catalogue
            .groups()
            .any(|(_, spec)| matches!(spec.placement, GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_)))
    }

    /// The acknowledged versions of a file that were lost and then replaced by other acknowledged writes.
    #[must_use]
    pub fn lost_versions(&self, file: FileId) -> &[Version] {
        self.requests.history().overwritten_by_loss(file)
    }

    /// The contents of a write that is pending or ended recently.
    #[must_use]
    pub fn written_content(&self, write: OperationId) -> Option<&Content> {
        self.requests.written_by(write)
    }

    /// All values that a read returned, if there were several.
    #[must_use]
    pub fn siblings(&self, operation: OperationId) -> &[Copy] {
        self.requests.operations().get(operation).map_or(&[], |found| &found.siblings)
    }

    /// The tombstones among a read's siblings. Each has deleted some values, and left those that were written concurrently.
    #[must_use]
    pub fn tombstones(&self, operation: OperationId) -> &[Copy] {
        self.requests.operations().get(operation).map_or(&[], |found| &found.tombstones)
    }

    /// An operation's outcome. `None` while it is pending, or once it is no longer remembered.
    #[must_use]
    pub fn outcome_of(&self, operation: OperationId) -> Option<&Outcome> {
        self.requests.operations().get(operation)?.ended.as_ref().map(|(_, outcome)| outcome)
    }

    /// Whether an operation has begun, and its client has no answer yet.
    #[must_use]
    pub fn is_pending(&self, operation: OperationId) -> bool {
        self.requests.operations().get(operation).is_some_and(|found| found.ended.is_none())
    }

    /// Whether this event stored a copy that was corrupt when it arrived.
    #[must_use]
    pub fn stored_corrupt_copy(&self, event: EventId) -> bool {
        self.corrupt_stores.contains(&event)
    }

    /// The version of a file that a running server shows its readers. It may hold a newer one.
    #[must_use]
    pub fn visible_version(&self, server: ServerId, file: FileId) -> Option<Version> {
        Some(self.cluster.servers.instance(server, self.cluster.catalogue.group(file)?)?.copy_shown(file)?.version)
    }

    /// The copy of a file that a server would have after a crash.
    #[must_use]
    pub fn durable_copy(&self, server: ServerId, file: FileId) -> Option<&Copy> {
        self.cluster.servers.instance(server, self.cluster.catalogue.group(file)?)?.copy_on_disk(file)
    }

    /// The timestamp of a running server's copy, if timestamps decide between the writes of its file.
    #[must_use]
    pub fn timestamp(&self, server: ServerId, file: FileId, version: Version) -> Option<Time> {
        self.cluster.servers.instance(server, self.cluster.catalogue.group(file)?)?.timestamp(file, version)
    }

    /// What a write adds to a counter that is a CRDT, also if it gives a whole value.
    #[must_use]
    pub fn increment_of(&self, file: FileId, write: OperationId) -> Option<i64> {
        self.cluster
            .servers
            .instances_of(self.cluster.catalogue.group(file)?)
            .find_map(|(_, instance)| instance.increment_of(write))
    }

    /// Describes a file; none if there is no such file.
    #[must_use]
    pub fn describe(&self, file: FileId) -> Option<FileDescription> {
        self.viewer().describe(file)
    }

    /// How a file is spread over the servers; none if its protocol has a leader.
    #[must_use]
    pub fn spread(&self, file: FileId) -> Option<SpreadView> {
        self.viewer().spread(file)
    }

    /// Whether a server's copy of a file, in memory or on disk, is the intact result of this write. A shard is not.
    #[must_use]
    pub fn holds_write(&self, server: ServerId, file: FileId, write: OperationId) -> bool {
        self.viewer().holds_write(server, file, write)
    }

    /// A running server's values of a file, if version vectors decide which of them to keep.
    #[must_use]
    pub fn version_vectors(&self, server: ServerId, file: FileId) -> Vec<VersionedCopy> {
        self.viewer().version_vectors(server, file)
    }

    /// Whether the running restore covers this file.
    #[must_use]
    pub fn is_being_restored(&self, file: FileId) -> bool {
        self.backups.is_being_restored(file)
    }

    /// Whether a restore has sent a write of this file, as operation `first` or later, that was neither acknowledged nor refused.
    #[must_use]
    pub fn may_still_be_restored(&self, file: FileId, first: OperationId) -> bool {
        self.backups.has_open_write(file, first)
    }

    /// The ID that the next operation gets.
    #[must_use]
    pub fn next_operation_id(&self) -> OperationId {
        self.requests.operations().peek_id()
    }
}
