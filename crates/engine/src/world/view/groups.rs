//! Which groups a client knows, and which one stands for the cluster where each file has a group of its own.

use std::collections::BTreeMap;

use super::Viewer;
use crate::event::MAIN_GROUP;
use crate::replication::{GroupPlacement, ProtocolKind};
use crate::sim::{ClientId, FileId, GroupId, ServerId};

impl Viewer<'_> {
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

    pub fn groups_known_to(&self, client: ClientId) -> BTreeMap<GroupId, Option<ServerId>> {
        let Some(client) = self.cluster.clients.get(client) else { return BTreeMap::new() };
        let learned = |group: GroupId| {
            if self.cluster.catalogue.protocol(group).is_some_and(ProtocolKind::is_managed) {
                return client.knows_of(group).then(|| (group, client.taken_for_primary(group)));
            }
            Some((group, self.cluster.answering(group, false).first().copied()))
        };
        self.cluster.groups().into_iter().filter_map(learned).collect()
    }
}
