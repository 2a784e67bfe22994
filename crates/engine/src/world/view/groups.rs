//! Which group stands for the cluster, where each file has a group of its own.

use crate::event::MAIN_GROUP;
use crate::replication::GroupPlacement;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::engine::World;

impl World {
    /// The members of a group without a coordinator, in the order in which its protocol knows them.
    #[doc(hidden)]
    #[must_use]
    pub fn placed_members(&self, group: GroupId) -> &[ServerId] {
        self.cluster.catalogue.members(group)
    }

    /// Whether a file's number of copies can change.
    #[must_use]
    pub fn is_adjustable(&self, file: FileId) -> bool {
        self.membership.wanted_copies(file).is_some()
    }

    /// The group that "the primary" and "the epoch" refer to. If the main group has no files, it is that of the oldest file
    /// with the most servers, unless that file is deleted or gone.
    pub(super) fn representative_group(&self) -> GroupId {
        if !self.cluster.is_bypassed(MAIN_GROUP) {
            return MAIN_GROUP;
        }
        let rank = |file: &FileId| {
            let group = self.cluster.catalogue.group(*file)?;
            let GroupPlacement::Adjustable(servers) = &self.cluster.catalogue.spec(group)?.placement else {
                return None;
            };
            let mut copies =
                self.cluster.servers.ids().filter_map(|server| self.cluster.copy_on_disk(server, group, *file));
            Some((copies.any(|copy| copy.content.is_some()), servers.len()))
        };
        let file = self.cluster.catalogue.adjustable_files().rev().max_by_key(rank);
        file.and_then(|file| self.cluster.catalogue.group(file)).unwrap_or(MAIN_GROUP)
    }
}
