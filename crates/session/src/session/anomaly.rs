//! What clients wrote and what disks hold, and which results turned out to be wrong.

use replicarium_engine::check::{LostWrite, SiteDifference};
use replicarium_engine::replication::{Copy, Version};
use replicarium_engine::sim::{Content, FileId, OperationId, ServerId};
use replicarium_engine::world::{EventKind, OperationKind, OperationView, OutcomeView};

use super::Session;

/// A read is compared with the reads among so many events before it.
const RECENT_EVENTS: usize = 1_000;

/// What is wrong with a result that a client got as a success.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anomaly {
    /// The ledger calls this acknowledged write lost.
    Lost,
    /// The read missed a write that was acknowledged, or read, before it began.
    Stale,
    /// The read returned damaged bytes.
    Corrupt,
    /// A retry made the server apply the write again.
    AppliedTwice,
}

impl Session {
    /// What is wrong with an operation's result, as far as is known now.
    #[must_use]
    pub fn anomaly(&self, operation: &OperationView) -> Option<Anomaly> {
        let OutcomeView::Ok { content, version } = &operation.outcome else { return None };
        match operation.kind {
            OperationKind::Call => None,
            OperationKind::Read if content.as_ref().is_some_and(Content::is_corrupt) => Some(Anomaly::Corrupt),
            OperationKind::Read => {
                let goes_back = || version.is_some_and(|version| self.follows_newer_read(operation, version));
                (self.missed_by(operation.id).is_some() || goes_back()).then_some(Anomaly::Stale)
            }
            _ if self.lost_writes(operation.file).iter().any(|lost| lost.operation == operation.id) => {
                Some(Anomaly::Lost)
            }
            _ => (self.world.applied_twice(operation.file) == Some(operation.id) || self.is_applied_twice(operation))
                .then_some(Anomaly::AppliedTwice),
        }
    }

    /// Whether a higher version was read before this read began, and no write has reused the lower one since.
    fn follows_newer_read(&self, read: &OperationView, returned: Version) -> bool {
        let events = self.events().within(self.start(), read.ended.unwrap_or(read.started));
        let mut has_begun = true;
        let mut newer = false;
        for event in events.iter().rev().take(RECENT_EVENTS) {
            match event.kind {
                EventKind::OperationStarted { operation, .. } if operation == read.id => has_begun = false,
                EventKind::OperationFound { file, version, .. } if file == read.file && !has_begun => {
                    newer |= version > Some(returned);
                }
                // The order of the two writes decides, since a read may be older than its response.
                EventKind::UpdateLogged { file, version, .. }
                    if file == read.file && (version == returned || newer && version > returned) =>
                {
                    return version > returned;
                }
                _ => {}
            }
        }
        false
    }

    /// Whether the server that answered had logged it under another version too, and discarded nothing in between.
    fn is_applied_twice(&self, operation: &OperationView) -> bool {
        let settings = self.settings().clients.get(usize::from(operation.client.0).wrapping_sub(1));
        if settings.is_none_or(|settings| settings.attempts < 2) {
            return false;
        }
        let mut logged = Vec::new();
        let events = self.events().within(operation.started, operation.ended.unwrap_or(operation.started));
        events.iter().any(|event| {
            match event.kind {
                EventKind::UpdateOnDisk { server, version, operation: id, .. } if id == operation.id => {
                    logged.push((server, version));
                }
                EventKind::Truncated { server, .. }
                | EventKind::UnsyncedLost { server, .. }
                | EventKind::ServerKilled { server }
                | EventKind::DiskWiped { server } => logged.retain(|(holder, _)| *holder != server),
                EventKind::UpdateAnswered { server, version, operation: id, .. } if id == operation.id => {
                    return logged.iter().any(|(holder, earlier)| *holder == server && *earlier < version);
                }
                _ => {}
            }
            false
        })
    }

    /// Two running sites that have different contents of a file, if there are any.
    #[must_use]
    pub fn site_difference(&self, file: FileId) -> Option<SiteDifference> {
        self.world.site_difference(file)
    }

    /// Every acknowledged write of a file that is lost.
    #[must_use]
    pub fn lost_writes(&self, file: FileId) -> Vec<LostWrite> {
        self.world.lost_writes(file)
    }

    /// The lost write of a file that an explanation is about: the ledger's. For a visitor who has ended the script, it
    /// is the last write that a later timestamp has replaced, since an earlier one may be the script's.
    #[doc(hidden)]
    #[must_use]
    pub fn loss_to_explain(&self, file: FileId) -> Option<LostWrite> {
        match self.world.lost_writes(file).pop() {
            Some(last) if self.has_plan_ended && last.outranked_by.is_some() => Some(last),
            _ => self.world.lost_write(file),
        }
    }

    /// What a write stores, if it is pending or among the last 200 operations.
    #[must_use]
    pub fn written_by(&self, operation: OperationId) -> Option<&Content> {
        self.world.written_by(operation)
    }

    /// The copy of a file that a server would have after a crash.
    #[must_use]
    pub fn durable_copy(&self, server: ServerId, file: FileId) -> Option<&Copy> {
        self.world.durable_copy(server, file)
    }
}
