//! Unmanaged groups: their placement alone determines their members, so they need no coordinator.

use crate::replication::{GroupPlacement, Incarnation, Input, Ring};
use crate::sim::{GroupId, ServerId};
use crate::world::engine::World;
use crate::world::state::due::Due;
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

impl World {
    /// Computes an unmanaged group's members, and tells the clients.
    pub(crate) fn settle_members(&mut self, group: GroupId) {
        let Some(spec) = self.cluster.catalogue.spec(group) else { return };
        let members: Vec<ServerId> = match &spec.placement {
            GroupPlacement::Everyone => self.cluster.servers.ids().filter(|id| !self.leaving.contains(id)).collect(),
            GroupPlacement::Fixed(servers) => servers.clone(),
            GroupPlacement::Adjustable(servers) => return self.settle_voters(group, servers.clone()),
            GroupPlacement::Ring { shard, factor } => {
                let staying = self.cluster.servers.iter().filter(|(id, _)| !self.leaving.contains(id));
                let servers = staying.map(|(id, server)| (id, server.zone()));
                let ring = Ring::new(self.cluster.settings.ring, servers);
                let factor = *factor;
                if self.cluster.description(group).splits_files() {
                    self.shard_holders(group, &ring.members(*shard, usize::MAX), factor)
                } else if spec.protocol.uses_fallbacks(&self.cluster.settings.policy) {
                    let mut members = ring.members(*shard, 2 * factor);
                    self.cluster.catalogue.set_fallbacks(group, members.split_off(factor.min(members.len())));
                    members
                } else {
                    ring.members(*shard, factor)
                }
            }
        };
        self.cluster.clients.set_members(group, &members);
        self.cluster.catalogue.set_members(group, members);
    }

    /// The server of each shard, given all servers in the order of the ring. A shard moves only once its disk is gone, so
    /// that a move is no worse for a quorum than the loss of that disk was.
    fn shard_holders(&self, group: GroupId, ring: &[ServerId], shards: usize) -> Vec<ServerId> {
        let mut holders = self.cluster.catalogue.members(group).to_vec();
        if holders.is_empty() {
            holders = ring.iter().copied().take(shards).collect();
            holders.sort_unstable();
        }
        let zone = |server: ServerId| self.cluster.servers.get(server).map(Server::zone);
        let has_disk = |server: ServerId| {
            self.cluster.servers.get(server).is_some_and(|found| found.status() != ServerStatus::Killed)
        };
        for place in 0..holders.len() {
            let holder = holders[place];
            if self.cluster.servers.get(holder).is_some_and(|server| !server.is_given_up()) {
                continue;
            }
            let load = |spare: ServerId| {
                holders.iter().filter(|other| **other != holder && zone(**other) == zone(spare)).count()
            };
            let spares = ring
                .iter()
                .copied()
                .filter(|spare| !holders.contains(spare) && (has_disk(*spare) || zone(holder).is_none()));
            holders[place] =
                spares.min_by_key(|spare| (!self.cluster.servers.is_up(*spare), load(*spare))).unwrap_or(holder);
        }
        holders
    }

    /// A server has lost its disk. Unless it is restarted in time, spare servers will take over its shards and
    /// its copies of adjustable files.
    pub(super) fn plan_replacement(&mut self, id: ServerId) {
        let policy = &self.cluster.settings.policy;
        let mut protocols = self.cluster.settings.protocols.values().chain([&policy.files]);
        let has_shards = protocols.any(|protocol| protocol.description(policy).splits_files());
        if let Some(server) = self.cluster.servers.get(id)
            && (has_shards || !self.cluster.catalogue.adjustable_files().is_empty())
        {
            self.queue.push(
                self.now + policy.control.repair_after,
                Due::ReplaceKilled { server: id, incarnation: server.incarnation() },
            );
        }
    }

    pub(crate) fn replace_killed(&mut self, id: ServerId, incarnation: Incarnation) {
        if let Some(server) = self.current(id, incarnation) {
            server.give_up();
            self.settle_all_members();
        }
    }

    /// Recomputes the members of all unmanaged groups after servers were added or removed, and tells the members.
    pub(super) fn settle_all_members(&mut self) {
        self.reassign_copies(None);
        let may_change = |placement: &GroupPlacement| !matches!(placement, GroupPlacement::Fixed(_));
        let groups: Vec<GroupId> = self
            .cluster
            .catalogue
            .groups()
            .filter(|(_, spec)| !spec.protocol.is_managed() && may_change(&spec.placement))
            .map(|(group, _)| group)
            .collect();
        for group in groups {
            self.settle_members(group);
            let members = self.cluster.catalogue.members(group).to_vec();
            let takes_part = |world: &Self, id: ServerId| {
                world.cluster.servers.is_up(id) && world.cluster.servers.instance(id, group).is_some()
            };
            if self.cluster.elects_leader(group) || !self.cluster.catalogue.has_single_log(group) {
                self.announce_members(group);
                continue;
            }
            for server in members.iter().copied().filter(|id| takes_part(self, *id)).collect::<Vec<_>>() {
                self.with_instance(server, group, Input::Members(&members));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::Outcome;
    use crate::replication::Version;
    use crate::sim::{Content, Time};
    use crate::world::{Command, Placement, ReadFrom, WorldSettings};

    #[test]
    fn unmanaged_files_are_written_and_read_without_a_coordinator() {
        let mut world = World::new(WorldSettings { coordinators: 0, ..WorldSettings::default() }, 61);
        assert_eq!(world.view().coordinator.nodes, []);
        let file = "notes.txt".to_owned();
        let content = Content::new(b"moss");
        let placement = Placement::OneServer(ServerId(2));
        let written = world.apply(Command::Write { file: file.clone(), content: content.clone(), placement });
        world.advance(Time::from_millis(100));
        let outcome = |world: &World, operation: Option<_>| world.outcome_of(operation.unwrap()).cloned();
        assert_eq!(outcome(&world, written.unwrap()), Some(Outcome::Done(Version(1))));
        let read = world.apply(Command::Read { file, from: ReadFrom::Primary });
        world.advance(Time::from_millis(200));
        let Some(Outcome::Found(Some(copy))) = outcome(&world, read.unwrap()) else { panic!("the file is there") };
        assert_eq!(copy.content, Some(content));
    }
}
