//! Which group stands for the cluster, where each file has a group of its own.

use crate::check::Oracle as _;
use crate::event::MAIN_GROUP;
use crate::replication::GroupPlacement;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::engine::World;

impl World {
    /// The members of a group without a coordinator, in the order in which its protocol knows them.
    #[doc(hidden)]
    #[must_use]
    pub fn placed_members(&self, group: GroupId) -> &[ServerId] {
        self.catalogue.members(group)
    }

    /// Whether a file's number of copies can change.
    #[must_use]
    pub fn is_adjustable(&self, file: FileId) -> bool {
        self.catalogue.wanted_copies(file).is_some()
    }

    /// Whether a group has no files, in a cluster with adjustable files. Its roles and events then concern nobody.
    #[must_use]
    pub fn is_bypassed(&self, group: GroupId) -> bool {
        !self.catalogue.adjustable_files().is_empty() && !self.catalogue.is_used(group)
    }

    /// The group that "the primary" and "the epoch" refer to. If the main group has no files, it is that of the oldest file
    /// with the most servers, unless that file is deleted or gone.
    pub(super) fn representative_group(&self) -> GroupId {
        if !self.is_bypassed(MAIN_GROUP) {
            return MAIN_GROUP;
        }
        let rank = |file: &FileId| {
            let group = self.catalogue.group(*file)?;
            let GroupPlacement::Adjustable(servers) = &self.catalogue.spec(group)?.placement else { return None };
            let mut copies = self.servers.ids().filter_map(|server| self.copy_on_disk(server, group, *file));
            Some((copies.any(|copy| copy.content.is_some()), servers.len()))
        };
        let file = self.catalogue.adjustable_files().keys().copied().rev().max_by_key(rank);
        file.and_then(|file| self.catalogue.group(file)).unwrap_or(MAIN_GROUP)
    }
}
