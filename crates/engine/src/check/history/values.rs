//! What the history keeps for judging values, and the order in which clients saw the writes.

use super::{Contents, LostWrite, WriteHistory};
use crate::replication::{Revision, Version};
use crate::sim::{FileId, OperationId};

impl WriteHistory {
    /// A client is about to get an acknowledgement, before the operation `next` begins. Returns the revision behind it.
    pub(crate) fn on_ended(
        &mut self,
        file: FileId,
        write: (OperationId, Version),
        next: OperationId,
    ) -> Option<Revision> {
        let revision = self.answered.get(&write).copied();
        let history = self.file(file);
        history.latest = history.latest.max(Some(write));
        let is_it = |one: &&Revision| (one.write.operation, one.version) == write;
        let revision = revision.or_else(|| history.written.keys().rfind(is_it).copied())?;
        if let Some(written) = history.written.get_mut(&revision) {
            written.ended_before = Some(next);
        }
        Some(revision)
    }

    /// The acknowledged write that began last.
    pub(crate) fn latest(&self, file: FileId) -> Option<(OperationId, Version)> {
        self.files.get(&file)?.latest
    }

    /// Whether clients can tell that a revision is older than an acknowledged write.
    pub(crate) fn precedes(
        &self,
        file: FileId,
        revision: Revision,
        (operation, version): (OperationId, Version),
    ) -> bool {
        revision.write.operation < operation
            && match self.files.get(&file).and_then(|history| history.written.get(&revision)) {
                Some(written) => written.ended_before.is_some_and(|end| end <= operation),
                None => revision.version < version,
            }
    }

    pub(crate) fn overridden_deletion(&self, file: FileId) -> Option<Version> {
        Some(self.files.get(&file)?.overridden?.version)
    }

    /// An acknowledged deletion that a concurrent write survives, whichever of the two began first.
    pub(crate) fn concurrent_deletion(&self, file: FileId) -> Option<Version> {
        let history = self.files.get(&file)?;
        Some(history.overridden.or(history.concurrent_deletion)?.version)
    }

    /// Whether both the last acknowledged write and the last logged one left a text that is not a number.
    pub(crate) fn is_text(&self, file: FileId) -> bool {
        let Some(history) = self.files.get(&file) else { return false };
        let acknowledged = self.last_acknowledged(file).and_then(|last| history.written.get(&last.revision));
        let logged = history.written.values().max_by_key(|written| written.order);
        [acknowledged, logged].iter().all(|written| written.is_some_and(|written| written.contents == Contents::Text))
    }

    /// Whether both writes have timestamps, and the first one's is later.
    pub(crate) fn outranks(&self, file: FileId, one: Revision, other: Revision) -> bool {
        let Some(history) = self.files.get(&file) else { return false };
        match history.delayed {
            Some((timestamp, delayed)) if delayed == one => {
                history.written.get(&other).and_then(|written| written.timestamp).is_some_and(|other| timestamp > other)
            }
            _ => history.wins_over(one, other),
        }
    }

    /// Whether a server that has both revisions keeps only the first.
    pub(crate) fn prevails(&self, file: FileId, one: Revision, other: Revision) -> bool {
        let is_later = self.descends_from(file, one, other)
            || self.files.get(&file).is_some_and(|history| history.wins_over(one, other));
        is_later && one.write.operation != other.write.operation
    }

    /// The acknowledged changes of a file that its value has yet to be checked for. None unless its values are recorded.
    pub(crate) fn unaccounted(&self, file: FileId) -> Option<&[Revision]> {
        self.files.get(&file)?.unaccounted.as_deref()
    }

    pub(crate) fn set_unaccounted(&mut self, file: FileId, changes: Vec<Revision>) {
        self.file(file).unaccounted = Some(changes);
    }

    /// A server has logged a write whose client got an ack for it before the operation `next` began.
    pub(crate) fn on_repeated(&mut self, file: FileId, revision: Revision, next: OperationId) {
        let history = self.file(file);
        history.has_repetition = true;
        if let Some(written) = history.written.get_mut(&revision) {
            written.ended_before = Some(next);
            written.repeated_after = history.latest.map(|(latest, _)| latest);
        }
    }

    pub(crate) fn has_repetition(&self, file: FileId) -> bool {
        self.files.get(&file).is_some_and(|history| history.has_repetition)
    }

    /// The acknowledged write that a revision has replaced, if that revision repeats an earlier write.
    pub(crate) fn undone_by(&self, file: FileId, revision: Revision) -> Option<Revision> {
        let history = self.files.get(&file)?;
        let repeated_after = history.written.get(&revision)?.repeated_after?;
        let repeated = revision.write.operation;
        let latest = history.latest?;
        // A sibling that the repetition leaves alone may be all that clients expect.
        let is_current_sibling =
            |last: &Revision| !history.descends_from(revision, *last) && !self.precedes(file, *last, latest);
        // The later write's ack may have been on its way when the repetition was logged.
        let is_outdated =
            self.precedes(file, revision, latest) && !history.frontier.as_slice().iter().any(is_current_sibling);
        history.frontier.as_slice().iter().copied().find(|last| {
            let operation = last.write.operation;
            let is_later = (repeated < operation && operation <= repeated_after)
                || self.precedes(file, revision, (operation, last.version));
            (is_later || (is_outdated && operation != repeated))
                && history.descends_from(revision, *last)
                && !(history.deletes(revision) && history.deletes(*last))
        })
    }

    /// Takes back the loss at this index, if its change turns out to be kept.
    pub(crate) fn on_kept(&mut self, file: FileId, index: usize, is_kept: impl Fn(&LostWrite) -> bool) {
        if let Some(lost) = self.losses(file).get(index).copied().filter(is_kept) {
            let history = self.file(file);
            history.losses.remove(index);
            history.lost.pop_if(|version| *version == lost.version);
        }
    }

    pub(crate) fn on_lost_update(&mut self, file: FileId, lost: LostWrite) {
        let losses = &mut self.file(file).losses;
        if losses.iter().all(|known| known.operation != lost.operation) {
            losses.push(lost);
        }
    }
}
