//! Commands that add and remove servers.

use std::collections::BTreeSet;

use crate::event::EventKind;
use crate::replication::{Coordinator, GroupPlacement, Instance};
use crate::sim::{FileId, GroupId, NodeId, ServerId, ZoneId};
use crate::world::command::Placement;
use crate::world::command::error::CommandError;
use crate::world::engine::World;
use crate::world::status::ServerStatus;

impl World {
    pub(super) fn add_server(&mut self, zone: Option<ZoneId>) -> Result<(), CommandError> {
        let server = self.cluster.servers.next_id().ok_or(CommandError::TooManyServers)?;
        let zone = zone.unwrap_or_else(|| self.emptiest_zone());
        if self.cluster.zones_without_power.contains(&zone) {
            return Err(CommandError::NoPower(zone));
        }
        self.emit_as_cause(EventKind::ServerAdded { server, zone });
        self.with_coordinators(|node, now, out| node.add_server(now, server, zone, out));
        self.place_server(server, zone);
        let losses = self.cluster.network.keep_isolated(self.now, server.into());
        self.emit_all(losses);
        self.update_client_neighbours();
        self.settle_all_members();
        Ok(())
    }

    /// The first of the zones with the fewest servers, preferring those that have power. An initial zone counts even if
    /// all its servers were removed.
    fn emptiest_zone(&self) -> ZoneId {
        let at_first = self.cluster.settings.servers.iter().copied();
        let zones: BTreeSet<ZoneId> =
            at_first.chain(self.cluster.servers.iter().map(|(_, server)| server.zone())).collect();
        let population = |zone: ZoneId| self.cluster.servers.iter().filter(|(_, server)| server.zone() == zone).count();
        zones
            .into_iter()
            .min_by_key(|zone| (self.cluster.zones_without_power.contains(zone), population(*zone), *zone))
            .unwrap_or(ZoneId(0))
    }

    pub(super) fn remove_server(&mut self, server: ServerId) -> Result<(), CommandError> {
        let status = self.cluster.status(server)?;
        if self.leaving.contains(&server) {
            return Err(CommandError::AlreadyLeaving(server));
        }
        if self.staying_servers().eq([server]) {
            return Err(CommandError::LastServer);
        }
        if self.cluster.is_draining(server) {
            return Err(CommandError::AlreadyLeaving(server));
        }
        let only_here = self.cluster.catalogue.entries().find(|(file, entry)| {
            entry.placement == Some(Placement::OneServer(server)) && self.single_copy_exists(server, entry.group, *file)
        });
        if let Some((_, entry)) = only_here {
            return Err(CommandError::OnlyCopy { server, file: entry.name.to_string() });
        }
        self.cluster
            .check_spread_under(&self.cluster.settings.policy, self.cluster.servers.count() - self.leaving.len() - 1)?;
        if let Some(file) = self.assessor().file_that_needs(server) {
            let is_only_member = self
                .cluster
                .catalogue
                .group(file)
                .is_some_and(|group| self.cluster.catalogue.members(group) == [server]);
            let file = self.cluster.file_name(file).to_owned();
            return Err(if is_only_member {
                CommandError::OnlyCopy { server, file }
            } else {
                CommandError::StillNeeded { server, file }
            });
        }
        let groups: Vec<GroupId> = self
            .cluster
            .coordinators
            .best_informed()
            .into_iter()
            .flat_map(Coordinator::groups)
            .map(|(group, _)| group)
            .collect();
        let is_running = status == ServerStatus::Up;
        // A running server stays until the others have caught up, so updates in flight are no reason to refuse.
        let can_hand_over =
            |group: GroupId| is_running && (self.has_other_in_sync_up(server, group) || self.can_move(server, group));
        if groups.into_iter().any(|group| !can_hand_over(group) && self.is_ahead_of_other_in_sync(server, group)) {
            return Err(CommandError::OnlyInSync(server));
        }
        if !self.cluster.catalogue.electing_groups().is_empty() {
            // Even a server that is down keeps its vote until the others have committed its removal.
            self.announce_removal(server);
            self.leaving.push(server);
            self.settle_all_members();
        } else if is_running && self.cluster.settings.coordinators > 0 {
            self.announce_removal(server);
            self.reassign_copies(Some(server));
            self.with_coordinators(|node, now, out| node.drain_server(now, server, out));
            // Another server may have left in between, while this one still counted as staying.
            self.reassign_copies(None);
        } else if self.assessor().has_last_copy(server) {
            return Err(CommandError::OnlyInSync(server));
        } else {
            self.decommission(server);
        }
        Ok(())
    }

    fn announce_removal(&mut self, server: ServerId) {
        self.emit_as_cause(EventKind::ServerLeaves { server });
        let needed =
            self.cluster.catalogue.groups().map(|(group, _)| self.cluster.fewest_members(group)).max().unwrap_or(1);
        let others =
            self.staying_servers().filter(|other| *other != server && self.cluster.is_available(*other)).count();
        if needed > 1 && others < needed && self.cluster.servers.is_up(server) {
            self.emit(EventKind::RemovalWaits { server, needed });
        }
    }

    /// Removes a server that no group needs any more.
    pub(crate) fn decommission(&mut self, server: ServerId) {
        self.leaving.retain(|other| *other != server);
        self.drained.retain(|other| *other != server);
        if !self.cluster.servers.remove(server) {
            return;
        }
        self.emit_as_cause(EventKind::ServerRemoved { server });
        self.on_disk_lost(server);
        let lost = self.cluster.network.remove(NodeId::Server(server), self.now);
        self.emit_all(lost);
        self.update_client_neighbours();
        self.settle_all_members();
        self.with_coordinators(|node, now, out| node.remove_server(now, server, out));
    }

    fn single_copy_exists(&self, server: ServerId, group: GroupId, file: FileId) -> bool {
        let instance = self.cluster.servers.instance(server, group);
        let copy = instance.and_then(|instance| instance.copy_on_disk(file));
        copy.is_some_and(|copy| copy.content.is_some())
    }

    /// Whether another running server would get the group's files before this one leaves.
    fn can_move(&self, server: ServerId, group: GroupId) -> bool {
        let placement = self.cluster.catalogue.spec(group).map(|spec| &spec.placement);
        matches!(placement, Some(GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_)))
            && self.staying_servers().any(|other| other != server && self.cluster.servers.is_up(other))
    }

    fn has_other_in_sync_up(&self, server: ServerId, group: GroupId) -> bool {
        let mut in_sync = self.cluster.membership(group).into_iter().flat_map(|membership| &membership.in_sync);
        in_sync.any(|other| *other != server && self.cluster.servers.is_up(*other))
    }

    fn is_ahead_of_other_in_sync(&self, server: ServerId, group: GroupId) -> bool {
        let Some(membership) = self.cluster.membership(group) else { return false };
        let instance = |id: &ServerId| self.cluster.servers.instance(*id, group);
        let on_disk = |id: &ServerId| instance(id)?.log_end_on_disk();
        let mut others = membership.in_sync.iter().filter(|other| **other != server);
        let own = instance(&server).and_then(Instance::log_end);
        membership.in_sync.contains(&server) && own.is_some() && !others.any(|other| on_disk(other) >= own)
    }
}
