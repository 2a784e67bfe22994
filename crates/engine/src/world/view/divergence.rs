//! Whether the servers that the coordinator counts as in sync really hold the same versions.

use super::types::{CopyView, GroupView, OutcomeView, View};
use crate::event::{MessageKind, OperationKind};
use crate::sim::{FileId, ServerId};

impl View {
    /// Whether in-sync servers hold different versions of a file, and no update is in flight that could explain it.
    #[must_use]
    pub fn has_diverged_copies(&self) -> bool {
        let is_replicating = self.messages.iter().any(|message| {
            !message.doomed && matches!(message.kind, MessageKind::Update | MessageKind::Ack | MessageKind::FullCopy)
        });
        if is_replicating {
            return false;
        }
        let open = self.operations.iter().filter(|operation| operation.outcome == OutcomeView::Pending);
        let changes = open.filter(|operation| matches!(operation.kind, OperationKind::Write | OperationKind::Delete));
        let changing: Vec<FileId> = changes.map(|operation| operation.file).collect();
        self.coordinator.groups.iter().any(|group| self.differs(group, &changing))
    }

    /// Whether two in-sync servers of a group differ in a file that is not being changed.
    fn differs(&self, group: &GroupView, changing: &[FileId]) -> bool {
        let copies = |id: ServerId| {
            let place = self.servers.binary_search_by_key(&id, |server| server.id).ok();
            let all = place.into_iter().flat_map(|place| &self.servers[place].copies);
            all.filter(|copy| copy.group == group.id && !changing.contains(&copy.file))
        };
        group.in_sync.windows(2).any(|pair| {
            let mut others = copies(pair[1]);
            !copies(pair[0]).all(|copy| others.next().is_some_and(|other| is_same_version(copy, other)))
                || others.next().is_some()
        })
    }
}

/// Two primaries can give one version number to different contents. Corruption doesn't make another version.
fn is_same_version(one: &CopyView, other: &CopyView) -> bool {
    (one.file, one.version) == (other.file, other.version) && one.content.is_same(&other.content)
}
