//! What clients wrote, edited and read of the files whose version numbers don't tell that: those that were edited, and
//! those whose changes are merged. The ledger, the metrics and the judge's history all read this record.

use crate::replication::{Copy, Edit, Revision, Version};
use crate::sim::{Content, OperationId, SharedMap};

/// One operation.
#[derive(Clone, Debug, Default)]
pub(crate) struct Recorded {
    pub edit: Option<Edit>,
    /// What it wrote or read.
    pub content: Option<Content>,
    /// The states of the file that its edit has produced: one for each time that it was applied.
    results: Vec<EditResult>,
    /// For an edit that its client applies, what the client read.
    pub read: Option<Base>,
    /// For a change, the first operation that began after its ack, or [`NEVER`].
    pub ended_before: Option<OperationId>,
}

/// What an edit is applied to: a revision, or none if the file is absent.
pub(crate) type Base = Option<Revision>;

/// A change that has no ack may take effect at any later time.
pub(crate) const NEVER: OperationId = OperationId(u64::MAX);

#[derive(Clone, Debug)]
struct EditResult {
    revision: Revision,
    base: Base,
    /// Which result of the base's operation that was. A retry through another server gives one revision two results.
    base_result: Option<usize>,
    /// The write of the whole file that this line of edits started from.
    root: Option<OperationId>,
    /// An edit that has changed the value more than once along that line.
    doubled: Option<OperationId>,
    content: Option<Content>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Values(SharedMap<OperationId, Recorded>);

impl Values {
    pub fn get(&self, operation: OperationId) -> Option<&Recorded> {
        self.0.get(&operation)
    }

    pub fn entry(&mut self, operation: OperationId) -> &mut Recorded {
        self.0.get_or_insert_default(&operation)
    }

    pub fn is_edit(&self, operation: OperationId) -> bool {
        self.get(operation).is_some_and(|recorded| recorded.edit.is_some())
    }

    /// Keeps what a write has stored, unless that is known.
    pub fn keep(&mut self, operation: OperationId, content: Option<&Content>) {
        if self.get(operation).is_none() && content.is_some_and(|content| !content.is_corrupt()) {
            self.entry(operation).content = content.cloned();
        }
    }

    fn result(&self, revision: Revision) -> Option<&EditResult> {
        self.results_at(revision).next_back()
    }

    fn results_at(&self, revision: Revision) -> impl DoubleEndedIterator<Item = &EditResult> {
        self.results(revision.write.operation).iter().filter(move |result| result.revision == revision)
    }

    /// The results that a copy may contain.
    fn results_in<'a>(&'a self, copy: &'a Copy) -> impl Iterator<Item = &'a EditResult> {
        self.results_at(copy.revision()).filter(|result| copy.is_corrupt() || result.content == copy.content)
    }

    fn results(&self, operation: OperationId) -> &[EditResult] {
        self.get(operation).map_or(&[], |own| &own.results)
    }

    pub fn on_edited(&mut self, revision: Revision, base: Base, content: Option<Content>) {
        let operation = revision.write.operation;
        let results = base.map_or(&[][..], |base| self.results(base.write.operation));
        let leads_here = |result: &EditResult| {
            let edit = self.get(operation).and_then(|own| own.edit.as_ref());
            let edited = edit.map(|edit| edit.apply(result.content.as_ref().map_or(&[], Content::bytes)));
            edited.as_deref() == content.as_ref().map(Content::bytes)
        };
        let base_result =
            (0..results.len()).filter(|index| Some(results[*index].revision) == base).reduce(|earlier, later| {
                if leads_here(&results[earlier]) && !leads_here(&results[later]) { earlier } else { later }
            });
        let before = base_result.map(|index| &results[index]);
        let first = self.results(operation).iter().map(|one| one.revision.version).min();
        let is_doubled = before.zip(first).is_some_and(|(before, first)| {
            before.content != content && includes(self.line(before.revision, Some(before)), operation, first)
        });
        let doubled = before.and_then(|before| before.doubled).or(is_doubled.then_some(operation));
        let root = base.and_then(|base| before.map_or(Some(base.write.operation), |before| before.root));
        self.entry(operation).results.push(EditResult { revision, base, base_result, root, doubled, content });
    }

    /// An edit that a state of a file includes more than once.
    pub fn doubled_in(&self, revision: Revision) -> Option<OperationId> {
        self.result(revision)?.doubled
    }

    /// Like `doubled_in`, for the result that a copy contains.
    pub fn doubled_in_copy(&self, copy: &Copy) -> Option<OperationId> {
        self.results_in(copy).find_map(|result| result.doubled)
    }

    /// A state of a file, and those that it was computed from. `result` is the edit's result that the state is, if any.
    fn line<'a>(&'a self, revision: Revision, result: Option<&'a EditResult>) -> impl Iterator<Item = Revision> {
        let before = |(revision, result): &(Revision, Option<&'a EditResult>)| {
            let base = (*result)?.base.filter(|base| base.version < revision.version)?;
            Some((base, (*result)?.base_result.map(|index| &self.results(base.write.operation)[index])))
        };
        core::iter::successors(Some((revision, result)), before).map(|(revision, _)| revision)
    }

    /// The last acknowledged change that an operation's latest result was computed from.
    pub fn acknowledged_base(&self, operation: OperationId) -> Option<Revision> {
        let is_acknowledged =
            |base: &Revision| self.get(base.write.operation).is_none_or(|one| one.ended_before != Some(NEVER));
        let latest = self.results(operation).last()?;
        self.line(latest.revision, Some(latest)).skip(1).find(is_acknowledged)
    }

    /// Whether a state of a file is right about an acknowledged change: it includes it, or starts from a whole write
    /// that may have come after it. Of the several results of a retried edit, this judges the last.
    pub fn accounts_for(&self, state: Revision, change: (OperationId, Version)) -> bool {
        self.result_accounts_for(state, self.result(state), change)
    }

    /// Like `accounts_for`, for every result that has this revision.
    pub fn always_accounts_for(&self, state: Revision, change: (OperationId, Version)) -> bool {
        self.accounts_for(state, change)
            && self.results_at(state).all(|result| self.result_accounts_for(state, Some(result), change))
    }

    /// Like `accounts_for`, for the result that a copy contains.
    pub fn copy_accounts_for(&self, copy: &Copy, change: (OperationId, Version)) -> bool {
        let state = copy.revision();
        let mut same = self.results_in(copy).peekable();
        if same.peek().is_none() {
            return self.accounts_for(state, change);
        }
        same.any(|result| self.result_accounts_for(state, Some(result), change))
    }

    fn result_accounts_for(
        &self,
        state: Revision,
        result: Option<&EditResult>,
        (change, version): (OperationId, Version),
    ) -> bool {
        let may_follow = |root: OperationId| {
            root >= change || self.get(root).and_then(|root| root.ended_before).is_some_and(|end| end > change)
        };
        // A retry may have been applied before the one that was acknowledged.
        let first = self.results(change).iter().map(|result| result.revision.version).fold(version, Version::min);
        result.map_or(Some(state.write.operation), |result| result.root).is_some_and(may_follow)
            || includes(self.line(state, result), change, first)
    }
}

/// Whether a line of states has what an operation did, as this version or a later one.
fn includes(line: impl Iterator<Item = Revision>, operation: OperationId, version: Version) -> bool {
    line.take_while(|one| one.version >= version).any(|one| one.write.operation == operation)
}
