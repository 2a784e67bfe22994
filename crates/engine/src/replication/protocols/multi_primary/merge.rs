//! Merges a CRDT's updates for a backup, with the code that a site uses.

use core::any::Any;
use std::sync::Arc;

use super::log::Log;
use super::replica::Replica;
use super::settings::Settings;
use super::vector::Vector;
use crate::replication::value::{CrdtState, CrdtUpdate};
use crate::sim::{Content, FileId};

/// A site's log just after it has accepted an update of a file.
#[derive(Debug)]
pub(super) struct AcceptedUpdate {
    pub file: FileId,
    pub log: Log,
    pub settings: Settings,
}

#[derive(Clone, Debug)]
struct MergedFile {
    file: FileId,
    /// The updates that were applied, or skipped because they change another file.
    known: Vector,
    replica: Replica,
}

impl CrdtUpdate for AcceptedUpdate {
    fn merged_into(&self, state: Option<&dyn CrdtState>) -> Arc<dyn CrdtState> {
        let mut merged = match state.and_then(|state| (state as &dyn Any).downcast_ref::<MergedFile>()) {
            Some(earlier) => earlier.clone(),
            None => MergedFile { file: self.file, known: Vector::default(), replica: Replica::default() },
        };
        let known = merged.known.clone();
        for update in self.log.missing(&known, self.log.len()) {
            merged.known.advance(update.dot);
            if update.file == self.file {
                merged.replica.apply(update, self.settings, &mut drop);
            }
        }
        Arc::new(merged)
    }
}

impl CrdtState for MergedFile {
    fn value(&self) -> Content {
        self.replica.files.get(&self.file).map_or_else(|| Content::new(&[]), |state| state.crdt.value())
    }
}
