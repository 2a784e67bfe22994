//! The history of all writes, as a graph: which write replaced which, and which of them were acknowledged.
//!
//! A write replaces the revisions that its server knew: one in a log, several where concurrent writes met. The
//! *frontier* is the set of acknowledged writes that no other acknowledged write replaces. If a protocol's contract
//! orders writes, the frontier has one revision at most, and of two concurrent ones one was lost. Otherwise both count
//! until a later write replaces them. Under last-writer-wins the frontier is the acknowledged write with the latest
//! timestamp, and it loses every other one that it doesn't replace.

use std::collections::{BTreeMap, BTreeSet};

use self::attempts::{Attempt, Attempts};
use crate::replication::{Change, Epoch, Revision, Revisions, Update, Version, WriteOrder, edit};
use crate::sim::{FileId, OperationId, SharedMap, Time};

/// A write that a server has logged.
#[derive(Clone, Debug)]
struct LoggedWrite {
    /// Its parents in the graph.
    replaces: Revisions,
    contents: Contents,
    /// How many writes of the file had been logged before.
    order: u64,
    /// Its own epoch, or a later one in which a server acknowledged it.
    answered_in: Epoch,
    /// Under last-writer-wins, the latest timestamp that a server gave it.
    timestamp: Option<Time>,
    /// Whether it is a deletion whose tombstone a server has dropped.
    is_forgotten: bool,
    /// Whether no server had it when the last write of its file began.
    is_missing: bool,
    recorded: Recorded,
    /// The first operation that began after its ack.
    ended_before: Option<OperationId>,
    /// If it repeats an acknowledged write: the latest acknowledged operation when it was logged.
    repeated_after: Option<OperationId>,
    attempt: Attempt,
}

/// What a write leaves in its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Contents {
    Deleted,
    /// Intact bytes that are not a whole number.
    Text,
    Other,
}

/// Whether a write is already in `FileHistory::losses` and in `FileHistory::lost`.
#[derive(Clone, Copy, Debug, Default)]
struct Recorded {
    in_losses: bool,
    in_lost: bool,
}

/// An acknowledged write that is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LostWrite {
    /// The version that it created.
    pub version: Version,
    /// The client operation.
    pub operation: OperationId,
    /// Whether it deleted the file.
    pub deletes: bool,
    /// The write with a later timestamp that replaced it, if that is why it was lost.
    pub outranked_by: Option<Version>,
    /// Whether a restore replaced it with an earlier state.
    pub by_restore: bool,
    /// The edit that replaced it with a value computed without it, if it is a lost update.
    pub overwritten_by: Option<Version>,
    /// The version that replaced it with an earlier write, if a delayed request was applied again.
    pub undone_by: Option<Version>,
}

impl LostWrite {
    pub(crate) fn discarded(version: Version, operation: OperationId) -> Self {
        Self {
            version,
            operation,
            deletes: false,
            outranked_by: None,
            by_restore: true,
            overwritten_by: None,
            undone_by: None,
        }
    }
}

/// The history of one file.
#[derive(Clone, Debug, Default)]
struct FileHistory {
    /// The writes that still matter. Ancestors of an acknowledged write are pruned.
    written: BTreeMap<Revision, LoggedWrite>,
    /// How many writes were logged.
    count: u64,
    /// The acknowledged writes that no other acknowledged write replaces. At most one if writes are ordered.
    frontier: Revisions,
    /// Acknowledged versions that another acknowledged write replaced without having seen them.
    lost: Vec<Version>,
    /// The writes in `lost`, plus those that were on no server when a write that had seen them began.
    losses: Vec<LostWrite>,
    /// Whether any tombstone was ever dropped. If not, reads skip the search for one.
    has_forgotten: bool,
    /// If the order of its writes is unknown: the acknowledged ones that no acknowledged write is known to replace.
    /// Any write that is not pruned may then be the last.
    unordered: Vec<Revision>,
    /// The acknowledged write that began last.
    latest: Option<(OperationId, Version)>,
    /// An acknowledged deletion that began after a write, and that this write survives because the two are concurrent.
    overridden: Option<Revision>,
    /// An acknowledged deletion that a concurrent write survives, whichever of the two began first.
    concurrent_deletion: Option<Revision>,
    /// Of the writes that reached a server only after they had been replaced, the one with the latest timestamp.
    delayed: Option<(Time, Revision)>,
    /// If its values are recorded: the acknowledged changes that no acknowledged change is known to account for.
    unaccounted: Option<Vec<Revision>>,
    /// Whether a write was ever logged again after its acknowledgement. If not, the ledger skips the search for one.
    has_repetition: bool,
    attempts: Attempts,
}

/// An acknowledged write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Acknowledged {
    /// The revision that it created.
    pub revision: Revision,
    /// Whether it deleted the file.
    pub deletes: bool,
}

/// The history of all writes and their acknowledgements.
#[derive(Clone, Debug, Default)]
pub struct WriteHistory {
    files: SharedMap<FileId, FileHistory>,
    /// The revision behind each answer to an operation, until the client receives one of the answers. Without an
    /// idempotency key, each retry of an operation creates another version.
    answered: BTreeMap<(OperationId, Version), Revision>,
}

impl WriteHistory {
    /// A write was logged.
    pub fn on_logged(&mut self, update: &Update) {
        let contents = match &update.change {
            Change::Delete => Contents::Deleted,
            Change::Put(content) if !content.is_corrupt() && edit::is_text(content.bytes()) => Contents::Text,
            Change::Put(_) | Change::Edit(_) => Contents::Other,
        };
        let history = self.file(update.file);
        let revision = update.revision();
        let order = history.count;
        // Without a log, epochs restart once all disks are lost, so only the logging order says which write is later.
        let answered_in = if update.position.index == 0 { Epoch(0) } else { revision.epoch };
        let replaces = update.replaces.clone();
        let written = LoggedWrite {
            replaces,
            contents,
            order,
            answered_in,
            timestamp: None,
            is_forgotten: false,
            is_missing: false,
            recorded: Recorded::default(),
            ended_before: None,
            repeated_after: None,
            attempt: Attempt::default(),
        };
        history.count += 1;
        history.written.insert(revision, written);
    }

    /// A server accepted a write that its client had already recorded. The server may know more ancestors than the
    /// client did.
    pub fn on_coordinated(&mut self, update: &Update) {
        if let Some(written) = self.file(update.file).written.get_mut(&update.revision()) {
            let all: BTreeSet<_> =
                [&written.replaces, &update.replaces].into_iter().flat_map(Revisions::as_slice).copied().collect();
            written.replaces = all.into_iter().collect();
        }
    }

    /// A server accepted a write that no client has recorded. A retry through another server is the same write.
    pub(crate) fn on_accepted(&mut self, update: &Update) {
        if self.files.get(&update.file).is_some_and(|history| history.written.contains_key(&update.revision())) {
            self.on_coordinated(update);
        } else {
            self.on_logged(update);
        }
    }

    /// The writes that a write which begins now is certain to replace, if their order is unknown.
    pub(crate) fn completed(&self, file: FileId) -> Revisions {
        self.files.get(&file).into_iter().flat_map(|history| history.unordered.iter().copied()).collect()
    }

    /// Marks exactly these writes of a file's frontier as missing from every server.
    pub(crate) fn mark_missing(&mut self, file: FileId, missing: &[Revision]) {
        let Some(history) = self.files.get(&file) else { return };
        let is_wrong = |write: &&Revision| history.is_missing(**write) != missing.contains(write);
        for write in history.frontier.as_slice().iter().filter(is_wrong).copied().collect::<Vec<_>>() {
            self.file(file).written.entry(write).and_modify(|written| written.is_missing = !written.is_missing);
        }
    }

    /// A server accepted a write. The missing writes that it claims to replace stay lost, unless it is a retry of one.
    pub(crate) fn on_taken(&mut self, file: FileId, revision: Revision) {
        let Some(history) = self.files.get(&file) else { return };
        let is_missing = |write: &&Revision| history.is_missing(**write);
        for write in history.frontier.as_slice().iter().filter(is_missing).copied().collect::<Vec<_>>() {
            let history = self.file(file);
            if write.write.operation == revision.write.operation {
                history.written.entry(write).and_modify(|written| written.is_missing = false);
            } else if history.descends_from(revision, write) {
                history.record_loss(write, None);
            }
        }
    }

    /// Whether the last acknowledged change is a deletion, and this write builds on nothing from before it.
    pub(crate) fn began_after_deletion(&self, file: FileId, revision: Revision) -> bool {
        let last = self.last_acknowledged(file).zip(self.files.get(&file));
        last.is_some_and(|(last, history)| history.began_after_deletion(revision, last.revision))
    }

    /// The acknowledged writes that were lost and replaced by other writes.
    pub(crate) fn losses(&self, file: FileId) -> &[LostWrite] {
        self.files.get(&file).map_or(&[], |history| &history.losses)
    }

    pub(crate) fn set_losses(&mut self, file: FileId, losses: Vec<LostWrite>) {
        self.file(file).losses = losses;
    }

    pub(crate) fn as_lost(&self, file: FileId, write: Revision) -> LostWrite {
        let deletes = self.files.get(&file).is_some_and(|history| history.deletes(write));
        LostWrite {
            version: write.version,
            operation: write.write.operation,
            deletes,
            outranked_by: None,
            by_restore: false,
            overwritten_by: None,
            undone_by: None,
        }
    }

    /// The writes of a file that no acknowledged write has replaced.
    pub(crate) fn revisions(&self, file: FileId) -> impl Iterator<Item = Revision> + '_ {
        self.files.get(&file).into_iter().flat_map(|history| history.written.keys().copied())
    }

    /// A restore has brought back what these operations wrote.
    pub(crate) fn on_restored(&mut self, file: FileId, operations: &[OperationId]) {
        self.file(file).restore(operations);
    }

    /// A restore has replaced this write with an earlier state.
    pub(crate) fn on_discarded(&mut self, file: FileId, write: LostWrite) {
        let losses = &mut self.file(file).losses;
        if losses.iter().all(|lost| lost.operation != write.operation) {
            losses.push(write);
        }
    }

    /// A server gave a write a timestamp.
    pub fn on_timestamped(&mut self, file: FileId, revision: Revision, timestamp: Time) {
        let history = self.file(file);
        match history.written.get_mut(&revision) {
            Some(written) => written.timestamp = written.timestamp.max(Some(timestamp)),
            None => history.delayed = history.delayed.max(Some((timestamp, revision))),
        }
    }

    /// A server has dropped the tombstone of a deletion.
    pub(crate) fn on_deletion_forgotten(&mut self, file: FileId, revision: Revision) {
        let history = self.file(file);
        if let Some(written) = history.written.get_mut(&revision) {
            written.is_forgotten = true;
            history.has_forgotten = true;
        }
    }

    /// Whether a write was replaced by a deletion whose tombstone a server has dropped since.
    pub(crate) fn has_forgotten_deletion(&self, file: FileId, write: Revision) -> bool {
        let histories = self.files.get(&file).into_iter().filter(|history| history.has_forgotten);
        let mut written = histories.flat_map(|history| &history.written);
        written.any(|(deletion, written)| written.is_forgotten && self.descends_from(file, *deletion, write))
    }

    /// Whether an acknowledged write has replaced this one.
    #[must_use]
    pub fn is_superseded(&self, file: FileId, revision: Revision) -> bool {
        self.files.get(&file).is_some_and(|history| {
            let is_later = |last: &Revision| history.wins_over(*last, revision);
            !history.written.contains_key(&revision) || history.frontier.as_slice().iter().any(is_later)
        })
    }

    /// A server acknowledged a write in this epoch.
    pub fn on_answered(&mut self, update: &Update, epoch: Epoch) {
        self.on_revision_answered(update.file, update.revision(), epoch);
    }

    pub(crate) fn on_revision_answered(&mut self, file: FileId, revision: Revision, epoch: Epoch) {
        self.answered.insert((revision.write.operation, revision.version), revision);
        if epoch > revision.epoch
            && let Some(written) = self.file(file).written.get_mut(&revision)
        {
            written.answered_in = written.answered_in.max(epoch);
        }
    }

    /// A client received an acknowledgement. `order` is how the file's writes are ordered.
    pub fn on_acknowledged(&mut self, file: FileId, operation: OperationId, version: Version, order: WriteOrder) {
        let answered = self.take_answer(operation, version);
        let history = self.file(file);
        let matches = |revision: &&Revision| revision.version == version && revision.write.operation == operation;
        let known = answered.or_else(|| history.written.keys().rfind(matches).copied());
        if let Some(revision) = known {
            history.acknowledge(revision, order);
        }
    }

    /// The files that were ever logged.
    pub fn files(&self) -> impl Iterator<Item = FileId> + '_ {
        self.files.iter().map(|(file, _)| *file)
    }

    pub(crate) fn has_file(&self, file: FileId) -> bool {
        self.files.get(&file).is_some()
    }

    /// The acknowledged writes of a file that no other acknowledged write replaces. A client may expect to find them.
    #[must_use]
    pub fn frontier(&self, file: FileId) -> &[Revision] {
        self.files.get(&file).map_or(&[], |history| history.frontier.as_slice())
    }

    /// The last acknowledged write of a file. Among concurrent writes, the one that was logged last.
    #[must_use]
    pub fn last_acknowledged(&self, file: FileId) -> Option<Acknowledged> {
        let history = self.files.get(&file)?;
        let known = history.frontier.as_slice().iter().filter_map(|one| Some((*one, history.written.get(one)?)));
        let (revision, written) = known.max_by_key(|(_, written)| written.order)?;
        Some(Acknowledged { revision, deletes: written.contents == Contents::Deleted })
    }

    /// Whether `revision` is `ancestor` or one of its descendants.
    #[must_use]
    pub fn descends_from(&self, file: FileId, revision: Revision, ancestor: Revision) -> bool {
        let comes_after =
            |history: &FileHistory| history.descends_from(revision, ancestor) && !history.wins_over(ancestor, revision);
        self.files.get(&file).is_some_and(comes_after)
    }

    /// Whether a server that has both writes keeps only the first.
    pub(crate) fn replaces(&self, file: FileId, revision: Revision, other: Revision) -> bool {
        self.files.get(&file).is_some_and(|history| history.wins_over(revision, other))
            || (revision.version > other.version && self.descends_from(file, revision, other))
    }

    /// The acknowledged versions that were lost and replaced by other writes.
    #[must_use]
    pub fn overwritten_by_loss(&self, file: FileId) -> &[Version] {
        self.files.get(&file).map_or(&[], |history| &history.lost)
    }

    /// Returns the revision behind this answer, and forgets all answers to the operation.
    fn take_answer(&mut self, operation: OperationId, version: Version) -> Option<Revision> {
        let mut answer = None;
        let all = (operation, Version(0))..=(operation, Version(u64::MAX));
        while let Some((key, revision)) = self.answered.range(all.clone()).next().map(|(key, found)| (*key, *found)) {
            self.answered.remove(&key);
            if key.1 == version {
                answer = Some(revision);
            }
        }
        answer
    }

    fn file(&mut self, file: FileId) -> &mut FileHistory {
        self.files.get_or_insert_default(&file)
    }
}

mod attempts;
mod file;
mod values;

#[cfg(test)]
mod tests;
