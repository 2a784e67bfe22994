//! What a site keeps, in memory and on disk: its log of updates, and the files that result from them.

use std::sync::Arc;

use super::file::{Conflict, FileState};
use super::log::Log;
use super::settings::Settings;
use super::update::SiteUpdate;
use super::vector::Dot;
use crate::replication::{Copy, FileMap, Held, Revision, Stored, WriteId};
use crate::sim::{Durable, FileId, OperationId, SharedMap};

/// The state of a site.
#[derive(Clone, Debug, Default)]
pub struct Replica {
    pub(super) log: Log,
    /// The updates that lack a part of their past in the log. None is from this start of this site.
    pub(super) early: SharedMap<Dot, Arc<SiteUpdate>>,
    /// The update that each client's request made, by which a retry is recognized.
    pub(super) writes: SharedMap<WriteId, Arc<SiteUpdate>>,
    /// The result of the updates in the log, and without causal delivery of the early ones too.
    pub(super) files: SharedMap<FileId, FileState>,
    /// For observers, the copy that stands for each file.
    pub(super) newest: FileMap,
}

/// A change of a site's disk.
#[derive(Clone, Debug)]
pub enum Record {
    /// An update has arrived.
    Update(Arc<SiteUpdate>, Settings),
    /// A corrupt copy is rebuilt.
    Rebuild(FileId),
}

impl Record {
    pub(super) fn size_bytes(&self) -> u64 {
        match self {
            Self::Update(update, _) => update.size_bytes(),
            Self::Rebuild(_) => 100,
        }
    }
}

/// What the arrival of an update leads to.
pub(super) enum Report {
    Duplicate,
    Early,
    Conflict(FileId, Conflict),
    /// This update, or one that waited for it, is now in the log.
    Logged(Arc<SiteUpdate>),
}

impl Replica {
    pub(super) fn has(&self, update: &SiteUpdate) -> bool {
        self.log.vector().has(update.dot) || self.early.get(&update.dot).is_some()
    }

    pub(super) fn has_applied(&self, operation: OperationId) -> bool {
        self.update_of(operation).is_some()
    }

    pub(super) fn update_of(&self, operation: OperationId) -> Option<&SiteUpdate> {
        let attempts = WriteId { operation, attempt: 0 }..=WriteId { operation, attempt: u8::MAX };
        self.writes.range(attempts).next().map(|(_, update)| &**update)
    }

    pub(super) fn copies(&self, file: FileId) -> &[Copy] {
        self.files.get(&file).map_or(&[], |state| &state.copies)
    }

    pub(super) fn receive(&mut self, update: &Arc<SiteUpdate>, settings: Settings, report: &mut dyn FnMut(Report)) {
        if self.has(update) {
            // An update that is held back has not been applied yet.
            if self.log.vector().has(update.dot) || !settings.causal_delivery {
                report(Report::Duplicate);
                self.change(update.file, |state| state.apply_again(update));
            }
            return;
        }
        if !settings.causal_delivery {
            self.apply(update, settings, report);
        }
        if !self.log.vector().includes(&update.past) {
            self.early.insert(update.dot, Arc::clone(update));
            return report(Report::Early);
        }
        let mut next = Some(Arc::clone(update));
        while let Some(ready) = next {
            if settings.causal_delivery {
                self.apply(&ready, settings, report);
            }
            self.append(ready, settings, report);
            next = self.early.values().find(|early| self.log.vector().includes(&early.past)).cloned();
        }
    }

    pub(super) fn apply(&mut self, update: &Arc<SiteUpdate>, settings: Settings, report: &mut dyn FnMut(Report)) {
        // A client that retries through another site makes a second update. Every site lets the same one count.
        let known = if settings.duplicate_detection { self.writes.get(&update.write) } else { None };
        let (counted, repeated) = match known {
            Some(known) if known.dot < update.dot => (Arc::clone(known), Some(Arc::clone(update))),
            known => (Arc::clone(update), known.cloned()),
        };
        let is_retry = update.delta.is_some() && repeated.is_none() && self.has_applied(update.write.operation);
        self.writes.insert(update.write, counted);
        let conflict =
            self.change(update.file, |state| state.apply(update, repeated.as_deref(), is_retry, settings.resolution));
        if let Some(conflict) = conflict {
            report(Report::Conflict(update.file, conflict));
        }
    }

    fn append(&mut self, update: Arc<SiteUpdate>, settings: Settings, report: &mut dyn FnMut(Report)) {
        // A head of a CRDT stands for its whole past, so it becomes one only now.
        if update.delta.is_some() {
            let conflict = self.change(update.file, |state| state.add_head(&update, settings.resolution));
            if let Some(conflict) = conflict {
                report(Report::Conflict(update.file, conflict));
            }
        }
        self.early.remove(&update.dot);
        self.log.push(Arc::clone(&update));
        report(Report::Logged(update));
    }

    pub(super) fn rebuild(&mut self, file: FileId) {
        self.change(file, FileState::rebuild_copies);
    }

    fn change<T>(&mut self, file: FileId, change: impl FnOnce(&mut FileState) -> T) -> T {
        let state = self.files.get_or_insert_default(&file);
        let result = change(state);
        if let Some(newest) = Copy::newest(&state.copies) {
            self.newest.insert(file, newest.clone());
        }
        result
    }
}

impl Durable for Replica {
    type Record = Record;

    fn apply(&mut self, record: Record) {
        match record {
            Record::Update(update, settings) => self.receive(&update, settings, &mut drop),
            Record::Rebuild(file) => self.rebuild(file),
        }
    }

    fn size_bytes(&self) -> u64 {
        self.files.values().map(FileState::size_bytes).sum()
    }
}

impl Stored for Replica {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.newest)
    }

    fn held(&self, file: FileId) -> Held<'_> {
        Held::Siblings(self.copies(file))
    }

    fn applied_updates(&self, file: FileId) -> Option<u64> {
        Some(self.files.get(&file).map_or(0, |state| state.digest))
    }

    fn counted_twice(&self, file: FileId) -> Option<OperationId> {
        self.files.get(&file)?.counted_twice
    }

    fn has_replaced(&self, file: FileId, write: Revision) -> bool {
        self.copies(file).iter().all(|copy| copy.revision() != write)
            && self.log.iter().any(|update| update.revision() == write)
    }

    fn rot(&mut self, file: FileId, bit: u64) -> bool {
        self.files.get(&file).is_some() && self.change(file, |state| state.rot(bit))
    }
}
